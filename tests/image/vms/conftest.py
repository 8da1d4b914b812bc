"""Three manager VMs that boot the built disk, provisioned by the Pulumi program on the lab's AWS."""

from __future__ import annotations

import contextlib
import json
import os
import socket
import time
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

import pytest

from quorate.errors import Failed
from quorate.image.build_paths import BuildPaths
from quorate.resources import source_checkout
from quorate_lab.clients import OperatorClients
from quorate_lab.cloud import Cloud
from quorate_lab.cloud.faults import Fault
from quorate_lab.cloud.metadata_service import MetadataService
from quorate_lab.cloud.views import InstanceView
from quorate_lab.hosts.names import Names
from quorate_lab.pulumi_engine import Run
from quorate_lab.vms.engine_socket import ENGINE_THREADS
from quorate_lab.vms.fleet import Fleet, Vm
from quorate_lab.vms.qemu import VmSpec
from quorate_lab.vms.traffic import Flow

from ..journals import logs_kept

CONFIG = {
    "quorate:managers": "3",
    "quorate:survive": "zone",
    "quorate:managersSchedulable": "true",
    "quorate:workers": "[]",
    # Emulated VMs have little CPU time and memory. tests/image/workloads has a test for each of these.
    **{f"quorate:{key}": "false" for key in ("backup", "durableVolumes", "managerReserve")},
}
PATIENCE = float(os.environ.get("QUORATE_VM_PATIENCE", "1500"))
"""The timeout for a VM to boot on a busy machine without KVM. It is not a performance target."""
FREQUENT_TIME_SYNC = {"systemd/timesyncd.conf.d/lab.conf": "[Time]\nPollIntervalMinSec=16\n"}
"""Keeps the dates of VMs with slow clocks close together. The claim expires by its date."""
LIST_NODES = r"""
use Socket;
socket(ENGINE, AF_UNIX, SOCK_STREAM, 0);
connect(ENGINE, pack_sockaddr_un("/run/docker.sock")) or exit 1;
syswrite(ENGINE, "GET /nodes HTTP/1.0\r\n\r\n");
print <ENGINE>;
"""
"""A Perl program. Polling with the Docker CLI or Python would use most of an emulated CPU."""
HAS_RAFT_LOG = "journalctl --unit docker --output cat | grep -E 'voters=.[0-9]+ [0-9]+ [0-9]+'"
"""Succeeds once the engine has applied a Raft configuration of three voters."""


@dataclass(frozen=True)
class Cable:
    """A VM's traffic up to the time the swarm first became healthy, and the number of uncounted frames."""

    address: str
    flows: Counter[Flow]
    missed: int


@dataclass(frozen=True)
class VmSite:
    """The cloud, its VMs and the Pulumi run that provisioned them."""

    cloud: Cloud
    fleet: Fleet
    run: Run
    first: list[Cable] = field(default_factory=list)
    """The traffic of each VM that formed the swarm."""

    def client(self, service: str) -> Any:
        return OperatorClients(self.cloud.endpoint).client(service)

    def managers(self) -> list[Vm]:
        return [vm for vm in self.fleet.vms().values() if vm.qemu.is_on]

    def reboot(self, vm: Vm, **changes: object) -> None:
        """Cut a VM's power and boot it again. `changes` overrides fields of its VmSpec.

        Without KVM, that can exceed the time that a node may be unreachable. So other nodes are blocked from
        marking it unhealthy. Swarm lists a new manager as reachable before it has the Raft log, and one that
        loses power before then can only be replaced. So the VM first gets the log.
        """
        wait_for(lambda: vm.qemu.console.attempt(HAS_RAFT_LOG)[0] == 0, "the Raft log")
        nodes, call = "*/i-*", "autoscaling:SetInstanceHealth"
        self.cloud.faults.add(Fault("error", call, nodes, containing=vm.view.id))
        self.fleet.reboot(vm, **changes)

    def claim(self) -> dict[str, Any]:
        """Return the table's current claim item."""
        return self.client("dynamodb").get_item(TableName="quorate-lab", Key={"id": {"S": "claim"}})["Item"]


def wait_for(condition: Callable[[], Any], what: str, seconds: float = PATIENCE) -> Any:
    deadline = time.monotonic() + seconds
    while True:
        result = condition()
        if result:
            return result
        assert time.monotonic() < deadline, f"{what}: not within {seconds:.0f} s"
        time.sleep(4)  # Each poll costs the VMs CPU time.


BOOTS: dict[str, VmSpec] = {}
"""The boot specifications for instances of groups outside the cluster, by group name."""


