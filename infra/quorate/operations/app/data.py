"""Read, check and update the record of a stack's data during one command."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import cached_property, partial

from quorate.operations.app.removed_stack import forget_databases, removed_data
from quorate.operations.cluster.request_table import RequestTable
from quorate.operations.data.store import NotPermitted, RecordStore
from quorate.operations.deploy.findings import Finding, RefusalPolicy
from quorate.operations.deploy.leader_calls import Ask
from quorate.swarm.data import consent
from quorate.swarm.data.record import CONTAINER, Data, DataRecord, Storage, data_of, database, merged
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
        self._record: DataRecord | None = None
        self._may_write = True

    def refresh(self) -> None:
        """Call this after taking the lock, because another command may have written the record."""
        self._record = None

    def read(self, running: Specs) -> DataRecord:
        """Return the record, with whatever the running services add to it."""
        return consent.observed(self._load(running), data_of(running))

    def disagreements(self, running: Specs) -> list[Finding]:
        return self._findings(consent.disagreements(self._load(running), data_of(running)))

    def findings(self, running: Specs, wanted: Specs) -> list[Finding]:
        """Return the consent that a release needs, including any disagreement."""
        return self._findings(self._departures(running, data_of(wanted)))

    def database_findings(self, running: Specs, identities: Mapping[str, str]) -> list[Finding]:
        """Check only the databases, which needs no specs. `identities` has each wanted service's."""
        wanted = merged(database(service, identity) for service, identity in identities.items())
        departures = self._departures(running, wanted)
        return self._findings(departure for departure in departures if departure.old.is_database)

    def begin(self, running: Specs, wanted: Specs) -> None:
        """Call this with consent, before the first write. An interruption then leaves no disagreement."""
        data = data_of(wanted)
        record = self.read(running)
        if self._departures(running, data):
            record = replace(record, pending=data)
        self._write(record)

    def finish(self, before: Specs, after: Specs) -> None:
        """Call this once a release, a switch or a restore has changed the services to `after`."""
        self._write(consent.released(self._load(before), data_of(before), data_of(after)))
        if any(entry.is_database for entry in data_of(after)):
            self._ask(partial(forget_databases, stack=self._stack))

    def save(self, running: Specs) -> None:
        """Store what `read` returns. This settles no disagreement."""
        self._write(self.read(running))

    @cached_property
    def _store(self) -> RecordStore:
        return RecordStore(self._table.session, self._table.cluster)

    def _load(self, running: Specs) -> DataRecord:
        if self._record is None:
            self._stored = self._store.read(self._stack)
            self._record = self._stored or self._adopt(running)
        return self._record

    def _adopt(self, running: Specs) -> DataRecord:
        removed = DataRecord(self._ask(partial(removed_data, stack=self._stack)))
        return consent.released(removed, (), data_of(running)) if running else removed

    def _departures(self, running: Specs, wanted: Sequence[Data]) -> list[consent.Departure]:
        present = data_of(running)
        servers = {service for entry in present if entry.is_database for service in entry.services}
        relays = {service for entry in wanted if entry.storage is Storage.RDS for service in entry.services}
        # A service that becomes a relay was a server, even if its image and command do not show it.
        unrecognized = [database(name, CONTAINER) for name in sorted(relays - servers) if name in running]
        return consent.needs_consent(self._load(running), [*present, *unrecognized], wanted)

    def _findings(self, departures: Iterable[consent.Departure]) -> list[Finding]:
        return [self._finding(departure.hazard) for departure in departures]

    def _finding(self, hazard: consent.Hazard) -> Finding:
        """Either code gives consent for files on EFS. Older rules make only a warning of the first."""
        finding = Finding(hazard.code, hazard.service, hazard.cause, hazard.remedy)
        allowed = self._policy.allowed
        if finding.code != consent.FILES_ON_EFS or finding.code in allowed:
            return finding
        if consent.VOLUME_REPLACED in allowed or not self._policy.refuses(finding):
            return replace(finding, code=consent.VOLUME_REPLACED)
        return finding

    def _write(self, record: DataRecord) -> None:
        self._record = record
        if not self._may_write or record == (self._stored or DataRecord(())):
            return
        try:
            self._store.write(self._stack, record)
        except NotPermitted as error:
            self._may_write = False
            remedy = "Run `quorate up` to update the role's permissions"
            self._report(self._stack, f"warning: its data is not recorded: {error}. {remedy}")
        else:
            self._stored = record
