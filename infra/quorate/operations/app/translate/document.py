"""The order of the translation, and the top-level definitions."""

from __future__ import annotations

import os
from collections.abc import Iterator
from typing import Any

from quorate.operations.app.application import OVERLAY_FILE
from quorate.operations.app.draft import Draft
from quorate.operations.app.translate.mounts import private_file, translate_mounts
from quorate.operations.app.translate.services import add_aliases, translate_service
from quorate.operations.app.translate.sources import Sources, escaped, unescaped
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.read.unsupported_keys import REPLACEMENTS, SUPPORTED_KEYS
from quorate.operations.deploy.stack_specs import LABEL_SOURCE

_SECTIONS = ("services", "networks", "volumes", "configs", "secrets")


def translate(draft: Draft) -> list[Finding]:
    """Fill `draft.document`. A service that is built gets its image in a later step."""
    sources = Sources(draft.application)
    draft.document.clear()
    draft.document.update({section: _copy(draft.model.get(section) or {}) for section in _SECTIONS})
    findings = [*sources.invalid_decisions(), *_translate_files(draft, sources)]
    _scope_names(draft)
    for network in draft.document["networks"].values():
        if network.get("driver") == "bridge":
            del network["driver"]
            network.pop("driver_opts", None)
    add_aliases(draft.services)
    for name in draft.services:
        findings += translate_service(draft, sources, name)
        findings += translate_mounts(draft, sources, name)
    findings += _remove_unsupported(sources, draft.document, "", ())
    return findings


def _copy(value: Any) -> Any:
    """Compose also escapes $ in keys, where the Docker CLI does not unescape it."""
    if isinstance(value, dict):
        return {unescaped(key): _copy(inner) for key, inner in value.items()}
    return [_copy(item) for item in value] if isinstance(value, list) else value


def _scope_names(draft: Draft) -> None:
    """Keep environments apart, even where the file gives a volume or network a fixed name."""
    application = draft.application
    for section in _SECTIONS[1:]:
        for key, definition in draft.document[section].items():
            if definition.get("external"):
                continue
            name = definition.pop("name", None)
            if section in {"networks", "volumes"} and name not in {None, f"{draft.model.get('name')}_{key}"}:
                definition["name"] = f"{application.stack}_{name}" if application.env else name


def _translate_files(draft: Draft, sources: Sources) -> Iterator[Finding]:
    """Give each config and secret a file, which is the only source that the Docker CLI knows."""
    for section in ("configs", "secrets"):
        # Docker would also upload those that no service mounts, such as a build's credentials.
        used = {entry["source"] for service in draft.services.values() for entry in service.get(section, ())}
        draft.document[section] = {key: item for key, item in draft.document[section].items() if key in used}
        for name, definition in draft.document[section].items():
            if draft.dotenv and definition.get("file") in map(escaped, draft.application.dotenv_files):
                definition["file"] = private_file(draft, f"{section}/{name}", draft.dotenv.read_bytes())
            variable = definition.pop("environment", "")
            content = unescaped(definition.pop("content", ""))
            file = unescaped(definition.get("file", ""))
            if section == "secrets" and LABEL_SOURCE in definition.get("labels", {}):
                definition.pop("file", None)  # The value from AWS replaces the laptop's.
            elif not (definition.get("external") or definition.get("driver") or os.path.isfile(file)):  # noqa: PTH113
                content = content or draft.variables.get(variable, "")
                definition["file"] = private_file(draft, f"{section}/{name}", os.fsencode(content))
                if not content:
                    source = f"variable {variable}" if variable else "its content"
                    source = os.path.relpath(file, draft.application.root) if file else source
                    cause = f"{section[:-1]} {name} has no value, because {source:.200} is missing or empty"
                    remedy = "Provide the file, or use `environment: NAME` and `quorate variables set NAME`"
                    yield sources.finding("invalid-file", (section, name), cause, remedy)


def _remove_unsupported(
    sources: Sources, value: Any, pattern: str, path: tuple[str, ...]
) -> Iterator[Finding]:
    supported = SUPPORTED_KEYS.get(pattern, "").split()
    has_names = f"{pattern}.*" in SUPPORTED_KEYS
    for mapping in value if isinstance(value, list) else [value]:
        for key in list(mapping) if isinstance(mapping, dict) and (supported or has_names) else ():
            inner = f"{pattern}.{'*' if has_names else key}".lstrip(".")
            if has_names or (key in supported and mapping[key] is not None):
                yield from _remove_unsupported(sources, mapping[key], inner, (*path, key))
            elif mapping.pop(key) and not key.startswith("x-"):
                cause = f"{path[1]} sets `{'.'.join((*path[2:], key))}`, which Swarm does not support"
                remedy = f"To deploy without it, set the key to `!reset null` in {OVERLAY_FILE}"
                remedy = f"{REPLACEMENTS[inner]}. {remedy}" if inner in REPLACEMENTS else remedy
                yield sources.finding("unsupported-key", (*path, key), cause, remedy)
