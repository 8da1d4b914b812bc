"""Recognize the services whose update would have no effect. Any doubt leads to a write."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from quorate.deploy.follow.convergence import has_converged, is_ready
from quorate.deploy.write.stack_writes import in_live_order
from quorate.swarm.state.service_state import RECOVERY_SECONDS, service_state
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import StackState, by_path

_ENGINE_DEFAULTS = {
    "Mode.Replicated.Replicas": 1,
    "EndpointSpec.Mode": "vip",
    "TaskTemplate.Runtime": "container",
    "TaskTemplate.ContainerSpec.Isolation": "default",
    "TaskTemplate.ContainerSpec.Privileges.NoNewPrivileges": False,
    "TaskTemplate.RestartPolicy.Condition": "any",
    "TaskTemplate.RestartPolicy.MaxAttempts": 0,
    "UpdateConfig.FailureAction": "pause",
    "UpdateConfig.Order": "stop-first",
    "RollbackConfig.FailureAction": "pause",
    "RollbackConfig.Order": "stop-first",
}
"""The values that the engine reports for settings that a request has omitted."""


def is_unchanged(spec: Raw, live: SwarmService, state: StackState, network_ids: Mapping[str, str]) -> bool:
    """Return whether a service already runs this spec. A write also reruns a job and resumes an update."""
    if live.is_job or live.update not in {"", "completed"}:
        return False
    # After a task has failed, a write resets the restart attempts and starts a full monitoring period.
    if not has_converged(replace(state, services=(live,))):
        return False
    return has_settings(live, spec, network_ids)


def is_steady(live: SwarmService, state: StackState, now: float) -> bool:
    """Return whether a service has all its tasks, and none has failed recently. `now` is the Unix time."""
    failures = (task for slot in service_state(live, state.tasks).slots for task in slot.failures)
    if live.is_job or live.update.startswith("rollback"):
        return False
    return is_ready(state, live) and all(now - task.changed > RECOVERY_SECONDS for task in failures)


def has_settings(live: SwarmService, spec: Raw, network_ids: Mapping[str, str]) -> bool:
    """Return whether this spec is the service's, whatever the state of its tasks."""
    return _settings(in_live_order(spec, live.spec), network_ids) == _settings(live.spec, network_ids)


def _settings(spec: Raw, network_ids: Mapping[str, str]) -> dict[str, Any]:
    networks = [
        {**network, "Target": network_ids.get(network["Target"], network["Target"])}
        for network in spec["TaskTemplate"].get("Networks") or ()
    ]
    return _ENGINE_DEFAULTS | by_path(spec) | {"TaskTemplate.Networks": networks}
