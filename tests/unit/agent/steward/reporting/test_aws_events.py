"""Failed launches and abandoned rolls reach the event history, also without `monitoring`."""

from dataclasses import replace
from datetime import UTC, datetime
from types import SimpleNamespace

import pytest

from quorate.agent.steward.autoscale.pool_scaler import PoolScaler
from quorate.agent.steward.monitoring.aws_events import ROLL_SECONDS
from quorate.contract.items import ROLL_ITEM
from quorate.contract.pool_rolls import ABANDONED_SECONDS
from quorate.contract.requests import Request
from quorate.errors import Unknown
from quorate.swarm.state.pool_size import failed_launch
from quorate.swarm.state.snapshot import Group, GroupInstance

from ..autoscale.played_pools import Fleet
from ..monitored_node import POOL, node, observed
from .report_ledger import ReportLedger

__all__ = ["node"]

START = 1_000_000


@pytest.fixture
def leader(node):
    node.events, node.activities = [], []
    node.monitor.journal.on_event = node.events.append
    node.aws.launch_failure.side_effect = lambda _, since: failed_launch(reversed(node.activities), since)
    return node


def fail(leader, message, age=0):
    began = datetime.fromtimestamp(START + leader.now - age, UTC)
    leader.activities.append({"StatusCode": "Failed", "StartTime": began, "StatusMessage": message})


def run(leader, seconds, *states, **group):
    """Run passes in which the pool, which needs one instance, has instances in these states."""
    pool = Group(POOL, 1, tuple(GroupInstance("i-1", state) for state in states), **group)
    latest = observed(groups=[pool], monitoring=False)
    for _ in range(int(seconds) // 10):
        leader.now += 10
        leader.monitor.leads(replace(latest, snapshot=replace(latest.snapshot, utc=START + leader.now)))
        leader.monitor.step()
    return [(event.subject, event.reason, event.message) for event in leader.events]


def test_each_distinct_instance_launch_error_is_recorded_as_one_event(leader):
    assert run(leader, 60, "InService") == [] and not leader.aws.mock_calls
    for message in ("no capacity", "no capacity", "hook abandoned"):
        fail(leader, message)
        found = run(leader, 60, "Pending:Wait")
    assert found == [(POOL, "launch-failed", "no capacity"), (POOL, "launch-failed", "hook abandoned")]


def test_a_launch_failure_just_before_a_successful_launch_is_recorded_as_an_event(leader):
    assert run(leader, 10) == []
    fail(leader, "no capacity")
    assert run(leader, 10, "InService") == [(POOL, "launch-failed", "no capacity")]


def test_an_old_launch_failure_is_not_attributed_to_a_new_instance_launch(leader):
    fail(leader, "yesterday", age=86400)
    assert run(leader, 60, "Pending:Wait") == []
    fail(leader, "no capacity")
    run(leader, 60, "InService")
    assert len(run(leader, 60, "Pending:Wait")) == 1


def test_a_suspended_auto_scaling_launch_process_is_recorded_as_an_event(leader):
    assert [reason for _, reason, _ in run(leader, 60, launches_nothing="by AWS")] == ["launch-suspended"]


def test_a_failed_read_of_scaling_activities_is_retried(leader):
    leader.aws.launch_failure.side_effect = [Unknown("throttled"), "no capacity"]
    assert run(leader, 30) == [(POOL, "launch-failed", "no capacity")]


def test_the_leader_records_an_abandoned_roll_as_one_event(leader):
    roll = Request("r", "roll", ("general",), renewed=START)
    leader.aws.get_items.return_value = {ROLL_ITEM: {"document": {"S": roll.to_json()}}}
    assert run(leader, ABANDONED_SECONDS - 10, "InService") == []
    assert [event[:2] for event in run(leader, 3 * ROLL_SECONDS, "InService")] == [
        ("general", "roll-abandoned")
    ]


@pytest.mark.parametrize(("silence", "blocks"), [(ABANDONED_SECONDS - 1, True), (ABANDONED_SECONDS, False)])
def test_an_abandoned_roll_no_longer_blocks_pool_autoscaling(silence, blocks):
    roll, latest = Request("r", "roll", ("general",), renewed=START), observed()
    scaler = PoolScaler(ReportLedger(), None, SimpleNamespace(read_holds=lambda _: ({}, roll)), None)
    snapshot = replace(
        latest.snapshot, plan=replace(latest.plan, autoscaled=(Fleet().planned(),)), utc=START + silence
    )
    assert (scaler.with_demand(snapshot).demand.roll is not None) == blocks
