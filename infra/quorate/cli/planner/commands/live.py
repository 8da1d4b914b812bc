"""`quorum-layout live`: check the fault tolerance of a running swarm."""

from __future__ import annotations

import argparse
from collections.abc import Mapping, Sequence

from quorate.cli import output
from quorate.cli.command import Parser
from quorate.cli.planner.inputs import arguments, engines
from quorate.cli.planner.render import formatting
from quorate.cli.planner.render.formatting import count
from quorate.errors import UsageError
from quorate.layout import bounds
from quorate.layout.goals import as_goal
from quorate.layout.live_tolerance import LiveTolerance, SingleFailure, live_tolerance
from quorate.layout.spreads import LOSSES
from quorate.plurals import counted

TYPE_CHECKING = False
if TYPE_CHECKING:
    from quorate.placement.scheduler import PlacementOutcome

ABOUT = """\
Check the swarm at DOCKER_HOST, or the running lab. Shows the managers by zone,
the remaining fault tolerance, the most dangerous single failures, and
differences from the planned layout (--stack, or --layout with --zone). Exits
with 1 if the goal is not met.

--zone-lost simulates a zone outage and checks whether all services fit on the
remaining nodes."""

EXAMPLES = (
    ("quorum-layout live --docker-host unix:///run/docker.sock", ""),
    ("quorum-layout live --stack prod --zone-lost euc1-az1", ""),
    ("quorate cluster shell leader -- quorum-layout live", ""),
)
FAILURES_SHOWN = 4


def parser() -> Parser:
    parser = arguments.new_parser("live", ABOUT, EXAMPLES)
    parser.add_argument("--zone-lost", metavar="ZONE", help="Simulate an outage of this zone")
    survive = parser.add_argument(
        "--survive",
        type=arguments.goal_or_region,
        metavar="GOAL",
        help=f"Failure to survive: {', '.join(arguments.GOALS)} (default: from the stack, or zone)",
    )
    vars(survive)["suggestions"] = arguments.GOALS
    parser.add_argument("--stack", metavar="NAME", help="Compare with the layout of this Pulumi stack")
    parser.add_argument("--cluster", metavar="NAME", help="Compare with the layout deployed to this cluster")
    parser.add_argument(
        "--layout",
        type=arguments.layout,
        metavar="LAYOUT",
        help="Compare with this layout; requires --zone",
    )
    parser.add_argument("--zone", action="append", metavar="NAME", help="Zone name; repeat in layout order")
    parser.add_argument("--docker-host", metavar="HOST", help="Engine to query (default: DOCKER_HOST)")
    arguments.add_members(parser, health=True)
    arguments.add_json(parser)
    return parser


def run(given: Sequence[str]) -> int:
    options = arguments.read(parser(), given)
    if options.members:
        from quorate.cli.planner.commands import any_quorum

        return any_quorum.live(options)
    options.survive = options.survive and arguments.goal(options.survive)
    planned, goal = _planned(options)
    engine = engines.engine(options.docker_host)
    lost = [options.zone_lost] if options.zone_lost else []
    live = live_tolerance(engines.members(engine), options.survive or goal, planned, lost)
    fates = engines.fates(engine, options.zone_lost) if options.zone_lost else ()
    if options.json:
        document = live.to_json()
        if options.zone_lost:
            document["services"] = [fate.to_json() for fate in fates]
        print(formatting.as_json(document, options))
    else:
        print(shown(live, fates))
    reason = _reason(live, fates)
    return formatting.refuse(reason, not options.json) if reason else 0


def _planned(options: argparse.Namespace) -> tuple[Mapping[str, int] | None, str]:
    if (options.stack or options.cluster) and options.layout:
        option = "--stack" if options.stack else "--cluster"
        raise UsageError(f"{option} and --layout both set the planned layout: pass only one of them")
    if options.layout:
        if len(options.zone or ()) != len(options.layout):
            raise UsageError(
                f"--layout with {counted(len(options.layout), 'number')} needs "
                "as many --zone NAME options, in order"
            )
        zones = bounds.names(options.zone, len(options.layout))
        return dict(zip(zones, options.layout, strict=True)), "zone"
    if options.zone:
        raise UsageError("--zone names the zones of --layout, which is missing")
    if options.cluster and not options.stack:
        plan = engines.deployed(options.cluster)
        return plan.spread, plan.goal
    # The local lab is provisioned from its own stack.
    stack = options.stack or (engines.LAB_STACK if engines.is_lab(options.docker_host) else None)
    if stack:
        plan = engines.planned(stack, options.cluster)
        return plan.spread, plan.goal
    return None, "zone"


