"""`quorum-layout plan`: find the best layouts."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from time import monotonic

from quorate.cli import output
from quorate.cli.command import Parser, complain
from quorate.cli.planner import figures
from quorate.cli.planner.figures import Figures
from quorate.cli.planner.inputs import arguments
from quorate.cli.planner.render import formatting
from quorate.cli.quorum_layout import PROGRAM
from quorate.layout.bounds import Spread, text
from quorate.layout.checks import Check
from quorate.layout.cluster_rules import program_refusals
from quorate.layout.cost import EXCLUDED, cheapest, monthly
from quorate.layout.goals import Goal, meets
from quorate.layout.latency import worst
from quorate.layout.plans import TOP, RankedLayouts, plan, plan_each
from quorate.layout.ranking import Work
from quorate.layout.spreads import LOSSES
from quorate.layout.zones import Zone

ABOUT = """\
Find the best layouts for a number of managers and zones. Layouts that meet the
goal come first, ordered by the probability of quorum loss. Exits with 1 if no
layout meets the goal."""
PATIENCE = 3.0
"""Seconds between progress messages."""
CLOSE = 1.01
TIES = "more zones tolerated, fewer managers, then the fuller zones first"
EXAMPLES: tuple[tuple[str, str], ...] = (
    (
        "quorum-layout plan --managers 5 --zones 3 --top 3",
        """\
Best: 2,2,1 keeps its quorum through the loss of any one zone.
Managers by zone: 2 in a, 2 in b, 1 in c.

layout  goal   tolerates           no quorum           USD/month
2,2,1   holds  2 nodes, or 1 zone  2 min 14 s a year   197.42
3,1,1   fails  2 nodes             53 min 15 s a year  197.42
3,2,0   fails  2 nodes             54 min 1 s a year   197.42
prices of 2026-06-17, us-east-1
cost excludes workers, traffic, CPU credits, KMS, other AWS services and tax
""",
    ),
    (
        "quorum-layout plan --managers 3-9 --zones 3 --by cost --top 3",
        """\
Best: 1,1,1 keeps its quorum through the loss of any one zone.
Managers by zone: 1 in a, 1 in b, 1 in c.

layout  goal   tolerates           no quorum           USD/month
1,1,1   holds  1 node, or 1 zone   40 min 53 s a year  162.25
2,2,1   holds  2 nodes, or 1 zone  2 min 14 s a year   197.42
2,2,2   holds  2 nodes, or 1 zone  4 min 26 s a year   215.00
prices of 2026-06-17, us-east-1
cost excludes workers, traffic, CPU credits, KMS, other AWS services and tax
""",
    ),
    (
        "quorum-layout plan --managers 5 --zones flaky=0.01,b,c --top 2",
        """\
Best: 1,2,2 keeps its quorum through the loss of any one zone.
Managers by zone: 1 in flaky, 2 in b, 2 in c.

