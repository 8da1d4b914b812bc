"""The actions that `decide.py` chooses and `apply.py` executes, and the decision that holds them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from enum import StrEnum
from typing import Any, Literal

from quorate.agent.steward.failures import skipped
from quorate.agent.steward.state.awaited_successor import AwaitedSuccessor
from quorate.agent.steward.state.pool_memory import PoolMemory
from quorate.agent.timers import DEFAULT_TIMERS, Timers
from quorate.contract.forecasts import DrainForecast
from quorate.contract.reports import ReportedWarning
from quorate.contract.requests import StewardAnswer


@dataclass(frozen=True)
class Label:
    """Set a node's labels and, optionally, its availability. Initial labelling activates a node."""

    node: str
    labels: Mapping[str, str]
    availability: str | None = None


@dataclass(frozen=True)
class Promote:
    """Promote a node to manager, adding it to Raft."""

    node: str


@dataclass(frozen=True)
class Demote:
    """Demote a manager to worker, removing it from Raft."""

    node: str


@dataclass(frozen=True)
class Drain:
    """Set a node's availability to drain, so that Swarm reschedules its tasks."""

    node: str


@dataclass(frozen=True)
class Pause:
    """Stop scheduling tasks on a node before a drain. The deadline `until` (Unix time) becomes a label."""

    node: str
    until: float


@dataclass(frozen=True)
class Activate:
    """Make a node schedulable again after a request paused or drained it."""

    node: str


@dataclass(frozen=True)
class EnterIngress:
    """Add the ingress label, which lets a node receive load balancer connections."""

    node: str


@dataclass(frozen=True)
class LeaveIngress:
    """Remove the ingress label, stopping the node's health service, and record `at` (Unix time)."""

    node: str
    at: float


@dataclass(frozen=True)
class MoveService:
    """Move a service's tasks off the given nodes without downtime.

    `tasks` is the number of tasks to move. `at_once` moves them in parallel when time is short.
    """

    service: str
    nodes: tuple[str, ...]
    tasks: int
    at_once: bool = False
    mode: str = ""
    """A `MoveMode` value."""


@dataclass(frozen=True)
class WidenService:
    """Add a temporary replica, which Swarm schedules on the node with the fewest replicas."""

    service: str


@dataclass(frozen=True)
class RestoreService:
    """Restore a service's original settings and replica count after a move or rebalance."""

    service: str


@dataclass(frozen=True)
class Remove:
    """Remove a non-manager node from the swarm."""

    node: str


@dataclass(frozen=True)
class PublishAddresses:
    """Write the join addresses (`ip:port`) to the table."""

    addresses: tuple[str, ...]


@dataclass(frozen=True)
class PublishToken:
    """Write the current worker token to SSM. The action never holds the token itself."""


@dataclass(frozen=True)
class CompleteHook:
    """Complete the termination hook of an instance in Terminating:Wait, so that AWS terminates it."""

    group: str
    instance: str


@dataclass(frozen=True)
class CompleteLaunch:
    """Complete the launch hook of an instance that has joined but is still in Pending:Wait."""

    group: str
    instance: str


@dataclass(frozen=True)
class AbandonLaunch:
    """Abandon the launch hook of an instance in Pending:Wait, so that its group launches another one."""

    group: str
    instance: str


@dataclass(frozen=True)
class Heartbeat:
    """Reset the timeout of an instance's termination hook."""

    group: str
    instance: str


@dataclass(frozen=True)
class MarkUnhealthy:
    """Mark an instance unhealthy, so that Auto Scaling replaces it."""

    instance: str


@dataclass(frozen=True)
class RegisterTarget:
    """Register an instance with a target group, given by ARN."""

    target_group: str
    instance: str


@dataclass(frozen=True)
class DeregisterTarget:
    """Deregister an instance from a target group, given by ARN."""

    target_group: str
    instance: str


@dataclass(frozen=True)
class WriteAnswer:
    """Write the status of an operator request to the table."""

    answer: StewardAnswer


@dataclass(frozen=True)
class WriteForecast:
    """Write a requested drain forecast to the table."""

    forecast: DrainForecast


@dataclass(frozen=True)
class HandOver:
    """Demote the leader's own node and label it with the time of the handover."""

    node: str
    at: str


@dataclass(frozen=True)
class EndRetained:
    """Terminate a retained instance. This triggers its termination hook again."""

    instance: str


