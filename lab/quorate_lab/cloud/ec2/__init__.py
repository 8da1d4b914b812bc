"""Corrections and additions to moto's EC2.

compute_backend.py  address allocation and cascading deletes
compute_api.py      API actions that moto handles differently from AWS
dependencies.py     rejects the deletion of resources that are in use
ebs.py              the lifecycle of volumes and snapshots

The other modules each cover one resource type. moto looks up its classes by module-level name, and `install`
replaces them with those in this package.
"""

from __future__ import annotations

from quorate.contract.zone_types import ZoneId
from quorate_lab.cloud.ebs_settings import EbsSettings
from quorate_lab.cloud.ec2.compute_backend import CONSTRAINED_ZONE, ComputeBackend
from quorate_lab.cloud.ec2.instances import ComputeInstance, LaunchLocation
from quorate_lab.cloud.ec2.spot_requests import SpotRequest
from quorate_lab.cloud.timing import Timing

__all__ = ["ComputeBackend", "ComputeInstance", "LaunchLocation", "SpotRequest", "install"]


def install(closed_zones: set[ZoneId], ebs: EbsSettings | None = None) -> None:
    """Replace moto's EC2 classes with this package's. Launches fail in the zones in `closed_zones`."""
    import moto.ec2.models.elastic_block_store as moto_ebs
    import moto.ec2.models.instances as moto_instances
    import moto.ec2.models.security_groups as moto_security_groups
    import moto.ec2.models.subnets as moto_subnets
    import moto.ec2.utils as moto_utils
    from moto.ec2.models import ec2_backends

    from quorate_lab.cloud.ec2.ebs import Ebs
    from quorate_lab.cloud.ec2.ebs_resources import EbsSnapshot, EbsVolume
    from quorate_lab.cloud.ec2.placement_groups import ID_PREFIX
    from quorate_lab.cloud.ec2.security_rules import SecurityRule
    from quorate_lab.cloud.ec2.subnets import RoundRobinSubnet

    ComputeBackend.closed_zones = closed_zones
    ComputeBackend.unlisted_seconds = 0.0
    Ebs.settings = ebs or EbsSettings(Timing())
    moto_ebs.Volume = EbsVolume  # type: ignore[misc]
    moto_ebs.Snapshot = EbsSnapshot  # type: ignore[misc]
    moto_instances.Instance = ComputeInstance  # type: ignore[misc]
    moto_subnets.Subnet = RoundRobinSubnet  # type: ignore[misc]
    moto_security_groups.SecurityGroupRule = SecurityRule  # type: ignore[assignment,misc]
    _add_constrained_zone()
    ec2_backends.backend = ComputeBackend
    moto_utils.filter_dict_attribute_mapping["availability-zone-id"] = "placement.availability_zone_id"
    # moto can tag only resources whose ID prefix it knows.
    moto_utils.EC2_RESOURCE_TO_PREFIX["placement-group"] = ID_PREFIX
    moto_utils.EC2_PREFIX_TO_RESOURCE[ID_PREFIX] = "placement-group"


def _add_constrained_zone() -> None:
    """Add Tokyo's constrained zone, which only old accounts have and which does not support NAT gateways."""
    from moto.ec2.models.availability_zones_and_regions import Zone

    zones = ComputeBackend.zones["ap-northeast-1"]
    if all(zone.zone_id != CONSTRAINED_ZONE for zone in zones):
        zones.append(Zone(region_name="ap-northeast-1", name="ap-northeast-1b", zone_id=CONSTRAINED_ZONE))
