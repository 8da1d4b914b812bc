"""The node's side of `volume import`, on real block devices."""

import os
import socket
import stat
import struct
import subprocess
import sys

import pytest

from quorate.agent.volumes.volume import SLOW_RETRY_SECONDS
from quorate.resources import resource_path
from quorate.swarm.volume_copy import digest_command, pack_command, receive_command

from .plugin_node import run

UNDEFINED = 0xFFFFFFFF
ACL_ENTRIES = ((1, 7, UNDEFINED), (2, 5, 4242), (4, 5, UNDEFINED), (16, 5, UNDEFINED), (32, 0, UNDEFINED))
ACL = struct.pack("<I", 2) + b"".join(struct.pack("<HHI", *entry) for entry in ACL_ENTRIES)
NET_BIND_SERVICE = struct.pack("<5I", 0x02000001, 1 << 10, 0, 0, 0)


@pytest.fixture
def original(tmp_path):
    root = tmp_path / "original"
    (root / "base/empty").mkdir(parents=True)
    for name in ("base/table", "program", os.fsdecode(b"-\xff\n name")):
        (root / name).write_text("secret row")
    with (root / "sparse").open("wb") as file:
        file.seek(100 << 20)  # larger than the volume
        file.write(b"end")
    os.link(root / "base/table", root / "hard")
    (root / "dangling").symlink_to("/etc/nowhere")
    os.mkfifo(root / "fifo")
    for path in (root, *root.rglob("*")):
        os.lchown(path, 999, 70)
    root.chmod(0o700)
    (root / "program").chmod(0o6755)
    os.setxattr(root / "program", "security.capability", NET_BIND_SERVICE)
    os.setxattr(root / "base/table", "user.origin", b"\0\xff")
    os.setxattr(root / "base/table", "trusted.mark", b"1")
    for kind in ("access", "default"):
        os.setxattr(root / "base", f"system.posix_acl_{kind}", ACL)
    os.setxattr(root, "system.posix_acl_default", ACL)
    with socket.socket(socket.AF_UNIX) as server:
        handle = os.open(root, os.O_RDONLY)
        server.bind(f"/proc/self/fd/{handle}/socket")
        os.close(handle)
    return root


def describe(root):
    entries = {}
    for path in (root, *root.rglob("*")):
        status = path.lstat()
        if not stat.S_ISSOCK(status.st_mode):
            names = os.listxattr(path, follow_symlinks=False)
            attributes = {name: os.getxattr(path, name, follow_symlinks=False) for name in names}
            links = None if path.is_dir() else status.st_nlink
            entry = (status.st_mode, status.st_uid, status.st_gid, status.st_mtime_ns, links, attributes)
            entries[path.relative_to(root)] = entry
    return entries


def assert_served(node, original):
    node.grant("use")
    copy = node.mount("a")
    assert describe(copy) == describe(original)
    run("diff", "-r", "--no-dereference", "-x", "socket", "-x", "fifo", original, copy)
    assert [path.name for path in sorted(copy.parent.iterdir())] == ["data", "lost+found"]


def receive(node, digest, stream):
    (node.directory / "volumes").unlink(missing_ok=True)
    (node.directory / "volumes").symlink_to(node.state)
    variables = {
        "QUORATE_STATE": str(node.directory),
        "PYTHONPATH": str(resource_path("infra/quorate").parent),
    }
    command = receive_command("db", digest, sys.executable)
    return subprocess.run(command, input=stream, env=os.environ | variables, capture_output=True, check=False)


def test_volume_import_makes_an_exact_copy_of_a_local_volume_once_it_is_unused(node, original):
    node.attach()
    assert not node.grant("prepare", source="local").done
    node.local_volumes["db"] = original
    node.wait_done(node.step())

    node.restart()
    node.wait_done(node.step())
    assert_served(node, original)


def test_volume_import_rejects_its_earlier_copy_after_the_original_has_changed(node, original):
    node.attach()
    node.local_volumes["db"] = original
    node.wait_done(node.grant("prepare", source="local"))
    (original / "hard").write_text("newer rows")
    status = node.grant("prepare", source="local")
    assert not status.done and "differs from the original" in status.error


def test_volume_import_reports_data_that_does_not_fit_and_succeeds_once_it_does(node, original):
    node.attach()
    node.local_volumes["db"] = original
    (original / "large").write_bytes(b"x" * (70 << 20))
    status = node.grant("prepare", source="local")
    assert not status.done and "larger size" in status.error

    (original / "large").unlink()
    node.wait_done(node.step(SLOW_RETRY_SECONDS))
    assert_served(node, original)


def test_volume_import_accepts_a_stream_only_if_complete_and_matching_its_checksum(node, original):
    node.attach()
    node.grant("prepare", source="stream")
    digest = run(*digest_command(str(original), sys.executable))
    stream = subprocess.run(pack_command(str(original)), capture_output=True, check=True).stdout

    for damaged in (b"", stream[:2048], stream.replace(b"secret row", b"secret cow")):
        result = receive(node, digest, damaged)
        assert (result.returncode, result.stderr.count(b"\n")) == (1, 1), result.stderr
        assert b"secret" not in result.stdout + result.stderr and not node.step().done
    node.restart()
    node.step()

    for _ in range(2):
        assert receive(node, digest, stream).returncode == 0
    assert receive(node, "0" * 64, stream).returncode == 1
    node.wait_done(node.step())
    assert_served(node, original)
