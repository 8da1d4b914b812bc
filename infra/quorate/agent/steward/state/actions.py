"""Everything that a decision is made of, as values: actions, notes, and the memory for the next decision.

`decide.py` chooses the actions, `apply.py` carries them out.
"""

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
    """Write labels on a node, and its availability if one is given: a node's first labels activate it."""

    node: str
    labels: Mapping[str, str]
    availability: str | None = None


@dataclass(frozen=True)
class Promote:
    """Make a node a manager, and with that a member of raft."""

    node: str


@dataclass(frozen=True)
class Demote:
    """Make a manager a worker, and take it out of raft."""

    node: str


@dataclass(frozen=True)
class Drain:
    """Have a node's tasks moved elsewhere."""

    node: str


@dataclass(frozen=True)
class Pause:
    """Keep new tasks away from a node whose own are to move.

    `until`, in seconds since 1970, is written on it.
    """

    node: str
    until: float


@dataclass(frozen=True)
class Activate:
    """Let a node take tasks again that was paused or drained by a request."""

    node: str


@dataclass(frozen=True)
class EnterIngress:
    """Give a node the label by which it gets connections from load balancers."""

    node: str


@dataclass(frozen=True)
class LeaveIngress:
    """Remove that label, which ends the health service there. `at`, in seconds since 1970, replaces it."""

    node: str
    at: float


@dataclass(frozen=True)
class MoveService:
    """Have a service leave these nodes, on which it has so many tasks, without a gap.

    `at_once`: all of them side by side, where there is no time for one after the other.
    """

    service: str
    nodes: tuple[str, ...]
    tasks: int
    at_once: bool = False
    mode: str = ""
    """A `MoveMode` value."""


@dataclass(frozen=True)
class WidenService:
    """Have a service run one replica more for a while, which Swarm puts where there are fewest."""

    service: str


@dataclass(frozen=True)
class RestoreService:
    """Give a service its own settings and its own count back after it has moved or was levelled."""

    service: str


@dataclass(frozen=True)
class Remove:
    """Remove a node that is no manager from the swarm's list."""

    node: str


@dataclass(frozen=True)
class PublishAddresses:
    """Write into the table where nodes may join; each address is `ip:port`."""

    addresses: tuple[str, ...]


@dataclass(frozen=True)
class PublishToken:
    """Write the swarm's current worker token to SSM. The token itself is never part of a value."""


@dataclass(frozen=True)
class CompleteHook:
    """Complete the termination hook of an instance in Terminating:Wait, so that AWS ends it."""

    group: str
    instance: str


@dataclass(frozen=True)
class CompleteLaunch:
    """Complete the launch hook of an instance that is a member and still in Pending:Wait."""

    group: str
    instance: str


@dataclass(frozen=True)
class AbandonLaunch:
    """Abandon the launch hook of an instance in Pending:Wait, so that its group launches another one."""

    group: str
    instance: str


@dataclass(frozen=True)
class Heartbeat:
    """Start the time of an instance's termination hook anew."""

    group: str
    instance: str


@dataclass(frozen=True)
class MarkUnhealthy:
    """Have Auto Scaling replace an instance."""

    instance: str


@dataclass(frozen=True)
class RegisterTarget:
    """Add an instance to the target group of this ARN."""

    target_group: str
    instance: str


@dataclass(frozen=True)
class DeregisterTarget:
    """Take an instance out of the target group of this ARN."""

    target_group: str
    instance: str


@dataclass(frozen=True)
class WriteAnswer:
    """Write into the table where an operator's request stands."""

    answer: StewardAnswer


@dataclass(frozen=True)
class WriteForecast:
    """Write into the table what a drain would do that an operator asks about."""

    forecast: DrainForecast


@dataclass(frozen=True)
class HandOver:
    """Demote the leader's own node, and write on it when it gave up the lead."""

    node: str
    at: str


@dataclass(frozen=True)
class EndRetained:
    """Have Auto Scaling end an instance that it retains; its termination hook then waits once more."""

    instance: str


