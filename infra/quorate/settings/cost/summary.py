"""The total of an estimate, as the program and the commands state it."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


def cost_summary(cost: Mapping[str, Any]) -> str:
    """Format a result of `Estimate.to_json`, such as "at least 198.40 USD (previously 163.23)"."""
    bound = "at least " if cost["unpriced"] else ""
    previous = "" if cost["previous"] is None else f" (previously {cost['previous']:.2f})"
    return f"{bound}{cost['monthly']:.2f} {cost['currency']}{previous}"
