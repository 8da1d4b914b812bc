"""Steps that prepare, interrupt and inspect `quorate cluster volume` commands in the model."""

import json
from dataclasses import replace

import pytest

from quorate.contract.durable_volumes import TAG_DATA_OF
from quorate.contract.labels import LABEL_ZONE_PIN
from quorate.swarm.state.durable_mounts import durable_mounts

from .operator_model import LOCAL_ROWS, Killed
from .world import ZONE_A, Leader


def deploy(operator):
    """Start `db` in ZONE_A, without a constraint of the user's, and return the world."""
    world = operator.world
    world.deploy()
    world.run_until(world.host_of)
    spec = world.services["db"].spec
    world.update("db", {**spec, "Labels": {LABEL_ZONE_PIN: ZONE_A}})
    world.run(2)
    return world


def disk(world, name="db"):
    return world.aws.disks[world.volume(name).volume_id]


def existing(world):
    return [found for found in world.aws.disks.values() if found.state != "deleted"]


def kill_at_step(operator, step, command):
    def kill(_):
        operation = operator.world.registry.operation
        if operation and operation.step == step and not operation.finished:
            raise Killed

    operator.on_action = kill
    with pytest.raises(Killed):
        operator.run(command)
    operator.on_action = lambda _: None


def printed_json(capsys):
    return json.loads(capsys.readouterr().out.splitlines()[-1])


def import_scenario(operator, *, has_plugin=True):
    world, source = operator.world, operator.deploy_local()
    source.has_plugin = has_plugin

    def check():
        world.run_until(lambda: world.host_of() and world.host_of().containers)
        assert disk(world).rows[:2] == LOCAL_ROWS and existing(world) == [disk(world)]
        assert operator.local[source.id] == set() and bool(world.streamed) != has_plugin
        assert durable_mounts(world.services["db"].template)[0].options == {"size": "10"}

    return "import db --yes", check


def scheduled_snapshot(world, source):
    """Take a snapshot with the volume's tags, as Data Lifecycle Manager does, and return its ID."""
    tags = [{"Key": key, "Value": value} for key, value in source.tags.items()]
    taken = world.aws.create_snapshot(source.id, [{"Tags": tags}])
    world.run(2)
    return taken["SnapshotId"]


def await_task(world):
    world.run_until(lambda: world.host_of() and disk(world).id in world.host_of().containers)
    world.run(1)


def start_new_stack(world):
    """Give all data to the cluster `old`, and start over with an empty table and no services."""
    for found in world.aws.disks.values():
        found.tags[TAG_DATA_OF] = "old"
    for snapshot in world.aws.snapshots:
        world.aws.create_tags([snapshot], [{"Key": TAG_DATA_OF, "Value": "old"}])
    world.services.clear()
    world.tasks.clear()
    world.aws.items.clear()
    world.plan = replace(world.plan, restore_from="old-backups")
    world.leader = Leader(world)
    world.run(3)
