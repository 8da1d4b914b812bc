"""`quorate data restore`: return to a kept copy, or to a point in time."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.cli.cluster.deploy import add_delete_volumes
from quorate.cli.command import Parser
from quorate.cli.data import restore_time, shared
from quorate.errors import UsageError

DESCRIPTION = """\
Return to a copy that `quorate data` lists. With --time, restore a database on
RDS to that time instead, without the files. The running release stays, and no
migration runs. The replaced data is kept as a copy."""
EXAMPLES = """\
quorate data restore 20270102-041500
quorate data restore --time 2027-01-02T04:15:00Z"""
_WARNING = "the next release runs the checkout's migrations. If one has damaged the data, correct it first"


def parser() -> Parser:
    parser = shared.new_parser("restore", DESCRIPTION, EXAMPLES)
    parser.add_argument("copy", metavar="COPY", nargs="?", help="Name of a kept copy")
    parser.add_argument("--time", metavar="TIME", help="Point in time, such as 2027-01-02T04:15:00Z")
    restore_time.add_options(parser)
    add_delete_volumes(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    if (arguments.copy is None) == (arguments.time is None):
        from quorate.app.application import find_application

        listing = find_application(arguments.env).command("data")
        raise UsageError(f"expected either COPY or --time. `{listing}` lists the copies and the backups")
    if arguments.source is not None and arguments.time is None:
        raise UsageError("--from applies only to --time. To return to a kept instance, pass it as COPY")

    from quorate.cli.data.replacing import run_plan
    from quorate.data.plans import plan_restore

    if arguments.time is not None:
        return restore_time.run(arguments)
    if shared.may_be_instance(arguments.copy):
        code = restore_time.restore_instance(arguments)
        if code is not None:
            return code
    if arguments.database is not None:
        raise UsageError("--database applies only to --time, because a copy is restored whole")
    return run_plan(arguments, lambda session: plan_restore(session, arguments.copy), warning=_WARNING)
