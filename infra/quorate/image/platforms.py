"""The Debian release and the processor architecture of a node image."""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import dataclass
from pathlib import Path

from quorate.errors import UsageError
from quorate.image.variables import own_variables, read_variables

SUITES = {"12": "bookworm", "13": "trixie"}
PYTHONS = {"12": "3.11", "13": "3.13"}
ENGINES = {"12": "20.10.24", "13": "26.1.5"}
ARCHITECTURES = {"x86_64": "amd64", "arm64": "arm64"}
"""Debian's name for each of EC2's architectures."""


@dataclass(frozen=True)
class Platform:
    """A Debian release number, and an architecture as EC2 names it."""

    release: str = "13"
    architecture: str = "x86_64"

    def __str__(self) -> str:
        return f"Debian {self.release} on {self.architecture}"

    @property
    def suite(self) -> str:
        return SUITES[self.release]

    @property
    def python(self) -> str:
        return PYTHONS[self.release]

    @property
    def engine(self) -> str:
        return ENGINES[self.release]

    @property
    def debian_architecture(self) -> str:
        return ARCHITECTURES[self.architecture]

    @property
    def ami_pattern(self) -> str:
        return f"debian-{self.release}-{self.debian_architecture}-*"

    @property
    def wheel_tags(self) -> tuple[str, ...]:
        machine = "aarch64" if self.architecture == "arm64" else self.architecture
        return tuple(f"{tag}_{machine}" for tag in ("manylinux_2_28", "manylinux_2_17", "manylinux2014"))

    def accepts(self, pin: str) -> bool:
        """Return False if an AMI name or a package version names another release or architecture."""
        architectures = set(pin.split("-")) & set(ARCHITECTURES.values())
        return _release_in(pin) in ("", self.release) and architectures <= {self.debian_architecture}


DEFAULT_PLATFORM = Platform()


def read_platform(source: Path | None = None) -> Platform:
    """Return the platform that the image variables select.

    Without `debian_release`, a project stays on the release of its pins. Upgrading Quorate therefore never
    changes a cluster's engine.
    """
    values = read_variables("base", source)
    if source:
        own = own_variables("base", source) | own_variables("engine", source)
        pinned = _release_in(own.get("source_ami_name", "")) or _release_in(own.get("engine_version", ""))
        if pinned and "debian_release" not in own:
            values["debian_release"] = pinned
    return Platform(_choice(values, "debian_release", SUITES), _choice(values, "architecture", ARCHITECTURES))


def _release_in(pin: str) -> str:
    found = re.search(r"(?:^debian-|~debian\.|[+~]deb)([0-9]+)", pin)
    return found[1] if found else ""


def _choice(values: dict[str, str], name: str, choices: Collection[str]) -> str:
    if values[name] not in choices:
        raise UsageError(
            f"invalid {name} {values[name]!r:.60} in the image variables: expected {' or '.join(choices)}"
        )
    return values[name]