@dataclass(frozen=True)
class SetDesired:
    """Set the desired capacity of an autoscaled pool. `reason` is shown to operators."""

    pool: str
    group: str
    count: int
    reason: str


@dataclass(frozen=True)
class EndInstance:
    """Terminate an autoscaled pool's instance, decrementing the desired capacity unless `replaced`."""

    pool: str
    instance: str
    replaced: bool
    reason: str


@dataclass(frozen=True)
class MarkUnneeded:
    """Add or remove the label that marks a node for scale-in."""

    pool: str
    node: str
    unneeded: bool
    reason: str


PoolAction = SetDesired | EndInstance | MarkUnneeded
LabelAction = Label | EnterIngress | LeaveIngress | MarkUnneeded
NodeAction = LabelAction | Promote | Demote | Drain | Remove | HandOver | Pause | Activate
ServiceAction = MoveService | WidenService | RestoreService
SwarmAction = NodeAction | ServiceAction
"""Committed through Raft, so a partitioned leader cannot apply these actions."""
AwsAction = (
    PublishAddresses
    | PublishToken
    | CompleteHook
    | CompleteLaunch
    | AbandonLaunch
    | Heartbeat
    | MarkUnhealthy
    | EndRetained
    | RegisterTarget
    | DeregisterTarget
    | SetDesired
    | EndInstance
    | WriteAnswer
)
"""Not protected by Raft, so these actions require a proof of leadership."""
Action = SwarmAction | AwsAction | WriteForecast


class Tone(StrEnum):
    """The kind of note. A refusal gives the value, limit, reason and next step; a wait, its condition."""

    WAITS = "waits"
    REFUSES = "refuses"
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class Note:
    """A line in the log and status file that explains why an action is delayed or refused."""

    about: str
    tone: Tone
    text: str


@dataclass(frozen=True)
class Memory:
    """State carried between passes. Times are seconds on the monotonic clock.

    Each `*_since` field records when a condition was first observed. An entry is dropped when a poll no
    longer observes the condition. `poll_gaps.py` handles failed polls.

    `fit_since` is keyed by the "node/instance" pairs eligible for promotion, and `widened_since` by service.
    `terminating_since`, `interrupted_since`, `launching_since` and `silent_since` are keyed by instance.
    Unless noted, the others are keyed by node ID. `heartbeat_at` and `marked_at` record when an instance last
    received a termination hook heartbeat or was marked unhealthy.
    """

    arrived_since: Mapping[str, float] = field(default_factory=dict)
    fit_since: Mapping[str, float] = field(default_factory=dict)
    gone_since: Mapping[str, float] = field(default_factory=dict)
    launching_since: Mapping[str, float] = field(default_factory=dict)
    leading_since: Mapping[str, float] = field(default_factory=dict)
    silent_since: Mapping[str, float] = field(default_factory=dict)
    stuck_since: Mapping[str, float] = field(default_factory=dict)
    terminating_since: Mapping[str, float] = field(default_factory=dict)
    interrupted_since: Mapping[str, float] = field(default_factory=dict)
    unfinished_since: Mapping[str, float] = field(default_factory=dict)
    widened_since: Mapping[str, float] = field(default_factory=dict)
    heartbeat_at: Mapping[str, float] = field(default_factory=dict)
    marked_at: Mapping[str, float] = field(default_factory=dict)
    moves: Mapping[str, int] = field(default_factory=dict)
    """The number of move attempts in the current drain, by service ID."""
    pools: PoolMemory = field(default_factory=PoolMemory)
    unregistered_since: Mapping[str, float] = field(default_factory=dict)
    """Load balancer targets that are missing from their target group, as "target group/instance"."""
    zone_polled_at: Mapping[str, float] = field(default_factory=dict)
    """When each zone's instances were last read successfully."""
    replacing_since: Mapping[str, float] = field(default_factory=dict)
    """Tasks that are replacing another task, by ID."""
    awaited_successors: Mapping[str, AwaitedSuccessor] | None = None
    """By pool; None until this leader's first complete poll."""


Since = Literal[
    "arrived_since",
    "fit_since",
    "gone_since",
    "launching_since",
    "leading_since",
    "silent_since",
    "stuck_since",
    "terminating_since",
    "interrupted_since",
    "unfinished_since",
    "widened_since",
    "replacing_since",
    "unregistered_since",
]

IDLE_SECONDS = 15.0  # poll interval when nothing is in progress


