"""`quorum-layout move`: plan and verify a migration between layouts."""

from __future__ import annotations

import argparse
import json
from collections.abc import Iterator, Sequence

from quorate.cli import output
from quorate.cli.command import Parser, nearest
from quorate.cli.planner.inputs import arguments
from quorate.cli.planner.render import formatting
from quorate.errors import UsageError
from quorate.layout import bounds
from quorate.layout.bounds import text
from quorate.layout.errors import LayoutError
from quorate.layout.goals import Goal
from quorate.layout.live_tolerance import UNLABELLED
from quorate.layout.move_advice import advise_move
from quorate.layout.move_files import MovePlan, Verified, as_slot, read_move, slot_name, verify
from quorate.layout.moves import ADD, SlotNumber, plan_move
from quorate.layout.spreads import LOSSES
from quorate.plurals import counted

ABOUT = """\
Plan the safest migration between two layouts, adding or removing one member at
a time. The plan minimizes, in order: intermediate layouts that miss the goal,
exposed catch-ups (a new member counts toward the quorum before it has the
log), and steps.

Each step is a value for the `layout` config key. To replace a member within
its slot, keep the value and replace the instance: the old member leaves after
its replacement joins.

Save the plan with --out, and run --verify before each step to check it against
the running swarm."""

EXAMPLES: tuple[tuple[str, str], ...] = (
    (
        "quorum-layout move 1,1,1 2,2,1 --spare-zone",
        """\
4 steps, and after each the quorum survives the loss of any one zone. In 2
  steps, it does so only once the new member has caught up.

step     zone   layout   tolerates
   1  +  spare  1,1,1,1  1 node, or 1 zone   exposed until caught up
   2  +  a      2,1,1,1  2 nodes, or 1 zone
   3  +  b      2,2,1,1  2 nodes, or 1 zone  exposed until caught up
   4  -  spare  2,2,1,0  2 nodes, or 1 zone
advice: more temporary managers would not make it safer
""",
    ),
    (
        "quorum-layout move 2,2,1 2,2,1 --replace-all",
        """\
12 steps with 5 replacements within a slot, and after each the quorum survives
  the loss of any one zone. In 1 step, it does so only once the new member has
  caught up.

 step      zone        layout  tolerates
    1  +   c           2,2,2   2 nodes, or 1 zone  exposed until caught up
  2-3  +-  a (slot 1)  3,2,2   3 nodes, or 1 zone
  4-5  +-  a (slot 2)  3,2,2   3 nodes, or 1 zone
  6-7  +-  b (slot 1)  2,3,2   3 nodes, or 1 zone
  8-9  +-  b (slot 2)  2,3,2   3 nodes, or 1 zone
10-11  +-  c (slot 1)  2,2,3   3 nodes, or 1 zone
   12  -   c           2,2,1   2 nodes, or 1 zone
advice: neither a spare zone nor more temporary managers would make it safer
""",
    ),
)
SPARE = "spare"
"""The name of the spare zone, unless --zone gives it one."""


def run(given: Sequence[str]) -> int:
    options = arguments.read(parser(), given)
    return _verify(options) if options.verify else _plan(options)


def parser() -> Parser:
    parser = arguments.new_parser("move", ABOUT, EXAMPLES)
    parser.add_argument(
        "start", nargs="?", type=arguments.layout, metavar="FROM", help="Current layout, such as 1,1,1"
    )
    parser.add_argument(
        "end", nargs="?", type=arguments.layout, metavar="TO", help="Target layout, such as 2,2,1"
    )
    parser.add_argument(
        "--max-managers",
        type=arguments.counted("managers", 1, bounds.MAX_MANAGERS),
        metavar="N",
        help="Maximum managers during the move (default: two more than the larger layout)",
    )
    parser.add_argument("--spare-zone", action="store_true", help="Allow temporary use of one extra zone")
    parser.add_argument(
        "--replace",
        action="append",
        default=[],
        metavar="WHICH",
        help="Replace all managers in a zone, or one slot such as manager-a-1; repeatable",
    )
    parser.add_argument("--replace-all", action="store_true", help="Replace every manager")
    parser.add_argument(
        "--survive",
        type=arguments.goal,
        default=Goal.ZONE,
        metavar="GOAL",
        help=f"Failure to survive: {', '.join(arguments.GOALS)} (default: zone)",
    )
    parser.add_argument(
        "--zone",
        action="append",
        metavar="NAME",
        help="Zone name; repeat in layout order, optionally followed by the spare zone",
    )
    parser.add_argument("--out", metavar="FILE", help="Write the plan to FILE")
    parser.add_argument(
        "--verify", metavar="FILE", help="Check the next step of a saved plan against the running swarm"
    )
    parser.add_argument(
        "--step",
        type=arguments.counted("steps", 1, 9999),
        metavar="N",
        help="Step number to check with --verify",
    )
    parser.add_argument(
        "--docker-host",
        metavar="HOST",
        help="Engine to query for --verify (default: DOCKER_HOST, or the lab)",
    )
    parser.add_argument("--html", metavar="FILE", help="Write a self-contained interactive page")
    arguments.add_members(parser, health=True)
    arguments.add_json(parser)
    return parser


