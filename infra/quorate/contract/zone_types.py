"""Distinct types for zone IDs and zone names, which are easy to confuse."""

from __future__ import annotations

from typing import NewType

ZoneId = NewType("ZoneId", str)
"""A zone ID such as use1-az1, which is the same in every account. Quorate identifies zones by ID."""
ZoneName = NewType("ZoneName", str)
"""An account-specific zone name such as us-east-1a, as EC2 and Auto Scaling return it."""

NO_ZONE_ID, NO_ZONE_NAME = ZoneId(""), ZoneName("")
"""Placeholders for an unknown zone."""
