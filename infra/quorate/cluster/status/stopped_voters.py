"""Compare the voters in the leader's report with EC2. A report outlives the managers that it describes."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Any

from boto3.session import Session
from botocore.config import Config

from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.instances import describe_instances, list_instances
from quorate.contract.cluster_names import TAG_CLUSTER, TAG_PREFIX
from quorate.contract.reports import Report, ReportedManager
from quorate.errors import Unknown

TERMINATED = frozenset({"shutting-down", "terminated"})
NOT_RUNNING = TERMINATED | {"stopping", "stopped"}
SHORT_CALLS = Config(connect_timeout=3, read_timeout=5, retries={"total_max_attempts": 1})
"""A disrupted zone must not delay `status`. The query for each voter serves as the retry."""


@dataclass(frozen=True)
class StoppedVoter:
    """A voter whose instance is in one of the NOT_RUNNING states. `reachable` is what the report says."""

    name: str
    instance: str
    state: str
    reachable: bool


@dataclass(frozen=True)
class VoterStates:
    """EC2's view of a report's voters.

    `replaced` names the voters that a roll has terminated since the report, which are not in `stopped`.
    `unknown` has the error for each voter that EC2 did not describe.
    """

    stopped: tuple[StoppedVoter, ...] = ()
    replaced: frozenset[str] = frozenset()
    unknown: Mapping[str, str] = field(default_factory=dict)

    @property
    def contradict_report(self) -> bool:
        return any(voter.reachable for voter in self.stopped)


def voter_states(cluster: str, session: Session, report: Report) -> VoterStates:
    """Ask EC2 about the report's voters. A failed query affects only its own voter."""
    ec2 = session.client("ec2", config=SHORT_CALLS)
    with suppress(Unknown):  # One instance in a disrupted zone fails the whole call.
        return compare(report, _describe(ec2, cluster, report.at, report.managers))
    described: dict[str, Any] = {}
    unknown: dict[str, str] = {}
    for voter in report.managers:
        try:
            described |= _describe(ec2, cluster, report.at, [voter])
        except Unknown as error:
            unknown[voter.name] = str(error)
    return replace(compare(report, described), unknown=unknown)


def compare(report: Report, instances: Mapping[str, Mapping[str, Any]]) -> VoterStates:
    """Classify the voters. `instances` has EC2's description of each, by the voter's name."""
    states = {name: str(raw["State"]["Name"]) for name, raw in instances.items()}
    stopped = tuple(
        StoppedVoter(
            manager.name, instances[manager.name]["InstanceId"], states[manager.name], manager.reachable
        )
        for manager in report.managers
        if states.get(manager.name) in NOT_RUNNING
    )
    if len(stopped) != 1:
        return VoterStates(stopped)
    (voter,) = stopped
    running = Counter(
        manager.zone
        for manager in report.managers
        if manager.reachable and states.get(manager.name) == "running"
    )
    # A roll terminates one extra voter at a time, after its successor has joined. The others keep the quorum.
    # A leader steps down first, so its successor has reported by then.
    is_terminated_follower = voter.state in TERMINATED and voter.reachable and voter.name != report.leader
    matches_plan = running == Counter(report.planned)
    has_majority = running.total() > len(report.managers) // 2
    if is_terminated_follower and matches_plan and has_majority:
        return VoterStates(replaced=frozenset({voter.name}))
    return VoterStates(stopped)


def _describe(ec2: Any, cluster: str, at: float, voters: Sequence[ReportedManager]) -> dict[str, Any]:
    instance_ids = [voter.instance for voter in voters]
    by_id = {raw["InstanceId"]: raw for raw in describe_instances(ec2, instance_ids)}
    by_name = {}
    for voter in voters:
        if voter.instance:
            by_name[voter.name] = by_id.get(voter.instance)
        else:
            by_name[voter.name] = _in_slot(ec2, cluster, voter.slot, at)
    return {name: raw for name, raw in by_name.items() if raw}


def _in_slot(ec2: Any, cluster: str, slot: str, at: float) -> Any:
    """Guess the instance for an older leader's report, which names none.

    Of the slot's instances at the time of the report, prefer one that runs, and then the newest.
    """
    if not slot:
        return None
    with translate_aws_errors("ec2 DescribeInstances"):
        instances = list_instances(ec2, {f"tag:{TAG_CLUSTER}": cluster, f"tag:{TAG_PREFIX}slot": slot})
    existing = [raw for raw in instances if raw["LaunchTime"].timestamp() <= at]
    running = [raw for raw in existing if raw["State"]["Name"] not in NOT_RUNNING]
    return max(running or existing, key=lambda raw: raw["LaunchTime"], default=None)
