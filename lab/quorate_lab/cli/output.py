"""Print results as JSON or as a table."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any

from quorate.cli.output import table


def print_json(document: Any) -> None:
    """Print a value to standard output as one JSON document."""
    print(json.dumps(document, indent=2))


def print_table(rows: Sequence[Sequence[str]]) -> None:
    """Print rows of equal length as aligned columns."""
    for line in table(rows):
        print(line)
