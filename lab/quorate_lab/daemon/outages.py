"""The lab daemon's handlers for the outage commands, `quorate lab zone` and `quorate lab host`.

In a power outage, the zone's hosts are off, and launches and EC2 calls that name its instances or volumes
fail. So does DescribeInstances without instance IDs. In a partition, the hosts keep running but no packets
cross the zone boundary. A lossy zone loses a share of its packets. Calls are idempotent, and `changed` in the
response reports any effect.
"""

from __future__ import annotations

import threading
from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from quorate.contract.zone_types import ZoneId
from quorate.errors import Failed, Refused
from quorate_lab.cloud.faults import Fault
from quorate_lab.hosts.inventory import Inventory
from quorate_lab.hosts.requirements import describe_missing
from quorate_lab.hosts.states import Outages

if TYPE_CHECKING:
    from quorate_lab.cloud import Cloud
    from quorate_lab.daemon.control_socket import Route

ZONE_LOST = Fault(
    "error",
    action="ec2:*",
    code="Unavailable",
    message="The server is overloaded and can't handle the request.",
    status=503,
)
"""EC2's error for resources in a failed zone (EC2 API Reference, "Error codes", server errors)."""


def disrupt_ec2(cloud: Cloud, zone: ZoneId) -> list[int]:
    """Make EC2 calls about a zone fail, as AWS documents for an outage. Return the injected faults' IDs."""
    faults = [
        replace(ZONE_LOST, containing=instance.id)
        for instance in cloud.instances()
        if instance.zone_id == zone and instance.private_ip is not None
    ]
    faults.append(replace(ZONE_LOST, action="ec2:DescribeInstances", unless="InstanceId.1="))
    for volume in cloud.volumes_in(zone):
        faults.append(replace(ZONE_LOST, containing=f"&VolumeId={volume}"))
        faults.append(replace(ZONE_LOST, action="ec2:DescribeVolumes*", containing=f"&VolumeId.1={volume}"))
    names = {instance.zone_name for instance in cloud.instances() if instance.zone_id == zone}
    for parameter in (f"AvailabilityZoneId={zone}", *(f"AvailabilityZone={name}" for name in names)):
        faults.append(replace(ZONE_LOST, action="ec2:CreateVolume", containing=parameter))
    return [cloud.faults.add(fault) for fault in faults]


class OutageController:
    """Starts and ends simulated zone and host outages, one at a time."""

    def __init__(self, cloud: Cloud, inventory: Inventory, update_filters: Callable[[], None]) -> None:
        self._cloud = cloud
        self._inventory = inventory
        self._update_filters = update_filters
        self._lock = threading.Lock()
        self._faults: dict[str, list[int]] = {}

    def routes(self) -> dict[tuple[str, str], Route]:
        return {
            ("POST", "/zone"): self._switch_zone,
            ("POST", "/host"): self._switch_host,
            ("POST", "/clock"): self._set_clock,
            ("POST", "/interruption"): self._interrupt,
        }

    @property
    def in_force(self) -> Outages:
        return self._inventory.outages

    def _switch_zone(self, request: Mapping[str, Any]) -> Mapping[str, Any]:
        zone = ZoneId(request["zone"])
        with self._lock:
            if request["action"] == "lossy":
                return {"changed": self._make_zone_lossy(zone, int(request["percent"]))}
            act = {"down": self._power_off_zone, "cut": self._cut_off_zone, "up": self._restore_zone}[
                request["action"]
            ]
            return {"changed": act(zone)}

    def _power_off_zone(self, zone: ZoneId) -> bool:
        before = self.in_force
        if zone in before.unpowered:
            return False
        self._cloud.close_zone(zone)
        self._faults[zone] = disrupt_ec2(self._cloud, zone)
        self._inventory.change(
            replace(before, unpowered=before.unpowered | {zone}, cut_off=before.cut_off - {zone})
        )
        self._update_filters()
        return True

    def _cut_off_zone(self, zone: ZoneId) -> bool:
        before = self.in_force
        self._require_power(zone, "be partitioned")
        self._inventory.change(replace(before, cut_off=before.cut_off | {zone}))
        self._update_filters()
        return zone not in before.cut_off

    def _make_zone_lossy(self, zone: ZoneId, percent: int) -> bool:
        before = self.in_force
        self._require_power(zone, "lose packets")
        if missing := describe_missing({"nft": "nftables"}):
            raise Failed(f"packet loss needs {missing}")
        self._inventory.change(replace(before, lossy={**before.lossy, zone: percent}))
        self._update_filters()
        return before.lossy.get(zone) != percent

    def _require_power(self, zone: ZoneId, action: str) -> None:
        if zone in self.in_force.unpowered:
            raise Refused(
                f"zone {zone}",
                f"only a running zone can {action}",
                "this zone has no power",
                f"Bring it up first: zone up {zone}",
            )

    def _restore_zone(self, zone: ZoneId) -> bool:
        before = self.in_force
        self._cloud.open_zone(zone)
        for number in self._faults.pop(zone, ()):
            self._cloud.faults.remove(number)
        lossy = {other: percent for other, percent in before.lossy.items() if other != zone}
        after = Outages(before.unpowered - {zone}, before.cut_off - {zone}, before.switched_off, lossy)
        self._inventory.change(after)
        self._update_filters()
        return after != before

    def _switch_host(self, request: Mapping[str, Any]) -> Mapping[str, Any]:
        with self._lock:
            return {"changed": self._switch_power(request["instance_id"], request["action"])}

    def _set_clock(self, request: Mapping[str, Any]) -> Mapping[str, Any]:
        self._inventory.set_clock(request["instance_id"], float(request["seconds"]))
        return {"changed": True}

    def _interrupt(self, request: Mapping[str, Any]) -> Mapping[str, Any]:
        marked = request["form"] == "marked"
        seconds = float(request["seconds"])
        return {"changed": self._cloud.interrupt(request["instance_id"], marked=marked, seconds=seconds)}

    def _switch_power(self, instance_id: str, action: str) -> bool:
        before = self.in_force
        switched_off = before.switched_off & self._known()
        if action == "start":
            self._update_filters()
            self._inventory.change(replace(before, switched_off=switched_off - {instance_id}))
            return instance_id in switched_off
        if instance_id in switched_off or any(
            host.instance_id == instance_id and host.state == "off" for host in self._inventory.states()
        ):
            return False
        self._inventory.change(
            replace(before, switched_off=switched_off | {instance_id}), orderly=action == "stop"
        )
        return True

    def _known(self) -> frozenset[str]:
        """Return the IDs of the instances that still have a lab host, to forget outages of deleted ones."""
        return frozenset(host.instance_id for host in self._inventory.states())

    def to_json(self) -> dict[str, list[str]]:
        """Return the zone and instance IDs of the current outages, for `quorate lab status`."""
        outages = self.in_force
        return {
            "unpowered": sorted(outages.unpowered),
            "cut_off": sorted(outages.cut_off),
            "switched_off": sorted(outages.switched_off & self._known()),
        }
