"""Decides from the swarm's label whether a drill is in progress."""

from __future__ import annotations

import math
from dataclasses import dataclass

from quorate.contract.drills import MAX_HOLD_SECONDS, Drill, DrillHold
from quorate.errors import Unknown
from quorate.timestamps import format_timestamp


@dataclass
class DrillWatch:
    """Remembers when this leader first saw the label, so that no content can pause it for good."""

    _label: str | None = None
    _seen_at: float = -math.inf

    def hold(self, label: str | None, now: float, utc: float) -> DrillHold | None:
        """Return the hold that the label requires. `now` is monotonic time, and `utc` is Unix time."""
        if label != self._label:
            self._label = label
            self._seen_at = now
        left = self._seen_at + MAX_HOLD_SECONDS - now
        if label is None or left <= 0:
            return None
        try:
            drill = Drill.from_json(label)
        except Unknown:
            minutes = math.ceil(left / 60)
            return DrillHold("", f"an unreadable drill record applies for at most {minutes} more min")
        if utc >= drill.until:
            return None
        end = format_timestamp(min(drill.until, utc + left))
        return DrillHold(drill.id, f"a drill of zone {drill.zone:.40} is in progress until {end} at most")
