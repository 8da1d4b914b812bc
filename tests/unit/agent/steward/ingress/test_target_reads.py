"""The leader reuses target states for two seconds, because ELB's read limit covers the whole account."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from quorate.agent.steward.isolation import Isolation
from quorate.agent.steward.read_workload import WorkloadReader
from quorate.contract.listeners import PlannedListener
from quorate.contract.requests import PORTS, Request
from quorate.errors import Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.state.snapshot import Requests

from ...scenes import snapshot_of, whole

SETTINGS = {"protocol": "tcp", "port": 80, "target": 80, "balancer": "b", "groups": (), "sources": ()}
HEALTH = {"client_address": "none", "health_port": 80, "health_path": "", "own_health": False}
LISTENERS = tuple(
    PlannedListener(name=f"l{n}", target_group=f"g{n}", **SETTINGS, **HEALTH) for n in range(20)
)


class Leader(Aws):
    """Reads the workload through its own ELB, which has 20 target groups."""

    def __init__(self, *, throttled=False):
        self.now, self.reads, self.targets, self.throttled = 0.0, 0, [], throttled
        engine = SimpleNamespace(services=lambda label=None: [], occupancy=lambda: None)
        self._reader = WorkloadReader(engine, self, Isolation(lambda: self.now))

    def _call(self, service, operation, **arguments):
        self.reads += operation == "describe_target_health"
        if self.throttled:
            raise Unknown("Throttling")
        if operation != "describe_target_health":
            self.targets = arguments["Targets"] if operation == "register_targets" else []
        states = [{"Target": target, "TargetHealth": {"State": "initial"}} for target in self.targets]
        return {"TargetHealthDescriptions": states}

    def make_pass(self, requests=None):
        self.now += 0.3
        self.troubles, polled = [], snapshot_of(whole())
        polled = replace(polled, plan=replace(polled.plan, listeners=LISTENERS), requests=requests)
        return self._reader.read(polled, self.troubles.append).ingress.targets


@pytest.mark.parametrize("throttled", [False, True])
def test_continuous_passes_stay_within_ten_target_reads_per_second(throttled):
    leader = Leader(throttled=throttled)
    for _ in range(70):
        assert len(leader.make_pass()) + len(leader.troubles) == 20
    assert 9 < leader.reads / leader.now <= 10


def test_a_target_group_is_read_again_at_once_after_the_leader_has_changed_it():
    leader = Leader()
    leader.make_pass()
    leader.register_target("g3", "i-1")
    assert (leader.make_pass()["g3"], leader.reads) == ({"i-1": "initial"}, 21)
    leader.deregister_target("g3", "i-1")
    assert (leader.make_pass()["g3"], leader.reads) == ({}, 22)


def test_an_operators_check_gets_current_target_states():
    leader = Leader()
    leader.make_pass()
    leader.make_pass(Requests(check=Request("r", PORTS)))
    assert leader.reads == 40
