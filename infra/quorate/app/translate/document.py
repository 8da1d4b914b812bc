"""The order of the translation, and the top-level definitions."""

from __future__ import annotations

import os
from collections.abc import Iterator
from typing import Any

from quorate.app.application import OVERLAY_FILE
from quorate.app.draft import Draft
from quorate.app.translate.modes import translate_modes
from quorate.app.translate.mounts import private_file, translate_mounts
from quorate.app.translate.services import add_aliases, awaited_migrations, translate_service
from quorate.app.translate.sources import Sources, escaped, unescaped
from quorate.deploy.findings import Finding
from quorate.deploy.read.unsupported_keys import REPLACEMENTS, SUPPORTED_KEYS
from quorate.deploy.stack_specs import LABEL_SOURCE
from quorate.suggestions import suggest

_OBJECT_SECTIONS = ("networks", "volumes", "configs", "secrets")
_SECTIONS = ("services", *_OBJECT_SECTIONS)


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
    migrations = awaited_migrations(draft.services)
    for name in draft.services:
        findings += translate_service(draft, sources, name, is_migration=name in migrations)
        translate_modes(draft, sources, name)
        findings += translate_mounts(draft, sources, name)
    findings += _remove_unsupported(sources, draft.document, pattern="", path=())
    return findings


def _copy(value: Any) -> Any:
    """Compose also escapes $ in keys, where the Docker CLI does not unescape it."""
    if isinstance(value, dict):
        return {unescaped(key): _copy(inner) for key, inner in value.items()}
    return [_copy(item) for item in value] if isinstance(value, list) else value


def _scope_names(draft: Draft) -> None:
    """Keep environments apart, even where the file gives a volume or network a fixed name."""
    application = draft.application
    for section in _OBJECT_SECTIONS:
        for key, definition in draft.document[section].items():
            if definition.get("external"):
                continue
            name = definition.pop("name", None)
            is_fixed = name is not None and name != f"{draft.model.get('name')}_{key}"
            if is_fixed and section in {"networks", "volumes"}:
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
                    kind = section.removesuffix("s")
                    source = _describe_source(draft, file, variable)
                    cause = f"{kind} {name} has no value, because {source:.200} is missing or empty"
                    remedy = (
                        f"Provide the file, or use `environment: NAME` and {suggest('variables set NAME')}"
                    )
                    yield sources.finding("invalid-file", (section, name), cause, remedy)


def _describe_source(draft: Draft, file: str, variable: str) -> str:
    if file:
        return os.path.relpath(file, draft.application.root)
    return f"variable {variable}" if variable else "its content"


def _remove_unsupported(
    sources: Sources, value: Any, pattern: str, path: tuple[str, ...]
) -> Iterator[Finding]:
    """Remove the keys that Swarm lacks below `path`. `pattern` is that path with * for the user's names."""
    supported = SUPPORTED_KEYS.get(pattern, "").split()
    has_names = f"{pattern}.*" in SUPPORTED_KEYS
    if not supported and not has_names:
        return
    mappings = value if isinstance(value, list) else [value]
    for mapping in mappings:
        if not isinstance(mapping, dict):
            continue
        for key, setting in list(mapping.items()):
            segment = "*" if has_names else key
            inner = f"{pattern}.{segment}".lstrip(".")
            if has_names or (key in supported and setting is not None):
                yield from _remove_unsupported(sources, setting, inner, (*path, key))
                continue
            del mapping[key]
            if setting and not key.startswith("x-"):
                yield _unsupported_key(sources, inner, (*path, key))


def _unsupported_key(sources: Sources, pattern: str, path: tuple[str, ...]) -> Finding:
    _section, name, *keys = path
    cause = f"{name} sets `{'.'.join(keys)}`, which Swarm does not support"
    remedy = f"To deploy without it, set the key to `!reset null` in {OVERLAY_FILE}"
    if pattern in REPLACEMENTS:
        remedy = f"{REPLACEMENTS[pattern]}. {remedy}"
    return sources.finding("unsupported-key", path, cause, remedy)
