"""Read, check and update the record of a stack's data during one command."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cached_property, partial

from quorate.app.deployed.instance_periods import (
    with_checked_periods,
    with_planned_period,
    with_released_period,
)
from quorate.app.deployed.removed_stack import forget_databases, may_exist, removed_data, revised_files
from quorate.client.access.leader_calls import Ask
from quorate.client.aws.tagging import stack_tags
from quorate.client.data_records.store import NotPermitted, RecordStore
from quorate.client.data_records.unwritten import forget_unwritten, keep_unwritten, read_unwritten
from quorate.client.request_table import RequestTable
from quorate.cluster.status.databases import read_databases
from quorate.contract.databases import LABEL_SWITCHING, ManagedDatabase
from quorate.contract.file_system import FILE_SYSTEM_ITEM
from quorate.deploy.findings import Finding, RefusalPolicy
from quorate.deploy.read.cluster import read_volume_facts
from quorate.errors import Failed
from quorate.suggestions import Target, suggest
from quorate.swarm.data import consent
from quorate.swarm.data.identity import DatabaseIdentity
from quorate.swarm.data.record import (
    CONTAINER,
    Copy,
    Data,
    DataRecord,
    RecordedRoute,
    State,
    Storage,
    Switch,
    data_of,
    database,
    efs_addresses,
    merged,
    without_false_databases,
)
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.held_services import is_held
from quorate.swarm.state.services import Raw

Specs = Mapping[str, Raw]
"""All of a stack's services, by their names in the swarm."""


