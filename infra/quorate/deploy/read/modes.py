"""Pass the modes of configs, secrets and tmpfs mounts to Swarm as they are written.

The Docker CLI drops the mode of a tmpfs. It also reads a mode in a string as decimal, as does Compose 2.26,
so that `${MODE:-0440}` would become 0670.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import NamedTuple

from yaml import Node

from quorate.deploy.findings import Finding
from quorate.deploy.read.compose_document import ComposeDocument, entries, items, scalar
from quorate.deploy.read.definitions import Definition, service_definitions, settings
from quorate.deploy.read.variables.interpolation import InvalidValue
from quorate.deploy.stack_specs import container_of, with_container
from quorate.swarm.state.services import Raw
from quorate.yaml_scalars import parse_number

OCTAL = re.compile(r"0*[0-7]{1,4}")
_MAX_MODE = 2**32 - 1
_USUAL_MODES = (
    *(0o400, 0o440, 0o444, 0o500, 0o550, 0o555, 0o600, 0o640, 0o644, 0o660, 0o664, 0o666),
    *(0o700, 0o711, 0o750, 0o755, 0o770, 0o775, 0o777, 0o1770, 0o1777),
)
_DECIMAL_FORMS = frozenset(map(str, _USUAL_MODES))
"""Tools that write JSON, or YAML without octal numbers, write these on purpose."""
_QUOTED_DECIMAL_FORMS = _DECIMAL_FORMS - {"511"}
"""Only 511 is also a plausible argument of `chmod`, and as a decimal it would let everyone write."""
_LOOKS_OCTAL = re.compile(r"[1-7][0-7]+|0[0-9]*[89][0-9]*")
_DIRECTORIES = {"configs": "/", "secrets": "/run/secrets", "volumes": "/"}


class Target(NamedTuple):
    """A path in a container, and the service's key that mounts it: configs, secrets or volumes."""

    section: str
    path: str

    @classmethod
    def of(cls, section: str, name: str) -> Target:
        return cls(section, posixpath.normpath(posixpath.join(_DIRECTORIES[section], name)))

    @property
    def is_tmpfs(self) -> bool:
        return self.section == "volumes"


Modes = Mapping[Target, int]
"""A tmpfs with the default mode has 0."""


@dataclass(frozen=True)
class WrittenMode:
    """A `mode` in a file. Its `text` has its variables substituted."""

    text: str
    file: str
    node: Node

    @property
    def is_octal_string(self) -> bool:
        is_string = self.node.tag.endswith(":str")
        return is_string and bool(OCTAL.fullmatch(self.text)) and self.text not in _QUOTED_DECIMAL_FORMS

    @property
    def is_decimal_string(self) -> bool:
        """Whether it is the quoted decimal form of a usual mode, which a current Compose reads as octal."""
        return self.node.tag.endswith(":str") and self.text in _QUOTED_DECIMAL_FORMS

    @property
    def is_misread(self) -> bool:
        """Whether it is read as decimal, although it looks like an argument of `chmod`."""
        if self.is_octal_string or self.text in _DECIMAL_FORMS:
            return False
        return bool(_LOOKS_OCTAL.fullmatch(self.text))

    @property
    def value(self) -> int | None:
        """The mode that Swarm gets, or None if the text is not a mode."""
        number = int(self.text, base=8) if self.is_octal_string else parse_number(self.text)
        return int(number) if number is not None and 0 <= number <= _MAX_MODE else None


def written_modes(
    definitions: Sequence[Definition], substitute: Callable[[str], str]
) -> dict[Target, WrittenMode]:
    """Return the modes of a service. `substitute` replaces the variables in a string."""
    modes: dict[Target, WrittenMode] = {}
    for section in _DIRECTORIES:
        for file, listed in settings(definitions, section):
            for item in items(listed):
                keys = entries(item)
                name = keys.get("target") or keys.get("source") or item
                node = (entries(keys.get("tmpfs")) if section == "volumes" else keys).get("mode")
                with suppress(InvalidValue):
                    target = Target.of(section, substitute(scalar(name)))
                    modes.pop(target, None)
                    if node is not None and not node.tag.endswith(":null"):
                        modes[target] = WrittenMode(substitute(scalar(node)), file, node)
    return modes


def stack_modes(
    stack: str, documents: Sequence[ComposeDocument], substitute: Callable[[str], str]
) -> dict[str, dict[Target, WrittenMode]]:
    """Return the modes of each service that has any, by its name in the swarm."""
    names = {name for document in documents for name in document.section("services")}
    modes = {name: written_modes(service_definitions(documents, name), substitute) for name in sorted(names)}
    return {f"{stack}_{name}": written for name, written in modes.items() if written}


def with_written_modes(spec: Raw, written: Mapping[Target, WrittenMode]) -> Raw:
    """Correct the modes that the Docker CLI has dropped or misread."""
    modes = {
        target: mode.value
        for target, mode in written.items()
        if mode.value is not None and (target.is_tmpfs or mode.is_octal_string)
    }
    return with_modes(spec, modes)


def invalid_modes(service: str, written: Mapping[Target, WrittenMode]) -> Iterator[Finding]:
    """The Docker CLI validates only the modes of configs and secrets."""
    for target, mode in written.items():
        if target.is_tmpfs and mode.value is None:
            cause = f"{service}: Swarm ignores the mode {mode.text!r:.40} of the tmpfs at {target.path:.200}"
            remedy = "Write up to four octal digits after a zero, such as 0700"
            yield Finding("ignored-setting", service, cause, remedy, mode.file, mode.node.start_mark.line + 1)


def modes_of(spec: Raw) -> dict[Target, int]:
    return {
        target: (entry.get(options) or {}).get("Mode", 0)
        for key, options, targets in _targets(spec)
        for target, entry in zip(targets, container_of(spec)[key], strict=True)
        if target
    }


def with_modes(spec: Raw, modes: Modes) -> Raw:
    """Return a service spec with some of its modes replaced."""
    present = modes_of(spec)
    for key, options, targets in _targets(spec):
        changed = list(container_of(spec)[key])
        for index, target in enumerate(targets):
            if target and modes.get(target, present[target]) != present[target]:
                entry = changed[index]
                changed[index] = {**entry, options: {**(entry.get(options) or {}), "Mode": modes[target]}}
        spec = with_container(spec, {key: changed})
    return spec


def format_mode(mode: int) -> str:
    return f"0{mode:03o}"


def _targets(spec: Raw) -> Iterator[tuple[str, str, list[Target | None]]]:
    """Yield the key of each list, the key of its entries' options, and the target of each that has a mode."""
    container = container_of(spec)
    for section in ("configs", "secrets"):
        if references := container.get(section.title()):
            files = (reference.get("File") for reference in references)
            yield (
                section.title(),
                "File",
                [Target.of(section, file["Name"]) if file else None for file in files],
            )
    if mounts := container.get("Mounts"):
        paths = (mount.get("Target") if mount.get("Type") == "tmpfs" else None for mount in mounts)
        yield "Mounts", "TmpfsOptions", [Target.of("volumes", path) if path else None for path in paths]
