"""Check AWS request parameters against botocore's API models, including maximums, patterns and enums.

botocore itself checks none of those three.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import cache
from typing import Any

import regex

from quorate_lab.cloud.validation.prose import RULES

_CONTAINERS = frozenset({"structure", "list", "map"})


def violations(operation: Any, parameters: Mapping[str, Any], *, is_form: bool) -> Iterator[str]:
    """Describe each constraint that an AWS request violates, without its values, which may be secret.

    `is_form` marks the query protocols, in which an empty container looks like a missing one.
    """
    rules = RULES.get(operation.service_model.service_name, {})
    for path, shape, value in _walk(operation.name, operation.input_shape, parameters):
        yield from (f"{path} must {constraint}" for constraint in _unmet(shape, value))
        if shape.type_name != "structure":
            continue
        for name in shape.required_members:
            if value.get(name) is None and not (is_form and shape.members[name].type_name in _CONTAINERS):
                yield f"{path}.{name} is required"
        for name, member in value.items():
            rule = rules.get(f"{shape.name}.{name}") or rules.get(f"*.{name}")
            if rule and not rule.holds(member, value):
                yield f"{path}.{name} must {rule.text}"


def _walk(path: str, shape: Any, value: Any) -> Iterator[tuple[str, Any, Any]]:
    if value is None or getattr(shape, "is_document_type", False):
        return
    yield path, shape, value
    if shape.type_name == "structure":
        for name, member in value.items():
            yield from _walk(f"{path}.{name}", shape.members[name], member)
    elif shape.type_name == "list":
        for index, member in enumerate(value):
            yield from _walk(f"{path}[{index}]", shape.member, member)
    elif shape.type_name == "map":
        for key, member in value.items():
            yield from _walk(f"{path}.key", shape.key, key)
            yield from _walk(f"{path}.value", shape.value, member)


def _unmet(shape: Any, value: Any) -> Iterator[str]:
    limits = shape.metadata
    if "min" in limits or "max" in limits:
        verb, size = ("be", value) if isinstance(value, int | float) else ("have a length of", len(value))
        if size < limits.get("min", size):
            yield f"{verb} at least {limits['min']}"
        if size > limits.get("max", size):
            yield f"{verb} at most {limits['max']}"
    if "enum" in limits and value not in limits["enum"]:
        yield f"be one of {', '.join(limits['enum']):.200}"
    if (
        isinstance(value, str)
        and "pattern" in limits
        and not compile_java(limits["pattern"]).fullmatch(value)
    ):
        yield f"match {limits['pattern']}"


@cache
def compile_java(pattern: str) -> regex.Pattern[str]:
    """Compile a Java regular expression from an AWS API model for use in Python.

    Java writes surrogate pairs, and its shorthand classes are ASCII.
    """
    pattern = pattern.replace(r"\uD800\uDC00-\uDBFF\uDFFF", r"\U00010000-\U0010FFFF")
    pattern = pattern.replace(r"\p{all}", r"\p{Any}")
    return regex.compile(pattern, 0 if r"\p" in pattern else regex.ASCII)
