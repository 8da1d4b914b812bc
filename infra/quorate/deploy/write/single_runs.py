"""Follow the services that run once without being migrations."""

from __future__ import annotations

import re
import time
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from functools import partial

from quorate.client.access.leader_calls import Ask
from quorate.deploy.follow.convergence import FailedTask, ServiceProgress
from quorate.deploy.release_rules import ReleaseRules
from quorate.deploy.write.adoption import with_new_tasks
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.first_runs import clean_exit, done_spec, is_done, is_undecided, without_first_run
from quorate.swarm.state.paused_services import is_paused
from quorate.swarm.state.service_state import service_state, task_error
from quorate.swarm.state.services import DEFAULT_RESTART_DELAY_SECONDS, Raw, ServiceTask, SwarmService
from quorate.swarm.state.stacks import StackState

STALE_NETWORK = re.compile(
    r"^invalid config for network "
    r"|^(starting container failed: .*)?network \S+ not found"  # with or without that prefix
)
"""Errors of a task that never started, because its node still had an earlier network of the same name."""
REPEATS_WARNING = 'warning: it exits with 0 and keeps restarting. To run it once, set `restart: "no"`'
_START_RETRIES = 3


@dataclass
class StartRetries:
    """Counts the new attempts after a stale network. Swarm makes them only for services that restart."""

    counts: Counter[str] = field(default_factory=Counter)
    _due: dict[str, float] = field(default_factory=dict)

    def retry(self, name: str, restart: Callable[[], None]) -> bool:
        """Call `restart` once its delay has passed. Return False if no attempt is left."""
        if self.counts[name] >= _START_RETRIES:
            return False
        now = time.monotonic()
        due = self._due.setdefault(name, now + DEFAULT_RESTART_DELAY_SECONDS)
        if now >= due:
            del self._due[name]
            self.counts[name] += 1
            restart()
        return True


@dataclass
class SingleRuns:
    """Follows the services of one deployment that may run once without being migrations.

    `explain` corrects the error of a task that exited with 0 because its health check stopped it.
    """

    ask: Ask
    rules: ReleaseRules
    explain: Callable[[ServiceProgress], ServiceProgress]
    inspected: set[str] = field(default_factory=set)
    """The services whose exit with 0 counts as a success only if `explain` agrees."""
    _retries: StartRetries = field(default_factory=StartRetries)
    repeated: set[str] = field(default_factory=set)
    """The services of `rules.may_repeat` that have exited with 0."""

    def review(
        self, progress: ServiceProgress, live: SwarmService, state: StackState, restarted: Callable[[], None]
    ) -> ServiceProgress:
        """Return a service's progress, after stopping it or starting it again if that is due."""
        name = live.name
        tasks = [task for task in state.tasks_of(live) if task.id not in state.outdated]
        is_first_run = is_undecided(live) and name in self.rules.first_runs
        if is_done(live):
            reason = "it has exited with 0, and is not restarted"
            return ServiceProgress(name, "converged", ready=1, wanted=1, reason=reason)
        may_exit = is_first_run or name in self.rules.repeating or name in self.rules.may_repeat
        if may_exit and self._has_exited(live, state):
            if name in self.rules.may_repeat:
                self.repeated.add(name)
            if not is_first_run:
                return replace(progress, state="converged", task=None, reason="it exits with 0 and restarts")
            self.ask(partial(_rewrite, live=live, change=done_spec))
            return ServiceProgress(name, "converging", ready=1, wanted=1)
        if name in self.inspected and live.restart_condition != "any" and not live.is_job:
            task = clean_exit(live, [slot.task for slot in service_state(live, tasks).slots])
            stopped = self._health_stop(live, task, state) if task else None
            if stopped:
                return replace(progress, state="failed", task=stopped)

        def restart() -> None:
            change = partial(with_new_tasks, live=live, state=state)
            self.ask(partial(_rewrite, live=live, change=change))
            restarted()

        if progress.state == "failed" and _is_stale(live, tasks) and self._retries.retry(name, restart):
            return replace(progress, state="converging", reason="trying again")
        return progress

    def conclude(self, stack: str) -> None:
        """Decide each first run. A service that has not exited by now restarts whenever it does."""
        if not self.rules.first_runs:
            return
        state = self.ask(partial(StackEngine.stack, name=stack))
        for live in filter(is_undecided, state.services):
            if is_paused(live.spec):
                continue  # Its first run is still to come.
            change = done_spec if self._has_exited(live, state) else without_first_run
            self.ask(partial(_rewrite, live=live, change=change))

    def _has_exited(self, live: SwarmService, state: StackState) -> bool:
        task = clean_exit(live, state.tasks)
        return task is not None and self._health_stop(live, task, state) is None

    def _health_stop(self, live: SwarmService, task: ServiceTask, state: StackState) -> FailedTask | None:
        exited = FailedTask(
            task.id, live.name, state.hostnames.get(task.node, task.node), task_error(task, node="the node")
        )
        progress = ServiceProgress(live.name, "converging", ready=0, wanted=1, task=exited)
        explained = self.explain(progress).task
        return None if explained == exited else explained


def _is_stale(live: SwarmService, tasks: list[ServiceTask]) -> bool:
    """An update would repeat the work of any other task that has started."""
    never_started = bool(tasks) and all(STALE_NETWORK.search(task.error) for task in tasks)
    return live.restart_condition == "none" and never_started


def _rewrite(engine: StackEngine, live: SwarmService, change: Callable[[Raw], Raw]) -> None:
    """Change the present spec, unless an earlier attempt or the steward has done so."""
    present = engine.service(live.name)
    if present and not is_done(present) and change(present.spec) != present.spec:
        engine.write_service(present, change(present.spec), login="")
