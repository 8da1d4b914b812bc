"""Start a one-off task, log in to its node, and remove it. See `quorate.swarm.state.one_off`."""

from __future__ import annotations

import shlex
import subprocess
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from functools import partial

from quorate.app.application import Application
from quorate.app.operate.one_off_spec import OneOff, plan_one_off
from quorate.app.operate.services import select_services
from quorate.client.access.engine_api import EngineApi
from quorate.client.access.engine_tunnel import engine_tunnel
from quorate.client.access.find_nodes import RunningNode
from quorate.client.access.find_tasks import ServiceTasks, TaskLogin, find_service
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.node_names import NodeNames
from quorate.client.request_table import RequestTable
from quorate.client.waiting import eager_polls
from quorate.deploy.check.volumes import exclusive_volumes
from quorate.deploy.follow.convergence import PENDING_SECONDS
from quorate.deploy.stack_access import StackAccess
from quorate.deploy.stack_specs import mounts_of
from quorate.errors import Failed, QuorateError
from quorate.suggestions import suggest
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.retry import Deadline
from quorate.swarm.state.failed_pulls import explained_error
from quorate.swarm.state.job_runs import REQUEST_SECONDS
from quorate.swarm.state.one_off import START_SECONDS
from quorate.swarm.state.services import ServiceTask

_QUIET_SECONDS = 5.0
_LOST = "the one-off task was lost before the command had started. Try again"


@dataclass
class OneOffTask:
    """The task of one command. `say` receives progress and warnings."""

    table: RequestTable
    leader: LeaderCalls
    plan: OneOff
    say: Callable[[str], None]

    def reserve_volumes(
        self, stack: str, timeout: float, plan_again: Callable[[StackEngine], OneOff]
    ) -> None:
        """If the task needs a volume to itself, create its service under the stack's lock.

        Later deployments and one-off tasks then see that service, so the command needs no lock.
        """
        if exclusive_volumes(self.plan.spec):
            access = StackAccess(self.leader, stack, Deadline(timeout), lambda _, text: self.say(text))
            with access.locked():
                self.plan = self.leader.ask(plan_again)
                self.leader.ask(self._create)

    @contextmanager
    def login(self) -> Iterator[TaskLogin]:
        """Yield the idle task, which ends with this block or this process. Raises Failed if none starts."""
        with self.started() as (node, container, name):
            guard = (
                "echo; "  # Tell this process that the guard has started.
                "exec >/dev/null 2>&1; "  # Discard all further output.
                "cat; "  # Wait until this process or its connection ends.
                f"docker kill {shlex.quote(container)}"
            )
            with (
                engine_tunnel(self.table.session, node) as tunnel,
                subprocess.Popen(
                    tunnel.argv(guard), stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True
                ) as process,
            ):
                if process.stdout is None or not process.stdout.readline():
                    raise Failed(_LOST)
                self.mark_attached()
                yield TaskLogin(tunnel, container, name)

    def mark_attached(self) -> None:
        """Tell the steward that a guard on the node will end the task."""
        if not self.leader.ask(partial(StackEngine.mark_attached, name=self._name)):
            raise Failed(_LOST)

    @contextmanager
    def started(self) -> Iterator[tuple[RunningNode, str, str]]:
        """Yield the task's node, container and name, and remove its service after the block."""
        try:
            task = self._start()
            if task.state != "running":
                reason = NodeNames(self.table)(explained_error(task)) or f"it is {task.state}"
                raise Failed(
                    f"the one-off task did not start: {reason}. The command has not run. Check "
                    f"{suggest('ps')} and {suggest('cluster status')}"
                )
            service = self.leader.ask(self._find)
            yield service.nodes[task.node], service.containers[task.id], service.name(task)
        finally:
            try:
                self.leader.ask_once(lambda engine: engine.remove_service(self._name))
            except QuorateError as error:
                self.say(f"the cluster will remove {self._name} by itself: {error}")

    @property
    def _name(self) -> str:
        return str(self.plan.spec["Name"])

    def _start(self) -> ServiceTask:
        """Return the task once it runs, or cannot."""
        self.leader.ask(self._create)
        task = None
        shown = ""
        for elapsed in eager_polls(1.0, START_SECONDS):
            tasks = self.leader.ask(self._tasks)
            if tasks is None:
                break  # The service was removed.
            if not tasks and elapsed > REQUEST_SECONDS:
                break
            for task in tasks:
                unschedulable = not task.node and elapsed > PENDING_SECONDS
                if task.state == "running" or not task.stays or unschedulable:
                    return task
                if elapsed > _QUIET_SECONDS and shown != task.state:
                    shown = task.state
                    self.say(f"waiting for the task, which is {task.state}")
        if task is None:
            raise Failed(f"the cluster did not start the one-off task. See {suggest('cluster status')}")
        return task

    def _create(self, engine: StackEngine) -> None:
        if engine.service(self._name) is None:
            engine.create_service(self.plan.spec)

    def _tasks(self, engine: StackEngine) -> list[ServiceTask] | None:
        service = engine.service(self._name)
        return list(engine.tasks(services=[service.id])) if service else None

    def _find(self, _engine: StackEngine) -> ServiceTasks:
        with closing(EngineApi(self.leader.docker_host)) as api:
            return find_service(api, self._name)


def read_plan(engine: StackEngine, application: Application, name: str, *, volumes: bool) -> OneOff:
    """Plan a one-off task of a service from the swarm's present state."""
    services = engine.services()
    (service,) = select_services(application, services, [name])
    tasks = engine.task_history([other.id for other in services if mounts_of(other.spec)])
    return plan_one_off(service, services, tasks, volumes=volumes)


def inspect_container(login: TaskLogin) -> tuple[list[str], list[str]]:
    """Return the entrypoint of a task's image, and the paths of its anonymous volumes."""
    with closing(EngineApi(login.tunnel.docker_host)) as api:
        container = api.get(f"/containers/{login.container}/json")
        image = api.get(f"/images/{container['Image']}/json")
    named = {mount.get("Source") for mount in container["HostConfig"].get("Mounts") or ()}
    volumes = (mount for mount in container["Mounts"] if mount["Type"] == "volume")
    paths = sorted(mount["Destination"] for mount in volumes if mount["Name"] not in named)
    return list((image.get("Config") or {}).get("Entrypoint") or ()), paths
