"""Name the data that each database service serves, and compare two releases. No I/O happens here."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping

from quorate.contract.databases import LABEL_DATABASE, ManagedDatabase
from quorate.operations.app.database import login
from quorate.operations.deploy.findings import Finding
from quorate.swarm.data.record import data_of
from quorate.swarm.state.services import Raw

CHANGE = "database-change"
CONTAINER = ""
"""The identity of a server that keeps its own data."""
SETUP_SUFFIX = login.SETUP_SUFFIX
MASTER_SECRET = "quorate-master-password"  # noqa: S105 - a file name
MOVE_REMEDY = "No data is copied or deleted. To move it, see `quorate docs import change-storage`"

Identities = Mapping[str, str]
"""The identity of each database service, by its name in the swarm."""


def identity_of(instance: ManagedDatabase, database: str) -> str:
    digest = hashlib.sha256(database.encode(errors="replace")).hexdigest()[:12]
    return f"{instance.name}/{instance.resource_id}/{digest}"


def relayed_database(spec: Raw) -> str:
    """Return the key in `databases` that a relay serves, or an empty string for any other service."""
    labels = spec.get("Labels") or {}
    return _instance_name(str(labels.get(LABEL_DATABASE, "")))


def identities(specs: Mapping[str, Raw]) -> dict[str, str]:
    databases = (entry for entry in data_of(specs) if entry.is_database)
    return {user.service: entry.identity for entry in databases for user in entry.users}


def changes(before: Identities, after: Identities) -> Iterator[Finding]:
    """Report each service whose clients would get other data. Volumes have their own checks."""
    added = [identity for name, identity in after.items() if name not in before]
    for name, old in sorted(before.items()):
        # A new service may be this one under another name.
        successors = [after[name]] if name in after else added
        if old in successors or (old == CONTAINER and not successors):
            continue
        cause = f"{name} serves {_describe(old)}, which this release would no longer use"
        if successors:
            cause = f"{name} would switch from {_describe(old)} to {_describe(successors[0], old)}"
        yield Finding(CHANGE, name, cause, MOVE_REMEDY)


def source_of(relay: login.Relay, running: Mapping[str, Raw]) -> Raw | None:
    """Return the running relay or container whose clients a switch gives to this relay."""
    before = identities(running)
    replaced = [finding.subject for finding in changes(before, identities(relay.specs))]
    if relay.name in replaced:
        return running[relay.name]
    if relay.identity in before.values():
        return None
    return next((running[name] for name in replaced if name not in relay.specs), None)


def replaced_logins(
    relay: login.Relay, running: Mapping[str, Raw]
) -> set[tuple[login.Setting, login.Setting]]:
    """Return the declared logins that the user has changed into this relay's."""
    specs = list(relay.setups_in(running).values())
    if source := source_of(relay, running):
        specs.append(running.get(source["Name"] + SETUP_SUFFIX, source))
    return set(map(login.login_of, specs)) - {login.login_of(relay.setup)}


def database_risks(running: Mapping[str, Raw], target: Mapping[str, Raw]) -> Iterator[Finding]:
    """Compare two releases by their specs alone."""
    yield from changes(identities(running), identities(target))
    yield from login.password_risks(running, target)


def _describe(identity: str, former: str = CONTAINER) -> str:
    name = _instance_name(identity)
    if identity == CONTAINER:
        return "the data of a container"
    if _instance(identity) == _instance(former):
        return "another POSTGRES_DB"
    if name == _instance_name(former):
        return "a new instance of that name"
    return f"database {name} on RDS"


def _instance_name(identity: str) -> str:
    name, _, _ = identity.partition("/")
    return name


def _instance(identity: str) -> list[str]:
    """Return the instance's name and resource ID, without the digest of POSTGRES_DB."""
    return identity.split("/")[:2]
