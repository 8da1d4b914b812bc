"""`quorate exec`: run a command in a running task of an application."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from quorate.cli.app import common
from quorate.cli.app.suggestions import application_errors
from quorate.cli.cluster import access, execute
from quorate.cli.command import Parser, on_interrupt

EXAMPLES = """\
quorate exec web
quorate exec db -- pg_dump -U shop shop >shop.sql
quorate exec db --env staging -- psql -U shop <shop.sql"""


def parser() -> Parser:
    parser = common.new_parser("exec", execute.DESCRIPTION, EXAMPLES, access.REQUIREMENTS, with_json=False)
    parser.add_argument("service", metavar="SERVICE", help="Service in the Compose file, such as web")
    parser.add_argument("--task", help="Replica number, task name or task ID (default: the first replica)")
    execute.add_options(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = execute.parse_command(parser(), argv, "web")
    application, table = common.open_application(arguments)

    from quorate.operations.app.daily.services import select_services
    from quorate.operations.cluster.access.find_tasks import task_login

    approve = partial(select_services, application, names=[arguments.service])
    with (
        application_errors(application),
        on_interrupt("Commands that already reached the node are not undone"),
        task_login(table, application.service(arguments.service), arguments.task, None, approve) as login,
    ):
        return execute.run_in_task(login, arguments, "quorate exec")
