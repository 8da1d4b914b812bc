"""Helpers for the subcommands that connect to a node, such as `shell` and `exec`."""

from __future__ import annotations

import argparse
from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING

from quorate.cli.cluster import common
from quorate.cli.command import (
    Parser,
    on_interrupt,
)
from quorate.contract.hostnames import NODE_ID

if TYPE_CHECKING:
    from quorate.client.access.find_nodes import RunningNode
    from quorate.client.request_table import RequestTable

NODE = "Hostname, instance ID, node ID, IP address, slot, or `leader`"
REQUIREMENTS = "Requires the OpenSSH client and the AWS session-manager-plugin."


def connected(
    handler: Callable[[RequestTable, argparse.Namespace], int],
) -> Callable[[argparse.Namespace], int]:
    """Return a handler that opens the selected cluster's table and passes it to `handler`."""

    def handle(arguments: argparse.Namespace) -> int:
        with on_interrupt("Commands that already reached the node are not undone"):
            return handler(common.open_table(arguments), arguments)

    return handle


def add_service(parser: Parser) -> None:
    parser.add_argument("service", metavar="SERVICE", help="Service name, such as shop_web")


def add_task_choice(parser: Parser) -> None:
    """Add the service, and the options that select one of its tasks."""
    add_service(parser)
    parser.add_argument("--task", help="Slot number, task name or task ID (default: the lowest slot)")
    parser.add_argument("--node", help="Use a task on this node: hostname, instance ID or node ID")


def split_arguments(argv: Sequence[str]) -> tuple[list[str], list[str]]:
    """Split `argv` at the first `--` into Quorate's arguments and those to pass on."""
    end = argv.index("--") if "--" in argv else len(argv)
    return list(argv[:end]), list(argv[end + 1 :])


def find_node(table: RequestTable, name: str) -> RunningNode:
    """Resolve a NODE argument to exactly one running node."""
    from quorate.client.access.find_nodes import LEADER, named_node, running_nodes
    from quorate.client.access.leader_engine import leader_engine
    from quorate.client.node_names import NodeNames

    if name != LEADER:
        name = NodeNames(table).instance_of(name) if NODE_ID.fullmatch(name) else name
        return named_node(name, running_nodes(table))
    with leader_engine(table) as tunnel:
        return tunnel.running_node
