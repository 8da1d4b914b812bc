"""Choose the availability zones of a new project."""

from __future__ import annotations

import re
from dataclasses import replace
from itertools import product

from quorate.client.aws.errors import is_denied_by_organization
from quorate.client.offered_zones import offered_zones
from quorate.errors import Failed, Unknown, UsageError
from quorate.project.init.blueprint import Size
from quorate.settings.preflight.check_zones import WITHOUT_NAT

ZONE_ID = re.compile(r"[a-z][a-z0-9-]{1,20}[0-9]-az[0-9]{1,2}")


def parse_zones(text: str, size: Size) -> tuple[str, ...]:
    """Parse the value of --zones without calling AWS."""
    zones = tuple(text.replace(",", " ").split())
    for zone in zones:
        if not ZONE_ID.fullmatch(zone):
            raise UsageError(
                f"invalid zone {zone!r:.60}: expected a zone ID such as use1-az1, because zone names differ "
                "between accounts. Omit --zones to look the IDs up"
            )
    if len(set(zones)) != len(zones) or len(zones) < size.zone_count:
        raise UsageError(
            f"invalid --zones {text!r:.120}: a {size.name} cluster needs {size.zone_count} or more zone IDs, "
            "each listed once"
        )
    if len({zone.rpartition("-")[0] for zone in zones}) > 1:
        raise UsageError(f"invalid --zones {text!r:.120}: all zones must be in one region")
    return zones


def check_region(zone: str, region: str) -> None:
    """Raise UsageError for a zone ID of another region. IDs abbreviate the region, as in apse2-az1."""
    parts = re.fullmatch(r"([a-z]{2})-(north|south|central)?(east|west)?-([0-9]+)", region)
    if parts is None:
        return  # The preflight checks regions with other names, such as us-gov-west-1.
    area, first, second, number = parts.groups("")
    prefix = f"{area}{first[:1]}{second[:1]}{number}-"
    if not zone.startswith(prefix):
        raise UsageError(
            f"zone {zone} is not in {region}, whose zone IDs start with {prefix!r}. "
            "Change --region, or omit --zones to look the IDs up"
        )


def look_up_zones(region: str, size: Size) -> tuple[tuple[str, ...], Size]:
    """Return zones that offer the instance types, and `size` without the types that one of them lacks.

    Raises Failed if the region has too few such zones or is denied, and Unknown if EC2 does not respond.
    """
    groups = [types for types in (size.manager_types, size.worker_types) if types]
    try:
        offering = {name: set(offered_zones(region, name).offering) for types in groups for name in types}
    except Unknown as error:
        if is_denied_by_organization(error):
            raise Failed(*error.args) from error
        raise Unknown(f"{error}. To work offline, pass zone IDs with --zones") from error

    for choice in product(*groups):
        usable = set.intersection(*(offering[name] for name in choice)) - WITHOUT_NAT.keys()
        if len(usable) >= size.zone_count:
            zones = tuple(sorted(usable)[: size.zone_count])
            offered = {name for name, where in offering.items() if where.issuperset(zones)}
            return zones, replace(
                size,
                manager_types=tuple(name for name in size.manager_types if name in offered),
                worker_types=tuple(name for name in size.worker_types if name in offered),
            )
    found = "; ".join(
        f"{name} in {', '.join(sorted(where)) or 'no zone'}" for name, where in offering.items()
    )
    raise Failed(
        f"a {size.name} cluster needs its instance types in {size.zone_count} or more zones, but {region} "
        f"offers {found}. Choose another --region, or pass --zones and edit the types in the stack file"
    )
