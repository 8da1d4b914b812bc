"""Per-pool state for limiting automatic replacement."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class AwaitedSuccessor:
    """A replacement whose successor is not Ready yet."""

    joined: frozenset[str]
    """The instances that had already joined. The successor is none of these."""
    replaced: str | None = None
    """The instance that is being replaced, or None if a new leader found the pool short."""
    confirmed: bool = True
    """False while the pool may simply lack capacity: no termination or launch was observed."""