def _plan(options: argparse.Namespace) -> int:
    arguments.refuse_without(options, "--verify", ("--step", "--docker-host", *arguments.HEALTH))
    if options.members:
        _start_from_members(options)
    if options.replace_all and options.replace:
        raise UsageError("--replace has no effect with --replace-all: omit one of them")
    if options.start is None or options.end is None:
        raise UsageError("FROM and TO are required, for example: quorum-layout move 1,1,1 2,2,1")
    zones = _zones(options)
    named = [zones.index(name) for name in options.replace if name in zones]
    replaced = range(len(options.start)) if options.replace_all else named
    slots = [_slot(zones, name) for name in options.replace if name not in zones]
    move = plan_move(
        options.start,
        options.end,
        options.survive,
        max_managers=options.max_managers,
        spare_zone=options.spare_zone,
        replaced=tuple(replaced),
        slots=slots,
    )
    plan = MovePlan(move, zones)
    advice = advise_move(move)
    document = {**plan.to_json(), "advice": list(advice)}
    if options.out:
        _write(options.out, json.dumps(document, indent=2) + "\n")
    if options.html:
        _page(options, plan, shown(plan, advice))
    print(formatting.as_json(document, options) if options.json else shown(plan, advice))
    if options.out and not options.json:
        print(f"\nwritten to {options.out}; before each step: quorum-layout move --verify {options.out}")
        if not options.zone:
            print("--verify matches zones by name: to use it, plan again with --zone for each zone")
    if move.unsafe_steps == 0:
        return 0
    unsafe = formatting.count(move.unsafe_steps, "layout")
    reason = f"the move includes {unsafe} that cannot survive the loss of {LOSSES[move.goal]}"
    return formatting.refuse(reason, not options.json)


def _start_from_members(options: argparse.Namespace) -> None:
    """Take FROM and the zones from the member list, and treat the positional layout as TO."""
    from quorate.cli.planner.commands import any_quorum

    if options.start is None or options.end is not None:
        raise UsageError("--members FILE sets the current layout: pass only the target layout")
    named = _zones(options)[: len(options.start)] if options.zone else ()
    voters, _ = any_quorum.voters_by_zone(options, named)
    if len(voters) != len(options.start):
        raise UsageError(
            f"{text(options.start)} for members in {', '.join(voters)}: give a number for each, or name all "
            f"zones with --zone"
        )
    options.end = options.start
    options.start = tuple(voters.values())
    options.zone = options.zone or list(voters)


def shown(plan: MovePlan, advice: Sequence[str]) -> str:
    """Format the summary, steps and recommendations as text."""
    move = plan.move
    rows = [["step", "", "zone", "layout", "tolerates", ""], *_rows(plan)]
    lines = [formatting.headline(_answer(plan), is_good=not move.unsafe_steps)]
    if move.steps:
        lines += ["", *output.table(rows, right=(0,))]
    return "\n".join([*lines, *(formatting.wrapped(f"advice: {line}") for line in advice)])


def _rows(plan: MovePlan) -> Iterator[list[str]]:
    """Yield a row per step. A replacement within a slot has one row, showing the intermediate layout."""
    numbered = enumerate(plan.move.steps, start=1)
    for number, step in numbered:
        halves = [step, next(numbered)[1]] if step.in_slot else [step]
        notes = [] if all(half.meets_goal for half in halves) else ["UNSAFE"]
        notes += [] if all(half.catch_up_safe for half in halves) else ["exposed until caught up"]
        signs = "".join("+" if half.action == ADD else "-" for half in halves)
        where = plan.zones[step.zone] + (f" (slot {step.slot})" if step.in_slot else "")
        last = f"{number}" if len(halves) == 1 else f"{number}-{number + 1}"
        yield [last, signs, where, text(step.layout), formatting.tolerated(step.tolerates), ", ".join(notes)]


