"""Start an idle task at a volume, and find the volume's directory on that task's node.

The task keeps the volume mounted, delays drains, shows the service's user, and has the network of a copy.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import closing
from dataclasses import dataclass, replace
from typing import Any

from quorate.app.operate.one_off_spec import plan_one_off
from quorate.app.storage.efs import EFS_SERVICE
from quorate.client.access.engine_api import EngineApi
from quorate.client.access.find_tasks import ServiceTasks, find_service
from quorate.contract.durable_volumes import VOLUMES_ITEM, VolumeRegistry
from quorate.contract.items import INVENTORY_ITEM
from quorate.contract.labels import LABEL_INSTANCE
from quorate.data.shell import Shell
from quorate.data.stores import Context
from quorate.deploy.plan.durable_checks import KnownData
from quorate.deploy.stack_specs import driver_of, mounts_of, with_container
from quorate.errors import Failed, Unknown
from quorate.suggestions import suggest
from quorate.swarm.cloud.inventory_store import decode
from quorate.swarm.data.record import Data, Storage
from quorate.swarm.state.job_runs import schedule_of
from quorate.swarm.state.paused_services import resumed_spec
from quorate.swarm.state.pins import Pin, pin_of
from quorate.swarm.state.services import Raw, SwarmService, constraints_of

_EFS_ROOT = "/.quorate/efs"
_PYTHON = "/usr/bin/python3"
_PROXIES = ("caddy", "httpd", "nginx", "nginx-unprivileged")


@dataclass(frozen=True)
class Place:
    """A volume's directory, and a shell that runs Python as root on its node, in the task's network."""

    python: Shell
    directory: str
    container: int = 0
    """The process ID of the container that keeps the volume mounted."""


class Locator:
    """Finds one volume. Its tasks end with the context's resources."""

    def __init__(self, context: Context, data: Data) -> None:
        self._context = context
        self._data = data
        self._service, self._mount = volume_mounts(context, data)[0]
        self._own: Place | None = None
        self._borrowed: dict[str, Place] = {}
        self._last_node: list[str] = []

    def place(self) -> Place:
        """Call this for each operation, because a durable volume's directory changes with its task."""
        if self._own:
            return self._own
        if self._data.storage is Storage.SHARED:
            self._own = self._on_efs()
        elif self._data.storage is Storage.PINNED:
            self._own = self._pinned()
        elif borrowed := self._beside_application():
            return borrowed
        else:
            task = self._start([self._mount], self._last_node)
            self._own = Place(_python(task), self._durable_directory(task), _process(task))
        return self._own

    def _on_efs(self) -> Place:
        mounts = (mount for spec in self._context.specs.values() for mount in mounts_of(spec))
        root = next(mount for mount in mounts if mount.get("Source", "").endswith(f"_{EFS_SERVICE}"))
        task = self._start([{**root, "Target": _EFS_ROOT}], [])
        process = _process(task)
        _, options = driver_of(self._mount)
        _, _, path = options["device"].partition(":")
        return Place(_python(task), f"/proc/{process}/root{_EFS_ROOT}{path}", process)

    def _pinned(self) -> Place:
        home = Pin(LABEL_INSTANCE, home_of(self._context, self._data))
        task = self._start([{**self._mount, "ReadOnly": True}], [home.constraint])
        volume = _inspect(task, f"/volumes/{self._data.name}")
        if volume["Driver"] != "local" or "device" in (volume.get("Options") or {}):
            raise Failed(
                f"volume {self._data.name} on {home.value} is not a plain local volume. Check "
                f"{suggest('cluster volume list')}"
            )
        return Place(_python(task), volume["Mountpoint"], _process(task))

    def _beside_application(self) -> Place | None:
        """A durable volume serves one task at a time, so use that task's mount. None if it has no task."""
        for user in self._context.leader.ask(lambda _: self._read_users()):
            for running in (task for task in user.tasks if task.state == "running" and task.stays):
                container = user.containers[running.id]
                if container not in self._borrowed:
                    self._last_node = [f"node.id=={running.node}"]
                    task = self._start([], self._last_node)
                    process = _process(task, container)
                    self._borrowed[container] = Place(_python(task), self._durable_directory(task), process)
                return self._borrowed[container]
            is_starting = any(task.stays or task.wanted == "ready" for task in user.tasks)
            if is_starting or schedule_of(user.service):
                raise Failed(
                    f"volume {self._data.name} serves one task at a time, and {user.service.name} may start "
                    f"one at any moment. Run {suggest('stop')}, and try again"
                )
        return None

    def _read_users(self) -> list[ServiceTasks]:
        with closing(EngineApi(self._context.leader.docker_host)) as api:
            return [find_service(api, name) for name in sorted(self._data.services)]

    def _durable_directory(self, task: Shell) -> str:
        """The plugin mounts the file system at `VOLUME_ID/CALLER`, and gives tasks its directory `data`."""
        registry = self._context.table.read_item(VOLUMES_ITEM, VolumeRegistry.from_json)
        volume = registry.active(self._data.name) if registry else None
        mounts = _as_root(task).run(["findmnt", "--raw", "--types=ext4", "--output=TARGET"])
        for point in mounts.text.splitlines():
            if volume and point.rpartition("/")[0].endswith(f"/mounts/{volume.volume_id}"):
                return f"{point}/data"
        raise Unknown(
            f"volume {self._data.name} is not mounted on the node of its task. Check "
            f"{suggest('cluster volume list')}, and try again"
        )

    def _start(self, mounts: Sequence[Raw], constraints: Sequence[str]) -> Shell:
        context = self._context
        service = replace(self._service, spec=resumed_spec(self._service.spec))
        plan = plan_one_off(service, context.services, context.tasks, volumes=False)
        spec = with_container(plan.spec, {"Mounts": [*mounts_of(plan.spec), *mounts]})
        placement = {"Constraints": [*constraints_of(spec), *constraints]}
        spec = {**spec, "TaskTemplate": {**spec["TaskTemplate"], "Placement": placement}}
        context.resources.callback(self._forget)
        return context.resources.enter_context(context.open_shell(replace(plan, spec=spec)))

    def _forget(self) -> None:
        self._own = None
        self._borrowed.clear()


