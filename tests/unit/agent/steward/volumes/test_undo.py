"""A command that is denied changes nothing, a repeated one keeps later writes, and each can be undone."""

import json
import re
from dataclasses import replace

import pytest

from quorate.agent.steward.volumes.operations.stopped_services import stopped_spec
from quorate.cluster.volumes.operator_ebs import OperatorEbs
from quorate.contract.durable_volumes import VOLUMES_ITEM, Phase, Role
from quorate.contract.labels import LABEL_STOPPED
from quorate.errors import Failed, Unknown

from .command_steps import (
    await_task,
    deploy,
    disk,
    import_scenario,
    kill_at_step,
    printed_json,
    scheduled_snapshot,
)
from .fake_aws import aws_error
from .operator_model import VolumeOperator
from .world import ZONE_A, ZONE_B, Leader


@pytest.fixture
def operator(monkeypatch):
    return VolumeOperator(monkeypatch)


def restore_once(operator):
    """Restore `db`, let it commit again, and return the world and the retired volume."""
    world = deploy(operator)
    retired = disk(world)
    scheduled_snapshot(world, retired)
    operator.run("restore db --snapshot latest --yes")
    await_task(world)
    return world, retired


def lose_registry(world):
    del world.aws.items[VOLUMES_ITEM]
    world.leader = Leader(world)
    world.run(2)


def test_a_denied_delete_leaves_the_database_on_its_volume(operator, capsys):
    world = deploy(operator)
    original, operator.has_recovery_policy = disk(world), False
    world.remove("db")
    world.run(3)

    with pytest.raises(Failed, match="recoveryPolicy"):
        operator.run("delete db --yes")
    assert operator.run("delete db --check") == 0 and "recoveryPolicy" in capsys.readouterr().out

    world.deploy()
    await_task(world)
    assert disk(world) is original and not world.aws.snapshots


def test_a_check_notes_a_dry_run_that_ec2_does_not_answer(operator, capsys):
    deploy(operator).remove("db")
    operator.world.run(3)

    def fail_the_dry_run(call):
        if call == "delete_volume":
            raise aws_error("Unavailable")

    operator.on_action = fail_the_dry_run
    assert operator.run("delete db --check") == 0 and "in a dry run" in capsys.readouterr().out


def test_a_name_stays_without_an_empty_volume_until_its_deletion_has_happened(operator):
    world = deploy(operator)
    world.remove("db")
    world.run(3)

    def fail_after_the_dry_run(call):
        if call == "delete_volume" and world.registry.deleted:
            raise aws_error("InternalError")

    operator.on_action = fail_after_the_dry_run
    with pytest.raises(Unknown, match=r"is retired.*volume restore db"):
        operator.run("delete db --yes")
    world.deploy()
    world.run(65)
    assert len(world.aws.disks) == 1 and "deletion is incomplete" in world.warnings()["volume-waiting"]

    operator.on_action = lambda _: None
    operator.run("delete db --retired --yes")
    world.run_until(lambda: world.refusals)
    operator.run(f"restore db --zone {ZONE_A} --yes")
    await_task(world)  # The model checks that the task finds every row.


@pytest.mark.parametrize("meanwhile", ["snapshot queue", "lost registry", f"move db --zone {ZONE_B} --yes"])
def test_repeating_an_interrupted_restore_keeps_the_writes_since(operator, meanwhile, capsys):
    world = deploy(operator)
    world.deploy("queue")
    source = scheduled_snapshot(world, disk(world))
    kill_at_step(operator, "create", command := f"restore db --snapshot {source} --yes --json")
    world.run(10)
    lose_registry(world) if meanwhile == "lost registry" else operator.run(meanwhile)
    current = disk(world)

    assert operator.run(command) == 0

    result = printed_json(capsys)
    assert disk(world) is current and not result["changed"]
    assert f"--replace {current.id}" in result["notes"][0]


def test_a_restore_succeeds_only_once_a_rebuilt_registry_would_agree(operator):
    world = deploy(operator)
    source, until = scheduled_snapshot(world, disk(world)), world.now + 20
    world.fault = lambda call: "denied" if call == "create_tags" and world.now < until else None
    operator.run("restore db --yes")
    lose_registry(world)
    assert world.volume().snapshot == source


