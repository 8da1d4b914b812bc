"""The record of a stack's databases and volumes, and the data that service specs use. No I/O happens here."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from enum import StrEnum

from quorate.contract.codec import Record
from quorate.contract.databases import LABEL_DATABASE
from quorate.contract.repositories import repository_path
from quorate.contract.volume_options import DRIVER
from quorate.swarm.data.identity import DatabaseIdentity
from quorate.swarm.data.periods import Period
from quorate.swarm.data.servers import Program, holds_pgdata
from quorate.swarm.state.held_services import is_held
from quorate.swarm.state.services import Raw, job_of_run
from quorate.swarm.state.stacks import LABEL_STACK
from quorate.swarm.state.volume_marks import MountClass, classify_mount
from quorate.swarm.state.volumes import VolumePlace, volume_place

CONTAINER = ""
"""The identity of a database server that keeps its own data."""


class Storage(StrEnum):
    """Where data is. The first two are databases, and the others are volumes."""

    RDS = "rds"
    CONTAINER = "container"
    PINNED = "pinned"
    DURABLE = "durable"
    SHARED = "shared"


STORAGE_OF_PLACE = {
    VolumePlace.NODE: Storage.PINNED,
    VolumePlace.ATTACHED: Storage.DURABLE,
    VolumePlace.SHARED: Storage.SHARED,
}


class State(StrEnum):
    """How a stack relates to its data."""

    IN_USE = "in-use"
    """The latest release uses it. Removing the whole stack does not change that."""
    UNUSED = "unused"
    """A release has removed its services, and nothing has taken its place."""
    LEFT = "left"
    """The user has agreed to leave it."""


@dataclass(frozen=True)
class User:
    """A service that uses data. It is only a hint, for messages and for recognizing a successor."""

    service: str
    image: str = ""
    path: str = ""
    writes: bool = True
    """False for a mount that is read-only or disposable."""


@dataclass(frozen=True)
class Data:
    """A database or a volume."""

    storage: Storage
    name: str
    """A volume's name, the LABEL_DATABASE of a database on RDS, or the service of one in a container."""
    users: tuple[User, ...] = ()
    state: State = State.IN_USE
    export: str = ""
    """The server and directory of an NFS volume whose data does not depend on its name."""
    external: bool = False
    """True for a volume on the user's own server or volume driver, which outlives the cluster."""

    @property
    def key(self) -> tuple[Storage, str]:
        return self.storage, self.name

    @property
    def is_database(self) -> bool:
        return self.storage in (Storage.RDS, Storage.CONTAINER)

    @property
    def is_written(self) -> bool:
        return any(user.writes for user in self.users)

    @property
    def services(self) -> set[str]:
        return {user.service for user in self.users}

    @property
    def identity(self) -> str:
        return self.name if self.storage is Storage.RDS else CONTAINER

    @property
    def instance(self) -> str:
        """The key in `databases`, or an empty string if the data is not on RDS."""
        return DatabaseIdentity.parse(self.identity).instance

    @property
    def resource_id(self) -> str:
        return DatabaseIdentity.parse(self.identity).resource_id


@dataclass(frozen=True)
class Copy:
    """Data that is kept beside the live data. `time` is a Unix time, and `cause` says what the copy is."""

    name: str
    time: float
    cause: str
    stores: tuple[Data, ...]
    is_whole: bool = True
    """False while it is being loaded or deleted."""
    starts: bool = True
    """False if the command that loaded it was to leave the application stopped."""
    is_load: bool = False
    """True if it was loaded, and has never been live. Version 0.6.0 did not record this."""
    hazards: tuple[str, ...] = ()
    """The codes that a switch to it needs --allow for."""


@dataclass(frozen=True)
class Switch:
    """An unfinished exchange of the live data, which becomes `kept`, for the copy named `incoming`."""

    incoming: str
    kept: Copy
    request: str
    """A digest of the command's source, by which a repeat is recognized."""
    starts: bool
    """Whether the application is to be started afterwards."""
    is_renamed: bool = False
    """True once the data is consistent again, and only the start remains."""

    @classmethod
    def pending_start(cls, instance: str, time: float) -> Switch:
        """Record only that the application must start after its move to another instance."""
        nothing = Copy(name="", time=time, cause="", stores=())
        return cls(instance, nothing, request="", starts=True, is_renamed=True)

    @property
    def is_pending_start(self) -> bool:
        return not self.kept.stores


@dataclass(frozen=True)
class RecordedRoute:
    """An address of a service, and whether visitors had to log in there."""

    service: str
    address: str
    has_login: bool


@dataclass(frozen=True)
class DataRecord(Record):
    """Everything that a stack has stored data in. It has no password, and no hash of one."""

    data: tuple[Data, ...]
    pending: tuple[Data, ...] = ()
    """The data that an unfinished command has consent to switch to."""
    copies: tuple[Copy, ...] = ()
    switch: Switch | None = None
    periods: tuple[Period, ...] = ()
    """Which RDS instances have served, for as long as RDS can restore them."""
    routes: tuple[RecordedRoute, ...] = ()
    """The latest routes of a stack with a login, and the protected routes that it has removed."""

    @property
    def open_switch(self) -> Switch | None:
        """The unfinished switch, for as long as the data may be inconsistent."""
        return self.switch if self.switch and not self.switch.is_renamed else None

    @property
    def in_use(self) -> tuple[Data, ...]:
        return tuple(entry for entry in self.data if entry.state is State.IN_USE)

    @property
    def identities(self) -> dict[str, str]:
        """The identity of each database in use, by the service that last served it."""
        databases = (entry for entry in self.in_use if entry.is_database)
        return {user.service: entry.identity for entry in databases for user in entry.users}


