"""`quorum-layout frontier`: compare layouts by cost, fault tolerance and latency."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from functools import partial

from quorate.cli import output
from quorate.cli.command import Parser
from quorate.cli.planner import figures, files
from quorate.cli.planner.inputs import arguments
from quorate.cli.planner.render import formatting, svg
from quorate.errors import UsageError
from quorate.layout.bounds import MAX_ZONES, text
from quorate.layout.cluster_rules import program_refusals
from quorate.layout.cost import EXCLUDED, Prices
from quorate.layout.goals import Goal, meets
from quorate.layout.pareto import Tradeoff, frontier
from quorate.layout.probability import NODE_OUTAGE
from quorate.layout.spreads import LOSSES
from quorate.layout.zones import Zone
from quorate.plurals import counted

ABOUT = """\
List the Pareto-optimal layouts by cost, fault tolerance and, with --rtt,
commit latency. Zones without managers add no cost. Exits with 1 if no layout
meets the goal."""
EXAMPLES: tuple[tuple[str, str], ...] = (
    (
        "quorum-layout frontier --managers 3-5 --zones 3-5",
        """\
1,1,1,0,0 is the cheapest that survives the loss of any one zone.

layout     goal   tolerates                               no quorum  USD/month
1,1,1,0,0  holds  1 node, or 1 zone                       7.77e-05      162.25
2,2,1,0,0  holds  2 nodes, or 1 zone                      4.27e-06      197.42
1,1,1,1,1  holds  2 nodes, 2 zones, or 1 zone and 1 node  1.32e-06      270.42
prices of 2026-06-17, us-east-1
cost excludes workers, traffic, CPU credits, KMS, other AWS services and tax
""",
    ),
)


def parser() -> Parser:
    parser = arguments.new_parser("frontier", ABOUT, EXAMPLES)
    parser.add_argument(
        "--managers",
        type=arguments.counts,
        required=True,
        metavar="N",
        help="Manager counts, such as 3-9 or 3,5,7",
    )
    parser.add_argument(
        "--zones",
        type=arguments.count_or_names(partial(arguments.counts, what="zones", most=MAX_ZONES)),
        metavar="K|NAMES",
        help="Number of zones with managers, such as 3 or 2-5, or names (default: any subset of --zone)",
    )
    arguments.add_outages(parser)
    arguments.add_goal(parser)
    figures.add_tables(parser)
    parser.add_argument("--svg", metavar="FILE", help="Draw the frontier as SVG")
    arguments.add_json(parser)
    parser.set_defaults(node_outage=NODE_OUTAGE, zone_loss=None, node_loss=None)
    return parser


def run(given: Sequence[str]) -> int:
    options = arguments.read(parser(), given)
    zones = _zones(options)
    names = tuple(zone.name for zone in zones)
    terms = figures.terms(options, names, None)
    found = frontier(
        arguments.manager_counts(options),
        options.zones or range(1, len(zones) + 1),
        zones,
        node_outage=options.node_outage,
        bill=terms.bill,
        prices=terms.prices,
        round_trips=terms.round_trips,
    )
    best = next((tradeoff for tradeoff in found if meets(tradeoff.layout, options.survive)), None)
    loss = LOSSES[options.survive]
    summary = f"{text(best.layout)} is the cheapest that" if best else "None of these layouts"
    summary += f" survives the loss of {loss}."
    advice = [
        f"{text(tradeoff.layout)} misses the goal, but has higher availability than {text(best.layout)}"
        for tradeoff in sorted(found, key=lambda tradeoff: tradeoff.unavailability)
        if best
        and tradeoff.unavailability < best.unavailability
        and not meets(tradeoff.layout, options.survive)
    ][:1]
    if best:
        occupied = tuple(count for count in best.layout if count)
        advice += program_refusals(occupied, options.survive, options.egress)
    if options.svg:
        files.write_file(
            options.svg, svg.draw_frontier(found, options.survive, terms.prices.currency, summary)
        )
    if options.json:
        layouts = [_document(tradeoff, options.survive, terms.prices) for tradeoff in found]
        print(formatting.as_json({"zones": names, "layouts": layouts, "advice": advice}, options))
    else:
        print(formatting.headline(summary, is_good=bool(best)), end="\n\n")
        lines = _table(found, options.survive, terms.prices)
        print("\n".join([*lines, *(formatting.wrapped(f"advice: {line}") for line in advice)]))
    return 0 if best else formatting.refuse(f"no such layout survives the loss of {loss}", not options.json)


def _zones(options: argparse.Namespace) -> tuple[Zone, ...]:
    limit = max(options.zones) if options.zones else None
    if options.zone and limit and limit > len(options.zone):
        raise UsageError(
            f"--zones {limit} exceeds the {counted(len(options.zone), 'named zone')}: "
            "name more, or lower --zones"
        )
    return arguments.zones(argparse.Namespace(**vars(options) | {"zones": None if options.zone else limit}))


def _document(tradeoff: Tradeoff, goal: Goal, prices: Prices) -> dict[str, object]:
    return {
        "layout": tradeoff.layout,
        "tolerates": tradeoff.tolerates.to_json(),
        "monthly_cost": {
            "amount": round(tradeoff.cost, 2),
            "currency": prices.currency,
            "prices_of": prices.date,
        },
        "slowest_commit_ms": tradeoff.latency,
        "unavailability": tradeoff.unavailability,
        "meets_goal": meets(tradeoff.layout, goal),
    }


def _table(found: Sequence[Tradeoff], goal: Goal, prices: Prices) -> list[str]:
    timed = found[0].latency is not None
    rows = [
        ["layout", "goal", "tolerates", "no quorum", f"{prices.currency}/month", "commit ms" if timed else ""]
    ]
    rows += [
        [
            text(tradeoff.layout),
            "holds" if meets(tradeoff.layout, goal) else "fails",
            formatting.tolerated(tradeoff.tolerates),
            f"{tradeoff.unavailability:.3g}",
            f"{tradeoff.cost:,.2f}",
            f"{tradeoff.latency:g}" if timed else "",
        ]
        for tradeoff in found
    ]
    return [
        *output.table(rows, right=(4, 5)),
        f"prices of {prices.date}, {prices.region}",
        f"cost {EXCLUDED}",
    ]
