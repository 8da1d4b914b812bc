"""Take a stack's databases and logins from its running services to those of a release.

`switch` runs before the release's first write, and `lockouts` after its last. Both are safe to repeat.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from functools import cached_property, partial

from quorate.operations.app.data import StackData
from quorate.operations.app.database.identity import changes, identities, relayed_database
from quorate.operations.app.database.login import Relay, is_stopped, relays, variables_of
from quorate.operations.app.database.old_passwords import (
    container_logins,
    old_passwords,
    overwritten_passwords,
    unrestored_logins,
    untested_logins,
)
from quorate.operations.app.database.setup_plan import MANUAL_PASSWORD, SET_PASSWORD, setup_notes
from quorate.operations.app.database.setup_runs import SetupRuns
from quorate.operations.app.database.switch import prepare_switch
from quorate.operations.deploy.check.prepare import Prepared
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.revisions import Revision
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import LABEL_STACK, StackState


@dataclass
class Transition:
    """One release's effect on data. `revision` is None for a release from files."""

    runs: SetupRuns
    data: StackData
    before: StackState
    prepared: Prepared
    revision: Revision | None
    is_settled: bool
    """Whether the stack's last deployment has succeeded, so that its logins need no second check."""
    _restored: set[str] = field(default_factory=set)

    @cached_property
    def wanted(self) -> dict[str, Raw]:
        """The stack's specs after the release, including those that a rollback does not write."""
        removed = {change.service for change in self.prepared.preview.changes if change.action == "remove"}
        kept = {name: spec for name, spec in self._running.items() if name not in removed}
        if self.revision:
            kept |= {relay.setup["Name"]: relay.setup for relay in self._relays}
        return {**kept, **self.prepared.specs.services}

    @property
    def rollout(self) -> Prepared:
        """The deployment that remains after `switch`."""
        preview = self.prepared.preview
        migrations = dict(preview.migrations)
        for relay in self._targets:
            migrations[relay.setup["Name"]] = "skip"
        return replace(self.prepared, preview=replace(preview, migrations=migrations))

    def findings(self) -> Iterator[Finding]:
        yield from self.data.findings(self._running, self.wanted, is_revision=self.revision is not None)
        yield from container_logins(self._running, self.wanted)
        if self.revision:
            yield from self._unavailable_instances()
            for relay in self._relays:
                yield from unrestored_logins(relay, self._running)
            return
        yield from old_passwords(self.runs.leader.ask, self._running, self.prepared.specs)
        yield from untested_logins(self._running, self.prepared.specs)
        for relay in self._relays:
            yield from setup_notes(relay)
            if self._sets_password(relay):
                yield from overwritten_passwords(relay, self._running, self.prepared.specs)

    def switch(self) -> None:
        """Prepare each new database while the old one still serves, and only then stop the old one."""
        runs = self.runs
        if self.revision:
            self._restored = runs.restore_logins(self.revision, self.before, allow_change=bool(self._targets))
        else:
            for relay in self._targets:
                runs.run(relay.setup["Name"], self.prepared.specs)
        self.data.begin(self._running, self.wanted)
        prepare_switch(runs.leader.ask, runs.planner.stack, self._running, self.wanted, runs.say)

    def lockouts(self) -> Iterator[tuple[str, Relay]]:
        """Yield each service whose password the server rejects. Only a changed login is tested."""
        for relay in self._relays:
            untested = relay.used_passwords - self._working_passwords(relay)
            refused = {password for password in sorted(untested) if self.runs.is_refused(relay, password)}
            for name, passwords in relay.client_passwords.items():
                if passwords <= refused and not is_stopped(relay.specs[name]):
                    yield name, relay

    def is_repaired_by_rerun(self, relay: Relay) -> bool:
        """Return whether the setup would set the one password that the clients use."""
        specs = self.prepared.specs
        return relay.used_passwords == {relay.manual_password_in(specs) or relay.declared_password_in(specs)}

    def finish(self) -> None:
        self.data.finish(self._running, self.wanted)
        for relay in filter(self._is_migrated, self._relays):
            self.runs.report_time_zone(relay)

    @cached_property
    def _running(self) -> dict[str, Raw]:
        return self.before.specs

    @cached_property
    def _relays(self) -> list[Relay]:
        return relays(self.revision.specs if self.revision else self.prepared.specs.services)

    @cached_property
    def _arrivals(self) -> list[Relay]:
        present = identities(self._running).values()
        return [relay for relay in self._relays if relay.identity not in present]

    @cached_property
    def _targets(self) -> list[Relay]:
        """The relays whose databases take the place of running ones."""
        return self._arrivals if any(changes(identities(self._running), identities(self.wanted))) else []

    def _is_migrated(self, relay: Relay) -> bool:
        return self.prepared.preview.migrations.get(relay.setup["Name"]) == "run"

    def _sets_password(self, relay: Relay) -> bool:
        return self._is_migrated(relay) and variables_of(relay.setup).get(SET_PASSWORD) == "true"

    def _working_passwords(self, relay: Relay) -> set[str]:
        variables = variables_of(relay.setup)
        declared = variables.get("POSTGRES_PASSWORD", "")
        if relay.setup["Name"] in self._restored:
            return {relay.manual_password or declared}
        if self._sets_password(relay):
            return {variables.get(MANUAL_PASSWORD, declared)}
        for earlier in relays(self._running):
            if earlier.identity == relay.identity and self.is_settled:
                return earlier.used_passwords
        return set()

    def _unavailable_instances(self) -> Iterator[Finding]:
        remedy = "Name another database in `x-quorate.database`, and deploy"
        for relay in self._arrivals:
            instance = self.runs.planner.instance(relay)
            if instance is None:
                cause = f"{relay.name} would return to an instance that no longer exists"
                yield Finding("database-missing", relay.name, cause, remedy)
                continue
            for name, raw in self.runs.leader.ask(partial(StackEngine.objects, kind="service")).items():
                spec = raw["Spec"]
                is_foreign = (spec.get("Labels") or {}).get(LABEL_STACK) != self.runs.planner.stack
                if is_foreign and relayed_database(spec) == instance.name:
                    cause = f"{relay.name} would use database {instance.name}, which {name} uses"
                    yield Finding("database-in-use", relay.name, cause, remedy)
