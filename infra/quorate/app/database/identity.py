"""Name the data that each database service serves, and compare two releases. No I/O happens here."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping

from quorate.app.database import login
from quorate.contract.databases import ManagedDatabase
from quorate.deploy.findings import Finding
from quorate.swarm.data import consent, record
from quorate.swarm.data.identity import DatabaseIdentity
from quorate.swarm.state.services import Raw

CHANGE = consent.DATABASE_CHANGE
CONTAINER = record.CONTAINER
SETUP_SUFFIX = login.SETUP_SUFFIX
MASTER_SECRET = "quorate-master-password"  # noqa: S105 - a file name
MOVE_REMEDY = consent.MOVE_REMEDY

Identities = Mapping[str, str]
"""The identity of each database service, by its name in the swarm."""


def identity_of(instance: ManagedDatabase, database: str) -> str:
    digest = hashlib.sha256(database.encode(errors="replace")).hexdigest()[:12]
    return str(DatabaseIdentity(instance.name, instance.resource_id, digest))


def relayed_database(spec: Raw) -> str:
    """Return the key in `databases` that a relay serves, or an empty string for any other service."""
    return login.relay_identity(spec).instance


def identities(specs: Mapping[str, Raw]) -> dict[str, str]:
    return record.DataRecord(record.data_of(specs)).identities


def changes(before: Identities, after: Identities) -> Iterator[Finding]:
    """Report each service whose clients would get other data. Volumes have their own checks."""
    added = [identity for name, identity in after.items() if name not in before]
    for name, old in sorted(before.items()):
        # A new service may be this one under another name.
        successors = [after[name]] if name in after else added
        if old in successors or (old == CONTAINER and not successors):
            continue
        new = record.database(name, successors[0]) if successors else None
        cause = consent.database_change(name, record.database(name, old), new)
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
