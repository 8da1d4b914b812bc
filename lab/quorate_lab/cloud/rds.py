"""RDS for PostgreSQL: moto's records, with the rules that moto lacks.

Sources: the RDS API Reference, for each action's parameters and errors. `quorate_lab.databases` runs the
servers.
"""

from __future__ import annotations

import json
import re
import secrets
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any, ClassVar

from moto.core.responses import ActionResult
from moto.rds import models, urls
from moto.rds.exceptions import InvalidParameterCombination, InvalidParameterValue, RDSClientError
from moto.rds.responses import RDSResponse

from quorate_lab.cloud.database_views import Origin, log_folder, postgres_programs

VERSIONS = ("15", "16", "17", "18")
_INHERITED = (
    *("engine", "engine_version", "db_instance_class", "master_username", "allocated_storage"),
    *("storage_type", "storage_encrypted", "kms_key_id", "backup_retention_period"),
)
"""A restored instance has neither its source's groups, nor its standby, nor its managed password."""
_OFFERED_CLASS = re.compile(r"db\.(t(3|4g)\.(micro|small|medium)|(t3|t4g|[mr][5-8][gi]?d?)\.(\d*x)?large)")
_STATIC_PARAMETERS = ("max_connections", "shared_buffers", "shared_preload_libraries")
_UNLISTED_PARAMETERS = ("tcp_user_timeout",)
"""No published list has these. The lists also omit valid names, so they cannot serve as an allowlist."""
_LOG_PORTION = 1 << 20


class _MasterSecret(models.MasterUserSecret):
    def _generate_secret_string(self) -> str:
        password = f"{secrets.token_urlsafe(16)}$:#|*"  # RDS's passwords contain punctuation.
        return json.dumps({"username": self.resource.master_username, "password": password})

    def rotate_secret(self) -> None:
        self.secretsmanager.put_secret_value(
            self.secret.arn, self._generate_secret_string(), b"", secrets.token_hex(16), ["AWSCURRENT"]
        )


