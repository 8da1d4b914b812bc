"""How a volume follows its task, and when its holder is fenced."""

from dataclasses import replace

import pytest

from quorate.agent.steward.volumes import rules
from quorate.agent.steward.volumes.attachment import (
    LINGER_SECONDS,
    STUCK_ATTACH_SECONDS,
    STUCK_DETACH_SECONDS,
)
from quorate.agent.steward.volumes.claims import find_claims
from quorate.contract.durable_volumes import Phase, Role

from .move_steps import forced, moved, running
from .world import UNRESPONSIVE, ZONE_A, ZONE_B


def disk_of(world):
    return world.aws.disks[world.volume().volume_id]


def test_a_drain_moves_a_durable_volume_within_ten_percent_of_the_stop_and_ec2_time():
    world, old = running(tick=0.02)
    world.aws.delay, world.stop_seconds, old.availability = 2.0, 2.0, "drain"
    world.leader.due, world.leader.mover.observer.nodes_changed = 0, True

    assert moved(world, old) < 1.1 * (2 + 2 + 2)
    assert [event.action for event in world.events] == [
        "creating",
        "prepared",
        "granted",
        "released",
        "granted",
    ]


def test_a_service_update_on_the_same_node_does_not_reattach_its_durable_volume():
    world, host = running()
    world.hosts["i-1" if host.id == "i-2" else "i-2"].availability = "pause"
    world.calls.clear()
    world.deploy(snapshots="daily")
    world.run(5)

    assert world.host_of() is host
    assert not {"attach_volume", "detach_volume", "put_item"} & set(world.calls)


def test_an_unused_durable_volume_is_detached_after_a_delay_and_reused_later():
    world, _ = running()
    world.remove("db")
    assert world.run_until(lambda: world.volume().phase is Phase.FREE) > LINGER_SECONDS

    world.deploy()
    world.run_until(world.host_of)
    assert len(world.aws.disks) == 1


def test_an_unused_durable_volume_is_released_at_once_by_a_terminating_instance():
    world, host = running()
    world.remove("db")
    host.lifecycle = "Terminating:Wait"
    assert world.run_until(lambda: not world.registry.held_by(host.id)) < 5


@pytest.mark.parametrize("fault", ["hang", "partition"])
def test_a_down_nodes_durable_volume_is_force_detached_only_after_the_timeout(fault):
    world, old = running()
    getattr(world, fault)(old)

    assert UNRESPONSIVE < moved(world, old) < UNRESPONSIVE + 8
    assert (forced(world), old.containers) == (["node-unresponsive"], {})


@pytest.mark.parametrize("state", ["stopped", "terminated"])
def test_a_durable_volume_moves_at_once_from_an_instance_that_is_not_running(state):
    world, old = running()
    world.power_off(old, state)
    assert moved(world, old) < 8


def test_a_down_node_keeps_its_durable_volume_while_no_other_task_needs_it():
    world, old = running()
    for host in world.hosts.values():
        host.availability = "active" if host is old else "drain"
    world.partition(old)
    world.run(3 * UNRESPONSIVE)
    assert old.containers

    old.lifecycle = "Terminating:Wait"
    world.run_until(lambda: not world.registry.held_by(old.id), 10)


def test_a_responsive_node_that_keeps_a_durable_volume_is_reported_and_not_forced():
    world, old = running(tick=2)
    old.reaches_table, old.availability = False, "drain"
    world.run(5 * UNRESPONSIVE)

    assert (world.volume().holder, forced(world)) == (old.id, [])
    assert "volume detach db --force" in world.warnings()["volume-waiting"]


def test_a_new_leader_restarts_the_timer_for_force_detaching_a_down_nodes_volume():
    world, old = running()
    world.partition(old)
    world.run(UNRESPONSIVE - 2)
    world.depose()
    assert moved(world, old) > UNRESPONSIVE


def test_a_deposed_leader_moves_no_durable_volume_once_its_leadership_check_expires():
    world, old = running()
    world.run(4)
    world.depose()
    world.leader.due, old.availability = float("inf"), "drain"
    items = dict(world.aws.items)
    world.run(10)
    assert world.aws.items == items and disk_of(world).instance == old.id


def test_a_stuck_ebs_attachment_is_retried_with_another_device_name():
    world, old = running(tick=1)
    world.aws.stuck, old.availability = {"attaching"}, "drain"
    world.run(10)
    device = disk_of(world).device
    assert world.run_until(lambda: disk_of(world).device != device, 120) > STUCK_ATTACH_SECONDS - 10

    world.aws.stuck = set()
    moved(world, old)


