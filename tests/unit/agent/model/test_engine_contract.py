"""The engine contract against the fault model. tests/lab/agent runs it against real engines."""

from contextlib import closing

import pytest

from quorate.swarm.docker.client import EngineRefused

from ....engine_contract import EngineContract
from .gateways import ModelEngine
from .host import EngineError
from .world import World


class DirectEngine(ModelEngine):
    """A host's engine, called by the test instead of one of the model's processes."""

    def _ask(self, what, call):
        try:
            return call(self._host)
        except EngineError as error:
            raise EngineRefused(what, error.status, str(error)) from error


class ModelSwarm:
    def __init__(self, world):
        self._world, leader = world, world.in_slot("leader")
        follower = next(host for host in world.hosts.values() if host.manages and host is not leader)
        hosts = leader, follower, world.in_slot("worker")
        self.leader, self.follower, self.worker = (DirectEngine(host.instance, world=world) for host in hosts)
        services = world.services[world.cluster().id]
        self.deploy, self.remove = services.deploy, services.remove

    def power_off(self, node):
        self._world.do(do="host stop", where=node.instance)

    def wait(self, condition):
        for _ in range(60):
            if found := condition():
                return found
            self._world.pass_by(1)
        raise AssertionError("timed out")


@pytest.fixture
def swarm():
    with closing(World((1, 1, 1), workers=2)) as world:
        world.do(do="launch")
        world.do(do="expect whole")
        yield ModelSwarm(world)


class TestModelEngine(EngineContract):
    pass
