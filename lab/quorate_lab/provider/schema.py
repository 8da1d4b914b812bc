"""Define the properties of Pulumi resource types, and validate and compare their inputs.

Unsupported properties are rejected by name, so that the lab never silently ignores an input.
"""

from __future__ import annotations

import difflib
import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any

from quorate_lab.provider.values import UNKNOWN, Values


class Shape(StrEnum):
    """The data type of a Pulumi resource property, such as a string or a list."""

    TEXT = "text"
    WHOLE = "whole"  # An integer. Pulumi's protocol sends every number as a float.
    NUMBER = "number"
    FLAG = "flag"
    FLAG_TEXT = "flag-text"  # An optional boolean as a string: "true", "false" or "".
    JSON = "json"  # A string that contains a JSON document.
    TEXTS = "texts"  # An ordered list of strings.
    TEXT_SET = "text-set"
    TEXT_MAP = "text-map"
    BLOCK = "block"
    BLOCKS = "blocks"  # An ordered list of blocks.
    BLOCK_SET = "block-set"


@dataclass(frozen=True)
class Property:
    """The definition of one input property of a Pulumi resource type.

    If a change forces replacement, `replaces` cites the official provider's source for that.
    `default` is the value that the official provider uses if the program omits the property.
    If `computed`, omitting the property keeps its current value.
    If `write_only`, the value is sent to AWS but never stored.
    """

    kind: Shape
    required: bool = False
    replaces: str | None = None
    default: Any = None
    computed: bool = False
    write_only: bool = False
    fields: Mapping[str, Property] = field(default_factory=dict)


@dataclass(frozen=True)
class CheckFailure:
    """An invalid resource input and the reason, as Pulumi's provider protocol reports it."""

    property: str
    reason: str


class _Cleaner:
    """Converts a resource's inputs to their declared types, and collects validation failures."""

    def __init__(self) -> None:
        self.failures: list[CheckFailure] = []

    def block(self, properties: Mapping[str, Property], given: Mapping[str, Any], where: str) -> Values:
        for name in given:
            if name not in properties and given[name] is not None:
                self.failures.append(CheckFailure(where + name, _no_such(name, properties)))
        for name, spec in properties.items():
            if spec.required and given.get(name) is None:
                self.failures.append(CheckFailure(where + name, "is required"))
        return {
            name: self.value(properties[name], value, where + name)
            for name, value in given.items()
            if name in properties and value is not None
        }

    def value(self, wanted: Property, value: Any, where: str) -> Any:  # noqa: PLR0911 - one return a shape
        if value is UNKNOWN:
            return UNKNOWN
        match wanted.kind:
            case Shape.TEXT | Shape.JSON:
                return self._text(wanted, value, where)
            case Shape.WHOLE:
                return self._integer(value, where)
            case Shape.NUMBER:
                return (
                    value
                    if isinstance(value, float) and not value.is_integer()
                    else self._integer(value, where)
                )
            case Shape.FLAG:
                return self._flag(value, where)
            case Shape.FLAG_TEXT:
                return value if value in ("true", "false", "") else str(self._flag(value, where)).lower()
            case Shape.TEXTS | Shape.TEXT_SET:
                return [
                    self._text(wanted, item, f"{where}[{i}]")
                    for i, item in enumerate(self._list(value, where))
                ]
            case Shape.TEXT_MAP:
                return {
                    key: self._text(wanted, item, f"{where}.{key}")
                    for key, item in self._map(value, where).items()
                }
            case Shape.BLOCK:
                return self.block(wanted.fields, self._map(value, where), where + ".")
            case Shape.BLOCKS | Shape.BLOCK_SET:
                return [
                    item
                    if item is UNKNOWN
                    else self.block(wanted.fields, self._map(item, f"{where}[{i}]"), f"{where}[{i}].")
                    for i, item in enumerate(self._list(value, where))
                ]

    def _reject(self, where: str, value: Any, expected: str) -> None:
        self.failures.append(CheckFailure(where, f"is {json.dumps(value, default=str)}, not {expected}"))

    def _text(self, spec: Property, value: Any, where: str) -> Any:
        if value is UNKNOWN:
            return value
        if isinstance(value, bool):
            return str(value).lower()
        if isinstance(value, int | float):
            return str(int(value)) if float(value).is_integer() else str(value)
        if not isinstance(value, str):
            self.failures.append(CheckFailure(where, "is not a string"))
        elif spec.kind is Shape.JSON:
            try:
                json.loads(value)
            except ValueError as error:
                self.failures.append(CheckFailure(where, f"is not a JSON document: {error}"))
        return value

    def _integer(self, value: Any, where: str) -> Any:
        if isinstance(value, str) and value.lstrip("-").isdigit():
            return int(value)
        if isinstance(value, bool) or not isinstance(value, int | float) or not float(value).is_integer():
            self._reject(where, value, "a whole number")
            return value
        return int(value)

    def _flag(self, value: Any, where: str) -> Any:
        if value in ("true", "false"):
            return value == "true"
        if not isinstance(value, bool):
            self._reject(where, value, "true or false")
        return value

    def _list(self, value: Any, where: str) -> list[Any]:
        if not isinstance(value, list):
            self._reject(where, value, "a list")
            return []
        return value

    def _map(self, value: Any, where: str) -> dict[str, Any]:
        if not isinstance(value, dict):
            self._reject(where, value, "a map")
            return {}
        return value


