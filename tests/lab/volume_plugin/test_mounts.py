"""Formatting, mounting, releasing and fencing, on real block devices."""

import os
import signal
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from quorate.agent.volumes.disks import Disks
from quorate.agent.volumes.volume import START_SECONDS
from quorate.errors import Failed

from .plugin_node import OTHER, VOLUME, run, stop

LONG = START_SECONDS + 1


def is_formatted(node, volume=VOLUME):
    return (node.directory / volume).read_bytes()[1080:1082] == b"\x53\xef"


def test_the_volume_plugin_formats_a_new_volume_as_ext4_and_never_reformats_it(node):
    loop = node.in_use()
    assert run("blkid", "-p", "-s", "TYPE", "-o", "value", loop) == "ext4"
    path = node.mount("a")
    assert (list(path.iterdir()), path.stat().st_mode & 0o777) == ([], 0o755)
    (path / "row").write_text("1")
    node.driver.unmount("db", "a")

    node.wait_done(node.grant("prepare"))
    assert node.mount("b") is None
    node.grant("use")
    assert (node.mount("b") / "row").read_text() == "1"


def test_the_volume_plugin_formats_nothing_on_a_cached_prepare_grant(node):
    node.grant("prepare")
    node.attach()
    node.items.reachable = False
    node.restart()
    node.step()
    assert not is_formatted(node)

    node.items.reachable, node.items.grants = True, None
    node.step()
    assert not is_formatted(node)


def test_the_volume_plugin_formats_only_the_device_with_the_granted_volume_id(node):
    node.attach(OTHER)
    assert not node.grant("prepare").done
    with pytest.raises(Failed, match="no longer attached"):
        node.disks.format_if_blank(VOLUME, node.disks.find(OTHER))
    assert not is_formatted(node, OTHER)


def test_the_volume_plugin_does_not_treat_an_unreadable_device_as_blank(node):
    loop = node.attach()
    os.truncate(node.directory / VOLUME, 0)
    run("losetup", "--set-capacity", loop)

    status = node.grant("prepare")

    assert not status.done and "cannot read the superblock" in status.error


def test_the_volume_plugin_treats_garbage_with_the_ext4_magic_number_as_blank(node):
    (node.directory / VOLUME).write_bytes(b"\x53\xef" * 2048)
    os.truncate(node.directory / VOLUME, 64 << 20)
    node.attach()
    node.wait_done(node.grant("prepare"))


def test_the_volume_plugin_refuses_to_mount_a_blank_volume_instead_of_formatting_it(node):
    node.attach()
    node.grant("use")
    with pytest.raises(Failed, match=r"no ext4 file system.*`quorate cluster volume restore db`"):
        node.mount("a")
    assert not is_formatted(node) and "no ext4" in node.step().error


def test_the_volume_plugin_refuses_to_mount_a_volume_without_its_data_directory(node):
    run("mkfs.ext4", "-qF", node.attach())
    node.grant("use")
    with pytest.raises(Failed, match="no data directory"):
        node.mount("a")
    node.wait_done(node.grant("release"))


def test_the_volume_plugin_refuses_to_mount_a_file_system_that_e2fsck_cannot_repair(node):
    loop = node.in_use()
    for request in ("clri <2>", "ssv state 2"):
        run("debugfs", "-w", "-R", request, loop)
    with pytest.raises(Failed, match="e2fsck cannot repair"):
        node.mount("a")
    assert node.step().damaged


def test_a_waiting_task_mounts_its_volume_after_an_operator_has_repaired_it(node):
    loop = node.in_use()
    (node.mount("a") / "table").write_text("1")
    node.driver.unmount("db", "a")
    for request in ("unlink /data/table", "ssv state 2"):
        run("debugfs", "-w", "-R", request, loop)
    with pytest.raises(Failed, match="e2fsck cannot repair"):
        node.mount("b")
    node.step(61)
    assert node.mount("c") is None, "the next task must wait, which keeps the volume on this node"

    assert subprocess.run(["e2fsck", "-fy", loop], capture_output=True, check=False).returncode == 1
    node.step(61)
    assert node.mount("c") and not node.step().damaged


def test_the_volume_plugin_reports_a_read_only_file_system_until_a_mount_has_repaired_it(node):
    loop = node.in_use()
    (node.mount("a") / "table").write_text("1")
    node.driver.unmount("db", "a")
    # The file system is still marked clean, so `e2fsck -p` skips it.
    run("debugfs", "-w", "-R", "clri /data/table", loop)
    path = node.mount("b")
    assert not node.step().damaged

    with pytest.raises(OSError):
        (path / "table").read_text()
    with pytest.raises(OSError, match="Read-only"):
        (path / "row").write_text("2")
    status = node.step()
    assert status.damaged and status.size_bytes

    node.driver.unmount("db", "b")
    (node.mount("c") / "row").write_text("2")
    assert not node.step().damaged


def test_the_volume_plugin_reports_a_file_system_that_has_used_all_inodes(node):
    node.in_use()
    path = node.mount("a")
    for number in range(os.statvfs(path).f_favail):
        (path / str(number)).touch()
    status = node.step()
    assert status.inode_percent == 100 and status.used_bytes < status.size_bytes / 2


