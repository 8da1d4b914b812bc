"""Replacing the ingress network waits for the engine. test_init_claim.py kills the manager at each step."""

import math
from functools import partial

import pytest

from quorate.agent.join import ingress_network
from quorate.errors import Unknown
from quorate.placement.addresses import NetworkUse
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.retry import Backoff, Deadline


class SlowEngine:
    """Lists the given ingress subnets in turn, and rejects the first creation because the name is taken."""

    def __init__(self, *subnets, setup_polls=0):
        self.subnets, self.writes, self.setup_polls = list(subnets), [], setup_polls

    def peers(self, _network):
        """The node becomes a peer once it has set up its own copy of the network."""
        self.setup_polls -= 1
        return frozenset() if self.setup_polls >= 0 else frozenset({"10.0.0.1"})

    def ingress(self):
        subnet = self.subnets.pop(0)
        return None if subnet is None else NetworkUse("n", "ingress", subnet, 0, ingress=True)

    def remove(self, _network):
        self.writes.append("remove" if self.setup_polls < 0 else "remove during set-up")

    def create_ingress(self, _subnet):
        self.writes.append("create")
        if self.writes.count("create") == 1:
            raise EngineRefused("network create", 409, "network with name ingress already exists")


def test_enlarging_the_ingress_network_waits_for_allocation_and_retries_a_taken_name(monkeypatch):
    monkeypatch.setattr(ingress_network, "Backoff", partial(Backoff, sleep=lambda _: None))
    engine = SlowEngine("", "10.128.0.0/24", None, None, "", "10.128.0.0/16")
    ingress_network.enlarge_ingress(engine, "10.128.0.0/12")
    assert (engine.writes, engine.subnets) == (["remove", "create", "create"], [])


@pytest.mark.parametrize(("seconds", "removal"), [(10, "remove"), (0, "remove during set-up")])
def test_the_default_ingress_network_is_removed_after_its_setup_or_a_time_limit(
    monkeypatch, seconds, removal
):
    monkeypatch.setattr(ingress_network, "Backoff", partial(Backoff, sleep=lambda _: None))
    monkeypatch.setattr(ingress_network, "SETUP_SECONDS", seconds)
    engine = SlowEngine("10.128.0.0/24", None, None, "10.128.0.0/16", setup_polls=3)
    ingress_network.enlarge_ingress(engine, "10.128.0.0/12")
    assert engine.writes == [removal, "create", "create"]


def test_enlarging_the_ingress_network_fails_if_swarm_never_allocates_the_new_one(monkeypatch):
    monkeypatch.setattr(ingress_network, "REPLACE_SECONDS", 0)
    with pytest.raises(Unknown, match="has not allocated"):
        ingress_network.enlarge_ingress(SlowEngine(""), "10.128.0.0/12")


class TimedEngine:
    """Allocates the default network and sets up its local copy at the given times, on a simulated clock."""

    def __init__(self, monkeypatch, *, allocated_at=0.0, set_up_at=math.inf):
        self.allocated_at, self.set_up_at = allocated_at, set_up_at
        self.now, self.removed_at, self.subnet = 0.0, None, "10.128.0.0/24"
        monkeypatch.setattr(ingress_network, "Backoff", partial(Backoff, sleep=self.sleep, draw=max))
        monkeypatch.setattr(ingress_network, "Deadline", partial(Deadline, clock=lambda: self.now))

    def sleep(self, seconds):
        self.now += seconds
        assert self.now < 600, "the wait has no time limit"

    def ingress(self):
        subnet = self.subnet if self.now >= self.allocated_at else ""
        return None if subnet is None else NetworkUse("n", "ingress", subnet, 0, ingress=True)

    def peers(self, _network):
        return frozenset({"10.0.0.1"} if self.now >= self.set_up_at else ())

    def remove(self, _network):
        self.subnet, self.removed_at = None, self.now

    def create_ingress(self, subnet):
        self.subnet = subnet


@pytest.mark.parametrize(("set_up_at", "removed_at"), [(0, 0), (8, 8), (math.inf, 10)])
def test_the_wait_ends_with_the_setup_or_after_ten_seconds(monkeypatch, set_up_at, removed_at):
    engine = TimedEngine(monkeypatch, set_up_at=set_up_at)
    ingress_network.enlarge_ingress(engine, "10.128.0.0/12")
    assert engine.removed_at == pytest.approx(removed_at, abs=0.5)


def test_a_local_copy_that_disappears_before_it_is_inspected_is_not_an_error(monkeypatch):
    def not_found(_network):
        raise EngineRefused("network inspect", 404, "network n not found")

    monkeypatch.setattr(ingress_network, "Backoff", partial(Backoff, sleep=lambda _: None))
    engine = SlowEngine("10.128.0.0/24", None, None, "10.128.0.0/16")
    monkeypatch.setattr(engine, "peers", not_found)
    ingress_network.enlarge_ingress(engine, "10.128.0.0/12")
    assert engine.writes == ["create", "create"]


def test_a_retry_creates_the_network_if_the_wait_used_up_the_time_limit(monkeypatch):
    engine = TimedEngine(monkeypatch, allocated_at=11)
    with pytest.raises(Unknown, match="is not ready"):
        ingress_network.enlarge_ingress(engine, "10.128.0.0/12")
    assert engine.subnet is None
    ingress_network.enlarge_ingress(engine, "10.128.0.0/12")
    assert engine.subnet == "10.128.0.0/16"
