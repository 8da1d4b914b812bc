"""Take a stack's databases and logins from its running services to those of a release.

`switch` runs before the release's first write, and `lockouts` after its last. Both are safe to repeat.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import dataclass, field, replace
from functools import cached_property, partial

from quorate.app.database.clients import contents_of, variables_of
from quorate.app.database.identity import CHANGE, changes, identities, relayed_database
from quorate.app.database.login import Relay, Setting, Specs, login_of, relays
from quorate.app.database.old_passwords import (
    container_logins,
    old_passwords,
    replaced_passwords,
    unrestored_logins,
    untested_logins,
)
from quorate.app.database.rebase import has_address, retargeted
from quorate.app.database.setup_plan import CANDIDATES, SET_PASSWORD, setup_notes
from quorate.app.database.setup_runs import Lockout, SetupRuns, logins_to_restore
from quorate.app.database.switch import prepare_switch
from quorate.app.deployed.record import StackData
from quorate.app.routes.login_record import record_logins
from quorate.cluster.status.databases import read_databases
from quorate.deploy.check.prepare import Prepared
from quorate.deploy.findings import Finding
from quorate.deploy.plan.preview import DeployPreview
from quorate.deploy.revisions.store import Revision
from quorate.swarm.data.record import State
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
    good: Specs
    """The specs of the last good release."""
    earlier_passwords: Collection[str]
    """The relays whose password a rollback restores."""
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
    def preview(self) -> DeployPreview:
        """The preview to show, which includes the setups that `switch` runs for a revision."""
        preview = self.prepared.preview
        if self.revision is None:
            return preview
        migrations = dict(preview.migrations)
        reasons = dict(preview.migration_reasons)
        for relay in logins_to_restore(self.revision, self.before, self.earlier_passwords):
            migrations[relay.setup["Name"]] = "run"
            reasons[relay.setup["Name"]] = "it restores the login"
        return replace(preview, migrations=migrations, migration_reasons=reasons)

    @property
    def rollout(self) -> Prepared:
        """The deployment that remains after `switch`."""
        preview = self.prepared.preview
        migrations = dict(preview.migrations)
        for relay in self._targets:
            migrations[relay.setup["Name"]] = "skip"
        return replace(self.prepared, preview=replace(preview, migrations=migrations))

    def findings(self, *, may_ask: bool) -> Iterator[Finding]:
        """Asking a server takes a task, which a preview must not start."""
        yield from self.data.findings(self._running, self.wanted, is_revision=self.revision is not None)
        yield from container_logins(self._running, self.wanted)
        if self.revision:
            yield from self._unavailable_instances()
            for relay in self._relays:
                yield from unrestored_logins(relay, self._running)
            return
        yield from self._clients_of_left_instances()
        for relay in self._relays:
            yield from self._old_passwords(relay, may_ask=may_ask)
            yield from untested_logins(relay, self._running)
            yield from setup_notes(relay)

    def switch(self) -> None:
        """Prepare each new database while the old one still serves, and only then stop the old one."""
        runs = self.runs
        if self.revision:
            self._restored = runs.restore_logins(
                self.revision, self.before, self.earlier_passwords, allow_change=bool(self._targets)
            )
        else:
            for relay in self._targets:
                runs.run(relay.setup["Name"], self.prepared.specs)
        for relay in self._targets:
            self._copy_serving_user(relay)
        self.data.begin(self._running, self.wanted)
        prepare_switch(runs.leader.ask, runs.planner.stack, self._running, self.wanted, runs.say)
        self.data.plan_instances(self._running, self.wanted)

    def lockouts(self) -> Iterator[tuple[Relay, Lockout]]:
        """Yield each relay whose server rejects a service. Only a changed login is tested."""
        for relay in filter(self._has_untested_login, self._relays):
            lockout = self.runs.locked_out(relay, self.good)
            if lockout.services:
                yield relay, lockout

    def finish(self) -> None:
        self.data.finish(self._running, self.wanted)
        record_logins(self.data, self._running, self.wanted)
        for relay in filter(self._is_migrated, self._relays):
            if variables_of(relay.setup).keys() & {"TZ", "QUORATE_SOURCE", f"{CANDIDATES}_FILE"}:
                self.runs.report_warnings(relay)

    @cached_property
    def _running(self) -> dict[str, Raw]:
        return self.before.specs

    @cached_property
    def _relays(self) -> list[Relay]:
        if self.revision:
            return relays(self.revision.specs)
        return relays(self.prepared.specs.services, contents_of(self.prepared.specs))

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
        return self._is_migrated(relay) and variables_of(relay.setup).get(SET_PASSWORD) != "false"

    def _has_untested_login(self, relay: Relay) -> bool:
        if relay.setup["Name"] in self._restored or self._sets_password(relay):
            return bool(relay.candidates - {relay.password})
        earlier = relay.predecessor(self._running)
        if earlier is None or not self.is_settled:
            return True
        if relay.logins | earlier.logins <= {relay.password}:
            return False
        tested = {name: client.logins for name, client in earlier.clients.items()}
        return any(client.logins - tested.get(name, set()) for name, client in relay.active_clients.items())

    def _old_passwords(self, relay: Relay, *, may_ask: bool) -> Iterator[Finding]:
        """After ALTER ROLE, the password to replace is not the declared one."""
        replaced = replaced_passwords(relay, self._running)
        if not replaced:
            return
        unknown = relay.candidates - {relay.password, *(old.value for old in replaced)}
        if relay.repeats_logins(self.good):
            unknown = set()
        serving = relay.predecessor(self._running)
        if unknown and serving and relay.password and may_ask:
            accepted = self.runs.accepted(serving, unknown) or set()
            replaced |= set(map(Setting, accepted & unknown))
        elif unknown & relay.logins:
            cause = f"a client of {relay.name} may have another password than the new POSTGRES_PASSWORD"
            yield Finding("check-skipped", relay.name, cause, "If it is in use, change it too")
        yield from old_passwords(self.runs.leader.ask, relay, replaced)

    def _copy_serving_user(self, relay: Relay) -> None:
        """The serving tasks reach the new database before a release with another user replaces them."""
        serving = relay.predecessor(self.good)
        if serving is None or login_of(serving.setup)[0] == login_of(relay.setup)[0]:
            return
        if serving.name == relay.name and serving.database.name_digest == relay.database.name_digest:
            specs = retargeted(serving.specs, serving.name, relay.identity, host="")
            self.runs.copy_login(replace(serving, specs=specs), self._running)

    def _clients_of_left_instances(self) -> Iterator[Finding]:
        """A restore gives services the new instance's address, but their files keep the old one."""
        if not self._relays:
            return
        left = {entry.instance for entry in self.data.read(self._running).data if entry.state is State.LEFT}
        last_used = set(map(relayed_database, self.good.values()))
        left |= {*last_used, *map(relayed_database, self._running.values())}
        left -= {"", *map(relayed_database, self.wanted.values())}
        if not left:
            return
        setups = {relay.setup["Name"] for relay in self._relays}
        for instance in read_databases(self.runs.planner.table).instances:
            for name, spec in self.prepared.specs.services.items():
                if instance.name not in left or name in setups or not has_address(spec, instance.host):
                    continue
                had_address = name in self.good and has_address(self.good[name], instance.host)
                was_accepted = had_address and instance.name not in last_used
                # A restore does not update a migration, so its old address was never accepted.
                if not was_accepted or self.prepared.preview.migrations.get(name) == "run":
                    cause = (
                        f"{name} would connect to database {instance.name}, which the application has left"
                    )
                    remedy = f"Replace {instance.host} with the name of the database's service"
                    yield Finding(CHANGE, name, cause, remedy)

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
