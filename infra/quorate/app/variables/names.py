"""Find the variables that each service uses, in Compose's model before it is interpolated."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from yaml import MappingNode, Node, SequenceNode

from quorate.app.application import Application
from quorate.app.compose.cli import Model
from quorate.app.translate.sources import Sources, unescaped
from quorate.contract.labels import LABEL_AUTH, NO_LOGIN
from quorate.deploy.read.compose_document import entries, items, scalar
from quorate.deploy.read.env_files import read_env_text
from quorate.deploy.read.variables.env_syntax import statements
from quorate.deploy.read.variables.interpolation import IDENTIFIER, InvalidValue, compose_value
from quorate.errors import UsageError

_FILE = "x-file"
"""The key under which a written model has its path."""
_REFERENCE = re.compile(
    rf"\$(?:\$"  # the escape $$, which captures an empty name
    rf"|\{{?({IDENTIFIER}))"  # or $NAME or ${NAME
)


@dataclass
class Usage:
    """A service's variables. `names` may contain a word of a password that has a stray $."""

    names: set[str] = field(default_factory=set)
    reads_dotenv: bool = False
    overridden: set[str] = field(default_factory=set)
    """The names that the service defines itself, and so does not take from `.env` as a whole."""
    env_files: list[Path] = field(default_factory=list)

    def among(self, candidates: Iterable[str]) -> set[str]:
        """Return the candidates that would reach the service."""
        return {name for name in candidates if name in self.names or self._takes_from_dotenv(name)}

    def _takes_from_dotenv(self, name: str) -> bool:
        return self.reads_dotenv and name not in self.overridden and not name.startswith("COMPOSE_")


def written_models(application: Application) -> list[Model]:
    """Return each file as it was written, which includes settings that a later file overrides."""
    return [
        {**_plain(document.root), _FILE: document.name}
        for document in Sources(application).documents
        if entries(document.root)
    ]


def read_usage(
    application: Application, model: Model, templates: Sequence[Model], values: Mapping[str, str]
) -> dict[str, Usage]:
    """Return the usage of each service in `model`. `templates` are models that are not interpolated."""
    usages = {}
    for name, service in (model.get("services") or {}).items():
        usage = Usage()
        usages[name] = usage
        for file, written in _definitions(templates, name, seen=set()):
            # Only the paths of an included or extended file are relative to that file.
            is_imported = bool(file) and Path(file) not in application.files
            base = Path(file) if is_imported else application.files[0]
            _read_env_files(usage, application, written, values, base.parent)
            build = written.get("build")
            environment = _assignments(written.get("environment"))
            arguments = _assignments(build.get("args")) if isinstance(build, dict) else {}
            usage.names |= {key for key, value in (*environment.items(), *arguments.items()) if value is None}
            usage.names |= references(json.dumps(written))
            usage.overridden |= environment.keys()
        paths = [mount.get("source", "") for mount in service.get("volumes", ())]
        for section, key in _objects(service):
            definition = (model.get(section) or {}).get(key) or {}
            paths.append(definition.get("file", ""))
            if variable := definition.get("environment"):
                usage.names.add(variable)
            as_written = [(template.get(section) or {}).get(key) for template in templates]
            usage.names |= references(json.dumps(as_written))
        if any(Path(unescaped(path)) in application.dotenv_files for path in paths):
            usage.reads_dotenv = True
            usage.overridden = set()
        login = service.get("deploy", {}).get("labels", {}).get(LABEL_AUTH)
        if login and login != NO_LOGIN:
            usage.names.add(login)
        if service.get("profiles") and application.profiles is None:
            usage.names.add("COMPOSE_PROFILES")
    return usages


def needed_names(model: Model, templates: Sequence[Model], values: Mapping[str, str]) -> set[str]:
    """Return the names without a value that leave a gap in the model.

    Compose also warns about those in an inactive service, in an overridden setting, and in the unused branch
    of `${A:+${A}}` or `${A:-${B}}`.
    """
    parts: list[object] = []
    for name in model.get("services") or ():
        parts += [definition for _, definition in _definitions(templates, name, seen=set())]
    for template in templates:
        parts += [part for key, part in template.items() if key != "services" and not key.startswith("x-")]
    needed: set[str] = set()
    for text in _strings(parts):
        try:
            compose_value(text, values, lambda name, _braced: needed.add(name))
        except InvalidValue:
            needed.update(references(text))
    return needed


def written_environment(templates: Sequence[Model], service: str, *, build: bool = False) -> dict[str, Any]:
    """Return a service's `environment` or `build.args` as written, with None for a name that is passed on."""
    environment: dict[str, Any] = {}
    for _, definition in _definitions(templates, service, seen=set()):
        if isinstance(section := definition.get("build") if build else definition, dict):
            environment |= _assignments(section.get("args" if build else "environment"))
    return environment


def references(text: str) -> set[str]:
    return set(_REFERENCE.findall(text)) - {""}  # Each $$ gives an empty name.


def _strings(value: object) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, dict):
        for pair in value.items():
            yield from _strings(pair)
    elif isinstance(value, list | tuple):
        for inner in value:
            yield from _strings(inner)


def _definitions(templates: Sequence[Model], name: str, seen: set[str]) -> Iterator[tuple[str, Model]]:
    seen.add(name)
    for template in templates:
        service = (template.get("services") or {}).get(name)
        if isinstance(service, dict):
            extends = service.get("extends") or name
            base = extends.get("service", name) if isinstance(extends, dict) else extends
            if base not in seen:
                yield from _definitions(templates, base, seen)
            yield template.get(_FILE, ""), service


def _objects(service: Model) -> Iterator[tuple[str, str]]:
    """Yield the section and key of each top-level definition that a service refers to."""
    yield from (("networks", key) for key in service.get("networks", ()))
    for section in ("volumes", "configs", "secrets"):
        for entry in (*service.get(section, ()), *service.get("build", {}).get(section, ())):
            yield section, entry.get("source", "")


def _read_env_files(
    usage: Usage, application: Application, service: Model, values: Mapping[str, str], directory: Path
) -> None:
    listed = service.get("env_file") or []
    if not isinstance(listed, list):
        listed = [listed]
    for entry in listed:
        with suppress(InvalidValue, UsageError):  # An optional file may be missing.
            path = entry["path"] if isinstance(entry, dict) else entry
            # Compose has made the path absolute, although a variable at its start may be absolute too.
            written = path.removeprefix(f"{directory}/")
            file = Path(os.path.normpath(directory / compose_value(written, values)))
            if file in application.dotenv_files:
                usage.reads_dotenv = True
                usage.overridden = set()
            elif file.is_file():
                usage.env_files.append(file)
                for statement in statements(read_env_text(str(file))):
                    usage.overridden.add(statement.key)
                    if statement.quote != "'":
                        usage.names |= references(statement.text) if statement.separator else {statement.key}


def _assignments(setting: Any) -> dict[str, Any]:
    """Return a list or a mapping as a mapping, with None for a name that is passed through."""
    if isinstance(setting, list):
        parts = (str(item).partition("=") for item in setting)
        return {name: value if separator else None for name, separator, value in parts}
    return setting if isinstance(setting, dict) else {}


def _plain(node: Node | None) -> Any:
    if node is None or node.tag.endswith((":null", "!reset")):
        return None
    if isinstance(node, MappingNode):
        return {key: _plain(value) for key, value in entries(node).items()}
    if isinstance(node, SequenceNode):
        return [_plain(item) for item in items(node)]
    return scalar(node)
