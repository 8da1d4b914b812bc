"""Decide whether quorum is permanently lost, and choose the survivor. This module performs no I/O."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum

from quorate.cluster.status.expired_managers import RUNBOOK, expiry_cause, long_stop_hint, termination_steps
from quorate.contract.hostnames import hostname_of
from quorate.contract.recovery import RESUME_SECONDS, RecoverRequest, SurvivorPhase, SurvivorReport
from quorate.contract.reports import OLD_SECONDS, Report
from quorate.errors import Failed
from quorate.suggestions import suggest
from quorate.swarm.state.fencing import describe_states
from quorate.swarm.state.snapshot import Instance

EMPTY_LOG = (0, 0)
REPORT_WAIT_SECONDS = 120.0  # a manager reports within a minute of losing its leader
FROZEN_WAIT_SECONDS = 45.0  # a leader that is only cut off steps down and reports that within this time


class RecoverCode(StrEnum):
    """Why a recovery was refused or failed."""

    LEADER_EXISTS = "leader-exists"
    FROZEN = "swarm-frozen"
    QUORUM_CAN_RETURN = "quorum-can-return"
    CERTIFICATE_EXPIRED = "node-certificate-expired"
    UNREACHABLE = "manager-unreachable"
    NO_SURVIVOR = "no-survivor"
    NEWER_LOG = "newer-log"
    NOT_CONFIRMED = "not-confirmed"
    SUPERSEDED = "superseded"
    SURVIVOR_FAILED = "survivor-failed"
    TIMED_OUT = "timed-out"


class RecoverFailed(Failed):
    """A recovery was refused or has failed, for the reason in `code`."""

    def __init__(self, code: RecoverCode, message: str) -> None:
        super().__init__(message)
        self.code = code


class AwaitingReports(RecoverFailed):
    """A refusal that is final only if it still applies after waiting `seconds` for `awaited`."""

    def __init__(self, code: RecoverCode, message: str, awaited: str, seconds: float) -> None:
        super().__init__(code, message)
        self.awaited = awaited
        self.seconds = seconds


@dataclass(frozen=True)
class Outage:
    """The cluster at the Unix time `now`.

    `report` is the last leader's. `instances` are the manager instances that are not terminated, including
    replacements that wait for a leader, and `survivors` are their reports. `expired` report an expired
    certificate.
    """

    now: float
    report: Report
    instances: Mapping[str, Instance]
    survivors: Mapping[str, SurvivorReport]
    request: RecoverRequest | None = None
    expired: frozenset[str] = frozenset()
    region: str = ""

    @property
    def logs(self) -> dict[str, tuple[int, int]]:
        """The term and index at which each manager's log ends, unless a leader may have extended it since."""
        return {
            name: (survivor.term, survivor.index)
            for name, survivor in self.survivors.items()
            if survivor.at > self.report.at
        }

    @property
    def leaderless(self) -> dict[str, SurvivorReport]:
        """The running managers that currently report that they have no leader."""
        return {
            name: survivor
            for name, survivor in self.survivors.items()
            if self.instances[name].state == "running"
            and self.now - survivor.at <= OLD_SECONDS
            and name in self.logs
        }

    @property
    def members(self) -> dict[str, str]:
        """The EC2 states of the Raft members that could still vote.

        A report from an earlier outage proves nothing: its author may since have been kept as a worker.
        """
        listed = {key for manager in self.report.managers for key in (manager.name, manager.instance)}
        members = {}
        for name, instance in self.instances.items():
            if instance.ended:
                continue
            if name in self.logs or name in listed or _hostname(instance) in listed:
                members[name] = instance.state
        return members

    @property
    def has_majority(self) -> bool:
        return len(self.members) > len(self.report.managers) // 2

    @property
    def has_leader(self) -> bool:
        leader = next(
            (instance for instance in self.instances.values() if _hostname(instance) == self.report.leader),
            None,
        )
        if leader is None or leader.state != "running" or self.report.age(self.now) > OLD_SECONDS:
            return False
        if leader.id in self.expired:
            return False
        return leader.id not in self.survivors or self.survivors[leader.id].at < self.report.at


@dataclass(frozen=True)
class RecoveryPlan:
    """The manager to keep and those to terminate. `resumed` means that the survivor has already begun."""

    survivor: str
    terminate: tuple[str, ...]
    resumed: bool = False


def plan_recovery(outage: Outage) -> RecoveryPlan:
    """Choose the manager with the most complete log. Raises RecoverFailed if recovery is not justified."""
    if outage.request and _is_resumable(outage, outage.request):
        return RecoveryPlan(outage.request.survivor, (), resumed=True)
    _require_lost_quorum(outage)
    survivor = _choose_survivor(outage)
    # An instance that is shutting down has no address to identify it by, but its engine may still run.
    ending = {name for name, instance in outage.instances.items() if instance.ended}
    return RecoveryPlan(survivor, tuple(sorted({*outage.members, *ending} - {survivor})))


def _is_resumable(outage: Outage, request: RecoverRequest) -> bool:
    """Return whether the survivor has begun the request, and no later outage has made it obsolete."""
    chosen = outage.survivors.get(request.survivor)
    if chosen is None or chosen.request != request.id or chosen.phase != SurvivorPhase.FORCING:
        return False
    if outage.instances[request.survivor].state != "running" or outage.now - chosen.at > RESUME_SECONDS:
        return False
    has_led = outage.report.at > chosen.at
    if not has_led:
        return True
    is_frozen = outage.report.writable is False  # None means unknown.
    return outage.has_leader and outage.has_majority and not is_frozen


