"""Format the forecast that `--check` prints."""

from __future__ import annotations

from typing import TYPE_CHECKING

from quorate.plurals import counted

if TYPE_CHECKING:
    from quorate.contract.forecasts import DrainForecast

FATES = {
    "moves": "would move, starting each replacement first",
    "interrupted": "would stop briefly (--interrupt)",
    "pinned": "would stay stopped while its node is drained (--interrupt)",
    "waits": "would have to finish first",
    "ends": "would stop with the node",
    "blocked": "would block the drain",
    "nowhere": "would stop (--force)",
}


def shown(forecast: DrainForecast) -> list[str]:
    """Return one line per service, followed by the notes and the effects of a zone outage."""
    lines = [
        f"{entry.service}: {counted(entry.tasks, 'task')} {FATES.get(entry.fate, entry.fate)}"
        + (f": {entry.reason}" if entry.reason else "")
        for entry in forecast.services
    ]
    if forecast.left_out:
        lines.append(f"and {counted(forecast.left_out, 'more service')}")
    lines += forecast.notes
    lines += [
        f"After the drain, an outage of {zone} would leave tasks of {', '.join(names)} unschedulable"
        for zone, names in forecast.unplaced.items()
    ]
    if any(entry.fate == "moves" for entry in forecast.services):
        lines.append("Connections to a moved task close when it stops, also those through a database's relay")
        lines.append(
            "A move updates the service, so `docker service rollback` will no longer undo your last update"
        )
    return lines
