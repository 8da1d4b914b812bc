"""Creates hosts with real engines in a per-test directory, and leaves nothing behind."""

from __future__ import annotations

import subprocess
import threading
from collections.abc import Callable, Iterator
from ipaddress import IPv4Network
from pathlib import Path

import pytest

from quorate_lab.hosts import namespaces
from quorate_lab.hosts.dockerd import Dockerd, engine_settings
from quorate_lab.hosts.engines import install_engine, requested_engine
from quorate_lab.hosts.fabric import Fabric, NetworkAttachment
from quorate_lab.hosts.host import Host, HostSpec
from quorate_lab.hosts.names import Names
from quorate_lab.hosts.requirements import check_machine
from quorate_lab.hosts.sweep import sweep
from quorate_lab.lab import Lab

from .. import docker_cli, engine_api
from ..engine_version import assert_selected_engine
from ..waiting import PATIENCE, eventually


def found_by_others(names: Names) -> dict[str, list[str]]:
    """Find every resource with the lab's ID, using system tools instead of the lab's own search."""

    def lines(script: str) -> list[str]:
        result = subprocess.run(["sh", "-c", script], capture_output=True, text=True, check=False)
        return result.stdout.split("\n")[:-1]

    return {
        "namespaces": lines(f"ip netns list | grep '^{names.prefix}'"),
        "mounts": lines(f"grep -e ' {names.directory}/' -e /{names.prefix}- /proc/mounts"),
        "cgroups": lines(f"find /sys/fs/cgroup -name '{names.prefix}'"),
        "processes": lines(f"grep -lsa QUORATE_LAB_ID={names.lab_id} /proc/[0-9]*/environ"),
        "interfaces": lines("ip -o link | grep -e ': s-' -e ': h-'"),
    }


class BareHosts:
    """Creates a network fabric and hosts with engines, without the simulated cloud."""

    def __init__(self, folder: Path) -> None:
        self.names = Lab(folder).names  # registers the directory with the test run's guard
        self.fabric = Fabric(self.names)
        self.off = threading.Event()
        self._hosts: list[Host] = []
        self._threads: dict[str, threading.Thread] = {}
        self.fabric.create()

    def host(self, number: int, subnet: int = 0) -> Host:
        plug = NetworkAttachment(
            instance_id=f"i-{number:017x}",
            subnet_id=f"subnet-{subnet:017x}",
            subnet=IPv4Network(f"10.20.{subnet}.0/24"),
            address=f"10.20.{subnet}.{number + 10}",
            mac=f"02:00:00:00:00:{number:02x}",
        )
        host = Host(self.names, self.fabric, HostSpec(plug, "manager", f"use1-az{subnet}"))
        settings = engine_settings(self.names.cgroup(plug.instance_id), "overlay2")
        host.write_etc({"docker/daemon.json": settings})
        if engine := requested_engine():
            install_engine(host.disk, engine)
        self._hosts.append(host)
        return host

    def engines(self, *hosts: Host, **options: object) -> list[Dockerd]:
        """Power on hosts in parallel, and return their engines once all respond."""
        engines = [self.started(host, **options) for host in hosts]
        for engine in engines:
            assert engine.up.wait(PATIENCE), (engine.host.log / "engine.log").read_text()[-2000:]
        assert_selected_engine(
            engine_api.ask(f"unix://{host.socket}", "/version")["Version"] for host in hosts
        )
        return engines

    def started(self, host: Host, **options: object) -> Dockerd:
        """Power on a host, and return its engine, which may not respond yet."""
        if former := self._threads.get(host.spec.name):
            former.join(PATIENCE)
            # Two engines would compete for the same socket.
            assert not former.is_alive(), f"{host.spec.name} still has an engine"
        if not host.is_on:
            host.power_on()
        engine = Dockerd(host, **options)  # type: ignore[arg-type]
        thread = threading.Thread(target=engine.run, args=(self.off,), daemon=True)
        thread.start()
        self._threads[host.spec.name] = thread
        return engine

    def docker(self, host: Host, *arguments: str) -> str:
        """Run the Docker CLI against the host's engine from outside, and return its output."""
        return docker_cli.docker(f"unix://{host.socket}", *arguments)

    def inside(self, host: Host, script: str) -> str:
        """Returns the output of a shell script that runs inside the host."""
        argv = namespaces.enter(host.pid, ["sh", "-c", script])
        return subprocess.run(argv, capture_output=True, text=True, timeout=PATIENCE, check=True).stdout

    def close(self) -> None:
        self.off.set()
        try:
            for host in self._hosts:
                host.remove()
        finally:
            sweep(self.names)
            for thread in self._threads.values():
                thread.join(timeout=10)


@pytest.fixture(scope="session", autouse=True)
def _machine() -> None:
    check_machine()


@pytest.fixture(name="eventually")
def _eventually() -> Callable[..., None]:
    return eventually


@pytest.fixture
def left_behind() -> Callable[[Names], list[str]]:
    """Lists everything on the machine that carries a lab's id, as other programs show it."""
    return lambda names: [
        f"{kind}: {line}" for kind, lines in found_by_others(names).items() for line in lines
    ]


@pytest.fixture
def new_ground() -> Iterator[Callable[[Path], BareHosts]]:
    """Yield a function that creates a fabric in a directory. Everything is removed afterwards."""
    created: list[BareHosts] = []

    def make(folder: Path) -> BareHosts:
        created.append(BareHosts(folder))
        return created[-1]

    try:
        yield make
    finally:
        for ground in created:
            ground.close()
    for ground in created:
        assert not any(found_by_others(ground.names).values()), found_by_others(ground.names)


@pytest.fixture
def ground(new_ground: Callable[[Path], BareHosts], tmp_path: Path) -> BareHosts:
    return new_ground(tmp_path / "lab")
