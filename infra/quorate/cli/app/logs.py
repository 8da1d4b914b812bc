"""`quorate logs`: show the output of an application's services."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.cli.app import common
from quorate.cli.cluster import access
from quorate.cli.cluster.logs import add_options, print_logs
from quorate.cli.command import Parser, complain
from quorate.errors import EXIT_SUCCESS

DESCRIPTION = """\
Show the output of the application's services, oldest first. It includes tasks
that have crashed or were replaced. Lines on standard error mark each task's
start and end, with its revision and its exit code or out-of-memory kill."""
EXAMPLES = """\
quorate logs
quorate logs web worker --tail 20 --follow
quorate logs --requests --follow
quorate logs db --env staging --since 2h --raw | grep ERROR"""


def parser() -> Parser:
    parser = common.new_parser("logs", DESCRIPTION, EXAMPLES, access.REQUIREMENTS)
    parser.add_argument("services", nargs="*", metavar="SERVICE", help="Service to show (default: all)")
    add_options(parser)
    parser.add_argument(
        "--requests",
        action="store_true",
        help="Show HTTP requests with their status and duration (default: the last 100)",
    )
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    application, table = common.open_application(arguments)
    if arguments.requests:
        from quorate.cli.app.request_log import print_requests

        print_requests(table, application, arguments, _warn)
        return EXIT_SUCCESS

    from quorate.app.operate.log_readers import log_readers

    with log_readers(table, application, arguments.services, _warn, follow=arguments.follow) as readers:
        print_logs(readers, arguments, application.stack)
    return EXIT_SUCCESS


def _warn(message: str) -> None:
    complain("quorate logs", f"warning: {message}")
