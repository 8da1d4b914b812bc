"""A restore leaves durable volumes to the steward, and never starts a slot on another slot's volume."""

import pytest

from quorate.contract.volume_options import DRIVER

from .scheduler import Scheduler
from .test_hold import restore, spec, start


def durable(source, replicas=1):
    found = spec("db", source, replicas)
    found["TaskTemplate"]["ContainerSpec"]["Mounts"][0]["VolumeOptions"] = {"DriverConfig": {"Name": DRIVER}}
    return found


def test_a_task_that_waits_for_its_volume_is_not_tied_to_a_node():
    swarm = Scheduler("a", "b")
    swarm.add(durable("rows"), "b")
    swarm.fails_until["db"] = 10**6
    assert restore(swarm, "ab") == []
    assert swarm.read_service("db").spec == durable("rows")


def test_the_loss_of_a_volumes_node_loses_no_data():
    swarm = Scheduler("a", "b")
    swarm.add(durable("db{{.Task.Slot}}", 2), "a", "b")
    assert restore(swarm, "a") == []
    assert swarm.placement("db") == ["a", "a"]


@pytest.mark.parametrize("survivors", ["ab", ""])
def test_a_service_whose_slots_have_gaps_stays_stopped(survivors):
    swarm = Scheduler("a", "b")
    swarm.add(durable("db{{.Task.Slot}}", 2), "a", "a", "b")
    del swarm._tasks["db", 2]
    (warning,) = start(swarm, survivors).warnings
    assert swarm.read_service("db").replicas == 0 and "docker service scale db=3" in warning
