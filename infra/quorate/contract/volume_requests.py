"""Operator requests about durable volumes, and their progress.

They do not use `request#change`, because a snapshot can take hours and must not block a drain. One operation
runs at a time. Its progress is part of the volume registry, so that a step and its effect are one write.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from quorate.contract.codec import Record
from quorate.contract.requests import FINISHED, OPEN, ProgressEvent
from quorate.contract.volume_options import VolumeOptions

VOLUME_REQUEST_ITEM = "request#volume"
"""Written only by operators, who delete it once they have seen the result."""
SNAPSHOT = "snapshot"
RESTORE = "restore"
MOVE = "move"
DETACH = "detach"
DELETE = "delete"
ADOPT = "adopt"
IMPORT = "import"
IMPORT_COMMAND = "quorate cluster volume import"
"""The remedy that messages about local data name."""
COPY_STEP, REMOVE_STEP = "copy", "remove"
"""The steps of an import in which the operator's command streams the data, and removes the local volume."""
OF_RETIRED = "/retired/"
"""Part of a snapshot's request tag if its volume was retired, so that its data is older than its time."""
REPETITION_SECONDS = 24 * 3600.0
"""How long a command that would discard writes is suspected of repeating the last one of its kind."""


@dataclass(frozen=True)
class VolumeRequest(Record):
    """An operator's request. `kind` is the subcommand, and `name` the Docker volume name.

    The leader fills in what the operator has left open, in `VolumeOperation.request`.
    """

    id: str
    kind: str
    name: str = ""
    by: str = ""
    at: str = ""
    cancel: bool = False
    after: str = ""
    """The ID of the previous operation. It keeps a leader from repeating a request that it read earlier."""
    check: bool = False
    """Only validate and describe the operation."""
    zone: str = ""
    snapshot: str = ""
    origin: str = ""
    """The name whose snapshot is restored, if it is not `name`."""
    options: VolumeOptions | None = None
    node: str = ""
    """The instance that has the local volume, or that a volume is detached from."""
    node_aliases: tuple[str, ...] = ()
    """The hostname and node ID of an import's `node`, by which a repeated command may name it."""
    target: str = ""
    """The instance that fills an imported volume. The operator streams the data unless it is `node`."""
    force: bool = False
    retired_only: bool = False
    volume_ids: tuple[str, ...] = ()
    """The EBS volumes that are adopted, detached or deleted."""
    local_removed: bool = False
    retired_volume: str = ""
    """The retired EBS volume to take a snapshot of."""

    _name = "volume request"

    @property
    def subject(self) -> str:
        return f"volume {self.kind} {self.name}".rstrip()

    @property
    def is_streamed(self) -> bool:
        """Whether an import's data passes through the operator's machine."""
        return self.target != self.node


@dataclass(frozen=True)
class VolumeOperation:
    """The progress of a request. `state` has the values of `StewardAnswer.state`."""

    request: VolumeRequest
    state: str = OPEN
    step: str = ""
    reason: str = ""
    events: tuple[ProgressEvent, ...] = ()
    effects: tuple[str, ...] = ()
    """What the operation does, for the operator to confirm. Empty if there is nothing to do."""
    notes: tuple[str, ...] = ()
    """What the operator has to do afterwards."""
    outcome: str = ""
    """The state in which an aborted operation ends, once it has been undone."""
    staged: str = ""
    """The key of the volume that it creates."""
    snapshot: str = ""
    """The last snapshot that it took."""
    stopped: Mapping[str, int] = field(default_factory=dict)
    """The replica counts of the services that it has stopped, by service ID."""

    @property
    def finished(self) -> bool:
        return self.state in FINISHED
