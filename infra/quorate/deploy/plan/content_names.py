"""Give each version of a config or secret its own name, because Swarm cannot change their content.

A config's suffix is a hash. A hash of a secret would allow offline guessing, so its suffix is random, and is
reused for as long as the engine confirms that the content is the same.
"""

from __future__ import annotations

import hashlib
import json
import secrets
from collections.abc import Iterable
from dataclasses import replace

from quorate.deploy.stack_specs import (
    FILE_KINDS,
    LABEL_SOURCE,
    Objects,
    StackSpecs,
    referenced,
    with_references,
)
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import LABEL_STACK

LABEL_VERSION_OF = "quorate.version-of"
SUFFIX_LENGTH = 12
_MAX_NAME_LENGTH = 64
PREFIX_LENGTH = _MAX_NAME_LENGTH - len("-") - SUFFIX_LENGTH


def with_content_names(
    engine: StackEngine, specs: StackSpecs, existing: Objects, *, only_sourced: bool = False
) -> StackSpecs:
    """Rename the configs and secrets, or only those from AWS. Their paths in containers do not change."""
    objects = dict(specs.objects)
    names = {}
    for kind in FILE_KINDS:
        versions = {}
        for name, spec in specs.objects[kind].items():
            if spec.get("Driver") or (only_sourced and LABEL_SOURCE not in spec["Labels"]):
                versions[name] = spec
                continue
            new = _name(engine, kind, spec, existing[kind].values())
            names[kind, name] = new
            versions[new] = {**spec, "Name": new, "Labels": {**spec["Labels"], LABEL_VERSION_OF: name}}
        objects[kind] = versions
    services = {
        service: with_references(spec, "Name", lambda kind, name: names.get((kind, name), name))
        for service, spec in specs.services.items()
    }
    return replace(specs, services=services, objects=objects)


def unused_versions(stack: str, existing: Objects, services: Iterable[Raw]) -> list[tuple[str, str]]:
    """Return the kind and name of the stack's versions that none of these service specs refers to."""
    specs = list(services)
    unused = []
    for kind in FILE_KINDS:
        used = {name for spec in specs for name in referenced(spec, kind)}
        for name, raw in existing[kind].items():
            labels = _labels(raw)
            if LABEL_VERSION_OF in labels and labels.get(LABEL_STACK) == stack and name not in used:
                unused.append((kind, name))
    return unused


def _name(engine: StackEngine, kind: str, spec: Raw, existing: Iterable[Raw]) -> str:
    prefix = spec["Name"][:PREFIX_LENGTH]
    if kind == "config":
        content = json.dumps([spec["Name"], spec.get("Data"), spec.get("Templating")])
        digest = hashlib.sha256(content.encode()).hexdigest()
        return f"{prefix}-{digest[:SUFFIX_LENGTH]}"
    for raw in sorted(existing, key=lambda raw: str(raw["CreatedAt"]), reverse=True):
        if (
            _labels(raw).get(LABEL_VERSION_OF) == spec["Name"]
            and raw["Spec"].get("Templating") == spec.get("Templating")
            and spec.get("Data")
            and engine.has_content(kind, raw, spec["Data"])
        ):
            return str(raw["Spec"]["Name"])
    return f"{prefix}-{secrets.token_hex(SUFFIX_LENGTH // 2)}"


def _labels(raw: Raw) -> Raw:
    return raw["Spec"].get("Labels") or {}
