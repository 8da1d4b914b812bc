"""Put each service with `x-quorate.database` on its RDS instance, and report what that would endanger."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from pathlib import Path, PurePosixPath

from quorate.app.database import postgres
from quorate.app.database.clients import SHORTEST_PASSWORD
from quorate.app.database.identity import (
    CHANGE,
    CONTAINER,
    MOVE_REMEDY,
    SETUP_SUFFIX,
    identity_of,
    relayed_database,
)
from quorate.app.database.services import replace_service
from quorate.app.deployed.record import StackData
from quorate.app.draft import Draft
from quorate.app.routes.ingress_specs import INGRESS_STACK
from quorate.app.storage.drivers import stored_volumes
from quorate.app.translate.sources import Sources, unescaped
from quorate.app.variables.remedies import OLD_KEY_ADVICE, repeats_of, set_command, store_command
from quorate.client.aws.errors import is_denied
from quorate.client.data_records.store import NotPermitted, RecordStore, Unreadable
from quorate.cluster.status.databases import read_databases
from quorate.contract.databases import ManagedDatabase, ManagedDatabases
from quorate.deploy.findings import Finding, RefusalPolicy
from quorate.deploy.read.compose_document import read_document
from quorate.errors import Unknown
from quorate.suggestions import suggest
from quorate.swarm.data.record import State
from quorate.swarm.data.servers import Program
from quorate.swarm.state.stacks import LABEL_STACK

# Captures NAME in `POSTGRES_PASSWORD: ${NAME}` or `POSTGRES_PASSWORD=$NAME`, with or without quotes.
_PASSWORD_VARIABLE = re.compile(r"""POSTGRES_PASSWORD["']?[:=] *["']?\$\{?(\w+)""")


def use_databases(draft: Draft) -> list[Finding]:
    """Raises Unknown if a service names a database and the cluster's list cannot be read."""
    sources = Sources(draft.application)
    service = draft.application.service
    named = {}
    for name in draft.services:
        if database := sources.database(name):
            named[name] = database
    cluster = read_databases(draft.table) if named else ManagedDatabases()
    problems: list[Finding] = []
    instances = {}
    for name, database in named.items():
        problems += _problems(draft, sources, name, named, cluster)
        if instance := cluster.named(database):
            instances[name] = instance
    if problems:
        return problems
    servers = [name for name, own in draft.services.items() if Program.of_compose(own).is_postgres]
    wanted = {service(name): CONTAINER for name in servers}
    for name, instance in instances.items():
        database = (
            _setting(draft, name, "POSTGRES_DB") or _setting(draft, name, "POSTGRES_USER") or "postgres"
        )
        wanted[service(name)] = identity_of(instance, database)
    findings = list(_changes(draft, named, wanted))
    for name, instance in instances.items():
        findings += _warnings(draft, sources, name)
        replace_service(draft, name, instance, wanted[service(name)])
    return findings


def _problems(
    draft: Draft, sources: Sources, name: str, named: Mapping[str, str], cluster: ManagedDatabases
) -> Iterator[Finding]:
    path = ("services", name, "x-quorate")
    database = named[name]
    version = postgres.major_version(draft.services[name])
    instance = cluster.named(database)
    reasons = list(postgres.obstacles(name, sources.without_dropped_mounts(draft.model["services"])))
    if not reasons and instance and version != instance.version:
        reasons.append(f"its image is PostgreSQL {version}, and the instance has version {instance.version}")
    if not reasons and _setting(draft, name, "POSTGRES_PASSWORD") == "":
        reasons.append("its POSTGRES_PASSWORD is empty")
    if name + SETUP_SUFFIX in draft.services:
        reasons.append(f"it needs the service name {name}{SETUP_SUFFIX}")
    for other in sorted(draft.services.keys() - {name}):
        if shared := _host_names(draft, name) & _host_names(draft, other):
            _, host = min(shared)
            reasons.append(f"{other} also answers to {host}")
    for reason in reasons:
        cause = f"{name} cannot use database {database}, because {reason}"
        remedy = "Change that, or remove `x-quorate.database`"
        yield sources.finding("database-unsupported", path, cause, remedy)
    if instance is None:
        cause = f"{name} names database {database}, which the cluster does not have"
        remedy = f"Add `{database}: {{version: {version}}}` to quorate:databases, and run {suggest('up')}"
        yield sources.finding("database-missing", path, cause, remedy)
    # Of two services that name one database, only the later one is reported.
    users = [other for other in named if other < name and named[other] == database]
    users += [
        other
        for other, spec in draft.live.items()
        if relayed_database(spec) == database and spec["Labels"].get(LABEL_STACK) != draft.application.stack
    ]
    if users:
        cause = f"{name} names database {database}, which {users[0]} uses"
        remedy = "Give each its own database. For a copy, see `quorate docs data`"
        yield sources.finding("database-in-use", path, cause, remedy)


def _host_names(draft: Draft, name: str) -> set[tuple[str, str]]:
    """Return a service's names, each with its network."""
    networks = draft.services[name].get("networks") or {"default": None}
    names = set()
    for network, settings in networks.items():
        aliases = (settings or {}).get("aliases", ())
        for host in (name, *aliases):
            names.add((network, host))
    return names


def _changes(draft: Draft, named: Mapping[str, str], wanted: Mapping[str, str]) -> Iterator[Finding]:
    """Compare with the stack's record before the build, or else with the cluster's stored data."""
    application = draft.application
    running = {application.service(name): spec for name, spec in draft.running.items()}
    # A service with its own command may be a server too.
    servers = {
        application.service(name)
        for name, own in draft.services.items()
        if Program.of_compose(own).has_postgres_image or postgres.data_volumes(own)
    }.union(wanted)
    if not servers:
        return
    data = draft.data or StackData(draft.table, draft.ask, application.stack, RefusalPolicy(), print)
    recorded = data.read(running).identities
    yield from data.database_findings(
        running, {**dict.fromkeys(servers & recorded.keys(), CONTAINER), **wanted}
    )
    if recorded or servers <= running.keys():
        return
    # The stack is new, or its cluster was removed before stacks had records.
    for name, database in named.items():
        for volume in stored_volumes(draft, postgres.data_volumes(draft.services[name])):
            cause = f"{name} would use database {database} on RDS, but also has data in volume {volume}"
            yield Finding(CHANGE, application.service(name), cause, MOVE_REMEDY)
    if application.env:
        return
    used = {*named.values(), *map(relayed_database, draft.live.values())}
    for instance in _restored(draft):
        if instance.name not in used and not _is_kept(draft, instance.name):
            cause = f"the cluster has the restored database {instance.name}, which no stack would use"
            remedy = "If it has this application's data, name it in the service's `x-quorate.database`"
            yield Finding(CHANGE, application.stack, cause, remedy)


def _is_kept(draft: Draft, instance: str) -> bool:
    """Return whether an instance is known to be only a copy that another stack has left."""
    try:
        records = RecordStore(draft.table.session, draft.table.cluster).read_all().values()
    except (NotPermitted, Unreadable):
        return False
    states = {entry.state for record in records for entry in record.data if entry.instance == instance}
    return states == {State.LEFT}


def _restored(draft: Draft) -> list[ManagedDatabase]:
    try:
        return [instance for instance in read_databases(draft.table).instances if instance.restored]
    except Unknown as error:
        # Only the CI role of an older stack may not read the item, and such a stack has no databases.
        if not is_denied(error):
            raise
        return []


def _warnings(draft: Draft, sources: Sources, name: str) -> Iterator[Finding]:
    original = draft.model["services"][name]
    dropped = sources.dropped_mounts(name)
    mounts = [mount for mount in original.get("volumes", ()) if mount["target"] not in dropped]
    for setting, remedy in postgres.ignored_settings({**original, "volumes": mounts}):
        cause = f"{name} runs on RDS without {setting}"
        yield sources.finding("ignored-setting", ("services", name), cause, remedy)
    password = _setting(draft, name, "POSTGRES_PASSWORD")
    if password is not None and len(password) < SHORTEST_PASSWORD:
        stacks = {(spec.get("Labels") or {}).get(LABEL_STACK) for spec in draft.live.values()}
        is_alone = stacks <= {draft.application.stack, INGRESS_STACK}
        cause = (
            f"the password of {name} has fewer than {SHORTEST_PASSWORD} characters, and every task in the "
            "cluster can reach its instance"
        )
        code = "database-password-short" if is_alone else "database-exposed"
        is_advice = is_alone and draft.was_released()
        remedy = password_remedy(draft)
        if is_alone and not is_advice:
            remedy += ". " + OLD_KEY_ADVICE.format(code=code)
        finding = sources.finding(code, ("services", name, "environment"), cause, remedy)
        yield replace(finding, is_advice=is_advice)


def password_remedy(draft: Draft) -> str:
    application = draft.application
    text = "\n".join(read_document(str(file)).text for file in application.files)
    variables = _PASSWORD_VARIABLE.findall(text)
    variable = variables[-1] if variables else "POSTGRES_PASSWORD"
    command = set_command(
        application, [variable, *repeats_of(variable, draft.variables)], "openssl rand -hex 16"
    )
    command = store_command(application, command, is_stored=draft.dotenv is not None)
    if variables or "POSTGRES_PASSWORD" in draft.variables:
        return f"Run `{command}`, update any other variable that repeats the password, and deploy"
    return f"Write ${{POSTGRES_PASSWORD}} wherever the files have it, run `{command}`, and deploy"


def _setting(draft: Draft, name: str, variable: str) -> str | None:
    """Read a variable or its _FILE form, as the image does. Return None if only the task can read it."""
    service = draft.services[name]
    variables = service.get("environment") or {}
    if not (path := variables.get(f"{variable}_FILE")):
        return unescaped(variables.get(variable, ""))
    for entry in service.get("secrets", ()):
        if PurePosixPath("/run/secrets", entry.get("target", entry["source"])) == PurePosixPath(path):
            with suppress(KeyError, OSError):
                file = Path(unescaped(draft.document["secrets"][entry["source"]]["file"]))
                return file.read_text(errors="replace").rstrip("\n")
    return None