def image_of(view: InstanceView) -> VmSpec:
    if view.group in BOOTS:
        return BOOTS[view.group]
    spec = boot_of("manager" if "manager" in (view.role_name or "") else "worker")
    if spec.accelerator != "tcg":
        return spec
    # An emulated node can need a minute to start its agents. In real time, its promotion would time out.
    return replace(spec, slow_clock=True, files=ENGINE_THREADS | FREQUENT_TIME_SYNC, niceness=0)


def boot_of(role: str) -> VmSpec:
    disk = BuildPaths().disk(role)
    if not disk.image.exists():
        pytest.fail(f"{disk.image} is not there. Build it: make image")
    accelerator = os.environ.get("QUORATE_VM_ACCELERATOR", "tcg")
    return VmSpec(disk.image, disk.kernel, disk.initrd, accelerator=accelerator)


class FaultyMetadataService(MetadataService):
    """A metadata service that can fail on demand: it returns `status`, or does not respond if `silent`."""

    status: int | None = None
    silent = False

    def _serve_connection(self, connection: socket.socket, peer: tuple[str, int]) -> None:
        if not self.silent and self.status is None:
            super()._serve_connection(connection, peer)
            return
        with connection, contextlib.suppress(OSError):
            if self.silent:
                time.sleep(10)
                return
            connection.recv(4096)
            connection.sendall(f"HTTP/1.1 {self.status} Bad Time\r\nContent-Length: 0\r\n\r\n".encode())


@pytest.fixture(scope="session")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[VmSite]:
    if os.geteuid() != 0:
        pytest.fail("these tests make a network namespace and taps: run them as root")
    names = Names.of(tmp_path_factory.mktemp("vms"))
    with Cloud() as cloud, Fleet(names, cloud, image_of, FaultyMetadataService) as fleet, logs_kept(fleet):
        run = Run(
            source_checkout(),
            "lab",
            CONFIG,
            state_path=names.directory / "state.json",
            endpoint=cloud.endpoint,
            nonce=cloud.nonce,
        )
        run.up()
        yield VmSite(cloud, fleet, run)


def nodes(vm: Vm) -> dict[str, dict[str, str]]:
    """Return the swarm's nodes by address, or an empty dictionary if this VM's engine cannot list them."""
    try:
        code, response = vm.qemu.console.attempt(f"LC_ALL=C perl -e '{LIST_NODES}'", timeout=300)
    except Failed:  # The VM has no shell yet.
        return {}
    head, _, body = response.partition("\n\n")
    if code != 0 or not head.startswith("HTTP/1.0 200"):
        return {}
    return {row["address"]: row for row in map(_node_row, json.loads(body))}


def _node_row(node: dict[str, Any]) -> dict[str, str]:
    manager = node.get("ManagerStatus") or {}
    return {
        "address": node["Status"].get("Addr", ""),
        "id": node["ID"],
        "state": node["Status"]["State"],
        "availability": node["Spec"]["Availability"],
        "role": node["Spec"]["Role"],
        "reachability": manager.get("Reachability", ""),
        "leader": "true" if manager.get("Leader") else "false",
    }


def whole(vm: Vm, members: int = 3) -> dict[str, dict[str, str]]:
    """Return the nodes if all are ready, active and reachable managers, otherwise an empty dictionary."""
    seen = nodes(vm)
    healthy = [
        row
        for row in seen.values()
        if row.get("reachability") == "reachable"
        and (row["state"], row["availability"]) == ("ready", "active")
    ]
    return seen if len(healthy) == len(seen) == members else {}


def leader(site: VmSite) -> Vm:
    rows = wait_for(partial(whole, site.managers()[0]), "three managers")
    (address,) = [row["address"] for row in rows.values() if row["leader"] == "true"]
    return manager_at(site, address)


def manager_at(site: VmSite, address: str) -> Vm:
    return next(vm for vm in site.managers() if vm.plug.address == address)


@pytest.fixture(scope="session")
def swarm(site: VmSite) -> VmSite:
    """The site, once all three managers have joined the swarm."""
    wait_for(lambda: len(site.managers()) == 3, "three VMs switched on", 120)
    founder = wait_for(lambda: next((vm for vm in site.managers() if nodes(vm)), None), "a swarm")
    # Without KVM, a VM can get no CPU time for seconds, which must not mark its node as down.
    slower = "docker swarm update --dispatcher-heartbeat 20s"
    wait_for(lambda: founder.qemu.console.attempt(slower, 300)[0] == 0, "a patient swarm")
    wait_for(lambda: whole(founder), "a swarm of three managers")
    cables = ((vm.plug.address, vm.traffic) for vm in site.managers())
    site.first.extend(Cable(address, traffic.flows(), traffic.missed) for address, traffic in cables)
    return site
