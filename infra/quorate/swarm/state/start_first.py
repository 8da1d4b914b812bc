"""Build service specs that move tasks without downtime.

A move is a start-first update that only adds constraints to exclude the source nodes. Swarm starts each
replacement before stopping the old task, and does not restart tasks on other nodes (`IsTaskDirty` in
SwarmKit's orchestrator/task.go). A rebalance temporarily adds one replica. A label stores the original update
settings and replica count until they are restored.
"""

from __future__ import annotations

import json
import math
from collections.abc import Sequence
from copy import deepcopy
from enum import StrEnum
from typing import Any

from quorate.contract.labels import LABEL_MOVING
from quorate.swarm.state.drain_labels import parallelism
from quorate.swarm.state.services import (
    START_FIRST,
    STOP_FIRST,
    Raw,
    SwarmService,
    constraint_against,
    constraints_of,
    move_record,
    replacement_order,
)

MONITOR_NANOSECONDS = 5_000_000_000  # Swarm's own default
NO_PLATFORM = {"OS": "quorate-none"}


class MoveMode(StrEnum):
    START_FIRST = ""
    STOP_FIRST = "stop-first"
    """Stop all tasks on the nodes, as a drain would. Unlike a drain, an update ignores the restart policy."""
    ABORT = "abort"
    """Discard the replacement tasks that are stuck on the nodes, and keep the tasks they were to replace.

    Of two tasks in a slot Swarm keeps any one that matches the spec, so just restoring the spec could stop
    the healthy one. Other tasks on the nodes keep running: their replacements require a platform that no
    node has, and disappear when the spec is restored.
    """


def moved_spec(
    service: SwarmService,
    nodes: Sequence[str],
    tasks_there: int,
    *,
    at_once: bool = False,
    mode: str = MoveMode.START_FIRST,
) -> dict[str, Any]:
    """Return the spec that moves the service's `tasks_there` tasks off `nodes`.

    Unless a service label sets the parallelism, each batch is a quarter of those tasks or a quarter of all
    replicas, whichever is larger. `at_once` moves them in one batch. If the leader fails, Swarm stops the old
    tasks of the current batch.

    The update pauses at the first failed task, leaving the old tasks running. With `continue`, Swarm would
    replace every healthy task, and its rollback can stop healthy ones (moby#43081).
    """
    spec = deepcopy(dict(service.spec))
    own = _own_update(service)
    new = dict(own or {})
    parallel = parallelism(service.labels)
    if mode != MoveMode.START_FIRST or (at_once and parallel is None):
        # Not 0 (unlimited), which a user's update during the move would apply to the whole service.
        new["Parallelism"] = max(tasks_there, 1)
    elif parallel is not None:
        new["Parallelism"] = parallel
    elif own is None or own.get("Parallelism", 1) != 0:
        shares = math.ceil(tasks_there / 4), (service.replicas or 0) // 4
        new["Parallelism"] = max((own or {}).get("Parallelism", 1), *shares)
    orders: dict[str, str] = {MoveMode.STOP_FIRST: STOP_FIRST, MoveMode.ABORT: START_FIRST}
    new["Order"] = orders.get(mode) or replacement_order(service)
    new["FailureAction"] = "pause"
    new["MaxFailureRatio"] = 0
    new["Monitor"] = max(new.get("Monitor", 0), MONITOR_NANOSECONDS)
    spec["UpdateConfig"] = new
    everywhere = [constraint for constraint in constraints_of(spec) if constraint not in _ours(service)]
    _set_constraints(spec, [*everywhere, *map(constraint_against, nodes)])
    record = _record(sorted(nodes), own, new, service.own_count)
    _restore_platforms(spec, service)
    if mode == MoveMode.ABORT:
        placement = spec["TaskTemplate"]["Placement"]
        record["platforms"] = placement.get("Platforms") or []
        placement["Platforms"] = [NO_PLATFORM]
    spec["Labels"] = {**service.labels, LABEL_MOVING: json.dumps(record, separators=(",", ":"))}
    return spec


def is_aborted(service: SwarmService) -> bool:
    """Return whether the service has the spec of `MoveMode.ABORT`, under which no new task can start."""
    return "platforms" in move_record(service)


