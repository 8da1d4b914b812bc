"""The options of `quorate up`, and the form of its steps and its result."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any

Result = dict[str, Any]
Step = tuple[str, Callable[[], object]]


@dataclass(frozen=True)
class UpOptions:
    """What the user has asked of `quorate up`."""

    stack: str | None
    """The stack, if the user has named one."""
    check: bool
    deploys: bool
    allowed: Sequence[str]
    """The codes of the deletions and hazards that the user accepts."""
    is_confirmed: bool
    """Whether the user has consented in advance, so that no question delays the update."""
    timeout: float
