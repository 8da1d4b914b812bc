"""Recognize the services whose update would have no effect. Any doubt leads to a write."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from quorate.operations.deploy.follow.convergence import has_converged
from quorate.operations.deploy.write.stack_writes import in_live_order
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
    return _settings(in_live_order(spec, live.spec), network_ids) == _settings(live.spec, network_ids)


def _settings(spec: Raw, network_ids: Mapping[str, str]) -> dict[str, Any]:
    networks = [
        {**network, "Target": network_ids.get(network["Target"], network["Target"])}
        for network in spec["TaskTemplate"].get("Networks") or ()
    ]
    return _ENGINE_DEFAULTS | by_path(spec) | {"TaskTemplate.Networks": networks}
