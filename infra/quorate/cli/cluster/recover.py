"""`quorate cluster recover`: restore a permanently lost quorum from a surviving manager."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Sequence
from dataclasses import asdict
from functools import partial
from typing import TYPE_CHECKING

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.cluster.playbook import add_delete_volumes
from quorate.cli.command import Parser, printable
from quorate.cli.confirmation import is_confirmed
from quorate.cli.json_output import print_json
from quorate.errors import EXIT_SUCCESS

if TYPE_CHECKING:
    from quorate.cluster.recover.choose import RecoveryPlan

DESCRIPTION = """\
Restore quorum after half or more of the managers were terminated. Keeps the
manager with the newest state, saves a copy of that state, terminates the other
managers, forces a new cluster and waits for their replacements."""
EXAMPLES = """\
quorate cluster recover --check
quorate cluster recover --yes"""
NOTES = """\
Requires the stack's recoveryPolicy. Refuses while quorum can still return, as
in a zone outage, or while a stopped manager may have newer state. After an
interruption, run it again."""


def parser() -> Parser:
    parser = common.new_parser("recover", recover, DESCRIPTION, EXAMPLES, NOTES)
    common.add_check(parser)
    parser.add_argument("--yes", action="store_true", help="Do not ask for confirmation")
    add_delete_volumes(parser)
    common.add_timeout(parser, "How long to wait for a healthy cluster")
    return parser


def run(argv: Sequence[str]) -> int:
    return recover(parser().parse_args(argv))


def recover(arguments: argparse.Namespace) -> int:
    from quorate.client.follow_request import RequestFailed
    from quorate.client.node_names import NodeNames
    from quorate.cluster.recover.choose import RecoverCode, RecoverFailed
    from quorate.cluster.recover.recovery import Recovery
    from quorate.swarm.retry import Deadline

    table = common.open_table(arguments)
    names = NodeNames(table, keep_ids=True)
    recovery = Recovery(
        table, partial(names.wrap(output.print_event), table.cluster), arguments.delete_volumes
    )
    document = {"cluster": table.cluster, "check": arguments.check}
    try:
        plan = recovery.plan(Deadline(arguments.timeout))
        deleted = recovery.check_volumes(plan)
        settings = table.plan()
        lines = _describe(plan, runs_tasks=settings is None or settings.managers_schedulable)
        print(
            *(printable(names(line)) for line in (*lines, *deleted)),
            sep="\n",
            file=sys.stderr if arguments.json else sys.stdout,
            flush=True,
        )
        if not arguments.check:
            prompt = f"Type {table.cluster} to continue:"
            if not (arguments.yes or plan.resumed or is_confirmed(prompt, table.cluster)):
                raise RecoverFailed(RecoverCode.NOT_CONFIRMED, "nothing was changed. Pass --yes to confirm")
            recovery.run(plan, Deadline(arguments.timeout))
    except (RecoverFailed, RequestFailed) as error:
        error.args = (names(str(error)),)
        if arguments.json:
            print_json({**document, "code": error.code, "message": str(error)})
        raise
    if arguments.json:
        print_json({**document, **asdict(plan), "deleted_data": deleted})
    elif not arguments.check:
        print("Quorum is restored, and all managers are reachable.")
    return EXIT_SUCCESS


def _describe(plan: RecoveryPlan, *, runs_tasks: bool) -> list[str]:
    if plan.resumed:
        return [f"A recovery from {plan.survivor} has already begun."]
    lines = [f"Keep {plan.survivor}, the running manager with the newest state."]
    if plan.terminate:
        lines.append(f"Terminate {', '.join(plan.terminate)}, deleting their disks and local volumes.")
    tasks = " Its tasks stop, and can move away from their local volumes." if runs_tasks else ""
    lines.append(f"Restart Docker on the survivor.{tasks}")
    lines.append("Changes that the survivor has not received are lost, and tasks on other nodes may restart.")
    return lines
