"""Build the `Filters` argument of EC2 and Auto Scaling listings."""

from collections.abc import Iterable, Mapping
from typing import Any

Filters = Mapping[str, str | Iterable[str]]
"""The accepted value, or values, of each filter."""


def aws_filters(filters: Filters) -> list[Any]:
    return [
        {"Name": name, "Values": [values] if isinstance(values, str) else list(values)}
        for name, values in filters.items()
    ]
