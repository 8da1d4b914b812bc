"""Write a stack's objects and services as `docker stack deploy` does. Each function is safe to retry."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from http import HTTPStatus

from quorate.client.access.leader_calls import CONCURRENT_WRITE
from quorate.client.waiting import polls
from quorate.deploy.stack_specs import container_of, with_container, with_references
from quorate.errors import Failed
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.pending_tasks import remove_pending_tasks, restoring_count
from quorate.swarm.docker.stack_client import PORT_IN_USE, StackEngine
from quorate.swarm.state.services import HALTED, Raw, SwarmService
from quorate.swarm.state.stacks import by_path

PORT_RELEASE_SECONDS = 10.0
"""Swarm releases a port shortly after the update that removes it."""
_PORT_POLL_SECONDS = 0.25


def write_objects(engine: StackEngine, kind: str, specs: Mapping[str, Raw]) -> dict[str, str]:
    """Create missing objects and update the labels of configs and secrets. Return all IDs by name."""
    existing = engine.objects(kind)
    ids = {name: str(raw.get("ID") or raw["Id"]) for name, raw in existing.items()}
    for name, spec in specs.items():
        if name not in existing:
            ids[name] = engine.create_object(kind, spec)
        elif kind != "network":
            engine.update_object(kind, existing[name], spec)
    return ids


def with_ids(spec: Raw, ids: Mapping[str, Mapping[str, str]]) -> Raw:
    """Resolve a service's config and secret references. `ids` is keyed by kind and name."""
    try:
        return with_references(spec, "ID", lambda kind, name: ids[kind][name])
    except KeyError as error:
        raise Failed(f"{error} was removed during the deployment. Create it and deploy again") from None


def write_service(
    engine: StackEngine,
    spec: Raw,
    login: str,
    *,
    skip_unchanged: bool,
    keeps_tasks: bool = False,
    known: SwarmService | None = None,
) -> list[str]:
    """Create or update a service, and return the engine's warnings. Any update runs a job again.

    `known` is a recent copy of the service. It saves a round trip, unless the engine rejects its version.
    """
    write = partial(_apply, engine, spec, login, skip_unchanged=skip_unchanged, keeps_tasks=keeps_tasks)
    if known is not None:
        try:
            return write(known)
        except EngineRefused as refusal:
            if CONCURRENT_WRITE not in refusal.said and refusal.status != HTTPStatus.NOT_FOUND:
                raise
    return write(engine.service(spec["Name"]))


def _apply(
    engine: StackEngine,
    spec: Raw,
    login: str,
    service: SwarmService | None,
    *,
    skip_unchanged: bool,
    keeps_tasks: bool,
) -> list[str]:
    if service is not None:
        spec = in_live_order(spec, service.spec)
        stopped = service.update in HALTED or service.update.startswith("rollback")
        if skip_unchanged and not stopped and by_path(service.spec) == by_path(spec):
            return []
        # Swarm itself replaces pending tasks if their placement changes.
        old_placement = service.spec["TaskTemplate"].get("Placement") or {}
        new_placement = spec["TaskTemplate"].get("Placement") or {}
        if keeps_tasks and by_path(old_placement) == by_path(new_placement):
            with restoring_count(engine, service):
                return _write(engine, remove_pending_tasks(engine, service), spec, login)
    return _write(engine, service, spec, login)


def _write(engine: StackEngine, service: SwarmService | None, spec: Raw, login: str) -> list[str]:
    for _ in polls(_PORT_POLL_SECONDS, PORT_RELEASE_SECONDS):
        try:
            return engine.write_service(service, spec, login)
        except EngineRefused as error:
            if PORT_IN_USE not in error.said:
                raise
            refusal = error
    raise refusal


def in_live_order(spec: Raw, live: Raw) -> Raw:
    """Keep the order of unchanged references, so that Swarm does not replace the tasks.

    The CLI lists the targets of a config or secret in random order if it is mounted more than once.
    """
    for key in ("Configs", "Secrets"):
        new = container_of(spec).get(key) or []
        old = container_of(live).get(key) or []
        if new and len(new) == len(old) and all(reference in old for reference in new):
            spec = with_container(spec, {key: old})
    return spec
