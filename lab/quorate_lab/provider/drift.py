"""Update a resource's recorded inputs with the values that have drifted in AWS."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from quorate_lab.provider.schema import Property, Shape, same
from quorate_lab.provider.values import Values


def inputs_after_read(properties: Mapping[str, Property], known: Values, seen: Values) -> Values:
    """Returns a resource's inputs after a read.

    A value that AWS does not return (None) stays as the program gave it, and so does one that means the same
    to AWS. Any other becomes the value that AWS has.
    """
    result = {}
    for name, given in known.items():
        wanted = properties.get(name)
        if wanted is None:
            result[name] = given
        elif not wanted.write_only:
            value = _merged(wanted, given, seen.get(name))
            if value not in (None, "", [], {}) or value == given:
                result[name] = value
    for name, wanted in properties.items():
        # A property that the program leaves out has drifted only if its absence stands for a value.
        open_ = name in known or wanted.computed or wanted.write_only or seen.get(name) is None
        if not open_ and not same(wanted, seen[name], None):
            result[name] = seen[name]
    return result


def inputs_of_import(properties: Mapping[str, Property], seen: Values) -> Values:
    """Returns the inputs of a resource that no program has declared yet, as for an import."""
    return {name: seen[name] for name in properties if seen.get(name) not in (None, "", [], {})}


def _merged(wanted: Property, given: Any, seen: Any) -> Any:
    if seen is None or same(wanted, given, seen):
        return given
    match wanted.kind:
        case Shape.BLOCK if isinstance(given, dict) and isinstance(seen, dict):
            return _block(wanted.fields, given, seen)
        case Shape.BLOCKS if isinstance(given, list) and len(given) == len(seen):
            return [_block(wanted.fields, *pair) for pair in zip(given, seen, strict=True)]
        case _:
            return seen


def _block(fields: Mapping[str, Property], given: Values, seen: Values) -> Values:
    # AWS fills in fields of a block that the program left out. They are no drift.
    return {name: _merged(fields[name], value, seen.get(name)) for name, value in given.items()}
