"""Read-only descriptions of the simulated EC2 instances, for use outside the simulated AWS."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from datetime import datetime
from typing import Any

from quorate.contract.zone_types import ZoneId, ZoneName


@dataclass(frozen=True)
class MetadataOptions:
    """The launch template's options for the instance's metadata service."""

    enabled: bool = True
    tokens: str = "optional"
    hop_limit: int = 1
    tags: bool = False


@dataclass(frozen=True)
class InstanceView:
    """A read-only description of one simulated EC2 instance.

    `private_ip` is None after termination. The zone and subnet remain those of the launch.
    """

    id: str
    launch_index: int
    """The instance's unique position in launch order, starting at 1."""
    state: str
    """The EC2 state: pending, running, stopped or terminated."""
    image_id: str
    instance_type: str
    lifecycle: str
    """`on-demand` or `spot`."""
    launch_time: datetime
    region: str
    account: str
    zone_name: ZoneName
    zone_id: ZoneId
    vpc_id: str
    subnet_id: str
    subnet_cidr: str
    private_ip: str | None
    mac: str | None
    security_groups: tuple[str, ...]
    user_data: str
    """The decoded user-data, empty when there is none."""
    profile_arn: str | None
    role_name: str | None
    metadata: MetadataOptions
    vpc_cidrs: tuple[str, ...] = ()
    """The VPC's IPv4 CIDR blocks when the instance was launched."""
    group: str | None = None
    """The instance's Auto Scaling group, while it belongs to one."""
    lifecycle_state: str | None = None
    """The Auto Scaling lifecycle state, such as Pending:Wait, InService or Terminating:Wait."""
    health: str | None = None
    tags: Mapping[str, str] = field(default_factory=dict)
    termination_time: str | None = None
    """When EC2 will terminate this interrupted Spot Instance, in UTC."""

    @property
    def running(self) -> bool:
        return self.state == "running"

    @property
    def target_lifecycle_state(self) -> str | None:
        """The lifecycle state that the instance is moving to, as its metadata reports it.

        The path is autoscaling/target-lifecycle-state. Source: EC2 Auto Scaling User Guide, "Retrieve the
        target lifecycle state through instance metadata". The item is absent until AWS first writes it, and
        AWS does not document how soon after launch that happens.
        """
        if self.lifecycle_state is None or self.lifecycle_state in {"Pending", "Warmed:Pending"}:
            return None
        if self.lifecycle_state.startswith("Warmed:"):
            return "Warmed:Terminated" if "Terminat" in self.lifecycle_state else "Warmed:Stopped"
        if self.lifecycle_state.startswith(("Pending", "InService")):
            return "InService"
        if self.lifecycle_state.startswith("Terminat"):
            return "Terminated"
        return self.lifecycle_state

    def to_json(self) -> dict[str, Any]:
        """Return the instance as a JSON object, without the user data, which can be long."""
        document = asdict(self)
        del document["user_data"]
        document["launch_time"] = self.launch_time.isoformat()
        return document
