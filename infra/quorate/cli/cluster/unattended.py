"""`quorate cluster upgrade --unattended`: check the options, run the upgrade and print its outcome."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterator
from dataclasses import asdict

from quorate.cli.cluster import common
from quorate.cli.command import complain, on_interrupt, printable
from quorate.cli.json_output import print_json
from quorate.cli.keep_alive import never_silent
from quorate.client.follow_request import now
from quorate.client.node_names import NodeNames
from quorate.cluster.unattended.outcome import Outcome
from quorate.cluster.unattended.run import UnattendedUpgrade
from quorate.contract.requests import ROLL, Request
from quorate.errors import EXIT_FAILURE, EXIT_SUCCESS, UsageError
from quorate.plurals import counted
from quorate.swarm.rules.refusals import list_obstacles


def upgrade_unattended(arguments: argparse.Namespace) -> int:
    for name in ("interrupt", "force", "delete_volumes"):
        if getattr(arguments, name) not in (None, False):
            raise UsageError(
                f"--{name.replace('_', '-')} cannot be used with --unattended, which deletes no data and "
                "stops only services with the label quorate.maintenance=interrupt. Omit one of the two"
            )
    table = common.open_table(arguments)
    names = NodeNames(table)
    times = {"seconds": arguments.timeout, "bake_seconds": arguments.bake_time}
    request = Request("", ROLL, by=table.caller(), at=now(), unattended=True, **times)

    hint = "Nothing was changed" if arguments.check else "Run the same command to finish the upgrade"
    with (
        on_interrupt(hint),
        names.in_errors(),
        never_silent("upgrade", lambda line: print(printable(line), file=sys.stderr, flush=True)) as show,
    ):
        upgrade = UnattendedUpgrade.of(
            table, request, lambda subject, text: show(names(f"{now()}  {subject}  {text}"))
        )
        outcome = upgrade.check() if arguments.check else upgrade.run()
    if arguments.json:
        print_json({"check": arguments.check, **asdict(outcome)})
    else:
        for line in _summary(outcome, check=arguments.check):
            print(printable(names(line)), flush=True)
    if outcome.code:
        complain(common.PROGRAM, names(outcome.reason))
    return EXIT_FAILURE if outcome.code else EXIT_SUCCESS


def _summary(outcome: Outcome, *, check: bool) -> Iterator[str]:
    if outcome.replaced:
        verb = "Would replace" if check else "Replaced"
        yield f"{verb} {counted(len(outcome.replaced), 'node')}: {', '.join(outcome.replaced)}"
    for instance, obstacle in outcome.skipped.items():
        heading = f"{'Would skip' if check else 'Skipped'} {instance}"
        yield from list_obstacles(heading, obstacle.reason).split("\n")
    for faulty, restored in outcome.rolled_back.items():
        yield f"Rolled back {faulty} to {restored}"
    if not outcome.code and not (check and outcome.replaced):
        yield "All nodes run the current image and launch template"
