"""Rules that protect data only when a step is slow or fails, so that no ordinary scenario needs them."""

import argparse

import pytest

from quorate.cli.cluster.volume import operation
from quorate.cluster.volumes.ownership import delete_retired
from quorate.contract.volume_requests import DELETE, VolumeRequest

from .command_steps import deploy, disk, kill_at_step
from .operator_model import VolumeOperator
from .world import UNRESPONSIVE, ZONE_B, VolumeWorld


@pytest.fixture
def operator(monkeypatch):
    return VolumeOperator(monkeypatch)


def test_no_task_writes_to_a_volume_that_is_still_tagged_as_blank():
    world = VolumeWorld(tick=0.5)
    world.fault = lambda call: "error" if call == "create_tags" else None
    world.deploy()
    world.run(20)
    assert world.volume().ready and not world.committed
    world.fault = lambda call: None
    world.run_until(lambda: world.committed)


def test_delete_keeps_the_volume_until_its_final_snapshot_has_completed(operator):
    world = deploy(operator)
    volume, states = disk(world), []
    world.remove("db")
    create = world.aws.create_snapshot

    def start_slow_snapshot(**arguments):
        response = create(**arguments)
        world.aws.snapshots[response["SnapshotId"]]["due"] = world.now + 30
        return response

    def observe(call):
        if call == "delete_volume" and not world.registry.operation.request.check:
            states.extend(snapshot["State"] for snapshot in world.aws.snapshots.values())

    world.aws.create_snapshot, operator.on_action = start_slow_snapshot, observe
    operator.run("delete db --yes")
    assert (volume.state, states) == ("deleted", ["completed"])


def test_the_command_deletes_no_volume_that_the_leader_has_not_retired(operator):
    world = deploy(operator)
    world.remove("db")
    world.run_until(lambda: disk(world).state == "available")
    request = VolumeRequest("1", DELETE, "db", volume_ids=(disk(world).id,))
    delete_retired(operation.open_client(argparse.Namespace()), request)
    assert disk(world).state == "available"


def test_a_failed_read_of_a_silent_holder_does_not_count_as_a_stopped_instance():
    world = VolumeWorld(tick=0.5)
    world.deploy()
    world.run_until(world.host_of)
    holder = world.host_of()
    world.fault = lambda call: "error" if call == "describe_instances" else None
    world.partition(holder)
    world.run(UNRESPONSIVE / 2)
    assert "describe_instances" in world.calls and holder.containers and not world.volume().forced


def test_a_move_fences_a_partitioned_writer_before_the_final_snapshot(operator):
    world = deploy(operator)
    old = disk(world)
    world.partition(world.host_of())
    for host in world.hosts.values():
        if host.zone != ZONE_B:
            host.availability = "drain"
    operator.run(f"move db --zone {ZONE_B} --yes")
    assert disk(world) is not old and disk(world).rows[: len(old.rows)] == old.rows


def test_a_service_that_is_started_during_a_moves_final_snapshot_does_not_get_the_old_volume(operator):
    world = deploy(operator)
    old, spec, world.aws.delay = disk(world), world.services["db"].spec, 4
    kill_at_step(operator, "final-snapshot", f"move db --zone {ZONE_B} --yes")
    world.update("db", spec)
    world.run(6)
    assert world.tasks and world.volume().volume_id == old.id and not old.instance