layout  goal   tolerates           no quorum          USD/month
1,2,2   holds  2 nodes, or 1 zone  4 min 2 s a year   197.42
2,2,1   holds  2 nodes, or 1 zone  1 h 20 min a year  197.42
prices of 2026-06-17, us-east-1
cost excludes workers, traffic, CPU credits, KMS, other AWS services and tax
""",
    ),
)


def parser() -> Parser:
    parser = arguments.new_parser("plan", ABOUT, EXAMPLES)
    parser.add_argument(
        "--managers",
        type=arguments.counts,
        required=True,
        metavar="N",
        help="Manager counts, such as 5, 3-9 or 3,5,7",
    )
    arguments.add_goal(parser, regions=True)
    arguments.add_zones(parser)
    parser.add_argument(
        "--from-aws",
        action="store_true",
        help="Use the account's zones that offer --instance-type and, with --rtt, are in that table",
    )
    parser.add_argument("--region", metavar="NAME", help="AWS region (default: from the AWS configuration)")
    arguments.add_causes(parser)
    parser.add_argument(
        "--top",
        type=arguments.counted("layouts", 1, 1000),
        default=TOP,
        metavar="K",
        help="Number of layouts to show (default: %(default)s)",
    )
    parser.add_argument(
        "--by",
        choices=("availability", "cost"),
        metavar="WHAT",
        help="Rank layouts that meet the goal by availability or cost (default: availability; with "
        "several manager counts, only the best layout of each)",
    )
    figures.add_options(parser)
    arguments.add_pictures(parser)
    arguments.add_json(parser)
    return parser


def run(given: Sequence[str]) -> int:
    options = arguments.read(parser(), given)
    counts = arguments.manager_counts(options)
    arguments.refuse_without(options, "--from-aws", ("--region",))
    if arguments.beyond_layouts(options):
        from quorate.cli.planner.commands import any_quorum

        return any_quorum.search(options, counts, _Progress().tell)
    rates = figures.set_outages(options)
    of_account: list[str] = []
    if options.from_aws:
        from quorate.cli.planner.inputs.aws_zones import name_zones

        of_account = name_zones(options, max(counts))
    over = arguments.zones(options)
    names = tuple(zone.name for zone in over)
    terms = figures.terms(options, names, rates)
    work = Work(_Progress().tell)
    made = _search(options, counts, over, work)
    computed = [(checked, figures.compute(checked, terms)) for checked in made.layouts]
    best = made.layouts[0]
    advice = [
        *_refusals(best, options.egress),
        # After a missed goal, the first line names the alternatives, and the others repeat them.
        *(best.advice if best.meets_goal or options.json else best.advice[:1]),
        *_empty_zones(best, terms),
        *_available(made, over, options.node_outage, work),
        *formatting.left_out(made.floor),
    ]
    if not best.meets_goal:
        advice.append(_cheapest(best, terms))
    advice += of_account
    if options.svg or options.html:
        from quorate.cli.planner.render import export

        export.write(options, computed, shown(computed, advice, each=options.by is None))
    if options.json:
        base = _smallest(computed) if options.by is None else computed[0]
        layouts = [
            {
                **checked.to_json(),
                **found.to_json(checked.layout, names),
                "adds": added(base, (checked, found)),
            }
            for checked, found in computed
        ]
        search = {"complete": made.floor is None, "least_possible_unavailability": made.floor}
        document = {"layouts": layouts, "advice": advice, "ties": TIES, "search": search}
        print(formatting.as_json(document, options))
    else:
        print(shown(computed, advice, each=options.by is None))
    if made.interrupted:
        raise KeyboardInterrupt("This is the best so far")
    if best.meets_goal:
        return 0
    spread = f"{_range(counts)} managers over {formatting.count(len(over), 'zone')}"
    reason = f"no spread of {spread} survives the loss of {LOSSES[best.goal]}"
    return formatting.refuse(reason, not options.json)


def _refusals(best: Check, egress: str) -> list[str]:
    refusals = program_refusals(best.layout, best.goal, egress)
    if not refusals and best.meets_goal and best.managers % 2 == 0:
        return [
            f"`pulumi up` would refuse an even number as `managers`: set `layout` to [{text(best.layout)}]"
        ]
    return refusals


def _empty_zones(best: Check, terms: figures.Terms) -> list[str]:
    """Report the egress and ingress that the best layout pays for in zones without a manager."""
    used = tuple(count for count in best.layout if count)
    cost = monthly(used, terms.bill, terms.prices)
    if not best.meets_goal or cost == monthly(best.layout, terms.bill, terms.prices):
        return []
    return [
        f"zones without a manager are billed too: {text(used)} in {formatting.count(len(used), 'zone')} "
        f"costs {cost:,.2f} {terms.prices.currency} a month"
    ]


def _search(
    options: argparse.Namespace, counts: Sequence[int], over: Sequence[Zone], work: Work
) -> RankedLayouts:
    if len(counts) > 1 and options.by is None:
        return plan_each(counts, over, options.survive, options.node_outage, top=options.top, work=work)
    return plan(
        counts,
        over,
        options.survive,
        options.node_outage,
        top=options.top,
        fewest_first=options.by == "cost",
        work=work,
    )


class _Progress:
    """Search progress, reported on standard error."""

    def __init__(self) -> None:
        self.reported = monotonic()

    def tell(self, share: float, best: Spread | None) -> None:
        if monotonic() - self.reported > PATIENCE:
            self.reported = monotonic()
            so_far = f", best so far {text(best)}" if best else ""
            complain(PROGRAM, f"searching, at most {100 - 100 * share:.0f}% remaining{so_far}")


def _available(made: RankedLayouts, over: Sequence[Zone], node_outage: float, work: Work) -> list[str]:
    """Report a layout with the same manager count that has higher availability but misses the goal."""
    best = made.layouts[0]
    if not best.meets_goal or made.interrupted:
        return []
    other = plan(best.managers, over, Goal.NONE, node_outage, top=1, work=work).layouts[0]
    if other.unavailability * CLOSE >= best.unavailability or meets(other.layout, best.goal):
        return []
    return [
        f"{text(other.layout)} is without a quorum less often ({formatting.a_year(other.unavailability)}), "
        f"but does not survive the loss of {LOSSES[best.goal]}"
    ]


def added(base: tuple[Check, Figures], other: tuple[Check, Figures]) -> dict[str, object]:
    """Return the difference in each metric, as `other` minus `base`."""
    checked, figured = base
    more, compared = other
    found: dict[str, object] = {
        "managers": more.managers - checked.managers,
        "nodes": more.tolerates.nodes - checked.tolerates.nodes,
        "zones": more.tolerates.zones - checked.tolerates.zones,
        "goals": [str(goal) for goal in _more_goals(checked, more)],
        "unavailability": more.unavailability - checked.unavailability,
        "monthly_cost": round(compared.cost - figured.cost, 2),
    }
    if figured.lifetime is not None and compared.lifetime is not None:
        found["mean_hours_to_quorum_loss"] = compared.lifetime - figured.lifetime
    if figured.latencies and compared.latencies:
        found["commit_latency_ms"] = worst(compared.latencies) - worst(figured.latencies)
    return found


def shown(computed: Sequence[tuple[Check, Figures]], advice: Sequence[str], each: bool) -> str:
    """Format the best layout and the ranking. `each` adds a comparison for every larger layout."""
    best, figured = computed[0]
    prices = figured.terms.prices
    head = ["layout", "goal", "tolerates", "no quorum", f"{prices.currency}/month"]
    if figured.terms.rates is not None:
        head.append("until loss")
    if figured.latencies is not None:
        head.append("commit ms")
    rows = [head, *(_row(checked, found) for checked, found in computed)]
    heading = "Best" if best.meets_goal else "Goal not met. Nearest"
    return "\n".join(
        [
            formatting.headline(f"{heading}: {formatting.verdict(best)}", is_good=best.meets_goal),
            formatting.by_zone(best.layout, [zone.name for zone in best.zones]),
            "",
            *output.table(rows),
            *(_additions(computed) if each else ()),
            formatting.wrapped(f"prices of {prices.date}, {prices.region}"),
            f"cost {EXCLUDED}",
            *(formatting.wrapped(f"advice: {line}") for line in advice),
        ]
    )


def _more_goals(checked: Check, more: Check) -> list[Goal]:
    return [goal for goal in Goal if meets(more.layout, goal) and not meets(checked.layout, goal)]


def _smallest(computed: Sequence[tuple[Check, Figures]]) -> tuple[Check, Figures]:
    """Return the layout with the fewest managers that meets the goal, or the first one if none does."""
    viable = (entry for entry in computed if entry[0].meets_goal)
    return min(viable, key=lambda entry: entry[0].managers, default=computed[0])


def _additions(computed: Sequence[tuple[Check, Figures]]) -> list[str]:
    """Compare each larger layout that meets the goal with the smallest one."""
    first, figured = _smallest(computed)
    lines = []
    for checked, found in computed:
        if first.meets_goal and checked.meets_goal and checked.managers > first.managers:
            parts = [f"survives {LOSSES[goal]}" for goal in _more_goals(first, checked)]
            nodes = checked.tolerates.nodes - first.tolerates.nodes
            parts.append(f"tolerates {formatting.count(nodes, 'node')} more")
            saved = first.unavailability - checked.unavailability
            direction = "less" if saved > 0 else "more"
            parts.append(f"{formatting.a_year(abs(saved))} {direction} without a quorum")
            if figured.lifetime is not None and found.lifetime is not None:
                parts.append(f"lost after {figures.years(found.lifetime)}")
            if figured.latencies and found.latencies:
                parts.append(f"{worst(found.latencies) - worst(figured.latencies):+g} ms per write")
            parts.append(f"{found.cost - figured.cost:+,.2f} {figured.terms.prices.currency} a month")
            comparison = f"{text(checked.layout)} vs. {text(first.layout)}: {', '.join(parts)}"
            lines.append(formatting.wrapped(comparison))
    return lines


def _row(checked: Check, found: Figures) -> list[str]:
    row = [
        text(checked.layout),
        "holds" if checked.meets_goal else "fails",
        formatting.tolerated(checked.tolerates),
        formatting.a_year(checked.unavailability),
        f"{found.cost:,.2f}",
    ]
    if found.terms.rates is not None:
        row.append(figures.years(found.lifetime))
    if found.latencies is not None:
        times = [latency.whole for latency in found.latencies]
        row.append(f"{min(times):g}-{max(times):g}" if min(times) < max(times) else f"{times[0]:g}")
    return row


def _cheapest(best: Check, terms: figures.Terms) -> str:
    spread = cheapest(best.goal, terms.bill, terms.prices)
    cost = monthly(spread, terms.bill, terms.prices)
    return (
        f"the cheapest that survives the loss of {LOSSES[best.goal]}: {sum(spread)} over {len(spread)} "
        f"({text(spread)}), {cost:,.2f} {terms.prices.currency} a month"
    )


def _range(managers: Sequence[int]) -> str:
    if len(managers) == 1:
        return str(managers[0])
    return f"{min(managers)} to {max(managers)}"
