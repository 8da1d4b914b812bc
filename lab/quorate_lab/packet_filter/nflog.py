"""Read the packets that the lab's iptables rules block, from the kernel's NFLOG interface.

Formats: linux/netfilter/nfnetlink_log.h and netlink(7) for the messages, RFC 791 for the packet in them.
"""

from __future__ import annotations

import socket
import struct
from collections.abc import Iterator
from dataclasses import dataclass
from ipaddress import IPv4Address

NETLINK_NETFILTER = 12
CONFIG, PACKET = 0x401, 0x400
"""Message types: the log's subsystem (4) in the upper byte."""
REQUEST_WITH_ANSWER = 0x1 | 0x4
PREFIX = 10
PAYLOAD = 9
COMMAND = 1
MODE = 2
BIND = 1
COPY_PACKET = 2
HEADER_BYTES = 64
"""How many bytes of each packet the kernel copies into a report."""
RECEIVE_BUFFER = 1 << 20

PROTOCOLS = {1: "icmp", 6: "tcp", 17: "udp", 50: "esp"}
WITH_PORTS = frozenset({6, 17})


@dataclass(frozen=True)
class DeniedPacket:
    """A packet that iptables blocked. `where` is the rule's log prefix; `port` is the destination port."""

    where: str
    source: str
    target: str
    protocol: str
    port: int | None


def listen(group: int) -> socket.socket:
    """Open a netlink socket subscribed to an NFLOG group. Call it in the namespace that logs the packets."""
    reports = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER)
    reports.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, RECEIVE_BUFFER)
    reports.bind((0, 0))
    for kind, value in (
        (COMMAND, struct.pack("=B", BIND)),
        (MODE, struct.pack(">IBB", HEADER_BYTES, COPY_PACKET, 0)),
    ):
        body = struct.pack("=BBH", 0, 0, socket.htons(group)) + _attribute(kind, value)
        reports.send(struct.pack("=IHHII", 16 + len(body), CONFIG, REQUEST_WITH_ANSWER, 1, 0) + body)
        code = struct.unpack_from("=i", reports.recv(4096), 16)[0]
        if code:
            reports.close()
            raise OSError(-code, "the kernel does not report denied packets")
    return reports


def read(message: bytes) -> Iterator[DeniedPacket]:
    """Yields the IPv4 packets in one datagram of netlink messages."""
    offset = 0
    while offset + 16 <= len(message):
        length, kind = struct.unpack_from("=IH", message, offset)
        if length < 16:
            return
        if kind == PACKET:
            attributes = dict(_attributes(message[offset + 20 : offset + length]))
            where = attributes.get(PREFIX, b"").rstrip(b"\0").decode("ascii", "replace")
            packet = _packet(where, attributes.get(PAYLOAD, b""))
            if packet is not None:
                yield packet
        offset += (length + 3) & ~3


def _packet(where: str, raw: bytes) -> DeniedPacket | None:
    if len(raw) < 20 or raw[0] >> 4 != 4:
        return None
    number = raw[9]
    header = (raw[0] & 0xF) * 4
    port = None
    if number in WITH_PORTS and len(raw) >= header + 4:
        port = struct.unpack_from(">H", raw, header + 2)[0]
    source, target = (str(IPv4Address(raw[offset : offset + 4])) for offset in (12, 16))
    return DeniedPacket(where, source, target, PROTOCOLS.get(number, str(number)), port)


def _attribute(kind: int, value: bytes) -> bytes:
    return struct.pack("=HH", 4 + len(value), kind) + value + b"\0" * (-len(value) % 4)


def _attributes(raw: bytes) -> Iterator[tuple[int, bytes]]:
    offset = 0
    while offset + 4 <= len(raw):
        length, kind = struct.unpack_from("=HH", raw, offset)
        if length < 4:
            return
        yield kind & 0x7FFF, raw[offset + 4 : offset + length]
        offset += (length + 3) & ~3