def test_the_owner_option_applies_at_each_mount_and_only_to_the_top_directory(node):
    node.in_use()
    node.grant("use", owner="1000:2000")
    path = node.mount("a")
    (path / "file").touch()
    os.chown(path, 0, 0)  # as Docker does when it fills an empty volume from the image
    node.driver.unmount("db", "a")

    path = node.mount("b")
    assert (path.stat().st_uid, path.stat().st_gid, (path / "file").stat().st_uid) == (1000, 2000, 0)


def test_a_second_container_waits_for_a_durable_volume_even_after_a_plugin_restart(node):
    node.in_use()
    first = node.start_container(node.mount("a"))
    node.restart()
    node.step()
    node.step(LONG)
    assert node.mount("b") is None

    stop(first)  # as in an engine crash, no Unmount follows
    assert node.mount("b")


def test_a_container_that_starts_late_cannot_become_a_durable_volumes_second_writer(node):
    node.in_use()
    late = node.mount("a")
    assert node.mount("b") is None
    node.step(LONG)

    assert node.mount("b").is_dir()
    assert not late.exists()


def test_docker_cp_does_not_unmount_a_running_containers_durable_volume(node):
    node.in_use()
    path = node.mount("a")
    node.start_container(path)
    assert node.mount("a") == path
    node.driver.unmount("db", "a")
    assert path.is_dir() and node.mount("b") is None


def test_the_volume_plugin_undoes_a_mount_that_succeeds_after_the_engine_gave_up(node):
    node.in_use()
    assert node.mount("a", polls=1) is None
    node.wait_done(node.grant("release"))


def test_releasing_a_durable_volume_waits_for_its_container_but_not_for_other_ones(node):
    loop = node.in_use()
    container = node.start_container(node.mount("a"))
    bystander = node.start_container()

    assert not node.grant("release").done and not node.step(LONG).done
    assert node.mount("b") is None and container.poll() is None
    stop(container)

    status = node.step()
    assert (status.done, status.generation, bystander.poll()) == (True, node.revision, None)
    assert "clean" in run("e2fsck", "-n", loop)


def test_a_durable_volume_is_not_released_while_its_device_is_mounted_elsewhere(node):
    loop = node.in_use()
    run("mount", loop, node.directory / "target")
    try:
        assert not node.grant("release").done
    finally:
        run("umount", node.directory / "target")
        (node.directory / "target").rmdir()
    node.wait_done(node.step())


def test_a_released_durable_volume_is_not_mounted_after_a_plugin_restart_without_aws(node):
    node.in_use()
    node.wait_done(node.grant("release"))
    node.items.reachable = False
    node.restart()
    assert node.mount("a") is None


def test_after_a_power_cut_a_durable_volume_mounts_without_aws_and_has_synced_writes(node):
    loop = node.in_use()
    path = node.mount("a")
    with (path / "row").open("w") as file:
        file.write("committed")
        file.flush()
        os.fsync(file.fileno())
    node.cut_power(loop, path)
    run("umount", path.parent)
    node.detach(loop)
    node.attach()
    node.items.reachable = False
    node.restart()

    assert (node.mount("b") / "row").read_text() == "committed"


@pytest.mark.parametrize("cause", ["detached", "reattached", "withdrawn", "stopped"])
def test_the_volume_plugin_kills_a_container_that_has_lost_its_durable_volume(node, cause):
    loop = node.in_use()
    path = node.mount("a")
    container, bystander = node.start_container(path), node.start_container()

    if cause in {"detached", "reattached"}:
        node.cut_power(loop, path)
        node.detach(loop)
        node.items.reachable = False
        if cause == "reattached":
            node.attach()
        node.step()
    else:
        node.grant(None if cause == "withdrawn" else "release", stop=True)

    assert container.wait(10) == -signal.SIGKILL
    status = node.step()
    assert not path.parent.exists() and bystander.poll() is None
    assert cause != "stopped" or status.done


def test_the_volume_plugin_kills_no_container_if_its_grants_are_missing_or_outdated(node):
    node.in_use()
    container = node.start_container(node.mount("a"))
    for grants in (replace(node.items.grants, revision=0, grants=()), None):
        node.items.grants = grants
        node.step(LONG)
    (node.state / "grants.json").write_text("{")
    node.restart()
    node.step(LONG)
    assert container.poll() is None


def test_the_volume_plugin_tries_to_grow_the_file_system_once_its_device_is_larger(node, monkeypatch):
    # An online resize needs CAP_SYS_RESOURCE, so only the VM test runs resize2fs.
    attempts = []

    def grow(_, device):
        attempts.append(device.path)
        raise Failed("resize2fs failed")

    monkeypatch.setattr(Disks, "grow", grow)
    loop = node.in_use()
    path = node.mount("a")
    assert node.step().size_bytes > 0 and not attempts
    os.truncate(node.directory / VOLUME, 1 << 30)
    run("losetup", "--set-capacity", loop)

    assert node.step().error == node.step().error == "resize2fs failed"
    assert attempts == [Path(loop)] and node.mount("a") == path
    assert node.disks.sizes(node.disks.find(VOLUME)) == (1 << 30, 64 << 20)


def test_removing_a_durable_volume_in_docker_forgets_its_name_but_keeps_its_data(node):
    node.in_use()
    node.driver.create("db")
    (node.mount("a") / "row").write_text("1")
    node.driver.unmount("db", "a")
    node.driver.forget("db")
    assert node.driver.names() == []
    assert (node.mount("b") / "row").read_text() == "1"
