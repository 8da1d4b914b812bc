"""`quorate data copy`: replace data with that of another stack."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.cli.cluster.deploy import add_allow, add_delete_volumes
from quorate.cli.command import Parser
from quorate.cli.data import shared

DESCRIPTION = """\
Copy the databases and files of another stack in the cluster, which keeps
serving. The replaced data is kept as a copy. The application then stays
stopped, because with this data it could mail or charge real customers."""
EXAMPLES = """\
quorate data copy --from shop --env staging
quorate data copy --from shop --env staging --start --yes"""
_WARNING = "with this data, the application's workers and schedules could mail or charge real customers"


def parser() -> Parser:
    parser = shared.new_parser("copy", DESCRIPTION, EXAMPLES)
    parser.add_argument("--from", dest="source", metavar="STACK", required=True, help="Stack to copy from")
    parser.add_argument("--start", action="store_true", help="Start the application afterwards")
    shared.add_selection(parser)
    add_allow(parser)
    add_delete_volumes(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)

    from quorate.cli.data.replacing import run_plan
    from quorate.data.plans import Selection, plan_copy

    selection = Selection(arguments.database, arguments.volume)
    return run_plan(
        arguments,
        lambda session: plan_copy(session, arguments.source, selection, starts=arguments.start),
        warning=_WARNING,
    )
