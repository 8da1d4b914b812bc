"""Send heartbeats for the launch lifecycle hook, and retry its completion until AWS accepts it.

An instance enters `Pending:Wait` a few seconds after `Pending`. Until shortly after that, AWS rejects
completion with "No active Lifecycle Action found". It returns the same error once the hook has finished.
Assuming too early that the hook has finished would terminate a healthy member, because the default result is
ABANDON.

A node distinguishes these cases as follows. A file on disk records an earlier completion across reboots. The
metadata service reports when Auto Scaling is terminating the instance, but otherwise its
target-lifecycle-state is InService before, during and after the wait (EC2 Auto Scaling User Guide, "Retrieve
the target lifecycle state through instance metadata"). Managers read the actual state from their group.
Workers lack that permission and rely on a timeout.

All Auto Scaling calls of an account share one rate limit, which the steward needs too. A thousand workers can
boot together, so each sends few heartbeats, and after a throttled call spreads its retry over minutes.
"""

from __future__ import annotations

import math
import time
from collections.abc import Callable
from dataclasses import dataclass
from enum import Enum
from pathlib import Path

from quorate.agent.journal import Journal
from quorate.atomic_write import write_atomically
from quorate.contract.cluster_names import TERMINATION_HOOK
from quorate.contract.hook_times import LAUNCH_SECONDS, longest_wait
from quorate.errors import Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.errors import Throttled
from quorate.swarm.retry import HEARTBEAT_SECONDS, Backoff, Deadline

OVER_SECONDS = 300.0  # assume that the hook has finished after this long of continuous rejections
GIVE_UP_SECONDS = 600.0  # how long to retry ABANDON; after that the hook has timed out anyway
END_SECONDS = 60.0  # how long to wait for the termination hook after ABANDON
_BOOT_SECONDS = 120.0  # how long the hook is assumed to have run before `join` started
_FIRST_WORKER_HEARTBEAT = (20.0, 240.0)  # the range of seconds from which each delay is drawn
_WORKER_HEARTBEAT = (150.0, 300.0)
_SHORTEST_SPREAD, _LONGEST_SPREAD = 20.0, 240.0  # the limits of the range for a retry after throttling
WAITING = frozenset({"Pending", "Pending:Wait"})


class Ending(Enum):
    """The outcome of completing a hook."""

    TAKEN = "taken"
    OVER = "over"
    UNANSWERED = "unanswered"


@dataclass(frozen=True)
class ServiceRecord:
    """A marker file with the ID of the instance that entered service or the warm pool.

    It survives reboots. On a copied disk the ID does not match, so the marker is ignored.
    """

    path: Path

    def names(self, instance: str) -> bool:
        try:
            return self.path.read_text("ascii").strip() == instance
        except (OSError, ValueError):
            return False

    def write(self, instance: str) -> None:
        """Write the instance ID. Raises Unknown on failure."""
        try:
            self.path.parent.mkdir(parents=True, exist_ok=True)
            write_atomically(self.path, f"{instance}\n")
        except OSError as error:
            raise Unknown(f"{self.path}: {error.strerror}; the next boot will query AWS again") from error


