"""PostgreSQL instances on RDS, with their subnet, parameter and security groups, and their alarms."""

from __future__ import annotations

import secrets
from collections.abc import Mapping
from typing import Any

import pulumi
from pulumi_aws import cloudwatch, ec2, rds

from quorate.components.naming import Naming, child, named_child
from quorate.components.vpc.network_ids import NetworkIds
from quorate.components.vpc.node_access import ServicePort, open_to_nodes
from quorate.contract.databases import (
    BACKUP_DAYS,
    MASTER_USER,
    POSTGRES_PORT,
    ManagedDatabase,
    ManagedDatabases,
    instance_identifier,
)
from quorate.errors import Failed
from quorate.settings import Settings
from quorate.settings.changes.database_inheritance import (
    has_inheritance_tags,
    inheritance_tags,
    with_inherited,
)
from quorate.settings.changes.databases import DeployedDatabases, StoredDatabase
from quorate.settings.database_alarms import database_alarms
from quorate.settings.schema.database_times import backup_window, in_utc
from quorate.settings.schema.databases import DatabaseKeys

_PORT = ServicePort("databases", POSTGRES_PORT, "PostgreSQL", "the databases", "RDS instances")
_SET_AT_CREATION = [
    "username",
    "kmsKeyId",
    "snapshotIdentifier",
    "restoreToPointInTime",
    "finalSnapshotIdentifier",
]
"""A change to any of the first four would replace the instance."""
_DEAD_CLIENT_TIMEOUTS = {
    "tcp_keepalives_idle": "5",
    "tcp_keepalives_interval": "5",
    "tcp_keepalives_count": "3",
    # Otherwise, a running query notices its closed socket only when it ends.
    "client_connection_check_interval": "2000",
}
"""These dynamic parameters release the locks of a lost node's sessions."""
_USER_TIMEOUT = {"tcp_user_timeout": "20000"}
"""RDS may reject this name, so setup.sh sets it with SQL. Only the groups of 0.6.0 have it."""
_TAG_USER_TIMEOUT = "quorate:tcp-user-timeout"
_TIMEOUTS = pulumi.CustomTimeouts(create="8h", update="8h", delete="8h")
"""A restore or a final snapshot can take hours. A restore that times out has no master password."""
_LOG = "postgresql"
_STRIPED_GIB = 400
_STRIPED_IOPS = 12_000
"""The least that gp3 has from _STRIPED_GIB. When storage grows, the provider would send the old value."""


