"""`quorate cluster proxy`: act as an SSH ProxyCommand for a node."""

from __future__ import annotations

import argparse
import os
from collections.abc import Sequence
from typing import TYPE_CHECKING

from quorate.cli.cluster import access, common
from quorate.cli.command import (
    Parser,
)

if TYPE_CHECKING:
    from quorate.operations.cluster.request_table import RequestTable

DESCRIPTION = "Connect standard input and output to a node's SSH server, as a ProxyCommand."
EXAMPLES = """\
ssh -i ~/.ssh/quorate/key -o 'ProxyCommand quorate cluster proxy %h' \\
  admin@i-0a1b"""


def parser() -> Parser:
    parser = common.new_parser(
        "proxy", access.connected(proxy), DESCRIPTION, EXAMPLES, access.REQUIREMENTS, with_json=False
    )
    parser.add_argument("node", metavar="NODE", help=access.NODE)
    return parser


def run(argv: Sequence[str]) -> int:
    return access.connected(proxy)(parser().parse_args(argv))


def proxy(table: RequestTable, arguments: argparse.Namespace) -> int:
    from quorate.operations.cluster.access.session_manager import start_session
    from quorate.operations.cluster.access.ssh import require_ssh
    from quorate.operations.cluster.access.ssh_proxy import stored_public_key

    require_ssh()
    plugin = start_session(table.session, access.find_node(table, arguments.node), stored_public_key())
    os.execvpe(plugin.argv[0], plugin.argv, plugin.environment)  # noqa: S606 - no shell is wanted
