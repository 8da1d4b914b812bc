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
    Relay,
    Setting,
    Specs,
    login_of,
    relays,
    settings_text,
    variables_of,
)
from quorate.operations.app.database.step import SHORTEST_PASSWORD
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.leader_calls import Ask
from quorate.operations.deploy.stack_specs import FILE_KINDS, StackSpecs, container_of, referenced
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import Raw

_ASSIGNMENT = re.compile(
    rf"(?:{PASSWORD_KEY}|\bpassword)"  # such as DB_PASSWORD, or a key in a file or a connection string
    r"""["']? *[:=] *["']?([^\s"';&,]+)""",
    re.IGNORECASE,
)


def old_passwords(ask: Ask, running: Specs, wanted: StackSpecs) -> Iterator[Finding]:
    """Report each setting that keeps a password which the release replaces."""
    servers = identities(wanted.services)
    for relay in relays(wanted.services):
        user, new = login_of(relay.setup)
        logins = map(login_of, relay.setups_in(running).values())
        replaced = {password for other, password in logins if other == user and password != new}
        if not replaced:
            continue
        password = new.value or _content(wanted, new.secret)
        for name, spec in relay.clients.items():
            if name in servers:
                continue
            for place, text in _texts(spec, wanted):
                if any(_keeps(ask, relay, place, text, old=old, new=password) for old in replaced):
                    cause = f"{name} would keep the old password of {relay.name} in {place}"
                    remedy = "Change it there too, and deploy both together"
                    yield Finding(PASSWORD_CHANGE, name, cause, remedy)


def untested_logins(running: Specs, wanted: StackSpecs) -> Iterator[Finding]:
    """Report each new URL that a release cannot test: another user's, or one in a secret or config."""
    for relay in relays(wanted.services):
        _, declared = login_of(relay.setup)
        known = {declared.value or _content(wanted, declared.secret), *relay.used_passwords}
        for name, spec in relay.clients.items():
            live = running.get(name, {"TaskTemplate": {}})
            texts = set(settings_text(spec).splitlines()) - set(settings_text(live).splitlines())
            for kind in FILE_KINDS:
                added = set(referenced(spec, kind)) - set(referenced(live, kind))
                texts |= {_content(wanted, file) for file in added}
            if any(relay.other_users(text) or relay.url_passwords(text) - known for text in texts):
                cause = f"{name} has a new login to {relay.name} that Quorate neither sets nor tests"
                yield Finding("check-skipped", name, cause, "Check its user and password")


def _keeps(ask: Ask, relay: Relay, place: str, text: str, *, old: Setting, new: str) -> bool:
    in_urls = relay.url_passwords(text)
    if new and in_urls - {new, unquote(new)}:
        return True
    # A short password can be any word, such as the user's name, so only its position identifies it.
    candidates = in_urls | set(_ASSIGNMENT.findall(text)) | set(_ASSIGNMENT.findall(unquote(text)))
    if re.search(PASSWORD_KEY, place.replace("-", "_"), re.IGNORECASE):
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
            yield f"{kind} {name.rpartition('-')[0]}", _content(specs, name)


def _content(specs: StackSpecs, name: str) -> str:
    """Return an empty string for an external secret or config."""
    stored = specs.objects["secret"].get(name) or specs.objects["config"].get(name) or {}
    return base64.b64decode(stored.get("Data") or "").decode(errors="replace").rstrip("\r\n")
