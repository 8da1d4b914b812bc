"""The instance capacity that the settings require."""

from __future__ import annotations

from dataclasses import dataclass

from quorate.contract.zone_types import ZoneId
from quorate.settings.schema.cluster import Egress, Settings


@dataclass(frozen=True, slots=True)
class NodeDemand:
    """The initial (`first`) and maximum (`most`) number of instances of the `types` set by `key`."""

    key: str
    types: tuple[str, ...]
    zones: tuple[ZoneId, ...]
    first: int
    most: int
    spot: bool = False


def node_demands(settings: Settings) -> list[NodeDemand]:
    """Return the managers' demand, followed by each pool's."""
    count = sum(settings.spread)
    key = "managerInstanceTypes" if settings.manager_instance_types else "managerInstanceType"
    zones = tuple(zone for zone, count in zip(settings.zones, settings.spread, strict=True) if count)
    return [
        # A replacement manager starts before the old one terminates.
        NodeDemand(key, settings.manager_types, zones, count, count + 1),
        *(
            NodeDemand(
                f"workers[{position}].instanceTypes",
                pool.instance_types,
                settings.zones_of(pool),
                pool.first_desired,
                pool.max,
                pool.spot,
            )
            for position, pool in enumerate(settings.workers)
        ),
    ]


def nat_zones(settings: Settings) -> tuple[ZoneId, ...]:
    """Return the zones that get a NAT gateway and an Elastic IP."""
    if settings.network is not None or settings.egress in (Egress.ENDPOINTS, Egress.PUBLIC):
        return ()
    return (min(settings.zones),) if settings.egress is Egress.SINGLE else settings.zones
