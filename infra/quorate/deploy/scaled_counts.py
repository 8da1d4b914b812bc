"""Keep scaled counts and restarts apart from a stack's releases."""

from __future__ import annotations

import re

from quorate.deploy.probe_terms import with_terms
from quorate.deploy.stack_specs import with_force_update
from quorate.swarm.state.held_services import is_held
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import container_settings

LABEL_FILE_COUNT = "quorate-file-replicas"
"""The Compose file's count, on a service that is scaled to another. Stewards validate only `quorate.*`."""


def file_count(spec: Raw) -> int | None:
    """Return the count that a service was deployed with, or None if it is not replicated."""
    service = SwarmService(id="", version=0, spec=spec)
    text = service.labels.get(LABEL_FILE_COUNT, "")
    if service.replicas is not None and re.fullmatch("[0-9]{1,9}", text):
        return int(text)
    return service.replicas


def with_scaled_count(spec: Raw, count: int | None) -> Raw:
    """Return the spec with this count, remembering the file's. None changes nothing."""
    if count is None:
        return spec
    labels = {**(spec.get("Labels") or {}), LABEL_FILE_COUNT: str(file_count(spec))}
    if count == file_count(spec):
        del labels[LABEL_FILE_COUNT]
    return {**spec, "Labels": labels, "Mode": {"Replicated": {"Replicas": count}}}


def keep_scaled_count(wanted: Raw, live: Raw) -> Raw:
    """Give the spec from a file or a revision the scaled count of `live`, unless the file's count differs."""
    scaled = any(LABEL_FILE_COUNT in (spec.get("Labels") or {}) for spec in (wanted, live))
    if scaled and not is_held(live) and file_count(wanted) == file_count(live):
        return with_scaled_count(wanted, SwarmService(id="", version=0, spec=live).replicas)
    return wanted


def as_released(spec: Raw) -> Raw:
    """Return a spec for comparison, without a scaled count, the restart counter and the probe's terms."""
    spec = {"TaskTemplate": {}, **with_scaled_count(spec, file_count(spec))}
    return with_force_update(with_terms(spec, terms=None), counter=0)


def released_settings(template: Raw) -> object:
    """Return the settings that tell which release a task belongs to."""
    return container_settings(as_released({"TaskTemplate": template})["TaskTemplate"])