@dataclass
class LaunchHook:
    """The launch hook that keeps this instance in Pending:Wait.

    `is_ending` returns whether the metadata shows that Auto Scaling is terminating the instance.
    `lists_group` is whether the role may describe the group. `termination` is the name of the termination
    hook, which runs after the launch is abandoned. `may_hold_data` returns whether the disk may have volumes.
    """

    aws: Aws
    name: str
    group: str
    instance: str
    journal: Journal
    record: ServiceRecord
    is_ending: Callable[[], bool] = lambda: False
    lists_group: bool = False
    termination: str = TERMINATION_HOOK
    clock: Callable[[], float] = time.monotonic
    may_hold_data: Callable[[], bool] = lambda: False

    def __post_init__(self) -> None:
        self._backoff = Backoff(first=0.3, most=5.0 if self.lists_group else 20.0)
        self._began = self.clock()
        self._expires_at = self._began + LAUNCH_SECONDS - _BOOT_SECONDS
        self._heartbeat_at = self._began + self._heartbeat_delay(_FIRST_WORKER_HEARTBEAT)

    @property
    def was_completed(self) -> bool:
        """Whether this instance has already entered service as a verified member."""
        return self.record.names(self.instance)

    def heartbeat(self) -> None:
        """Extend the hook's timeout if a heartbeat is due.

        Failures are only logged. AWS limits the total wait, so the remaining time is logged every hour.
        """
        now = self.clock()
        if now < self._heartbeat_at:
            return
        self._heartbeat_at = now + self._heartbeat_delay(_WORKER_HEARTBEAT)
        if self.was_completed:
            return
        waited = now - self._began
        if waited >= LAUNCH_SECONDS:
            hours = max(0, math.ceil((longest_wait(LAUNCH_SECONDS) - waited) / 3600))
            self.journal.warning(
                f"launch hook: AWS will replace this instance unless it joins within {hours} h", once="limit"
            )
        try:
            self.aws.heartbeat(self.name, self.group, self.instance)
        except Unknown as error:
            self.journal.warning(f"launch hook: cannot send a heartbeat: {error}")
            self._heartbeat_at = min(self._heartbeat_at, self.clock() + self._spread_delay())
        else:
            self._expires_at = now + LAUNCH_SECONDS

    def _heartbeat_delay(self, of_worker: tuple[float, float]) -> float:
        return HEARTBEAT_SECONDS if self.lists_group else self._backoff.draw(*of_worker)

    def _spread_delay(self) -> float:
        """Return a random delay of up to half the hook's remaining time, which leaves more attempts.

        Managers are few, and the quorum may be waiting for one, so they retry sooner.
        """
        left = self._expires_at - self.clock()
        # Well past the timeout, the hook has ended one way or the other.
        if left < -_BOOT_SECONDS:
            spread = _LONGEST_SPREAD
        else:
            spread = min(max(left / 2, _SHORTEST_SPREAD), _LONGEST_SPREAD)
        return self._backoff.draw(2.0, _SHORTEST_SPREAD if self.lists_group else spread)

    def complete(self) -> None:
        """Put the instance into service, retrying indefinitely while AWS does not respond."""
        if self.was_completed:
            return
        ending = self._answer("CONTINUE")
        self.journal.info(f"launch hook {_describe(ending, 'completed')}", instance=self.instance)
        try:
            self.record.write(self.instance)
        except Unknown as error:
            self.journal.warning(str(error))

    def complete_warming(self) -> None:
        """Allow AWS to stop the instance. The hook runs again when it leaves the warm pool."""
        ending = self._answer("CONTINUE")
        self.journal.info(f"entering the warm pool: launch hook {_describe(ending, 'completed')}")

    def abandon(self, reason: str) -> None:
        """Abandon the launch so that Auto Scaling replaces the instance."""
        if self.was_completed:
            self.journal.info("launch hook not abandoned because this instance has already entered service")
            return
        ending = self._answer("ABANDON", Deadline(GIVE_UP_SECONDS))
        self.journal.error(f"launch hook {_describe(ending, 'abandoned')}: {reason}")
        self._complete_termination()

    def _complete_termination(self) -> None:
        """Complete the termination hook of an abandoned instance.

        The group may retain an instance whose termination hook is never completed, and only this node knows
        for certain that it never joined. If it has data after all, the steward's termination check decides.
        """
        if self.may_hold_data():
            self.journal.warning("termination hook not completed because this disk may hold data")
            return
        for _ in Backoff(first=0.3, most=5.0).rounds(Deadline(END_SECONDS)):
            try:
                if self.aws.complete(self.termination, self.group, self.instance, "CONTINUE"):
                    return
            except Unknown as error:
                self.journal.warning(f"termination hook: {error}; trying again", once="hook")
                if isinstance(error, Throttled):
                    self._backoff.sleep(self._backoff.draw(2.0, END_SECONDS))

    def _answer(self, result: str, deadline: Deadline | None = None) -> Ending:
        """Send the result until AWS accepts it or the hook is no longer active."""
        refused: Deadline | None = None
        throttled = False
        for number in self._backoff.rounds(deadline):
            try:
                if self.aws.complete(self.name, self.group, self.instance, result):
                    return Ending.TAKEN
                refused = refused or Deadline(OVER_SECONDS)
                # The hook has either ended or not started yet.
                self._expires_at = self.clock() + LAUNCH_SECONDS
                problem = "no lifecycle action is active"
            except Unknown as error:
                # The hook may have started since the last rejection.
                refused = None
                problem = str(error)
                throttled = throttled or isinstance(error, Throttled)
                if result == "CONTINUE":
                    self.heartbeat()
            if self._is_over() or (refused is not None and refused.passed):
                return Ending.OVER
            if number or throttled:  # the first attempt is often rejected
                self.journal.warning(f"launch hook: {problem}; trying again", once="hook")
            if throttled:
                self._backoff.sleep(self._spread_delay())
        return Ending.UNANSWERED

    def _is_over(self) -> bool:
        """Return whether the launch hook is known to have finished."""
        try:
            if self.is_ending():
                return True
            group = self.aws.groups([self.group]).get(self.group) if self.lists_group else None
        except Unknown:
            return False
        listed = {instance.id: instance.lifecycle for instance in group.instances} if group else {}
        return self.instance in listed and listed[self.instance] not in WAITING


def _describe(ending: Ending, action: str) -> str:
    return {
        Ending.TAKEN: action,
        Ending.OVER: "is no longer active",
        Ending.UNANSWERED: f"not {action} before the timeout",
    }[ending]
