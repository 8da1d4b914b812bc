"""The extended heartbeat period delays no quorum repair, and needs a demotion that is allowed."""

from quorate.agent.steward.state.actions import Demote

from ...scenes import changed
from .test_demotion_grace import EXTEND, replacing, spec_with, timeline


def test_an_unreachable_manager_does_not_wait_for_another_managers_heartbeat():
    scene = changed(replacing("b1", "c1"), {"hosts": {"b1": {"reach": "unreachable"}}})
    assert timeline(scene, spec_with(5))[Demote("n-b1")] == 0


def test_the_period_is_not_extended_for_a_demotion_that_would_lose_quorum():
    unreachable = {"reach": "unreachable"}
    hosts = {"b1": {"lifecycle": "InService", **unreachable}, "b1x": unreachable}
    scene = changed(replacing("b1", "c1"), {"hosts": hosts})
    assert EXTEND not in timeline(scene, spec_with(5))
