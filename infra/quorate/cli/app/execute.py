"""`quorate exec`: run a command in a running task of an application."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING

from quorate.cli.app import common
from quorate.cli.cluster import access, execute
from quorate.cli.command import Parser, complain, on_interrupt

if TYPE_CHECKING:
    from quorate.swarm.state.services import SwarmService

EXAMPLES = """\
quorate exec web
quorate exec db -- pg_dump -U shop shop >shop.sql
quorate exec db --env staging -- psql -U shop <shop.sql"""
_PROGRAM = "quorate exec"


class _OnRds(Exception):
    """The service's tasks are relays, which have no psql. The command runs in a one-off task instead."""


def parser() -> Parser:
    parser = common.new_parser("exec", execute.DESCRIPTION, EXAMPLES, access.REQUIREMENTS, with_json=False)
    parser.add_argument("service", metavar="SERVICE", help="Service in the Compose file, such as web")
    parser.add_argument("--task", help="Replica number, task name or task ID (default: the first replica)")
    execute.add_options(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = execute.parse_command(parser(), argv, "web")
    application, table = common.open_application(arguments)

    from quorate.app.database.identity import relayed_database
    from quorate.app.operate.services import select_services
    from quorate.client.access.find_tasks import task_login

    def approve(services: list[SwarmService]) -> None:
        if relayed_database(select_services(application, services, [arguments.service])[0].spec):
            raise _OnRds

    with (
        suppress(_OnRds),
        on_interrupt("Commands that already reached the node are not undone"),
        task_login(table, application.service(arguments.service), arguments.task, None, approve) as login,
    ):
        return execute.run_in_task(login, arguments, _PROGRAM)

    from quorate.app.operate.one_off_task import OneOffTask, read_plan
    from quorate.cli.app.run import run_client

    with common.open_leader(table) as leader:
        plan = leader.ask(partial(read_plan, application=application, name=arguments.service, volumes=True))
        return run_client(OneOffTask(table, leader, plan, partial(complain, _PROGRAM)), arguments, _PROGRAM)