class StackData:
    """One stack's record. Methods raise Unknown if it is unreadable. Write only under the stack's lock."""

    def __init__(
        self,
        table: RequestTable,
        ask: Ask,
        stack: str,
        policy: RefusalPolicy,
        report: Callable[[str, str], None],
    ) -> None:
        self._table = table
        self._ask = ask
        self._stack = stack
        self._policy = policy
        self._report = report
        self._stored: DataRecord | None = None
        self._version = ""
        self._unwritten: DataRecord | None = None
        self._record: DataRecord | None = None
        self._may_write = True

    @property
    def stack(self) -> str:
        return self._stack

    @property
    def is_read(self) -> bool:
        """Whether reading the record needs no further request."""
        return self._record is not None

    def refresh(self) -> None:
        """Call this after taking the lock, because another command may have written the record."""
        self._record = None

    def read(self, running: Specs) -> DataRecord:
        """Return the record, with whatever the running services add to it."""
        return consent.observed(self._load(running), _present(running))

    def disagreements(self, running: Specs) -> list[Finding]:
        if not data_of(running):
            return []
        return self._findings(consent.disagreements(self._load(running), _present(running)))

    def findings(self, running: Specs, wanted: Specs, *, is_revision: bool = False) -> list[Finding]:
        """Return the consent that a release needs, including any disagreement."""
        # The first of equally likely successors is reported, and only a new service's needs consent.
        data = sorted(data_of(wanted), key=lambda entry: entry.services <= running.keys())
        departures = self._departures(running, data)
        if is_revision:
            departures = [found for found in departures if not self._has_switched(running, found)]
        else:
            departures += self._unrecognized_departures(running, data, departures)
        findings = []
        for found in departures:
            may_warn = is_revision or found.old.state is State.UNUSED
            warning = _similar_volume(found, running) if may_warn else None
            findings.append(warning or self._finding(found.hazard))
        return findings

    def routes(self, running: Specs) -> tuple[RecordedRoute, ...]:
        return self._load(running).routes

    def record_routes(self, running: Specs, routes: Sequence[RecordedRoute]) -> None:
        record = self._load(running)
        if tuple(routes) != record.routes:
            self._write(replace(record, routes=tuple(routes)))

    def rollback_findings(self, running: Specs, revision: Specs) -> list[Finding]:
        """Unlike files, a revision does not show that the user wants an abandoned database back."""
        findings = self.findings(running, revision, is_revision=True)
        if data := data_of(revision):
            returns = consent.returns(self._load(running), _present(running), data)
            findings += self._findings(found for found in returns if found.old.storage is Storage.RDS)
        return [*findings, *self._in_another_cluster(running, revision)]

    def database_findings(self, running: Specs, identities: Mapping[str, str]) -> list[Finding]:
        """Check only the databases, which needs no specs. `identities` has each wanted service's."""
        wanted = merged(database(service, identity) for service, identity in identities.items())
        departures = self._departures(running, wanted)
        return self._findings(departure for departure in departures if departure.old.is_database)

    def begin(self, running: Specs, wanted: Specs) -> None:
        """Call this with consent, before the first write. An interruption then leaves no disagreement."""
        data = data_of(wanted)
        if not data and not data_of(running):
            return
        record = self.read(running)
        in_use = {entry.key for entry in record.in_use}
        present = _present(running)
        # While a removed stack returns, a new volume's service can exist before those of its old ones.
        is_returning = not in_use <= {entry.key for entry in present}
        is_growing = any(entry.is_written and entry.key not in in_use for entry in data)
        if (is_returning and is_growing) or consent.needs_consent(record, present, data):
            record = replace(record, pending=data)
        self._write(record)

    def plan_instances(self, running: Specs, wanted: Specs) -> None:
        """Call this after `begin`, once the relays that the release replaces have stopped."""
        if not data_of(wanted) and not data_of(running):
            return
        self._write(with_planned_period(self._load(running), running, wanted, time.time()))

    def finish(self, before: Specs, after: Specs) -> None:
        """Call this once a release, a switch or a restore has changed the services to `after`."""
        data = data_of(after)
        if not data and not data_of(before):
            return
        record = consent.released(self._load(before), _present(before), data)
        self._write(with_released_period(record, after, time.time()))
        if any(entry.is_database for entry in data):
            self._ask(partial(forget_databases, stack=self._stack))

    def save(self, running: Specs) -> None:
        """Store what `read` returns. This settles no disagreement."""
        if data_of(running):
            self._write(self.read(running))

    def require_no_switch(self, running: Specs, env: str = "") -> None:
        """Raise Failed if an interrupted `quorate data` may have replaced only part of the data."""
        if data_of(running) and (switch := self._load(running).open_switch):
            raise Failed(self._describe_unfinished(switch, env))

    def require_consistent(self, running: Specs, env: str = "") -> None:
        """Raise Failed if the data is half replaced, or if the services are halfway to other data."""
        self.require_no_switch(running, env)
        used = {entry.key for entry in data_of(running)}
        if not used:
            return
        agreed = {entry.key for entry in self._load(running).pending}
        if agreed and agreed != used:
            raise Failed(
                f"a release or a restore that moves {self._stack} to other data is unfinished. Repeat its "
                "command, or roll it back"
            )

    def check_release(self, running: Specs, wanted: Specs, env: str) -> str:
        """Raise Failed if `quorate data` must first finish a switch.

        It cannot while the data's services are missing or held. Then return why the release starts nothing.
        """
        if not data_of(running) and not data_of(wanted):
            return ""
        record = self._load(running)
        if record.open_switch is None:
            return ""
        reason = self._describe_unfinished(record.open_switch, env)
        if {entry.key for entry in record.in_use} <= {entry.key for entry in _present(running)}:
            raise Failed(reason)
        return reason

    def forget_start(self, running: Specs) -> None:
        """End a switch that lacks only its start, because the user has stopped or started the application."""
        if not data_of(running):
            return
        record = self.read(running)
        if record.switch and record.switch.is_renamed:
            self._write(replace(record, switch=None))

    def record_copies(self, running: Specs, copies: Iterable[Copy], switch: Switch | None = None) -> None:
        """Store the list of copies and the unfinished switch. Raises Failed if the role may not."""
        self._write(replace(self.read(running), copies=tuple(copies), switch=switch))
        if not self._may_write and not self._version:
            raise Failed(
                f"cannot record the copies of {self._stack}. Run {suggest('up')} to update the role's "
                "permissions, and repeat the command"
            )

    def _describe_unfinished(self, switch: Switch, env: str) -> str:
        finish = Target(env=env).command_line("data restore", switch.incoming)
        undo = Target(env=env).command_line("data restore", switch.kept.name)
        return (
            f"the switch of {self._stack} to copy {switch.incoming} is unfinished, so its data may be "
            f"inconsistent. Finish it with `{finish}`, or undo it with `{undo}`"
        )

    @cached_property
    def _store(self) -> RecordStore:
        return RecordStore(self._table.session, self._table.cluster)

    def _load(self, running: Specs) -> DataRecord:
        if self._record is not None:
            return self._record
        try:
            self._stored, self._version = self._store.read_with_version(self._stack)
        except NotPermitted as error:
            self._go_without_record(error)
        if self._stored:
            self._unwritten = self._ask(partial(read_unwritten, stack=self._stack, version=self._version))
            latest = self._resume(_latest(self._stored, self._unwritten, running), running)
            self._record = with_checked_periods(without_false_databases(latest, running), running)
        else:
            self._record = self._adopt(running)
        return self._record

    def _adopt(self, running: Specs) -> DataRecord:
        """Derive the first record of a stack that Quorate 0.5.0 may have deployed."""
        removed = self._ask(partial(removed_data, stack=self._stack))
        if not running:
            return DataRecord(removed)
        files = self._ask(partial(revised_files, stack=self._stack))
        return consent.released(DataRecord(merged([*files, *removed])), (), data_of(running))

    def _resume(self, stored: DataRecord, running: Specs) -> DataRecord:
        """Add what may have happened to a stack's data since its services were removed."""
        if _present(running):
            return stored
        if removed := self._ask(partial(removed_data, stack=self._stack)):
            # The command that removed them may have been unable to write the record.
            entries = {entry.key: entry for entry in removed if entry.storage is Storage.SHARED}
            entries |= {entry.key: entry for entry in stored.data}
            # The volumes include those of old revisions, but the databases were in use.
            entries |= {entry.key: entry for entry in removed if entry.is_database}
            return replace(stored, data=merged(entries.values()))
        if any(entry.instance for entry in stored.in_use):
            return _with_restored_instances(stored, read_databases(self._table).instances)
        return stored

    def _departures(self, running: Specs, wanted: Sequence[Data]) -> list[consent.Departure]:
        if not wanted and not data_of(running):
            return []
        servers = DataRecord(data_of(running)).identities
        relays = {service for entry in wanted if entry.storage is Storage.RDS for service in entry.services}
        # A service that becomes a relay was a server, even if its image and command do not show it.
        unrecognized = [name for name in sorted(relays - servers.keys()) if name in running]
        present = [
            *_present(running),
            *(database(name, CONTAINER) for name in unrecognized if not is_held(running[name])),
        ]
        active = {entry.key for entry in present}
        return [
            departure
            for departure in consent.needs_consent(self._load(running), present, wanted)
            if departure.old.key in active or self._is_at_stake(departure.old)
        ]

    def _unrecognized_departures(
        self, running: Specs, wanted: Sequence[Data], known: Sequence[consent.Departure]
    ) -> list[consent.Departure]:
        """Omit the volumes that are `known`, and those of a database that is."""
        if not wanted:
            return []
        present = _present(running)
        active = {entry.key for entry in present}
        reported = {found.old.key for found in known}
        servers = {found.old.name for found in known if found.old.storage is Storage.CONTAINER}
        return [
            found
            for found in consent.unrecognized_departures(self._load(running), present, wanted)
            if found.old.key not in reported and not found.old.services & servers
            if found.old.key in active or self._is_at_stake(found.old)
        ]

    def _has_switched(self, running: Specs, departure: consent.Departure) -> bool:
        """A switch that renames a relay leaves the stopped one beside its successor until it has finished."""
        stopped = {name: spec for name, spec in running.items() if LABEL_SWITCHING in spec["Labels"]}
        left = {entry.key for entry in data_of(stopped) if entry.storage is Storage.RDS}
        agreed = {entry.key for entry in self._load(running).pending}
        arrived = agreed & {entry.key for entry in _present(running)}
        return departure.old.key in left and departure.new is not None and departure.new.key in arrived

    def _in_another_cluster(self, running: Specs, revision: Specs) -> Iterator[Finding]:
        """The revisions of a restored swarm have the addresses of the cluster that took the backup."""
        started = {name: spec for name, spec in running.items() if not is_held(spec)}
        held = data_of({name: spec for name, spec in running.items() if is_held(spec)})
        unmounted = dict(efs_addresses(revision).items() - efs_addresses(started).items())
        remedy = f"Run {suggest('deploy')} with the files of that release"
        for entry in data_of(revision):
            service = min(entry.services)
            address = unmounted.get(entry.name)
            if address and address != self._table.read_item(FILE_SYSTEM_ITEM, str):
                cause = f"volume {entry.name} would be on {address}, which is not the cluster's file system"
                yield Finding(consent.VOLUME_REPLACED, service, cause, remedy)
            if entry.instance and any(other.key == entry.key for other in held):
                instances = read_databases(self._table).instances
                if all(instance.resource_id != entry.resource_id for instance in instances):
                    cause = f"{service} would use an instance that the cluster does not have"
                    yield Finding("database-missing", service, cause, remedy)

    def _is_at_stake(self, unused: Data) -> bool:
        """A volume that no service mounts may have been deleted, or be that of the stack's former project."""
        if unused.storage not in (Storage.PINNED, Storage.DURABLE):
            return True
        if "stack-inherited" in self._policy.allowed:
            return False
        if unused.external:
            return True
        facts = read_volume_facts(self._table)
        if facts.registry and not facts.registry.revision:
            facts = replace(facts, registry=None)  # A new cluster has not yet found its volumes.
        return may_exist(unused.name, unused.storage, facts)

    def _findings(self, departures: Iterable[consent.Departure]) -> list[Finding]:
        return [self._finding(departure.hazard) for departure in departures]

    def _finding(self, hazard: consent.Hazard) -> Finding:
        """Either code gives consent for files on EFS."""
        finding = Finding(hazard.code, hazard.service, hazard.cause, hazard.remedy)
        allowed = self._policy.allowed
        if finding.code != consent.FILES_ON_EFS or finding.code in allowed:
            return finding
        if consent.VOLUME_REPLACED in allowed or not self._policy.refuses(finding):
            return replace(finding, code=consent.VOLUME_REPLACED)
        return finding

    def _write(self, record: DataRecord) -> None:
        self._record = record
        if record == (self._stored or DataRecord(())) and not self._unwritten:
            return
        if self._may_write:
            self._write_parameter(record)
        # Without a parameter, the next command derives the record from the services, which cannot disagree.
        if not self._may_write and self._version and record != self._unwritten:
            self._ask(partial(keep_unwritten, stack=self._stack, version=self._version, record=record))
            self._unwritten = record

    def _write_parameter(self, record: DataRecord) -> None:
        tags = stack_tags(self._table) if self._stored is None else {}
        self._ask(StackEngine.renew_locks)  # A command that has lost its lock must not write.
        try:
            self._store.write(self._stack, record, tags, partial(self._report, self._stack))
        except NotPermitted as error:
            self._go_without_record(error)
            return
        self._stored = record
        self._unwritten = None
        if self._version:
            self._ask(partial(forget_unwritten, stack=self._stack))
            self._version = ""

    def _go_without_record(self, error: NotPermitted) -> None:
        if self._may_write:
            remedy = f"Run {suggest('up')} to update the role's permissions"
            self._report(
                self._stack, f"warning: its data is not recorded outside the swarm: {error}. {remedy}"
            )
        self._may_write = False