class Databases(pulumi.ComponentResource):
    """`exports` is the `databases` stack output, and `document` is the table item for `quorate deploy`."""

    exports: dict[str, Any]
    document: pulumi.Output[str]

    def __init__(
        self,
        name: str,
        *,
        settings: Settings,
        origins: Mapping[str, str],
        network: NetworkIds,
        nodes: ec2.SecurityGroup,
        naming: Naming,
        deployed: DeployedDatabases | None = None,
        opts: pulumi.ResourceOptions | None = None,
    ) -> None:
        super().__init__("quorate:components:Databases", name, None, opts)
        self._name = name
        self._naming = naming
        self._is_protected = settings.protect
        self._logs = settings.logs
        self._deployed = deployed or DeployedDatabases()
        self._keys = with_inherited(settings, self._deployed.inherited).databases
        self._group = open_to_nodes(self, name, _PORT, nodes=nodes, network=network, naming=naming)
        self._subnets = rds.SubnetGroup(
            name,
            name=instance_identifier(naming.cluster, "subnets"),
            description=f"The subnets of the nodes of {naming.cluster}",
            subnet_ids=list(network.private.values()),
            tags=naming.tags(f"{naming.cluster}-databases"),
            opts=child(self),
        )
        self.exports = {}
        records = []
        for database, keys in sorted(self._keys.items()):
            instance = self._instance(database, keys)
            origin = origins.get(database, str(keys.restore or ""))
            records.append(_record(database, keys, instance, restored=bool(origin)))
            self.exports[database] = {
                "identifier": instance.identifier,
                "host": instance.address,
                "restoredFrom": origin,
                "protected": settings.protect and keys.protect,
            }
            if self._logs and self._logs.databases:
                self.exports[database]["shipsLog"] = True
            if inherited := self._deployed.inherited.get(database):
                self.exports[database]["inherited"] = inherited
        self.document = pulumi.Output.all(*records).apply(
            lambda known: ManagedDatabases(tuple(known)).to_json()
        )
        self.register_outputs({})

    def declare_alarms(self, parent: pulumi.Resource, topic: pulumi.Input[str]) -> None:
        for database, exports in self.exports.items():
            for alarm in database_alarms(self._keys[database]):
                full = f"{self._naming.cluster}-database-{database}-{alarm.name}"
                cloudwatch.MetricAlarm(
                    f"{self._name}-{database}-{alarm.name}",
                    name=full,
                    alarm_description=f"Database {database} {alarm.summary}. First run `quorate cluster "
                    f"status`. "
                    "Quorate runbook: `quorate docs databases alarms`",
                    namespace="AWS/RDS",
                    metric_name=alarm.metric,
                    dimensions={"DBInstanceIdentifier": exports["identifier"]},
                    statistic="Average",
                    comparison_operator=alarm.comparison,
                    threshold=alarm.threshold,
                    period=300,
                    evaluation_periods=3,
                    treat_missing_data="ignore",
                    alarm_actions=[topic],
                    ok_actions=[topic],
                    tags=self._naming.tags(full),
                    opts=named_child(parent),
                )

    def _instance(self, database: str, keys: DatabaseKeys) -> rds.Instance:
        identifier = instance_identifier(self._naming.cluster, database)
        existing = self._deployed.instances.get(database)
        tags = {**self._naming.tags(identifier), **inheritance_tags(keys)}
        values = keys.parameters
        if existing and _group_has_user_timeout(existing):
            values = _USER_TIMEOUT | values
        else:
            tags[_TAG_USER_TIMEOUT] = "role"
        parameters = rds.ParameterGroup(
            f"{self._name}-{database}",
            name=f"{identifier}-{keys.version}",
            family=f"postgres{keys.version}",
            description=f"The parameters of {identifier}",
            parameters=_parameters(values),
            tags=self._naming.tags(identifier),
            opts=child(self),
        )
        stored = existing or self._deployed.sources.get(database)
        size = max(keys.size, stored.gib if stored else 0)
        is_protected = self._is_protected and keys.protect
        ignored = list(_SET_AT_CREATION)
        if existing and size == existing.gib:
            # The provider compares with Pulumi's state, which does not know that RDS has added storage.
            ignored += ["allocatedStorage", "iops"]
        log_group = self._log_group(database, is_protected=is_protected)
        return rds.Instance(
            f"{self._name}-{database}",
            identifier=identifier,
            engine="postgres",
            engine_version=str(keys.version),
            auto_minor_version_upgrade=True,
            engine_lifecycle_support="open-source-rds-extended-support-disabled",
            instance_class=keys.instance_class,
            multi_az=keys.multi_az,
            storage_type="gp3",
            storage_encrypted=True,
            allocated_storage=size,
            iops=max(existing.iops, _STRIPED_IOPS) if existing and size >= _STRIPED_GIB else None,
            max_allocated_storage=keys.max_size,
            db_subnet_group_name=self._subnets.name,
            vpc_security_group_ids=[self._group.id],
            publicly_accessible=False,
            port=POSTGRES_PORT,
            parameter_group_name=parameters.name,
            manage_master_user_password=True,
            backup_retention_period=BACKUP_DAYS,
            maintenance_window=keys.maintenance_window or None,
            backup_window=backup_window(keys.maintenance_window) if keys.maintenance_window else None,
            enabled_cloudwatch_logs_exports=[_LOG] if log_group else None,
            copy_tags_to_snapshot=True,
            deletion_protection=is_protected,
            # An earlier instance of this name may have left its own final snapshot.
            final_snapshot_identifier=f"{identifier}-final-{secrets.token_hex(4)}",
            apply_immediately=True,
            tags=tags,
            opts=pulumi.ResourceOptions(
                parent=self,
                protect=is_protected,
                ignore_changes=ignored,
                custom_timeouts=_TIMEOUTS,
                depends_on=log_group,
            ),
            **self._source(keys),
        )

    def _log_group(self, database: str, *, is_protected: bool) -> cloudwatch.LogGroup | None:
        """Declare the group that RDS would otherwise create without tags or a retention."""
        if self._logs is None or not self._logs.databases:
            return None
        name = f"/aws/rds/instance/{instance_identifier(self._naming.cluster, database)}/{_LOG}"
        return cloudwatch.LogGroup(
            f"{self._name}-{database}",
            name=name,
            retention_in_days=self._logs.retention_days,
            tags=self._naming.tags(name),
            opts=pulumi.ResourceOptions(parent=self, delete_before_replace=True, protect=is_protected),
        )

    def _source(self, keys: DatabaseKeys) -> dict[str, Any]:
        """A restored instance has the master user and the key of its source."""
        restore = keys.restore
        if restore is None:
            return {
                "username": MASTER_USER,
                "kms_key_id": self._naming.input(keys.kms_key) if keys.kms_key else None,
            }
        if restore.snapshot:
            return {"snapshot_identifier": restore.snapshot}
        source = instance_identifier(self._naming.cluster, restore.source)
        time = (
            {"restore_time": in_utc(restore.time)} if restore.time else {"use_latest_restorable_time": True}
        )
        return {"restore_to_point_in_time": {"source_db_instance_identifier": source, **time}}