def _answer(plan: MovePlan) -> str:
    move = plan.move
    if not move.steps:
        return f"The layout is already {text(move.start)}: nothing to do."
    count = formatting.count(len(move.steps), "step")
    if move.replacements:
        count += f" with {formatting.count(move.replacements, 'replacement')} within a slot"
    if move.unsafe_steps:
        return f"{count}, {move.unsafe_steps} unsafe: no safer sequence exists within these limits."
    answer = f"{count}, and after each the quorum survives the loss of {LOSSES[move.goal]}."
    if move.unsafe_catch_ups:
        exposed = formatting.count(move.unsafe_catch_ups, "step")
        answer += f" In {exposed}, it does so only once the new member has caught up."
    return answer


def _zones(options: argparse.Namespace) -> tuple[str, ...]:
    count = len(options.start) + options.spare_zone
    given = tuple(name.strip() for name in options.zone or ())
    if not given:
        zone_letters = bounds.letters(len(options.start))
        return (*zone_letters, SPARE) if options.spare_zone else zone_letters
    if options.spare_zone and len(given) == len(options.start):
        given = (*given, SPARE)
    if len(given) != count:
        raise UsageError(
            f"{counted(len(given), 'zone name')} for {counted(count, 'zone')}: "
            "name each zone once with --zone"
        )
    return bounds.names(given, count)


def _slot(zones: Sequence[str], name: str) -> SlotNumber:
    try:
        return as_slot(zones, name)
    except LayoutError:
        raise UsageError(
            f"zone {name[:80]!r} is unknown{nearest(name, zones)}: the zones are {', '.join(zones)}, "
            f"and slot names look like {slot_name(zones[0], 1)}"
        ) from None


def _page(options: argparse.Namespace, plan: MovePlan, summary: str) -> None:
    from quorate.cli.planner.render.page import Page, render
    from quorate.layout.cost import LIST_PRICES, USUAL
    from quorate.layout.probability import NODE_OUTAGE
    from quorate.layout.zones import as_zones

    page = Page(as_zones(plan.zones), plan.move.goal, NODE_OUTAGE, USUAL, LIST_PRICES)
    _write(options.html, render(page, [plan.move.start, plan.move.end], summary, plan))


def _write(name: str, content: str) -> None:
    from quorate.cli.planner.files import write_file

    write_file(name, content)


def _verify(options: argparse.Namespace) -> int:
    from quorate.cli.planner.commands import any_quorum
    from quorate.cli.planner.inputs import engines

    if options.start is not None:
        raise UsageError("--verify FILE takes the layouts from the file: omit FROM and TO")
    source = ("--members", *arguments.LISTED, *arguments.HEALTH) if options.members else ("--docker-host",)
    arguments.refuse_beside(options, "--verify", ("--step", *source))
    plan = _read(options.verify)
    if options.members:
        voters, reachable = any_quorum.voters_by_zone(options, plan.zones)
        members = tuple(voters.values())
    else:
        found = engines.steady_members(engines.engine(options.docker_host))
        members, reachable = engines.by_zone(_with_spare(plan, {member.zone for member in found}), found)
    verified = verify(plan, members, reachable, options.step)
    step = verified.step
    if options.json:
        document = {
            "allowed": verified.allowed,
            "reason": verified.reason,
            "done": verified.done,
            "steps": len(plan.move.steps),
            "layout": list(members),
            "next": None if step is None or verified.done is None else plan.to_json()["steps"][verified.done],  # type: ignore[index]
        }
        print(formatting.as_json(document, options))
    else:
        print(_said(plan, verified))
    return 0 if verified.allowed else formatting.refuse(verified.reason, not options.json)


def _with_spare(plan: MovePlan, occupied: set[str]) -> tuple[str, ...]:
    """Return the plan's zones. An unnamed spare zone is the only other zone that has a manager."""
    others = occupied - {*plan.zones, UNLABELLED}
    if plan.move.spare_zone and plan.zones[-1] == SPARE and SPARE not in occupied and len(others) == 1:
        return (*plan.zones[:-1], *others)
    return plan.zones


def _said(plan: MovePlan, verified: Verified) -> str:
    step = verified.step
    if step is None or verified.done is None:
        return formatting.wrapped(f"{'yes' if verified.allowed else 'no'}: {verified.reason}")
    subject = f"{step.action} {plan.slot(step)}, resulting in {text(step.layout)}"
    summary = "is allowed" if verified.allowed else "is blocked"
    return formatting.wrapped(
        f"step {verified.done + 1} of {len(plan.move.steps)} {summary}: {subject}. {verified.reason}"
    )


def _read(name: str) -> MovePlan:
    from quorate.cli.planner.files import read_json

    try:
        return read_move(read_json(name, "the plan"))
    except LayoutError as error:
        raise UsageError(f"{name}: {error}") from None
