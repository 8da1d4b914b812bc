"""Take a stack's lock, and wait until the stack can be changed."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import partial
from typing import TypeVar

from quorate.client.access.leader_calls import LeaderCalls
from quorate.contract.labels import LABEL_APP_PREFIX
from quorate.deploy.deploy_lock import DeployLock
from quorate.deploy.follow.stopping import awaited_stops
from quorate.deploy.plan.migrations import known_migrations, running_migrations, unstarted_migrations
from quorate.deploy.revisions.store import LABEL_REVISION_OF, read_revisions
from quorate.deploy.write.migration_runs import withdraw_stalled
from quorate.deploy.write.rollout_order import moving_services
from quorate.errors import Failed, QuorateError
from quorate.suggestions import command_line
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.deployments import LABEL_LOG
from quorate.swarm.state.migrations import is_stalled
from quorate.swarm.state.stacks import StackState

T = TypeVar("T")

_TASK_CREATION_SECONDS = 10.0
POLLS = Backoff(first=0.25, most=1.5, factor=1.01)


class StackAccess:
    """One client's lock and waits, which end at `deadline`. `say` takes a subject and a message."""

    def __init__(
        self, leader: LeaderCalls, stack: str, deadline: Deadline, say: Callable[[str, str], None]
    ) -> None:
        self.leader = leader
        self.stack = stack
        self.deadline = deadline
        self.say = say
        self._lock: DeployLock | None = None

    def _ask(self, call: Callable[[StackEngine], T]) -> T:
        return self.leader.ask(call)

    def _look(self) -> StackState:
        return self._ask(lambda engine: engine.stack(self.stack))

    def wait(self, obstacle: Callable[[], str | None], consequence: str = "Nothing was changed") -> None:
        """Wait until nothing blocks the command, reporting each blocker. Raises Failed on timeout."""
        last = None
        for _ in POLLS.rounds(self.deadline):
            blocker = obstacle()
            if not blocker:
                return
            if blocker != last:
                self.say(self.stack, f"waiting for {blocker}")
            last = blocker
        raise Failed(
            f"{self.stack}: timed out after {self.deadline.seconds:g} s waiting for {last}. {consequence}. "
            "Run the command again, or increase --timeout"
        )

    @contextmanager
    def locked(self) -> Iterator[None]:
        """Hold the stack's lock. A copy of this object that is made meanwhile runs under the same lock."""
        if self._lock is not None:
            yield
            return
        lock = DeployLock(self.stack)

        def obstacle() -> str | None:
            holder = self._ask(lock.take)
            return f"another deployment by {holder}" if holder else None

        try:
            self.wait(obstacle)
            self._lock = lock
            self.leader.renewals.append(lock.renew)
            with (
                self._ask(lambda engine: engine.owning_configs(LABEL_REVISION_OF, self.stack)),
                # This list also has the logs of other stacks, which a deployment never reads.
                self._ask(lambda engine: engine.owning_configs(LABEL_LOG, "true")),
            ):
                yield
        finally:
            if lock.renew in self.leader.renewals:
                self.leader.renewals.remove(lock.renew)
            self._lock = None
            with suppress(QuorateError):  # An unreleased lock expires.
                self.leader.ask_once(lock.release)

    def wait_until_idle(self) -> StackState:
        """Wait for drains, and for the tasks and migrations that an interrupted deployment has left running.

        A migration that could start at any moment is withdrawn instead.
        """
        state = StackState()
        revisions = self._ask(partial(read_revisions, stack=self.stack))
        # Limit this wait: a task may be unschedulable, or deleted with its node.
        tasks_due = time.monotonic() + _TASK_CREATION_SECONDS

        def obstacle() -> str | None:
            nonlocal state
            state = self._look()
            if names := moving_services(state):
                return f"the steward to finish moving tasks of {', '.join(names)}"
            if stopping := awaited_stops(state):
                return f"the old tasks of {', '.join(stopping)} to stop"
            migrations = {*self._declared_migrations(), *known_migrations(state, revisions)}
            deployed = [service for service in state.services if service.name in migrations]
            if any(is_stalled(service, state.tasks) for service in deployed):
                self._ask(partial(withdraw_stalled, stack=self.stack, names=migrations))
                state = self._look()
            if names := running_migrations(migrations, state):
                abort = self._abort_command(names, state)
                return f"an earlier run of {', '.join(names)} to finish (to abort it: `{abort}`)"
            names = unstarted_migrations(migrations, state)
            if names and time.monotonic() < tasks_due:
                return f"an earlier run of {', '.join(names)} to start"
            return None

        self.wait(obstacle)
        return state

    def _abort_command(self, migrations: Sequence[str], state: StackState) -> str:
        first = migrations[0]
        is_application = any(key.startswith(LABEL_APP_PREFIX) for key in state.specs[first]["Labels"])
        if is_application:
            return command_line("cluster replicas", f"{first}=0")
        return command_line("cluster docker -- service rm", *migrations)

    def _declared_migrations(self) -> Iterable[str]:
        return ()