def _similar_volume(departure: consent.Departure, running: Specs) -> Finding | None:
    """Return the warning that replaces a hazard which is only a guess."""
    old, new = departure.old, departure.new
    if new is None or new in data_of(running) or not consent.shares_only_image(old, new, running):
        return None
    service = departure.hazard.service
    cause = f"{service} gets volume {new.name}, and no service mounts {old.name}, which its image used"
    remedy = f"If it needs that data, give the new volume `name: {old.name}`"
    return Finding("similar-volume", service, cause, remedy)


def _latest(stored: DataRecord, unwritten: DataRecord | None, running: Specs) -> DataRecord:
    if unwritten is None:
        return stored
    if not any(map(is_held, running.values())):
        return unwritten
    # It comes from a backup, and a later one may be lost. As after an unfinished switch, the user chooses.
    possible = {entry.key: entry for entry in (*stored.pending, *unwritten.in_use, *unwritten.pending)}
    return replace(stored, pending=merged(possible.values()), periods=())


def _with_restored_instances(record: DataRecord, instances: Sequence[ManagedDatabase]) -> DataRecord:
    """Follow each database into a recreated cluster, which `up` starts only from its last snapshot."""
    existing = {instance.resource_id for instance in instances}
    names = {entry.instance for entry in record.data}
    restored = [instance for instance in instances if instance.restored]
    renamed = [instance for instance in restored if instance.name not in names]

    def follow(entry: Data) -> Data:
        if not entry.instance or entry.resource_id in existing or entry not in record.in_use:
            return entry
        heirs = [instance for instance in restored if instance.name == entry.instance] or renamed
        if len(heirs) != 1:
            return entry
        return replace(entry, name=str(DatabaseIdentity.parse(entry.identity).moved_to(heirs[0])))

    return replace(record, data=merged(map(follow, record.data)))


def _present(running: Specs) -> tuple[Data, ...]:
    """A stack that a swarm restore holds has the specs of a backup, which say nothing about its data."""
    return () if any(map(is_held, running.values())) else data_of(running)
