"""The RDS instances that a stack uses or has kept.

A restored instance is named after its time, so a repeated command finds it without a journal.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from functools import cached_property, partial

from quorate.app.application import Application
from quorate.app.database.identity import SETUP_SUFFIX, relayed_database
from quorate.app.database.rebase import has_address
from quorate.app.database.restore_source import Source, StackPast, choose_source
from quorate.app.deployed.record import Specs, StackData
from quorate.app.deployed.serving import StackHistory
from quorate.app.ownership import require_owner
from quorate.client.access.leader_calls import Ask
from quorate.client.data_records.store import RecordStore
from quorate.client.request_table import RequestTable
from quorate.cluster.status.databases import read_databases
from quorate.contract.databases import LONGEST_DATABASE_NAME, ManagedDatabase, ManagedDatabases
from quorate.deploy.findings import RefusalPolicy
from quorate.errors import Failed, UsageError
from quorate.suggestions import suggest
from quorate.swarm.data.record import DataRecord, State
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import job_of_run
from quorate.swarm.state.stacks import LABEL_STACK
from quorate.timestamps import parse_timestamp

_TIME_SUFFIX = re.compile(r"-\d{8}-\d{6}$")
_LONGEST_STEM = LONGEST_DATABASE_NAME - len("-YYYYMMDD-hhmmss")


def restored_name(instance: str, at: str) -> str:
    return f"{_stem(instance)}-{parse_timestamp(at):%Y%m%d-%H%M%S}"


def _stem(instance: str) -> str:
    return _TIME_SUFFIX.sub("", instance)[:_LONGEST_STEM].rstrip("-")


@dataclass(frozen=True)
class StackInstances:
    """A stack's relation to the cluster's instances, which are named by their keys in `databases`."""

    application: Application
    table: RequestTable
    data: StackData
    running: Specs
    record: DataRecord
    history: StackHistory
    cluster: ManagedDatabases
    all_services: Specs

    @classmethod
    def read(
        cls, application: Application, table: RequestTable, ask: Ask, report: Callable[[str, str], None]
    ) -> StackInstances:
        stack = application.stack
        running = ask(partial(StackEngine.stack, name=stack)).specs
        require_owner(application, running.values())
        data = StackData(table, ask, stack, RefusalPolicy(), report)
        services = ask(partial(StackEngine.objects, kind="service"))
        return cls(
            application,
            table,
            data,
            running,
            record=data.read(running),
            history=ask(partial(StackHistory.read, stack=stack)),
            cluster=read_databases(table),
            all_services={name: raw["Spec"] for name, raw in services.items()},
        )

    @property
    def relays(self) -> dict[str, str]:
        """The instance of each running relay."""
        return {name: relayed_database(spec) for name, spec in self.running.items() if relayed_database(spec)}

    @property
    def kept(self) -> list[ManagedDatabase]:
        """The instances that the stack has left, or has restored and never switched to."""
        return [
            instance
            for instance in self.cluster.instances
            if self.services_of(instance.name) and not self.stacks_on(instance.name)
        ]

    def services_of(self, instance: str) -> set[str]:
        """Name the stack's services whose data an instance has or had."""
        recorded = (entry for entry in self.record.data if instance and entry.instance == instance)
        services = {service for entry in recorded for service in entry.services}
        if services or not _TIME_SUFFIX.search(instance):
            return services
        if any(entry.instance == instance for record in self._records.values() for entry in record.data):
            return set()  # Another stack's instance can have the same stem.
        return {relay for relay, current in self.relays.items() if _stem(current) == _stem(instance)}

    def stacks_on(self, instance: str) -> set[str]:
        """Name the stacks, including removed ones, whose current data is in an instance."""
        relays = (spec for spec in self.all_services.values() if relayed_database(spec) == instance)
        stacks = {spec["Labels"].get(LABEL_STACK, "") for spec in relays}
        for stack, record in self._records.items():
            current = (entry for entry in (*record.data, *record.pending) if entry.state is not State.LEFT)
            if any(entry.instance == instance for entry in current):
                stacks.add(stack)
        return stacks

    def direct_clients(self, name: str) -> list[str]:
        """Name the services of any stack that have an instance's address, and so do not follow a relay."""
        instance = self.cluster.named(name)
        own = {relay + suffix for relay in self.relays for suffix in ("", SETUP_SUFFIX)}
        return sorted(
            service
            for service, spec in self.all_services.items()
            if instance and service not in own and has_address(spec, instance.host)
        )

    def lasting_clients(self, name: str) -> list[str]:
        """Like `direct_clients`, but a job stands for its runs, which keep their settings after they end."""
        jobs = {client: job_of_run(self.all_services[client]) for client in self.direct_clients(name)}
        return [client for client, job in jobs.items() if job not in self.all_services]

    def choose_relay(self, service: str | None, instance: str = "") -> str:
        """Return the relay that the user has named, or else that of `instance`, or the only one."""
        relays = self.relays.keys()
        if not relays:
            raise Failed(
                f"{self.application.stack} runs no database on RDS. For one in a container, see "
                "`quorate docs storage restore-a-snapshot`"
            )
        if service is None:
            matches = relays & self.services_of(instance) or set(relays)
        else:
            matches = relays & {self.application.service(service)}
        if len(matches) != 1:
            names = ", ".join(sorted(map(self.application.short_name, relays)))
            raise UsageError(f"--database must name one of the services on RDS: {names}")
        return matches.pop()

    def has_switched(self, relay: str, instance: str) -> bool:
        """Return whether the relay uses an instance, and nothing remains of the switch to it."""
        good = self.history.last_good.specs if self.history.last_good else {}
        is_used = self.relays[relay] == relayed_database(good.get(relay, {})) == instance
        awaits_start = self.record.switch is not None and self.record.switch.is_pending_start
        return is_used and not self.record.pending and not awaits_start

    def former_instance(self, relay: str, target: str) -> str:
        """Name the instance that a switch leaves, even if it has begun, or return an empty string."""
        if self.has_switched(relay, target):
            return ""
        releases = [self.running, *(revision.specs for revision in reversed(self.history.revisions))]
        names = (relayed_database(specs.get(relay, {})) for specs in releases)
        return next((name for name in names if name not in ("", target)), "")

    def require_switchable(self, relay: str, name: str) -> None:
        """Raise Failed for the obstacles that are known before an instance is created."""
        self.data.require_no_switch(self.running, self.application.env)
        if disagreements := self.data.disagreements(self.running):
            raise Failed(disagreements[0].message)
        good = self.history.last_good
        if good is None or not relayed_database(good.specs.get(relay, {})):
            raise Failed(f"no good release has {relay} on RDS. Run {suggest('deploy')}")
        others = self.stacks_on(name) - {self.application.stack}
        others |= {other for other, used in self.relays.items() if used == name and other != relay}
        if others:
            raise Failed(f"database {name} now has the data of {min(others)}. Nothing was changed")
        self._require_same_version(relay, name)

    def source(self, relay: str, at: str, requested: str | None = None) -> Source:
        """Like `source_at`, but the user may have requested another instance."""
        past = StackPast(self.table, self.cluster, self.record, self.history.revisions, self.relays)
        source = choose_source(past, relay, at, requested)
        self._require_same_version(relay, source.instance.name)
        return source

    def _require_same_version(self, relay: str, name: str) -> None:
        current = self.cluster.named(self.relays[relay])
        other = self.cluster.named(name)
        if current and other and current.version != other.version:
            raise Failed(
                f"database {name} has PostgreSQL {other.version}, but the running release is for "
                f"{current.version}. Deploy with that image and `x-quorate: {{database: {name}}}` first"
            )

    @cached_property
    def _records(self) -> dict[str, DataRecord]:
        stored = RecordStore(self.table.session, self.table.cluster).read_all()
        return stored | {self.application.stack: self.record}
