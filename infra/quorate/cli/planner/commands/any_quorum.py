"""Run subcommands on member lists, and on layouts with regions, common causes or arbiters."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli import output
from quorate.cli.command import nearest
from quorate.cli.planner.inputs import arguments
from quorate.cli.planner.render import formatting
from quorate.errors import UsageError
from quorate.layout.bounds import Spread, text
from quorate.layout.checks import FAILING_SHOWN
from quorate.layout.common_causes import CommonCause, CommonCauseSearch, FailureModel, TooManyStates
from quorate.layout.goals import Goal
from quorate.layout.membership_rules import Verdict
from quorate.layout.plans import plan
from quorate.layout.probability import NODE_OUTAGE, ZONE_OUTAGE
from quorate.layout.quorum_systems import Peer, QuorumRule, QuorumSystem, implied_rule, system_of
from quorate.layout.ranking import Watch, Work
from quorate.layout.spreads import LOSSES
from quorate.layout.survival import tolerance
from quorate.layout.zones import Zone, regions

OUTAGES = ("--survive", "--zone", "--zone-outage", "--node-outage", *arguments.CAUSES)
SETS_SHOWN = 12


def check(asked: argparse.Namespace) -> int:
    """Run `check`, assuming that all members are up."""
    if asked.members:
        _refuse_others(asked, (*OUTAGES, "--members", *arguments.LISTED))
        listed = read_system(asked)
        system = QuorumSystem([peer._replace(reachable=None) for peer in listed.peers], listed.rule)
        given = {zone.name: zone for zone in arguments.zones(asked)} if asked.zone else {}
        _require_zones(list(given), system.zones)
        usual = ZONE_OUTAGE if asked.zone_outage is None else asked.zone_outage
        model = _model(asked, [given.get(name, Zone(name, usual)) for name in system.zones])
    else:
        _refuse_others(asked, (*OUTAGES, "--zones", "--strict", "--arbiter"))
        model = _model(asked, arguments.zones(asked, len(asked.layout)))
        _require_zones(asked.arbiter or (), model.names)
        system = system_of(asked.layout, model.names, asked.arbiter or ())
    try:
        chance = model.unavailability(system)
        text = f"{chance:.3g} of the time ({formatting.a_year(chance)})"
    except TooManyStates:
        chance = None
        text = "not computed: too many different weights, groups or common causes"
    return _answer(
        asked, system, asked.survive, {"unavailability": chance}, [formatting.entry("no quorum", text)]
    )


def live(asked: argparse.Namespace) -> int:
    """Run `live`, taking unreachable members into account."""
    _refuse_others(asked, ("--survive", "--zone-lost", "--members", *arguments.LISTED, *arguments.HEALTH))
    system = _with_health(asked)
    if asked.zone_lost:
        _require_zones([asked.zone_lost], system.zones)
        peers = [p._replace(reachable=p.reachable and p.zone != asked.zone_lost) for p in system.peers]
        system = QuorumSystem(peers, system.rule)
    down = [peer.name for peer in system.peers if not peer.reachable]
    goal = asked.survive or (Goal.NONE if asked.zone_lost else Goal.ZONE)
    return _answer(
        asked, system, goal, {"unreachable": down}, [formatting.entry("down", ", ".join(down) or "none")]
    )


def gate(asked: argparse.Namespace) -> Verdict:
    """Check whether the member selected by --node can be removed."""
    _refuse_others(asked, ("--survive", "--node", "--members", *arguments.LISTED, *arguments.HEALTH))
    system = _with_health(asked)
    if not asked.node:
        raise UsageError("--node NAME is required: it selects the member to remove")
    return system.may_remove(_peer(system, asked.node), asked.survive)


def voters_by_zone(asked: argparse.Namespace, zones: Sequence[str]) -> tuple[dict[str, int], Spread]:
    """Count voters and reachable voters per zone. If `zones` is empty, use the members' zones."""
    system = _with_health(asked) if asked.verify else read_system(asked)
    if implied_rule(system.peers) is not QuorumRule.MAJORITY or any(peer.arbiter for peer in system.peers):
        raise UsageError("move requires equal voters. With weights, groups or arbiters, use `gate`")
    voters = [peer for peer in system.peers if peer.weight]
    zones = zones or system.zones
    _require_zones([peer.zone for peer in voters], zones)
    held = {zone: [bool(peer.reachable) for peer in voters if peer.zone == zone] for zone in zones}
    return {zone: len(zone_peers) for zone, zone_peers in held.items()}, tuple(map(sum, held.values()))


