"""The types of keys' values, and the bound that a refusal names."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Annotated, Any, get_args

from pydantic import AfterValidator, BaseModel, BeforeValidator, ConfigDict, Field, StringConstraints
from pydantic.alias_generators import to_camel

from quorate.contract.zone_types import ZoneId

ZONE_ID = re.compile(r"[a-z]+[0-9]+-az([1-7])")
INSTANCE_TYPE = r"^[a-z][a-z0-9-]*\.[a-z0-9-]+$"

KEY_MODEL = ConfigDict(frozen=True, extra="forbid", alias_generator=to_camel, validate_by_name=True)
"""Keys are camelCase in a stack file. Python code can also use snake_case."""


@dataclass(frozen=True, slots=True)
class Bound:
    """Says which values a key accepts and why; it becomes the line of a value that is refused."""

    accepts: str
    reason: str


def _refuse_bool(value: Any) -> Any:
    # Python takes True for 1
    if isinstance(value, bool):
        raise ValueError("true and false are no numbers")
    return value


def check_unique(values: tuple[Any, ...]) -> tuple[Any, ...]:
    """Refuses a list that has a value twice."""
    if len(set(values)) != len(values):
        raise ValueError("repeated")
    return values


def _check_zone_id(value: ZoneId) -> ZoneId:
    if not ZONE_ID.fullmatch(value):
        raise ValueError("not a zone id")
    return value


Count = Annotated[int, BeforeValidator(_refuse_bool), Field(ge=0)]
Text = Annotated[str, StringConstraints(strict=True)]
InstanceType = Annotated[Text, StringConstraints(pattern=INSTANCE_TYPE)]
ZoneIdText = Annotated[ZoneId, StringConstraints(strict=True), AfterValidator(_check_zone_id)]

A_TYPE = Bound("must be an EC2 instance type such as t3.small", "AWS has no other names for them")
A_COUNT = Bound("must be a whole number from 0", "it counts instances")


def model_within(annotation: Any) -> type[BaseModel] | None:
    """Returns the model of a key's objects: of the key itself, or of those in its list or map."""
    if isinstance(annotation, type) and issubclass(annotation, BaseModel):
        return annotation
    return next(filter(None, map(model_within, get_args(annotation))), None)
