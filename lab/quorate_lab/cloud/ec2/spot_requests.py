"""Spot requests and Spot Instance interruptions.

Sources: EC2 User Guide, "State changes for a Spot request" and "Spot Instance interruption notices".
"""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import Any

from moto.ec2.models.instances import Instance
from moto.ec2.utils import random_spot_request_id

from quorate.timestamps import format_timestamp

NO_CAPACITY = "instance-terminated-no-capacity"
MARKED = "marked-for-termination"


@dataclass
class Interruption:
    """A Spot interruption notice. `code` is the request's status code while the instance is still running.

    `at` is the termination time on the cloud's clock. `time` is the same time, formatted for instance
    metadata.
    """

    code: str
    at: float
    time: str

    @classmethod
    def begin(cls, *, marked: bool, now: float, seconds: float) -> Interruption:
        """Create a Spot interruption notice for a termination `seconds` from now."""
        end = datetime.now(UTC) + timedelta(seconds=seconds)
        return cls(MARKED if marked else NO_CAPACITY, now + seconds, format_timestamp(end))


@dataclass
class SpotRequest:
    """The one-time Spot request through which an Auto Scaling group launched an instance."""

    instance: Instance
    id: str = field(default_factory=random_spot_request_id)
    interruption: Interruption | None = None

    @property
    def status(self) -> tuple[str, str]:
        """The Spot request's state and status code.

        On interruption, EC2 closes the request immediately, while the instance is still running.
        """
        if self.instance.state == "terminated":
            return "closed", NO_CAPACITY if self.interruption else "instance-terminated-by-user"
        if self.interruption is None:
            return "active", "fulfilled"
        return "active" if self.interruption.code == MARKED else "closed", self.interruption.code

    def to_answer(self) -> dict[str, Any]:
        """Return the Spot request in the format of DescribeSpotInstanceRequests."""
        state, code = self.status
        return {
            "SpotInstanceRequestId": self.id,
            "InstanceId": self.instance.id,
            "CreateTime": self.instance.launch_time,
            "LaunchedAvailabilityZone": self.instance.availability_zone,
            "Type": "one-time",
            "InstanceInterruptionBehavior": "terminate",
            "State": state,
            "Status": {"Code": code, "UpdateTime": datetime.now(UTC)},
        }
