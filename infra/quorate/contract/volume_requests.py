"""Operator requests about durable volumes, and their progress.

They do not use `request#change`, because a snapshot can take hours and must not block a drain. One operation
runs at a time. Its progress is part of the volume registry, so that a step and its effect are one write.
"""

from __future__ import annotations

from dataclasses import dataclass

from quorate.contract.codec import Record
from quorate.contract.requests import FINISHED, OPEN, ProgressEvent

VOLUME_REQUEST_ITEM = "request#volume"
"""Written only by operators."""


@dataclass(frozen=True)
class VolumeRequest(Record):
    """An operator's request. `kind` is the subcommand, and `name` the Docker volume name."""

    id: str
    kind: str
    name: str = ""
    by: str = ""
    at: str = ""
    cancel: bool = False

    _name = "volume request"


@dataclass(frozen=True)
class VolumeOperation:
    """The progress of a request. `state` has the values of `StewardAnswer.state`."""

    request: VolumeRequest
    state: str = OPEN
    step: str = ""
    reason: str = ""
    code: str = ""
    events: tuple[ProgressEvent, ...] = ()

    @property
    def finished(self) -> bool:
        return self.state in FINISHED
