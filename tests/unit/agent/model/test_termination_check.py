"""The data gate holds across a leader change, and the model notices if the gate is removed."""

import pytest

from quorate.agent.steward.data.termination_checker import TerminationChecker
from quorate.swarm.rules.termination import Assessment

from .processes import Violation
from .traces import replay


@pytest.mark.parametrize(
    ("event", "law"),
    [("write volume", "with its volume"), pytest.param("protect", "protected", marks=pytest.mark.slow)],
)
def test_the_termination_check_stops_a_new_leader_from_replacing_a_worker_with_data(monkeypatch, event, law):
    events = [
        {"do": "launch"},
        {"do": "expect whole"},
        {"do": event, "where": "worker"},
        {"do": "wait", "seconds": 50},
        {"do": "cut off workers"},
        {"do": "terminate", "where": "leader"},
        {"do": "wait", "seconds": 240},
    ]
    world = replay({"layout": (1, 1, 1)}, events)
    assert sum(not host.user_data.manages for host in world.hosts.values()) == 1

    monkeypatch.setattr(
        TerminationChecker, "preview", lambda _, instance, **__: Assessment(instance, instance)
    )
    with pytest.raises(Violation, match=law):
        replay({"layout": (1, 1, 1)}, events)
