"""Estimate a layout's monthly cost: managers, disks, egress and ingress.

Workers, traffic and tax are excluded because they do not depend on the layout.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

from quorate.layout.bounds import MAX_ZONES, Spread, as_spread
from quorate.layout.errors import LayoutError
from quorate.layout.goals import Goal, meets
from quorate.layout.spreads import even_spread

PER_ZONE, SINGLE, ENDPOINTS = "per-zone", "single", "endpoints"
EGRESS = (PER_ZONE, SINGLE, ENDPOINTS)
"""The values of the config key `egress`."""
INGRESS = {"none": (0, 0), "internet": (1, 0), "vpc": (0, 1), "both": (1, 1)}
"""The number of internet-facing and internal load balancers for each ingress source."""


class Prices(NamedTuple):
    """List prices on `date` in `region`: disks by GiB and month, everything else by the hour."""

    date: str
    region: str
    currency: str
    hours: float
    instances: Mapping[str, float]
    disk_gib: float
    nat_gateway: float
    interface_endpoint: float
    load_balancer: float = 0.0
    public_address: float = 0.0


LIST_PRICES = Prices(
    date="2026-06-17",
    region="us-east-1",
    currency="USD",
    hours=730,
    instances={
        "t3.micro": 0.0104,
        "t3.small": 0.0208,
        "t3.medium": 0.0416,
        "t3.large": 0.0832,
        "t3a.small": 0.0188,
        "t3a.medium": 0.0376,
        "t4g.small": 0.0168,
        "t4g.medium": 0.0336,
        "m5.large": 0.096,
        "m6i.large": 0.096,
        "m6g.large": 0.077,
        "m7g.large": 0.0816,
        "c6i.large": 0.085,
        "c6g.large": 0.068,
    },
    disk_gib=0.08,
    nat_gateway=0.045,
    interface_endpoint=0.01,
    load_balancer=0.0225,
    public_address=0.005,
)
"""Linux on demand and gp3: https://aws.amazon.com/ec2/pricing/on-demand/, /ebs/pricing/, /vpc/pricing/
and /elasticloadbalancing/pricing/. A load balancer's capacity units are traffic, and not counted."""

KMS_KEY_USD_PER_MONTH = 1.0
"""A customer managed key before its first rotation: https://aws.amazon.com/kms/pricing/."""

SIZES = {
    "t3.micro": (2, 1),
    "t3.small": (2, 2),
    "t3.medium": (2, 4),
    "t3.large": (2, 8),
    "t3a.small": (2, 2),
    "t3a.medium": (2, 4),
    "m5.large": (2, 8),
    "m6i.large": (2, 8),
    "c6i.large": (2, 4),
}
"""vCPUs and GiB of the x86 types among them: https://docs.aws.amazon.com/ec2/latest/instancetypes/."""


class Bill(NamedTuple):
    """The billable resources: instance type, disk in GiB, egress, interface endpoints and ingress."""

    instance_type: str = "t3.small"
    disk_gib: int = 30
    egress: str = PER_ZONE
    endpoints: int = 4
    """The default endpoints: Auto Scaling, EC2, SSM and Session Manager."""
    ingress: str = "none"

    @property
    def ways(self) -> str:
        """A description of the egress and ingress modes."""
        return f"egress {self.egress}" + (f", ingress {self.ingress}" if self.ingress != "none" else "")


USUAL = Bill()


def monthly(spread: Spread, bill: Bill = USUAL, prices: Prices = LIST_PRICES) -> float:
    """Return the monthly cost of `spread` in the table's currency, including egress for empty zones."""
    checked = as_spread(spread)
    if bill.instance_type not in prices.instances:
        raise LayoutError(
            f"instance type {bill.instance_type!r} is not in the price table of {prices.date}: use one of "
            f"{', '.join(sorted(prices.instances))}, or give a table that has it"
        )
    if bill.egress not in EGRESS:
        raise LayoutError(f"egress {bill.egress!r} is unknown: use one of {', '.join(EGRESS)}")
    if bill.ingress not in INGRESS:
        raise LayoutError(f"ingress {bill.ingress!r} is unknown: use one of {', '.join(INGRESS)}")
    public, internal = INGRESS[bill.ingress]
    # The steward then calls Elastic Load Balancing as well.
    endpoints = bill.endpoints + bool(public or internal)
    manager = prices.instances[bill.instance_type] * prices.hours + prices.disk_gib * bill.disk_gib
    zones = len(checked)
    gateway = prices.nat_gateway + prices.public_address
    ways_out = {
        PER_ZONE: zones * gateway,
        SINGLE: gateway,
        ENDPOINTS: zones * endpoints * prices.interface_endpoint,
    }
    way_in = (public + internal) * prices.load_balancer + public * zones * prices.public_address
    return sum(checked) * manager + (ways_out[bill.egress] + way_in) * prices.hours


def cheapest(goal: Goal, bill: Bill = USUAL, prices: Prices = LIST_PRICES) -> Spread:
    """Return the cheapest spread with an odd total that meets `goal`. Ties go to fewer zones."""
    found = [_fewest(zones, goal) for zones in range(1, MAX_ZONES + 1)]
    return min((spread for spread in found if spread), key=lambda spread: monthly(spread, bill, prices))


def _fewest(zones: int, goal: Goal) -> Spread | None:
    """Return the even spread of the fewest managers over `zones` that meets `goal`, or None."""
    # If any manager count meets the goal over these zones, one up to 4 x zones + 1 does.
    counts = (count for count in range(1, 4 * zones + 2, 2) if count >= zones)
    return next(
        (even_spread(count, zones) for count in counts if meets(even_spread(count, zones), goal)), None
    )
