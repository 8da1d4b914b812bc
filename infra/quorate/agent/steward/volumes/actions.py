"""The writes that the volume rules choose and `apply.py` executes. Equal actions are one request."""

from __future__ import annotations

from dataclasses import dataclass, field

from quorate.contract.durable_volumes import DurableVolume
from quorate.swarm.state.services import Raw, SwarmService


@dataclass(frozen=True)
class CreateVolume:
    key: str
    volume: DurableVolume = field(compare=False)


@dataclass(frozen=True)
class AttachVolume:
    volume_id: str
    instance: str
    device: str
    generation: int


@dataclass(frozen=True)
class DetachVolume:
    volume_id: str
    instance: str
    force: bool
    generation: int


@dataclass(frozen=True)
class TagVolume:
    volume_id: str
    tags: tuple[tuple[str, str], ...]


@dataclass(frozen=True)
class ModifyVolume:
    """Change a volume's size or performance. `changes` are parameters of EC2's ModifyVolume."""

    volume_id: str
    changes: tuple[tuple[str, int | str], ...]


@dataclass(frozen=True)
class TakeSnapshot:
    """Start a snapshot. `tag` becomes its TAG_REQUEST, by which a later step finds it."""

    volume_id: str
    name: str
    tag: str


@dataclass(frozen=True, eq=False)
class UpdateService:
    """Replace a service's spec, unless the service has changed since it was read."""

    service: SwarmService
    spec: Raw

    def __eq__(self, other: object) -> bool:
        return isinstance(other, UpdateService) and self._version == other._version

    def __hash__(self) -> int:
        return hash(self._version)

    @property
    def _version(self) -> tuple[str, int]:
        return self.service.id, self.service.version


VolumeAction = (
    CreateVolume | AttachVolume | DetachVolume | TagVolume | ModifyVolume | TakeSnapshot | UpdateService
)


@dataclass(frozen=True)
class Outcome:
    """The result of an action's last attempt: the ID of what it created, or an error and its AWS code."""

    created: str = ""
    error: str = ""
    code: str = ""
