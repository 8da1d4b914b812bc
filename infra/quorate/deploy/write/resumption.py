"""Continue an update that has lost a node.

Swarm's updater waits, without a timeout, until its new task runs or ends (`updateTask` in SwarmKit's
updater.go). A dead node reports neither, and the updater ignores the task that replaces the lost one. Once
the node returns or is removed, the task counts as failed, so Swarm pauses the update or rolls it back. The
wait for an old task needs no help: it ends when the node is down, or after a minute.

Only a new updater continues. It stops a slot's old task at once if the slot has a new one (see adoption.py),
so the write waits until every new task is ready. It keeps the live task template, with its constraints.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from functools import partial

from quorate.client.access.leader_calls import Ask
from quorate.deploy.follow.convergence import PENDING_SECONDS, ServiceProgress, monitor_seconds
from quorate.deploy.follow.lost_tasks import LostTasks
from quorate.deploy.read.registry_access import NO_LOGIN
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.resumed_updates import (
    LABEL_RESUMED,
    failure_action,
    with_new_updater,
    without_resumption,
)
from quorate.swarm.state.service_state import Phase, has_failed, service_state
from quorate.swarm.state.services import Raw, ServiceTask, SwarmService
from quorate.swarm.state.stacks import StackState, by_path

_DEFAULT_MONITOR_SECONDS = 5.0
_MARGIN_SECONDS = 2.0
_ROLLED_BACK = "the update is being rolled back, as the Compose file specifies"


@dataclass
class Resumption:
    """Resumes the updates of one stack. The caller shows each poll to `lost` first.

    `logins` has the registry credentials with which the command has written each service. `has_repeated` is
    true once an update has been written again, after Swarm rolled it back.
    """

    ask: Ask
    say: Callable[[str, str], None]
    lost: LostTasks
    logins: Mapping[str, str]
    has_repeated: bool = False
    _written: dict[str, SwarmService] = field(default_factory=dict)
    """Each service as it was before a resumption or a rollback replaced its previous spec."""
    _reverting: dict[str, list[ServiceTask]] = field(default_factory=dict)
    """The lost task for which Swarm is rolling back each service."""
    _overcome: set[str] = field(default_factory=set)
    """The IDs of the lost tasks that no updater waits for."""
    _unchanged: dict[str, tuple[object, float]] = field(default_factory=dict)
    _reported: set[tuple[str, str]] = field(default_factory=set)
    _failed: dict[str, ServiceProgress] = field(default_factory=dict)

    @property
    def rolled_back(self) -> set[str]:
        """The services that `review` has rolled back in place of Swarm."""
        return set(self._failed)

    def review(self, progress: ServiceProgress, live: SwarmService, state: StackState) -> ServiceProgress:
        """Take the next step for a service, and return its progress."""
        if live.name in self._failed:
            return self._failed[live.name]
        has_ended = progress.state == "failed" and not live.update.startswith("rollback")
        tasks = (task for task in state.tasks_of(live) if task.id not in state.outdated)
        is_broken = self._has_paused(live) or (has_ended and any(has_failed(live, task) for task in tasks))
        self._report_losses(live, self.lost.recent(live))
        if is_broken and self._must_roll_back(live, state):
            if not self._roll_back(live):
                return replace(progress, state="converging", reason="waiting for its rollback")
            self._failed[live.name] = replace(progress, state="failed", reason=_ROLLED_BACK)
            return self._failed[live.name]
        if has_ended:
            return progress
        if awaited := self.step(live, state):
            return replace(progress, state="converging", reason=f"waiting for {awaited}")
        return progress

    def step(self, live: SwarmService, state: StackState) -> str:
        """Make any write that is due. Return what the caller has to wait for, or an empty string."""
        self._report_losses(live, self.lost.recent(live))
        if live.is_job or live.touched:
            return ""  # A job has no updater, and any write would run it again. A move is the steward's.
        if live.update.startswith("rollback"):
            return self._repeat_after_rollback(live, state)
        self._reverting.pop(live.name, None)
        if LABEL_RESUMED not in live.labels:
            self._written[live.name] = live
        if self._has_paused(live):
            if is_due := self._must_roll_back(live, state):
                self._roll_back(live)
            return "its rollback" if is_due else ""
        if blocking := self._blocking(live, state):
            self._report_losses(live, blocking)
            if self._has_stalled(live, state) and self._write(live, with_new_updater(live)):
                self._overcome.update(task.id for task in blocking)
                self.say(live.name, f"resuming the update, which stalled when {self.lost.describe(blocking)}")
            return f"the update to recover, because {self.lost.describe(blocking)}"
        if LABEL_RESUMED not in live.labels:
            return ""
        if not _is_unfinished(live, state):
            self._write(live, without_resumption(live.spec))
        return "the resumed update"

    def _has_paused(self, live: SwarmService) -> bool:
        """Return whether Swarm has paused the update for a task that was not lost."""
        return live.update == "paused" and not self.lost.blamed(live)

    def _report_losses(self, live: SwarmService, tasks: list[ServiceTask]) -> None:
        for task in tasks:
            if (live.name, task.node) not in self._reported:
                self._reported.add((live.name, task.node))
                self.say(live.name, f"{self.lost.describe([task])} with a task of this service")

    def _blocking(self, live: SwarmService, state: StackState) -> list[ServiceTask]:
        """Return the lost tasks that may keep the service's update from finishing."""
        if live.update == "paused":
            return self.lost.blamed(live)
        if not _is_unfinished(live, state):
            return []
        unstarted = (task for task in self.lost.of(live) if task.state != "running")
        return [task for task in unstarted if task.id not in state.outdated and task.id not in self._overcome]

    def _has_stalled(self, live: SwarmService, state: StackState) -> bool:
        """Return whether all new tasks are ready, and a working updater would have acted by now.

        An updater can be working, because each election starts one, and it may have several workers.
        """
        now = time.monotonic()
        tasks = state.tasks_of(live)
        seen, since = self._unchanged.get(live.name, (None, now))
        if seen != (live.version, tasks):
            since = now
            self._unchanged[live.name] = ((live.version, tasks), now)
        delay: float = ((live.spec.get("UpdateConfig") or {}).get("Delay") or 0) / 1e9
        longest_pause = delay + (monitor_seconds(live.spec) or _DEFAULT_MONITOR_SECONDS)
        return now - since >= longest_pause + _MARGIN_SECONDS and not _has_unready_task(live, state)

    def _repeat_after_rollback(self, live: SwarmService, state: StackState) -> str:
        """Write the release again if Swarm has rolled it back only for a lost task."""
        if blamed := self.lost.blamed(live):  # The message names the task only until the rollback ends.
            self._reverting[live.name] = blamed
        blamed = self._reverting.get(live.name, [])
        written = self._written.get(live.name)
        if not blamed or written is None or live.update == "rollback_paused" or _lacks_a_node(live, state):
            return ""
        if by_path(live.spec) != by_path(written.former_spec):
            return ""  # Another client has written since, perhaps to pin the service.
        cause = self.lost.describe(blamed)
        login = self.logins.get(live.name, "")
        if live.update == "rollback_completed" and self._write(live, written.spec, login):
            self.has_repeated = True
            del self._reverting[live.name]  # The next poll may already show a rollback with another cause.
            self._overcome.update(task.id for task in self.lost.of(live))
            self.say(live.name, f"repeating the update, which Swarm rolled back when {cause}")
        return f"Swarm's rollback to end, because {cause}"

    def _must_roll_back(self, live: SwarmService, state: StackState) -> bool:
        """Return whether the failure action is `rollback`, and Swarm cannot perform it."""
        written = self._written.get(live.name)
        if failure_action(live.spec) != "rollback" or written is None or not written.former_spec:
            return False
        is_unwatched = LABEL_RESUMED in live.labels or bool(self._blocking(live, state))
        return is_unwatched and by_path(without_resumption(live.spec)) == by_path(written.spec)

    def _roll_back(self, live: SwarmService) -> bool:
        """Write the previous spec and return True, unless the service has been written since the poll."""
        written = self._written[live.name]
        # The service keeps its present credentials, which must not reach another registry.
        has_moved = written.former_image.partition("/")[0] != written.image.partition("/")[0]
        if not self._write(live, written.former_spec, NO_LOGIN if has_moved else ""):
            return False
        self.ask(partial(_forget_previous_spec, name=live.name, spec=written.former_spec))
        return True

    def _write(self, live: SwarmService, spec: Raw, login: str = "") -> bool:
        """Write the spec and return True, unless another client has changed the service since the poll."""

        def write(engine: StackEngine) -> bool:
            present = engine.service(live.name)
            if present and present.version == live.version:
                engine.write_service(present, spec, login)
                return True
            return present is not None and by_path(present.spec) == by_path(spec)  # The response was lost.

        return self.ask(write)


