"""A termination that hangs in a failed zone blocks no replacement in other zones."""

from dataclasses import replace

import pytest

from quorate.agent.steward.decide import decide
from quorate.agent.steward.state.actions import MarkUnhealthy
from quorate.agent.steward.state.memory import Memory

from ...scenes import changed, snapshot_of, whole

ZONE_C_DOWN = {"w3": {"state": "down"}, "c1": {"state": "down", "reach": "unreachable"}}


def marked(*scenes):
    """Return the instances that are marked unhealthy within five minutes of the last scene."""
    memory, found = Memory(), set()
    for at in range(0, 320, 20):
        decision = decide(snapshot_of(replace(scenes[min(at, len(scenes) - 1)], at=at)), memory)
        memory = decision.memory
        found |= {action.instance for action in decision.actions if isinstance(action, MarkUnhealthy)}
    return found


@pytest.mark.parametrize("unknown_zones", [[], ["c"]], ids=["EC2 responds", "EC2 fails"])
@pytest.mark.parametrize("lifecycle", ["InService", "Terminating"], ids=["control", "stuck"])
def test_a_worker_in_a_failed_zone_does_not_block_replacements_elsewhere(lifecycle, unknown_zones):
    scene = changed(whole(workers=5), {"hosts": ZONE_C_DOWN, "unknown_zones": unknown_zones})
    hosts = {"w1": {"state": "down"}, "w3": {"lifecycle": lifecycle}}
    assert marked(changed(scene, {"hosts": hosts, "desired": {"general": 4}})) == {"i-w1"}


def test_an_unhealthy_worker_in_a_failed_zone_does_not_pause_other_replacements():
    healthy = changed(whole(workers=5), {"desired": {"general": 5}})
    hosts = {"w1": {"state": "down"}, "w3": {"lifecycle": "Terminating", "healthy": False}}
    assert marked(healthy, changed(changed(healthy, {"hosts": ZONE_C_DOWN}), {"hosts": hosts})) == {"i-w1"}


def test_a_worker_termination_in_a_healthy_zone_delays_the_next_replacement():
    hosts = {"w1": {"state": "down"}, "w2": {"state": "down", "lifecycle": "Terminating"}}
    assert marked(changed(whole(workers=5), {"hosts": hosts, "desired": {"general": 4}})) == set()
