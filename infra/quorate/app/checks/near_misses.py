"""Report files and keys that look as if they were meant for this release, but have no effect on it."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from difflib import get_close_matches

from yaml import MappingNode, Node

from quorate.app.application import EXTENSION, OVERLAY_FILE, Application
from quorate.app.draft import Draft
from quorate.app.init.selection import compose_file_setting
from quorate.app.translate.sources import Sources
from quorate.deploy.findings import Finding
from quorate.deploy.read.compose_document import entries, pairs, scalar
from quorate.swarm.state.stacks import LABEL_STACK

_COMPOSE_FILE = re.compile(
    r"(?:docker-)?compose"
    r"(?:[._-](?P<tool>q[a-z]{4,7}))?"  # such as .quorate
    r"(?:[._-](?P<env>.+))?"  # such as .staging
    r"\.ya?ml"
)
"""`tool` is a word that may be a misspelling of quorate."""
_COMPARED_CHARACTERS = 40
_JOINED_DATABASE_KEY = re.compile(r"x-quorate[-_.:/]database", re.IGNORECASE)
_SEARCHED_LEVELS = 4
"""The deepest keys of a service are those below `deploy.resources.limits`."""


def near_misses(draft: Draft) -> Iterator[Finding]:
    application = draft.application
    yield from environment_near_misses(application)
    yield from _misplaced_databases(application)
    yield from _other_compose_files(application)
    if application.env and not draft.running and not _has_env_overlay(application):
        stacks = {(spec.get("Labels") or {}).get(LABEL_STACK, "") for spec in draft.live.values()}
        prefix = f"{application.name}-"
        known = {stack.removeprefix(prefix) for stack in stacks if stack.startswith(prefix)}
        for file in application.root.glob("compose.quorate.*.y*ml"):  # .yaml or .yml
            env, _, _ = file.name.removeprefix("compose.quorate.").partition(".")
            known.add(env)
        # Numbered environments, such as pr-11 and pr-12, are alike on purpose.
        known = {env for env in known if _without_digits(env) != _without_digits(application.env)}
        for env in get_close_matches(application.env, known, n=1, cutoff=0.75):
            cause = f"--env {application.env} would create a new environment, although {env} exists"
            yield Finding("similar-environment", application.stack, cause, "Check its spelling")


def environment_near_misses(application: Application) -> Iterator[Finding]:
    """Yield the mistakes that can select the wrong cluster or settings."""
    yield from _unread_overlays(application)
    sources = Sources(application)
    for document in sources.documents:
        file = os.path.relpath(document.name, application.root)
        definitions = (*document.section("services").values(), *document.section("volumes").values())
        for parent in (document.root, *definitions):
            for key, value in pairs(parent):
                name = scalar(key)
                if name != EXTENSION:
                    remedy = f"Write {EXTENSION}" if _resembles_extension(name) else ""
                elif parent is not document.root:
                    continue
                elif document not in sources.overlays:
                    remedy = f"Move its settings to {OVERLAY_FILE}"
                else:
                    is_empty = not value.value
                    is_valid = isinstance(value, MappingNode) or is_empty
                    remedy = "" if is_valid else "Write a mapping, with a space after each colon"
                if remedy:
                    cause = f"{name:.80} in {file} has no effect"
                    line = key.start_mark.line + 1
                    yield Finding("misspelled-key", application.stack, cause, remedy, file, line)


def _misplaced_databases(application: Application) -> Iterator[Finding]:
    """Report a key that leaves the data in a container, although the user believes that it is on RDS."""
    sources = Sources(application)
    for document in sources.documents:
        file = os.path.relpath(document.name, application.root)
        for name, service in document.section("services").items():
            if sources.database(name):
                continue
            for key in _misplaced_database_keys(service, level=1):
                cause = f"{scalar(key):.80} in {file} has no effect there, so {name:.80} does not use RDS"
                remedy = (
                    f"Write `{EXTENSION}: {{database: NAME}}` directly under the service. "
                    "To keep the container and its data, remove the key"
                )
                line = key.start_mark.line + 1
                yield Finding("misspelled-key", application.service(name), cause, remedy, file, line)


def _misplaced_database_keys(parent: Node, level: int) -> Iterator[Node]:
    for key, value in pairs(parent):
        name = scalar(key)
        is_extension = _resembles_extension(name)
        if is_extension and level == 1:
            continue  # It is in its place, and `environment_near_misses` checks its spelling.
        if _JOINED_DATABASE_KEY.fullmatch(name) or (is_extension and "database" in entries(value)):
            yield key
        elif level < _SEARCHED_LEVELS:
            yield from _misplaced_database_keys(value, level + 1)


def _unread_overlays(application: Application) -> Iterator[Finding]:
    env = application.env
    unread = set(application.root.glob("*[Cc]ompose*")) - set(application.files)
    for file in sorted(unread):
        match = _COMPOSE_FILE.fullmatch(file.name.lower())
        if not match:
            continue
        if match["env"] and match["env"] != env:
            continue  # It belongs to another environment.
        expected = application.overlay_name if match["env"] else OVERLAY_FILE
        if match["tool"] and get_close_matches(match["tool"], ["quorate"], cutoff=0.8):
            remedy = f"Move its content to {expected}"
        elif match["env"] and not _has_env_overlay(application):
            remedy = f"Create {expected}, and list the files to deploy under its {EXTENSION}.files"
        else:
            continue
        yield Finding("file-ignored", application.stack, f"{file.name} is not read", remedy, file.name)


def _other_compose_files(application: Application) -> Iterator[Finding]:
    if any("files" in overlay.section(EXTENSION) for overlay in Sources(application).overlays):
        return
    read = set(map(os.path.realpath, application.files))
    for name in compose_file_setting(application.root):
        if os.path.realpath(application.root / name) not in read:
            remedy = f"List the files to deploy under {EXTENSION}.files in {OVERLAY_FILE}"
            cause = f"COMPOSE_FILE names {name:.200}, which is not read"
            yield Finding("file-ignored", application.stack, cause, remedy)


def _without_digits(name: str) -> str:
    return re.sub(r"\d", "", name)


def _resembles_extension(key: str) -> bool:
    prefix, _, _ = key.lower().partition(".")
    return bool(get_close_matches(prefix[:_COMPARED_CHARACTERS], [EXTENSION], cutoff=0.85))


def _has_env_overlay(application: Application) -> bool:
    return len(application.overlays) > 1
