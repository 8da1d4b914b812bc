"""The heartbeat period is extended while a manager that may run tasks is demoted."""

from dataclasses import replace
from datetime import UTC, datetime

import pytest

from quorate.agent.steward.membership.handover import Silence, consider_handover
from quorate.agent.steward.state.actions import (
    Demote,
    ExtendHeartbeatPeriod,
    HandOver,
)
from quorate.agent.steward.state.decision import Decision
from quorate.swarm.state.swarm_spec import SwarmSpec

from ...scenes import changed, snapshot_of, whole
from .demotion_scenes import EXTEND, RESTORE, replacing, spec_with, timeline


@pytest.mark.parametrize("availability", ["active", "pause"])
@pytest.mark.parametrize("period", [5, 12])
def test_a_follower_is_demoted_after_its_next_heartbeat(period, availability):
    scene = replacing("b1", availability=availability)
    assert timeline(scene, spec_with(period)) == {EXTEND: 0, Demote("n-b1"): period + 2}


def test_the_leader_waits_only_for_its_successor_to_settle():
    assert timeline(replacing("a1"), spec_with(5)) == {EXTEND: 0, Demote("n-a1"): 3}


def test_the_leader_does_not_overtake_a_waiting_follower():
    assert timeline(replacing("a1", "b1"), spec_with(5)) == {EXTEND: 0, Demote("n-b1"): 7}


@pytest.mark.parametrize(
    "fields", [{"availability": "drain"}, {"reach": "unreachable"}, {"state": "down"}, {"ec2": "stopping"}]
)
def test_a_manager_without_tasks_to_protect_is_demoted_at_once(fields):
    assert timeline(replacing("b1", **fields), spec_with(5)) == {Demote("n-b1"): 0}


@pytest.mark.parametrize("spec", [spec_with(30), SwarmSpec()])
def test_a_long_or_unknown_period_is_not_changed(spec):
    assert timeline(replacing("b1"), spec) == {Demote("n-b1"): 0}


def test_a_rejected_update_only_delays_the_demotion():
    assert timeline(replacing("b1"), spec_with(5), writable=False) == {EXTEND: 0, Demote("n-b1"): 30}


def test_any_leader_restores_the_period_once_no_demotion_is_in_progress():
    extended = spec_with(5).with_extended_heartbeat()
    assert timeline(replacing("b1", role="worker"), extended) == {}
    assert timeline(whole(), extended) == {RESTORE: 10}


def test_extending_twice_keeps_the_users_period():
    extended = spec_with(7, {"a": "b"}).with_extended_heartbeat().with_extended_heartbeat()
    assert extended.heartbeat_seconds == 20
    assert extended.with_restored_heartbeat() == spec_with(7, {"a": "b"})


@pytest.mark.parametrize(("saved", "current", "restored"), [("7000000000", 9, 9), ("x", 20, 5), ("0", 20, 5)])
def test_restoring_handles_a_later_edit_and_a_bad_label(saved, current, restored):
    spec = spec_with(current, {"quorate.heartbeat-period": saved})
    assert spec.with_restored_heartbeat() == spec_with(restored)


def test_a_leader_without_aws_access_extends_the_period_before_it_steps_down():
    hosts = {"a1": {"availability": "active"}, "b1": {"labels": {"quorate.aws-answer": "n"}}}
    scene = changed(whole(), {"plan_known": False, "at": 999, "hosts": hosts})
    snapshot = replace(snapshot_of(scene), swarm_spec=spec_with(5))
    decision, _ = consider_handover(
        snapshot, Decision(), Silence(0, "n", answered=True), unlisted=False, now=datetime.now(UTC), nonce="n"
    )
    assert list(map(type, decision.actions)) == [ExtendHeartbeatPeriod, HandOver]
