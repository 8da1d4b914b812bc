"""Translate an account's zone names into the zone IDs that Quorate shows."""

from __future__ import annotations

from contextlib import suppress
from typing import Any

from quorate.client.aws.errors import translate_aws_errors
from quorate.errors import Unknown


def read_zone_ids(ec2: Any) -> dict[str, str]:
    """Return the zone IDs by name, or nothing if EC2 does not respond."""
    with suppress(Unknown), translate_aws_errors("ec2 DescribeAvailabilityZones"):
        zones = ec2.describe_availability_zones()["AvailabilityZones"]
        return {zone["ZoneName"]: zone["ZoneId"] for zone in zones}
    return {}
