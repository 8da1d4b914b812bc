"""The list prices, and the monthly charges for nodes, egress and ingress.

The planner adds up those of a layout's managers. `settings.cost` adds up those of a whole cluster.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

from quorate.layout.bounds import MAX_ZONES, Spread, as_spread
from quorate.layout.cluster_rules import Egress
from quorate.layout.errors import LayoutError
from quorate.layout.goals import Goal, meets
from quorate.layout.spreads import even_spread

PER_ZONE = Egress.PER_ZONE.value
SINGLE = Egress.SINGLE.value
ENDPOINTS = Egress.ENDPOINTS.value
EGRESS = tuple(mode.value for mode in Egress)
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


_BURSTABLE = (
    ("micro", 2, 1),
    ("small", 2, 2),
    ("medium", 2, 4),
    ("large", 2, 8),
    ("xlarge", 4, 16),
    ("2xlarge", 8, 32),
)
_VCPUS = {"medium": 1, "large": 2, "xlarge": 4, "2xlarge": 8, "4xlarge": 16}
_SHAPES = {
    "t": _BURSTABLE,
    **{
        series: tuple((size, cpus, cpus * gib_per_cpu) for size, cpus in _VCPUS.items())
        for series, gib_per_cpu in (("c", 2), ("m", 4), ("r", 8))
    },
}
_HOURLY: dict[str, tuple[float | None, ...]] = {
    "t3": (0.0104, 0.0208, 0.0416, 0.0832, 0.1664, 0.3328),
    "t3a": (0.0094, 0.0188, 0.0376, 0.0752, 0.1504, 0.3008),
    "t4g": (0.0084, 0.0168, 0.0336, 0.0672, 0.1344, 0.2688),
    "m5": (None, 0.096, 0.192, 0.384, 0.768),
    "m6a": (None, 0.0864, 0.1728, 0.3456, 0.6912),
    "m6g": (0.0385, 0.077, 0.154, 0.308, 0.616),
    "m6i": (None, 0.096, 0.192, 0.384, 0.768),
    "m7a": (0.05796, 0.11592, 0.23184, 0.46368, 0.92736),
    "m7g": (0.0408, 0.0816, 0.1632, 0.3264, 0.6528),
    "m7i": (None, 0.1008, 0.2016, 0.4032, 0.8064),
    "m7i-flex": (None, 0.09576, 0.19152, 0.38304, 0.76608),
    "m8a": (0.06086, 0.12172, 0.24344, 0.48688, 0.97376),
    "m8g": (0.04488, 0.08976, 0.17952, 0.35904, 0.71808),
    "m8i": (None, 0.10584, 0.21168, 0.42336, 0.84672),
    "m8i-flex": (None, 0.10055, 0.2011, 0.4022, 0.8044),
    "m9g": (0.04892, 0.09784, 0.19568, 0.39136, 0.78272),
    "c5": (None, 0.085, 0.17, 0.34, 0.68),
    "c6a": (None, 0.0765, 0.153, 0.306, 0.612),
    "c6g": (0.034, 0.068, 0.136, 0.272, 0.544),
    "c6i": (None, 0.085, 0.17, 0.34, 0.68),
    "c7a": (0.05132, 0.10264, 0.20528, 0.41056, 0.82112),
    "c7g": (0.0363, 0.0725, 0.145, 0.29, 0.58),
    "c7i": (None, 0.08925, 0.1785, 0.357, 0.714),
    "c7i-flex": (None, 0.08479, 0.16958, 0.33915, 0.6783),
    "c8a": (0.05389, 0.10777, 0.21554, 0.43108, 0.86216),
    "c8g": (0.03988, 0.07976, 0.15952, 0.31904, 0.63808),
    "c8i": (None, 0.09371, 0.18742, 0.37484, 0.74968),
    "c8i-flex": (None, 0.08902, 0.17804, 0.35608, 0.71216),
    "c9g": (0.04347, 0.08694, 0.17388, 0.34776, 0.69552),
    "r5": (None, 0.126, 0.252, 0.504, 1.008),
    "r6a": (None, 0.1134, 0.2268, 0.4536, 0.9072),
    "r6g": (0.0504, 0.1008, 0.2016, 0.4032, 0.8064),
    "r6i": (None, 0.126, 0.252, 0.504, 1.008),
    "r7a": (0.07608, 0.15215, 0.3043, 0.6086, 1.2172),
    "r7g": (0.0536, 0.1071, 0.2142, 0.4284, 0.8568),
    "r7i": (None, 0.1323, 0.2646, 0.5292, 1.0584),
    "r8a": (0.07988, 0.15976, 0.31952, 0.63904, 1.27808),
    "r8g": (0.05891, 0.11782, 0.23564, 0.47128, 0.94256),
    "r8i": (None, 0.13892, 0.27784, 0.55568, 1.11136),
    "r8i-flex": (None, 0.13197, 0.26394, 0.52788, 1.05576),
}
"""Each family's prices in the order of its `_SHAPES`. None means that the size does not exist.

