"""The monthly list prices of RDS for PostgreSQL and of EFS in us-east-1."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.layout.cost import LIST_PRICES
from quorate.operations.init.monitoring_cost import ALARM_USD
from quorate.settings import Settings
from quorate.settings.database_alarms import database_alarms

_INSTANCE_USD_PER_HOUR = {
    "db.t4g.micro": 0.016,
    "db.t4g.small": 0.032,
    "db.t4g.medium": 0.065,
    "db.t4g.large": 0.129,
}
_STORAGE_USD_PER_GIB = 0.115
_SECRET_USD = 0.40
_EFS_USD_PER_GB = 0.30
_EFS_BACKUP_USD_PER_GB = 0.05
_ASSUMED_GB = 1


def storage_exclusions(settings: Settings) -> Iterator[str]:
    if settings.databases:
        yield "RDS's CPU credits (about 100 USD for a busy T4g instance)"
    if settings.efs:
        yield "EFS throughput"


def storage_rows(settings: Settings) -> Iterator[tuple[str, int, float]]:
    """Yield names, quantities and unit prices. Raises KeyError for an instance class without a price."""
    for keys in settings.databases.values():
        extras = _SECRET_USD + (ALARM_USD * len(database_alarms(keys)) if settings.monitoring else 0)
        single = (
            _INSTANCE_USD_PER_HOUR[keys.instance_class] * LIST_PRICES.hours + keys.size * _STORAGE_USD_PER_GIB
        )
        copies, kind = (2, "Multi-AZ") if keys.multi_az else (1, "Single-AZ")
        yield f"{kind} RDS ({keys.instance_class})", 1, copies * single + extras
    if settings.efs:
        per_gb = _EFS_USD_PER_GB + (_EFS_BACKUP_USD_PER_GB if settings.efs_backups else 0)
        yield f"EFS (assuming {_ASSUMED_GB} GB)", 1, _ASSUMED_GB * per_gb
