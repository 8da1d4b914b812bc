"""The temporary change that makes Swarm start a new updater. This module performs no I/O.

Swarm keeps its updater if a write leaves the spec as it is (`Supervisor.Update` in SwarmKit's updater.go), so
the write adds a label. It also replaces the spec that Swarm would roll back to. The failure action `rollback`
is therefore suspended, and the label stores it.
"""

from __future__ import annotations

from quorate.swarm.state.services import Raw, SwarmService

LABEL_RESUMED = "quorate.resumed"
"""Set on a service while a command resumes its update: `VERSION/FAILURE_ACTION`."""


def failure_action(spec: Raw) -> str:
    """Return the service's own failure action, even while it is suspended."""
    stored = (spec.get("Labels") or {}).get(LABEL_RESUMED, "").partition("/")[2]
    if stored == "rollback":
        return "rollback"
    return str((spec.get("UpdateConfig") or {}).get("FailureAction", ""))


def with_new_updater(service: SwarmService) -> Raw:
    """Return a spec that differs from the service's, but not for any task."""
    action = failure_action(service.spec)
    spec = {**service.spec, "Labels": {**service.labels, LABEL_RESUMED: f"{service.version}/{action}"}}
    return _with_failure_action(spec, "pause") if action == "rollback" else spec


def without_resumption(spec: Raw) -> Raw:
    """Undo `with_new_updater`."""
    labels = spec.get("Labels") or {}
    if LABEL_RESUMED not in labels:
        return spec
    own = {**spec, "Labels": {key: value for key, value in labels.items() if key != LABEL_RESUMED}}
    return _with_failure_action(own, "rollback") if failure_action(spec) == "rollback" else own


def _with_failure_action(spec: Raw, action: str) -> Raw:
    return {**spec, "UpdateConfig": {**(spec.get("UpdateConfig") or {}), "FailureAction": action}}
