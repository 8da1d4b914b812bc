"""The alarms of each RDS instance, on the metrics that RDS publishes."""

from __future__ import annotations

import re
from dataclasses import dataclass

from quorate.settings.schema.databases import DatabaseKeys


@dataclass(frozen=True)
class DatabaseAlarm:
    """Fires when the average stays beyond the threshold for 15 minutes."""

    name: str
    metric: str
    comparison: str
    threshold: int
    summary: str


DATABASE_ALARMS = (
    # RDS adds storage when 10% is free, which is at least 2 GiB.
    DatabaseAlarm("storage", "FreeStorageSpace", "LessThanThreshold", 2**30, "is nearly full"),
    DatabaseAlarm("memory", "FreeableMemory", "LessThanThreshold", 32 * 2**20, "is running out of memory"),
    DatabaseAlarm("cpu", "CPUUtilization", "GreaterThanThreshold", 90, "is using all of its CPU"),
)
_GIB_OF_LARGE = {"c": 4, "r": 16, "x": 32}
"""By the first letter of a class's family. The families t and m have 8."""
_SHARE_OF_LARGE = {"micro": 0.125, "small": 0.25, "medium": 0.5, "large": 1, "xlarge": 2}
_MOST_CONNECTIONS = 5000


def database_alarms(keys: DatabaseKeys) -> tuple[DatabaseAlarm, ...]:
    connections = DatabaseAlarm(
        "connections",
        "DatabaseConnections",
        "GreaterThanThreshold",
        _connection_limit(keys) * 4 // 5,
        "is running out of connections",
    )
    return (*DATABASE_ALARMS, connections)


def _connection_limit(keys: DatabaseKeys) -> int:
    """Estimate RDS's default, which is one connection for each 9.5 MB that its own processes leave."""
    if re.fullmatch("[0-9]{1,7}", given := keys.parameters.get("max_connections", "")):
        return int(given)
    _, family, size = keys.instance_class.split(".")
    if multiple := re.fullmatch("([0-9]{1,3})xlarge", size):
        share = 2.0 * int(multiple[1])
    elif size in _SHARE_OF_LARGE:
        share = _SHARE_OF_LARGE[size]
    else:
        return _MOST_CONNECTIONS
    gib = share * _GIB_OF_LARGE.get(family[0], 8)
    return min(int(105 * gib) - 25, _MOST_CONNECTIONS)
