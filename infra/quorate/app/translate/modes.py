"""Translate the modes of configs, secrets and tmpfs mounts, which versions of Compose print differently.

The stack file has a string wherever the pipeline has to correct the Docker CLI; see `deploy.read.modes`.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from yaml import Mark, ScalarNode

from quorate.app.compose.cli import Model
from quorate.app.draft import Draft
from quorate.app.translate.sources import Sources, unescaped
from quorate.deploy.read.definitions import service_definitions
from quorate.deploy.read.modes import Target, WrittenMode, format_mode, written_modes
from quorate.deploy.read.variables.interpolation import compose_value


def service_modes(draft: Draft, sources: Sources, name: str) -> dict[Target, WrittenMode]:
    """Return the modes in a service's model, as they are written."""
    definitions = service_definitions(sources.documents, name)
    written = written_modes(definitions, partial(compose_value, variables=draft.variables))
    service = draft.model["services"][name]
    modes = {}
    for target, reference in _references(service):
        if "mode" in reference and target in written:
            modes[target] = written[target]
    for target, tmpfs in _tmpfs_options(service):
        source = written.get(target)
        is_found = source and source.value == tmpfs["mode"]
        modes[target] = written[target] if is_found else _unlocated(draft, tmpfs["mode"])
    return modes


def translate_modes(draft: Draft, sources: Sources, name: str) -> None:
    service = draft.services[name]
    written = service_modes(draft, sources, name)
    for target, reference in _references(service):
        if "mode" in reference:
            reference["mode"] = _file_mode(reference["mode"], written.get(target))
    for target, tmpfs in _tmpfs_options(service):
        if not written[target].is_misread:
            tmpfs["mode"] = format_mode(tmpfs["mode"])


def _references(service: Model) -> Iterator[tuple[Target, Model]]:
    for section in ("configs", "secrets"):
        for reference in service.get(section, ()):
            yield Target.of(section, unescaped(reference.get("target") or reference["source"])), reference


def _tmpfs_options(service: Model) -> Iterator[tuple[Target, Model]]:
    """Yield those that have a mode."""
    for mount in service.get("volumes", ()):
        if mount.get("tmpfs", {}).get("mode"):
            yield Target.of("volumes", unescaped(mount["target"])), mount["tmpfs"]


def _unlocated(draft: Draft, mode: int) -> WrittenMode:
    """Judge a mode by its number if only Compose finds its text, as in a file that a variable names."""
    no_line = Mark("", index=0, line=-1, column=0, buffer=None, pointer=0)
    node = ScalarNode("tag:yaml.org,2002:int", str(mode), no_line)
    return WrittenMode(node.value, str(draft.application.files[0]), node)


def _file_mode(printed: int | str, written: WrittenMode | None) -> int | str:
    if written and written.is_decimal_string and int(printed) == int(written.text):
        return written.text
    is_string = written is not None and written.node.tag.endswith(":str")
    if isinstance(printed, str):  # A current Compose prints octal digits.
        return printed if is_string else int(printed, base=8)
    # Compose 2.26 has read the string's digits as decimal.
    if written and not written.text.isdecimal():  # An included file has variables of its own.
        written = replace(written, text=str(printed))
    return f"0{printed}" if written and written.is_octal_string else printed
