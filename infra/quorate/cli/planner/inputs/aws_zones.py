"""Look up the zones that offer the manager instance type, for `plan --from-aws`."""

from __future__ import annotations

import argparse
import re

from quorate.cli.planner.inputs import arguments, tables
from quorate.cli.planner.packages import require_package
from quorate.errors import Failed, UsageError
from quorate.layout.cost import LIST_PRICES

REGION = re.compile(r"[a-z]{2,4}(-[a-z]{1,16}){1,2}-[0-9]{1,2}")


def name_zones(asked: argparse.Namespace, most_managers: int) -> list[str]:
    """Set `asked.zone` to the account's zone IDs and return notes on exclusions and assumptions.

    Zones passed explicitly are validated instead. Raise Failed if the requested zones are unavailable, and
    Unknown if AWS does not respond.
    """
    if asked.region is not None and not REGION.fullmatch(asked.region):
        raise UsageError(
            f"invalid --region {arguments.shortened(asked.region)}: expected a name such as eu-central-1"
        )
    require_package("boto3", "--from-aws")
    from quorate.client.offered_zones import offered_zones

    found = offered_zones(asked.region, asked.instance_type)
    asked.region, usable = found.region, list(found.offering)
    offers = f"{found.region} offers {asked.instance_type} in {', '.join(usable) or 'no zone'}"
    advice = []
    if asked.zone:
        for name in (text.partition("=")[0].strip() for text in asked.zone):
            if name not in usable:
                raise Failed(f"--zone {arguments.shortened(name)}: {offers}. Name zones by these ids")
    else:
        if lacking := [zone for zone in found.available if zone not in usable]:
            zones = ", ".join(lacking)
            advice.append(f"excluded because {asked.instance_type} is not offered there: {zones}")
        timed = tables.timed_zones(asked.rtt) if asked.rtt else usable
        if untimed := [zone for zone in usable if zone not in timed]:
            advice.append(f"excluded because {asked.rtt} has no round trips for them: {', '.join(untimed)}")
            offers += f", and {asked.rtt} has no round trips for {', '.join(untimed)}"
        usable = [zone for zone in usable if zone in timed]
        if len(usable) < (asked.zones or 1):
            raise Failed(f"{offers}: {asked.zones or 1} or more are needed. Try another --instance-type")
        # Each zone adds cost, and having more zones than managers adds no fault tolerance.
        asked.zone = usable[: asked.zones or most_managers]
    if not asked.prices and found.region != LIST_PRICES.region:
        advice.append(f"prices are for {LIST_PRICES.region}: pass --prices FILE for {found.region}")
    names = ", ".join(text.partition("=")[0].strip() for text in asked.zone)
    return [f"zones of {found.region}, in layout order: {names}", *advice]
