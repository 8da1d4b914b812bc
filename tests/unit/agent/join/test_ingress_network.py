"""Replacing the ingress network waits for the engine. test_init_claim.py kills the manager at each step."""

from functools import partial

import pytest

from quorate.agent.join import ingress_network
from quorate.errors import Unknown
from quorate.placement.addresses import NetworkUse
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.retry import Backoff


class SlowEngine:
    """Lists the given ingress subnets in turn, and rejects the first creation because the name is taken."""

    def __init__(self, *subnets):
        self.subnets, self.writes = list(subnets), []

    def ingress(self):
        subnet = self.subnets.pop(0)
        return None if subnet is None else NetworkUse("n", "ingress", subnet, 0, ingress=True)

    def remove(self, _network):
        self.writes.append("remove")

    def create_ingress(self, _subnet):
        self.writes.append("create")
        if self.writes.count("create") == 1:
            raise EngineRefused("network create", 409, "network with name ingress already exists")


def test_enlarging_the_ingress_network_waits_for_allocation_and_retries_a_taken_name(monkeypatch):
    monkeypatch.setattr(ingress_network, "Backoff", partial(Backoff, sleep=lambda _: None))
    engine = SlowEngine("", "10.128.0.0/24", None, None, "", "10.128.0.0/16")
    ingress_network.enlarge_ingress(engine, "10.128.0.0/12")
    assert (engine.writes, engine.subnets) == (["remove", "create", "create"], [])


def test_enlarging_the_ingress_network_fails_if_swarm_never_allocates_the_new_one(monkeypatch):
    monkeypatch.setattr(ingress_network, "REPLACE_SECONDS", 0)
    with pytest.raises(Unknown, match="has not allocated"):
        ingress_network.enlarge_ingress(SlowEngine(""), "10.128.0.0/12")
