"""`quorum-layout check`: check a layout against a goal."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.cli.command import Parser
from quorate.cli.planner import figures
from quorate.cli.planner.figures import Figures
from quorate.cli.planner.inputs import arguments
from quorate.cli.planner.render import formatting
from quorate.errors import UsageError
from quorate.layout.bounds import text
from quorate.layout.checks import Check, check
from quorate.layout.cluster_rules import program_refusals
from quorate.layout.cost import EXCLUDED
from quorate.layout.durability import durability
from quorate.layout.spreads import LOSSES

ABOUT = """\
Check a layout against a goal. Shows which failures it survives, which zone
outages cause quorum loss, how likely that is, and the cost. Exits with 1 if
the layout does not meet the goal."""
SETS_SHOWN = 12
EXAMPLES: tuple[tuple[str, str], ...] = (
    (
        "quorum-layout check 2,2,1",
        """\
2,2,1 keeps its quorum through the loss of any one zone.

managers    5, of which 3 are a quorum
tolerates   2 nodes, or 1 zone
zones lost  1: survived 3 of 3   2: survived 0 of 3   3: survived 0 of 1
fails with  a+b, a+c, b+c
no quorum   4.27e-06 of the time (2 min 14 s a year)
durable     every write through 2 nodes or 1 zone destroyed
cost        197.42 USD a month (t3.small, egress per-zone, us-east-1, prices of
            2026-06-17); excludes workers, traffic, CPU credits, KMS, other AWS
            services and tax
""",
    ),
    (
        "quorum-layout check 3,2",
        """\
3,2 does not survive the loss of any one zone.

managers    5, of which 3 are a quorum
tolerates   2 nodes
zones lost  1: survived 1 of 2   2: survived 0 of 1
fails with  a
no quorum   0.000103 of the time (54 min 1 s a year)
durable     every write through 2 nodes destroyed
cost        160.92 USD a month (t3.small, egress per-zone, us-east-1, prices of
            2026-06-17); excludes workers, traffic, CPU credits, KMS, other AWS
            services and tax
advice      no spread of 5 over 2 survives the loss of any one zone: use 5 over
            3 (2,2,1) or 5 over 4 (2,1,1,1) or 3 over 3 (1,1,1)
""",
    ),
)


def parser() -> Parser:
    parser = arguments.new_parser("check", ABOUT, EXAMPLES)
    parser.add_argument("layout", nargs="?", type=arguments.layout, help="Managers per zone, such as 2,2,1")
    arguments.add_goal(parser, regions=True)
    arguments.add_zones(parser)
    arguments.add_causes(parser)
    parser.add_argument(
        "--arbiter", action="append", metavar="ZONE", help="Zone whose members vote but store no data"
    )
    arguments.add_members(parser, health=False)
    figures.add_options(parser)
    arguments.add_pictures(parser)
    arguments.add_json(parser)
    return parser


def run(given: Sequence[str]) -> int:
    options = arguments.read(parser(), given)
    if bool(options.layout) == bool(options.members):
        raise UsageError("pass either a layout, such as 2,2,1, or --members FILE")
    if options.layout:
        arguments.refuse_even(sum(options.layout), options.strict)
    if arguments.beyond_layouts(options):
        from quorate.cli.planner.commands import any_quorum

        return any_quorum.check(options)
    rates = figures.set_outages(options)
    over = arguments.zones(options, len(options.layout))
    terms = figures.terms(options, tuple(zone.name for zone in over), rates)
    found = check(options.layout, over, options.survive, options.node_outage)
    refusals = program_refusals(found.layout, found.goal, options.egress)
    found = found._replace(advice=(*refusals, *found.advice))
    computed = figures.compute(found, terms)
    if options.svg or options.html:
        from quorate.cli.planner.render import export

        export.write(options, [(found, computed)], shown(found, computed))
    if options.json:
        names = tuple(zone.name for zone in over)
        print(formatting.as_json({**found.to_json(), **computed.to_json(found.layout, names)}, options))
    else:
        print(shown(found, computed))
    return 0 if found.meets_goal else formatting.refuse(reason(found), not options.json)


def shown(found: Check, computed: Figures) -> str:
    """Format the verdict and its details as text."""
    lines = [
        formatting.headline(formatting.verdict(found), is_good=found.meets_goal),
        "",
        f"managers    {found.managers}, of which {found.quorum} are a quorum",
        f"tolerates   {formatting.tolerated(found.tolerates)}",
        _block("zones lost", [f"{o.zones_lost}: survived {o.survived} of {o.total}" for o in found.outages]),
        formatting.entry("fails with", _failing(found)),
        f"no quorum   {found.unavailability:.3g} of the time ({formatting.a_year(found.unavailability)})",
        *_figures(found, computed),
    ]
    return "\n".join([*lines, *(formatting.entry("advice", line) for line in found.advice)])


def _figures(found: Check, computed: Figures) -> list[str]:
    held = durability(found.layout)
    terms = computed.terms
    survived = formatting.count(held.nodes, "node")
    if held.zones:
        survived += f" or {formatting.count(held.zones, 'zone')}"
    lines = [f"durable     every write through {survived} destroyed"]
    if computed.loss is not None:
        lines.append(f"writes lost with a probability of {computed.loss:.3g}")
    if computed.lifetime is not None:
        lines.append(f"quorum lost after {figures.years(computed.lifetime)} on average")
    elif terms.rates is not None:
        lines.append("quorum lost after an unknown time: the layout is too large to compute it")
    for latency in computed.latencies or ():
        without = [
            f"{'no quorum' if time is None else f'{time:g} ms'} without {zone.name}"
            for zone, time in zip(found.zones, latency.without, strict=True)
            if zone.name != found.zones[latency.zone].name
        ]
        lead = f"leader in {found.zones[latency.zone].name} {latency.whole:g} ms"
        lines.append(formatting.entry("commit", ", ".join([lead, *without])))
    basis = f"{terms.bill.instance_type}, {terms.bill.ways}, {terms.prices.region}"
    cost = f"{computed.cost:,.2f} {terms.prices.currency} a month ({basis}, prices of {terms.prices.date})"
    lines.append(formatting.entry("cost", f"{cost}; {EXCLUDED}"))
    return lines


def reason(found: Check) -> str:
    """Explain why the goal is not met, naming the zones responsible."""
    sets = [names for names in found.failing if len(names) <= (2 if found.goal == "2-zones" else 1)]
    named = ", ".join("+".join(names) for names in sets[:SETS_SHOWN])
    tolerated = formatting.tolerated(found.tolerates)
    because = f"losing {named} breaks the quorum" if sets else f"it tolerates {tolerated}"
    return f"{text(found.layout)} does not survive the loss of {LOSSES[found.goal]}: {because}"


def _failing(found: Check) -> str:
    named = ["+".join(names) for names in found.failing[:SETS_SHOWN]]
    more = ", …" if len(found.failing) > SETS_SHOWN else ""
    return (", ".join(named) or "nothing") + more


def _block(title: str, parts: Sequence[str]) -> str:
    lines = [parts[start : start + 3] for start in range(0, len(parts), 3)]
    return f"{title:<12}" + ("\n" + " " * 12).join("   ".join(line) for line in lines)
