"""Read the managers' groups and images with the operator's credentials."""

from __future__ import annotations

from collections.abc import Iterable

from boto3.session import Session

from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.instances import describe_images
from quorate.client.aws.session import CALLS
from quorate.client.request_table import RequestTable
from quorate.cluster.pools.group import PoolGroup
from quorate.cluster.pools.group_states import IN_SERVICE, GroupState, group_states
from quorate.cluster.pools.outdated import outdated
from quorate.contract.cluster_names import ClusterNames
from quorate.contract.engines import TAG_ENGINE
from quorate.contract.membership_codes import MANAGER_KEPT
from quorate.contract.reports import Report
from quorate.plurals import counted

RELEASED = {"Terminating:Proceed", "Terminated"}


class SlotGroup(PoolGroup):
    """A slot's Auto Scaling group, which behaves like a pool of one. `pool` is the slot's name."""

    def __init__(self, cluster: str, session: Session, slot: str) -> None:
        super().__init__(cluster, session, slot)
        self.name = ClusterNames(cluster).slot_group(slot)


def outdated_managers(table: RequestTable, groups: Iterable[GroupState]) -> dict[str, SlotGroup]:
    """Return the managers with an outdated image or launch template, by instance ID."""
    managers = {}
    for state in groups:
        slot, _ = table.names.slot_or_pool(state.name)
        if slot and state.ids:
            group = SlotGroup(table.cluster, table.session, slot)
            for instance in outdated(group):
                managers[instance.id] = group
    return managers


def image_engine(session: Session, image: str) -> str:
    """Return an image's engine version, or an empty string if it is untagged, shared or deregistered."""
    with translate_aws_errors("ec2 DescribeImages"):
        ec2 = session.client("ec2", config=CALLS)
    tags = (tag for raw in describe_images(ec2, [image]) for tag in raw.get("Tags", ()))
    return next((str(tag["Value"]) for tag in tags if tag["Key"] == TAG_ENGINE), "")


def kept_instances(report: Report) -> set[str]:
    """Return the former managers that the steward keeps for their data."""
    return {warning.subject for warning in report.warnings if warning.code == MANAGER_KEPT}


def manager_problems(table: RequestTable, report: Report) -> str:
    """Describe why the managers are not healthy and settled, or return an empty string."""
    problems = [f"{manager.name} is unreachable" for manager in report.managers if not manager.reachable]
    planned = sum(report.planned.values())
    if len(report.managers) != planned:
        problems.append(f"the swarm has {counted(len(report.managers), 'manager')} instead of {planned}")
    for group in group_states(table.cluster, table.session):
        slot, _ = table.names.slot_or_pool(group.name)
        leaving = sum(
            count for state, count in group.instances.items() if state not in {IN_SERVICE, *RELEASED}
        )
        kept = len(kept_instances(report).intersection(group.ids))
        # A kept instance may be all that remains of a slot that was removed.
        is_removed = kept > 0 and group.desired == 0
        lacks_instance = IN_SERVICE not in group.instances and not is_removed
        if slot and (leaving > kept or lacks_instance):
            problems.append(f"{slot} is being replaced")
    return "; ".join(problems)
