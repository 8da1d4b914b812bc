"""`quorate cluster exec`: run a command in a task of a service."""

from __future__ import annotations

import argparse
import os
import shlex
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING

from quorate.cli.cluster import access, common
from quorate.cli.command import Parser, complain
from quorate.errors import Explanation, Unknown, UsageError

if TYPE_CHECKING:
    from quorate.client.access.find_tasks import TaskLogin
    from quorate.client.request_table import RequestTable

DESCRIPTION = """\
Run a command, by default `sh`, in a running task of a service. Its input and
output pass through unchanged and reach no log. It gets a terminal if standard
input and output are terminals. The exit code is that of the command, or 3 if
the connection fails or the output may be incomplete."""
EXAMPLES = """\
quorate cluster exec shop_web
quorate cluster exec shop_web --task 2 -- env
quorate cluster exec shop_db -- pg_dump -U shop -Fc shop >shop.dump
quorate cluster exec shop_db -- psql -U shop <fix.sql"""
_NODE_PYTHON = ("/usr/bin/python3", "-I", "-S", "-c")
_CANNOT_RUN = (126, 127)
"""The exit codes of `docker exec` for a program that is missing or not executable."""


def parser() -> Parser:
    parser = common.new_parser(
        "exec", access.connected(execute), DESCRIPTION, EXAMPLES, access.REQUIREMENTS, with_json=False
    )
    access.add_task_choice(parser)
    add_options(parser)
    return parser


def add_options(parser: Parser) -> None:
    parser.usage = "%(prog)s [options] SERVICE [-- COMMAND ...]"
    parser.add_argument("-u", "--user", help="User name or UID[:GID] (default: the task's user)")
    parser.add_argument("-T", "--no-tty", action="store_true", help="Do not allocate a terminal")


def run(argv: Sequence[str]) -> int:
    return access.connected(execute)(parse_command(parser(), argv, "shop_web"))


def parse_command(parser: Parser, argv: Sequence[str], example_service: str) -> argparse.Namespace:
    """Parse the arguments, and keep those after `--` as `words`."""
    own, command = access.split_arguments(argv)
    try:
        return parser.parse_args(own, argparse.Namespace(words=command))
    except UsageError as error:
        if "--" in argv or not str(error).startswith("unrecognized arguments"):
            raise
        raise UsageError(
            f"{Explanation.of(error.args[0]).cause}. Put the command after `--`, for example: "
            f"{parser.prog} {example_service} -- ls -l"
        ) from None


def execute(table: RequestTable, arguments: argparse.Namespace) -> int:
    from quorate.client.access.find_tasks import task_login

    with task_login(table, arguments.service, arguments.task, arguments.node) as login:
        return run_in_task(login, arguments, common.PROGRAM)


def run_in_task(login: TaskLogin, arguments: argparse.Namespace, program: str) -> int:
    """Run the command on this process's standard streams, and return its exit code."""
    from quorate.client.access import output_relay
    from quorate.client.access.ssh import run_attached

    terminal = not arguments.no_tty and all(stream and stream.isatty() for stream in (sys.stdin, sys.stdout))
    options = ["--interactive", *(["--tty"] if terminal else [])]
    options += [f"--user={arguments.user}"] if arguments.user else []
    if sys.stderr.isatty():
        complain(program, f"using {login.description}")
    command = ["docker", "exec", *options, login.container, *(arguments.words or ["sh"])]
    if not terminal:
        command = [*_NODE_PYTHON, Path(output_relay.__file__).read_text(), *command]
    code = run_attached(login.tunnel.argv(shlex.join(command), terminal=terminal), os.environ)
    if code != 0 and login.tunnel.ends_soon():
        raise Unknown(
            f"the connection to {login.tunnel.node} was lost, so the command's output is incomplete and "
            "its result is unknown. Check whether it took effect before you repeat it"
        )
    if code in _CANNOT_RUN and not arguments.words:
        complain(program, "if the image has no `sh`, name one of its programs after `--`")
    return code