def replacing_spec(service: SwarmService) -> dict[str, Any]:
    """Return the spec that replaces tasks start-first during a credential renewal."""
    spec = moved_spec(service, (), 0)
    record = json.loads(spec["Labels"][LABEL_MOVING]) | {"login": True}
    spec["Labels"][LABEL_MOVING] = json.dumps(record, separators=(",", ":"))
    return spec


def resized_spec(service: SwarmService, resources: Raw) -> dict[str, Any]:
    """Return the spec that applies new resources, with the same update settings as a move."""
    spec = moved_spec(service, (), 0)
    spec["TaskTemplate"]["Resources"] = deepcopy(dict(resources))
    former = service.resources if service.former_resources is None else service.former_resources
    record = json.loads(spec["Labels"][LABEL_MOVING]) | {"resources": former}
    spec["Labels"][LABEL_MOVING] = json.dumps(record, separators=(",", ":"))
    return spec


def widened_spec(service: SwarmService) -> dict[str, Any]:
    """Return the spec with one extra replica, which `restored_spec` removes."""
    spec = deepcopy(dict(service.spec))
    assert service.replicas is not None
    spec["Mode"] = {"Replicated": {"Replicas": service.replicas + 1}}
    record = _record([], _own_update(service), spec.get("UpdateConfig") or {}, service.replicas)
    spec["Labels"] = {**service.labels, LABEL_MOVING: json.dumps(record, separators=(",", ":"))}
    return spec


def restored_spec(service: SwarmService) -> dict[str, Any]:
    """Return the spec without Quorate's temporary changes. Applying it restarts no tasks.

    An extra replica is removed, unless another client has changed the count in the meantime.
    """
    spec = deepcopy(dict(service.spec))
    own = _own_update(service)
    if own is None:
        spec.pop("UpdateConfig", None)
    else:
        spec["UpdateConfig"] = own
    _set_constraints(
        spec, [constraint for constraint in constraints_of(spec) if constraint not in _ours(service)]
    )
    _restore_platforms(spec, service)
    if service.own_count is not None and service.replicas == service.own_count + 1:
        spec["Mode"] = {"Replicated": {"Replicas": service.own_count}}
    spec["Labels"] = {key: value for key, value in service.labels.items() if key != LABEL_MOVING}
    return spec


def _record(nodes: Sequence[str], own: Raw | None, applied: Raw, count: int | None) -> dict[str, Any]:
    """Return the label's content: the nodes to leave, the user's and our update settings, and the count."""
    return {"nodes": nodes, "update": own, "applied": applied, **({} if count is None else {"count": count})}


def _own_update(service: SwarmService) -> dict[str, Any] | None:
    """Return the user's update settings, including any that they changed while ours were in place."""
    current: dict[str, Any] | None = service.spec.get("UpdateConfig")
    if not service.touched or current is None:
        return current
    record = move_record(service)
    own: dict[str, Any] | None = record.get("update")
    if own and not all(isinstance(own.get(key, 0), int) for key in ("Parallelism", "Monitor")):
        return current
    # A label from an old backup may lack `applied`. The engine omits some zero values.
    applied = record.get("applied", current)
    changed = {key for key in {*current, *applied} if (current.get(key) or 0) != (applied.get(key) or 0)}
    if not changed:
        return own
    # Swarm updates one task at a time without settings, but all at once if they omit the parallelism.
    kept = {key: value for key, value in (own or {"Parallelism": 1}).items() if key not in changed}
    return kept | {key: value for key, value in current.items() if key in changed}


def _restore_platforms(spec: dict[str, Any], service: SwarmService) -> None:
    placement = spec["TaskTemplate"]["Placement"]
    if placement.get("Platforms") == [NO_PLATFORM]:
        del placement["Platforms"]
        if platforms := move_record(service).get("platforms"):
            placement["Platforms"] = platforms


def _ours(service: SwarmService) -> frozenset[str]:
    return frozenset(constraint_against(node) for node in move_record(service).get("nodes", ()))


def _set_constraints(spec: dict[str, Any], constraints: list[str]) -> None:
    template = dict(spec.get("TaskTemplate") or {})
    placement = dict(template.get("Placement") or {})
    placement.pop("Constraints", None)
    if constraints:
        placement["Constraints"] = constraints
    template["Placement"] = placement
    spec["TaskTemplate"] = template
