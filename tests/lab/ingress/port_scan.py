"""Finds the ports that respond to a client in any way, using raw packets (RFC 793, RFC 792)."""

from __future__ import annotations

import socket
import struct
from collections.abc import Collection, Iterator
from contextlib import ExitStack, suppress

from quorate_lab.hosts.namespaces import inside
from quorate_lab.outside.outside_client import OutsideClient

OWN_PORT = 20123
SYN = 0x02
FORCED_BUFFER = 33  # SO_RCVBUFFORCE
LAST_WAIT = 1.0
"""Seconds to wait for late replies. The kernel forwards and replies before `sendto` returns."""


def scan(
    client: OutsideClient, addresses: Collection[str], ports: Collection[int]
) -> set[tuple[str, int, str]]:
    """Send a SYN and a datagram to each port, and return (address, port, kind) for every reply.

    The kinds are `open` and `refused` for TCP, `udp`, and `icmp`, which has port 0.
    """
    with ExitStack() as stack:
        tcp, udp, icmp = (
            stack.enter_context(inside(client.netns, lambda protocol=protocol: _raw(protocol)))
            for protocol in (socket.IPPROTO_TCP, socket.IPPROTO_UDP, socket.IPPROTO_ICMP)
        )
        for address in addresses:
            icmp.sendto(bytes.fromhex("0800f7ff00000000"), (address, 0))  # an echo request
            for port in ports:
                tcp.sendto(_syn(client.address, address, port), (address, 0))
                udp.sendto(struct.pack(">HHHH", OWN_PORT, port, 8, 0), (address, 0))
        found = {
            (source, int.from_bytes(data[:2]), "open" if data[13] & SYN else "refused")
            for source, data in _received(tcp, LAST_WAIT)
            if int.from_bytes(data[2:4]) == OWN_PORT
        }
        found |= {(source, int.from_bytes(data[:2]), "udp") for source, data in _received(udp, 0)}
        found |= {(source, 0, "icmp") for source, _ in _received(icmp, 0)}
    return {reply for reply in found if reply[0] in addresses}


def _raw(protocol: int) -> socket.socket:
    raw = socket.socket(socket.AF_INET, socket.SOCK_RAW, protocol)
    raw.setsockopt(socket.SOL_SOCKET, FORCED_BUFFER, 64 * 2**20)
    return raw


def _syn(source: str, target: str, port: int) -> bytes:
    header = struct.pack(">HHIIBBH", OWN_PORT, port, 1, 0, 5 << 4, SYN, 1024)
    covered = socket.inet_aton(source) + socket.inet_aton(target) + struct.pack(">HH", 6, 20) + header
    return header + struct.pack(">HH", -int.from_bytes(covered) % 0xFFFF, 0)


def _received(raw: socket.socket, seconds: float) -> Iterator[tuple[str, bytes]]:
    """Yield the source and IP payload of each packet, until none arrives for `seconds`."""
    raw.settimeout(seconds)
    with suppress(TimeoutError, BlockingIOError):
        while True:
            packet, (source, _) = raw.recvfrom(200)
            yield source, packet[4 * (packet[0] & 0x0F) :]
