"""Choose the services of a backup that would use data which their stack has left. No I/O happens here."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from quorate.contract.databases import LABEL_DATABASE
from quorate.contract.labels import LABEL_APP_PREFIX
from quorate.contract.restore import UNREADABLE, RecordedData
from quorate.errors import Unknown
from quorate.swarm.data.consent import DATABASE_CHANGE, VOLUME_REPLACED, needs_consent, returns
from quorate.swarm.data.record import Data, DataRecord, Storage, data_of, efs_addresses
from quorate.swarm.state.held_services import is_held, release_command
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.stacks import LABEL_STACK

_LABEL_PROJECT = f"{LABEL_APP_PREFIX}project"


@dataclass
class OutdatedData:
    """The names of the services to hold, and the warnings that say why and how to continue."""

    services: set[str] = field(default_factory=set)
    warnings: list[str] = field(default_factory=list)


def find_outdated(
    services: Sequence[SwarmService], recorded: RecordedData, *, is_foreign: bool
) -> OutdatedData:
    """Check each stack that `quorate deploy` has released. `is_foreign`: another cluster took the backup."""
    stacks: dict[str, dict[str, Raw]] = {}
    for service in services:
        if _LABEL_PROJECT in service.labels and not service.run_of:
            stacks.setdefault(service.labels.get(LABEL_STACK, ""), {})[service.name] = service.spec
    outdated = OutdatedData()
    for name, specs in sorted(stacks.items()):
        stack = _Stack(name, specs, data_of(specs))
        stranded = list(stack.in_source_cluster()) if is_foreign else []
        causes = [*stranded, *stack.departures(recorded, is_foreign=is_foreign)]
        held = {service for cause in causes for service in stack.users(cause.data)}
        # The backup may have been taken during the hold of an earlier restore.
        held.update(service for service, spec in specs.items() if is_held(spec))
        if held:
            outdated.services |= held
            outdated.warnings += dict.fromkeys(cause.text for cause in causes)
            outdated.warnings.append(stack.remedy(causes, is_stranded=bool(stranded)))
        else:
            outdated.warnings += stack.doubts(recorded)
    return outdated


@dataclass(frozen=True)
class _Cause:
    """Why the users of some data are held, and the `--allow` that the next release needs, if any."""

    data: Data
    text: str
    allow: str = ""


@dataclass(frozen=True)
class _Stack:
    """An application, as the backup has it."""

    name: str
    specs: Mapping[str, Raw]
    data: Sequence[Data]

    def departures(self, recorded: RecordedData, *, is_foreign: bool) -> Iterator[_Cause]:
        if self.name not in recorded.records and recorded.is_complete:
            return
        try:
            record = DataRecord.from_json(recorded.records.get(self.name, UNREADABLE))
        except Unknown:
            cause = f"the data of {self.name} may have changed, because its record could not be read"
            yield from (_Cause(data, cause) for data in self.data if data.is_written)
            return
        if record.open_switch:
            cause = f"`quorate data` may have replaced only part of the data of {self.name}"
            yield from (_Cause(data, cause) for data in self.data if data.is_written)
        # `deploy` asks again after an unfinished switch, and does not read another cluster's record.
        asks_again = is_foreign or bool(record.pending)
        for departure in (*needs_consent(record, (), self.data), *returns(record, (), self.data)):
            if data := departure.new:
                code = DATABASE_CHANGE if data.is_database else VOLUME_REPLACED
                yield _Cause(data, f"with this backup, {departure.hazard.cause}", code if asks_again else "")

    def in_source_cluster(self) -> Iterator[_Cause]:
        """Specs have the addresses of RDS and EFS, which belong to the cluster that took the backup."""
        on_efs = efs_addresses(self.specs)
        for data in self.data:
            if data.storage is Storage.RDS:
                text = f"{min(data.services)} would use database {data.instance} of the old cluster"
                yield _Cause(data, text, DATABASE_CHANGE)
            elif data.name in on_efs:
                yield _Cause(data, f"volume {data.name} is on the file system of the old cluster")

    def users(self, data: Data) -> set[str]:
        """Include a database's set-up, which bypasses the relay, and its clients, which could only fail."""
        clients = set()
        for service, spec in self.specs.items():
            if f"QUORATE_IDENTITY={data.name}" in (_container(spec).get("Env") or ()):
                clients.add(service)
            for key, value in (_container(spec).get("Labels") or {}).items():
                if key.startswith(f"{LABEL_DATABASE}.") and value == data.name:
                    clients.add(service)
        return data.services | clients

    def remedy(self, causes: Sequence[_Cause], *, is_stranded: bool) -> str:
        command = self._deploy_command()
        for code in sorted({cause.allow for cause in causes if cause.allow}):
            command += f" --allow {code}"
        step = f"run `{command}` with its current files"
        if is_stranded:
            step = f"follow `quorate docs backup move-rds-and-efs`, and then {step}"
        return f"{self.name} has held services, which stay stopped. To continue, {step}"

    def doubts(self, recorded: RecordedData) -> Iterator[str]:
        """A restore cannot try a login, and no record has a password."""
        remedy = f"after the backup, run `{self._deploy_command()}` now"
        if self.data and self.name not in recorded.records:
            yield f"{self.name} was not compared with a data record. If it switched to other data {remedy}"
        if any(data.storage is Storage.RDS for data in self.data):
            yield f"{self.name} logs in to RDS with the password in the backup. If that was changed {remedy}"

    def _deploy_command(self) -> str:
        return release_command(next(iter(self.specs.values())))


def _container(spec: Raw) -> Raw:
    return spec["TaskTemplate"].get("ContainerSpec") or {}
