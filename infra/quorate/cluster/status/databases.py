"""Read the state of a cluster's RDS instances."""

from __future__ import annotations

from dataclasses import dataclass, replace

from quorate.client.aws.errors import translate_aws_errors, with_policy_hint
from quorate.client.request_table import RequestTable
from quorate.cluster.status.stopped_voters import SHORT_CALLS
from quorate.contract.databases import DATABASES_ITEM, ManagedDatabase, ManagedDatabases
from quorate.contract.reports import ReportedWarning
from quorate.errors import Unknown
from quorate.timestamps import format_timestamp

UNKNOWN = "unknown"
POLICY_HINT = "Operators need the stack output databasePolicy"
_SERVING = frozenset({"available", "backing-up", "storage-optimization", "storage-initialization"})


@dataclass(frozen=True)
class DatabaseState:
    """The state of an RDS instance.

    `status` is RDS's, or `deleted`, or UNKNOWN with an `error`. Zones are names, as RDS reports them.
    """

    name: str
    identifier: str
    multi_az: bool
    status: str = UNKNOWN
    version: str = ""
    zone: str = ""
    standby_zone: str = ""
    restorable_until: float | None = None
    error: str = ""
    created: float | None = None

    @property
    def is_serving(self) -> bool:
        return self.status in _SERVING

    @property
    def problem(self) -> str:
        """What needs attention, or an empty string."""
        if self.error:
            return f"the state of database {self.name} is unknown: {self.error}"
        if not self.is_serving:
            return f"database {self.name} is {self.status}"
        if self.multi_az and not self.standby_zone:
            return f"database {self.name} has no standby"
        return "" if self.restorable_until else f"database {self.name} has no backup"

    @property
    def warning(self) -> ReportedWarning | None:
        message = f"{self.problem}. See `quorate docs databases alarms`"
        return ReportedWarning("database-degraded", self.name, message) if self.problem else None

    def __str__(self) -> str:
        if not self.version:
            return self.status
        standby = f"standby in {self.standby_zone}" if self.standby_zone else "no standby"
        text = f"{self.status} in {self.zone}, {standby}"
        if self.restorable_until:
            text += f", restorable until {format_timestamp(self.restorable_until)}"
        return text


def read_databases(table: RequestTable) -> ManagedDatabases:
    return table.read_item(DATABASES_ITEM, ManagedDatabases.from_json) or ManagedDatabases()


def database_state(table: RequestTable, database: ManagedDatabase) -> DatabaseState:
    state = DatabaseState(database.name, database.identifier, database.multi_az)
    try:
        with translate_aws_errors("rds DescribeDBInstances"):
            rds = table.session.client("rds", config=SHORT_CALLS)
            try:
                (raw,) = rds.describe_db_instances(DBInstanceIdentifier=database.identifier)["DBInstances"]
            except rds.exceptions.DBInstanceNotFoundFault:
                return replace(state, status="deleted")
    except Unknown as error:
        return replace(state, error=with_policy_hint(error, POLICY_HINT))
    latest = raw.get("LatestRestorableTime") if raw.get("BackupRetentionPeriod") else None
    created = raw.get("InstanceCreateTime")
    return replace(
        state,
        status=raw["DBInstanceStatus"],
        version=raw["EngineVersion"],
        zone=raw.get("AvailabilityZone", ""),
        standby_zone=raw.get("SecondaryAvailabilityZone", ""),
        restorable_until=latest.timestamp() if latest else None,
        created=created.timestamp() if created else None,
    )