def search(asked: argparse.Namespace, counts: Sequence[int], watch: Watch) -> int:
    """Run `plan`: the best layouts of one count, or the best of each count."""
    _refuse_others(asked, (*OUTAGES, "--zones", "--strict", "--managers", "--top"))
    model = _model(asked, arguments.zones(asked))
    searches: list[CommonCauseSearch] = []
    floor = 0.0
    interrupted = False
    try:
        for count in sorted(counts):
            searches.append(CommonCauseSearch(count, model, asked.survive))
            searches[-1].run(len(counts) - len(searches) + 1, watch)
        if stopped := [search.managers for search in searches if not search.complete]:
            # Common causes only add outages, so the best layout without them is a lower bound.
            alone = plan(stopped, model.zones, Goal.NONE, model.node_outage, top=1, work=Work())
            floor = min(alone.layouts[0].unavailability, 1.0 if alone.floor is None else alone.floor)
            interrupted = alone.interrupted
    except KeyboardInterrupt:
        if not any(search.found for search in searches):
            raise
        interrupted = True
    complete = not interrupted and all(search.complete for search in searches)
    code = _print_layouts(asked, searches, None if complete else floor)
    if interrupted:
        raise KeyboardInterrupt("This is the best so far")
    return code


def _print_layouts(
    options: argparse.Namespace, searches: Sequence[CommonCauseSearch], floor: float | None
) -> int:
    each = options.top if len(searches) == 1 else 1
    rated = [rated_layout for search in searches for rated_layout in sorted(search.found.values())[:each]]
    rated = sorted(rated)[: options.top]
    names = searches[0].model.names
    loss = LOSSES[options.survive]
    refusal = f"no such layout survives the loss of {loss}"
    if options.json:
        layouts = [
            {
                "layout": rated_layout.layout,
                "zones": names,
                "managers": sum(rated_layout.layout),
                "tolerates": tolerance(rated_layout.layout).to_json(),
                "unavailability": rated_layout.unavailability,
                "goal": options.survive,
                "meets_goal": not rated_layout.missed,
            }
            for rated_layout in rated
        ]
        ended = {"complete": floor is None, "least_possible_unavailability": floor}
        print(formatting.as_json({"layouts": layouts, "search": ended}, options))
    else:
        best = f"Best: {text(rated[0].layout)} keeps its quorum through the loss of {loss}."
        rows = [["layout", "goal", "tolerates", "no quorum"]]
        for missed, _, layout, chance in rated:
            held = formatting.tolerated(tolerance(layout))
            rows.append([text(layout), "fails" if missed else "holds", held, formatting.a_year(chance)])
        lines = [
            formatting.wrapped(f"{refusal.capitalize()}." if rated[0].missed else best),
            formatting.by_zone(rated[0].layout, names),
            "",
            *output.table(rows),
        ]
        lines += [formatting.wrapped(f"advice: {line}") for line in formatting.left_out(floor)]
        print("\n".join(lines))
    return formatting.refuse(refusal, not options.json) if rated[0].missed else 0


def read_system(asked: argparse.Namespace) -> QuorumSystem:
    """Load --members and --zone-of, using --rule or the rule that the members imply."""
    from quorate.cli.planner.inputs.member_lists import read_peers

    peers = read_peers(asked.members, asked.zone_of)
    return QuorumSystem(peers, QuorumRule(asked.rule) if asked.rule else implied_rule(peers))


