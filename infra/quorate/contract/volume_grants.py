"""What the leader and a node's volume plugin exchange: grants, and the node's responses to them.

Each instance has one item of each kind, named after its ARN. A node can read only its own grants, and write
only its own responses.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from quorate.contract.codec import Record

GRANTS_PREFIX = "grants#"
"""Followed by an instance ARN. Written only by the leader's steward."""
MOUNTS_PREFIX = "mounts#"
"""Followed by an instance ARN. Written only by that instance."""
FROM_LOCAL, FROM_STREAM = "local", "stream"
"""The sources of an import: the node's local volume of the same name, or the operator's tar stream."""


class GrantState(StrEnum):
    PREPARE = "prepare"
    """Create the file system unless there is one, import `source`, and unmount. No container may mount."""
    USE = "use"
    """One container at a time may mount the volume. Never format it."""
    RELEASE = "release"
    """Refuse new mounts, and unmount once the container has stopped."""


@dataclass(frozen=True)
class Grant:
    """An instruction about one EBS volume. `generation` changes with each instruction, and never repeats.

    With `stop`, a release kills the container instead of waiting for it. `owner` is the driver option.
    """

    name: str
    volume_id: str
    state: GrantState
    generation: int
    source: str = ""
    stop: bool = False
    owner: str = ""


@dataclass(frozen=True)
class Grants(Record):
    """A node's grants. A volume that they no longer list is withdrawn: the node kills its container.

    After a restore, two grants can have the same name, but at most one of them is not a release. A node
    ignores a missing item, and a `revision` lower than one it has seen. `refusals` explains, by name, why a
    Mount must fail.
    """

    revision: int
    grants: tuple[Grant, ...] = ()
    refusals: Mapping[str, str] = field(default_factory=dict)

    _name = "volume grants"
    _required = ("grants",)
    _checks_schema = True


@dataclass(frozen=True)
class MountStatus:
    """A node's response to the grant with this `generation`.

    `done` means that a `prepare` or `release` is complete. `error` is the last failure; the node retries.
    The byte counts and `inode_percent` describe the file system, and are 0 unless it is mounted. `damaged`
    means that it has errors, which have made it read-only or prevent its mount.
    """

    volume_id: str
    generation: int
    done: bool = False
    error: str = ""
    size_bytes: int = 0
    used_bytes: int = 0
    inode_percent: int = 0
    damaged: bool = False


@dataclass(frozen=True)
class Mounts(Record):
    """A node's responses. The leader trusts them only for the volumes that it has granted to this node."""

    volumes: tuple[MountStatus, ...] = ()

    _name = "mount report"
    _checks_schema = True


def grants_item(instance_arn: str) -> str:
    return f"{GRANTS_PREFIX}{instance_arn}"


def mounts_item(instance_arn: str) -> str:
    return f"{MOUNTS_PREFIX}{instance_arn}"
