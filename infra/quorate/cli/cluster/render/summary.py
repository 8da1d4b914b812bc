"""Format the summary of a cluster's status. Its length does not depend on the cluster's size."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from textwrap import wrap
from typing import TYPE_CHECKING

from quorate.cli import output
from quorate.cli.cluster.render.backups import backup_lines
from quorate.cli.cluster.render.phrases import rough_duration, some
from quorate.cli.command import WIDTH, printable
from quorate.cli.planner.render.formatting import count
from quorate.contract.cluster_names import ClusterNames
from quorate.plurals import counted
from quorate.suggestions import suggest

if TYPE_CHECKING:
    from quorate.cli.cluster.render.cluster_state import ClusterState

_LABEL_WIDTH = 10
_MAX_ZONES = 6
_MAX_POOLS = 4


def summary_lines(state: ClusterState) -> Iterator[str]:
    """Yield the labelled sections. A section that has nothing to show is omitted."""
    sections = {
        "Managers": _managers(state),
        "Pools": _pools(state),
        "Versions": _versions(state),
        "Services": _services(state),
        "Databases": [
            f"{database.name}: {state.with_zone_ids(str(database))}" for database in state.databases
        ],
        "One zone": _zonal_data(state),
        "Backups": list(backup_lines(state.backup, state.backup_unknown, state.now, rough_duration)),
        "Alarms": _alarms(state),
    }
    for label, lines in sections.items():
        for number, line in enumerate(lines):
            yield f"{'' if number else label:<{_LABEL_WIDTH}}{printable(line)}"


def _zonal_data(state: ClusterState) -> list[str]:
    if state.data_unknown:
        return [f"unknown: {state.data_unknown}"]
    has_zones = state.report is not None and len(state.report.planned) > 1
    return [some(state.zonal_data, 3)] if has_zones and state.zonal_data else []


def _managers(state: ClusterState) -> list[str]:
    if (report := state.report) is None:
        return []
    stopped = {voter.name: voter.state for voter in state.voters.stopped}
    zones: dict[str, list[tuple[str, str]]] = defaultdict(list, {zone: [] for zone in report.planned})
    for manager in report.managers:
        if manager.name not in state.voters.replaced:
            mark = "" if manager.reachable else "unreachable"
            if manager.name == report.leader:
                mark = "leader"
            zones[manager.zone or "no zone"].append((stopped.get(manager.name, mark), manager.name))
    rows = []
    for zone, managers in sorted(zones.items()):
        marked_first = sorted(managers, key=lambda manager: (not manager[0], manager[1]))
        rows.append(
            (zone, some([f"{name} ({mark})" if mark else name for mark, name in marked_first], 2) or "none")
        )
    return _limited(rows, _MAX_ZONES, "zone")


def _pools(state: ClusterState) -> list[str]:
    if (report := state.report) is None:
        return []
    names = ClusterNames(state.cluster)
    groups = {pool: group for group in state.groups if (pool := names.slot_or_pool(group.name)[1])}
    reported = {pool.name: pool.nodes for pool in report.pools}
    scaled = {pool.name: pool for pool in state.present_scaling.pools} if state.present_scaling else {}
    rows = []
    for pool in groups.keys() | reported.keys():
        nodes = reported.get(pool, {})
        group = groups.get(pool)
        schedulable = sum(nodes.values())
        total = max(len(nodes), group.desired if group else 0)
        details = [f"{schedulable} of {count(total, 'node')} schedulable" if total else "no nodes"]
        details += (
            [f"autoscaled from {scaled[pool].minimum} to {scaled[pool].maximum}"] if pool in scaled else []
        )
        details += [f"{group.warm} warm"] if group and group.warm else []
        rows.append((schedulable == total, pool or "no pool", ", ".join(details)))
    return _limited([row[1:] for row in sorted(rows)], _MAX_POOLS, "pool") or ["none"]


def _limited(rows: Sequence[Sequence[str]], limit: int, noun: str) -> list[str]:
    if len(rows) <= limit:
        return output.table(rows)
    return [
        *output.table(rows[: limit - 1]),
        f"and {len(rows) - limit + 1} more {noun}s; see {suggest('cluster nodes')}",
    ]


def _versions(state: ClusterState) -> list[str]:
    versions = state.report.versions if state.report else ()
    engines = sorted({entry.engine for entry in versions if entry.engine})
    agents = sorted({entry.agent or "old" for entry in versions if entry.agent is not None})
    parts = [f"{name} {some(found, 2)}" for name, found in (("engine", engines), ("agent", agents)) if found]
    if oldest := max(state.images, key=lambda image: image.age_days, default=None):
        days = f"{'' if oldest.exact else 'at least '}{counted(oldest.age_days, 'day')}"
        subject = "oldest image" if len(state.images) > 1 else "image"
        age = f"{days} old" if oldest.exact or oldest.age_days else "of unknown age"
        parts.append(f"{subject} {age}")
    return ["; ".join(parts)] if parts else []


def _services(state: ClusterState) -> list[str]:
    if state.report is None:
        return []
    if (services := state.report.services) is None:
        return [f"not reported; run {suggest('cluster services')}"]
    line = ", ".join(f"{number} {phase}" for phase, number in services.states.items()) or "none"
    if services.stacks:
        noun = "stacks" if len(services.stacks) > 1 else "stack"
        line += f"; {noun} {some(services.stacks, 3)}"
    return wrap(line, WIDTH - _LABEL_WIDTH, break_long_words=False, break_on_hyphens=False)


def _alarms(state: ClusterState) -> list[str]:
    if state.alarms is None:
        return [f"unknown: {state.alarms_unknown}"] if state.alarms_unknown else []
    if not state.alarms:
        return ["none; see `quorate docs monitoring`"]
    firing = [alarm.name for alarm in state.alarms if alarm.firing]
    line = f"{len(firing) or 'none'} of {len(state.alarms)} firing"
    if firing:
        line += f": {some(firing, 3)}"
    without_data = sum(alarm.state == "INSUFFICIENT_DATA" for alarm in state.alarms)
    return [f"{line}; {without_data} without data" if without_data else line]
