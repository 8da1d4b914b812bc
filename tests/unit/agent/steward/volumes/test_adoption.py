"""A new stack gets the data of the cluster that it replaces, and of no other."""

import re
from dataclasses import replace

import pytest

from quorate.contract.durable_volumes import TAG_DATA_OF, TAG_VOLUME, Phase
from quorate.errors import Failed

from .....outage_runbook import runbook_commands
from .command_steps import await_task, deploy, disk, printed_json, scheduled_snapshot, start_new_stack
from .fake_aws import aws_error
from .operator_model import Killed, VolumeOperator
from .world import ZONE_A, ZONE_B, Leader

ADVICE = r"`quorate cluster volume (.+?)`"


@pytest.fixture
def operator(monkeypatch):
    return VolumeOperator(monkeypatch)


def leave_detached_volume(operator):
    world = deploy(operator)
    own = disk(world)
    scheduled_snapshot(world, own)
    world.remove("db")
    world.run_until(lambda: world.volume().phase is Phase.FREE)
    start_new_stack(world)
    return world, own


def owners(world):
    tags = [{tag["Key"]: tag["Value"] for tag in found["Tags"]} for found in world.aws.snapshots.values()]
    return {each[TAG_DATA_OF] for each in (*tags, *(found.tags for found in world.aws.disks.values()))}


def test_the_runbook_brings_back_the_database_of_a_zone_that_stays_down(operator):
    world = deploy(operator)
    world.deploy("queue", zone=ZONE_B)
    world.run_until(lambda: world.committed.get("queue"))
    lost, healthy, saved, services = (
        disk(world),
        disk(world, "queue"),
        list(disk(world).rows),
        dict(world.services),
    )
    scheduled_snapshot(world, lost)
    world.aws.down.add(ZONE_A)
    world.power_off(world.host_of("queue"), "terminated")
    world.launch(ZONE_B)
    old_hosts = {
        host.id: world.hosts.pop(host.id) for host in list(world.hosts.values()) if host.zone == ZONE_A
    }
    world.plan = replace(world.plan, zones=(ZONE_B,))
    start_new_stack(world)
    world.services |= services  # as `quorate cluster restore` does
    world.leader = Leader(world)
    with pytest.raises(Failed, match=r"is attached to .* --snapshots-only"):
        operator.run("adopt --from old --yes")
    assert owners(world) == {"old"}

    values = {"OLD_CLUSTER": "old", "HEALTHY_VOLUME": "queue", "LOST_VOLUME": "db", "ZONE": ZONE_B}
    _restore_swarm, *during, afterwards = runbook_commands(**values)
    for command in during:
        assert operator.run(f"{command.removeprefix('volume ')} --yes") == 0

    await_task(world)
    world.run_until(lambda: world.host_of("queue"))
    assert disk(world).rows[: len(saved)] == saved and disk(world, "queue") is healthy
    assert lost.tags[TAG_DATA_OF] == "old"

    # The zone returns, and the old stack is destroyed.
    current = disk(world)
    world.aws.down.clear()
    for host in old_hosts.values():
        world.power_off(world.hosts.setdefault(host.id, host), "terminated")
    world.run(2)
    operator.run(f"{afterwards.removeprefix('volume ')} --yes")
    operator.run("snapshot db --retired")
    operator.run(f"restore db --snapshot {max(world.aws.snapshots)} --as rescued --yes")
    assert disk(world, "rescued").rows == lost.rows != saved and disk(world) is current


def test_an_adoption_that_is_denied_for_the_volume_leaves_its_snapshots_too(operator):
    world, own = leave_detached_volume(operator)
    create_tags = world.aws.create_tags

    def deny_volume(Resources, **request):
        if Resources == [own.id]:
            raise aws_error("UnauthorizedOperation")
        return create_tags(Resources, **request)

    world.aws.create_tags = deny_volume
    with pytest.raises(Failed, match="recoveryPolicy"):
        operator.run("adopt --from old --yes")
    assert owners(world) == {"old"}


