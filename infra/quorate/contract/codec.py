"""Converts JSON documents to dataclasses, and checks each value against its field's annotation.

Unknown keys are ignored, and a missing key takes its field's default, so that releases can read each other's
documents. Values are not coerced: only `true` sets a flag, and a string is never a list or a number.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from dataclasses import Field, asdict
from typing import Any, ClassVar, Self, TypeVar

import msgspec

from quorate.contract.numbers import finite
from quorate.errors import Unknown

_T = TypeVar("_T")

SCHEMA = 1


class Record:
    """The base class of a dataclass that is stored as a JSON document. Give each new field a default."""

    __dataclass_fields__: ClassVar[dict[str, Field[Any]]]
    _name: ClassVar[str] = ""
    """What error messages call the document. The default is the name of the class."""
    _remedy: ClassVar[str] = "Delete it and try again"
    _required: ClassVar[tuple[str, ...]] = ()
    """The fields that have a default, but that every release writes."""
    _checks_schema: ClassVar[bool] = False
    """Whether to reject any other schema version."""

    def to_json(self) -> str:
        return json.dumps({"schema": SCHEMA, **asdict(self)})

    @classmethod
    def from_json(cls, document: str) -> Self:
        """Parse a document. Raises Unknown if it is malformed."""
        name = cls._name or cls.__name__
        try:
            raw = parse_object(document)
            if cls._checks_schema and (schema := raw.get("schema")) != SCHEMA:
                raise Unknown(
                    f"{name}: unsupported schema {schema!r:.20}, expected {SCHEMA}. Upgrade Quorate"
                )
            return cls.from_dict(raw)
        except (ValueError, RecursionError) as error:
            raise Unknown(f"{name}: invalid table item: {error!s:.200}. {cls._remedy}") from error

    @classmethod
    def from_dict(cls, raw: Mapping[str, Any]) -> Self:
        """Convert a parsed document. Raises ValueError. Override this to adjust the document first."""
        return convert(raw, cls, cls._required)


def parse_object(document: str | bytes) -> dict[str, Any]:
    """Parse a JSON object. Raises ValueError for other content, and for a number that is not finite."""
    try:
        raw = json.loads(document, parse_int=_parse_int, parse_float=_parse_float, parse_constant=finite)
    except RecursionError:
        raise ValueError("nested too deeply") from None
    if not isinstance(raw, dict):
        raise ValueError("expected a JSON object")
    return raw


def convert(raw: Any, kind: type[_T], required: Iterable[str] = (), *, strict: bool = True) -> _T:
    """Convert a parsed value. Raises ValueError if it does not match `kind` or lacks a `required` key.

    `strict=False` also accepts quoted numbers and flags. Never use it for a document that carries consent.
    """
    value = msgspec.convert(raw, kind, strict=strict)
    if missing := [key for key in required if key not in raw]:
        raise ValueError(f"Object missing required field `{missing[0]}`")
    return value


def without_control_characters(raw: Any) -> Any:
    """Replace them with spaces in every string of a parsed value, so that a terminal can display it."""
    if isinstance(raw, str) and not raw.isprintable():
        return "".join(character if character.isprintable() else " " for character in raw)
    if isinstance(raw, list):
        return list(map(without_control_characters, raw))
    if isinstance(raw, dict):
        return {without_control_characters(key): without_control_characters(raw[key]) for key in raw}
    return raw


def _parse_int(text: str) -> int:
    if len(text) > 40:  # Arithmetic that mixes a huge integer with floats overflows.
        raise ValueError(f"invalid number {text:.20}...: expected at most 40 digits")
    return int(text)


def _parse_float(text: str) -> float:
    # Pulumi turns integers into floats, so an integer field must accept 2.0.
    number = finite(text)
    return int(number) if number.is_integer() and abs(number) < 2**53 else number
