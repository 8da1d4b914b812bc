"""The place of the records that list each stack's databases and volumes."""

from __future__ import annotations


def records_path(cluster: str) -> str:
    """Return the path in Parameter Store that has one parameter per stack. No stack name starts with `_`."""
    return f"/quorate/{cluster}/variables/_data"
