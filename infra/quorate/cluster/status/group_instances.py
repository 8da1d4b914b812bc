"""List the instances of a cluster's Auto Scaling groups, also during a zone outage."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from typing import Any

from boto3.session import Session

from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.instances import describe_instances, list_groups
from quorate.client.aws.session import CALLS
from quorate.client.aws.zone_ids import read_zone_ids
from quorate.cluster.status.stopped_voters import NOT_RUNNING
from quorate.contract.cluster_names import ClusterNames
from quorate.contract.hostnames import hostname_of
from quorate.errors import Unknown

_MAX_CALLS = 8


@dataclass(frozen=True)
class ClusterInstance:
    """An instance. `zone` is a zone ID and `state` is EC2's. A value that is unknown is empty."""

    id: str
    slot: str = ""
    pool: str = ""
    lifecycle: str = ""
    zone: str = ""
    state: str = ""
    address: str = ""
    type: str = ""

    @property
    def hostname(self) -> str:
        return hostname_of(self.address) if self.address else ""

    @property
    def may_run(self) -> bool:
        return self.state not in NOT_RUNNING


def cluster_instances(
    cluster: str, session: Session, others: Callable[[], Iterable[str]] = tuple
) -> tuple[list[ClusterInstance], list[str]]:
    """Return the instances, and a message for each read that failed. Warm pools are not included.

    `others` returns further IDs, which are included if EC2 knows them. EC2 is asked by ID for each zone,
    because a disrupted zone fails every call that includes it.
    """
    with ThreadPoolExecutor(_MAX_CALLS) as threads:
        try:
            # A session is not thread-safe, so the clients are created here while earlier calls are running.
            with translate_aws_errors("autoscaling DescribeAutoScalingGroups"):
                autoscaling = session.client("autoscaling", config=CALLS)
                groups = threads.submit(_by_zone_name, autoscaling, cluster)
                ec2 = session.client("ec2", config=CALLS)
                zone_ids = threads.submit(read_zone_ids, ec2)
                by_zone = groups.result()
        except Unknown as error:
            return [], [f"cannot read the Auto Scaling groups: {error}"]
        ids = {zone: [instance.id for instance in listed] for zone, listed in by_zone.items()}
        reads = {zone: threads.submit(describe_instances, ec2, ids[zone]) for zone in ids}
        ungrouped_ids = set(others()).difference(*ids.values())
        ungrouped = threads.submit(describe_instances, ec2, sorted(ungrouped_ids))
    instances = list[ClusterInstance]()
    problems = list[str]()
    for zone, listed in by_zone.items():
        zone_id = zone_ids.result().get(zone, "")
        try:
            described = {raw["InstanceId"]: raw for raw in reads[zone].result()}
        except Unknown as error:
            described = {}
            problems.append(f"cannot read the instances in {zone_id or zone}: {error}")
        instances += [_described(instance, zone_id, described.get(instance.id, {})) for instance in listed]
    try:
        instances += [_described(ClusterInstance(raw["InstanceId"]), "", raw) for raw in ungrouped.result()]
    except Unknown as error:
        problems.append(f"cannot read the instances that have left their groups: {error}")
    return instances, problems


def _by_zone_name(autoscaling: Any, cluster: str) -> dict[str, list[ClusterInstance]]:
    by_zone = defaultdict(list)
    for group in list_groups(autoscaling, cluster):
        slot, pool = ClusterNames(cluster).slot_or_pool(group["AutoScalingGroupName"])
        for raw in group["Instances"]:
            instance = ClusterInstance(raw["InstanceId"], slot or "", pool or "", raw["LifecycleState"])
            by_zone[raw["AvailabilityZone"]].append(instance)
    return by_zone


def _described(instance: ClusterInstance, zone: str, raw: Mapping[str, Any]) -> ClusterInstance:
    return replace(
        instance,
        zone=zone,
        state=raw.get("State", {}).get("Name", ""),
        address=raw.get("PrivateIpAddress", ""),
        type=raw.get("InstanceType", ""),
    )
