"""`quorate run`: run a command in a one-off task, or start a job."""

from __future__ import annotations

import argparse
import re
import sys
from collections.abc import Sequence
from functools import partial
from typing import TYPE_CHECKING

from quorate.cli.app import common
from quorate.cli.cluster import access, execute, run_job
from quorate.cli.cluster import common as cluster_common
from quorate.cli.command import Parser, complain, on_interrupt, printable
from quorate.errors import EXIT_SUCCESS, UsageError
from quorate.suggestions import suggest

if TYPE_CHECKING:
    from quorate.app.operate.one_off_task import OneOffTask

DESCRIPTION = """\
Run a command, by default `sh`, in a new task with a service's image,
entrypoint, variables, secrets, networks and role. The service need not be
running. The task gets no traffic, and ends when this command does. Input,
output and the exit code pass through unchanged.

For a job, omit the command to start it now and wait for its result."""
EXAMPLES = """\
quorate run web -- python manage.py createsuperuser
quorate run db --no-volumes -- psql -h db -U shop <shop.sql
quorate run report"""
NOTES = f"""\
While a service uses a volume, a pinned one is mounted read-only and a durable
one is refused. To write to it, first run `quorate scale SERVICE=0`.

{access.REQUIREMENTS}"""
_PROGRAM = "quorate run"


def parser() -> Parser:
    parser = common.new_parser("run", DESCRIPTION, EXAMPLES, NOTES, with_json=False)
    parser.add_argument("service", metavar="SERVICE", help="Service in the Compose file, such as web")
    execute.add_options(parser)
    parser.add_argument("--no-volumes", action="store_true", help="Do not mount the service's volumes")
    parser.add_argument("--no-entrypoint", action="store_true", help="Run the command without the entrypoint")
    parser.add_argument("--json", action="store_true", help="Print a job's result as JSON")
    cluster_common.add_check(parser)
    cluster_common.add_timeout(parser, "Time to wait for a job's result, or for a deployment")
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = execute.parse_command(parser(), argv, "web")

    from quorate.app.database.identity import relayed_database
    from quorate.app.operate.one_off_task import OneOffTask, read_plan
    from quorate.app.operate.services import select_services
    from quorate.cli.app.command import open_command
    from quorate.swarm.state.migrations import is_migration
    from quorate.swarm.state.paused_services import any_paused

    with open_command(arguments) as command:
        application = command.application
        leader = command.leader
        services = leader.ask(lambda engine: engine.services())
        (service,) = select_services(application, services, [arguments.service])
        if not arguments.words and is_migration(service):
            raise UsageError(
                f"{arguments.service} is a migration. Run it with {suggest('deploy --rerun', service.name)}, "
                "or name a command after `--`"
            )
        if not arguments.words and service.is_job:
            if arguments.user or arguments.no_volumes or arguments.no_entrypoint:
                raise UsageError("--user, --no-volumes and --no-entrypoint need a command after `--`")
            leader.close()
            arguments.service = service.name
            return run_job.run_job(arguments)
        if arguments.json:
            raise UsageError(
                "--json applies only to a job, because a command's output passes through unchanged"
            )
        if not arguments.words and not sys.stdin.isatty():
            # A shell without input would succeed, as if the service's own command had run.
            raise UsageError(f"{arguments.service} is not a job. Name a command after `--`, such as sh")
        if any_paused(own := select_services(application, services)):
            command.data.require_consistent({entry.name: entry.spec for entry in own}, application.env)
        plan = partial(
            read_plan, application=application, name=arguments.service, volumes=not arguments.no_volumes
        )
        task = OneOffTask(command.table, leader, leader.ask(plan), partial(complain, _PROGRAM))
        if not arguments.check:
            task.reserve_volumes(application.stack, arguments.timeout, plan)
        for note in task.plan.notes:
            complain(_PROGRAM, note)
        if arguments.check:
            print(printable(f"{arguments.service} would get a one-off task with {service.image}"))
            return EXIT_SUCCESS
        if relayed_database(service.spec):
            return run_client(task, arguments, _PROGRAM)
        return _execute(task, arguments)


def run_client(task: OneOffTask, arguments: argparse.Namespace, program: str) -> int:
    """Run the command for a database on RDS. Even a shell needs the entrypoint, which sets the login."""
    arguments.words = [*(task.plan.entrypoint or ()), *(arguments.words or ["bash"])]
    with on_interrupt("The client is stopped. What it has committed is not undone"), task.login() as login:
        return execute.run_in_task(login, arguments, program)


def _execute(task: OneOffTask, arguments: argparse.Namespace) -> int:
    from quorate.app.operate.one_off_task import inspect_container

    with (
        on_interrupt("The one-off task is stopped. What its command has done is not undone"),
        task.login() as login,
    ):
        image_entrypoint, anonymous = inspect_container(login)
        for path in () if arguments.no_volumes else anonymous:
            complain(_PROGRAM, f"{path} is a new anonymous volume, without the data of the service")
        if arguments.words and not arguments.no_entrypoint:
            arguments.words = [*command_prefix(task.plan.entrypoint or image_entrypoint), *arguments.words]
        return execute.run_in_task(login, arguments, _PROGRAM)


def command_prefix(entrypoint: Sequence[str]) -> Sequence[str]:
    """Omit an entrypoint that is cleared, or in shell form: that would run instead of the command."""
    match entrypoint:
        case [""]:
            return ()
        case [shell, "-c", script, *_] if shell.endswith("sh") and not re.search(r"\$\{?[@*01]", script):
            return ()
    return entrypoint