def _forget_previous_spec(engine: StackEngine, name: str, spec: Raw) -> None:
    """Write the same spec again. Otherwise a failing task would make Swarm return to the bad release."""
    present = engine.service(name)
    if present and by_path(present.spec) == by_path(spec):
        engine.write_service(present, present.spec, login="")


def _lacks_a_node(live: SwarmService, state: StackState) -> bool:
    """Return whether a task has stayed unschedulable, as one does that is pinned to the lost node."""
    pending = (task for task in state.tasks_of(live) if task.stays and not task.node and task.error)
    return any(time.time() - task.created >= PENDING_SECONDS for task in pending)


def _is_unfinished(live: SwarmService, state: StackState) -> bool:
    """A write of the same spec clears the status, although the updater keeps waiting."""
    has_old_task = any(task.stays and task.id in state.outdated for task in state.tasks_of(live))
    return live.update == "updating" or has_old_task


def _has_unready_task(live: SwarmService, state: StackState) -> bool:
    resting = {Phase.WAITING, Phase.FINISHED}
    idle = {slot.task.id for slot in service_state(live, state.tasks).slots if slot.phase in resting}
    new = (task for task in state.tasks_of(live) if task.id not in state.outdated and task.id not in idle)
    return any(
        task.wanted in {"ready", "running"} and task.state != "running" and not state.is_lost(task)
        for task in new
    )
