"""Refuse a new password while a service would still log in with the old one, and report unknown logins."""

from __future__ import annotations

import base64
import re
from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from urllib.parse import unquote

from quorate.app.database.clients import PASSWORD_KEY, SHORTEST_PASSWORD, URL, Client, expanded, variables_of
from quorate.app.database.identity import identities, replaced_logins
from quorate.app.database.login import (
    PASSWORD_CHANGE,
    Relay,
    Setting,
    Specs,
    login_of,
    settings_text,
    without_urls_to,
)
from quorate.client.access.leader_calls import Ask
from quorate.deploy.findings import Finding
from quorate.deploy.written_data import written_data
from quorate.suggestions import suggest
from quorate.swarm.docker.stack_client import StackEngine

_ASSIGNMENT = re.compile(
    rf"(?:{PASSWORD_KEY}|\bpassword)"  # such as DB_PASSWORD, or a key in a file or a connection string
    r"""["']? *[:=] *["']?([^\s"';&,]+)""",
    re.IGNORECASE,
)
_ADDRESS_KEY = re.compile(r"(HOST(NAME)?|SERVER|(JDBC_)?UR[LI]|DSN)$", re.IGNORECASE)
_PGPASS_LINE = re.compile(r"^[^:\s]+:(?:\d+|\*):[^:\n]+:[^:\n]+:(.+)$", re.MULTILINE)


def replaced_passwords(relay: Relay, running: Specs) -> set[Setting]:
    user, _ = login_of(relay.setup)
    return {password for other, password in replaced_logins(relay, running) if other == user}


def old_passwords(ask: Ask, relay: Relay, replaced: set[Setting]) -> Iterator[Finding]:
    """Report each setting that keeps a password which the release replaces."""
    servers = identities(relay.specs)
    other_servers = [relay.specs[name] for name in servers if name != relay.name]
    for name, client in relay.clients.items():
        if name in servers:
            continue
        for place, text in client.texts():
            own = without_urls_to(other_servers, text)
            if not any(_keeps(ask, client, place, own, old=old, new=relay.password) for old in replaced):
                continue
            if _is_unrelated(client, place, own, new=relay.password):
                cause = f"{place} of {name} has the same value as the old password of {relay.name}"
                yield Finding("equal-password", name, cause, "If it is for that database, change it too")
            else:
                cause = f"{name} would keep the old password of {relay.name} in {place}"
                remedy = "Change it there too, and deploy both together"
                yield Finding(PASSWORD_CHANGE, name, cause, remedy)


def container_logins(running: Specs, wanted: Specs) -> Iterator[Finding]:
    """Report each container whose volume may have another login. Its image sets one only on an empty one."""
    before = identities(running)
    for name, identity in identities(wanted).items():
        if identity or name not in before or not written_data(wanted[name]):
            continue
        if before[name] or login_of(running[name]) != login_of(wanted[name]):
            cause = f"if the volume of {name} has data, it keeps its login and ignores POSTGRES_PASSWORD"
            remedy = f"If they differ, set the password with psql in {suggest('exec', name)}"
            yield Finding("check-skipped", name, cause, remedy)


def unrestored_logins(relay: Relay, running: Specs) -> Iterator[Finding]:
    """Report a rollback to another user."""
    user, _ = login_of(relay.setup)
    if any(login_of(spec)[0] != user for spec in relay.setups_in(running).values()):
        cause = f"{relay.name} gets an earlier user, which may lack access to the tables of the present one"
        remedy = "As the newer user, run `REASSIGN OWNED BY new TO old`"
        yield Finding("check-skipped", relay.name, cause, remedy)


def untested_logins(relay: Relay, running: Specs) -> Iterator[Finding]:
    """Report each new URL that a release does not test: another user's, or another database's."""
    for name, client in relay.clients.items():
        live = replace(client, spec=running.get(name, {"TaskTemplate": {}}))
        if any(relay.other_users(text) for _, text in set(client.texts()) - set(live.texts())):
            cause = f"{name} has a new login to {relay.name} that Quorate neither sets nor tests"
            yield Finding("check-skipped", name, cause, "Check its user and password")
        known = relay.other_databases(settings_text(live.spec))
        if name in running and relay.other_databases(settings_text(client.spec)) - known:
            cause = f"{name} has a new URL for {relay.name} with another database than POSTGRES_DB"
            yield Finding("check-skipped", name, cause, "Check that it exists and has the right data")


def _is_unrelated(client: Client, place: str, text: str, *, new: str) -> bool:
    """Return whether `place` is a variable that only its value connects with the database."""
    variables = variables_of(client.spec)
    if place not in variables or re.fullmatch(PASSWORD_KEY, place, re.IGNORECASE):
        return False
    if _names_relay(client, text) or any(unquote(user) == client.user for user, _, _ in URL.findall(text)):
        return False  # A URL with the whole login may lead to a connection pooler.
    addresses = [
        name.upper()
        for name, value in variables.items()
        if _ADDRESS_KEY.search(name) and _names_relay(client, value)
    ]
    if not client.has(new):
        return not addresses and not re.search(PASSWORD_KEY, place, re.IGNORECASE)
    # The new password may be an unused entry of a shared env file.
    prefix, _, _ = place.upper().rpartition("P")  # PASSWORD, PASS or PWD
    return prefix not in {_ADDRESS_KEY.sub("", name) for name in addresses}


def _names_relay(client: Client, text: str) -> bool:
    without_schemes = re.sub(r"\b\w+://", " ", text)
    return not client.hosts.isdisjoint(re.findall(r"[\w.-]+", without_schemes))


def _keeps(ask: Ask, client: Client, place: str, text: str, *, old: Setting, new: str) -> bool:
    in_urls = client.url_passwords(text)
    # A short password can be any word, such as the user's name, so only its position identifies it.
    candidates = in_urls | set(_ASSIGNMENT.findall(text)) | set(_ASSIGNMENT.findall(unquote(text)))
    candidates.update(_PGPASS_LINE.findall(text))
    is_long_word = len(text) >= SHORTEST_PASSWORD and len(text.split()) == 1
    may_be_password = is_long_word and re.search("pass|pw|secret", place, re.IGNORECASE)
    if may_be_password or re.search(PASSWORD_KEY, place.replace("-", "_"), re.IGNORECASE):
        candidates.add(text)
    candidates -= {new, ""}
    if old.secret:
        return bool(candidates) and ask(partial(_has_any, secret=old.secret, candidates=candidates))
    password = expanded(old.value)
    if len(password) >= SHORTEST_PASSWORD and password not in new and password != client.user:
        return password in text or password in unquote(text)
    return password in candidates


def _has_any(engine: StackEngine, secret: str, candidates: set[str]) -> bool:
    stored = engine.objects("secret").get(secret)
    contents = (f"{value}{ending}".encode(errors="replace") for value in candidates for ending in ("", "\n"))
    return stored is not None and any(
        engine.has_content("secret", stored, base64.b64encode(content).decode()) for content in contents
    )
