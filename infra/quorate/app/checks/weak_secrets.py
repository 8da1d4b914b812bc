"""Find secrets that others can know: empty, placeholders, or committed to the repository."""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import product

from quorate.app.checks.service_values import ServiceValues, Setting, places
from quorate.app.checks.sites import has_route
from quorate.app.database.clients import SHORTEST_PASSWORD
from quorate.app.init.service_settings import variables_text
from quorate.app.init.zones import is_data_server, is_database_server
from quorate.app.variables.dotenv import local_values
from quorate.app.variables.remedies import DATABASE_NAME, OLD_KEY_ADVICE, set_command
from quorate.app.variables.sample_secrets import generator, holds_secret, is_placeholder
from quorate.deploy.findings import Finding
from quorate.deploy.read.compose_document import entries, items
from quorate.deploy.read.variables.interpolation import InvalidValue, compose_value

_SERVER_PREFIXES = ("MARIADB_", "MONGO_INITDB_", "MYSQL_", "POSTGRES_")
_OTHER_SERVER = re.compile(r"CLICKHOUSE|ELASTIC|MEILI|MINIO|RABBITMQ|REDIS|TYPESENSE|VALKEY")
_CLIENT_PASSWORDS = ("MARIADB_PASSWORD", "MYSQL_PASSWORD", "POSTGRES_PASSWORD")
_REQUIRED_PASSWORDS = ("MARIADB_ROOT_PASSWORD", "MYSQL_ROOT_PASSWORD", "POSTGRES_PASSWORD")
_OTHER_LOGIN = re.compile(r"AUTH_METHOD=trust|(ALLOW_EMPTY|RANDOM_ROOT|(ROOT|POSTGRES)_PASSWORD)\w*=.")
"""With one of these, a database's image starts although a required password is empty."""
_AFTER_RELEASE = (
    "Plan its replacement: a new key can make stored data unreadable, and a database container ignores a new "
    "password. See `quorate docs variables values-from-your-laptop`"
)


def weak_secret_findings(
    values: ServiceValues, on_rds: Collection[str], *, is_first: bool
) -> Iterator[Finding]:
    groups = _secret_groups(values)
    reported: set[str] = set()
    for name, own in groups.items():
        weakness = next(filter(None, (_weakness(values, setting) for setting in own)), "")
        if not weakness or name in reported:
            continue
        login = _same_login(values, name, groups)
        reported.update(login)
        settings = [setting for group in login.values() for setting in group]
        first = own[0]
        is_rds_login = any(
            setting.service in on_rds and setting.name == "POSTGRES_PASSWORD" for setting in settings
        )
        is_short = is_rds_login and len(first.value) < SHORTEST_PASSWORD
        if is_short and (len(login) == 1 or all(map(values.variable, settings))):
            continue  # The database's own check reports it, and its remedy sets these variables.
        remedy = _replacement(values, login) if is_first else _AFTER_RELEASE
        # Only the cluster reaches RDS, so a long password may be written in a Compose file.
        is_chosen = is_rds_login and not _is_default(values, settings)
        is_refused = is_first and not is_chosen and not _is_private(values, settings, on_rds)
        if is_refused:
            remedy += ". " + OLD_KEY_ADVICE.format(code="sample-secret")
        finding = values.finding("sample-secret", first, f"{name} {weakness}", remedy)
        yield replace(finding, is_advice=not is_refused)


def _same_login(
    values: ServiceValues, name: str, groups: Mapping[str, list[Setting]]
) -> dict[str, list[Setting]]:
    """Return this variable, and those that may be a client's or a server's side of the same password.

    Their values are equal, so giving them one new value breaks nothing even if they are unrelated.
    """
    login = {name: groups[name]}
    pending = [name]
    while pending:
        own = groups[pending.pop()]
        for other, settings in groups.items():
            if other not in login and any(_is_login(values, *pair) for pair in product(own, settings)):
                login[other] = settings
                pending.append(other)
    return login


def _is_login(values: ServiceValues, first: Setting, second: Setting) -> bool:
    if values.is_of_server(first) and values.is_of_server(second):
        return False  # Each server has its own logins.
    return _logs_in_with(first, second) or _logs_in_with(second, first)


def _logs_in_with(client: Setting, server: Setting) -> bool:
    """Equal values are not always enough, because a sample can use one word for unrelated secrets."""
    if client.value != server.value:
        return False
    if kind := _OTHER_SERVER.match(server.name):
        if kind[0] in client.name.upper():
            return True
        return not is_placeholder(client.value) and not DATABASE_NAME.search(client.name)
    return server.name.startswith(_SERVER_PREFIXES) and bool(DATABASE_NAME.search(client.name))


def _is_default(values: ServiceValues, settings: Sequence[Setting]) -> bool:
    """A placeholder or a variable's default applies by omission. Any other literal was chosen."""
    return any(
        is_placeholder(own.value) or (values.variable(own) and _weakness(values, own)) for own in settings
    )