def _group_has_user_timeout(instance: StoredDatabase) -> bool:
    """Return whether the tags are those of 0.6.0, which set them after RDS had accepted its parameters.

    The provider has no function that reads a group's parameters.
    """
    return has_inheritance_tags(instance) and _TAG_USER_TIMEOUT not in instance.tags


def _parameters(own: Mapping[str, str]) -> list[rds.ParameterGroupParameterArgs]:
    # Clients that are configured for a container do not use TLS, which RDS requires by default.
    values = {"rds.force_ssl": "0", **_DEAD_CLIENT_TIMEOUTS, **own}
    dynamic = {*_DEAD_CLIENT_TIMEOUTS, *_USER_TIMEOUT}
    # Only pending-reboot is valid for both static and dynamic parameters.
    return [
        rds.ParameterGroupParameterArgs(
            name=name,
            value=value,
            apply_method="immediate" if name in dynamic else "pending-reboot",
        )
        for name, value in sorted(values.items())
    ]


def _record(
    name: str, keys: DatabaseKeys, instance: rds.Instance, *, restored: bool
) -> pulumi.Output[ManagedDatabase]:
    def complete(known: dict[str, Any]) -> ManagedDatabase:
        # Both follow an interrupted creation. The provider enables the password last, and never reads it
        # back.
        if not known["host"]:
            raise Failed(
                f"database {name} has no address yet. When it is available, run `pulumi up --refresh`"
            )
        if not (logins := known.pop("logins")):
            raise Failed(
                f"database {name} has no master password. Run `aws rds modify-db-instance "
                f"--apply-immediately "
                f"--manage-master-user-password --db-instance-identifier {known['identifier']}`, and then "
                "`pulumi up --refresh`"
            )
        return ManagedDatabase(
            name=name,
            version=keys.version,
            multi_az=keys.multi_az,
            restored=restored,
            secret=logins[0],
            **known,
        )

    return pulumi.Output.all(
        identifier=instance.identifier,
        resource_id=instance.resource_id,
        host=instance.address,
        master_user=instance.username,
        logins=instance.master_user_secrets.apply(lambda found: [entry.secret_arn for entry in found or ()]),
    ).apply(complete)
