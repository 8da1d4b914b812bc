"""The launch hook: it gets heartbeats while there is reason to wait, and answers until AWS takes one.

An instance is `Pending` first, and in `Pending:Wait` some seconds later. Until then, and for a moment after,
AWS refuses an answer with "No active Lifecycle Action found". It uses the same words once a hook is over. A
hook that is taken for over too early ends a healthy member: nobody answers it, and its default is ABANDON.

What a node can know of it: its disk says whether AWS has taken an answer of this instance before, also after
a reboot. The metadata service says when Auto Scaling ends the instance. Otherwise its target-lifecycle-state
is InService before, during and after the wait (EC2 Auto Scaling User Guide, "Retrieve the target lifecycle
state through instance metadata"). A manager may ask for its group, which lists the state itself. A worker may
not, and goes by the time.
"""

from __future__ import annotations

import math
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from enum import Enum
from pathlib import Path

from quorate.agent.journal import Journal
from quorate.contract.cluster_names import TERMINATION_HOOK
from quorate.contract.hook_times import LAUNCH_SECONDS, longest_wait
from quorate.errors import Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.retry import HEARTBEAT_SECONDS, Backoff, Deadline

OVER_SECONDS = 300.0  # of refusals, after which a hook is taken for over where nothing else tells
GIVE_UP_SECONDS = 600.0  # for which a node tries to give its instance up; then the hook's timeout has done it
END_SECONDS = 60.0  # from there until the termination hook waits
WAITING = frozenset({"Pending", "Pending:Wait"})


class Ending(Enum):
    """The end of answering a hook."""

    TAKEN = "taken"
    OVER = "over"
    UNANSWERED = "unanswered"


@dataclass(frozen=True)
class ServiceRecord:
    """A file on the node's disk: the id of the instance that AWS was told to put into service, or to stop.

    It outlives a reboot. On a disk that was copied, it names another instance, and says nothing.
    """

    path: Path

    def names(self, instance: str) -> bool:
        try:
            return self.path.read_text("ascii").strip() == instance
        except (OSError, ValueError):
            return False

    def write(self, instance: str) -> None:
        """Write the instance's id; Unknown if that is not possible."""
        new = self.path.with_suffix(".new")
        try:
            self.path.parent.mkdir(parents=True, exist_ok=True)
            new.write_text(f"{instance}\n", "ascii")
            new.replace(self.path)
        except OSError as error:
            raise Unknown(f"{self.path}: {error.strerror}: the next boot asks AWS again") from error


@dataclass
class LaunchHook:
    """This instance's launch hook: until it is over the instance stays in Pending:Wait.

    `is_ending`: whether Auto Scaling ends this instance, by its metadata. `lists_group`: whether its role may
    ask for the group. `termination`: the hook that holds the instance once it was given up.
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
    _heartbeat_at: float = field(init=False)

    def __post_init__(self) -> None:
        self._began = self._heartbeat_at = self.clock()

    @property
    def was_completed(self) -> bool:
        """Whether this instance was put into service before: it was then a verified member."""
        return self.record.names(self.instance)

    def heartbeat(self) -> None:
        """Start the hook's time anew, if the last heartbeat was long enough ago.

        One that fails is said in the journal and has no other consequence. AWS takes them for a limited time,
        of which the journal says once an hour how much is left.
        """
        if self.clock() - self._heartbeat_at < HEARTBEAT_SECONDS:
            return
        self._heartbeat_at = self.clock()
        waited = self._heartbeat_at - self._began
        if waited >= LAUNCH_SECONDS and not self.was_completed:
            hours = max(0, math.ceil((longest_wait(LAUNCH_SECONDS) - waited) / 3600))
            self.journal.say_once(
                "limit",
                f"launch hook: AWS lets this instance wait for {hours} h more, and replaces it if it has not "
                f"joined by then",
            )
        try:
            self.aws.heartbeat(self.name, self.group, self.instance)
        except Unknown as error:
            self.journal.say(f"launch hook: no heartbeat: {error}")

    def complete(self) -> None:
        """Let the instance into service; return when AWS has taken that, however long it does not answer."""
        if self.was_completed:
            return
        ending = self._answer("CONTINUE")
        self.journal.say(f"launch hook {'completed' if ending is Ending.TAKEN else 'is over already'}")
        try:
            self.record.write(self.instance)
        except Unknown as error:
            self.journal.say(str(error))

    def complete_warming(self) -> None:
        """Let the instance be stopped. Once its group needs it, the hook waits for it again."""
        ending = self._answer("CONTINUE")
        self.journal.say(f"standing by: launch hook {ending.value}")

    def abandon(self, reason: str) -> None:
        """Give the instance up, so that Auto Scaling launches another."""
        if self.was_completed:
            self.journal.say(
                "launch hook: nothing waits for it, as this instance was put into service before"
            )
            return
        ending = self._answer("ABANDON", Deadline(GIVE_UP_SECONDS))
        done = "abandoned" if ending is Ending.TAKEN else f"not abandoned, as it is {ending.value}"
        self.journal.say(f"launch hook {done}: {reason}")
        self._complete_termination()

    def _complete_termination(self) -> None:
        """Let an instance go that was given up.

        Its termination hook holds it as it would hold a member, and a group may keep an instance for whose
        end nobody has vouched. That this one was no member, nobody but itself knows for certain.
        """
        for _ in Backoff(first=0.3, most=5.0).rounds(Deadline(END_SECONDS)):
            try:
                if self.aws.complete(self.termination, self.group, self.instance, "CONTINUE"):
                    return
            except Unknown as error:
                self.journal.say_once("hook", f"termination hook: {error}; trying again")

    def _answer(self, result: str, deadline: Deadline | None = None) -> Ending:
        """Answer the launch hook until AWS takes it, or waits for it no more."""
        refused: Deadline | None = None
        for number in Backoff(first=0.3, most=5.0).rounds(deadline):
            try:
                if self.aws.complete(self.name, self.group, self.instance, result):
                    return Ending.TAKEN
                refused = refused or Deadline(OVER_SECONDS)
                trouble = "AWS does not wait for the answer, or not yet"
            except Unknown as error:
                trouble = str(error)
            if self._is_over() or (refused is not None and refused.passed):
                return Ending.OVER
            if number:  # a first refusal is usual
                self.journal.say_once("hook", f"launch hook: {trouble}; trying again")
        return Ending.UNANSWERED

    def _is_over(self) -> bool:
        """Say whether AWS waits for the launch hook no more, as far as this node is told."""
        try:
            if self.is_ending():
                return True
            group = self.aws.groups([self.group]).get(self.group) if self.lists_group else None
        except Unknown:
            return False
        listed = {one.id: one.lifecycle for one in group.instances} if group else {}
        return self.instance in listed and listed[self.instance] not in WAITING