Source: AWS's price list as exported to pkg/providers/pricing in https://github.com/aws/karpenter-provider-aws.
The exports of 2026-06-15 and 2026-07-20 agree; c9g is only in the second.
"""


def _instance_types() -> tuple[dict[str, tuple[int, int]], dict[str, float]]:
    sizes = {}
    prices = {}
    for family, hourly in _HOURLY.items():
        for (size, cpus, gib), price in zip(_SHAPES[family[0]], hourly, strict=True):
            if price is not None:
                name = f"{family}.{size}"
                sizes[name] = (cpus, gib)
                prices[name] = price
    return sizes, prices


SIZES, _INSTANCE_PRICES = _instance_types()
"""`SIZES` has each type's vCPUs and GiB. A test compares them with moto's DescribeInstanceTypes data."""

LIST_PRICES = Prices(
    date="2026-06-17",
    region="us-east-1",
    currency="USD",
    hours=730,
    instances=_INSTANCE_PRICES,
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

EXCLUDED = "excludes workers, traffic, CPU credits, KMS, other AWS services and tax"


class Charge(NamedTuple):
    """One line of an estimate. `price` is for one unit and month, or None if the table lacks it."""

    name: str
    quantity: int
    price: float | None

    @property
    def monthly(self) -> float:
        return self.quantity * (self.price or 0)


def instance_charge(role: str, count: int, instance_type: str, prices: Prices = LIST_PRICES) -> Charge:
    hourly = prices.instances.get(instance_type)
    return Charge(f"{role} ({instance_type})", count, None if hourly is None else hourly * prices.hours)


def disk_charge(role: str, count: int, gib: int, kind: str = "gp3", prices: Prices = LIST_PRICES) -> Charge:
    price = gib * prices.disk_gib if kind == "gp3" else None
    return Charge(f"disks of {role} ({gib} GiB {kind})", count, price)


def node_cost(instance_type: str, disk_gib: int, prices: Prices = LIST_PRICES) -> float:
    """Return the monthly cost of one instance and its gp3 disk."""
    instance = instance_charge("nodes", 1, instance_type, prices)
    return instance.monthly + disk_charge("nodes", 1, disk_gib, prices=prices).monthly


def address_charge(count: int, prices: Prices = LIST_PRICES, name: str = "public IPv4 addresses") -> Charge:
    return Charge(name, count, prices.public_address * prices.hours)


def egress_charges(
    gateways: int, endpoints: int, public_nodes: int, prices: Prices = LIST_PRICES
) -> list[Charge]:
    """`endpoints` counts each interface endpoint once for each zone. Each NAT gateway has an address."""
    return [
        Charge("NAT gateways", gateways, prices.nat_gateway * prices.hours),
        Charge("VPC endpoints (in each zone)", endpoints, prices.interface_endpoint * prices.hours),
        address_charge(gateways + public_nodes, prices),
    ]


def ingress_charges(public: int, internal: int, zones: int, prices: Prices = LIST_PRICES) -> list[Charge]:
    """An internet-facing load balancer has an address in each zone."""
    return [
        Charge("load balancers", public + internal, prices.load_balancer * prices.hours),
        address_charge(public * zones, prices, "load balancer IPv4 addresses"),
    ]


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

    @property
    def price_fields(self) -> set[str]:
        """The fields of `Prices` that this bill uses, besides the instance price."""
        fields = {"interface_endpoint"} if self.egress == ENDPOINTS else {"public_address"}
        if self.egress in {PER_ZONE, SINGLE}:
            fields.add("nat_gateway")
        public, internal = INGRESS[self.ingress]
        if public or internal:
            fields.add("load_balancer")
        if public:
            fields.add("public_address")
        return fields | {"disk_gib"}


USUAL = Bill()


def monthly(spread: Spread, bill: Bill = USUAL, prices: Prices = LIST_PRICES) -> float:
    """Return the monthly cost of `spread` in the table's currency, including egress for empty zones."""
    checked = as_spread(spread)
    if bill.instance_type not in prices.instances:
        from difflib import get_close_matches  # noqa: PLC0415  keeps startup fast

        similar = get_close_matches(bill.instance_type.lower(), list(prices.instances), cutoff=0)
        raise LayoutError(
            f"instance type {bill.instance_type!r} is not in the price table of {prices.date}: use a type "
            f"such as {', '.join(similar)}, or give a table that has it"
        )
    if bill.egress not in EGRESS:
        raise LayoutError(f"egress {bill.egress!r} is unknown: use one of {', '.join(EGRESS)}")
    if bill.ingress not in INGRESS:
        raise LayoutError(f"ingress {bill.ingress!r} is unknown: use one of {', '.join(INGRESS)}")
    public, internal = INGRESS[bill.ingress]
    # The steward then calls Elastic Load Balancing as well.
    endpoints = bill.endpoints + bool(public or internal)
    zones = len(checked)
    managers = sum(checked)
    network = [
        *egress_charges(
            gateways={PER_ZONE: zones, SINGLE: 1}.get(bill.egress, 0),
            endpoints=zones * endpoints if bill.egress == ENDPOINTS else 0,
            public_nodes=managers if bill.egress == Egress.PUBLIC else 0,
            prices=prices,
        ),
        *ingress_charges(public, internal, zones, prices),
    ]
    nodes = managers * node_cost(bill.instance_type, bill.disk_gib, prices)
    return nodes + sum(charge.monthly for charge in network)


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
