"""Unschedulable services are reported with their real cause, after counting pool growth."""

import pytest

from quorate.deploy.check.capacity import check_capacity
from quorate.placement.inputs import NodeInfo, Occupancy, Task
from quorate.placement.offers import Offer
from quorate.swarm.state.occupancy import read_service

NODES = (
    NodeInfo("m", role="manager", active=False, memory=4),
    NodeInfo("drained", active=False, memory=4),
    NodeInfo("w", memory=4),
)


def spec(mode="Replicated", replicas=1, memory=0, constraint=None, order="stop-first"):
    return {
        "Name": "app",
        "Mode": {mode: {"Replicas": replicas} if mode == "Replicated" else {}},
        "UpdateConfig": {"Order": order},
        "TaskTemplate": {
            "Resources": {"Reservations": {"MemoryBytes": memory}},
            "Placement": {"Constraints": [constraint] if constraint else []},
        },
    }


def check(new, old=None, room=None):
    services = (read_service({"ID": "id", "Spec": old}),) if old else ()
    now = Occupancy(NODES, services, (Task("id", "w"),) if old else ())
    template = NodeInfo("", zone="a", memory=4, labels={"disk": "ssd"})
    offers = [] if room is None else [Offer("burst", 1, {"a": template}, room)]
    found = check_capacity(now, {"app": new}, set(), {"app"} if old else set(), lambda _: offers)
    return [problem.code for problem in found.findings], found.growth.get("burst", 0)


@pytest.mark.parametrize("mode", ["Replicated", "Global", "ReplicatedJob", "GlobalJob"])
@pytest.mark.parametrize(
    ("settings", "codes"),
    [
        ({}, []),
        ({"constraint": "node.role == manager"}, ["managers-not-schedulable"]),
        ({"constraint": "node.role!=worker"}, ["managers-not-schedulable"]),
        ({"constraint": "node.labels.gpu == true"}, ["missing-label"]),
        ({"constraint": "node.labels.quorate.pool == typo"}, ["constraint"]),
        ({"constraint": "node.id == drained"}, ["nodes-unavailable"]),
        ({"memory": 5}, ["node-size"]),
    ],
)
def test_deploy_names_why_a_service_is_unschedulable_in_every_service_mode(mode, settings, codes):
    assert check(spec(mode, **settings), room=3) == (codes, 0)


@pytest.mark.parametrize(
    ("room", "expected"), [(None, (["capacity"], 0)), (1, (["pool-limit"], 1)), (5, ([], 2))]
)
def test_the_deploy_capacity_check_counts_nodes_that_a_pool_can_add_up_to_its_max(room, expected):
    assert check(spec(replicas=3, memory=3), room=room) == expected


@pytest.mark.parametrize("mode", ["Replicated", "Global", "ReplicatedJob"])
def test_deploy_expects_an_empty_pool_to_grow_only_for_a_replicated_service(mode):
    expected = ([], 1) if mode == "Replicated" else (["pool-limit"], 0)
    assert check(spec(mode, constraint="node.labels.disk==ssd"), room=1) == expected


@pytest.mark.parametrize("mode", ["Replicated", "Global"])
@pytest.mark.parametrize(("old", "new", "codes"), [(1, 3, []), (3, 2, ["start-first"])])
def test_a_start_first_update_needs_capacity_for_the_old_and_the_new_task(mode, old, new, codes):
    before = spec(mode, memory=old)
    assert check(spec(mode, memory=new, order="start-first"), before) == (codes, 0)
    assert check(spec(mode, memory=new), before) == ([], 0)


def test_deploy_expects_a_pool_to_grow_for_a_start_first_update():
    assert check(spec(memory=3, order="start-first"), spec(memory=3), room=1) == ([], 1)