def test_a_released_durable_volume_that_is_stuck_detaching_moves_after_a_timeout():
    world, old = running(tick=1)
    world.aws.stuck, old.availability = {"detaching"}, "drain"
    assert moved(world, old, 90) > STUCK_DETACH_SECONDS


def test_a_durable_volume_that_a_former_leader_attached_late_still_reaches_its_task():
    world, _ = running(tick=1)
    world.remove("db")
    world.run_until(lambda: world.volume().phase is Phase.FREE)
    world.aws.attach_volume(world.volume().volume_id, world.launch(ZONE_A).id, "/dev/xvdcz")
    world.hosts[disk_of(world).instance].availability = "drain"
    world.deploy()
    world.run_until(world.host_of)


def test_a_durable_volume_attached_outside_the_cluster_is_reported_and_not_detached():
    world, _ = running(tick=2)
    world.remove("db")
    world.run_until(lambda: world.volume().phase is Phase.FREE)
    disk = disk_of(world)
    disk.state, disk.instance, disk.device, disk.attachment = "in-use", "i-rescue", "/dev/sdf", "attached"
    world.calls.clear()
    world.deploy()
    world.run(200)

    assert "detach_volume" not in world.calls
    assert "i-rescue, outside the cluster" in world.warnings()["volume-waiting"]


def test_a_second_replica_waits_for_a_durable_volume_and_does_not_take_it_over():
    world, host = running(tick=2)
    world.deploy(replicas=2)
    world.run(70)
    assert (world.volume().holder, len(host.containers)) == (host.id, 1)
    assert "only one task can use it" in world.warnings()["volume-waiting"]


def test_a_task_outside_its_durable_volumes_zone_fails_with_the_constraint_to_add():
    world, _ = running()
    world.deploy(zone=ZONE_B)
    world.run_until(lambda: world.refusals)
    assert f"node.labels.quorate.zone=={ZONE_A}" in world.refusals[0] and len(world.aws.disks) == 1


def test_a_zone_outage_does_not_delay_moving_a_durable_volume_within_another_zone():
    world, old = running()
    world.deploy("other", zone=ZONE_B)
    world.run_until(lambda: world.host_of("other"))
    world.hosts["i-manager"].zone = ZONE_A
    world.aws.down, old.availability = {ZONE_B}, "drain"
    assert moved(world, old) < 8


def test_a_durable_volume_is_restored_in_another_zone_and_its_old_task_stopped_later(monkeypatch):
    world, old = running()
    original, rows = world.volume(), list(disk_of(world).rows)
    tags = [{"Tags": [{"Key": "quorate:data-of", "Value": "prod"}]}]
    snapshot = world.aws.create_snapshot(original.volume_id, tags)["SnapshotId"]
    world.run(2)
    world.aws.down = {ZONE_A}
    for host in world.hosts.values():
        if host.zone == ZONE_A:
            world.partition(host)

    def restore(view, draft, volume):
        if len(draft.registry.volumes) == 1:
            draft.stage("db", ZONE_B, volume.options, snapshot=snapshot)
        elif volume.role is Role.STAGED and volume.ready:
            draft.activate(volume.key)

    monkeypatch.setattr(rules, "_STEPS", (restore, *rules._STEPS))
    world.run_until(lambda: world.volume().zone == ZONE_B)
    world.committed["db"] = rows
    world.deploy(zone=ZONE_B)
    world.run_until(lambda: world.host_of() and world.host_of().zone == ZONE_B)
    assert original.volume_id in old.containers

    world.aws.down, old.reaches_table = set(), True
    world.run_until(lambda: not world.aws.disks[original.volume_id].instance)
    world.run(3)
    tags = world.aws.disks[original.volume_id].tags
    assert (old.containers, tags["quorate:state"], tags["quorate:snapshots"]) == ({}, "retired", "prod/none")


@pytest.mark.parametrize(
    ("wanted", "state", "claims"),
    [
        ("ready", "preparing", True),
        ("complete", "running", True),
        ("complete", "complete", False),
        ("shutdown", "running", False),
        ("running", "failed", False),
    ],
)
def test_a_task_needs_its_durable_volume_until_it_ends_or_is_told_to_shut_down(wanted, state, claims):
    world, _ = running()
    tasks = [replace(task, wanted=wanted, state=state) for task in world.tasks.values()]
    assert bool(find_claims(world.services.values(), tasks, world.nodes())) is claims
