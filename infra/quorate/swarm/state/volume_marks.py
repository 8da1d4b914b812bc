"""Read the service labels that mark local mounts as replicated, pinned or disposable."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from enum import StrEnum
from fnmatch import fnmatchcase
from typing import Any

from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.labels import LABEL_DISPOSABLE, LABEL_PINNED, LABEL_REPLICATED
from quorate.swarm.state.volumes import local_mount

LABEL_STACK = "com.docker.stack.namespace"
PATTERN = re.compile(r"/[^\x00-\x1f]{0,255}|[A-Za-z0-9_.*?-]{1,255}")


class MountClass(StrEnum):
    """What the loss of a mount's node means, from the most to the least serious."""

    DATA = "data"
    REPLICATED = "replicated"
    DISPOSABLE = "disposable"
    NOT_DATA = "not data"


MARKS = {
    LABEL_REPLICATED: MountClass.REPLICATED,
    LABEL_PINNED: MountClass.DATA,
    LABEL_DISPOSABLE: MountClass.DISPOSABLE,
}
"""The first mark that covers a mount decides its class."""


def classify_mount(mount: Mapping[str, Any], spec: Mapping[str, Any]) -> MountClass:
    """Classify one of the `Mounts` of a service spec by its type and the service's labels."""
    local = local_mount(mount, spec.get("Name", ""))
    return MountClass.NOT_DATA if local is None else marked_class(local, spec)


def marked_class(mount: LocalMount, spec: Mapping[str, Any]) -> MountClass:
    """Return how a service's labels classify a local mount. With an invalid mark, everything is data."""
    if invalid_marks(spec.get("Labels") or {}):
        return MountClass.DATA
    return next((marked for key, marked in MARKS.items() if has_mark(mount, spec, key)), MountClass.DATA)


def has_mark(mount: LocalMount, spec: Mapping[str, Any], key: str) -> bool:
    """Return whether the service's label `key` covers a mount. Raises ValueError if the label is invalid."""
    if key == LABEL_PINNED and mount.kind is MountKind.ANONYMOUS:
        return False  # It is deleted with its task, wherever the next one runs.
    patterns = read_patterns((spec.get("Labels") or {}).get(key, "false"))
    return matches(mount.name, patterns) or matches(written_name(mount, spec), patterns)


def written_name(mount: LocalMount, spec: Mapping[str, Any]) -> str:
    """A Compose file names a volume without its stack's prefix, and an anonymous volume by its target."""
    if mount.kind is MountKind.ANONYMOUS:
        return mount.name.removeprefix(f"{spec.get('Name')}:")
    return mount.name.removeprefix(f"{(spec.get('Labels') or {}).get(LABEL_STACK)}_")


def matches(name: str, patterns: Iterable[str]) -> bool:
    return any(fnmatchcase(name, pattern) for pattern in patterns)


def read_patterns(value: str) -> tuple[str, ...]:
    """Parse the value of a mark. Raises ValueError."""
    if (switch := value.strip().lower()) in {"true", "false"}:
        return ("*",) if switch == "true" else ()
    patterns = tuple(part.strip() for part in value.split(","))
    if not all(map(PATTERN.fullmatch, patterns)):
        raise ValueError("expected true, false, or comma-separated volume names and paths, such as cache-*")
    return patterns


def invalid_marks(labels: Mapping[str, str]) -> list[str]:
    """Return one message for each invalid `quorate.volumes.*` label."""
    messages = []
    for key, value in sorted(labels.items()):
        if key in MARKS:
            try:
                read_patterns(value)
            except ValueError as error:
                messages.append(f"invalid label {key}={value!r:.60}: {error}")
        elif key.startswith("quorate.volume"):
            messages.append(f"invalid label {key!r:.60}: expected one of {', '.join(MARKS)}")
    return messages
