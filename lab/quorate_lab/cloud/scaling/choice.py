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
    """A subnet of a group, with its zone's name and id."""

    subnet_id: str
    zone_name: ZoneName
    zone_id: ZoneId


@dataclass(frozen=True)
class Candidate:
    """An instance that a scale-in may terminate.

    `launched` orders by age, `version` is that of its template.
    """

    instance_id: str
    zone_name: ZoneName
    launched: int
    version: int
    protected: bool = False


@dataclass(frozen=True)
class Purchase:
    """The purchase option of a new instance. Without an `instance_type` the launch template's holds."""

    instance_type: str | None = None
    spot: bool = False
    template: Mapping[str, str] | None = None


def choose_subnet(
    subnets: Sequence[GroupSubnet], zones_in_use: Sequence[ZoneName], closed: Collection[ZoneId]
) -> GroupSubnet | None:
    """Returns the subnet whose zone has the fewest of the group's instances, None when every zone is closed.

    Source: "Distribute instances across Availability Zones": where a zone fails, another one takes its
    instances.
    """
    filled = Counter(zones_in_use)
    free = [p for p in subnets if p.zone_id not in closed]
    return min(free, key=lambda p: filled[p.zone_name], default=None)


def choose_terminations(
    candidates: Sequence[Candidate], count: int, policies: Sequence[str]
) -> tuple[str, ...]:
    """Returns the ids of the instances that a scale-in by `count` terminates, never protected ones.

    Source: "Termination policies for Amazon EC2 Auto Scaling": first the zone with most instances, there by
    the first policy. The default is the oldest launch template, then the oldest instance.
    """
    left = list(candidates)
    gone: list[str] = []
    while len(gone) < count:
        filled = Counter(c.zone_name for c in left)
        free = [c for c in left if not c.protected]
        if not free:
            break
        most = max(filled[c.zone_name] for c in free)
        chosen = min((c for c in free if filled[c.zone_name] == most), key=_order(policies))
        left.remove(chosen)
        gone.append(chosen.instance_id)
    return tuple(gone)


def _order(policies: Sequence[str]) -> Any:
    match policies[0] if policies else "Default":
        case "NewestInstance":
            return lambda c: -c.launched
        case "OldestInstance" | "ClosestToNextInstanceHour":
            return lambda c: c.launched
        case _:
            return lambda c: (c.version, c.launched)


def choose_purchase(policy: Mapping[str, Any] | None, on_demand: int, spot: int) -> Purchase:
    """Returns the purchase option of a group's next instance, by how many it has on demand and as spot.

    Source: "Auto Scaling groups with multiple instance types and purchase options": the base capacity is on
    demand, and above it the percentage. An instance on demand takes the first override, a spot instance each
    in turn.
    """
    if not policy:
        return Purchase()
    distribution = policy.get("InstancesDistribution") or {}
    base = int(distribution.get("OnDemandBaseCapacity") or 0)
    share = distribution.get("OnDemandPercentageAboveBaseCapacity")
    percentage = 100 if share is None else int(share)
    total = on_demand + spot + 1
    wanted = min(total, base) + ceil(max(0, total - base) * percentage / 100)
    as_spot = on_demand >= wanted
    overrides = (policy.get("LaunchTemplate") or {}).get("Overrides") or [{}]
    override = overrides[spot % len(overrides)] if as_spot else overrides[0]
    return Purchase(override.get("InstanceType"), as_spot, override.get("LaunchTemplateSpecification"))
