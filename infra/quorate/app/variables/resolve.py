"""Let Docker Compose read an application's files with its stored variables, or else with `.env`."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path

from quorate.app.application import OVERLAY_FILE, Application
from quorate.app.compose.cli import InvalidModel, Model, run_config
from quorate.app.compose.view import View
from quorate.app.translate.sources import Sources, unescaped
from quorate.app.variables.dotenv import DOTENV, local_values, read_dotenv, view_with_dotenv
from quorate.app.variables.names import Usage, needed_names, read_usage, references, written_models
from quorate.app.variables.secrets import looks_secret, secret_values
from quorate.app.variables.store import StoredVariables
from quorate.client.masking import SecretMask
from quorate.deploy.read.env_files import read_env_text
from quorate.errors import Unknown, UsageError
from quorate.suggestions import suggest

MACHINE_VARIABLES = frozenset({"PATH", "HOME", "PWD", "TMPDIR", "DOCKER_CONFIG", "SSH_AUTH_SOCK"})
"""The variables that Docker Compose itself needs from the shell."""


class RefusedByCompose(UsageError):
    """Compose refuses the files, although no variable is missing."""


@dataclass(frozen=True, kw_only=True, repr=False)
class Resolved:
    """Compose's model, and the variables behind it."""

    model: Model
    values: Mapping[str, str] = field(default_factory=dict)
    stored: StoredVariables = field(default_factory=StoredVariables)
    dotenv: Path | None = None
    """The file that has the stored variables, if they are in use."""
    unset: frozenset[str] = frozenset()
    """The names that Compose has replaced with nothing."""
    ignored: frozenset[str] = frozenset()
    """The names that only this machine defines, although variables are stored."""
    usage: Mapping[str, Usage] = field(default_factory=dict)
    selectors: frozenset[str] = frozenset()
    """The names that decide which services exist."""
    from_machine: frozenset[str] = frozenset()
    """The used names that keep this machine's value, because Compose needs them."""

    def used(self, candidates: Iterable[str]) -> set[str]:
        """Return the candidates that the files use."""
        names = set(candidates)
        used = names & self.selectors
        for usage in self.usage.values():
            used |= usage.among(names)
        return used

    @property
    def secrets(self) -> list[bytes]:
        """The values to mask: those of the variables, the env files and the services' environments."""
        files = {file for usage in self.usage.values() for file in usage.env_files}
        sources = [self.values, *(local_values([file]) for file in files)]
        for service in (self.model.get("services") or {}).values():
            environment = service.get("environment") or {}
            marked = [name for name, value in environment.items() if value and looks_secret(name, value)]
            sources.append({name: unescaped(environment[name]) for name in marked})
        return [value for source in sources for value in secret_values(source)]

    @property
    def mask(self) -> SecretMask:
        return SecretMask(self.secrets)


