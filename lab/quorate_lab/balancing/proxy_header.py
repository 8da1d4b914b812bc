"""Encode PROXY protocol version 2 headers. Source: HAProxy's proxy-protocol.txt, section 2.2."""

from __future__ import annotations

import socket
import struct

SIGNATURE = b"\r\n\r\n\x00\r\nQUIT\n"
LOCAL = 0x20
PROXY = 0x21
TCP_OVER_IPV4 = 0x11

WITHOUT_CLIENT = SIGNATURE + struct.pack(">BBH", LOCAL, 0, 0)
"""The header for health checks, which has no client address ("Health check connections")."""


def proxy_header(client: tuple[str, int], node: tuple[str, int]) -> bytes:
    """Return the PROXY header for a connection from `client` to `node`, each an (address, port) pair."""
    addresses = (
        socket.inet_aton(client[0]) + socket.inet_aton(node[0]) + struct.pack(">HH", client[1], node[1])
    )
    return SIGNATURE + struct.pack(">BBH", PROXY, TCP_OVER_IPV4, len(addresses)) + addresses
