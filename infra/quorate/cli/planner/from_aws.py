"""Takes the zones of `plan --from-aws` from the account: those that offer the managers' instance type."""

from __future__ import annotations

import argparse
import re

from quorate.cli.planner import arguments, tables
from quorate.cli.planner.packages import enable
from quorate.errors import Failed, UsageError
from quorate.layout.cost import LIST_PRICES

REGION = re.compile(r"[a-z]{2,4}(-[a-z]{1,16}){1,2}-[0-9]{1,2}")


def name_zones(asked: argparse.Namespace, most_managers: int) -> list[str]:
    """Sets `asked.zone` to zone ids of the account; returns advice on what was left out or assumed.

    Zones that the call names are checked instead. Raises Failed where the account lacks what is asked for,
    and Unknown where AWS does not answer.
    """
    if asked.region is not None and not REGION.fullmatch(asked.region):
        raise UsageError(
            f"invalid --region {arguments.shortened(asked.region)}: expected a name such as eu-central-1"
        )
    enable("boto3", "--from-aws")
    from quorate.operations.offered_zones import offered_zones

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
            advice.append(f"left out, as {asked.instance_type} is not offered there: {', '.join(lacking)}")
        timed = tables.timed_zones(asked.rtt) if asked.rtt else usable
        if untimed := [zone for zone in usable if zone not in timed]:
            advice.append(f"left out, as {asked.rtt} has no round trips for them: {', '.join(untimed)}")
            offers += f", and {asked.rtt} has no round trips for {', '.join(untimed)}"
        usable = [zone for zone in usable if zone in timed]
        if len(usable) < (asked.zones or 1):
            raise Failed(f"{offers}: {asked.zones or 1} or more are needed. Try another --instance-type")
        # Every zone of a network is paid for, and more zones than managers survive nothing more.
        asked.zone = usable[: asked.zones or most_managers]
    if not asked.prices and found.region != LIST_PRICES.region:
        advice.append(f"prices are those of {LIST_PRICES.region}: give --prices FILE for {found.region}")
    names = ", ".join(text.partition("=")[0].strip() for text in asked.zone)
    return [f"the zones of {found.region} are, in the order of a layout: {names}", *advice]