class DatabaseBackend(models.RDSBackend):
    """With `servers`, the directory of a lab's servers, an instance is available only once its server is."""

    servers: ClassVar[Path | None] = None

    @property
    def _url_module(self) -> Any:
        return urls

    def create_db_instance(self, db_kwargs: dict[str, Any]) -> Any:
        major = str(db_kwargs.get("engine_version") or VERSIONS[-1]).partition(".")[0]
        if db_kwargs["engine"] != "postgres" or major not in VERSIONS:
            raise InvalidParameterCombination(f"Cannot find version {major} for {db_kwargs['engine']}")
        group = self.db_parameter_groups.get(db_kwargs.get("db_parameter_group_name", ""))
        if group and group.family != f"postgres{major}":
            raise InvalidParameterCombination(f"The parameter group {group.name} is not for postgres{major}")
        if db_kwargs.get("master_username") == "rdsadmin":
            raise InvalidParameterValue("MasterUsername rdsadmin is a reserved word")
        if db_kwargs.get("manage_master_user_password") and db_kwargs.get("master_user_password"):
            raise InvalidParameterValue("MasterUserPassword and ManageMasterUserPassword exclude each other")
        _check_storage(db_kwargs.get("allocated_storage", 0), db_kwargs.get("max_allocated_storage"))
        if self.servers and not postgres_programs():
            raise InvalidParameterValue("the lab's RDS needs PostgreSQL. Run: apt-get install postgresql")
        (subnets,) = self.describe_db_subnet_groups(db_kwargs.get("db_subnet_group_name", "default"))
        instance: Any = super().create_db_instance({**db_kwargs, "engine_version": f"{major}.4"})
        instance.dbi_resource_id = f"db-{secrets.token_hex(13).upper()}"
        instance.origin = None
        for snapshot in self.describe_db_snapshots(
            instance.db_instance_identifier, snapshot_type="automated"
        ):
            snapshot.dbi_resource_id = instance.dbi_resource_id
        instance.engine_lifecycle_support = db_kwargs.get(
            "engine_lifecycle_support", "open-source-rds-extended-support"
        )
        zones = sorted(_zones(subnets._subnets))
        instance.availability_zone = zones[0]
        instance.secondary_availability_zone = zones[1] if instance.multi_az else None
        instance.status = "creating" if self.servers else "available"
        instance.forces_failover = False
        return instance

    def offers(self, instance_class: str) -> list[dict[str, Any]]:
        if not _OFFERED_CLASS.fullmatch(instance_class):
            return []
        offer = {"DBInstanceClass": instance_class, "StorageType": "gp3", "MultiAZCapable": True}
        return [{"Engine": "postgres", "EngineVersion": f"{major}.4", **offer} for major in VERSIONS]

    def modify_db_instance(self, db_instance_identifier: str, db_kwargs: dict[str, Any]) -> Any:
        (instance,) = self.describe_db_instances(db_instance_identifier)
        changes = {**db_kwargs}
        present = instance.allocated_storage
        size = changes.get("allocated_storage", present)
        if size != present and size * 10 < present * 11:
            raise InvalidParameterCombination("The storage size must increase by at least 10%")
        _check_storage(size, changes.get("max_allocated_storage"))
        if "iops" in changes and (size < 400 or changes["iops"] < 12_000):
            raise InvalidParameterCombination("gp3 accepts Iops only from 400 GiB, and at least 12000")
        if not instance.engine_version.startswith(changes.pop("engine_version", "")):
            raise InvalidParameterCombination("the lab does not upgrade an instance")
        if instance.manage_master_user_password and changes.get("manage_master_user_password"):
            del changes["manage_master_user_password"]
        return super().modify_db_instance(db_instance_identifier, changes)

    def restore_db_instance_from_db_snapshot(self, from_snapshot_id: str, overrides: dict[str, Any]) -> Any:
        (snapshot,) = self.describe_db_snapshots(None, from_snapshot_id)
        time = None if getattr(snapshot, "is_final", False) else snapshot.created.replace(tzinfo=UTC)
        return self._restore(snapshot.database, Origin(snapshot.dbi_resource_id, time), overrides)

    def restore_db_instance_to_point_in_time(
        self, source_db_identifier: str, target_db_identifier: str, overrides: dict[str, Any]
    ) -> Any:
        (source,), now = self.describe_db_instances(source_db_identifier), datetime.now(UTC)
        if bool(overrides.get("restore_time")) == bool(overrides.get("use_latest_restorable_time")):
            raise InvalidParameterCombination("Specify either RestoreTime or UseLatestRestorableTime")
        if not source.backup_retention_period:
            raise RDSClientError("PointInTimeRestoreNotEnabled", "The backup retention period is 0")
        time = (overrides.get("restore_time") or now).replace(tzinfo=UTC)
        earliest = max(source.created.replace(tzinfo=UTC), now - timedelta(source.backup_retention_period))
        if not earliest.replace(microsecond=0) <= time <= now:
            raise RDSClientError("InvalidRestoreFault", f"The restore time must be from {earliest} to {now}")
        overrides = {**overrides, "db_instance_identifier": target_db_identifier}
        overrides.pop("source_db_instance_identifier")  # moto would describe the instance as a replica.
        return self._restore(source, Origin(source.dbi_resource_id, time), overrides)

    def _restore(self, source: Any, origin: Origin, overrides: dict[str, Any]) -> Any:
        instance = self.create_db_instance({**{key: getattr(source, key) for key in _INHERITED}, **overrides})
        instance.origin = origin
        return instance

    def delete_db_instance(self, db_instance_identifier: str, **options: Any) -> Any:  # type: ignore[override]
        final = options.get("final_db_snapshot_identifier")
        if bool(final) == bool(options.get("skip_final_snapshot")):
            raise InvalidParameterCombination("Specify either FinalDBSnapshotIdentifier or SkipFinalSnapshot")
        instance = super().delete_db_instance(db_instance_identifier, **options)
        if final:
            self.database_snapshots[final].is_final = True  # type: ignore[attr-defined]
        return instance

    def create_db_subnet_group(
        self, subnet_name: str, description: str, subnets: list[Any], tags: Any
    ) -> Any:
        if subnet_name in self.subnet_groups:
            raise RDSClientError("DBSubnetGroupAlreadyExists", f"{subnet_name} already exists")
        _zones(subnets)
        return super().create_db_subnet_group(subnet_name, description, subnets, tags)

    def modify_db_subnet_group(self, subnet_name: str, description: str, subnets: list[Any]) -> Any:
        zones = {None, *_zones(subnets)}
        for instance in self._users("_db_subnet_group_name", subnet_name):
            if not {instance.availability_zone, instance.secondary_availability_zone} <= zones:
                raise RDSClientError("SubnetAlreadyInUse", "Some of the subnets to be deleted are in use")
        # moto forgets the group.
        self.subnet_groups[subnet_name] = super().modify_db_subnet_group(subnet_name, description, subnets)
        return self.subnet_groups[subnet_name]

    def delete_db_subnet_group(self, subnet_name: str) -> Any:
        if self._users("_db_subnet_group_name", subnet_name):
            raise RDSClientError("InvalidDBSubnetGroupStateFault", f"An instance still uses {subnet_name}")
        return super().delete_db_subnet_group(subnet_name)

    def delete_db_parameter_group(self, db_parameter_group_name: str) -> Any:
        if self._users("db_parameter_group_name", db_parameter_group_name):
            raise RDSClientError("InvalidDBParameterGroupState", "An instance still uses the group")
        return super().delete_db_parameter_group(db_parameter_group_name)

    def modify_db_parameter_group(
        self, db_parameter_group_name: str, db_parameter_group_parameters: Any
    ) -> Any:
        if len(db_parameter_group_parameters) > 20:
            raise InvalidParameterValue("At most 20 parameters can be modified in one request")
        group = self.db_parameter_groups.get(db_parameter_group_name)
        for entry in db_parameter_group_parameters:
            name = entry["ParameterName"]
            if group and name in _UNLISTED_PARAMETERS and name not in group.parameters:
                raise InvalidParameterValue(f"Could not find parameter with name: {name}")
            if name in _STATIC_PARAMETERS and entry.get("ApplyMethod") == "immediate":
                raise InvalidParameterCombination("cannot use immediate apply method for static parameter")
        parameters = [{**entry, "Source": "user"} for entry in db_parameter_group_parameters]
        return super().modify_db_parameter_group(db_parameter_group_name, parameters)

    def log_files(self, identifier: str) -> dict[str, Path]:
        (instance,) = self.describe_db_instances(identifier)
        files = log_folder(self.servers, instance.dbi_resource_id).glob("*") if self.servers else ()
        return {f"error/{file.name}": file for file in sorted(files)}

    def _users(self, attribute: str, group: str) -> list[Any]:
        return [instance for instance in self.databases.values() if getattr(instance, attribute) == group]


