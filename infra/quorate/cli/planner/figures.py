"""Compute a layout's cost and, on request, its latency, durability and mean time to quorum loss."""

from __future__ import annotations

import argparse
from collections.abc import Mapping

from quorate.cli.command import Parser
from quorate.cli.planner.inputs import arguments
from quorate.errors import UsageError
from quorate.layout.bounds import Spread
from quorate.layout.checks import Check
from quorate.layout.cost import EGRESS, INGRESS, LIST_PRICES, USUAL, Bill, Prices, monthly
from quorate.layout.durability import durability, loss_probability
from quorate.layout.probability import NODE_OUTAGE

TYPE_CHECKING = False
if TYPE_CHECKING:
    from quorate.layout.latency import LeaderLatency, Matrix
    from quorate.layout.lifetime import Rates

RATES = ("node_mtbf", "node_mttr", "zone_mtbf", "zone_mttr")
HOURS_A_YEAR = 8766.0


class Terms:
    """The inputs to the calculations. `rates`, `round_trips` and `losses` are optional.

    `losses` has the probabilities of permanently losing a zone and an individual node.
    """

    def __init__(
        self,
        bill: Bill,
        prices: Prices,
        rates: Rates | None,
        round_trips: Matrix | None,
        losses: tuple[float, float] | None,
    ) -> None:
        self.bill = bill
        self.prices = prices
        self.rates = rates
        self.round_trips = round_trips
        self.losses = losses


class Figures:
    """The metrics of one layout. `lifetime` is in hours and `latencies` are in milliseconds.

    `lifetime` is None without rates, and where the layout has too many states to compute it.
    """

    def __init__(
        self,
        cost: float,
        terms: Terms,
        lifetime: float | None,
        latencies: tuple[LeaderLatency, ...] | None,
        loss: float | None,
    ) -> None:
        self.cost = cost
        self.terms = terms
        self.lifetime = lifetime
        self.latencies = latencies
        self.loss = loss

    def to_json(self, layout: Spread, zones: tuple[str, ...]) -> dict[str, object]:
        bill = self.terms.bill
        prices = self.terms.prices
        document: dict[str, object] = {
            "durability": durability(layout).to_json()
            | ({} if self.loss is None else {"loss_probability": self.loss}),
            "monthly_cost": {
                "amount": round(self.cost, 2),
                "currency": prices.currency,
                "prices_of": prices.date,
                "region": prices.region,
                "instance_type": bill.instance_type,
                "egress": bill.egress,
                "ingress": bill.ingress,
            },
        }
        if self.terms.rates is not None:
            document["mean_hours_to_quorum_loss"] = self.lifetime
        if self.latencies is not None:
            document["commit_latency_ms"] = [
                {
                    "leader_zone": zones[latency.zone],
                    "whole": latency.whole,
                    "zone_lost": dict(zip(zones, latency.without, strict=True)),
                }
                for latency in self.latencies
            ]
        return document


def add_tables(parser: Parser) -> None:
    """Add the cost and latency options."""
    parser.add_argument(
        "--instance-type",
        default=USUAL.instance_type,
        metavar="TYPE",
        help="Manager instance type, for the cost (default: %(default)s)",
    )
    parser.add_argument(
        "--egress",
        choices=EGRESS,
        default=USUAL.egress,
        metavar="KIND",
        help=f"Egress mode, for the cost: {', '.join(EGRESS)} (default: %(default)s)",
    )
    parser.add_argument(
        "--ingress",
        choices=INGRESS,
        default=USUAL.ingress,
        metavar="FROM",
        help=f"Load balancers, for the cost: {', '.join(INGRESS)} (default: %(default)s)",
    )
    parser.add_argument(
        "--prices", metavar="FILE", help=f"JSON price table (default: list prices of {LIST_PRICES.date})"
    )
    parser.add_argument(
        "--rtt",
        metavar="FILE",
        help="JSON matrix of round-trip times between zones in ms; adds commit latency",
    )


