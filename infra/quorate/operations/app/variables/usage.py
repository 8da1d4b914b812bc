"""Record the names of the variables that a release uses, so that the next one cannot lose any by accident."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Mapping

from quorate.operations.app.draft import Draft
from quorate.operations.app.variables.dotenv import DOTENV
from quorate.operations.app.variables.resolve import Resolved, referenced_names
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.read.compose_document import read_document
from quorate.operations.deploy.stack_specs import container_of
from quorate.operations.masking import SecretMask
from quorate.swarm.state.services import Raw

LABEL_VARIABLES = "quorate.app.variables"
_CONVENTIONAL_NAME = re.compile(r"[A-Z]+(?:_[A-Z0-9]+)+")


def released_names(specs: Iterable[Raw]) -> set[str]:
    """Return the variables with which these services were deployed."""
    return {name for spec in specs for name in (spec.get("Labels") or {}).get(LABEL_VARIABLES, "").split()}


def released_mask(specs: Mapping[str, Raw]) -> SecretMask:
    """Return a mask for the environments of a revision, whose variables may have changed since."""
    users = (spec for spec in specs.values() if released_names([spec]))
    entries = (entry for spec in users for entry in container_of(spec).get("Env") or ())
    return SecretMask(entry.partition("=")[2].encode(errors="replace") for entry in entries)


def track_variables(draft: Draft, resolved: Resolved) -> Iterator[Finding]:
    """Label each service with the names that it uses, and report those that are missing."""
    application, stored = draft.application, resolved.stored
    referenced = referenced_names(application)
    # The text of included files is unknown, so they may substitute any name.
    texts = (read_document(str(file)).text for file in application.files)
    has_includes = any(re.search(r"\b(include|extends|env_file)\b", text) for text in texts)
    taken: set[str] = set()
    for service in draft.services:
        if names := _used_by(draft, service, set(resolved.values) if has_includes else referenced):
            draft.labels(service)[LABEL_VARIABLES] = " ".join(names)
            taken.update(names)

    stack, env = application.stack, f" --env {application.env}" * bool(application.env)
    if taken and not stored.in_use:
        cause = f"using variables from {DOTENV} and the shell: {', '.join(sorted(taken))}"
        remedy = f"To deploy the same values from every machine, run `quorate variables import FILE{env}`"
        yield Finding("variables-local", stack, cause, remedy)
    if unused := sorted(n for n in stored.values.keys() - taken - referenced if not n.startswith("COMPOSE_")):
        remedy = "To pass one to a service, add its name to the service's `environment`"
        yield Finding("variables-unused", stack, f"no service uses the stored {', '.join(unused)}", remedy)
    if resolved.ignored:
        cause = f"variables are stored, so the shell's are ignored: {', '.join(sorted(resolved.ignored))}"
        yield Finding("variables-local", stack, cause)
    yield from _missing(draft, resolved, referenced, env)


def _missing(draft: Draft, resolved: Resolved, referenced: set[str], env: str) -> Iterator[Finding]:
    application, stack, stored = draft.application, draft.application.stack, resolved.stored
    store = f"Store it with `quorate variables set NAME{env}`"
    released = released_names(draft.running.values())
    for name in sorted(resolved.unset - stored.unset):
        if name not in referenced | released and not _CONVENTIONAL_NAME.fullmatch(name):
            cause = "a value has a $ before a word that is not a variable, and Compose removes both"
            remedy = "`docker compose config` names it. Write $$ in YAML, and use single quotes in env files"
            yield Finding("variable-unset", stack, cause, remedy)
        elif stored.in_use:
            yield Finding("variable-missing", stack, f"the files need {name}, which is not stored", store)
        else:
            remedy = f"Set it in {DOTENV}, or write ${{NAME:-}} if it may be empty"
            yield Finding("variable-unset", stack, f"the files need {name}, which is not set", remedy)
    known = {*resolved.values, *stored.unset, *(resolved.unset if stored.in_use else ())}
    for name in sorted(released - known):
        cause = f"the running release has {name}, which is not stored"
        if stored.in_use:
            remedy = f"{store}, or release without it after `quorate variables unset NAME{env}`"
            yield Finding("variable-missing", stack, cause, remedy)
        elif (application.root / DOTENV).is_file():
            # Removing a line from the file is deliberate. A machine without the file is not.
            yield Finding("variables-local", stack, f"the new release no longer has {name}")
        else:
            remedy = (
                f"Provide {DOTENV}, or store all variables with `quorate variables import FILE{env}`. To "
                f"release without it, create an empty {DOTENV}"
            )
            yield Finding("variable-missing", stack, cause, remedy)


def _used_by(draft: Draft, service: str, substituted: set[str]) -> list[str]:
    """Compose does not say where it has put a value, so look for it in the service's settings."""
    settings = draft.model["services"].get(service) or {}
    files = [
        (draft.model.get(kind) or {}).get(entry["source"]) or {}
        for kind in ("secrets", "configs")
        for entry in settings.get(kind) or ()
    ]
    text = json.dumps([settings, files]).replace("$$", "$")
    mounts_dotenv = json.dumps(str(draft.application.root / DOTENV)) in text
    return [
        name
        for name, value in sorted(draft.variables.items())
        if mounts_dotenv
        or f'"{name}": {json.dumps(value)}' in text
        or any(file.get("environment") == name for file in files)
        or (name == "COMPOSE_PROFILES" and settings.get("profiles"))
        or (name in substituted and value and json.dumps(value)[1:-1] in text)
    ]
