"""Decide whether a setup service has work. Only then does it get the master password."""

from __future__ import annotations

import base64
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, partial
from pathlib import Path

from quorate.app.database.clients import contents_of, variables_of
from quorate.app.database.identity import MASTER_SECRET, identities, replaced_logins, source_of
from quorate.app.database.login import (
    LOGIN_FILES,
    Relay,
    Specs,
    login_of,
    relays,
    setup_identity,
    with_variables,
)
from quorate.app.database.services import SETUP_SCRIPT, instance_variables
from quorate.client.access.leader_calls import Ask
from quorate.client.request_table import RequestTable
from quorate.cluster.status.databases import read_databases
from quorate.contract.databases import ManagedDatabase, ManagedDatabases
from quorate.deploy.findings import Finding
from quorate.deploy.plan.content_names import with_content_names
from quorate.deploy.plan.migrations import has_succeeded
from quorate.deploy.read.cluster import ClusterReaders
from quorate.deploy.read.secret_sources import with_secret_values
from quorate.deploy.stack_specs import (
    FILE_KINDS,
    LABEL_SOURCE,
    StackSpecs,
    container_of,
    with_container,
    with_force_update,
)
from quorate.errors import Failed
from quorate.suggestions import suggest
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.held_services import is_held
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import LABEL_STACK, StackState

SET_PASSWORD = "QUORATE_SET_PASSWORD"  # noqa: S105 - a variable's name
ALLOW_CHANGE = "QUORATE_ALLOW_CHANGE"
CANDIDATES = "QUORATE_CANDIDATES"
_CANDIDATES_SECRET = "quorate-candidates"  # noqa: S105 - a file name


@dataclass
class SetupPlanner:
    """Builds the specs with which the setup script runs. It changes nothing."""

    stack: str
    table: RequestTable
    ask: Ask
    readers: ClusterReaders

    def for_files(
        self, specs: StackSpecs, before: StackState, rerun: Collection[str], good: Specs
    ) -> StackSpecs:
        """Complete each setup service that has work, and give the others their present specs."""
        services = dict(specs.services)
        objects = specs.objects
        running = before.specs
        for relay in relays(specs.services, contents_of(specs)):
            name = relay.setup["Name"]
            is_requested = name in rerun or name.removeprefix(f"{self.stack}_") in rerun
            sets_password = is_requested or not has_login(relay, before)
            if not sets_password and not _has_other_work(relay.setup, before):
                services[name] = running[name]
                continue
            variables = {SET_PASSWORD: str(sets_password).lower(), LOGIN_FILES: _login_files(relay)}
            if _has_lost_claim(relay, running):
                variables["QUORATE_RECLAIM"] = "true"
            is_changed = bool(replaced_logins(relay, running))
            if sets_password and not is_requested and relay.repeats_logins(good):
                # The files may give up an unfinished change of a password that came from ALTER ROLE.
                variables[SET_PASSWORD] = "restore"
                is_changed = False
            run = self.login_run(relay, running, variables, earlier=good, is_changed=is_changed)
            services[name] = as_next_run(run.services[name], running.get(name))
            objects = {kind: {**objects[kind], **run.objects[kind]} for kind in objects}
        return replace(specs, services=services, objects=objects)

    def login_run(
        self,
        relay: Relay,
        running: Specs,
        variables: dict[str, str],
        *,
        earlier: Specs,
        is_changed: bool = False,
    ) -> StackSpecs:
        """Return a run that asks for the working password, and keeps it unless it `is_changed`.

        `earlier` has the login of a switch's source, which an unfinished attempt can replace in `running`.
        """
        clients = relay.active_clients or relay.clients
        host = ""
        source = source_of(relay, running)
        if source and not is_held(source):
            clients = relay.clients  # A move stops them.
            host = variables_of(source).get("DATABASE_HOST", str(source["Name"]))
        if variables[SET_PASSWORD] == "restore":
            clients = {name: client for name, client in clients.items() if not client.runs_once}
        candidates = {password for client in clients.values() for password in client.candidates}
        usable = [] if is_changed else candidate_lines(relay, candidates)
        serving = relay.predecessor(running) or replace(relay, specs={**relay.specs, **running})
        others = candidate_lines(relay, serving.candidates.difference(usable))
        needs_declared = relay.needs_declared_password or _undoes_unrecorded_change(relay, serving)
        if source and replaced_logins(relay, earlier):
            needs_declared = True
        settings = {
            "QUORATE_SOURCE": host,
            "QUORATE_USABLE": str(len(usable)),
            "QUORATE_NEEDS_DECLARED": "true" if needs_declared else "",
        }
        return self.run_of(relay, variables | settings, [*usable, *others])

    def run_of(
        self, relay: Relay, variables: dict[str, str], candidates: Sequence[str], *, as_master: bool = True
    ) -> StackSpecs:
        """Return the relay's setup service, with today's script, instance and master password."""
        if (instance := self.instance(relay)) is None:
            raise Failed(f"the instance of {relay.name} no longer exists. Run {suggest('cluster status')}")
        name = relay.setup["Name"]
        labels = {LABEL_STACK: self.stack}
        script = base64.b64encode(Path(__file__).with_name("setup.sh").read_bytes()).decode()
        configs = {name: {"Name": name, "Labels": labels, "Data": script}}
        secrets: dict[str, Raw] = {}
        files = _user_files(relay.setup)
        files["Configs"].append(_reference("Config", name, SETUP_SCRIPT))
        if as_master:
            secret = f"{relay.name}-master"
            source = {LABEL_SOURCE: f"secretsmanager:{instance.secret}#password"}
            secrets[secret] = {"Name": secret, "Labels": labels | source}
            files["Secrets"].append(_reference("Secret", secret, MASTER_SECRET))
        if candidates:
            secret = f"{relay.name}-logins"
            content = base64.b64encode("\n".join(candidates).encode()).decode()
            secrets[secret] = {"Name": secret, "Labels": labels, "Data": content}
            files["Secrets"].append(_reference("Secret", secret, _CANDIDATES_SECRET))
        path = f"/run/secrets/{_CANDIDATES_SECRET}" if candidates else ""
        variables = {**variables, f"{CANDIDATES}_FILE": path}
        spec = with_variables(relay.setup, instance_variables(instance, relay.identity) | variables)
        specs = StackSpecs(
            {name: with_container(spec, files)}, {"network": {}, "config": configs, "secret": secrets}
        )
        specs = with_secret_values(specs, self.readers.read_secret)
        existing = {"config": {}, "secret": self.ask(partial(StackEngine.objects, kind="secret"))}
        return self.ask(partial(with_content_names, specs=specs, existing=existing))

    def instance(self, relay: Relay) -> ManagedDatabase | None:
        """Return None if the relay's instance was deleted or replaced."""
        instance = self._cluster.named(relay.database.instance)
        return instance if instance and instance.resource_id == relay.database.resource_id else None

    @cached_property
    def _cluster(self) -> ManagedDatabases:
        return read_databases(self.table)


