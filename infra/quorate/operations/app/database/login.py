"""Find the logins that a stack's specs declare and use. No I/O happens here.

Invariant: a setup service's spec has the login that was last set, or attempted, on its instance.
"""

from __future__ import annotations

import base64
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import PurePosixPath
from urllib.parse import unquote

from quorate.contract.databases import LABEL_DATABASE
from quorate.contract.labels import LABEL_PORT
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.stack_specs import (
    FILE_KINDS,
    StackSpecs,
    as_literal,
    container_of,
    referenced,
    with_container,
)
from quorate.swarm.state.first_runs import is_done
from quorate.swarm.state.job_runs import schedule_of
from quorate.swarm.state.migrations import is_migration
from quorate.swarm.state.services import Raw, SwarmService

PASSWORD_CHANGE = "database-password"  # noqa: S105 - a code
SETUP_SUFFIX = "-setup"
SHORTEST_PASSWORD = 16
PASSWORD_KEY = r"(?:PG|POSTGRES(?:QL)?|DB|DATABASE|DATASOURCE)_*(?:PASSWORD|PASSWD|PASS|PWD)"  # noqa: S105
_URL = re.compile(r"://([^\s:/@]+):([^\s/]+)@([\w.-]+)")  # ://USER:PASSWORD@HOST
_URL_DATABASE = re.compile(r"(?:@|://)([\w.-]+)(?::\d+)?/([\w.-]+)")  # @HOST:PORT/DATABASE
_PLACEHOLDER = re.compile(
    r"""^["']*\$|\{.*\}"""  # such as $NAME, "$NAME" or {{name}}
    r"|^(%.*%|%s|<.*>|__.*__)$"  # such as %env(NAME)% or __NAME__
    r"|^[A-Z_]*(PASSWORD|PLACEHOLDER|REPLACE)[A-Z_]*$"
)

Specs = Mapping[str, Raw]


@dataclass(frozen=True)
class Setting:
    """A variable's value, or else the name of the secret that has it, which changes with the content."""

    value: str = field(default="", repr=False)
    secret: str = ""