def database(service: str, identity: str) -> Data:
    """Return the database of a service. `identity` is a LABEL_DATABASE, or CONTAINER."""
    if identity == CONTAINER:
        return Data(Storage.CONTAINER, service, (User(service),))
    return Data(Storage.RDS, identity, (User(service),))


def data_of(specs: Mapping[str, Raw]) -> tuple[Data, ...]:
    """Return the data that a stack's services use, given their specs by their names in the swarm."""
    services = (name for name in sorted(specs) if not job_of_run(specs[name]))
    on_efs = efs_addresses(specs)
    return merged(entry for name in services for entry in _used_by(name, specs[name], on_efs))


def without_false_databases(record: DataRecord, running: Mapping[str, Raw]) -> DataRecord:
    """Drop the services that 0.6.0 mistook for servers. Every volume and instance stays recorded."""
    users = (user for entry in record.data for user in entry.users)
    former = {user.service for user in users if user.writes and holds_pgdata(user.path)}
    others = running.keys() - DataRecord(data_of(running)).identities.keys() - former
    mistaken = {(Storage.CONTAINER, name) for name in others if not is_held(running[name])}
    data = tuple(entry for entry in record.data if entry.key not in mistaken or entry not in record.in_use)
    pending = tuple(entry for entry in record.pending if entry.key not in mistaken)
    return replace(record, data=data, pending=pending)


def efs_addresses(specs: Mapping[str, Raw]) -> dict[str, str]:
    """Map the volumes on a cluster's file system to its address. The user's NFS servers have other ones."""
    addresses = {}
    root = None
    for spec in specs.values():
        for mount in _container(spec).get("Mounts") or ():
            address = re.search(r"\baddr=([^,]+)", (_driver(mount).get("Options") or {}).get("o", ""))
            if not address or not mount.get("Source"):
                continue
            if _is_efs_root(mount):
                root = address[1]
            else:
                addresses[mount["Source"]] = address[1]
    return {volume: own for volume, own in addresses.items() if own == root}


def merged(data: Iterable[Data]) -> tuple[Data, ...]:
    """Return one entry for each database and volume, with all of its users."""
    entries: dict[tuple[Storage, str], Data] = {}
    for entry in data:
        earlier = entries[entry.key].users if entry.key in entries else ()
        entries[entry.key] = replace(entry, users=(*earlier, *entry.users))
    return tuple(entries[key] for key in sorted(entries))


def user_of(service: str, spec: Raw, mount: Raw) -> User:
    writes = not mount.get("ReadOnly") and classify_mount(mount, spec) is not MountClass.DISPOSABLE
    return User(service, _image_family(spec), posixpath.normpath(mount["Target"]), writes)


def _used_by(service: str, spec: Raw, on_efs: Collection[str]) -> Iterator[Data]:
    identity = (spec.get("Labels") or {}).get(LABEL_DATABASE, CONTAINER)
    if identity or Program.of_spec(spec).is_postgres:
        yield database(service, identity)
    for mount in _container(spec).get("Mounts") or ():
        place = volume_place(mount)
        if not place or not mount.get("Source") or _is_efs_root(mount):
            continue
        user = user_of(service, spec, mount)
        # With this template, renaming the service alone gives it another volume.
        name = mount["Source"].replace("{{.Service.Name}}", service)
        entry = Data(STORAGE_OF_PLACE[place], name, (user,))
        if place is VolumePlace.NODE or _driver(mount).get("Name") == DRIVER or mount["Source"] in on_efs:
            yield entry
        else:
            yield replace(entry, export=_export(mount), external=True)


def _driver(mount: Raw) -> Raw:
    return (mount.get("VolumeOptions") or {}).get("DriverConfig") or {}


def _export(mount: Raw) -> str:
    options = _driver(mount).get("Options") or {}
    device = options.get("device", "")
    address = re.search(r"\baddr=([^,]+)", options.get("o", ""))
    if options.get("type") not in ("nfs", "nfs4") or not address or not device:
        return ""
    export = f"{address[1]}{device}"
    return "" if "{{" in export else export


def _is_efs_root(mount: Raw) -> bool:
    """Quorate mounts the whole file system only to create the volumes' directories."""
    return volume_place(mount) is VolumePlace.SHARED and mount["Source"].endswith("_efs-directories")


def _container(spec: Raw) -> Raw:
    return (spec.get("TaskTemplate") or {}).get("ContainerSpec") or {}


def _image_family(spec: Raw) -> str:
    """Return the end of the repository's name. Built images are named after services, so all count as one."""
    repository = Program.of_spec(spec).repository
    stack = (spec.get("Labels") or {}).get(LABEL_STACK, "")
    if f"/{repository_path(stack)}/" in repository:
        return "(built)"
    return posixpath.basename(repository)