def has_login(relay: Relay, state: StackState) -> bool:
    """Return whether the stack uses the relay's database, and its login is the last that was set there."""
    running = state.specs
    setups = relay.setups_in(running)
    if not setups or relay.identity not in identities(running).values():
        return False
    return all(
        setup_identity(spec) == relay.identity
        and login_of(spec) == login_of(relay.setup)
        and (variables_of(spec).get(SET_PASSWORD) == "false" or _has_completed(name, state))
        for name, spec in setups.items()
    )


def candidate_lines(relay: Relay, passwords: set[str]) -> list[str]:
    """Return the passwords that the script must try besides POSTGRES_PASSWORD."""
    return sorted(filter(str.isprintable, passwords - {relay.password, ""}))


def as_next_run(spec: Raw, live: Raw | None) -> Raw:
    """Swarm starts a task only if the template differs."""
    return with_force_update(spec, live["TaskTemplate"].get("ForceUpdate", 0) + 1) if live else spec


def setup_notes(relay: Relay) -> Iterator[Finding]:
    variables = variables_of(relay.setup)
    if SET_PASSWORD not in variables and variables.get("TZ", "") not in {"", "UTC", "Etc/UTC"}:
        cause = f"the database of {relay.name} was created without its TZ, and may use UTC"
        remedy = f"To compare them, run {suggest('deploy --rerun', relay.setup['Name'])}"
        yield Finding("other", relay.name, cause, remedy)


def _has_lost_claim(relay: Relay, running: Specs) -> bool:
    """Return whether an unfinished release has prepared another database, which the stack does not use."""
    prepared = set(map(setup_identity, relay.setups_in(running).values()))
    return relay.identity in identities(running).values() and bool(prepared - {relay.identity})


def _undoes_unrecorded_change(relay: Relay, serving: Relay) -> bool:
    """Return whether 0.5.0, which kept no history, has changed the password along with a client's files."""
    if SET_PASSWORD in variables_of(serving.setup) or not relay.declares_other_password(serving.specs):
        return False
    present = {name for client in serving.clients.values() for name in client.files}
    return any(client.files - present for client in relay.active_clients.values())


def _login_files(relay: Relay) -> str:
    names = {
        name
        for client in relay.clients.values()
        for name in client.files
        if client.is_in(relay.contents.get(name, ""), relay.password)
    }
    return " ".join(sorted(names))


def _has_other_work(wanted: Raw, state: StackState) -> bool:
    """`exec` takes its image and files from the service, so a change of those counts too."""
    name = wanted["Name"]
    if not _has_completed(name, state) or ALLOW_CHANGE in variables_of(wanted):
        return True
    live = state.specs[name]
    return _inputs(wanted) != _inputs(live) or not wanted["Labels"].items() <= live["Labels"].items()


def _inputs(spec: Raw) -> set[tuple[str, str]]:
    variables = variables_of(spec).items()
    inputs = {(key, value) for key, value in variables if key.startswith(("POSTGRES_", "PG")) or key == "TZ"}
    for kind in map(str.title, FILE_KINDS):
        inputs |= {(entry["File"]["Name"], entry[f"{kind}Name"]) for entry in _user_files(spec)[f"{kind}s"]}
    return inputs


def _has_completed(name: str, state: StackState) -> bool:
    return any(live.name == name and live.replicas and has_succeeded(live, state) for live in state.services)


def _user_files(spec: Raw) -> dict[str, list[Raw]]:
    own = {SETUP_SCRIPT, MASTER_SECRET, _CANDIDATES_SECRET}
    return {
        key: [entry for entry in container_of(spec).get(key) or () if entry["File"]["Name"] not in own]
        for key in ("Configs", "Secrets")
    }


def _reference(kind: str, name: str, target: str) -> Raw:
    file = {"Name": target, "UID": "0", "GID": "0", "Mode": 0o444}
    return {f"{kind}ID": name, f"{kind}Name": name, "File": file}