def _require_lost_quorum(outage: Outage) -> None:
    report = outage.report
    members = outage.members
    if outage.has_leader and outage.has_majority:
        if report.writable is False:  # None means unknown.
            raise _frozen(outage)
        raise RecoverFailed(
            RecoverCode.LEADER_EXISTS,
            f"the cluster has a leader: {report.leader} reported {report.age(outage.now):.0f} s ago. Its "
            f"steward replaces lost managers. Run {suggest('cluster status')}",
        )
    if expired := outage.expired.intersection(members).difference(outage.leaderless):
        advice = f"{expiry_cause(expired)}. {_expiry_steps(outage, expired)}. {RUNBOOK}"
        raise RecoverFailed(RecoverCode.CERTIFICATE_EXPIRED, advice)
    hint = long_stop_hint(report.age(outage.now))
    if outage.has_majority:
        raise RecoverFailed(
            RecoverCode.QUORUM_CAN_RETURN,
            f"{len(members)} of {len(report.managers)} managers still exist: {describe_states(members)}. "
            "Quorum returns when they can reach each other. Start stopped managers, or wait for their "
            f"zone. If a manager is permanently broken, terminate it and run this command again{hint}",
        )
    # A manager that was just started is `pending`, and reports once it has booted.
    running = {name: state for name, state in members.items() if state in {"pending", "running"}}
    if silent := {name: state for name, state in running.items() if name not in outage.leaderless}:
        raise AwaitingReports(
            RecoverCode.UNREACHABLE,
            f"these managers have not reported the loss of their leader: {describe_states(silent)}. Their "
            "logs may be the newest. Either their zone is unreachable, their engine has failed or is locked, "
            "or their image predates this command. Reboot them, or terminate them to give up their logs. "
            f"See `quorate docs troubleshooting`{hint}",
            f"{', '.join(sorted(silent))} to report",
            REPORT_WAIT_SECONDS,
        )


def _expiry_steps(outage: Outage, expired: frozenset[str]) -> str:
    """Advise terminating an expired manager only if another manager reports that it has the swarm's state."""
    others = {name: state for name, state in outage.members.items() if name not in expired}
    if silent := {name: state for name, state in others.items() if name not in outage.leaderless}:
        return (
            f"First start or reboot {describe_states(silent)}, and run this command again in two minutes. "
            "If one does not start, terminate it to give up its log. You may then need a backup"
        )
    if all(outage.logs[name] == EMPTY_LOG for name in others):
        return f"No other manager has the swarm's state. Run {suggest('cluster restore latest --check')}"
    if len(others) > len(outage.report.managers) // 2:
        return "The other managers replace such a manager once they have quorum"
    loss = "Changes that the other managers have not received are lost"
    return f"{termination_steps(expired, outage.region)}, then {suggest('cluster recover')}. {loss}"


def _frozen(outage: Outage) -> AwaitingReports:
    """Name the voters to terminate so that the leader, whose log is the newest, can be the survivor."""
    report = outage.report
    members = outage.members
    unreachable: set[str] = set()
    for manager in report.managers:
        if not manager.reachable:
            unreachable.update((manager.name, manager.instance))

    def unreachable_first(name: str) -> tuple[bool, str]:
        is_reachable = unreachable.isdisjoint({name, _hostname(outage.instances[name])})
        return is_reachable, name

    followers = [name for name in members if _hostname(outage.instances[name]) != report.leader]
    followers.sort(key=unreachable_first)
    # A recovery is allowed only once the remaining members are not a majority.
    excess = len(members) - len(report.managers) // 2
    voters = " ".join(followers[:excess])
    if voters:
        remedy = (
            "Too few of the other managers hold its log. Copy any local volumes from them, run "
            f"`aws ec2 terminate-instances --instance-ids {voters}`, then run this command again to recover "
            "from the leader"
        )
    else:
        remedy = "It is the only manager: check its free disk space, and reboot it"
    return AwaitingReports(
        RecoverCode.FROZEN,
        f"the swarm is frozen: {report.leader} leads but cannot commit a write, so it cannot replace "
        f"managers. {remedy}",
        f"{report.leader} to commit a write or step down",
        FROZEN_WAIT_SECONDS,
    )


def _choose_survivor(outage: Outage) -> str:
    """Return the running manager with the newest log. As in Raft, the term counts before the index."""
    logs = outage.logs
    off = {name: state for name, state in outage.members.items() if state != "running"}
    candidates = [name for name in outage.leaderless if logs[name] != EMPTY_LOG]
    if not candidates:
        if off:
            remedy = f"Start {describe_states(off)}"
        elif outage.leaderless:
            empty = ", ".join(sorted(outage.leaderless))
            remedy = (
                f"Terminate {empty}, whose Raft log is empty, and run {suggest('cluster restore latest')}"
            )
        else:
            remedy = f"Run {suggest('cluster restore latest')}"
        raise RecoverFailed(RecoverCode.NO_SURVIVOR, f"no running manager has the swarm's state. {remedy}")
    survivor = max(candidates, key=lambda name: (logs[name], name))
    newer = {name: state for name, state in off.items() if name not in logs or logs[name] > logs[survivor]}
    if newer:
        raise RecoverFailed(
            RecoverCode.NEWER_LOG,
            f"these managers may have a newer Raft log than {survivor}: {describe_states(newer)}. Start them "
            "and run this command again. To give up their logs instead, terminate them",
        )
    return survivor


def _hostname(instance: Instance) -> str:
    """Return the name that the image derives from a node's address, and that reports use."""
    return hostname_of(str(instance.address))
