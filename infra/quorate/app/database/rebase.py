"""Point a revision at the stack's current databases, so that restoring it changes no data. No I/O here."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from dataclasses import replace

from quorate.app.database.clients import variables_of
from quorate.app.database.identity import identities, relayed_database
from quorate.app.database.login import (
    SETUP_SUFFIX,
    Setting,
    Specs,
    login_of,
    relay_identity,
    setting,
    with_variables,
)
from quorate.contract.databases import LABEL_DATABASE, LABEL_SWITCHING
from quorate.deploy.read.stack_file import fingerprint
from quorate.deploy.revisions.store import Revision
from quorate.deploy.stack_specs import container_of, sysctls_of, with_container
from quorate.swarm.state.services import Raw


def rebased(revision: Revision, current: Specs) -> Revision:
    """A revision that needs another POSTGRES_DB, or another login to a container, keeps its database."""
    specs = revision.specs
    for name, successor in _successors(revision.specs, current):
        server = current[successor]
        if relayed_database(specs[name]) and relayed_database(server):
            identity = relay_identity(server)
            if identity.name_digest == relay_identity(specs[name]).name_digest:
                specs = retargeted(specs, name, str(identity), variables_of(server)["DATABASE_HOST"])
        elif name == successor and LABEL_SWITCHING not in server["Labels"]:
            move = _on_relay if relayed_database(server) else _on_container
            specs = move(specs, name, current)
    if specs is revision.specs:
        return revision
    setups = specs.keys() - revision.specs.keys()
    migrations = (revision.migrations | setups).intersection(specs)
    return replace(with_databases(revision, specs), migrations=migrations)


def with_databases(revision: Revision, specs: Specs) -> Revision:
    """Give a revision retargeted specs, and the fingerprints of files that name the same instances."""
    fingerprints = dict(revision.fingerprints)
    for name in (fingerprints.keys() & specs.keys()) - revision.migrations:
        digests = {path: fingerprint(value) for path, value in _instance_settings(specs[name]).items()}
        fingerprints[name] = {path: digests.get(path, old) for path, old in fingerprints[name].items()}
    return replace(revision, specs=specs, fingerprints=fingerprints)


def retargeted(specs: Specs, relay: str, identity: str, host: str) -> Specs:
    """Give a relay another instance. The label on its clients restarts them.

    A service that has the instance's own address gets the new one, so that all write to the same data.
    """
    old = specs[relay]["Labels"][LABEL_DATABASE]
    old_host = variables_of(specs[relay]).get("DATABASE_HOST")
    result = {}
    for name, spec in specs.items():
        keys = [key for key, value in _client_labels(spec).items() if value == old]
        result[name] = _with_labels(spec, dict.fromkeys(keys, identity))
        if host and old_host and name != relay + SETUP_SUFFIX:
            result[name] = _readdressed(result[name], old_host, host)
    moved = with_variables(specs[relay], {"DATABASE_HOST": host})
    result[relay] = {**moved, "Labels": {**moved["Labels"], LABEL_DATABASE: identity}}
    return result


def has_address(spec: Raw, host: str) -> bool:
    """Return whether a service's own settings name a host. Its secrets and configs are not read."""
    return _address(host).search(json.dumps(container_of(spec))) is not None


def _readdressed(spec: Raw, old_host: str, new_host: str) -> Raw:
    if not has_address(spec, old_host):
        return spec
    return with_container(spec, json.loads(_address(old_host).sub(new_host, json.dumps(container_of(spec)))))


def _address(host: str) -> re.Pattern[str]:
    """Match a host name in JSON, also after `-h` or a line break, but not as a part of a longer name."""
    return re.compile(rf"(?:(?<![\w.-])|(?<=[ \"]-h)|(?<=\\[nt])){re.escape(host)}(?![\w-])")


def _instance_settings(spec: Raw) -> dict[str, str]:
    """Return the values that `retargeted` changes, by their paths in a Compose file."""
    settings = {f"labels.{key}": value for key, value in _client_labels(spec).items()}
    if relayed_database(spec):
        settings[f"deploy.labels.{LABEL_DATABASE}"] = spec["Labels"][LABEL_DATABASE]
        settings["environment.DATABASE_HOST"] = variables_of(spec)["DATABASE_HOST"]
    return settings


def _successors(earlier: Specs, current: Specs) -> Iterator[tuple[str, str]]:
    """Pair each earlier database service with the one that now serves other data in its place."""
    before = identities(earlier)
    now = identities(current)
    added = [name for name, identity in now.items() if name not in before and identity not in before.values()]
    for name, identity in before.items():
        is_present = name in now and LABEL_SWITCHING not in current[name]["Labels"]
        is_renamed = any(now[other] == identity for other in now.keys() - before.keys())
        if not is_present and not is_renamed and len(added) == 1:
            yield name, added.pop()
        elif now.get(name, identity) != identity:
            yield name, name


def _on_relay(specs: Specs, name: str, current: Specs) -> Specs:
    container = specs[name]
    setup = current.get(name + SETUP_SUFFIX)
    if setup is None or _database_name(setup) != _database_name(container):
        return specs
    variables = dict.fromkeys(variables_of(setup), "") | variables_of(container)
    setup = with_variables(
        setup, {key: value for key, value in variables.items() if key.startswith("POSTGRES_")}
    )
    setup = with_container(setup, {"Secrets": container_of(container).get("Secrets")})
    result = dict(specs)
    for client in specs.keys() & current.keys():
        if labels := _client_labels(current[client]):
            sysctls = {**sysctls_of(current[client]), **sysctls_of(specs[client])}
            result[client] = with_container(_with_labels(specs[client], labels), {"Sysctls": sysctls})
    return {**result, name: current[name], name + SETUP_SUFFIX: setup}


def _on_container(specs: Specs, name: str, current: Specs) -> Specs:
    container = current[name]
    setup = specs.get(name + SETUP_SUFFIX)
    if setup is None or _database_name(setup) != _database_name(container):
        return specs
    if login_of(setup) != login_of(container):
        return specs
    result = {**retargeted(specs, name, identity="", host=""), name: container}
    del result[name + SETUP_SUFFIX]
    return result


def _database_name(spec: Raw) -> Setting:
    user, _ = login_of(spec)
    return setting(spec, "POSTGRES_DB", user)


def _client_labels(spec: Raw) -> dict[str, str]:
    labels = container_of(spec).get("Labels") or {}
    return {key: value for key, value in labels.items() if key.startswith(f"{LABEL_DATABASE}.")}


def _with_labels(spec: Raw, changes: dict[str, str]) -> Raw:
    """Set container labels. An empty value removes one."""
    if not changes:
        return spec
    labels = {**(container_of(spec).get("Labels") or {}), **changes}
    return with_container(spec, {"Labels": {key: labels[key] for key in labels if changes.get(key) != ""}})
