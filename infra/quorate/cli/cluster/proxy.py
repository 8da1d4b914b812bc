"""`quorate cluster proxy`: act as an SSH ProxyCommand for a node."""

from __future__ import annotations

import argparse
import signal
from collections.abc import Sequence
from typing import TYPE_CHECKING

from quorate.cli.cluster import access, common
from quorate.cli.command import (
    Parser,
)

if TYPE_CHECKING:
    from quorate.client.request_table import RequestTable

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
    from quorate.client.access.session_manager import open_session
    from quorate.client.access.ssh import require_ssh, run_attached
    from quorate.client.access.ssh_proxy import stored_public_key

    require_ssh()
    node = access.find_node(table, arguments.node)
    # ssh sends SIGHUP when it exits, even before the plugin runs. The session must still be terminated.
    hangups: list[int] = []
    signal.signal(signal.SIGHUP, lambda number, _: hangups.append(number))
    forwarded = (signal.SIGHUP, signal.SIGINT, signal.SIGTERM)
    with open_session(table.session, node, stored_public_key()) as plugin:
        return run_attached(plugin.argv, plugin.environment, forwarded, pending=hangups)
