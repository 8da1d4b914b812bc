"""Give the lab's daemon access to the simulated RDS instances and EFS file systems."""

from __future__ import annotations

import json
import secrets
from ipaddress import IPv4Network
from pathlib import Path
from threading import RLock
from typing import Any

from quorate_lab.cloud.database_views import InstanceView, Interface


class StorageAccess:
    """Thread-safe. moto is imported on first use."""

    def __init__(self, lock: RLock) -> None:
        self._lock = lock
        self._addresses: dict[tuple[str, str], tuple[str, str]] = {}

    def use_servers(self, directory: Path) -> None:
        """Keep each new instance in the state `creating` until `report` is called for it."""
        from quorate_lab.cloud import rds

        rds.DatabaseBackend.servers = directory

    def databases(self) -> list[InstanceView]:
        from quorate_lab.cloud import rds

        with self._lock:
            return [self._view(instance) for instance in rds.instances()]

    def report(
        self,
        view: InstanceView,
        status: str,
        primary: Interface | None = None,
        standby: Interface | None = None,
    ) -> None:
        """Record an instance's state, unless a call has changed it since `view` was read."""
        from quorate_lab.cloud import rds

        with self._lock:
            for instance in rds.instances():
                if (instance.dbi_resource_id, instance.status) == (view.resource_id, view.status):
                    instance.status = status
                    instance.forces_failover &= status == "rebooting"
                    instance.availability_zone = primary.zone_name if primary else None
                    instance.secondary_availability_zone = standby.zone_name if standby else None

    def mount_targets(self) -> dict[str, list[str]]:
        """Return the addresses of each file system that has mount targets, by its DNS name."""
        from moto.efs.models import EFSBackend, efs_backends

        found: dict[str, list[str]] = {}
        with self._lock:
            for _account, region, backend in efs_backends.iter_backends():
                assert isinstance(backend, EFSBackend)
                for target in backend.mount_targets_by_id.values():
                    name = f"{target.file_system_id}.efs.{region}.amazonaws.com"
                    found.setdefault(name, []).append(str(target.ip_address))
        return found

    def _view(self, instance: Any) -> InstanceView:
        password = ""
        if instance.manage_master_user_password:
            secret = instance.master_user_secret.secret
            password = json.loads(secret.versions[secret.default_version_id]["secret_string"])["password"]
        (group,) = instance.db_parameter_groups()
        subnets = instance.backend.subnet_groups[instance._db_subnet_group_name]._subnets
        return InstanceView(
            resource_id=instance.dbi_resource_id,
            host=instance.address,
            status=instance.status,
            forces_failover=instance.forces_failover,
            multi_az=instance.multi_az,
            master_user=instance.master_username,
            password=password,
            parameters={name: entry["ParameterValue"] for name, entry in group.parameters.items()},
            immediate={
                name: entry["ParameterValue"]
                for name, entry in group.parameters.items()
                if entry.get("ApplyMethod") == "immediate"
            },
            interfaces=tuple(self._interface(instance, subnet) for subnet in subnets),
            origin=instance.origin,
        )

    def _interface(self, instance: Any, subnet: Any) -> Interface:
        if (key := (instance.dbi_resource_id, subnet.id)) not in self._addresses:
            self._addresses[key] = f"eni-{secrets.token_hex(6)}", subnet.get_available_subnet_ip(None)
        name, address = self._addresses[key]
        zone = (subnet.availability_zone_id, subnet.availability_zone)
        groups = tuple(instance.vpc_security_group_ids)
        return Interface(name, *zone, subnet.id, IPv4Network(str(subnet.cidr_block)), address, groups)
