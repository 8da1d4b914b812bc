"""List each node's engine, agent and image state for `quorate cluster status --json`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from quorate.cluster.pools.group_states import GroupState
    from quorate.contract.reports import Report


@dataclass(frozen=True)
class NodeVersions:
    """`group` is the slot or pool. For `agent`, see `ReportedVersions`. `outdated` is None if unknown."""

    instance: str
    role: str
    group: str
    engine: str
    agent: str | None
    outdated: bool | None


def node_versions(
    report: Report | None,
    groups: Sequence[GroupState],
    outdated_managers: Sequence[str] | None,
    outdated_workers: Mapping[str, Sequence[str]] | None,
) -> list[NodeVersions]:
    """Return the reported nodes, managers first."""
    if report is None:
        return []
    places = {instance: ("worker", pool.name) for pool in report.pools for instance in pool.nodes}
    places |= {manager.instance: ("manager", manager.slot) for manager in report.managers}
    outdated = {
        *(outdated_managers or ()),
        *(instance for ids in (outdated_workers or {}).values() for instance in ids),
    }
    checked = {"manager": outdated_managers is not None, "worker": outdated_workers is not None}
    # The images of terminating instances are not compared.
    unsettled = {instance for group in groups if not group.full for instance in group.ids}
    nodes = []
    for versions in report.versions:
        for instance in places.keys() & versions.instances:
            role, group = places[instance]
            image = instance in outdated or (False if checked[role] and instance not in unsettled else None)
            nodes.append(NodeVersions(instance, role, group, versions.engine, versions.agent, image))
    return sorted(nodes, key=lambda node: (node.role, node.group, node.instance))