def test_a_newer_snapshot_does_not_turn_a_repeated_restore_into_a_second_one(operator):
    world, _ = restore_once(operator)
    current = disk(world)
    newer = scheduled_snapshot(world, current)

    with pytest.raises(Failed, match=f"may be a repetition.*--replace {current.id}"):
        operator.run("restore db --yes")
    assert disk(world) is current

    world.now += 24 * 3600
    operator.run("restore db --yes")
    assert world.volume().snapshot == newer


def test_restore_with_replace_restores_again_but_only_once(operator):
    world, _ = restore_once(operator)
    first = disk(world)
    operator.run(command := f"restore db --replace {first.id} --yes")
    second = disk(world)

    operator.run(command)
    newer = scheduled_snapshot(world, second)
    with pytest.raises(Failed, match="not the current volume"):
        operator.run(f"{command} --snapshot {newer}")

    assert first is not second is disk(world)


def test_a_restored_volume_that_is_lost_is_restored_again_without_an_option(operator):
    world, _ = restore_once(operator)
    world.remove("db")
    world.run_until(lambda: world.volume().phase is Phase.FREE)
    disk(world).state = "deleted"
    operator.run("restore db --yes")
    assert disk(world).state == "available"


def test_the_first_restore_after_a_move_is_not_taken_for_a_repetition(operator):
    world = deploy(operator)
    operator.run(f"move db --zone {ZONE_B} --yes")
    moved = disk(world)
    operator.run("restore db --yes")
    assert disk(world) is not moved


def test_a_restore_is_undone_by_the_commands_that_it_prints(operator, capsys):
    world, retired = restore_once(operator)
    for consent in ("", " --yes"):
        (advised,) = re.findall(r"`quorate cluster volume (.+?)`", capsys.readouterr().out)
        operator.run(advised + consent)
    await_task(world)
    assert disk(world).rows[: len(retired.rows)] == retired.rows


def test_a_snapshot_of_a_retired_volume_is_never_the_default(operator, capsys):
    world, retired = restore_once(operator)
    world.remove("db")
    current = scheduled_snapshot(world, disk(world))
    operator.run(f"snapshot db --retired-volume {retired.id}")
    world.run_until(lambda: world.volume().phase is Phase.FREE)
    retired.state = disk(world).state = "deleted"
    lose_registry(world)

    operator.run(f"restore db --zone {ZONE_A} --yes")

    assert world.volume().snapshot == current
    operator.run("snapshots --json")
    assert [found["of_retired"] for found in printed_json(capsys)["snapshots"]] == [False, False, True]


def test_restore_prefers_the_current_volumes_snapshots_to_a_later_one_of_another(operator):
    world, retired = restore_once(operator)
    own = scheduled_snapshot(world, disk(world))
    scheduled_snapshot(world, retired)
    operator.run(f"restore db --replace {disk(world).id} --yes")
    assert world.volume().snapshot == own


@pytest.mark.parametrize("option", ["--retired", "--retired-volume vol-1"])
def test_a_snapshot_of_a_retired_volume_that_does_not_exist_is_refused(operator, option):
    world = deploy(operator)
    with pytest.raises(Failed, match="has no retired volume"):
        operator.run(f"snapshot db {option}")
    assert not world.aws.snapshots


@pytest.mark.parametrize("option", ["--retired", ""])
def test_every_deleted_volume_has_a_completed_final_snapshot(operator, option):
    world, retired = restore_once(operator)
    doomed = [retired] if option else [retired, disk(world)]
    world.remove("db")
    world.run(3)
    world.aws.delay = 3

    operator.run(f"delete db {option} --yes")

    copies = [found["rows"] for found in world.aws.snapshots.values() if found["State"] == "completed"]
    assert all(volume.state == "deleted" and volume.rows in copies for volume in doomed)


def test_restoring_one_of_two_volumes_names_the_other(operator, capsys):
    world = deploy(operator)
    spec = json.loads(json.dumps(world.services["db"].spec))
    mounts = spec["TaskTemplate"]["ContainerSpec"]["Mounts"]
    mounts.append({**mounts[0], "Source": "uploads"})
    world.update("db", spec)
    scheduled_snapshot(world, disk(world))
    operator.run("restore db --check --json")
    assert any("uploads" in note and "scale db to 0" in note for note in printed_json(capsys)["notes"])


def test_a_restore_into_a_zone_that_is_down_is_refused_at_once(operator):
    world = deploy(operator)
    scheduled_snapshot(world, disk(world))
    world.aws.down.add(ZONE_A)
    world.run(61)
    began = world.now
    with pytest.raises(Failed, match=r"may be down\. Pass --zone"):
        operator.run("restore db --yes")
    assert world.now - began < 10


