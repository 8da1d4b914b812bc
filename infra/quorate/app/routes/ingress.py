"""Write the ingress stack's services under its lock, and wait for their tasks."""

from __future__ import annotations

import base64
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from functools import partial
from typing import TypeVar

from quorate.app.routes.ingress_specs import HEALTH, INGRESS_STACK, LABEL_DIGEST, IngressService
from quorate.app.routes.strict_checks import NO_LUA_EXIT_CODE
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.waiting import eager_polls
from quorate.deploy.deploy_lock import DeployLock
from quorate.deploy.edge_network import EDGE_NETWORK
from quorate.deploy.follow.lost_tasks import LostTasks
from quorate.deploy.progress_events import Detail
from quorate.deploy.stack_specs import referenced
from quorate.deploy.write.resumption import Resumption
from quorate.deploy.write.rollout_order import moving_services
from quorate.errors import Failed, QuorateError
from quorate.suggestions import suggest
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.service_state import has_failed, task_error
from quorate.swarm.state.services import UPDATING
from quorate.swarm.state.stacks import LABEL_STACK, StackState
from quorate.swarm.state.start_first import restored_spec

T = TypeVar("T")
Say = Callable[[str, str], None]

_STALL_SECONDS = 300.0
_DNS_SECONDS = 1.5
"""The time in which the proxies notice that a router has left Docker's DNS."""
_MOUNT_RACE = "unable to remount dir as readonly"
"""A busy engine occasionally fails to mount a task's configs with this error (moby issue 48783)."""


class _MountRace(Failed):
    """An update that Swarm rolled back for a fault of the engine, which the next task rarely meets."""


@dataclass
class Ingress:
    """A client of the ingress stack. Every call to the leader renews the lock while it is held."""

    leader: LeaderCalls
    say: Say
    _lock: DeployLock | None = None
    _resumption: Resumption | None = None
    _logins: dict[str, str] = field(default_factory=dict)

    def ask(self, call: Callable[[StackEngine], T]) -> T:
        return self.leader.ask(call)

    def state(self) -> StackState:
        return self.ask(lambda engine: engine.stack(INGRESS_STACK))

    @contextmanager
    def locked(self) -> Iterator[None]:
        lock = DeployLock(INGRESS_STACK)
        try:
            self._wait(partial(self._try_lock, lock))
            self._lock = lock
            self.leader.renewals.append(lock.renew)
            yield
        finally:
            if self._lock:
                self.leader.renewals.remove(lock.renew)
            self._lock = None
            with suppress(QuorateError):  # An unreleased lock expires.
                self.leader.ask_once(lock.release)

    def apply(self, services: Sequence[IngressService], login: str = "") -> bool:
        """Write the services that differ, one at a time, and return whether there were any.

        Without `login`, a service keeps its registry credentials.
        """
        changed = False
        for service in services:
            try:
                changed |= self._update(service, login)
            except _MountRace:
                self.say(service.name, "repeating the update, because the engine failed to mount its configs")
                self.settled(service.name)
                self._update(service, login)
                changed = True
        if changed:
            time.sleep(_DNS_SECONDS)
        return changed

    def _update(self, service: IngressService, login: str) -> bool:
        """Write a service if it differs, wait for its tasks, and return whether it was written."""
        before = self.state()
        differs = not is_written(before, service)
        if differs:
            self.write(service, login)
        self._wait(partial(self._progress, service, before))
        return differs

    def write(self, service: IngressService, login: str) -> None:
        """Start a service's update. The caller holds the lock."""
        # During an earlier update, Swarm would stop a second node's task at once.
        if service.ports and self._is_serving(service.name):
            with suppress(Failed):  # A stalled update must not block its repair.
                self.settled(service.name)
        self._wait(self._awaited_move)
        self._logins[service.name] = login
        self.ask(partial(_write, wanted=service, login=login))

    def settled(self, name: str) -> StackState:
        """Return the state once Swarm has completed, paused or rolled back a service's update."""

        def update() -> str | None:
            state = self.state()
            if (service := state.service(name)) is None:
                return None
            if awaited := self._resume(state, name):
                return awaited
            outdated = state.outdated.intersection(task.id for task in state.serving_tasks(service))
            if service.update in UPDATING or (outdated and not service.update):
                return awaited_tasks(state, name) or f"{name} to finish its update"
            return None

        self._wait(update)
        return self.state()

    def _is_serving(self, name: str) -> bool:
        state = self.state()
        service = state.service(name)
        return bool(service and state.serving_tasks(service))

    def _resume(self, state: StackState, name: str) -> str:
        """Continue an update that has lost a node. Return what to wait for, or an empty string."""
        if self._resumption is None:
            self._resumption = Resumption(self.ask, self.say, LostTasks(state), self._logins)
        self._resumption.lost.look(state)
        service = state.service(name)
        return self._resumption.step(service, state) if service else ""

    def _try_lock(self, lock: DeployLock) -> str | None:
        holder = self.ask(lock.take)
        return f"a change of routes by {holder}" if holder else None

    def _awaited_move(self) -> str | None:
        return "the steward to move the router" if moving_services(self.state()) else None

    def _progress(self, wanted: IngressService, before: StackState) -> str | None:
        state = self.state()
        if _tasks_without_lua(state, wanted) - _tasks_without_lua(before, wanted):
            raise Failed(
                f"{wanted.name} cannot start: the HAProxy in {wanted.image} has no Lua, which strictChecks "
                "needs. Set QUORATE_INGRESS_IMAGE to a build with Lua, or set `strictChecks: false` on the "
                f"HTTPS listener in `quorate:ingress`. Then run {suggest('up')}"
            )
        if awaited := self._resume(state, wanted.name):
            return awaited
        if not is_written(state, wanted):
            cause = _new_failure(state, before, wanted.name)
            error = _MountRace if _MOUNT_RACE in cause else Failed
            raise error(
                f"the update of {wanted.name} was rolled back{cause}, so the previous routes still apply. To "
                f"see its tasks, run {suggest('cluster docker -- service ps --no-trunc', wanted.name)}. If "
                f"the copy of HAProxy is faulty, {suggest('cluster renew')} makes another"
            )
        return awaited_tasks(state, wanted.name)

    def _wait(self, obstacle: Callable[[], str | None]) -> None:
        """Poll until `obstacle` names nothing to wait for. Raises Failed if one obstacle lasts too long."""
        first_seen: dict[str, float] = {}
        for elapsed in eager_polls(1.0):
            if not (awaited := obstacle()):
                return
            if awaited not in first_seen:
                first_seen[awaited] = elapsed
                self.say(INGRESS_STACK, Detail(f"waiting for {awaited}"))
            if elapsed - first_seen[awaited] >= _STALL_SECONDS:
                errors = [task_error(task, node="the node") for task in self.state().tasks if task.error]
                detail = f" (last task error: {errors[-1]})" if errors else ""
                raise Failed(
                    f"timed out after {_STALL_SECONDS:g} s waiting for {awaited}{detail}. Check "
                    f"{suggest('cluster status')}, and run the command again"
                )


