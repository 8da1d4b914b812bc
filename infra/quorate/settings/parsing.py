"""Parse stack configuration or component arguments into `Settings`, reporting every invalid value."""

from __future__ import annotations

import difflib
import json
import re
from collections.abc import Mapping, Sequence
from typing import get_origin

from pydantic import BaseModel, ValidationError
from pydantic.fields import FieldInfo
from pydantic_core import ErrorDetails

from quorate.settings.changes.stack import DeployedStack
from quorate.settings.defaults import with_defaults
from quorate.settings.problems import (
    Problem,
    SettingsRefused,
    argument_namespace,
    is_configuration,
    shortened,
)
from quorate.settings.schema.cluster import CLUSTER, LONGEST_CLUSTER, Settings
from quorate.settings.schema.fields import LOCAL_ZONE_ID, SWITCH, Bound, model_within
from quorate.settings.validation import rules

NAMESPACE = "quorate"
MISSING = "(not set)"
KEYS = [str(field.alias) for field in Settings.model_fields.values()]
STRUCTURED = {
    field.alias
    for field in Settings.model_fields.values()
    if get_origin(field.annotation) in (tuple, dict) or model_within(field.annotation)
}
"""List and object keys, which Pulumi passes as JSON strings."""
SWITCHES = {field.alias for field in Settings.model_fields.values() if SWITCH in field.metadata}
OPTIONAL = {
    field.alias
    for field in Settings.model_fields.values()
    if field.default is None and SWITCH not in field.metadata
}
"""Optional object keys. When they are omitted, Pulumi passes {}, their default in Pulumi.yaml."""


def config_namespace(config: Mapping[str, object], project: str) -> str:
    """Return the namespace of the cluster's keys: `quorate`, unless the project's own namespace has them."""
    if f"{NAMESPACE}:zones" not in config and f"{project}:zones" in config:
        return project
    return NAMESPACE


def parse(config: Mapping[str, object], *, project: str, stack: str) -> Settings:
    """Parse a map such as {"quorate:managers": "5", "aws:region": …}.

    Only keys in `config_namespace` are read. Values can be strings, with lists and objects encoded as JSON.
    Raises `SettingsRefused` with all problems found.
    """
    namespace = config_namespace(config, project)
    prefix = f"{namespace}:"
    own = {key.removeprefix(prefix): value for key, value in config.items() if key.startswith(prefix)}
    if namespace != NAMESPACE:
        # The program's own keys share this namespace. Likely misspellings are still reported.
        own = {key: value for key, value in own.items() if difflib.get_close_matches(key, KEYS, cutoff=0.85)}
    found = [] if own.get("cluster") else _cluster_name(f"{project}-{stack}")
    raw: dict[str, object] = {}
    for key, value in own.items():
        try:
            raw[key] = decode(key, value)
        except ValueError:
            found.append(Problem(key, value, *_bound((key,))))
    raw = {key: value for key, value in raw.items() if key not in OPTIONAL or value != {}}
    return _validate(raw, namespace, found)


def decode(key: str, value: object) -> object:
    """Decode a list or an object, which Pulumi passes as JSON. Raises ValueError if that is invalid."""
    try:
        return json.loads(value) if key in STRUCTURED and isinstance(value, str) else value
    except ValueError:
        if key in SWITCHES:  # True, an email address or an ARN is not JSON.
            return value
        raise


def parse_arguments(arguments: Mapping[str, object], cluster: str) -> Settings:
    """Validate the snake_case arguments of a `Cluster` with the same rules as `parse`."""
    return _validate(arguments, argument_namespace(cluster), [])


def _validate(raw: Mapping[str, object], namespace: str, found: list[Problem]) -> Settings:
    by_name = not is_configuration(namespace)
    try:
        settings = Settings.model_validate(raw, by_alias=True, by_name=by_name)
    except ValidationError as error:
        found += [_problem(details, by_name=by_name) for details in error.errors(include_url=False)]
    else:
        settings = with_defaults(settings, DeployedStack(""))
        found += rules.problems(settings)
        if not found:
            return settings
    raise SettingsRefused(namespace, _innermost(found))


def _cluster_name(name: str) -> list[Problem]:
    if CLUSTER.fullmatch(name):
        return []
    limit = (
        f"<project>-<stack> must be at most {LONGEST_CLUSTER} letters, digits, hyphens and underscores, "
        "start with a letter, and not start with aws, ssm or sg-"
    )
    reason = "AWS resources are named after it; rename the stack or set the cluster key"
    return [Problem("stack", name, limit, reason)]


def _innermost(problems: Sequence[Problem]) -> list[Problem]:
    """Keep one problem per key, and drop a container's problem if one of its items has its own."""
    first = {problem.key: problem for problem in reversed(problems)}
    containers = {key[: separator.start()] for key in first for separator in re.finditer(r"[.\[]", key)}
    return [problem for key, problem in reversed(first.items()) if key not in containers]


def _problem(details: ErrorDetails, *, by_name: bool) -> Problem:
    where = details["loc"]
    if details["type"] == "missing":
        return Problem(_path(where), MISSING, *_bound(where))
    if details["type"] == "extra_forbidden":
        return _unknown_key(where, details["input"], by_name=by_name)
    value = details["input"]
    if isinstance(value, str) and LOCAL_ZONE_ID.fullmatch(value) and "not a zone id" in details["msg"]:
        reason = "Local Zones and Wavelength Zones are not supported; use zone IDs such as use1-az1"
        return Problem(_path(where), value, "must be the ID of an availability zone", reason)
    return Problem(_path(where), value, *_bound(where))


def _unknown_key(where: Sequence[int | str], value: object, *, by_name: bool) -> Problem:
    fields = _model_at(where[:-1]).model_fields
    known = list(fields) if by_name else [str(field.alias) for field in fields.values()]
    given = shortened(str(where[-1]))
    nearest = difflib.get_close_matches(given, known, n=1, cutoff=0.0)[0]
    return Problem(
        _path(where), value, f"unknown key (did you mean {nearest}?)", f"valid keys are {', '.join(known)}"
    )


def _path(where: Sequence[int | str]) -> str:
    text = "".join(
        f"[{part}]" if isinstance(part, int) else f".{shortened(part)}" for part in where if part != "[key]"
    )
    return text.removeprefix(".")


def _fields_along(where: Sequence[int | str]) -> list[FieldInfo]:
    """Return the fields along a path, outermost first, skipping list indices and map keys."""
    model: type[BaseModel] | None = Settings
    fields = []
    parts = iter(where)
    for part in parts:
        known = model.model_fields.items() if model else ()
        for field in (field for name, field in known if part in (name, field.alias)):
            fields.append(field)
            model = model_within(field.annotation)
            # The next part is a user-defined map key, even if it matches a field name.
            if get_origin(field.annotation) is dict:
                next(parts, None)
    return fields


def _model_at(where: Sequence[int | str]) -> type[BaseModel]:
    """Return the model of the object at `where`."""
    fields = _fields_along(where)
    return (model_within(fields[-1].annotation) if fields else None) or Settings


def _bound(where: Sequence[int | str]) -> tuple[str, str]:
    """Return the constraint of the innermost field in the path."""
    limit = next(item for item in _fields_along(where)[-1].metadata if isinstance(item, Bound))
    return limit.accepts, limit.reason
