"""Describe instances by ID, the only form of DescribeInstances that works during a zone outage."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from typing import TypeVar

from quorate.errors import Unknown

T = TypeVar("T")

_INSTANCE_ID = re.compile(r"\bi-[\w-]+")


def describe_existing(describe: Callable[[list[str]], list[T]], ids: Iterable[str]) -> list[T]:
    """Call `describe` for the IDs that EC2 knows. It is never called with an empty list, which means all.

    One unknown ID fails the whole call, so the call is repeated without the IDs that the error names.
    """
    remaining = [instance for instance in ids if _INSTANCE_ID.fullmatch(instance)]
    while remaining:
        try:
            return describe(remaining)
        except Unknown as error:
            unknown = set(_INSTANCE_ID.findall(str(error).partition("InvalidInstanceID.")[2]))
            if unknown.isdisjoint(remaining):
                raise
            remaining = [instance for instance in remaining if instance not in unknown]
    return []
