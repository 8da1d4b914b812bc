"""Connect from a load balancer node to a target. Call this in the simulated VPC's network namespace."""

from __future__ import annotations

import asyncio
import socket
import sys

from quorate_lab.cloud.balancer_views import BalancerNode
from quorate_lab.packet_filter.iptables import node_mark

Streams = tuple[asyncio.StreamReader, asyncio.StreamWriter]


async def connect_from(node: BalancerNode, address: str, port: int, client: str | None = None) -> Streams:
    """Connect from the node's private address, or from the `client` address if given. Raises OSError.

    In both cases, the packet filter applies the node's security groups to the connection.
    """
    sock = socket.socket()
    try:
        sock.setblocking(False)
        sock.setsockopt(
            socket.SOL_SOCKET, socket.SO_MARK, node_mark(node.private_address).to_bytes(4, sys.byteorder)
        )
        sock.setsockopt(socket.SOL_IP, socket.IP_TRANSPARENT, client is not None)
        sock.bind((client or node.private_address, 0))
        await asyncio.get_running_loop().sock_connect(sock, (address, port))
        return await asyncio.open_connection(sock=sock)
    except BaseException:
        sock.close()
        raise