def shown(live: LiveTolerance, fates: Sequence[PlacementOutcome] = ()) -> str:
    """Format the verdict, the zones and the most dangerous failures as text."""
    good = live.meets_goal if not live.lost else live.has_quorum
    rows = [["zone", "managers", "reachable"]]
    rows += [
        [zone + (" (lost)" if zone in live.lost else ""), str(held), str(up)]
        for zone, held, up in zip(live.zones, live.members, live.reachable, strict=True)
    ]
    lines = [formatting.headline(answer(live), is_good=good), ""]
    lines += output.table(rows, right=(1, 2))
    lines += [formatting.wrapped(f"risk: {_failure(failure)}") for failure in live.failures[:FAILURES_SHOWN]]
    lines += [
        formatting.wrapped(f"differs from the plan: zone {d.zone} has {d.found}, planned {d.planned}")
        for d in live.differences
    ]
    if live.unlabelled:
        lines.append(formatting.wrapped(f"without a zone label: {', '.join(live.unlabelled)}"))
    if live.unreachable:
        lines.append(formatting.wrapped(f"not reachable: {', '.join(live.unreachable)}"))
    lines += [formatting.wrapped(_fate(fate)) for fate in fates]
    return "\n".join(lines)


def answer(live: LiveTolerance) -> str:
    """Summarize the quorum state and remaining fault tolerance in one sentence."""
    total = sum(live.members) + len(live.unlabelled)
    when = f" with {', '.join(live.lost)} down" if live.lost else ""
    if live.tolerates is None:
        return f"No quorum{when}: too few of {total} managers are reachable."
    if live.lost:
        return f"The swarm has a quorum{when}, and tolerates {formatting.tolerated(live.tolerates)} more."
    if str(live.goal) == "none":
        return "The swarm has a quorum. No fault tolerance is required (survive: none)."
    if live.unreachable and not live.tolerates.nodes:
        return "The swarm has a quorum, but one more manager failure would break it."
    relation = "survives" if live.meets_goal else "does not survive"
    return (
        f"The swarm {relation} the loss of {LOSSES[as_goal(live.goal)]}; it tolerates "
        f"{formatting.tolerated(live.tolerates)}."
    )


def _failure(failure: SingleFailure) -> str:
    subject = f"the loss of {failure.kind} {failure.name}"
    return (
        f"{subject} breaks the quorum" if failure.slack < 0 else f"{subject} leaves {failure.slack} to spare"
    )


def _fate(fate: PlacementOutcome) -> str:
    if fate.fits:
        return f"service {fate.service}: all {fate.wanted} fit"
    reason = "; ".join(f"{reason} ({count(nodes, 'node')})" for reason, nodes in fate.reasons)
    return (
        f"service {fate.service}: {fate.wanted - fate.placed} of {fate.wanted} would be pending: "
        f"{reason or 'no node'}"
    )


def _reason(live: LiveTolerance, fates: Sequence[PlacementOutcome]) -> str | None:
    if live.lost:
        waiting = [fate.service for fate in fates if not fate.fits]
        if not live.has_quorum:
            return f"without {', '.join(live.lost)} there is no quorum"
        return f"services that would not fit: {', '.join(waiting)}" if waiting else None
    if live.meets_goal:
        return None
    fatal = ", ".join(f"{failure.kind} {failure.name}" for failure in live.fatal)
    because = f"losing {fatal} breaks the quorum" if fatal else "too few members are reachable"
    return f"the swarm does not survive the loss of {LOSSES[as_goal(live.goal)]}: {because}"
