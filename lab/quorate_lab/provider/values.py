"""Represent Pulumi property values in plain Python, with a placeholder for values unknown in a preview."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

Values = dict[str, Any]
"""Properties by their Pulumi (camelCase) names."""


class _Unknown:
    """The placeholder in a Pulumi preview for a value that AWS assigns later."""

    def __repr__(self) -> str:
        return "UNKNOWN"

    def __copy__(self) -> _Unknown:
        return self

    def __deepcopy__(self, memo: dict[int, Any]) -> _Unknown:
        return self


UNKNOWN: Final = _Unknown()


def holds_unknown(value: Any) -> bool:
    """Return whether a value is, or contains, the placeholder for a value unknown in a Pulumi preview."""
    if value is UNKNOWN:
        return True
    if isinstance(value, Mapping):
        return any(holds_unknown(item) for item in value.values())
    if isinstance(value, list | tuple):
        return any(holds_unknown(item) for item in value)
    return False
