"""The spec of a service that `quorate stop` has stopped. This module performs no I/O.

The update that stops a service also stores its count, schedule and autoscaling in a label. An interrupted
client therefore loses nothing, and a steward of any release sees only a service without replicas.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Sequence

from quorate.contract.labels import LABEL_JOB_SCHEDULE, LABEL_SCALE
from quorate.suggestions import suggest
from quorate.swarm.state.job_runs import template_spec
from quorate.swarm.state.services import Raw, SwarmService, constraints_of

LABEL_PAUSED = "quorate-paused"
"""Older leaders report every label with the prefix `quorate.` that they do not know."""
_NO_NODE = f"node.id=={LABEL_PAUSED}"
_STARTING_LABELS = (LABEL_JOB_SCHEDULE, LABEL_SCALE)


def is_paused(spec: Raw) -> bool:
    return LABEL_PAUSED in (spec.get("Labels") or {})


def any_paused(services: Iterable[SwarmService]) -> bool:
    """Return whether the stack of these services is stopped, if only in part after an interruption."""
    return any(is_paused(service.spec) for service in services if not service.run_of)


def paused_spec(spec: Raw) -> Raw:
    """Return a spec for which neither Swarm nor the steward starts a task. Idempotent."""
    service = SwarmService(id="", version=0, spec=resumed_spec(spec))
    starting = {key: value for key, value in service.labels.items() if key.startswith(_STARTING_LABELS)}
    labels = {key: value for key, value in service.labels.items() if key not in starting}
    mode = service.spec.get("Mode")
    if service.is_global:
        spec = _with_constraints(service.spec, [*constraints_of(service.spec), _NO_NODE])
    elif service.is_job:
        spec = template_spec(service)
    else:
        mode = {"Replicated": {"Replicas": 1 if service.replicas is None else service.replicas}}
        spec = {**service.spec, "Mode": {"Replicated": {"Replicas": 0}}}
    record = json.dumps({"mode": mode, "labels": starting}, sort_keys=True, separators=(",", ":"))
    return {**spec, "Labels": {**labels, LABEL_PAUSED: record}}


def resumed_spec(spec: Raw) -> Raw:
    """Undo `paused_spec`. A count that another client has set since then stays."""
    if not is_paused(spec):
        return spec
    labels = dict(spec["Labels"])
    mode, starting = _read_record(labels.pop(LABEL_PAUSED))
    spec = {**spec, "Labels": {**starting, **labels}}
    if _NO_NODE in constraints_of(spec):
        spec = _with_constraints(spec, [other for other in constraints_of(spec) if other != _NO_NODE])
    if mode and not SwarmService(id="", version=0, spec=spec).replicas:
        spec = {**spec, "Mode": mode}
    return spec


def _read_record(text: str) -> tuple[Raw, Raw]:
    """Return the mode and the labels. Both are empty if a user has damaged the record."""
    try:
        record = json.loads(text)
    except (ValueError, RecursionError):
        return {}, {}
    match record:
        case {"mode": dict(mode), "labels": dict(labels)}:
            return mode, labels
    return {}, {}


def _with_constraints(spec: Raw, constraints: Sequence[str]) -> Raw:
    template = spec["TaskTemplate"]
    placement = {**(template.get("Placement") or {}), "Constraints": list(constraints)}
    if not constraints:
        del placement["Constraints"]
    return {**spec, "TaskTemplate": {**template, "Placement": placement}}


def paused_reason() -> str:
    return f"the application is stopped. Run {suggest('start')}"