def _is_private(values: ServiceValues, settings: Sequence[Setting], on_rds: Collection[str]) -> bool:
    """Return whether this is the password of a database container that only its stack can reach."""
    unpublished = {
        name
        for name, service in values.model["services"].items()
        if is_data_server(service) and not (name in on_rds or _publishes(values, name) or has_route(service))
    }
    # A server that shares the application's env file also gets secrets that are not its own.
    if any(values.is_of_server(own) and own.service not in unpublished for own in settings):
        return False
    logins = [own for own in values.settings if own.service in unpublished]
    return any(_logs_in_with(setting, login) for setting in settings for login in logins)


def _publishes(values: ServiceValues, service: str) -> bool:
    """The cluster publishes only the ports of the last overlay that has the key."""
    for overlay in reversed(values.sources.overlays):
        if ports := entries(overlay.section("services").get(service)).get("ports"):
            return bool(items(ports))
    return False


def _secret_groups(values: ServiceValues) -> dict[str, list[Setting]]:
    """Group the settings that must keep the same value, by the variable that would replace them."""
    secrets = [setting for setting in values.settings if holds_secret(setting.name, setting.value)]
    secrets += _empty_passwords(values)
    groups: dict[tuple[str, str], list[Setting]] = {}
    for setting in secrets:
        origin = _origin(values, setting, secrets)
        groups.setdefault((values.variable(origin) or origin.name, setting.value), []).append(setting)
    supplied = {values.variable(setting): setting.value for setting in secrets}
    named = {}
    for (name, value), settings in groups.items():
        # Two servers can have different passwords under one name.
        is_taken = supplied.setdefault(name, value) != value
        prefix = re.sub(r"\W", "_", settings[0].service).upper()
        named[f"{prefix}_{name}" if is_taken else name] = settings
    return named


def _origin(values: ServiceValues, setting: Setting, secrets: Sequence[Setting]) -> Setting:
    """Only a client's literal in a Compose file may take the variable of another setting."""
    is_literal = setting.name in values.written[setting.service] and not values.variable(setting)
    if not is_literal or values.is_of_server(setting):
        return setting
    servers = [other for other in secrets if _logs_in_with(setting, other) and values.is_of_server(other)]
    servers = [other for other in servers if other.name == setting.name] or servers
    return servers[0] if len({other.name for other in servers}) == 1 else setting


def _empty_passwords(values: ServiceValues) -> list[Setting]:
    """A sample often leaves these for the user to fill in. Any other empty secret turns a feature off."""
    empty = [own for own in values.settings if own.name in _REQUIRED_PASSWORDS and not own.value]
    required = set()
    for setting in empty:
        service = values.model["services"][setting.service]
        if is_database_server(service) and not _OTHER_LOGIN.search(variables_text(service)):
            required.add(setting.name)
    return [setting for setting in empty if setting.name in required]


def _weakness(values: ServiceValues, setting: Setting) -> str:
    if not setting.value:
        return "is empty, so its database cannot be created"
    if is_placeholder(setting.value):
        return "is a placeholder, which anyone can guess"
    with suppress(InvalidValue):
        if compose_value(values.written[setting.service].get(setting.name) or "", {}) == setting.value:
            return "has its value from a Compose file, so anyone with the repository knows it"
    for file, file_values in values.committed.items():
        if file_values.get(values.variable(setting) or setting.name) == setting.value:
            return f"has its value from {file}, so anyone with the repository knows it"
    return ""


def _replacement(values: ServiceValues, login: Mapping[str, Sequence[Setting]]) -> str:
    """Return the steps that give all of a login's variables one new value."""
    settings = [setting for group in login.values() for setting in group]
    source = generator(next(iter(login)))
    files = [_untracked_file(values, setting) for setting in settings]
    steps = []
    if all(files) and not values.is_stored:
        lines = dict.fromkeys(f"{own.name} in {file}" for own, file in zip(settings, files, strict=True))
        value = f"one new value from `{source}`" if source else "your own value"
        steps.append(f"set {' and '.join(lines)} to {value}")
    else:
        for name, group in login.items():
            if others := [setting for setting in group if values.variable(setting) != name]:
                steps.append(f"set {places(others)} to ${{{name}}} under `environment`")
        steps.append(values.storing(set_command(values.application, list(login), source)))
    copies = []
    urls = [url for url in values.settings if f":{settings[0].value}@" in url.value]
    for url in urls:
        written = values.written[url.service].get(url.name) or ""
        if not any(name in written for name in login):
            copies.append(url)
    if copies:
        steps.append(f"make sure that {places(copies)} gets the new value")
    if not urls and len(settings) == 1 and settings[0].name in _CLIENT_PASSWORDS:
        steps.append("pass the password to each client, whose image may have the old one")
    return f"Before the first release, {', then '.join(steps)}"


def _untracked_file(values: ServiceValues, setting: Setting) -> str:
    """Return the `env_file` that supplies the value, if it can hold a secret and is not `.env`."""
    if values.variable(setting) or setting.name in values.written[setting.service]:
        return ""
    for file in reversed(values.usage[setting.service].env_files):
        if local_values([file]).get(setting.name) == setting.value:
            path = os.path.relpath(file, values.application.root)
            return "" if path in values.committed else path
    return ""
