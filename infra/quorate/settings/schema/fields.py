"""Shared value types and constraints for configuration keys."""

from __future__ import annotations

import re
from contextlib import suppress
from dataclasses import dataclass
from typing import Annotated, Any, get_args

from pydantic import (
    AfterValidator,
    BaseModel,
    BeforeValidator,
    ConfigDict,
    Field,
    StringConstraints,
    TypeAdapter,
    ValidationError,
)
from pydantic.alias_generators import to_camel

from quorate.contract.zone_types import ZoneId

ZONE_ID = re.compile(r"[a-z]+[0-9]+-az([1-7])")
LOCAL_ZONE_ID = re.compile(r"[a-z]+[0-9]+(-[a-z0-9]+)+-(az|wlz)[0-9]+")
KEY_ARN = r"^arn:aws[a-z-]*:kms:[a-z0-9-]+:[0-9]{12}:key/([0-9a-f-]{36}|mrk-[0-9a-f]{32})$"
INSTANCE_TYPE = r"^[a-z][a-z0-9-]*\.[a-z0-9-]+$"
_BOOLEAN = TypeAdapter(bool)

KEY_MODEL = ConfigDict(frozen=True, extra="forbid", alias_generator=to_camel, validate_by_name=True)
"""Keys are camelCase in a stack file. Python code can also use snake_case."""


@dataclass(frozen=True, slots=True)
class Bound:
    """The values that a key accepts and the reason, as shown in errors."""

    accepts: str
    reason: str


@dataclass(frozen=True, slots=True)
class Derived:
    """Marks a key whose default `settings.defaults` chooses. `default` describes it for the reference.

    The field's own default is the value of a cluster to which that protection does not apply.
    """

    default: str


def _refuse_bool(value: Any) -> Any:
    # bool is a subclass of int.
    if isinstance(value, bool):
        raise ValueError("a boolean is not a number")
    return value


def check_unique(values: tuple[Any, ...]) -> tuple[Any, ...]:
    """Reject a list that contains duplicates."""
    if len(set(values)) != len(values):
        raise ValueError("repeated")
    return values


def _check_zone_id(value: ZoneId) -> ZoneId:
    if not ZONE_ID.fullmatch(value):
        raise ValueError("not a zone id")
    return value


def _scalar_to_text(value: Any) -> Any:
    return str(value).lower() if isinstance(value, bool | int | float) else value


def _expand_switch(value: Any) -> Any:
    if isinstance(value, str):
        with suppress(ValidationError):  # It accepts the same words as any other boolean key.
            value = _BOOLEAN.validate_python(value)
    return {} if value is True else None if value is False else value


SWITCH = BeforeValidator(_expand_switch)
"""Lets an optional object also be `true`, for its defaults, or `false`."""

Count = Annotated[int, BeforeValidator(_refuse_bool), Field(ge=0)]
Text = Annotated[str, StringConstraints(strict=True)]
ScalarText = Annotated[Text, BeforeValidator(_scalar_to_text)]
"""A tag or label value. YAML reads an unquoted 4711 or true as a number or boolean."""
InstanceType = Annotated[Text, StringConstraints(pattern=INSTANCE_TYPE)]
ZoneIdText = Annotated[ZoneId, StringConstraints(strict=True), AfterValidator(_check_zone_id)]

A_TYPE = Bound("must be an EC2 instance type such as t3.small", "the format is family.size")
A_COUNT = Bound("must be a non-negative integer", "it counts instances")


def model_within(annotation: Any) -> type[BaseModel] | None:
    """Return the model nested in a type annotation, if any."""
    if isinstance(annotation, type) and issubclass(annotation, BaseModel):
        return annotation
    return next(filter(None, map(model_within, get_args(annotation))), None)