def is_written(state: StackState, wanted: IngressService) -> bool:
    return any(service.labels.get(LABEL_DIGEST) == wanted.digest for service in state.services)


def awaited_tasks(state: StackState, name: str) -> str | None:
    """Describe what keeps a service from serving its present definition."""
    ids = {service.id for service in state.services if service.name == name}
    tasks = [task for task in state.tasks if task.service in ids and task.stays]
    if outdated := [task for task in tasks if task.id in state.outdated]:
        return f"{name} to replace its tasks ({len(outdated)} left)"
    if name == HEALTH:
        return None  # The steward decides when a node gets a health task.
    if any(task.state == "running" for task in tasks):
        return None
    return f"{name} to start"


def _new_failure(state: StackState, before: StackState, name: str) -> str:
    """Quote the error of a task that has failed since `before`, which Swarm may soon prune."""
    service = state.service(name)
    known = {task.id for task in before.tasks}
    for task in state.tasks_of(service) if service else ():
        if service and task.id not in known and has_failed(service, task):
            return f" ({task_error(task, node='the node')})"
    return ""


def _tasks_without_lua(state: StackState, wanted: IngressService) -> set[str]:
    """Return the IDs of the tasks that missed the service's Lua. Their tag may have been rebuilt since."""
    if not wanted.needs_lua:
        return set()
    refused = (task for task in state.tasks if task.exit_code == NO_LUA_EXIT_CODE)
    return {task.id for task in refused if task.template["ContainerSpec"]["Image"] == wanted.image}


def _write(engine: StackEngine, wanted: IngressService, login: str) -> None:
    labels = {LABEL_STACK: INGRESS_STACK}
    if network := engine.swarm_network(EDGE_NETWORK):
        network_id = network["Id"]
    else:
        network_id = engine.create_object(
            "network", {"Name": EDGE_NETWORK, "Driver": "overlay", "Labels": labels}
        )
    present = engine.service(wanted.name)
    if present and present.labels.get(LABEL_DIGEST) == wanted.digest:
        return  # The response to an earlier attempt was lost.
    configs = engine.configs(LABEL_DIGEST, wanted.name)
    ids = {config.name: config.id for config in configs}
    for file, text in wanted.files.items():
        name = wanted.config_name(file)
        if name not in ids:
            data = base64.b64encode(text.encode()).decode()
            own = {**labels, LABEL_DIGEST: wanted.name}
            ids[name] = engine.create_object("config", {"Name": name, "Labels": own, "Data": data})
    # This ID is random, outlives every router, and never reaches a visitor.
    spec = wanted.spec(ids, cookie_key=network_id)
    used = set(referenced(spec, "config"))
    if present:
        spec = {**spec, "Mode": restored_spec(present)["Mode"]}
        # Swarm needs the previous configs for a rollback.
        used.update(referenced(present.spec, "config"))
    engine.write_service(present, spec, login)
    for config in configs:
        if config.name not in used:
            engine.remove_config(config)