def test_a_service_that_a_move_keeps_stopped_counts_as_waiting(operator):
    world = deploy(operator)
    world.aws.delay = 4
    kill_at_step(operator, "final-snapshot", f"move db --zone {ZONE_B} --yes")
    world.run_until(lambda: len(world.aws.snapshots) == 2)
    list(world.aws.snapshots.values())[-1]["due"] = float("inf")

    world.run(65)

    assert world.warnings()["volume-waiting"].startswith(
        "db is waiting for volume db: `quorate cluster volume move"
    )
    operator.run("cancel")
    await_task(world)
    assert not world.warnings() and LABEL_STOPPED not in world.services["db"].labels


@pytest.mark.parametrize("step", ["final-snapshot", "create"])
def test_a_stopped_service_starts_again_if_the_registry_is_lost_during_a_move(operator, step):
    world = deploy(operator)
    world.aws.delay = 4
    kill_at_step(operator, step, f"move db --zone {ZONE_B} --yes")
    lose_registry(world)
    await_task(world)
    assert world.services["db"].replicas == 1 and LABEL_STOPPED not in world.services["db"].labels


def test_a_count_that_a_user_has_set_replaces_the_stored_one(operator):
    world = deploy(operator)
    for replicas, labels in ((1, {LABEL_STOPPED: "3/db"}), (0, {})):
        spec = world.services["db"].spec
        changes = {"Labels": spec["Labels"] | labels, "Mode": {"Replicated": {"Replicas": replicas}}}
        world.update("db", spec | changes)
        world.run(2)
        assert world.services["db"].replicas == replicas


def test_an_import_that_loses_its_record_does_not_start_the_service_beside_its_copy(operator):
    command, _ = import_scenario(operator)
    world = operator.world
    world.leader.update_service = lambda service, spec, login=None: (
        None if world.volume() else world.update(service.id, spec)
    )
    kill_at_step(operator, "switch", command)
    world.run(2)
    lose_registry(world)
    world.run(65)
    assert [volume.role for volume in world.registry.volumes] == [Role.ACTIVE]
    assert world.services["db"].replicas == 0 and "cut short" in world.warnings()["volume-waiting"]
    assert world.warnings()["volume-waiting"].endswith("remove the local volume from its node")


def test_list_names_the_outside_instance_that_has_a_volume(operator, capsys):
    world = deploy(operator)
    operator.set_local("i-1", set())
    world.remove("db")
    world.run_until(lambda: world.volume().phase is Phase.FREE)
    found = disk(world)
    found.state, found.instance, found.device, found.attachment = "in-use", "i-rescue", "/dev/sdf", "attached"

    operator.run("list --json")

    (row,) = printed_json(capsys)["volumes"]
    assert (row["state"], row["instance"]) == ("attached", "i-rescue")


def test_a_streamed_import_states_its_duration_first_and_outlasts_the_timeout(operator, capsys):
    command, check = import_scenario(operator, has_plugin=False)

    def stream_slowly(action):
        if action == "stream":
            assert "about 26 minutes" in capsys.readouterr().err
            operator.world.run(40)

    operator.on_action = stream_slowly
    assert operator.run(f"{command} --timeout 30s") == 0
    check()


@pytest.mark.parametrize("stuck_volume", ["current", "retired"])
def test_a_repeated_forced_detach_spares_the_task_that_has_the_volume_now(operator, stuck_volume):
    world = deploy(operator)
    scheduled_snapshot(world, disk(world))
    stuck, world.operator_forced = world.host_of(), True
    stuck.reaches_table, stuck.availability = False, "drain"
    world.run(3)
    if stuck_volume == "retired":
        with pytest.raises(Failed, match="has not released"):
            operator.run("restore db --yes")
    kill_at_step(operator, "detach", command := "detach db --force --yes")
    await_task(world)
    world.operator_forced = False  # From now on, the model fails if a task loses its volume.
    operator.run("snapshot db")

    with pytest.raises(Failed, match="may be a repetition"):
        operator.run(command)

    # The way out: stop the service, and force the detach if its node keeps the volume.
    world.host_of().reaches_table = False
    world.deploy(replicas=0)
    world.run(3)
    assert operator.run(command) == 0 and not disk(world).instance