def volume_mounts(context: Context, data: Data) -> list[tuple[SwarmService, Raw]]:
    """Return a volume's mounts in its stack. The first is that of a long-running writer, if it has one."""

    def main_writer_first(entry: tuple[SwarmService, Raw]) -> tuple[bool, bool, bool, str]:
        service, mount = entry
        finishes = service.is_job or service.restart_condition == "none"
        is_proxy = any(user.service == service.name and user.image in _PROXIES for user in data.users)
        return bool(mount.get("ReadOnly")), finishes, is_proxy, service.name

    mounts = [
        (service, {**mount, "Source": data.name})
        for service in context.services
        if service.name in data.services
        for mount in mounts_of(service.spec)
        if mount.get("Source", "").replace("{{.Service.Name}}", service.name) == data.name
    ]
    return sorted(mounts, key=main_writer_first)


def home_of(context: Context, data: Data) -> str:
    """Return the instance that has a local volume, or an empty string unless there is exactly one."""
    pins = (pin_of(context.specs[service]) for service in data.services)
    instances = {pin.value for pin in pins if pin and pin.label == LABEL_INSTANCE}
    if not instances:
        known = KnownData(None, context.table.read_item(INVENTORY_ITEM, decode), services=(), tasks=())
        instances = set(known.local_holders(data.name))
    return instances.pop() if len(instances) == 1 else ""


def _inspect(task: Shell, path: str) -> Any:
    assert task.connection
    with closing(EngineApi(task.connection.tunnel.docker_host)) as api:
        return api.get(path)


def _process(task: Shell, container: str = "") -> int:
    """Return the main process of a task, or of another container on its node."""
    assert task.login
    state = _inspect(task, f"/containers/{container or task.login.container}/json")["State"]
    if not state["Pid"]:
        raise Failed(f"the task that mounts the volume has ended. Check {suggest('ps')}, and try again")
    return int(state["Pid"])


def _as_root(task: Shell, *program: str) -> Shell:
    connection = task.connection
    assert connection
    prefix = ("sudo", "-n", *program)
    return replace(task, command=lambda argv: connection.argv(*prefix, *argv), prefix=prefix)


def _python(task: Shell) -> Shell:
    return _as_root(task, "nsenter", f"--net=/proc/{_process(task)}/ns/net", _PYTHON)