@dataclass(frozen=True, repr=False)
class Relay:
    """A relay among the `specs` of its stack."""

    name: str
    specs: Specs

    @property
    def identity(self) -> str:
        return str(self.specs[self.name]["Labels"][LABEL_DATABASE])

    @property
    def setup(self) -> Raw:
        return self.specs[self.name + SETUP_SUFFIX]

    @property
    def clients(self) -> dict[str, Raw]:
        """The services on the relay's networks."""
        networks = set(referenced(self.specs[self.name], "network"))
        return {
            name: spec
            for name, spec in sorted(self.specs.items())
            if name != self.name and not setup_identity(spec) and networks & set(referenced(spec, "network"))
        }

    @property
    def client_files(self) -> set[str]:
        """The names of the clients' secrets and configs."""
        clients = self.clients.values()
        return {name for spec in clients for kind in FILE_KINDS for name in referenced(spec, kind)}

    def url_passwords(self, text: str) -> set[str]:
        """Return the passwords of the URLs that lead POSTGRES_USER to this relay."""
        own_user, declared = login_of(self.setup)
        return {
            password if password == declared.value else as_literal(unquote(password))
            for user, password, host in _URL.findall(text)
            if host in self._hosts and unquote(user) == own_user.value and not _PLACEHOLDER.search(password)
        }

    @property
    def client_passwords(self) -> dict[str, set[str]]:
        """Each client's passwords. Its URLs do not count if it may use POSTGRES_PASSWORD instead."""
        passwords = {}
        clients = {name: spec for name, spec in self.clients.items() if not _runs_once(spec)}
        for name, spec in clients.items():
            found = self._variable_passwords(spec)
            if not self._has_declared_password(spec):
                found |= self.url_passwords(settings_text(spec))
            if found:
                passwords[name] = found
        # A stopped service may be long out of use. It counts only if no other can have a login, as in a move.
        active = {name for name, spec in clients.items() if not is_stopped(spec)}
        if any(name in passwords or referenced(clients[name], "secret") for name in active):
            return {name: found for name, found in passwords.items() if name in active}
        return passwords

    @property
    def used_passwords(self) -> set[str]:
        return set().union(*self.client_passwords.values())

    @property
    def possible_passwords(self) -> set[str]:
        """The passwords in the URLs of clients that also have POSTGRES_PASSWORD, and so may use either."""
        clients = (spec for spec in self.clients.values() if not _runs_once(spec))
        return self.url_passwords("\n".join(map(settings_text, filter(self._has_declared_password, clients))))

    @property
    def manual_password(self) -> str:
        """The password that all clients use instead of POSTGRES_PASSWORD, as they do after ALTER ROLE."""
        _, declared = login_of(self.setup)
        used = self.used_passwords
        if len(used) != 1 or declared.value in used:
            return ""
        return "" if any(map(self._has_declared_password, self.clients.values())) else used.pop()

    def manual_password_in(self, release: StackSpecs) -> str:
        """Like `manual_password`, but also read the secrets and configs that a release from files has."""
        declared = self.declared_password_in(release)
        for name in self.client_files:
            text = content_of(release, name)
            if declared in self.url_passwords(text) or (self._is_distinctive(declared) and declared in text):
                return ""
        return self.manual_password

    def declared_password_in(self, release: StackSpecs) -> str:
        """Return an empty string if it is in an external secret."""
        _, declared = login_of(self.setup)
        return declared.value or as_literal(content_of(release, declared.secret))

    def setups_in(self, running: Specs) -> dict[str, Raw]:
        """Return the setup services with this one's name or database, of which a rename can leave two."""
        return {
            name: spec
            for name, spec in running.items()
            if setup_identity(spec) and (name == self.setup["Name"] or setup_identity(spec) == self.identity)
        }

    def changes_password(self, running: Specs) -> bool:
        _, password = login_of(self.setup)
        setups = self.setups_in(running)
        if any(setting(spec, "POSTGRES_PASSWORD") != password for spec in setups.values()):
            return True
        used = [other.used_passwords for other in relays(running) if other.setup["Name"] in setups]
        return any(others and self.used_passwords and others != self.used_passwords for others in used)

    def other_databases(self, text: str) -> set[str]:
        """Return the databases besides POSTGRES_DB that URLs ask this relay for."""
        user, _ = login_of(self.setup)
        own = setting(self.setup, "POSTGRES_DB", user)
        return {name for host, name in _URL_DATABASE.findall(text) if host in self._hosts} - {own.value}

    def other_users(self, text: str) -> set[str]:
        """Return the users besides POSTGRES_USER that URLs lead to this relay."""
        own_user, _ = login_of(self.setup)
        return {unquote(user) for user, _, host in _URL.findall(text) if host in self._hosts} - {
            own_user.value
        }

    @property
    def _hosts(self) -> set[str]:
        return _hosts_of(self.specs[self.name])

    def _is_distinctive(self, password: str) -> bool:
        """A short password can be any word, so only its position identifies it."""
        user, _ = login_of(self.setup)
        return len(password) >= SHORTEST_PASSWORD and password != user.value

    def _variable_passwords(self, spec: Raw) -> set[str]:
        """Read a variable such as DB_PASSWORD, if others with its prefix name this relay and its user."""
        user, _ = login_of(self.setup)
        variables = {key: value for key, value in variables_of(spec).items() if value}
        passwords = set()
        for key, password in variables.items():
            if not re.search(f"{PASSWORD_KEY}$", key) or _PLACEHOLDER.search(password):
                continue
            prefix, _, _ = key.rpartition("P")  # PASSWORD, PASS or PWD
            host, _, _ = variables.get(f"{prefix}HOST", "").partition(":")
            users = (variables.get(f"{prefix}USER"), variables.get(f"{prefix}USERNAME"))
            if host in self._hosts and user.value in users and f"{key}_FILE" not in variables:
                passwords.add(password)
        return passwords

    def _has_declared_password(self, spec: Raw) -> bool:
        _, declared = login_of(self.setup)
        if passwords := self._variable_passwords(spec):
            return declared.value in passwords
        if declared.secret:
            return declared.secret in referenced(spec, "secret")
        keys = (key for key, value in variables_of(spec).items() if value == declared.value)
        return any(self._is_distinctive(declared.value) or re.search(PASSWORD_KEY, key) for key in keys)