def test_deleting_a_lost_volume_needs_no_permission_for_it(operator):
    """A policy with a tag condition cannot match a volume that no longer exists."""
    world = deploy(operator)
    world.remove("db")
    world.run_until(lambda: world.volume().phase is Phase.FREE)
    disk(world).state, operator.has_recovery_policy = "deleted", False
    world.run_until(lambda: "volume-lost" in world.warnings(), 120)
    assert operator.run("delete db --yes") == 0 and world.registry.deleted == ("db",)


def test_a_move_without_a_record_is_not_reported_as_the_requested_restore(operator):
    world = deploy(operator)
    operator.run(f"move db --zone {ZONE_B} --yes")
    await_task(world)
    world.edit(replace(world.volume(), inherited_restore=None))  # as 0.3.0 stores it
    moved = disk(world)

    with pytest.raises(Failed, match=f"moved or restored .* --replace {moved.id}"):
        operator.run("restore db --yes")

    operator.run(f"restore db --replace {moved.id} --yes")
    assert disk(world) is not moved


def test_a_delete_that_is_denied_for_a_retired_volume_keeps_the_current_one(operator):
    world, retired = restore_once(operator)
    current, delete_volume = disk(world), world.aws.delete_volume
    world.remove("db")
    world.run(3)

    def deny_retired(VolumeId, **request):
        if VolumeId == retired.id:
            raise aws_error("UnauthorizedOperation")
        return delete_volume(VolumeId, **request)

    world.aws.delete_volume = deny_retired
    with pytest.raises(Failed, match="recoveryPolicy"):
        operator.run("delete db --yes")
    assert world.volume() and disk(world) is current


def test_a_deleted_name_starts_empty_beside_the_volumes_of_other_names(operator):
    world = deploy(operator)
    deleted = disk(world)
    world.deploy("queue")
    world.remove("db")
    world.run(3)
    operator.run("delete db --yes")
    del world.committed["db"]
    world.deploy()
    await_task(world)
    assert disk(world) is not deleted


def test_no_volume_is_deleted_while_one_final_snapshot_is_pending(operator):
    world, retired = restore_once(operator)
    world.remove("db")
    world.run(3)
    create_snapshot = world.aws.create_snapshot

    def stall_retired(VolumeId, **request):
        taken = create_snapshot(VolumeId, **request)
        if VolumeId == retired.id:
            world.aws.snapshots[taken["SnapshotId"]]["due"] = float("inf")
        return taken

    world.aws.create_snapshot = stall_retired
    with pytest.raises(Unknown, match="timed out"):
        operator.run("delete db --yes --timeout 20s")
    assert world.volume() and retired.state == "available"


def test_a_restore_from_the_same_snapshot_into_another_zone_is_not_reported_as_done(operator):
    restore_once(operator)
    with pytest.raises(Failed, match="may be a repetition"):
        operator.run(f"restore db --zone {ZONE_B} --yes")


def test_a_new_volume_that_ec2_still_omits_is_not_restored_again(operator, monkeypatch):
    world, _ = restore_once(operator)
    current = disk(world)
    monkeypatch.setattr(OperatorEbs, "volumes", lambda ebs, ids: [])
    assert operator.run("restore db --yes") == 0 and disk(world) is current


def test_a_stopped_service_waits_until_its_whole_count_is_back_without_the_registry(operator):
    world = operator.world
    world.deploy(replicas=2, source="db-{{.Task.Slot}}")
    world.run_until(lambda: len(world.committed) == 2)
    service = world.services["db"]
    world.update("db", stopped_spec(service, 2, "db-1"))

    def refuse(service, spec, login=None):
        raise Failed("the swarm cannot commit a write")

    world.leader.update_service = refuse
    world.run(65)
    assert "cannot start the service" in world.warnings()["volume-waiting"]

    lose_registry(world)
    assert world.services["db"].replicas == 2


def test_a_restore_says_that_it_has_not_waited_for_the_service(operator, capsys):
    world = deploy(operator)
    scheduled_snapshot(world, disk(world))

    assert operator.run("restore db --yes") == 0

    assert "db is down until it has restarted" in capsys.readouterr().out


def test_an_older_leader_does_not_pass_off_the_current_volume_as_the_retired_one(operator):
    world, _ = restore_once(operator)
    poll = world.snapshot

    def poll_as_an_older_leader():
        found = poll()
        request = found.volume_request and replace(found.volume_request, retired_volume="")
        return replace(found, volume_request=request)

    world.snapshot = poll_as_an_older_leader
    with pytest.raises(Failed, match="cannot snapshot a retired volume"):
        operator.run("snapshot db --retired")
    assert len(world.aws.snapshots) == 1
