"""`quorate cluster shell`: open a shell or run a command on a node."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Sequence
from typing import TYPE_CHECKING

from quorate.cli.cluster import access, common
from quorate.cli.command import (
    Parser,
)
from quorate.errors import Unknown
from quorate.suggestions import suggest

if TYPE_CHECKING:
    from quorate.client.request_table import RequestTable

DESCRIPTION = """\
Open a shell or run a command on a node through Session Manager. As with ssh,
the node's shell interprets COMMAND. The exit code is that of the command, or 3
if the node is unreachable."""
EXAMPLES = """\
quorate cluster shell ip-10-0-4-7
quorate cluster shell leader -- quorum-layout live
quorate cluster shell i-0a1b -- 'sudo journalctl -u quorate-join | tail'"""


def parser() -> Parser:
    parser = common.new_parser(
        "shell", access.connected(shell), DESCRIPTION, EXAMPLES, access.REQUIREMENTS, with_json=False
    )
    parser.usage = "%(prog)s [options] NODE [-- COMMAND ...]"
    parser.add_argument("node", metavar="NODE", help=access.NODE)
    return parser


def run(argv: Sequence[str]) -> int:
    own, command = access.split_arguments(argv)
    return access.connected(shell)(parser().parse_args(own, argparse.Namespace(words=command)))


def shell(table: RequestTable, arguments: argparse.Namespace) -> int:
    from quorate.client.access.session_manager import login_advice
    from quorate.client.access.ssh import SSH_FAILED, require_ssh, run_attached, ssh_call

    require_ssh()
    node = access.find_node(table, arguments.node)
    with ssh_call(table.session, node) as call:
        terminal = "-t" if sys.stdin.isatty() and sys.stdout.isatty() else "-T"
        code = run_attached(call.argv([terminal], " ".join(arguments.words)), call.environment)
    if code == SSH_FAILED:
        raise Unknown(
            f"ssh to {node.name} failed or was disconnected. Check {suggest('cluster status')}. "
            f"{login_advice(table.session.region_name)}"
        )
    return code