def _no_such(name: str, properties: Mapping[str, Property]) -> str:
    similar = difflib.get_close_matches(name, properties, n=1)
    hint = f" (did you mean {similar[0]}?)" if similar else ""
    return f"is not supported by the lab{hint}; supported: {', '.join(sorted(properties))}"


def clean(properties: Mapping[str, Property], given: Mapping[str, Any]) -> tuple[Values, list[CheckFailure]]:
    """Convert resource inputs to their declared types, dropping nulls. Return them and any failures."""
    cleaner = _Cleaner()
    return cleaner.block(properties, given, ""), cleaner.failures


def same(wanted: Property, old: Any, new: Any) -> bool:  # noqa: PLR0911 - one return a shape
    """Return whether two values of a resource property are equivalent on AWS."""
    old = wanted.default if old is None else old
    new = wanted.default if new is None else new
    if new is None and wanted.computed:
        return True
    if old is UNKNOWN or new is UNKNOWN:
        return False
    if old is None or new is None:
        return _empty(old) and _empty(new)
    match wanted.kind:
        case Shape.JSON:
            return _same_document(old, new)
        case Shape.TEXT_SET:
            return UNKNOWN not in new and sorted(set(old)) == sorted(set(new))
        case Shape.TEXT_MAP:
            return bool(old == new)
        case Shape.BLOCK:
            return _same_block(wanted, old, new)
        case Shape.BLOCKS:
            return len(old) == len(new) and all(
                _same_block(wanted, *pair) for pair in zip(old, new, strict=True)
            )
        case Shape.BLOCK_SET:
            return _same_blocks(wanted, list(old), list(new))
        case _:
            return bool(old == new)


def _empty(value: Any) -> bool:
    return value is None or value in ("", [], {})


def _same_document(old: str, new: str) -> bool:
    if old == new:
        return True
    try:
        return bool(json.loads(old) == json.loads(new))
    except ValueError:
        return False


def _same_block(spec: Property, old: Any, new: Any) -> bool:
    if old is UNKNOWN or new is UNKNOWN:
        return False
    return not any(_changed(spec.fields, old, new))


def _same_blocks(spec: Property, old: list[Any], new: list[Any]) -> bool:
    if len(old) != len(new):
        return False
    for block in new:
        match_index = next((i for i, other in enumerate(old) if _same_block(spec, other, block)), None)
        if match_index is None:
            return False
        del old[match_index]
    return True


def _changed(
    properties: Mapping[str, Property], old: Mapping[str, Any], new: Mapping[str, Any]
) -> Iterator[str]:
    for name, spec in properties.items():
        if not spec.write_only and not same(spec, old.get(name), new.get(name)):
            yield name


def changed(properties: Mapping[str, Property], old: Mapping[str, Any], new: Mapping[str, Any]) -> list[str]:
    """Return the names of a resource's changed properties, except write-only ones, which are not stored."""
    return list(_changed(properties, old, new))
