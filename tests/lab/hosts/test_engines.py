"""Misbehaving engines, storage drivers, and the lab's registry."""

from __future__ import annotations

import io
import subprocess
import tarfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from quorate.errors import Failed
from quorate_lab.hosts.dockerd import engine_settings, storage_driver
from quorate_lab.hosts.registry import Registry, busybox_rootfs, push_test_image

from ..waiting import PATIENCE

HANGS_ONCE = """#!/bin/sh
[ -e /var/lib/hung ] || { touch /var/lib/hung; exec sleep 1000; }
exec dockerd "$@"
"""
FAILS_ONCE = """#!/bin/sh
[ -e /var/lib/failed ] || { touch /var/lib/failed; echo no luck; exit 1; }
exec dockerd "$@"
"""


@pytest.mark.parametrize(
    ("script", "expected"),
    [(HANGS_ONCE, "did not respond within 8 s"), (FAILS_ONCE, "the engine exited with code 1")],
    ids=["hangs", "ends"],
)
def test_a_lab_engine_that_hangs_or_exits_at_its_first_start_is_restarted(ground, script, expected):
    host, messages = ground.host(1), []
    host.power_on()
    (host.disk / "var/lib/engine").write_text(script)

    def record(line: str) -> None:
        messages.append(line)
        engine.patience = PATIENCE  # only the first start is to run out of time

    engine = ground.started(host, command=("sh", "/var/lib/engine"), patience=8.0, say=record)
    assert engine.up.wait(PATIENCE)

    assert engine.starts == 2
    assert len(messages) == 1 and expected in messages[0] and "ip-10-20-0-11" in messages[0]
    assert "sleep 1000" not in ground.inside(host, "ps ax")


def test_a_lab_engine_that_is_killed_after_startup_is_restarted(ground, eventually):
    host = ground.host(1)
    [engine] = ground.engines(host)

    ground.inside(host, "kill -9 $(cat /run/docker.pid)")

    eventually(lambda: engine.starts == 2 and engine.up.is_set())
    assert ground.docker(host, "info", "--format", "{{.Name}}") == "ip-10-20-0-11"


@pytest.fixture
def memory(tmp_path: Path) -> Iterator[Path]:
    folder = tmp_path / "memory"
    folder.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=512m", "tmpfs", folder], check=True)
    yield folder
    subprocess.run(["umount", folder], check=True)


def test_a_lab_engine_starts_with_a_working_storage_driver_on_tmpfs(memory, new_ground):
    ground = new_ground(memory / "lab")
    driver = storage_driver(ground.names.hosts)
    host = ground.host(1)
    host.write_etc({"docker/daemon.json": engine_settings(f"/{ground.names.prefix}", driver)})

    ground.engines(host)

    assert ground.docker(host, "info", "--format", "{{.Driver}}") == driver


def test_a_lab_engines_storage_falls_back_to_vfs_if_an_overlay_cannot_be_mounted(tmp_path, monkeypatch):
    monkeypatch.setattr("quorate_lab.hosts.dockerd.attempt", lambda _: False)

    assert storage_driver(tmp_path / "hosts") == "vfs"
    assert list((tmp_path / "hosts").iterdir()) == []


def test_an_image_pushed_by_one_engine_runs_on_another(ground):
    first, other = ground.host(1, subnet=1), ground.host(2, subnet=2)
    registry = Registry(ground.names, ground.fabric)
    registry.start()
    try:
        ground.engines(first, other)
        name = push_test_image(f"unix://{first.socket}", "hello")

        command = ("run", "--rm", "--network", "none", name, "echo", "hello")
        assert ground.docker(other, *command) == "hello"
    finally:
        registry.stop()


def test_a_container_cgroup_is_nested_under_the_cgroup_of_its_lab(ground):
    host = ground.host(1)
    ground.engines(host)
    _load(host, "busybox:test")

    name = ground.docker(host, "run", "-d", "--network", "none", "busybox:test", "sleep", "100")

    found = [path for path in Path("/sys/fs/cgroup").rglob(name) if path.is_dir()]
    assert found
    assert all(f"/{ground.names.prefix}/" in str(path) for path in found)


def test_an_engine_allocates_bridge_subnets_only_from_the_configured_pools(ground, eventually):
    host = ground.host(1)
    ground.engines(host)

    ground.docker(host, "swarm", "init", "--advertise-addr", "127.0.0.1")
    eventually(lambda: "docker_gwbridge" in ground.docker(host, "network", "ls"))
    ground.docker(host, "network", "create", "third")

    subnet = "{{(index .IPAM.Config 0).Subnet}}"
    found = ground.docker(host, "network", "inspect", "-f", subnet, "bridge", "docker_gwbridge", "third")
    # By default, the engine would give the third 172.19.0.0/16, which a VPC may use.
    assert found.split() == ["172.17.0.0/16", "172.18.0.0/21", "172.18.8.0/21"]


def test_a_dynamically_linked_busybox_is_refused_with_the_package_to_install(tmp_path):
    dynamic = tmp_path / "busybox"
    dynamic.write_bytes(b"\x7fELF...../lib64/ld-linux-x86-64.so.2.....")

    with pytest.raises(Failed, match="apt-get install busybox-static"):
        busybox_rootfs(dynamic)


def test_the_labs_test_image_contains_busybox_and_its_applet_links():
    with tarfile.open(fileobj=io.BytesIO(busybox_rootfs())) as archive:
        names = archive.getnames()

    assert {"bin/busybox", "bin/sh", "bin/httpd", "etc/passwd", "tmp"} <= set(names)
    assert "bin/wget" not in names


def _load(host, name: str) -> None:
    subprocess.run(
        ["docker", "-H", f"unix://{host.socket}", "import", "-", name],
        input=busybox_rootfs(),
        check=True,
        capture_output=True,
        timeout=PATIENCE,
    )