@dataclass(frozen=True)
class Decision:
    """The result of `decide`. It contains at most one Promote, Demote or HandOver.

    `look_again` is the number of seconds until the next poll.
    """

    actions: tuple[Action, ...] = ()
    notes: tuple[Note, ...] = ()
    memory: Memory = field(default_factory=Memory)
    look_again: float = IDLE_SECONDS
    warnings: tuple[ReportedWarning, ...] = ()
    refresh_inventories: frozenset[str] = frozenset()


@dataclass
class Attempt:
    """The outcome of a `Draft.isolated` block."""

    failed: bool = False


@dataclass
class Draft:
    """A mutable decision that the rules build up during one pass."""

    now: float
    before: Memory
    after: Memory = field(default_factory=Memory)
    actions: list[Action] = field(default_factory=list)
    notes: list[Note] = field(default_factory=list)
    look_again: float = IDLE_SECONDS
    membership_stable: bool = False
    """No promotion or demotion from an earlier pass is in progress."""
    one_too_many: bool = False
    """A member's successor has joined, so that member must be demoted before the next promotion."""
    warnings: list[ReportedWarning] = field(default_factory=list)
    timers: Timers = DEFAULT_TIMERS
    refresh_inventories: set[str] = field(default_factory=set)
    """Instances for which the termination gate needs a fresh inventory."""

    def __post_init__(self) -> None:
        self._blank = self.after

    @property
    def may_change_membership(self) -> bool:
        """Whether a Promote or Demote may be added. Only one change is in progress at a time."""
        return self.membership_stable and not any(isinstance(one, Promote | Demote) for one in self.actions)

    def do(self, *actions: Action) -> None:
        """Add actions, skipping duplicates, and schedule an early poll to observe their effect."""
        self.actions.extend(one for one in actions if one not in self.actions)
        if actions:
            self.look_within(0.3)

    def waits(self, about: str, text: str) -> None:
        self.notes.append(Note(about, Tone.WAITS, text))

    def refuses(self, about: str, text: str) -> None:
        self.notes.append(Note(about, Tone.REFUSES, text))

    def unknown(self, about: str, text: str) -> None:
        self.notes.append(Note(about, Tone.UNKNOWN, text))

    def warn(self, code: str, subject: str, message: str) -> None:
        """Add a warning to this pass's report. Warnings do not change the exit code of `status`."""
        self.warnings.append(ReportedWarning(code, subject, message))

    @contextmanager
    def isolated(self, subject: str) -> Iterator[Attempt]:
        """Contain any exception in the block: discard what the block decided and warn about `subject`."""
        attempt, actions, notes, memory = Attempt(), len(self.actions), len(self.notes), self.after
        try:
            yield attempt
        except Exception as error:  # noqa: BLE001 - no rule may stop membership repair
            del self.actions[actions:], self.notes[notes:]
            self.after, attempt.failed = memory, True
            self.warnings.append(skipped(subject, error))

    def look_within(self, seconds: float) -> None:
        """Schedule the next poll at most `seconds` from now."""
        self.look_again = min(self.look_again, seconds)

    def remember(self, what: Since, keys: Iterable[str]) -> Mapping[str, float]:
        """Start or continue a timer for each key, drop all other keys, and return the start times."""
        former: Mapping[str, float] = getattr(self.before, what)
        since = {key: former.get(key, self.now) for key in keys}
        self._remember(what, since)
        return since

    def record(
        self, what: Literal["heartbeat_at", "marked_at", "zone_polled_at"], moments: Mapping[str, float]
    ) -> None:
        """Replace the timestamps stored in a memory field."""
        self._remember(what, dict(moments))

    def _remember(self, what: str, value: Mapping[str, float]) -> None:
        changed: dict[str, Any] = {what: value}
        self.after = replace(self.after, **changed)

    def keep_unwritten_memory(self) -> None:
        """Carry over the memory of rules that were skipped in this pass."""
        blank, after = vars(self._blank), vars(self.after)
        kept = {name: value for name, value in vars(self.before).items() if after[name] is blank[name]}
        self.after = replace(self.after, **kept)

    def count_moves(self, moves: Mapping[str, int]) -> None:
        """Replace the stored number of move attempts per service."""
        self.after = replace(self.after, moves=dict(moves))

    def remember_pools(self, pools: PoolMemory) -> None:
        self.after = replace(self.after, pools=pools)

    def decision(self) -> Decision:
        return Decision(
            tuple(self.actions),
            tuple(self.notes),
            self.after,
            self.look_again,
            tuple(self.warnings),
            frozenset(self.refresh_inventories),
        )
