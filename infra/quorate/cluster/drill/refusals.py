"""Decide whether a drill is safe. This module performs no I/O."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import suppress
from enum import StrEnum

from quorate.client.follow_request import RequestFailed
from quorate.cluster.drill.data_risks import data_risks
from quorate.cluster.drill.survey import Survey
from quorate.contract.codec import without_control_characters
from quorate.contract.drills import Drill
from quorate.contract.inventory import read_inventory
from quorate.contract.labels import LABEL_DISPOSABLE, LABEL_DRAIN_UNTIL, LABEL_REPLICATED, LABEL_UNNEEDED
from quorate.contract.plan import Plan
from quorate.errors import Unknown
from quorate.layout.losses import Loss, zone_loss
from quorate.suggestions import suggest
from quorate.swarm.rules.refusals import list_obstacles
from quorate.swarm.state.service_state import service_state
from quorate.swarm.state.services import UPDATING
from quorate.timestamps import format_timestamp

MAX_NODES = 50  # The command keeps a session open to each, so that it can still cancel the cut.
_MAX_SHOWN_SECONDS = 3600  # how far ahead a message places the end of another drill
_MAX_LISTED = 10


class DrillCode(StrEnum):
    """Why a drill did not take place. Programs compare these; the accompanying text may change."""

    QUORUM = "quorum-at-risk"
    ZONE_SIZE = "zone-size"
    UNHEALTHY = "unhealthy"
    BUSY = "busy"
    OLD_AGENT = "old-agent"
    DATA_UNKNOWN = "data-unknown"
    LOCAL_DATA = "local-data"
    URL = "url-failed"
    NOT_CONFIRMED = "not-confirmed"
    CHANGED = "cluster-changed"
    NOT_CUT = "not-cut"


def require_quorum(plan: Plan, zone: str) -> Loss:
    """Return the zone's outage. Raises RequestFailed if the other zones' managers are not a majority."""
    spread: dict[str, int] = dict(Counter(slot.zone for slot in plan.slots))
    loss = zone_loss(spread, zone)
    if not loss.keeps_quorum:
        raise RequestFailed(
            f"zone {zone} has {spread[zone]} of the {len(plan.slots)} managers, so the cluster would lose "
            "quorum. Choose another zone, or set `survive: zone`",
            DrillCode.QUORUM,
        )
    return loss


def require_safe(survey: Survey, own_drill: str = "") -> None:
    """Raise RequestFailed with the first kind of obstacle. `own_drill` is the ID of the caller's record."""
    status = f"Check {suggest('cluster status')}, and try again"
    checks: tuple[tuple[DrillCode, Callable[[Survey], Iterator[str]], str, str], ...] = (
        (DrillCode.BUSY, lambda it: _other_drill(it, own_drill), "the cluster is busy", "Try again later"),
        (DrillCode.UNHEALTHY, _node_problems, "the cluster is not healthy", status),
        (DrillCode.BUSY, _work_in_progress, "the cluster is busy", "Try again when that has finished"),
        (DrillCode.UNHEALTHY, _service_problems, "the cluster is not healthy", status),
        (DrillCode.ZONE_SIZE, _wrong_size, f"a drill cuts off 1 to {MAX_NODES} nodes", "Choose another zone"),
        (
            DrillCode.OLD_AGENT,
            _silent_managers,
            "a manager could react to the drill by replacing nodes",
            "Check that quorate-sampler runs on that manager",
        ),
        (
            DrillCode.DATA_UNKNOWN,
            _unknown_data,
            "the zone's local data is unknown",
            "Check quorate-sampler on those nodes, or roll them to a current image",
        ),
        (
            DrillCode.LOCAL_DATA,
            data_risks,
            "a drill would separate tasks from their data",
            f"Use a durable volume, or a named volume with `pinVolumes`, or label the service "
            f"{LABEL_DISPOSABLE} or {LABEL_REPLICATED}",
        ),
    )
    for code, find, summary, remedy in checks:
        if obstacles := list(find(survey)):
            shown = [without_control_characters(obstacle) for obstacle in obstacles[:_MAX_LISTED]]
            if len(obstacles) > _MAX_LISTED:
                shown.append(f"and {len(obstacles) - _MAX_LISTED} more")
            listed = list_obstacles(summary, *shown)
            separator = "\n" if "\n" in listed else ". "
            raise RequestFailed(listed + separator + remedy, code)


