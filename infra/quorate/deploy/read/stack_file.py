"""Parse the output of `docker stack config`, which is already validated and normalized."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from dataclasses import dataclass

import yaml

from quorate.deploy.read.compose_edits import HIDDEN_PREFIX
from quorate.deploy.stack_specs import Fingerprints
from quorate.placement.compose import read_service
from quorate.placement.inputs import Service
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import by_path

_Loader = getattr(yaml, "CBaseLoader", yaml.BaseLoader)


@dataclass(frozen=True)
class FileService:
    """A service in a stack file. `demands` uses its name in the swarm, such as `shop_web`."""

    demands: Service
    image: str
    fingerprints: Fingerprints
    labels: Mapping[str, str]


def read_stack_file(stack: str, printed: str) -> dict[str, FileService]:
    """Return the services by their names in the swarm."""
    document = _load(printed)
    return {
        f"{stack}_{name}": FileService(
            read_service(f"{stack}_{name}", raw),
            raw.get("image", ""),
            _fingerprints(raw, document),
            (raw.get("deploy") or {}).get("labels") or {},
        )
        for name, raw in (document.get("services") or {}).items()
    }


def _load(printed: str) -> Raw:
    # Load all values as strings. Docker prints YAML 1.2, where `=` and `<<` are strings; PyYAML reads 1.1.
    return dict(yaml.load(printed, Loader=_Loader))  # noqa: S506  this loader makes no objects


def _fingerprints(raw: Raw, document: Raw) -> dict[str, str]:
    """Return digests of a service's settings and of the resources that it references.

    Local paths are excluded because they differ between checkouts. The content of `env_file` is already
    merged into `environment`.
    """
    settings = {
        key: value for key, value in raw.items() if key != "env_file" and not key.startswith(HIDDEN_PREFIX)
    }
    for kind in ("configs", "secrets", "volumes", "networks"):
        references = raw.get(kind)
        if not references:
            continue
        names = [entry if isinstance(entry, str) else entry.get("source") for entry in references]
        section = document.get(kind) or {}
        definitions = [section.get(name) or {} for name in names]
        without_paths = [{**definition, "file": None} for definition in definitions]
        settings[kind] = [references, without_paths]
    return {path: fingerprint(value) for path, value in by_path(settings).items()}


def fingerprint(value: object) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:16]
