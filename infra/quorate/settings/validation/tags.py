"""Validate the stack's tags against the strictest service that receives them."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.settings.problems import Problem, shortened
from quorate.settings.schema.cluster import Settings

_RESERVED_BY_RDS = ("aws:", "rds:")
"""RDS applies these to values too (botocore, RDS's `Tag`)."""


def tag_problems(settings: Settings) -> Iterator[Problem]:
    """Tag keys must differ in more than case. With databases, no key or value starts with aws: or rds:."""
    spellings = {"name": "Name"}
    for key, value in settings.tags.items():
        path = f"tags.{shortened(key)}"
        first = spellings.setdefault(key.lower(), key)
        if first != key:
            other = "Name, which Quorate sets," if first == "Name" else shortened(first)
            reason = "IAM would reject the two keys as duplicates; rename or remove this one"
            yield Problem(path, value, f"the key must differ from {other} in more than case", reason)
        elif settings.databases and any(text.startswith(_RESERVED_BY_RDS) for text in (key, value)):
            limit = "neither key nor value can start with aws: or rds: with databases"
            yield Problem(path, value, limit, "RDS reserves these prefixes")
