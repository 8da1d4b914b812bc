"""The extended heartbeat period delays no quorum repair, and needs a demotion that is allowed."""

from quorate.agent.steward.state.actions import Demote

from ...scenes import changed
from .demotion_scenes import EXTEND, RESTORE, replacing, spec_with, timeline


def test_an_unreachable_manager_does_not_wait_for_another_managers_heartbeat():
    scene = changed(replacing("b1", "c1"), {"hosts": {"b1": {"reach": "unreachable"}}})
    assert timeline(scene, spec_with(5))[Demote("n-b1")] == 0


def test_the_period_is_not_extended_for_a_demotion_that_would_lose_quorum():
    unreachable = {"reach": "unreachable"}
    hosts = {"b1": {"lifecycle": "InService", **unreachable}, "b1x": unreachable}
    scene = changed(replacing("b1", "c1"), {"hosts": hosts})
    assert EXTEND not in timeline(scene, spec_with(5))


def test_no_demotion_waits_while_a_voter_shuts_down():
    scene = changed(replacing("b1", "c1"), {"hosts": {"b1": {"ec2": "stopping"}}})
    assert timeline(scene, spec_with(5)) == {Demote("n-b1"): 0}


def test_a_terminated_manager_that_no_group_lists_is_demoted_at_once():
    assert timeline(replacing("b1", lifecycle=None, ec2="terminated"), spec_with(5)) == {Demote("n-b1"): 0}


def test_the_period_is_not_extended_while_the_successor_lacks_the_log():
    assert timeline(changed(replacing("b1"), {"unconfirmed": ["b1x"]}), spec_with(5)) == {}


def test_the_period_is_restored_without_aws():
    scene = changed(replacing("b1"), {"groups_known": False})
    assert timeline(scene, spec_with(5).with_extended_heartbeat()) == {RESTORE: 10}
