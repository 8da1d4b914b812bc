"""List a region's zones, and those in which EC2 offers an instance type."""

from __future__ import annotations

from dataclasses import dataclass

from quorate.aws_pages import all_pages
from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.filters import aws_filters
from quorate.client.aws.session import CALLS, new_session
from quorate.client.find_cluster import find_region


@dataclass(frozen=True)
class OfferedZones:
    """The sorted IDs of a region's available zones, and the subset that offers the instance type."""

    region: str
    available: tuple[str, ...]
    offering: tuple[str, ...]


def offered_zones(region: str | None, instance_type: str) -> OfferedZones:
    """Query EC2 in `region` or the default region. Raises Unknown if the call fails.

    Local Zones and Wavelength Zones are excluded, because they depend on a parent zone.
    """
    with translate_aws_errors("ec2 DescribeAvailabilityZones"):
        ec2 = new_session(find_region(region)).client("ec2", config=CALLS)
        available = sorted(
            zone["ZoneId"]
            for zone in ec2.describe_availability_zones()["AvailabilityZones"]
            if zone["State"] == "available" and zone.get("ZoneType") in (None, "availability-zone")
        )
    with translate_aws_errors("ec2 DescribeInstanceTypeOfferings"):
        response = all_pages(ec2).describe_instance_type_offerings(
            LocationType="availability-zone-id", Filters=aws_filters({"instance-type": instance_type})
        )
        offering = {entry["Location"] for entry in response["InstanceTypeOfferings"]}
    return OfferedZones(
        ec2.meta.region_name, tuple(available), tuple(zone for zone in available if zone in offering)
    )
