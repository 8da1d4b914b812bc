"""A cluster of VMs for running services: the built disk, with security groups and a load balancer."""

from __future__ import annotations

import json
import os
import subprocess
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, TypeVar

from quorate.resources import resource_path, source_checkout
from quorate_lab.clients import CREDENTIALS, REGION
from quorate_lab.cloud import Cloud
from quorate_lab.cloud.views import InstanceView
from quorate_lab.hosts.example_images import example_rootfs
from quorate_lab.hosts.names import Names, hostname
from quorate_lab.hosts.units import has_durable_volumes
from quorate_lab.outside.outside_client import OutsideClient
from quorate_lab.pulumi_engine import Run
from quorate_lab.vms.engine_socket import ENGINE_FILES, engine_socket
from quorate_lab.vms.fleet import Fleet, Vm
from quorate_lab.vms.qemu import VmSpec

from ...lab import engine_api
from ...lab.docker_cli import docker
from ...lab.example_stacks import running_tasks
from ...lab.waiting import eventually
from ..journals import logs_kept
from ..vms.conftest import PATIENCE, boot_of

T = TypeVar("T")
Task = Mapping[str, Any]

ZONES = ("use1-az1", "use1-az2", "use1-az4")
SELDOM_CHECKED = str(Path(__file__).with_name("seldom-checked.yaml"))
OPT_OUTS = dict.fromkeys(("backup", "durableVolumes", "managerReserve"), False)
"""Emulated VMs have little CPU time and memory. Each of these has a test that turns it on."""
NO_STEWARD = {"systemd/system/quorate-join.service.d/steward.conf": "\n"}
"""Turns a manager's disk into a worker's, which differs only by the steward. That saves a second build."""


def wait(condition: Callable[[], T]) -> T:
    """Return the condition's first true value. Polls slowly, because each poll costs the VMs CPU time."""
    return eventually(condition, PATIENCE, pause=4.0)


@dataclass(frozen=True)
class VmNode:
    """A VM and the address of its engine for `docker -H`."""

    vm: Vm
    engine: str

    @property
    def address(self) -> str:
        return self.vm.plug.address

    @property
    def name(self) -> str:
        return hostname(self.address)


@dataclass(frozen=True)
class VmCluster:
    """A schedulable manager and its workers, each in a different zone. Further managers count as workers."""

    fleet: Fleet
    outputs: dict[str, Any]
    manager: VmNode
    workers: list[VmNode]
    client: OutsideClient

    @property
    def nodes(self) -> list[VmNode]:
        return [self.manager, *self.workers]

    @property
    def engine(self) -> str:
        return self.manager.engine

    def load_image(self, name: str) -> str:
        """Load an example image on every node, and return its name.

        The name's registry refuses connections immediately, so engines use the local copy. The archive is
        uncompressed, which saves the VMs time.
        """
        image = f"127.0.0.1:1/{name}:1"
        for node in self.nodes:
            docker(node.engine, "import", str(example_rootfs(name)), image, timeout=PATIENCE)
        return image

    def wait_running(self, service: str, count: int) -> list[Task]:
        """Wait until a service has exactly `count` running tasks, none shutting down. Return them."""

        def check() -> list[Task]:
            tasks = running_tasks(self.engine, service)
            states = [task["Status"] for task in engine_api.ask(self.engine, "/tasks", service=[service])]
            assert [task["DesiredState"] for task in tasks] == ["running"] * count, states
            return list(tasks)

        return wait(check)

    def node_of(self, task: Task) -> VmNode:
        name = engine_api.ask(self.engine, f"/nodes/{task['NodeID']}")["Description"]["Hostname"]
        return next(node for node in self.nodes if node.name == name)

    def at_task(self, task: Task, verb: str, *words: str) -> str:
        """Run `docker VERB CONTAINER WORDS…` on the engine that runs the task."""
        container = task["Status"]["ContainerStatus"]["ContainerID"]
        return docker(self.node_of(task).engine, verb, container, *words, timeout=PATIENCE)

    def front_of(self, node: VmNode) -> str:
        """Return the load balancer's address in a node's zone, which forwards only to that node."""
        (balancer,) = self.fleet.cloud.balancers.views()
        return next(front.address for front in balancer.nodes if front.zone_id == node.vm.view.zone_id)

    def target_states(self) -> list[str]:
        (balancer,) = self.fleet.cloud.balancers.views()
        return [target.state for listener in balancer.listeners for target in listener.targets]

    def get(self, node: VmNode, port: int, path: str, **headers: str) -> str:
        """Fetch a page as an external client, through the load balancer and this node."""
        status, text = self.client.get(f"http://{self.front_of(node)}:{port}{path}", headers, timeout=120)
        assert status == 200, text
        return text

    def operator(self, *words: str) -> subprocess.CompletedProcess[str]:
        """Run `scripts/cluster` and return the result, whatever its exit code."""
        account = {name.upper(): value for name, value in CREDENTIALS.items()}
        account |= {"AWS_ENDPOINT_URL": self.fleet.cloud.endpoint, "AWS_REGION": REGION}
        command = [resource_path("scripts/cluster"), *words, "--cluster", "quorate-lab"]
        return subprocess.run(
            command, env=os.environ | account, capture_output=True, text=True, timeout=PATIENCE, check=False
        )


def _is_manager(view: InstanceView) -> bool:
    return "manager" in (view.role_name or "")


def _spec_of(view: InstanceView) -> VmSpec:
    files = ENGINE_FILES if _is_manager(view) else ENGINE_FILES | NO_STEWARD
    ports = 2 if has_durable_volumes(view.user_data) else 0
    return replace(
        boot_of("manager"), files=files, nvme_ports=ports, slow_clock=True, memory_mib=2048, niceness=0
    )


def _config(workers: int, keys: Mapping[str, object]) -> dict[str, str]:
    pool = {"name": "general", "min": workers, "max": workers, "zones": ZONES[1 : workers + 1]}
    config = {
        "managers": 1,
        "survive": "none",
        "managersSchedulable": True,
        "zones": ZONES[: workers + 1],
        "workers": [pool | {"instanceTypes": ["t3.small"]}] if workers else [],
        "deregistrationDelay": 5,
        "crossZone": False,  # `front_of` relies on it.
        **OPT_OUTS,
        **keys,
    }
    return {
        f"quorate:{key}": value if isinstance(value, str) else json.dumps(value)
        for key, value in config.items()
    }


@contextmanager
def vm_cluster(folder: Path, workers: int, **keys: object) -> Iterator[VmCluster]:
    """Yield a cluster once the steward has activated every node. `keys` are stack configuration values."""
    names = Names.of(folder)
    with Cloud() as cloud, Fleet(names, cloud, _spec_of, filtered=True) as fleet, ExitStack() as stack:
        stack.enter_context(logs_kept(fleet))
        where = {"state_path": folder / "state.json", "endpoint": cloud.endpoint, "nonce": cloud.nonce}
        outputs = Run(source_checkout(), "lab", _config(workers, keys), **where).up()
        wait(lambda: len(fleet.vms()) == workers + keys.get("managers", 1))
        vms = sorted(fleet.vms().values(), key=lambda vm: not _is_manager(vm.view))
        manager, *others = (VmNode(vm, stack.enter_context(engine_socket(fleet, vm))) for vm in vms)

        def availabilities() -> list[str]:
            return [node["Spec"]["Availability"] for node in engine_api.ask(manager.engine, "/nodes")]

        # A node joins drained, and the steward gives it its labels before it makes it active.
        wait(lambda: availabilities() == ["active"] * len(vms))
        yield VmCluster(fleet, outputs, manager, others, OutsideClient(names))