def _zones(subnets: list[Any]) -> set[str]:
    if len(zones := {subnet.availability_zone for subnet in subnets}) < 2:
        raise RDSClientError("DBSubnetGroupDoesNotCoverEnoughAZs", "Add subnets to cover at least 2 AZs")
    return zones


def _check_storage(size: int, limit: int | None) -> None:
    if size < 20:
        raise InvalidParameterCombination(f"Invalid storage size for engine name postgres: {size}")
    if limit and limit != size and limit * 10 < size * 11:
        raise InvalidParameterCombination(
            "The maximum storage must be at least 10% above the allocated storage"
        )


def _reset_parameters(api: Any) -> ActionResult:
    group = api.backend.db_parameter_groups[api.params["DBParameterGroupName"]]
    for parameter in api.params.get("Parameters", ()):
        group.parameters.pop(parameter["ParameterName"], None)
    return ActionResult({"DBParameterGroupName": group.name})


def _describe_offers(api: Any) -> ActionResult:
    offers = api.backend.offers(api.params.get("DBInstanceClass", "db.t4g.micro"))
    return ActionResult({"OrderableDBInstanceOptions": offers if api.params["Engine"] == "postgres" else []})


def _reboot(api: Any) -> ActionResult:
    (instance,) = api.backend.describe_db_instances(api.params["DBInstanceIdentifier"])
    if instance.status != "available":
        raise RDSClientError("InvalidDBInstanceState", f"The instance is {instance.status}")
    if api.params.get("ForceFailover") and not instance.multi_az:
        raise InvalidParameterCombination("ForceFailover requires a Multi-AZ instance")
    if DatabaseBackend.servers:
        instance.status, instance.forces_failover = "rebooting", bool(api.params.get("ForceFailover"))
    return ActionResult({"DBInstance": instance})


def _describe_logs(api: Any) -> ActionResult:
    files = [
        {"LogFileName": name, "LastWritten": int(file.stat().st_mtime * 1000), "Size": file.stat().st_size}
        for name, file in api.backend.log_files(api.params["DBInstanceIdentifier"]).items()
    ]
    return ActionResult({"DescribeDBLogFiles": files})


def _download_log(api: Any) -> ActionResult:
    files = api.backend.log_files(api.params["DBInstanceIdentifier"])
    name = api.params["LogFileName"]
    if name not in files:
        raise RDSClientError("DBLogFileNotFoundFault", f"{name} was not found")
    content = files[name].read_bytes()
    start = int(api.params.get("Marker") or max(0, len(content) - _LOG_PORTION))
    end = min(start + _LOG_PORTION, len(content))
    text = content[start:end].decode(errors="replace")
    return ActionResult(
        {"LogFileData": text, "Marker": str(end), "AdditionalDataPending": end < len(content)}
    )


def instances() -> Iterator[Any]:
    """Yield moto's record of every instance. Hold the cloud's lock."""
    for _account, _region, backend in models.rds_backends.iter_backends():
        assert isinstance(backend, DatabaseBackend)
        yield from backend.databases.values()


def install() -> None:
    models.MasterUserSecret = _MasterSecret  # type: ignore[misc]
    models.rds_backends.backend = DatabaseBackend
    RDSResponse.reset_db_parameter_group = _reset_parameters  # type: ignore[attr-defined]
    RDSResponse.describe_orderable_db_instance_options = _describe_offers  # type: ignore[method-assign,assignment]
    RDSResponse.reboot_db_instance = _reboot  # type: ignore[method-assign,assignment]
    RDSResponse.download_db_log_file_portion = _download_log  # type: ignore[attr-defined]
    RDSResponse.describe_db_log_files = _describe_logs  # type: ignore[method-assign,assignment]