def relays(specs: Specs) -> list[Relay]:
    return [
        Relay(name, specs)
        for name, spec in sorted(specs.items())
        if LABEL_DATABASE in (spec.get("Labels") or {}) and name + SETUP_SUFFIX in specs
    ]


def password_risks(running: Specs, target: Specs) -> Iterator[Finding]:
    """Report each database whose earlier password a rollback would set again."""
    for relay in relays(target):
        if relay.changes_password(running):
            cause = f"the password of {relay.name} has changed, and this would restore the earlier one"
            remedy = "If that password has leaked, deploy the earlier commit instead"
            yield Finding(PASSWORD_CHANGE, relay.name, cause, remedy)


def setup_identity(spec: Raw) -> str:
    """Return the database of a setup service, or an empty string for any other service."""
    return variables_of(spec).get("QUORATE_IDENTITY", "")


def login_of(spec: Raw) -> tuple[Setting, Setting]:
    """Return the user and the password of a setup service or a PostgreSQL container."""
    return setting(spec, "POSTGRES_USER", Setting("postgres")), setting(spec, "POSTGRES_PASSWORD")


def setting(spec: Raw, name: str, default: Setting = Setting()) -> Setting:
    """Read a variable or its _FILE form, as the image does."""
    variables = variables_of(spec)
    if path := variables.get(f"{name}_FILE"):
        for kind, folder in (("Secret", "/run/secrets"), ("Config", "/")):
            for entry in container_of(spec).get(f"{kind}s") or ():
                if PurePosixPath(folder, entry["File"]["Name"]) == PurePosixPath(path):
                    return Setting(secret=entry[f"{kind}Name"])
    return Setting(variables[name]) if variables.get(name) else default


def settings_text(spec: Raw) -> str:
    container = container_of(spec)
    return "\n".join(line for key in ("Env", "Command", "Args") for line in container.get(key) or ())


def variables_of(spec: Raw) -> dict[str, str]:
    entries = (entry.partition("=") for entry in container_of(spec).get("Env") or ())
    return {name: value for name, _, value in entries}


def with_variables(spec: Raw, changes: Mapping[str, str]) -> Raw:
    """Set variables, in the Docker CLI's order. An empty value removes one."""
    kept = [entry for entry in container_of(spec).get("Env") or () if entry.partition("=")[0] not in changes]
    added = [f"{name}={value}" for name, value in changes.items() if value]
    return with_container(spec, {"Env": sorted([*kept, *added])})


def content_of(specs: StackSpecs, name: str) -> str:
    """Return an empty string for an external secret or config."""
    stored = specs.objects["secret"].get(name) or specs.objects["config"].get(name) or {}
    return base64.b64decode(stored.get("Data") or "").decode(errors="replace").rstrip("\r\n")


def without_urls_to(servers: Iterable[Raw], text: str) -> str:
    hosts = {host for spec in servers for host in _hosts_of(spec)}
    return _URL.sub(lambda url: "" if url[3] in hosts else url[0], text)


def is_stopped(spec: Raw) -> bool:
    service = SwarmService(id="", version=0, spec=spec)
    return service.replicas == 0 and not schedule_of(service)


def _hosts_of(spec: Raw) -> set[str]:
    networks = spec["TaskTemplate"].get("Networks") or ()
    return {spec["Name"], *(alias for network in networks for alias in network.get("Aliases") or ())}


def _runs_once(spec: Raw) -> bool:
    """A rollback leaves such a service alone, so its spec can have the password of any release."""
    service = SwarmService(id="", version=0, spec=spec)
    if schedule_of(service) or LABEL_PORT in service.labels:
        return False
    return is_migration(service) or is_done(service) or service.is_job or service.restart_condition == "none"