def test_an_adoption_that_is_denied_for_one_names_snapshots_takes_no_others(operator):
    world, own = leave_detached_volume(operator)
    denied = scheduled_snapshot(world, replace(own, tags=own.tags | {TAG_VOLUME: "queue"}))
    create_tags = world.aws.create_tags

    def deny_snapshot(Resources, **request):
        if Resources == [denied]:
            raise aws_error("UnauthorizedOperation")
        return create_tags(Resources, **request)

    world.aws.create_tags = deny_snapshot
    with pytest.raises(Failed, match="recoveryPolicy"):
        operator.run("adopt --from old --snapshots-only --yes")
    assert owners(world) == {"old"}


@pytest.mark.parametrize("running", [{"old"}, {"staging"}])
def test_adopt_warns_only_if_the_other_cluster_is_running(operator, running, capsys):
    world, _ = leave_detached_volume(operator)
    operator.running_clusters = running
    operator.run("adopt --from old --check --json")
    assert any("still running" in note for note in printed_json(capsys)["notes"]) == ("old" in running)
    assert owners(world) == {"old"}


def test_a_restored_swarm_names_all_owners_of_a_name_and_recommends_none(operator):
    world, own = leave_detached_volume(operator)
    world.aws.disks["vol-57a9e"] = replace(
        own, id="vol-57a9e", history=[], tags=own.tags | {TAG_DATA_OF: "staging"}
    )
    world.deploy()
    world.run_until(lambda: world.refusals, 120)
    assert "old, staging" in world.refusals[0] and "adopt --from CLUSTER" in world.refusals[0]


def test_a_copy_with_the_same_tags_does_not_replace_the_original(operator):
    world, own = leave_detached_volume(operator)
    world.aws.disks["vol-0"] = replace(
        own, id="vol-0", rows=[], history=[], tags=dict(own.tags), created=world.now
    )
    operator.run("adopt --from old --yes")
    assert disk(world) is own


def test_status_points_a_service_from_a_zone_that_the_new_stack_lacks_to_the_runbook(operator):
    world = deploy(operator)
    service, (task,) = world.services["db"], world.tasks.values()
    world.plan, world.hosts["i-3"].availability = replace(world.plan, zones=(ZONE_B,)), "drain"
    for host in world.hosts.values():
        if host.zone == ZONE_A:
            world.power_off(host, "terminated")
    start_new_stack(world)
    world.update("db", service.spec)
    world.leader.tasks = lambda services: [replace(task, node="", state="pending")]
    world.run(65)
    assert "restore-during-a-zone-outage" in world.warnings()["volume-waiting"]


def test_an_unfinished_adoption_does_not_stand_in_for_that_of_another_name(operator):
    world, own = leave_detached_volume(operator)
    queue = replace(own, id="vol-9", history=[], tags=own.tags | {TAG_VOLUME: "queue"})
    world.aws.disks[queue.id] = queue

    def kill_once_submitted(_):
        if (request := world.snapshot().volume_request) and not request.check:
            raise Killed

    operator.on_action = kill_once_submitted
    with pytest.raises(Killed):
        operator.run("adopt --from old queue --yes")
    operator.on_action = lambda _: None

    assert operator.run("adopt --from old db --yes") == 0
    assert owners(world) == {"prod"} and disk(world) is own and disk(world, "queue") is queue


@pytest.mark.parametrize("option", ["", " --snapshots-only"])
def test_the_command_that_gives_adopted_data_back_takes_no_other_data(operator, option, capsys):
    leave_detached_volume(operator)
    operator.running_clusters = {"old"}
    operator.run(f"adopt --from old --check --json{option}")
    assert f"adopt --from prod db{option} --cluster old`" in printed_json(capsys)["notes"][0]


def test_a_name_with_only_a_retired_volume_returns_by_the_commands_that_are_printed(operator, capsys):
    world, own = leave_detached_volume(operator)
    world.aws.snapshots.clear()
    operator.run("adopt --from old --retired --yes")
    world.deploy()
    world.run_until(lambda: world.refusals)
    capsys.readouterr()

    operator.run(re.findall(ADVICE, world.refusals[0])[0])
    operator.run(f"{re.findall(ADVICE, capsys.readouterr().out)[0]} --yes")

    await_task(world)
    assert disk(world).rows[: len(own.rows)] == own.rows
