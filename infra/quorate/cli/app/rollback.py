"""`quorate rollback`: restore an earlier release."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.cli.app import common
from quorate.cli.command import Parser
from quorate.errors import EXIT_SUCCESS

DESCRIPTION = """\
Restore the images, variables and settings of an earlier release. Data stays as
it is, and no migration is run or undone. The release uses the current
database, unless --allow database-change returns it to the one that it had."""
EXAMPLES = """\
quorate rollback
quorate rollback 12 --check"""


def parser() -> Parser:
    parser = common.new_parser("rollback", DESCRIPTION, EXAMPLES)
    parser.add_argument(
        "revision",
        nargs="?",
        type=int,
        metavar="REVISION",
        help="Number from `quorate history` (default: the good release before the running one)",
    )
    common.add_release_options(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    from quorate.app.release.rollback import roll_back
    from quorate.cli.app.release_report import release_command

    with release_command(arguments) as release:
        roll_back(release, arguments.revision)
    return EXIT_SUCCESS
