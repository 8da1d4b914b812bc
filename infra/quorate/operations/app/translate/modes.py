"""Translate the modes of configs, secrets and tmpfs mounts, which versions of Compose print differently.

The stack file has a string wherever the pipeline has to correct the Docker CLI; see `deploy.read.modes`.
"""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from quorate.operations.app.draft import Draft
from quorate.operations.app.translate.sources import Sources, unescaped
from quorate.operations.deploy.read.definitions import service_definitions
from quorate.operations.deploy.read.modes import Target, WrittenMode, format_mode, written_modes
from quorate.operations.deploy.read.variables.interpolation import compose_value


def service_modes(draft: Draft, sources: Sources, name: str) -> dict[Target, WrittenMode]:
    """Return a service's modes as they are written."""
    definitions = service_definitions(sources.documents, name)
    return written_modes(definitions, partial(compose_value, variables=draft.variables))


def translate_modes(draft: Draft, sources: Sources, name: str) -> None:
    service = draft.services[name]
    written = service_modes(draft, sources, name)
    for section in ("configs", "secrets"):
        for reference in service.get(section, ()):
            target = Target.of(section, unescaped(reference.get("target") or reference["source"]))
            if "mode" in reference:
                reference["mode"] = _file_mode(reference["mode"], written.get(target))
    for mount in service.get("volumes", ()):
        if mode := mount.get("tmpfs", {}).get("mode"):
            source = written.get(Target.of("volumes", unescaped(mount["target"])))
            if not (source and source.is_misread):
                mount["tmpfs"]["mode"] = format_mode(mode)


def _file_mode(printed: int | str, written: WrittenMode | None) -> int | str:
    is_string = written is not None and written.node.tag.endswith(":str")
    if isinstance(printed, str):  # A current Compose prints octal digits.
        return printed if is_string else int(printed, base=8)
    # Compose 2.26 has read the string's digits as decimal.
    if written and not written.text.isdecimal():  # An included file has variables of its own.
        written = replace(written, text=str(printed))
    return f"0{printed}" if written and written.is_octal_string else printed
