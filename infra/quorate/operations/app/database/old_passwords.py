"""Refuse a new password while a service would still log in with the old one, and report unknown logins."""

from __future__ import annotations

import base64
import re
from collections.abc import Iterator
from functools import partial
from urllib.parse import unquote

from quorate.operations.app.database.identity import identities
from quorate.operations.app.database.login import (
    PASSWORD_CHANGE,
    PASSWORD_KEY,
    SHORTEST_PASSWORD,
    Relay,
    Setting,
    Specs,
    content_of,
    login_of,
    relays,
    settings_text,
    variables_of,
    without_urls_to,
)
from quorate.operations.app.database.setup_plan import MANUAL_PASSWORD
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.leader_calls import Ask
from quorate.operations.deploy.stack_specs import FILE_KINDS, StackSpecs, container_of, referenced
from quorate.operations.deploy.written_data import written_data
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import Raw

_ASSIGNMENT = re.compile(
    rf"(?:{PASSWORD_KEY}|\bpassword)"  # such as DB_PASSWORD, or a key in a file or a connection string
    r"""["']? *[:=] *["']?([^\s"';&,]+)""",
    re.IGNORECASE,
)
_PGPASS_LINE = re.compile(r"^[^:\s]+:(?:\d+|\*):[^:\n]+:[^:\n]+:(.+)$", re.MULTILINE)


def old_passwords(ask: Ask, running: Specs, wanted: StackSpecs) -> Iterator[Finding]:
    """Report each setting that keeps a password which the release replaces."""
    servers = identities(wanted.services)
    for relay in relays(wanted.services):
        user, new = login_of(relay.setup)
        logins = map(login_of, relay.setups_in(running).values())
        replaced = {password for other, password in logins if other == user and password != new}
        if not replaced:
            continue
        password = relay.declared_password_in(wanted)
        other_servers = [wanted.services[name] for name in servers if name != relay.name]
        for name, spec in relay.clients.items():
            if name in servers:
                continue
            for place, text in _texts(spec, wanted):
                own = without_urls_to(other_servers, text)
                if any(_keeps(ask, relay, place, own, old=old, new=password) for old in replaced):
                    cause = f"{name} would keep the old password of {relay.name} in {place}"
                    remedy = "Change it there too, and deploy both together"
                    yield Finding(PASSWORD_CHANGE, name, cause, remedy)


def overwritten_passwords(relay: Relay, running: Specs, wanted: StackSpecs) -> Iterator[Finding]:
    """Check a setup that sets its password although the user has not changed it, as in a switch."""
    declared = relay.declared_password_in(wanted)
    password = variables_of(relay.setup).get(MANUAL_PASSWORD, declared)
    remedy = "Use one password in POSTGRES_PASSWORD and in every service"
    is_in_use = any(password in earlier.used_passwords for earlier in relays(running))
    if len(password) < SHORTEST_PASSWORD <= len(declared) and not is_in_use:
        cause = f"{relay.name} would get the short password of its clients instead of its POSTGRES_PASSWORD"
        yield Finding("database-exposed", relay.name, cause, remedy)
    is_changed = any(login_of(spec) != login_of(relay.setup) for spec in relay.setups_in(running).values())
    if is_changed or not password or not identities(running):
        return
    for name, spec in relay.clients.items():
        for place, text in _texts(spec, wanted):
            if relay.url_passwords(text) - {password, unquote(password)}:
                cause = f"{relay.name} would get another password than {name} has in {place}"
                yield Finding(PASSWORD_CHANGE, name, cause, remedy)


def container_logins(running: Specs, wanted: Specs) -> Iterator[Finding]:
    """Report each container whose volume may have another login. Its image sets one only on an empty one."""
    before = identities(running)
    for name, identity in identities(wanted).items():
        if identity or name not in before or not written_data(wanted[name]):
            continue
        if before[name] or login_of(running[name]) != login_of(wanted[name]):
            cause = f"if the volume of {name} has data, it keeps its login and ignores POSTGRES_PASSWORD"
            remedy = f"If they differ, set the password with psql in `quorate exec {name}`"
            yield Finding("check-skipped", name, cause, remedy)


def unrestored_logins(relay: Relay, running: Specs) -> Iterator[Finding]:
    """Report a rollback to another user, or to URLs whose password ALTER ROLE may have replaced."""
    user, _ = login_of(relay.setup)
    if any(login_of(spec)[0] != user for spec in relay.setups_in(running).values()):
        cause = f"{relay.name} gets an earlier user, which may lack access to the tables of the present one"
        yield Finding(
            "check-skipped", relay.name, cause, "As the newer user, run `REASSIGN OWNED BY new TO old`"
        )
    if relay.changes_password(running):
        return
    for other in relays(running):
        present = other.possible_passwords | other.used_passwords
        wanted = relay.possible_passwords | relay.used_passwords
        if other.identity == relay.identity and present and wanted - present:
            cause = f"a URL for {relay.name} gets an earlier password, which this rollback does not set"
            yield Finding(
                "check-skipped", relay.name, cause, "If it is in use, deploy the earlier commit instead"
            )


def untested_logins(running: Specs, wanted: StackSpecs) -> Iterator[Finding]:
    """Report each new URL that a release cannot test: another user's, or one in a secret or config."""
    for relay in relays(wanted.services):
        known = {relay.declared_password_in(wanted), *relay.used_passwords}
        for name, spec in relay.clients.items():
            live = running.get(name, {"TaskTemplate": {}})
            texts = set(settings_text(spec).splitlines()) - set(settings_text(live).splitlines())
            for kind in FILE_KINDS:
                added = set(referenced(spec, kind)) - set(referenced(live, kind))
                texts |= {content_of(wanted, file) for file in added}
            if any(relay.other_users(text) or relay.url_passwords(text) - known for text in texts):
                cause = f"{name} has a new login to {relay.name} that Quorate neither sets nor tests"
                yield Finding("check-skipped", name, cause, "Check its user and password")
            others = relay.other_databases(settings_text(spec)) - relay.other_databases(settings_text(live))
            if others and name in running:
                cause = f"{name} has a new URL for {relay.name} with another database than POSTGRES_DB"
                yield Finding("check-skipped", name, cause, "Check that it exists and has the right data")


def _keeps(ask: Ask, relay: Relay, place: str, text: str, *, old: Setting, new: str) -> bool:
    in_urls = relay.url_passwords(text)
    if new and in_urls - {new, unquote(new)}:
        return True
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
    user, _ = login_of(relay.setup)
    if len(old.value) >= SHORTEST_PASSWORD and old.value not in new and old != user:
        return old.value in text or old.value in unquote(text)
    return old.value in candidates


def _has_any(engine: StackEngine, secret: str, candidates: set[str]) -> bool:
    stored = engine.objects("secret").get(secret)
    contents = (f"{value}{ending}".encode(errors="replace") for value in candidates for ending in ("", "\n"))
    return stored is not None and any(
        engine.has_content("secret", stored, base64.b64encode(content).decode()) for content in contents
    )


def _texts(spec: Raw, specs: StackSpecs) -> Iterator[tuple[str, str]]:
    """Yield the name and the text of everything that can give a service a password."""
    container = container_of(spec)
    yield from variables_of(spec).items()
    yield "its command", " ".join([*(container.get("Command") or ()), *(container.get("Args") or ())])
    for kind in FILE_KINDS:
        for name in referenced(spec, kind):
            yield f"{kind} {name.rpartition('-')[0]}", content_of(specs, name)
