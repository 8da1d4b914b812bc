"""Update a Pulumi resource's recorded inputs with the values that have drifted in AWS."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from quorate_lab.provider.schema import Property, Shape, same
from quorate_lab.provider.values import Values


def inputs_after_read(properties: Mapping[str, Property], known: Values, seen: Values) -> Values:
    """Return a Pulumi resource's inputs, updated with the values that a refresh has read from AWS.

    An input keeps the program's value if AWS does not return it (None) or returns an equivalent value.
    Otherwise it takes the value from AWS.
    """
    result = {}
    for name, given in known.items():
        spec = properties.get(name)
        if spec is None:
            result[name] = given
        elif not spec.write_only:
            value = _merged(spec, given, seen.get(name))
            if value not in (None, "", [], {}) or value == given:
                result[name] = value
    for name, spec in properties.items():
        # An omitted property has drifted only if omitting it implies a specific value.
        skip = name in known or spec.computed or spec.write_only or seen.get(name) is None
        if not skip and not same(spec, seen[name], None):
            result[name] = seen[name]
    return result


def inputs_of_import(properties: Mapping[str, Property], seen: Values) -> Values:
    """Return the inputs for an imported Pulumi resource: all non-empty properties read from AWS."""
    return {name: seen[name] for name in properties if seen.get(name) not in (None, "", [], {})}


def _merged(spec: Property, given: Any, seen: Any) -> Any:
    if seen is None or same(spec, given, seen):
        return given
    match spec.kind:
        case Shape.BLOCK if isinstance(given, dict) and isinstance(seen, dict):
            return _block(spec.fields, given, seen)
        case Shape.BLOCKS if isinstance(given, list) and len(given) == len(seen):
            return [_block(spec.fields, *pair) for pair in zip(given, seen, strict=True)]
        case _:
            return seen


def _block(fields: Mapping[str, Property], given: Values, seen: Values) -> Values:
    # AWS fills in block fields that the program omitted. Those do not count as drift.
    return {name: _merged(fields[name], value, seen.get(name)) for name, value in given.items()}
