"""Read Pulumi.yaml and Pulumi.<stack>.yaml as the Pulumi CLI does."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

import yaml

from quorate.errors import UsageError
from quorate.yaml_limits import LimitedLoader, read_limited

TYPES: Final[dict[str, tuple[type, ...]]] = {
    "string": (str, int, float, bool),
    "integer": (int,),
    "boolean": (bool,),
    "array": (list,),
    "object": (dict,),
}


@dataclass(frozen=True)
class Project:
    """A Pulumi project: its name, its directory and program, and its declared configuration keys."""

    directory: Path
    name: str
    program: Path
    declared: Mapping[str, Any]

    @classmethod
    def read(cls, directory: Path) -> Project:
        """Read the Pulumi project whose Pulumi.yaml is in this directory.

        Raises UsageError if the file is missing or invalid.
        """
        path = directory / "Pulumi.yaml"
        document = _mapping(path)
        if not isinstance(document.get("name"), str):
            raise UsageError(f"{path}: name is missing; add the project's name")
        main = directory / str(document.get("main", "."))
        program = main / "__main__.py" if main.is_dir() else main
        if not program.is_file():
            raise UsageError(f"{path}: main is {document.get('main', '.')!r}, but {program} does not exist")
        return cls(directory, document["name"], program, document.get("config") or {})

    def configuration(self, stack: str, overrides: Mapping[str, str] | None = None) -> dict[str, str]:
        """Return a Pulumi stack's configuration.

        Overrides win over the stack file, which wins over defaults.
        """
        path = self.directory / f"Pulumi.{stack}.yaml"
        given = _mapping(path).get("config") or {} if path.exists() else {}
        flat = {self._key(key): _text(path, key, value) for key, value in given.items() if value is not None}
        for key, value in (overrides or {}).items():
            flat[self._override_key(flat, key)] = value
        for key, declaration in self.declared.items():
            self._declare(flat, self._key(key), declaration)
        return flat

    def _key(self, key: str) -> str:
        return key if ":" in str(key) else f"{self.name}:{key}"

    def _override_key(self, flat: Mapping[str, str], key: str) -> str:
        """Rename a `quorate:` configuration key to the project's namespace if the stack uses that instead."""
        if "quorate:zones" not in flat and self._key("zones") in flat:
            return self._key(key.removeprefix("quorate:"))
        return key

    def _declare(self, flat: dict[str, str], key: str, declaration: Any) -> None:
        if not isinstance(declaration, dict):
            declaration = {"value": declaration}
        default = declaration.get("value", declaration.get("default"))
        if key not in flat and default is not None:
            flat[key] = _flat(default)
        kind = declaration.get("type")
        if kind in TYPES and key in flat and not isinstance(_parsed(flat[key]), TYPES[kind]):
            raise UsageError(
                f"{key}: invalid value {flat[key]}, expected type {kind}; correct the stack's configuration"
            )


class _Loader(LimitedLoader):
    """A YAML loader that keeps dates as text, because configuration reaches the Pulumi program as JSON."""


_Loader.add_constructor("tag:yaml.org,2002:timestamp", _Loader.construct_yaml_str)


def _mapping(path: Path) -> dict[str, Any]:
    try:
        document = yaml.load(read_limited(path), _Loader)  # noqa: S506 - a SafeLoader
    except UsageError as error:
        if path.exists():
            raise
        raise UsageError(f"{error}; use the directory that contains Pulumi.yaml") from None
    except (yaml.YAMLError, ValueError) as error:
        raise UsageError(f"{path}: invalid YAML: {' '.join(str(error).split()):.400}") from None
    except RecursionError:
        raise UsageError(f"{path} is nested too deeply; check that it is the right file") from None
    if document is None:
        return {}
    if not isinstance(document, dict):
        raise UsageError(f"{path}: expected a map of settings")
    if not isinstance(document.get("config") or {}, dict):
        raise UsageError(f"{path}: invalid `config`: expected indented `key: value` lines")
    return document


def _text(path: Path, key: str, value: Any) -> str:
    if isinstance(value, dict) and set(value) == {"secure"}:
        raise UsageError(
            f"{path}: {key} is encrypted; remove it, because the lab has no passphrase and needs no secrets"
        )
    try:
        return _flat(value)
    except (TypeError, RecursionError):
        raise UsageError(f"{path}: {key} is nested too deeply, or is not a JSON value; correct it") from None


def _flat(value: Any) -> str:
    return value if isinstance(value, str) else json.dumps(value)


def _parsed(text: str) -> Any:
    try:
        return json.loads(text)
    except ValueError:
        return text
