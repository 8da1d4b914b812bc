"""Find the logins that a stack's specs declare. No I/O happens here.

Invariant: a setup service's spec declares the login of its last run, or attempt, on its instance.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import PurePosixPath
from urllib.parse import unquote

from quorate.app.database.clients import URL, Client, expanded, variables_of
from quorate.contract.databases import LABEL_DATABASE
from quorate.deploy.findings import Finding
from quorate.deploy.stack_specs import container_of, referenced, with_container
from quorate.swarm.data.identity import DatabaseIdentity
from quorate.swarm.state.services import Raw

PASSWORD_CHANGE = "database-password"  # noqa: S105 - a code
SETUP_SUFFIX = "-setup"
LOGIN_FILES = "QUORATE_LOGIN_FILES"
"""Names the clients' files that have POSTGRES_PASSWORD, because a rollback cannot read a secret."""
_URL_DATABASE = re.compile(r"(?:@|://)([\w.-]+)(?::\d+)?/([\w.-]+)")  # @HOST:PORT/DATABASE

Specs = Mapping[str, Raw]


@dataclass(frozen=True)
class Setting:
    """A variable's value, or else the name of the secret that has it, which changes with the content."""

    value: str = field(default="", repr=False)
    secret: str = ""


@dataclass(frozen=True, repr=False)
class Relay:
    """A relay among the `specs` of its stack. `contents` has the readable secrets and configs."""

    name: str
    specs: Specs
    contents: Mapping[str, str] = field(default_factory=dict)

    @property
    def identity(self) -> str:
        return str(self.specs[self.name]["Labels"][LABEL_DATABASE])

    @property
    def database(self) -> DatabaseIdentity:
        return DatabaseIdentity.parse(self.identity)

    @property
    def setup(self) -> Raw:
        return self.specs[self.name + SETUP_SUFFIX]

    @property
    def password(self) -> str:
        """POSTGRES_PASSWORD, or an empty string if it is in an unreadable secret."""
        _, declared = login_of(self.setup)
        return expanded(declared.value) or self.contents.get(declared.secret, "")

    @property
    def clients(self) -> dict[str, Client]:
        """The services on the relay's networks."""
        user, _ = login_of(self.setup)
        networks = set(referenced(self.specs[self.name], "network"))
        return {
            name: Client(spec, user.value, self.password, self._hosts, self.contents)
            for name, spec in sorted(self.specs.items())
            if name != self.name and not setup_identity(spec) and networks & set(referenced(spec, "network"))
        }

    @property
    def active_clients(self) -> dict[str, Client]:
        return {name: client for name, client in self.clients.items() if client.is_active}

    @property
    def logins(self) -> set[str]:
        return {password for client in self.active_clients.values() for password in client.logins}

    @property
    def candidates(self) -> set[str]:
        return {password for client in self.clients.values() for password in client.candidates}

    @property
    def needs_declared_password(self) -> bool:
        """Whether a client has POSTGRES_PASSWORD in a login, in a file, or with no secret beside it."""
        _, declared = login_of(self.setup)
        files = {declared.secret, *variables_of(self.setup).get(LOGIN_FILES, "").split()}
        return any(
            self.password in client.logins
            or client.files & files
            or (client.has(self.password) and not referenced(client.spec, "secret"))
            for client in self.active_clients.values()
        )

    def predecessor(self, earlier: Specs) -> Relay | None:
        """Return the earlier relay with this one's database or name, or else one that has been removed."""
        others = relays(earlier, self.contents)
        matches = [other for other in others if other.identity == self.identity]
        matches += [other for other in others if other.name == self.name]
        matches += [other for other in others if other.name not in self.specs]
        return matches[0] if matches else None

    def repeats_logins(self, good: Specs) -> bool:
        """Return whether it has the login of a good release, and a further password that its clients had."""
        earlier = self.predecessor(good)
        if earlier is None or login_of(earlier.setup) != login_of(self.setup):
            return False
        return bool((earlier.logins & self.logins) - {self.password})

    def setups_in(self, running: Specs) -> dict[str, Raw]:
        """Return the setup services with this one's name or instance, of which a rename can leave two.

        All databases of an instance share its logins.
        """
        return {
            name: spec
            for name, spec in running.items()
            if (stored := setup_identity(spec))
            and (name == self.setup["Name"] or self.database.shares_instance(DatabaseIdentity.parse(stored)))
        }

    def declares_other_password(self, running: Specs) -> bool:
        _, password = login_of(self.setup)
        return any(
            setting(spec, "POSTGRES_PASSWORD") != password for spec in self.setups_in(running).values()
        )

    def may_change_password(self, running: Specs) -> bool:
        """After ALTER ROLE, only the clients' logins differ."""
        if self.declares_other_password(running):
            return True
        other = self.predecessor(running)
        return bool(other and other.logins - self.logins and self.logins - other.logins)

    def other_databases(self, text: str) -> set[str]:
        """Return the databases besides POSTGRES_DB that URLs ask this relay for."""
        user, _ = login_of(self.setup)
        own = setting(self.setup, "POSTGRES_DB", user)
        return {name for host, name in _URL_DATABASE.findall(text) if host in self._hosts} - {own.value}

    def other_users(self, text: str) -> set[str]:
        """Return the users besides POSTGRES_USER that URLs lead to this relay."""
        own_user, _ = login_of(self.setup)
        users = {unquote(user) for user, _, host in URL.findall(text) if host in self._hosts}
        return users - {own_user.value}

    @property
    def _hosts(self) -> set[str]:
        return host_names(self.specs[self.name])


def relays(specs: Specs, contents: Mapping[str, str] | None = None) -> list[Relay]:
    return [
        Relay(name, specs, contents or {})
        for name, spec in sorted(specs.items())
        if LABEL_DATABASE in (spec.get("Labels") or {}) and name + SETUP_SUFFIX in specs
    ]


def password_risks(running: Specs, target: Specs) -> Iterator[Finding]:
    """Report each database whose earlier password a rollback may set again."""
    for relay in relays(target):
        if relay.may_change_password(running):
            cause = f"the password of {relay.name} has changed, and this would restore the earlier one"
            remedy = "If that password has leaked, deploy the earlier commit with --allow older-checkout"
            yield Finding(PASSWORD_CHANGE, relay.name, cause, remedy)


def password_changes(risks: Iterable[Finding]) -> set[str]:
    return {risk.subject for risk in risks if risk.code == PASSWORD_CHANGE}


def relay_identity(spec: Raw) -> DatabaseIdentity:
    return DatabaseIdentity.parse((spec.get("Labels") or {}).get(LABEL_DATABASE, ""))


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
    """Return the settings in which a deployed service can name a host or a login."""
    container = container_of(spec)
    return "\n".join(line for key in ("Env", "Command", "Args") for line in container.get(key) or ())


def with_variables(spec: Raw, changes: Mapping[str, str]) -> Raw:
    """Set variables, in the Docker CLI's order. An empty value removes one."""
    kept = [entry for entry in container_of(spec).get("Env") or () if entry.partition("=")[0] not in changes]
    added = [f"{name}={value}" for name, value in changes.items() if value]
    return with_container(spec, {"Env": sorted([*kept, *added])})


def without_urls_to(servers: Iterable[Raw], text: str) -> str:
    hosts = {host for spec in servers for host in host_names(spec)}
    return URL.sub(lambda url: "" if url[3] in hosts else url[0], text)


def host_names(spec: Raw) -> set[str]:
    networks = spec["TaskTemplate"].get("Networks") or ()
    return {spec["Name"], *(alias for network in networks for alias in network.get("Aliases") or ())}