def describe_other_drill(record: str | None, now: float, own_drill: str) -> str:
    """Describe the drill in this record, or return an empty string if it has expired or is the caller's."""
    if record is None:
        return ""
    try:
        drill = Drill.from_json(record)
    except Unknown:
        return "the swarm has an unreadable drill record, which a current leader removes within 13 minutes"
    if drill.id == own_drill or drill.until <= now:
        return ""
    end = format_timestamp(min(drill.until, now + _MAX_SHOWN_SECONDS))
    return f"a drill of zone {drill.zone} by {drill.by} is in progress until {end}"


def _other_drill(survey: Survey, own_drill: str) -> Iterator[str]:
    if description := describe_other_drill(survey.drill, survey.now, own_drill):
        yield description


def _node_problems(survey: Survey) -> Iterator[str]:
    report = survey.report
    members = [node for node in survey.nodes if node.member]
    for node in survey.nodes:
        if not node.ready:
            yield f"node {node.hostname_or_id} is {node.state}"
        elif node.member and (node.role_changing or not node.reachable):
            yield f"manager {node.hostname_or_id} is not reachable"
    # The leader also probes whether each manager can vote.
    yield from (f"manager {manager.name} cannot vote" for manager in report.managers if not manager.reachable)
    if sorted(manager.zone for manager in report.managers) != sorted(slot.zone for slot in survey.plan.slots):
        yield "the managers do not match the planned layout"
    elif len(members) != len(survey.plan.slots):
        yield f"it has {len(members)} managers, expected {len(survey.plan.slots)}"
    if report.writable is False:  # None means unknown.
        yield "the swarm cannot commit a write"
    yield from (f"the leader reports an error: {problem}" for problem in report.troubles)
    joined = {node.instance for node in survey.nodes}
    for group in survey.groups:
        if not group.full or not joined.issuperset(group.ids):
            yield f"group {group.name} is launching or terminating an instance, or one has not joined"


def _work_in_progress(survey: Survey) -> Iterator[str]:
    yield from (f"{operation} is in progress" for operation in survey.operations)
    for node in survey.nodes:
        draining = LABEL_DRAIN_UNTIL in node.labels and node.availability != "drain"
        if draining or LABEL_UNNEEDED in node.labels:
            yield f"node {node.hostname_or_id} is being drained"
    for service in survey.services:
        runs_once = service.is_job or service.restart_condition == "none"
        if service.touched or service.update in UPDATING:
            yield f"service {service.name} is being updated"
        elif runs_once and any(task.node in survey.cut_nodes for task in survey.tasks_of(service)):
            yield f"{service.name} has a task in the zone that is meant to run only once"


def _service_problems(survey: Survey) -> Iterator[str]:
    for service in survey.services:
        state = service_state(service, survey.tasks, survey.now)
        if not (state.healthy or service.is_job or service.restart_condition == "none"):
            yield f"service {service.name} is {state.phase}"
    for instance, reason in survey.report.awaited.items():
        yield f"{survey.name_of(instance)} is not a healthy target: {reason}"


def _wrong_size(survey: Survey) -> Iterator[str]:
    if not 0 < len(survey.cut_nodes) <= MAX_NODES:
        yield f"zone {survey.zone} has {len(survey.cut_nodes)}"


def _silent_managers(survey: Survey) -> Iterator[str]:
    """Any manager can become the leader, and a follower's agent is visible only through its sampler."""
    managers = [node for node in survey.nodes if node.member]
    for node in managers:
        if not _is_valid(survey.inventories.get(node.address, "")):
            yield f"the agent's version on {node.hostname_or_id} is unknown"


def _unknown_data(survey: Survey) -> Iterator[str]:
    for node in survey.cut_nodes.values():
        if not _is_valid(survey.inventories.get(node.address, "")):
            yield f"{node.hostname_or_id} did not list its volumes"


def _is_valid(inventory: str) -> bool:
    with suppress(ValueError):
        read_inventory(inventory)
        return True
    return False
