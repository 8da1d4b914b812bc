"""The actions that `decide.py` chooses and `apply.py` executes."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from quorate.contract.forecasts import DrainForecast
from quorate.contract.labels import LABEL_PREFIX
from quorate.contract.requests import StewardAnswer

LABEL_DEPARTING = f"{LABEL_PREFIX}departing"
"""Marks a manager that the steward paused while it waits for its successor. `Activate` removes it."""


@dataclass(frozen=True)
class Explained:
    """A membership action. `code` is the `MembershipCode` for which it was chosen."""

    code: str = field(default="", compare=False, kw_only=True)


@dataclass(frozen=True)
class Label:
    """Set a node's labels and, optionally, its availability. Initial labelling activates a node."""

    node: str
    labels: Mapping[str, str]
    availability: str | None = None


@dataclass(frozen=True)
class Promote(Explained):
    """Promote a node to manager, adding it to Raft."""

    node: str


@dataclass(frozen=True)
class Demote(Explained):
    """Demote a manager to worker, removing it from Raft."""

    node: str


@dataclass(frozen=True)
class Evict(Explained):
    """Remove a Raft member whose node no longer exists."""

    node: str
    raft_id: int


@dataclass(frozen=True)
class Drain(Explained):
    """Set a node's availability to drain, so that Swarm reschedules its tasks."""

    node: str


@dataclass(frozen=True)
class Pause:
    """Stop scheduling tasks on a node before a drain. The deadline `until` (Unix time) becomes a label."""

    node: str
    until: float


@dataclass(frozen=True)
class Activate:
    """Make a node schedulable again after the steward paused or drained it."""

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
class Remove(Explained):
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
class CompleteHook(Explained):
    """Complete the termination hook of an instance in Terminating:Wait, so that AWS terminates it."""

    group: str
    instance: str


@dataclass(frozen=True)
class CompleteLaunch(Explained):
    """Complete the launch hook of an instance that has joined but is still in Pending:Wait."""

    group: str
    instance: str


@dataclass(frozen=True)
class AbandonLaunch(Explained):
    """Abandon the launch hook of an instance in Pending:Wait, so that its group launches another one."""

    group: str
    instance: str


@dataclass(frozen=True)
class Heartbeat:
    """Reset the timeout of an instance's termination hook."""

    group: str
    instance: str


@dataclass(frozen=True)
class MarkUnhealthy(Explained):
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
class HandOver(Explained):
    """Demote the leader's own node and label it with the time of the handover."""

    node: str
    at: str


@dataclass(frozen=True)
class EndRetained(Explained):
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


@dataclass(frozen=True)
class ForceSnapshots(Explained):
    """Make Raft take a snapshot after every log entry, and save the user's interval."""


@dataclass(frozen=True)
class RestoreSnapshots(Explained):
    """Restore the user's snapshot interval."""


@dataclass(frozen=True)
class ExtendHeartbeatPeriod:
    """Give nodes longer to send a heartbeat, so that a demoted manager is not marked down."""


@dataclass(frozen=True)
class RestoreHeartbeatPeriod:
    """Restore the user's heartbeat period."""


@dataclass(frozen=True)
class EndDrill:
    """Remove the record of a drill that has expired."""


@dataclass(frozen=True)
class ReplaceManager(Explained):
    """Terminate a manager through its hook, which holds it until its successor has taken over."""

    instance: str


@dataclass(frozen=True)
class RequestBackup:
    """Request a backup, and then write `answer`, which records that it was requested."""

    answer: StewardAnswer


PoolAction = SetDesired | EndInstance | MarkUnneeded
LabelAction = Label | EnterIngress | LeaveIngress | MarkUnneeded
NodeAction = LabelAction | Promote | Demote | Drain | Remove | HandOver | Pause | Activate
ServiceAction = MoveService | WidenService | RestoreService
SwarmAction = (
    NodeAction
    | ServiceAction
    | Evict
    | ForceSnapshots
    | RestoreSnapshots
    | ExtendHeartbeatPeriod
    | RestoreHeartbeatPeriod
    | EndDrill
)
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
    | ReplaceManager
    | RequestBackup
)
"""Not protected by Raft, so these actions require a proof of leadership."""
Action = SwarmAction | AwsAction | WriteForecast
