"""`quorate cluster docker`: run a Docker command against the cluster."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from typing import TYPE_CHECKING

from quorate.cli.cluster import access, common
from quorate.cli.command import (
    Parser,
)
from quorate.errors import Unknown, UsageError

if TYPE_CHECKING:
    from quorate.client.request_table import RequestTable

DESCRIPTION = """\
Run the local Docker CLI against the leader or another node. The exit code is
that of docker, or 3 if the connection fails."""
EXAMPLES = """\
quorate cluster docker -- service ls
quorate cluster docker -- secret create db-password - <password.txt
quorate cluster docker --node ip-10-0-4-7 -- ps"""


def parser() -> Parser:
    parser = common.new_parser(
        "docker", access.connected(docker), DESCRIPTION, EXAMPLES, access.REQUIREMENTS, with_json=False
    )
    parser.usage = "%(prog)s [options] -- ARGUMENT ..."
    parser.add_argument("--node", default="leader", help=f"{access.NODE} (default: leader)")
    return parser


def run(argv: Sequence[str]) -> int:
    own, passed_on = split_docker_arguments(argv)
    return access.connected(docker)(parser().parse_args(own, argparse.Namespace(words=passed_on)))


def split_docker_arguments(argv: Sequence[str]) -> tuple[list[str], list[str]]:
    """Split `argv` into Quorate's arguments and Docker's, which are required."""
    own, passed_on = access.split_arguments(argv)
    if not passed_on and not {"-h", "--help", "--version"} & set(own):
        raise UsageError("put Docker's arguments after `--`, for example: quorate cluster docker -- node ls")
    return own, passed_on


def docker(table: RequestTable, arguments: argparse.Namespace) -> int:
    from quorate.client.access.engine_tunnel import engine_tunnel
    from quorate.client.access.find_nodes import LEADER
    from quorate.client.access.leader_engine import leader_engine, require_docker
    from quorate.client.access.ssh import require_ssh, run_attached
    from quorate.client.docker_cli import api_override, needs_api_override

    require_docker()
    if arguments.node == LEADER:
        engine = leader_engine(table)
    else:
        require_ssh()
        engine = engine_tunnel(table.session, access.find_node(table, arguments.node))
    with engine as tunnel:
        environment = tunnel.environment
        if needs_api_override():
            version = tunnel.run("docker version --format '{{.Server.APIVersion}}'", b"")
            environment |= api_override(version.decode().strip())
        code = run_attached(["docker", *arguments.words], environment)
        # Do not retry: the engine may have run the command before the connection was lost.
        if code != 0 and tunnel.ends_soon():
            raise Unknown(
                f"the connection to {tunnel.node} was lost, so the result of the command is unknown. "
                "Check whether it took effect before you repeat it"
            )
    return code
