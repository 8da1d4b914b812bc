"""The steward leaves a new service's token alone while its first task pulls with it."""

import pytest

from quorate.agent.steward.registry.login_rules import LoginStep, RenewalContext, next_step
from quorate.app.ownership import LABEL_PROJECT
from quorate.swarm.state.services import ServiceTask, SwarmService

TEMPLATE = {"ContainerSpec": {"Image": "registry.example.com/web:1"}}
BUILT = {LABEL_PROJECT: "shop"}


@pytest.mark.parametrize(
    ("labels", "states", "age", "step"),
    [
        (BUILT, ["preparing"], 5, None),
        (BUILT, ["running"], 5, LoginStep.WRITE),
        (BUILT, ["rejected", "preparing"], 5, LoginStep.WRITE),
        (BUILT, ["preparing"], 3600, LoginStep.WRITE),
        ({}, ["preparing"], 5, LoginStep.WRITE),
    ],
)
def test_a_renewal_waits_only_for_a_pull_that_can_succeed(labels, states, age, step):
    spec = {
        "Name": "web",
        "Labels": labels,
        "TaskTemplate": TEMPLATE,
        "Mode": {"Replicated": {"Replicas": 1}},
    }
    tasks = [ServiceTask(state, "web", "node", 1, state, template=TEMPLATE) for state in states]
    service, context = SwarmService("web", 1, spec), RenewalContext(utc=age)
    assert next_step(service, tasks, "registry.example.com", expiring=True, context=context) is step
