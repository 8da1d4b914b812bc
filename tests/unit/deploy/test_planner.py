"""A deployment applies the rules for schedules, migrations and secrets to what it writes and prints."""

from contextlib import nullcontext
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from quorate.client.access import leader_calls
from quorate.deploy.plan.planner import plan_stack
from quorate.deploy.read.request import DeployRequest
from quorate.deploy.read.specs import read_specs
from quorate.deploy.revisions.store import Revision
from quorate.swarm.state.stacks import StackState

from ..job_swarm import job_spec


@pytest.fixture
def roll_back(monkeypatch):
    """Return a function that plans a rollback."""
    engine = Mock(nodes=list, services=lambda _label: [], count_job_orchestrators=lambda: 1)
    monkeypatch.setattr(leader_calls, "StackEngine", lambda *_: engine)
    monkeypatch.setattr(leader_calls, "SUCCESSOR_SECONDS", 0.1)
    leader = leader_calls.LeaderCalls(lambda: nullcontext(SimpleNamespace(docker_host="unused")), print)

    def plan(revision):
        request = DeployRequest(stack="shop", files=None, ask=leader.ask)
        return plan_stack(request, read_specs(request, revision), StackState())

    return plan


def test_a_scheduled_job_is_written_without_completions(roll_back):
    plan = roll_back(Revision(1, {"report": job_spec(completions=1)}, {}))
    assert plan.specs.services["report"]["Mode"]["ReplicatedJob"]["TotalCompletions"] == 0


def test_a_rollback_writes_every_service_except_its_migrations(roll_back):
    specs = {name: job_spec(None, name, completions=1) for name in ("migrate", "other")}
    plan = roll_back(Revision(1, specs, {}, migrations=frozenset({"migrate"})))
    assert (list(plan.specs.services), plan.migrations) == (["other"], {"migrate": "skip"})
