"""Simulated EC2 instances, which release their network interface and address on termination."""

from __future__ import annotations

import copy
import time
from dataclasses import dataclass
from typing import Any

from moto.ec2.models.instances import Instance as MotoInstance
from moto.ec2.models.instances import InstanceState as EC2State

from quorate.contract.zone_types import ZoneId, ZoneName


@dataclass(frozen=True)
class LaunchLocation:
    """The zone and subnet in which an instance was launched. Remains available after termination."""

    zone_name: ZoneName
    zone_id: ZoneId
    vpc_id: str
    subnet_id: str
    subnet_cidr: str
    vpc_cidrs: tuple[str, ...] = ()


class ComputeInstance(MotoInstance):
    """An instance that releases its network interface and address when it is terminated, as on AWS."""

    def __init__(self, ec2_backend: Any, *args: Any, **kwargs: Any) -> None:
        super().__init__(ec2_backend, *args, **kwargs)
        self.created_at = time.monotonic()
        subnet = ec2_backend.get_subnet(self.nics[0].subnet.id)
        self.launched_in = LaunchLocation(
            zone_name=subnet.availability_zone,
            zone_id=subnet.availability_zone_id,
            vpc_id=subnet.vpc_id,
            subnet_id=subnet.id,
            subnet_cidr=str(subnet.cidr_block),
            vpc_cidrs=tuple(
                block["cidr_block"]
                for block in ec2_backend.get_vpc(subnet.vpc_id).get_cidr_block_association_set()
            ),
        )
        self.placement.availability_zone_id = self.launched_in.zone_id  # type: ignore[attr-defined]
        self._devices = {
            mapping["DeviceName"]: mapping["Ebs"] for mapping in kwargs.get("block_device_mappings") or ()
        }

    def add_block_device(  # noqa: PLR0917 (moto's signature)
        self,
        size: int,
        device_path: str,
        snapshot_id: str | None,
        encrypted: bool,
        delete_on_termination: bool,
        kms_key_id: str | None,
        volume_type: str | None,
    ) -> None:
        """Attach a new volume with its IOPS and throughput. moto drops them, and then rejects io1 and io2."""
        ebs = self._devices.get(device_path, {})
        volume = self.ec2_backend.create_volume(
            size=size,
            zone_name=self.placement.zone,
            snapshot_id=snapshot_id,
            encrypted=encrypted,
            kms_key_id=kms_key_id,
            volume_type=volume_type,
            iops=ebs.get("Iops"),
            throughput=ebs.get("Throughput"),
        )
        self.ec2_backend.attach_volume(volume.id, self.id, device_path, delete_on_termination)

    def terminate(self) -> EC2State:
        if self.state == "terminated":
            return copy.copy(self._state)
        self.ec2_backend.ebs.release(self)
        nics = list(self.nics.values())
        previous = super().terminate()
        for nic in nics:
            if nic.id in self.ec2_backend.enis:
                nic.delete()
        self.nics = {}
        self._private_ips = set()
        self.security_groups = []
        return previous

    @property
    def subnet_id(self) -> str | None:
        return None if self._state.name == "terminated" else super().subnet_id

    @property
    def private_ip(self) -> str | None:
        return self.nics[0].private_ip_address if self.nics else None

    @property
    def private_ip_address(self) -> str | None:
        return self.private_ip

    @property
    def private_dns_name(self) -> str:
        return super().private_dns_name if self.nics else ""

    @property
    def public_ip(self) -> str | None:
        return self.nics[0].public_ip if self.nics else None

    @property
    def public_ip_address(self) -> str | None:
        return self.public_ip
