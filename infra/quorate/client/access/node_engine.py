"""Connect to one node's engine, for what only that node knows about its containers."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing, contextmanager

from quorate.client.access.engine_tunnel import engine_tunnel
from quorate.client.access.find_nodes import named_node, running_nodes
from quorate.client.access.ssh import require_ssh
from quorate.client.request_table import RequestTable
from quorate.swarm.docker.stack_client import StackEngine

CALL_SECONDS = 10.0


@contextmanager
def node_socket(table: RequestTable, hostname: str) -> Iterator[str]:
    """Yield the `DOCKER_HOST` of an SSH session to the node. Raises QuorateError if it cannot be reached."""
    require_ssh()
    node = named_node(hostname, running_nodes(table))
    with engine_tunnel(table.session, node) as tunnel:
        yield tunnel.docker_host


@contextmanager
def node_engine(table: RequestTable, hostname: str) -> Iterator[StackEngine]:
    """Open an SSH session to the node. Raises QuorateError if it cannot be reached."""
    with (
        node_socket(table, hostname) as docker_host,
        closing(StackEngine(docker_host, CALL_SECONDS)) as engine,
    ):
        yield engine