def _with_health(options: argparse.Namespace) -> QuorumSystem:
    """Load the members, requiring each one's reachability from the file or the options."""
    system = read_system(options)
    down = {_peer(system, name) for name in options.down or ()}
    for peer in system.peers:
        if options.all_up and (peer in down or peer.reachable is False):
            raise UsageError(f"--all-up conflicts with {peer.name!r} being listed as down: omit --all-up")
        if peer.reachable is None and not (down or options.all_up):
            raise UsageError(
                f"the file does not say whether {peer.name!r} is reachable: pass --down NAME for each "
                "unreachable member, or --all-up"
            )
    peers = [p._replace(reachable=p.reachable is not False and p not in down) for p in system.peers]
    return QuorumSystem(peers, system.rule)


def _peer(system: QuorumSystem, name: str) -> Peer:
    known = {peer.id: peer for peer in system.peers if peer.id} | {peer.name: peer for peer in system.peers}
    if name not in known:
        raise UsageError(f"no member has the name or id {arguments.shortened(name)}{nearest(name, known)}")
    return known[name]


def _refuse_others(options: argparse.Namespace, allowed: Sequence[str]) -> None:
    for option in sorted(options.given - {"--json", *allowed}):
        raise UsageError(f"{option} cannot be combined with {arguments.beyond_layouts(options)}: omit it")


def _require_zones(names: Sequence[str], zones: Sequence[str]) -> None:
    for name in names:
        if name not in zones:
            raise UsageError(f"unknown zone {arguments.shortened(name)}: expected one of {', '.join(zones)}")


def _model(options: argparse.Namespace, zones: Sequence[Zone]) -> FailureModel:
    names = [zone.name for zone in zones]
    causes = []
    if options.region_outage is not None:
        causes += [CommonCause(inside, options.region_outage) for inside in regions(names).values()]
    for given in options.together or ():
        joined, _, outage = given.strip().partition("=")
        shared = tuple(dict.fromkeys(joined.split("+")))
        if len(shared) < 2 or not outage:
            raise UsageError(
                f"invalid --together {arguments.shortened(given)}: expected two or more zones, such as "
                "a+b=0.001"
            )
        _require_zones(shared, names)
        causes.append(CommonCause(shared, arguments.probability(outage)))
    options.node_outage = NODE_OUTAGE if options.node_outage is None else options.node_outage
    return FailureModel(zones, options.node_outage, causes)


def _answer(
    options: argparse.Namespace,
    system: QuorumSystem,
    goal: str,
    more: dict[str, object],
    lines: Sequence[str],
) -> int:
    fatal = system.counterexample(goal)
    held = system.tolerance()
    failing = system.failing_sets() if held else []
    if options.json:
        document = {
            "rule": system.rule,
            "members": [peer._asdict() for peer in system.peers],
            "zones": system.zones,
            "layout": system.layout,
            "has_quorum": held is not None,
            "tolerates": held and held.to_json(),
            "failing_zones": failing[:FAILING_SHOWN],
            "fatal_members": system.fatal_peers(),
            "goal": goal,
            "meets_goal": fatal is None,
        }
        print(formatting.as_json(document | more, options))
    else:
        good = "The cluster has a quorum."
        if goal != Goal.NONE:
            good = f"The quorum survives the loss of {LOSSES[goal]}."
        summary = f"The goal is not met: {fatal}." if fatal else good
        voters = ", ".join(f"{n} in {zone}" for n, zone in zip(system.layout, system.zones, strict=True))
        sets = ["+".join(zones) for zones in failing[:SETS_SHOWN]]
        if len(failing) > SETS_SHOWN:
            sets.append("…")
        entries = {
            "voters": f"{voters} (rule {system.rule})",
            "no vote": ", ".join(peer.name for peer in system.peers if not peer.weight),
            "no data": ", ".join(peer.name for peer in system.peers if peer.arbiter),
            "tolerates": formatting.tolerated(held) if held else "",
            "fails with": ", ".join([*sets, *(f"member {name}" for name in system.fatal_peers())]),
        }
        filled = [formatting.entry(title, text) for title, text in entries.items() if text]
        print(formatting.headline(summary, is_good=not fatal), "", *filled, *lines, sep="\n")
    return formatting.refuse(fatal, not options.json) if fatal else 0
