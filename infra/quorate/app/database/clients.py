"""Collect the strings that a service may use as its password. No I/O happens here.

Each is only a candidate: it can be a template or a leftover. Only the server can tell which one works.
"""

from __future__ import annotations

import base64
import re
from collections.abc import Iterator, Mapping, Set
from dataclasses import dataclass
from urllib.parse import unquote

from quorate.contract.labels import LABEL_PORT
from quorate.deploy.stack_specs import FILE_KINDS, StackSpecs, as_literal, container_of, referenced
from quorate.swarm.state.first_runs import is_done
from quorate.swarm.state.job_runs import schedule_of
from quorate.swarm.state.migrations import is_migration
from quorate.swarm.state.services import Raw, SwarmService

SHORTEST_PASSWORD = 16
PASSWORD_KEY = r"(?:PG|POSTGRES(?:QL)?|DB|DATABASE|DATASOURCE)_*(?:PASSWORD|PASSWD|PASS|PWD)"  # noqa: S105
URL = re.compile(r"://([^\s:/@]+):([^\s/]+)@([\w.-]+)")  # ://USER:PASSWORD@HOST


@dataclass(frozen=True, repr=False)
class Client:
    """A service that can reach a relay under `hosts`. `contents` has the readable secrets and configs."""

    spec: Raw
    user: str
    declared: str
    hosts: Set[str]
    contents: Mapping[str, str]

    @property
    def is_active(self) -> bool:
        return not self.runs_once and not is_stopped(self.spec)

    @property
    def runs_once(self) -> bool:
        """A rollback leaves a service alone that runs once, so its spec can be that of any release."""
        service = SwarmService(id="", version=0, spec=self.spec)
        if schedule_of(service) or LABEL_PORT in service.labels:
            return False
        return (
            is_migration(service) or service.is_job or service.restart_condition == "none" or is_done(service)
        )

    @property
    def files(self) -> set[str]:
        return {name for kind in FILE_KINDS for name in referenced(self.spec, kind)}

    @property
    def hidden_sources(self) -> set[str]:
        """The files, mounts and IAM role from which it could get a password that Quorate cannot see."""
        container = container_of(self.spec)
        mounts = {mount["Target"] for mount in container.get("Mounts") or ()}
        role = {name for name in variables_of(self.spec) if name.startswith("AWS_")}
        return (self.files - self.contents.keys()) | mounts | role

    @property
    def logins(self) -> set[str]:
        """The candidates that stand beside the relay's name and its user."""
        in_urls = {password for _, text in self.texts() for password in self.url_passwords(text)}
        return in_urls | set(self._variable_passwords())

    @property
    def candidates(self) -> set[str]:
        named = re.compile(rf"{PASSWORD_KEY}$|^secret .*(pass|pw)", re.IGNORECASE)
        return self.logins | {text for place, text in self.texts() if text and named.search(place)}

    def depends_on_logins(self, former: Client | None, real: Set[str]) -> bool:
        """Return whether the rejection of its logins proves a lockout.

        `former` is the service in the last good release, and `real` has the accepted and declared passwords.
        """
        if former and former.logins & real:
            return self.hidden_sources <= former.hidden_sources
        return bool(self.logins & real) and not self.hidden_sources and not self.files

    def has(self, password: str) -> bool:
        return any(self.is_in(text, password) for _, text in self.texts())

    def is_in(self, text: str, password: str) -> bool:
        """A short password can be any word, so only its position identifies it."""
        if len(password) >= SHORTEST_PASSWORD and password in text:
            return True
        return bool(password) and password in {text, *self.url_passwords(text)}

    def url_passwords(self, text: str) -> set[str]:
        return {
            password if password == self.declared else unquote(password)
            for user, password, host in URL.findall(text)
            if host in self.hosts and unquote(user) == self.user
        }

    def texts(self) -> Iterator[tuple[str, str]]:
        """Yield the name and the text of everything that can give the service a password."""
        container = container_of(self.spec)
        for name, value in variables_of(self.spec).items():
            yield name, expanded(value)
        yield "its command", " ".join([*(container.get("Command") or ()), *(container.get("Args") or ())])
        for kind in FILE_KINDS:
            for name in referenced(self.spec, kind):
                yield f"{kind} {name.rpartition('-')[0]}", self.contents.get(name, "")

    def _variable_passwords(self) -> Iterator[str]:
        """Read a variable such as DB_PASSWORD, if others with its prefix name the relay and its user."""
        variables = {key: value for key, value in variables_of(self.spec).items() if value}
        for key, password in variables.items():
            if not re.search(f"{PASSWORD_KEY}$", key) or f"{key}_FILE" in variables:
                continue
            prefix, _, _ = key.rpartition("P")  # PASSWORD, PASS or PWD
            host, _, _ = variables.get(f"{prefix}HOST", "").partition(":")
            users = (variables.get(f"{prefix}USER"), variables.get(f"{prefix}USERNAME"))
            if host in self.hosts and self.user in users:
                yield expanded(password)


def contents_of(release: StackSpecs) -> dict[str, str]:
    """Return the text of a release's own secrets and configs. Their names change with their content."""
    return {
        name: base64.b64decode(stored["Data"]).decode(errors="replace").rstrip("\r\n")
        for kind in FILE_KINDS
        for name, stored in release.objects[kind].items()
        if stored.get("Data")
    }


def variables_of(spec: Raw) -> dict[str, str]:
    entries = (entry.partition("=") for entry in container_of(spec).get("Env") or ())
    return {name: value for name, _, value in entries}


def expanded(value: str) -> str:
    """Return a variable's value as the task receives it."""
    return value.replace(as_literal("{{"), "{{")


def is_stopped(spec: Raw) -> bool:
    service = SwarmService(id="", version=0, spec=spec)
    return service.replicas == 0 and not schedule_of(service)
