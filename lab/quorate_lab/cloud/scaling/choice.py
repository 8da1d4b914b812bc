"""Choose the subnet and type of a new instance, and the instance that a scale-in terminates.

Pure functions.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from math import ceil
from typing import Any

from quorate.contract.zone_types import ZoneId, ZoneName


@dataclass(frozen=True)
class GroupSubnet:
    """A subnet of an Auto Scaling group, with its zone's name and ID."""

    subnet_id: str
    zone_name: ZoneName
    zone_id: ZoneId


@dataclass(frozen=True)
class Candidate:
    """An instance that a scale-in may terminate.

    `launched` is its position in launch order, and `version` is its launch template version.
    """

    instance_id: str
    zone_name: ZoneName
    launched: int
    version: int
    protected: bool = False


@dataclass(frozen=True)
class Purchase:
    """Whether a new instance is Spot or On-Demand, and its type if that overrides the launch template's."""

    instance_type: str | None = None
    spot: bool = False
    template: Mapping[str, str] | None = None


def choose_subnet(
    subnets: Sequence[GroupSubnet], zones_in_use: Sequence[ZoneName], closed: Collection[ZoneId]
) -> GroupSubnet | None:
    """Return the launch subnet: in the available zone with the fewest instances, or None if there is none.

    Source: "Distribute instances across Availability Zones". When a zone fails, its instances launch in
    another.
    """
    per_zone = Counter(zones_in_use)
    available = [p for p in subnets if p.zone_id not in closed]
    return min(available, key=lambda p: per_zone[p.zone_name], default=None)


def choose_terminations(
    candidates: Sequence[Candidate], count: int, policies: Sequence[str]
) -> tuple[str, ...]:
    """Return the IDs of up to `count` unprotected instances to terminate on scale-in.

    Source: "Termination policies for Amazon EC2 Auto Scaling". Pick the zone with the most instances, then
    apply the first policy. The default policy picks the oldest launch template, then the oldest instance.
    """
    remaining = list(candidates)
    selected: list[str] = []
    while len(selected) < count:
        per_zone = Counter(c.zone_name for c in remaining)
        unprotected = [c for c in remaining if not c.protected]
        if not unprotected:
            break
        largest = max(per_zone[c.zone_name] for c in unprotected)
        chosen = min((c for c in unprotected if per_zone[c.zone_name] == largest), key=_order(policies))
        remaining.remove(chosen)
        selected.append(chosen.instance_id)
    return tuple(selected)


def _order(policies: Sequence[str]) -> Any:
    match policies[0] if policies else "Default":
        case "NewestInstance":
            return lambda c: -c.launched
        case "OldestInstance" | "ClosestToNextInstanceHour":
            return lambda c: c.launched
        case _:
            return lambda c: (c.version, c.launched)


def choose_purchase(policy: Mapping[str, Any] | None, on_demand: int, spot: int) -> Purchase:
    """Choose Spot or On-Demand, and the type, for an Auto Scaling group's next instance.

    Source: "Auto Scaling groups with multiple instance types and purchase options". The base capacity is
    On-Demand, and the percentage applies above it. On-Demand Instances use the first override, and Spot
    Instances rotate through all of them.
    """
    if not policy:
        return Purchase()
    distribution = policy.get("InstancesDistribution") or {}
    base = int(distribution.get("OnDemandBaseCapacity") or 0)
    share = distribution.get("OnDemandPercentageAboveBaseCapacity")
    percentage = 100 if share is None else int(share)
    total = on_demand + spot + 1
    on_demand_target = min(total, base) + ceil(max(0, total - base) * percentage / 100)
    as_spot = on_demand >= on_demand_target
    overrides = (policy.get("LaunchTemplate") or {}).get("Overrides") or [{}]
    override = overrides[spot % len(overrides)] if as_spot else overrides[0]
    return Purchase(override.get("InstanceType"), as_spot, override.get("LaunchTemplateSpecification"))