def resolve(application: Application, stored: StoredVariables, folder: Path) -> Resolved:
    """`folder` is a private temporary directory. Raises UsageError if Compose refuses the files."""
    root = application.root
    files = application.files
    view = folder / "view"
    if stored.in_use:
        # The shell is left out as well, so that every machine deploys the same values.
        shell = {name: value for name, value in os.environ.items() if name in MACHINE_VARIABLES}
        values = dict(stored.values)
        root = view_with_dotenv(root, values, view, application.dotenv_files)
        files = tuple(map(View(view).path, files))
    else:
        shell = dict(os.environ)
        values = {}
        for file in filter(Path.is_file, application.dotenv_files):
            values |= read_dotenv(file, shell)
    shell |= application.profile_setting
    try:
        output = run_config(root, files, application.stack, shell)
    except UsageError as error:
        mask = SecretMask(secret_values(values))
        message = mask(str(error).replace(str(view), ""))
        # Compose does not say whether an unset variable has caused its error.
        has_unset = isinstance(error, InvalidModel) and error.unset
        kind = UsageError if has_unset or _lacks_variable(message) else RefusedByCompose
        raise kind(_with_remedy(application, message, values | shell)) from None
    model = View(view).with_real_paths(output.model)
    written = written_models(application)
    known = {**values, **shell, "PWD": str(application.root)}
    templates = written
    usage = read_usage(application, model, written, known)
    if re.search(r"\$|env_file", json.dumps(written)) or any(service.names for service in usage.values()):
        # Compose 2.26 cannot parse some files without their values, such as one with `${A:-./a}:/a:ro`.
        with suppress(UsageError, Unknown):
            flags = ["--no-interpolate", "--no-normalize", "--no-consistency"]
            template = run_config(root, files, application.stack, shell, flags).model
            templates = [View(view).with_real_paths(template)]
            usage = read_usage(application, model, templates, known)
    if unset := output.unset:
        env_files = [file for service in usage.values() for file in service.env_files]
        if not stored.in_use:
            env_files += [file for file in application.dotenv_files if file.is_file()]
        without_effect = _only_in_settings(written, env_files) - needed_names(model, templates, known)
        unset -= without_effect
    selectors = _selectors(application, written)
    named = selectors.union(*(service.names for service in usage.values()))
    resolved = Resolved(model=model, unset=unset, usage=usage, selectors=selectors)
    from_shell = {name: os.environ[name] for name in (named - MACHINE_VARIABLES) & os.environ.keys()}
    if not stored.in_use:
        return replace(resolved, values=values | from_shell)
    return replace(
        resolved,
        values=values,
        stored=stored,
        dotenv=root / DOTENV,
        ignored=frozenset(name for name, value in from_shell.items() if value != values.get(name)),
        from_machine=(named & MACHINE_VARIABLES) - {"PWD"},
    )


def referenced_names(application: Application) -> set[str]:
    """Return the variables that the files substitute. A $ within a word is probably in a password."""
    text = "\n".join(document.text for document in Sources(application).documents).replace("$$", "")
    # Match ${NAME anywhere, and $NAME only at the start of a word.
    return set(re.findall(r"(?:\$\{|(?<!\w)\$)(\w+)", text))


def _only_in_settings(written: list[Model], env_files: Iterable[Path]) -> set[str]:
    """Return the names whose whole effect shows in the merged model."""
    if any("include" in model for model in written):  # An included file has variables of its own.
        return set()
    services = (service or {} for model in written for service in (model.get("services") or {}).values())
    elsewhere = [json.dumps([service.get("profiles"), service.get("extends")]) for service in services]
    elsewhere += (read_env_text(str(file)) for file in env_files)
    return references(json.dumps(written)) - references("\n".join(elsewhere))


def _selectors(application: Application, written: list[Model]) -> frozenset[str]:
    names = references(json.dumps([model.get("include") for model in written]))
    services = (service for model in written for service in (model.get("services") or {}).values())
    if application.profiles is None and any("profiles" in (service or {}) for service in services):
        names.add("COMPOSE_PROFILES")
    return frozenset(names)


def _lacks_variable(message: str) -> bool:
    return "required variable" in message or f"{DOTENV} not found" in message


def _with_remedy(application: Application, message: str, values: Mapping[str, str]) -> str:
    if "required variable" in message:  # Compose stops at the first one.
        # Match ${NAME? and ${NAME:?, unless a second $ escapes them.
        required = re.findall(r"(?<!\$)\$\{(\w+)(:?)\?", json.dumps(written_models(application)))
        # With a colon, as in ${NAME:?}, an empty value counts as missing.
        missing = {name for name, colon in required if name not in values or (colon and not values[name])}
        if len(missing) > 1:
            message += f". These required variables have no value: {', '.join(sorted(missing))}"
    if _lacks_variable(message):
        message += f". Run {suggest('variables set NAME')} or {suggest('variables import FILE')}"
    if "neither an image nor a build" in message:
        message += f". If you have deleted the service, delete it from {OVERLAY_FILE} too"
    return message
