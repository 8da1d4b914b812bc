"""The spec of a service that a swarm restore keeps stopped, because its data is outdated or absent.

Nothing undoes a hold. The next release replaces the whole spec, and with it the label.
"""

from __future__ import annotations

from quorate.contract.labels import (
    LABEL_APP_PREFIX,
    LABEL_JOB_SCHEDULE,
    LABEL_REDUCED,
    LABEL_SCALE,
    LABEL_STOPPED,
)
from quorate.suggestions import Target, command_line
from quorate.swarm.state.job_runs import template_spec
from quorate.swarm.state.services import Raw, SwarmService, constraints_of
from quorate.swarm.state.stacks import LABEL_STACK
from quorate.swarm.state.start_first import restored_spec

LABEL_HELD = "quorate-held"
"""Older leaders report every label with the prefix `quorate.` that they do not know."""
_NO_NODE = f"node.id=={LABEL_HELD}"
_STARTING_LABELS = (LABEL_JOB_SCHEDULE, LABEL_SCALE, LABEL_REDUCED, LABEL_STOPPED)
"""The labels for which a steward of any release would start tasks."""


def is_held(spec: Raw) -> bool:
    return LABEL_HELD in (spec.get("Labels") or {})


def held_reason(spec: Raw) -> str:
    return (
        "a swarm restore has held it, because its data may be outdated or on a skipped worker. "
        f"See `quorate docs backup held-services`, and run `{release_command(spec)}`"
    )


def release_command(spec: Raw, replicas: int | None = None) -> str:
    """Return the command that ends a hold. Only a service without a stack needs `replicas`."""
    labels = spec.get("Labels") or {}
    stack = labels.get(LABEL_STACK, "")
    if (owner := labels.get(f"{LABEL_APP_PREFIX}project")) is not None:
        project, _, environment = owner.rpartition("/")
        is_environment = project and stack.endswith(f"-{environment}")
        return Target(env=environment if is_environment else None).command_line("deploy")
    if stack:
        return command_line("cluster deploy", stack, "FILE")
    count = f" --replicas {replicas}" if replicas else ""
    return f"docker service update --label-rm {LABEL_HELD}{count} {spec['Name']}"


def held_spec(service: SwarmService) -> Raw:
    """Return a spec for which neither Swarm nor the steward starts a task."""
    spec = restored_spec(service) if service.touched else dict(service.spec)
    labels = spec.get("Labels") or {}
    spec["Labels"] = {key: value for key, value in labels.items() if not key.startswith(_STARTING_LABELS)}
    spec["Labels"][LABEL_HELD] = "true"
    if service.is_global:
        template = spec["TaskTemplate"]
        constraints = list(dict.fromkeys([*constraints_of(spec), _NO_NODE]))
        placement = {**(template.get("Placement") or {}), "Constraints": constraints}
        spec["TaskTemplate"] = {**template, "Placement": placement}
    elif service.is_job:
        spec["Mode"] = template_spec(service)["Mode"]
    else:
        spec["Mode"] = {"Replicated": {"Replicas": 0}}
    return spec
