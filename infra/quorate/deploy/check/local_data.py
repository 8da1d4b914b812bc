"""Find the data that would exist on one node's disk only, although the files do not say so."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.labels import LABEL_DISPOSABLE, LABEL_PINNED, LABEL_POOL, LABEL_REPLICATED, LABEL_ROLE
from quorate.contract.plan import Plan
from quorate.deploy.check.context import Context
from quorate.deploy.findings import Finding
from quorate.placement.filters import suits
from quorate.placement.inputs import NodeInfo
from quorate.swarm.rules.local_data import why_not_pinnable
from quorate.swarm.state.followed_pins import followed_pin
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.pins import ONE_NODE, pin_of
from quorate.swarm.state.services import SwarmService, constraints_of
from quorate.swarm.state.volume_marks import (
    MountClass,
    has_mark,
    invalid_marks,
    marked_class,
    matches,
    written_name,
)
from quorate.swarm.state.volumes import local_mounts

CONSTRAIN_IT = "constrain it to one node by its `node.hostname`"
_NOT_IN_PATTERN = re.compile(r"\{\{.*?\}\}|[,\[]")
"""A placeholder such as {{.Task.Slot}}, or a character that has a meaning in a mark."""


def check_local_data(context: Context) -> Iterator[Finding]:
    """Yield a hazard for each service with such data, and one for each invalid mark."""
    specs = {name: raw["Spec"] for name, raw in context.live.items()} | dict(context.specs.services)
    pinned_mounts = {mount.name for spec in specs.values() if pin_of(spec) for mount in local_mounts(spec)}
    for service in context.services:
        for message in invalid_marks(service.labels):
            yield Finding("invalid-label", service.name, f"{service.name}: {message}")
        # The pinned service that a job follows has to mark their common mounts.
        skipped = pinned_mounts if any(followed_pin(service.spec)) else set()
        pools = _possible_pools(service, context.now.nodes, context.facts.plan)
        mounts = [
            mount
            for mount in local_mounts(service.spec)
            if mount.name not in skipped and _is_only_copy(mount, service, pools, context.facts.plan)
        ]
        yield from _findings(service, mounts, why_it_moves(service, pins_volumes=context.pins_volumes))


def _possible_pools(service: SwarmService, nodes: Sequence[NodeInfo], plan: Plan | None) -> set[str]:
    """Include the pools that are drained or empty now. A manager that takes tasks adds an empty string."""
    candidates = [
        replace(node, ready=True, active=True)
        for node in nodes
        if node.active or node.role == "worker" or (plan and plan.managers_schedulable)
    ]
    demands = read_service({"ID": service.name, "Spec": service.spec})
    present = {node.labels.get(LABEL_POOL) for node in nodes}
    for pool in plan.pools if plan else ():
        if pool.name not in present:
            labels = {**pool.labels, LABEL_ROLE: "worker", LABEL_POOL: pool.name}
            candidates.append(NodeInfo(id="", labels=labels))
    return {node.labels.get(LABEL_POOL, "") for node in candidates if suits(node, demands)}


def _is_only_copy(mount: LocalMount, service: SwarmService, pools: set[str], plan: Plan | None) -> bool:
    """Return whether the service writes data that neither its marks nor those of its pools cover."""
    kind = marked_class(mount, service.spec)
    is_written = bool(mount.services)
    if not is_written or kind is MountClass.DISPOSABLE:
        return False
    has_replicas = service.replicas != 1
    if kind is MountClass.REPLICATED:
        return not has_replicas
    covering_pools = {
        pool.pool
        for pool in (plan.pool_volumes if plan else ())
        if matches(mount.name, pool.disposable) or (has_replicas and matches(mount.name, pool.replicated))
    }
    return not (pools and pools <= covering_pools)


def why_it_moves(service: SwarmService, *, pins_volumes: bool | None) -> str:
    """Return why a task can start away from its data, or an empty string."""
    has_task_per_node = service.replicas is None and "ReplicatedJob" not in (service.spec.get("Mode") or {})
    if has_task_per_node or any(map(ONE_NODE.match, constraints_of(service.spec))):
        return ""
    if pins_volumes is None:
        return "the cluster's `pinVolumes` cannot be read, and may be off"
    if not pins_volumes:
        return "the cluster's `pinVolumes` is off"
    return why_not_pinnable(service)


def _findings(service: SwarmService, mounts: Sequence[LocalMount], reason_to_move: str) -> Iterator[Finding]:
    name = service.name
    anonymous = [mount for mount in mounts if mount.kind is MountKind.ANONYMOUS]
    named = [mount for mount in mounts if mount not in anonymous]
    has_valid_marks = not invalid_marks(service.labels)
    pinned = [mount for mount in named if has_valid_marks and has_mark(mount, service.spec, LABEL_PINNED)]
    unmarked = [mount for mount in named if mount not in pinned]
    if anonymous:
        cause = f"{name} stores data that is deleted with each task ({', '.join(map(str, anonymous))})"
        remedy = (
            f"Name the volume, and list it in {LABEL_PINNED}. If it is not data, set "
            f"{_label(LABEL_DISPOSABLE, anonymous, service)} under `deploy.labels`"
        )
        yield Finding("local-data", name, cause, remedy)
    at_risk = named if reason_to_move else unmarked
    if not at_risk:
        return
    cause = (
        f"{name} stores data on one disk only ({', '.join(map(str, at_risk))}), which is lost if the "
        "instance fails"
    )
    if any(marked_class(mount, service.spec) is MountClass.REPLICATED for mount in at_risk):
        cause += ". It is marked as replicated, but has only one replica"
    steps = []
    if reason_to_move:
        cause += f". It can start on a node without that data, because {reason_to_move}"
        steps.append(CONSTRAIN_IT)
    if unmarked:
        steps.append(f"set {_label(LABEL_PINNED, unmarked, service)} under `deploy.labels`")
    remedy = (
        f"To accept one disk, {' and '.join(steps)}. Otherwise, use a durable volume or shared storage, or "
        f"mark it with {LABEL_DISPOSABLE} or {LABEL_REPLICATED} instead. See `quorate docs storage`"
    )
    yield Finding("local-data", name, cause, remedy)


def _label(key: str, mounts: Sequence[LocalMount], service: SwarmService) -> str:
    """Return the label that also covers these mounts, as YAML."""
    present = service.labels.get(key, "false")
    patterns = [] if present.strip().lower() == "false" or invalid_marks({key: present}) else [present]
    patterns += (_NOT_IN_PATTERN.sub("*", written_name(mount, service.spec)) for mount in mounts)
    return f'`{key}: "{",".join(patterns)}"`'