def add_options(parser: Parser) -> None:
    """Add the cost, latency, durability and failure rate options."""
    add_tables(parser)
    for which in ("zone", "node"):
        parser.add_argument(
            f"--{which}-loss",
            type=arguments.probability,
            metavar="P",
            help=f"Probability of permanent {which} loss; adds the risk of losing a committed write",
        )
    for rate in RATES:
        which, _, kind = rate.partition("_")
        subject = "between failures" if kind == "mtbf" else "to recovery"
        parser.add_argument(
            f"--{which}-{kind}",
            type=arguments.hours,
            metavar="H",
            help=f"Mean hours {subject} of one {which}; all four add the mean time to quorum loss",
        )


def terms(asked: argparse.Namespace, zones: tuple[str, ...], given: Rates | None) -> Terms:
    """Build the calculation inputs from the arguments. Raise UsageError if they are inconsistent."""

    bill = Bill(instance_type=asked.instance_type, egress=asked.egress, ingress=asked.ingress)
    prices = LIST_PRICES
    round_trips = None
    if asked.prices or asked.rtt:
        from quorate.cli.planner.inputs import tables

        if asked.prices:
            prices = tables.read_prices(asked.prices, [bill.instance_type], bill.price_fields)
        round_trips = tables.read_round_trips(asked.rtt, zones) if asked.rtt else None
    monthly((1,), bill, prices)  # Reject an unpriced instance type before printing anything.
    losses = None
    if asked.zone_loss is not None or asked.node_loss is not None:
        losses = (asked.zone_loss or 0.0, asked.node_loss or 0.0)
    return Terms(bill, prices, given, round_trips, losses)


def rates(asked: argparse.Namespace) -> Rates | None:
    """Return the failure and repair rates, or None if unset. Raise UsageError if only some are set."""
    given: Mapping[str, float | None] = {name: getattr(asked, name) for name in RATES}
    if all(value is None for value in given.values()):
        return None
    missing = [f"--{name.replace('_', '-')}" for name, value in given.items() if value is None]
    if missing:
        raise UsageError(
            f"the mean time to quorum loss needs all four rates: {', '.join(missing)} is missing"
        )
    from quorate.layout.lifetime import Rates

    return Rates(**{name: float(value or 0) for name, value in given.items()})


def set_outages(asked: argparse.Namespace) -> Rates | None:
    """Fill in missing outage probabilities from the rates, if given, or from the defaults."""
    found = rates(asked)
    if found is None:
        asked.node_outage = NODE_OUTAGE if asked.node_outage is None else asked.node_outage
        return None
    for which, share in (("node", found.node_outage), ("zone", found.zone_outage)):
        name = f"{which}_outage"
        if getattr(asked, name) is not None:
            raise UsageError(
                f"--{which}-outage conflicts with --{which}-mtbf and --{which}-mttr, which determine it: "
                "omit it"
            )
        setattr(asked, name, share)
    for zone in asked.zone or ():
        if "=" in zone:
            raise UsageError(
                f"--zone {arguments.shortened(zone)} conflicts with --zone-mtbf and --zone-mttr, which "
                "apply to all zones: omit the probability"
            )
    return found


def compute(found: Check, given: Terms) -> Figures:
    """Compute the figures of one layout."""
    lifetime = latencies = None
    if given.rates is not None:
        from quorate.layout.lifetime import MAX_STATES, mean_time_to_quorum_loss, state_count

        if state_count(found.layout) <= MAX_STATES:
            lifetime = mean_time_to_quorum_loss(found.layout, given.rates)
    if given.round_trips is not None:
        from quorate.layout.latency import commit_latency

        latencies = commit_latency(found.layout, given.round_trips)
    loss = None
    if given.losses is not None:
        zone, node = given.losses
        loss = loss_probability(found.layout, [zone] * len(found.layout), node)
    return Figures(monthly(found.layout, given.bill, given.prices), given, lifetime, latencies, loss)


def years(hours: float | None) -> str:
    """Format a duration in years or hours, or as "too large" if it was not computed."""
    if hours is None:
        return "too large"
    return f"{hours / HOURS_A_YEAR:,.3g} years" if hours >= HOURS_A_YEAR else f"{hours:,.3g} hours"
