"""The monthly list prices of RDS for PostgreSQL and of EFS in us-east-1."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.layout.cost import LIST_PRICES, Charge
from quorate.settings.cost.monitoring import ALARM_USD
from quorate.settings.database_alarms import database_alarms
from quorate.settings.schema.cluster import Settings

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


def storage_charges(settings: Settings) -> Iterator[Charge]:
    for keys in settings.databases.values():
        copies, kind = (2, "Multi-AZ") if keys.multi_az else (1, "Single-AZ")
        price = None
        if hourly := _INSTANCE_USD_PER_HOUR.get(keys.instance_class):
            alarms = len(database_alarms(keys)) if settings.monitoring else 0
            single = hourly * LIST_PRICES.hours + keys.size * _STORAGE_USD_PER_GIB
            price = copies * single + _SECRET_USD + alarms * ALARM_USD
        yield Charge(f"{kind} RDS ({keys.instance_class})", 1, price)
    if settings.efs:
        per_gb = _EFS_USD_PER_GB + (_EFS_BACKUP_USD_PER_GB if settings.efs_backups else 0)
        yield Charge(f"EFS (assuming {_ASSUMED_GB} GB)", 1, _ASSUMED_GB * per_gb)