@dataclass(frozen=True)
class SetDesired:
    """Give the group of a pool with `autoscale` another desired capacity; `reason` is for operators."""

    pool: str
    group: str
    count: int
    reason: str


@dataclass(frozen=True)
class EndInstance:
    """End exactly this instance of a pool with `autoscale`; its group wants one less unless `replaced`."""

    pool: str
    instance: str
    replaced: bool
    reason: str


@dataclass(frozen=True)
class MarkUnneeded:
    """Label a node as one that the leader gives back, or remove that label."""

    pool: str
    node: str
    unneeded: bool
    reason: str


PoolAction = SetDesired | EndInstance | MarkUnneeded
LabelAction = Label | EnterIngress | LeaveIngress | MarkUnneeded
NodeAction = LabelAction | Promote | Demote | Drain | Remove | HandOver | Pause | Activate
ServiceAction = MoveService | WidenService | RestoreService
SwarmAction = NodeAction | ServiceAction
"""Committed through raft, so a leader that was cut off cannot carry it out."""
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
"""Raft does not protect it: leadership is proved first."""
Action = SwarmAction | AwsAction | WriteForecast


class Tone(StrEnum):
    """A note that refuses says value, bound, reason, next safe action; one that waits says for what."""

    WAITS = "waits"
    REFUSES = "refuses"
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class Note:
    """A line for the journal and the status file: why something is not done, or not yet."""

    about: str
    tone: Tone
    text: str


@dataclass(frozen=True)
class Memory:
    """Moments of the monotonic clock, in seconds, that later decisions need.

    `…_since`: when the first look found it so; a look that finds it otherwise forgets it. `poll_gaps.py`
    handles failed polls.
    `fit_since` has "node/instance" pairs that may be promoted; `terminating_since`, `interrupted_since`,
    `launching_since` and `silent_since` have instances, `widened_since` services, the others node ids.
    `heartbeat_at` and `marked_at`: when an instance's termination hook last got a heartbeat, and when one was
    last marked unhealthy.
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
    """How often each service, by id, was made to leave the nodes that it leaves now."""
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

IDLE_SECONDS = 15.0  # until the next look when nothing is under way


@dataclass(frozen=True)
class Decision:
    """The result of one `decide`. At most one of `actions` is a Promote, a Demote or a HandOver.

    `look_again`: seconds until the next look is due.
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
    """A decision in the making; it lives for one call of `decide`."""

    now: float
    before: Memory
    after: Memory = field(default_factory=Memory)
    actions: list[Action] = field(default_factory=list)
    notes: list[Note] = field(default_factory=list)
    look_again: float = IDLE_SECONDS
    membership_stable: bool = False
    """No promotion or demotion of an earlier pass is under way."""
    one_too_many: bool = False
    """A member is still there whose successor counts already: it leaves before anybody else arrives."""
    warnings: list[ReportedWarning] = field(default_factory=list)
    timers: Timers = DEFAULT_TIMERS
    refresh_inventories: set[str] = field(default_factory=set)
    """Instances for which the termination gate needs a fresh inventory."""

    def __post_init__(self) -> None:
        self._blank = self.after

    @property
    def may_change_membership(self) -> bool:
        """Whether a Promote or Demote may be added: one change at a time, over all passes."""
        return self.membership_stable and not any(isinstance(one, Promote | Demote) for one in self.actions)

    def do(self, *actions: Action) -> None:
        """Add actions, each once; the next look then comes soon, to see what they have changed."""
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
        """Have the next look no later than in so many seconds."""
        self.look_again = min(self.look_again, seconds)

    def remember(self, what: Since, keys: Iterable[str]) -> Mapping[str, float]:
        """Return since when each of `keys` has been so. Memory forgets every key that is not among them."""
        former: Mapping[str, float] = getattr(self.before, what)
        since = {key: former.get(key, self.now) for key in keys}
        self._remember(what, since)
        return since

    def record(
        self, what: Literal["heartbeat_at", "marked_at", "zone_polled_at"], moments: Mapping[str, float]
    ) -> None:
        """Remember these moments, and no others."""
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
        """Remember how often each of these services was made to move, and no others."""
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
