"""Record the names of the variables that a release uses, so that the next one cannot lose any by accident."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Mapping

from quorate.app.application import OVERLAY_FILE, find_application
from quorate.app.draft import Draft
from quorate.app.translate.sources import Sources, unescaped
from quorate.app.variables.dotenv import DOTENV, has_joined_lines, local_values
from quorate.app.variables.names import Usage
from quorate.app.variables.released import (
    LABEL_MASKED,
    LABEL_VARIABLES,
    released_names,
)
from quorate.app.variables.resolve import Resolved, referenced_names
from quorate.app.variables.secrets import is_secret, looks_secret
from quorate.app.variables.shadowing import literal_overrides, shadowed_variables
from quorate.app.variables.store import VariableStore
from quorate.deploy.findings import Finding
from quorate.errors import QuorateError
from quorate.suggestions import suggest

_CONVENTIONAL_NAME = re.compile(r"[A-Z]+(?:_[A-Z0-9]+)+")  # such as DATABASE_URL


def track_variables(draft: Draft, resolved: Resolved) -> Iterator[Finding]:
    """Label each service with the names that it uses, and report those that are missing."""
    for service in draft.services.keys() & resolved.usage.keys():
        usage = resolved.usage[service]
        values = {name: resolved.values[name] for name in sorted(usage.among(resolved.values))}
        if values:
            draft.labels(service)[LABEL_VARIABLES] = " ".join(values)
        _record_secrets(draft, service, values, usage)
    yield from _notes(draft, resolved)
    yield from _joined_lines(draft, resolved)
    yield from _missing(draft, resolved)
    if draft.application.env and not resolved.stored.in_use:
        yield from _shared_dotenv(draft, resolved)
    if resolved.stored.in_use:
        yield from shadowed_variables(draft, resolved)


def _record_secrets(draft: Draft, name: str, values: Mapping[str, str], usage: Usage) -> None:
    service = draft.services[name]
    in_files = local_values(usage.env_files)
    command = unescaped(" ".join([*(service.get("entrypoint") or ()), *(service.get("command") or ())]))
    secrets = [value for key, value in values.items() if value and is_secret(key, value)]
    marks = []
    for value in secrets:
        if value in command:
            start = command.index(value)
            marks.append(f"{start}-{start + len(value)}")
    for key, value in sorted(service.get("environment", {}).items()):
        is_literal = key not in in_files and not any(secret in value for secret in secrets)
        is_masked_anyway = key in values or looks_secret(key, value)
        if not is_literal and not is_masked_anyway and is_secret(key, value):
            marks.append(key)
    if marks:
        draft.labels(name)[LABEL_MASKED] = " ".join(marks)


def _notes(draft: Draft, resolved: Resolved) -> Iterator[Finding]:
    application = draft.application
    stored = resolved.stored
    taken = resolved.used(resolved.values)
    stack = application.stack
    if taken and not stored.in_use:
        cause = f"using variables from {DOTENV} and the shell: {_listed(taken)}"
        remedy = f"To deploy the same values from every machine, run {suggest('variables import FILE')}"
        yield Finding("variables-local", stack, cause, remedy)
    hidden = list(literal_overrides(draft, resolved))
    yield from (finding for _, finding in hidden)
    explained = taken | {name for name, _ in hidden}
    if unused := [name for name in stored.values.keys() - explained if not name.startswith("COMPOSE_")]:
        remedy = "To pass one to a service, add its name to the service's `environment`"
        yield Finding("variables-unused", stack, f"no service uses the stored {_listed(unused)}", remedy)
    if resolved.ignored:
        cause = f"variables are stored, so the shell's are ignored: {_listed(resolved.ignored)}"
        yield Finding("variables-local", stack, cause)
    if resolved.from_machine:
        cause = (
            f"the files use {_listed(resolved.from_machine)}, which Compose always takes from this machine"
        )
        remedy = "Use another name, or write $$ for the container's value"
        yield Finding("variables-local", stack, cause, remedy)
    selected = resolved.values.get("COMPOSE_PROFILES", "").replace(",", " ").split()
    if selected and application.profiles is not None and set(selected) != set(application.profiles):
        cause = f"x-quorate.profiles in {OVERLAY_FILE} overrides COMPOSE_PROFILES"
        yield Finding("variables-unused", stack, cause)
    passed: set[str] = set()
    for service in draft.model["services"].values():
        environment = service.get("environment") or {}
        passed |= {name for name, value in environment.items() if value is None}
    passed -= stored.unset
    passed -= local_values(application.dotenv_files).keys()
    if passed:
        yield Finding("other", stack, f"these names in `environment` have no value: {_listed(passed)}")


def _joined_lines(draft: Draft, resolved: Resolved) -> Iterator[Finding]:
    application = draft.application
    files = {file for usage in resolved.usage.values() for file in usage.env_files}
    for file in filter(has_joined_lines, sorted({*application.dotenv_files, *files})):
        name = os.path.relpath(file, application.root)
        cause = f"a line of {name} ends with a carriage return alone, so Compose does not read the next one"
        yield Finding("file-ignored", application.stack, cause, "Save the file with line feeds", name)


def _missing(draft: Draft, resolved: Resolved) -> Iterator[Finding]:
    application = draft.application
    stack = draft.application.stack
    stored = resolved.stored
    sources = Sources(application)
    released = released_names(draft.running.values())
    local = local_values(application.dotenv_files).keys()
    set_or_unset = (
        f"Store it with {suggest('variables set NAME')}, or release without it after "
        f"{suggest('variables unset NAME')}"
    )

    def finding(code: str, name: str, cause: str, remedy: str) -> Finding:
        # $NAME, ${NAME with any ending, or the name alone.
        any_use = rf"\$\{{?{re.escape(name)}\b|^{re.escape(name)}$"
        # Only $NAME or ${NAME}.
        without_default = rf"\$({re.escape(name)}\b|\{{{re.escape(name)}\}})"
        place = (
            sources.search(without_default)
            or sources.search(any_use)
            or sources.search(r"^(\./)?\.env$")  # .env or ./.env
            or ("", 0)
        )
        return Finding(code, stack, cause, remedy, *place)

    has_dotenv = any(file.is_file() for file in application.dotenv_files)
    real = referenced_names(application) | released | local
    for name in sorted(resolved.unset - stored.unset):
        if name not in real and not _CONVENTIONAL_NAME.fullmatch(name):
            cause = "a value has a $ before a word that is not a variable, and Compose removes both"
            remedy = "`docker compose config` names it. Write $$ in YAML, and use single quotes in env files"
            yield finding("variable-unset", name, cause, remedy)
        elif stored.in_use:
            cause = f"the files need {name}, which is not stored"
            yield finding("variable-missing", name, cause, set_or_unset)
        else:
            remedy = f"Set it in {DOTENV}, or write ${{NAME:-}} if it may be empty"
            if application.env and not has_dotenv:  # A new .env would be shared with the main environment.
                remedy = f"Store it with `{application.command('variables', 'set', name)}`"
            yield finding("variable-unset", name, f"the files need {name}, which is not set", remedy)
    known = {*resolved.values, *stored.unset}
    if stored.in_use:
        known |= resolved.unset  # These were reported above.
    for name in sorted(resolved.used(local - known - released)):
        cause = f"the files use {name}, which is in {DOTENV} but is not stored"
        yield finding("variable-not-stored", name, cause, set_or_unset)
    for name in sorted(released - known):
        cause = f"the running release has {name}, which is not stored"
        is_used = bool(resolved.used([name]))
        if is_used and stored.in_use:
            yield finding("variable-missing", name, cause, set_or_unset)
        elif is_used and name != "COMPOSE_PROFILES" and not has_dotenv:
            # Removing a line from the file is deliberate. A machine without the file is not.
            remedy = (
                f"Provide {DOTENV}, or store all variables with {suggest('variables import FILE')}. To "
                f"release without it, create an empty {DOTENV}"
            )
            yield finding("variable-missing", name, cause, remedy)
        elif is_used and name == "COMPOSE_PROFILES":
            remedy = f"Set it, or list the profiles under x-quorate.profiles in {OVERLAY_FILE}"
            yield finding("variable-not-stored", name, f"{cause}, so its services would be removed", remedy)
        else:
            yield Finding("variables-local", stack, f"the new release no longer has {name} as a variable")


def _shared_dotenv(draft: Draft, resolved: Resolved) -> Iterator[Finding]:
    """The file from which the main environment was imported may still have its database's address."""
    stack = draft.application.stack
    local = local_values(draft.application.dotenv_files).keys()
    # A mounted directory takes the whole file along.
    files = (entry for service in draft.services.values() for entry in service.get("secrets", ()))
    is_mounted = any(entry.get("target", "").endswith(f"/{DOTENV}") for entry in files)
    names = local if is_mounted else resolved.used(local)
    if not names:
        return
    try:
        main = find_application(start=draft.application.root)
        if not VariableStore(draft.table, main, cluster=main.cluster, region=main.region).exists():
            return
    except QuorateError as error:
        yield Finding("check-skipped", stack, f"the main environment's variables were not checked: {error}")
        return
    cause = (
        f"{main.stack} has stored variables, but {stack} has none. It would take {_listed(names)} from "
        f"{DOTENV}, which may have the values of {main.stack}"
    )
    yield Finding("variables-shared", stack, cause, f"Run {suggest('variables import FILE')}")


def _listed(names: Iterable[str]) -> str:
    return ", ".join(sorted(names))
