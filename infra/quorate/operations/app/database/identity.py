"""Name the data that each database service serves, and compare two releases. No I/O happens here."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping

from quorate.contract.databases import LABEL_DATABASE, ManagedDatabase
from quorate.operations.app.database.postgres import is_postgres_image
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.stack_specs import container_of, mounts_of
from quorate.swarm.state.services import Raw

CHANGE = "database-change"
CONTAINER = ""
"""The identity of a server that keeps its own data."""
SETUP_SUFFIX = "-setup"
MASTER_SECRET = "quorate-master-password"  # noqa: S105 - a file name
MOVE_REMEDY = "No data is copied or deleted. To move it, see `quorate docs databases move-data`"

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
    return {
        name: (spec.get("Labels") or {}).get(LABEL_DATABASE, CONTAINER)
        for name, spec in specs.items()
        if relayed_database(spec) or _keeps_data(spec)
    }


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


def database_risks(running: Mapping[str, Raw], target: Mapping[str, Raw]) -> Iterator[Finding]:
    """A rollback runs no migration, so it cannot restore an earlier password either."""
    before = identities(running)
    after = identities(target)
    yield from changes(before, after)
    for name, identity in sorted(before.items()):
        if identity == CONTAINER or identity != after.get(name):
            continue
        setups = [specs.get(name + SETUP_SUFFIX) for specs in (running, target)]
        passwords = {_password(spec) for spec in setups if spec}
        if len(passwords) > 1:
            cause = f"the password of {name} has changed, so only a new release can log in"
            yield Finding("database-password", name, cause, "Deploy a fix, or deploy the earlier commit")


def _password(spec: Raw) -> str:
    """Return the password, or the name of its secret, which changes with the content."""
    container = container_of(spec)
    entries = (entry.partition("=") for entry in container.get("Env") or ())
    variables = {name: value for name, _, value in entries}
    file = variables.get("POSTGRES_PASSWORD_FILE", "")
    for secret in container.get("Secrets") or ():
        if file.endswith(secret["File"]["Name"]):
            return str(secret["SecretName"])
    return str(variables.get("POSTGRES_PASSWORD", ""))


def _keeps_data(spec: Raw) -> bool:
    container = container_of(spec)
    if any(mount.get("Source") and "/postgresql" in mount["Target"] for mount in mounts_of(spec)):
        return True
    command = container.get("Command") or container.get("Args")
    runs_server = not command or command[0].startswith("-") or command[0] == "postgres"
    return is_postgres_image(container.get("Image", "")) and runs_server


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
