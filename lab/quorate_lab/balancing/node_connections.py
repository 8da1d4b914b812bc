"""Connect from a load balancer node to a target. The calling thread must be in the fabric's namespace."""

from __future__ import annotations

import asyncio
import socket
import sys

from quorate_lab.cloud.balancer_views import BalancerNode
from quorate_lab.packet_filter.iptables import node_mark

Streams = tuple[asyncio.StreamReader, asyncio.StreamWriter]


async def connect_from(node: BalancerNode, address: str, port: int, client: str | None = None) -> Streams:
    """Connects from the node's private address, or in a client's name from that one's. Raises OSError.

    Either way the packet filter judges the connection by the security groups of the node.
    """
    own = socket.socket()
    try:
        own.setblocking(False)
        own.setsockopt(
            socket.SOL_SOCKET, socket.SO_MARK, node_mark(node.private_address).to_bytes(4, sys.byteorder)
        )
        own.setsockopt(socket.SOL_IP, socket.IP_TRANSPARENT, client is not None)
        own.bind((client or node.private_address, 0))
        await asyncio.get_running_loop().sock_connect(own, (address, port))
        return await asyncio.open_connection(sock=own)
    except BaseException:
        own.close()
        raise
