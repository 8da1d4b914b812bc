"""A DNS server that resolves load balancers, their aliases, RDS and EFS. Source: RFC 1035, 4.1."""

from __future__ import annotations

import asyncio
import random
import socket
import struct
from collections.abc import Mapping, Sequence
from typing import Any

DNS_PORT = 53
HEADER = struct.Struct(">HHHHHH")
AUTHORITATIVE_ANSWER = 0x8400
RECURSION_DESIRED = 0x0100
RECURSION_AVAILABLE = 0x0080
NO_SUCH_NAME = 3
ADDRESS_IN_INTERNET = struct.pack(">HH", 1, 1)
NAME_OF_QUESTION = struct.pack(">H", 0xC000 | HEADER.size)
TIME_TO_LIVE = 0
"""The TTL of DNS responses, in seconds. AWS uses 60."""


class NameServer(asyncio.DatagramProtocol):
    """Serves DNS over UDP from `addresses`, which maps load balancer names to their nodes' addresses."""

    def __init__(self) -> None:
        self.addresses: Mapping[str, Sequence[str]] = {}
        self.others: Mapping[str, Sequence[str]] = {}
        self._transport: Any = None

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = transport

    def datagram_received(self, data: bytes, addr: tuple[str | Any, int]) -> None:
        try:
            response = _build_response(data, {**self.others, **self.addresses})
        except (IndexError, UnicodeDecodeError, struct.error):
            return  # Ignore malformed queries.
        self._transport.sendto(response, addr)


def _build_response(message: bytes, addresses: Mapping[str, Sequence[str]]) -> bytes:
    query_id, query_flags, *_ = HEADER.unpack_from(message)
    labels = []
    offset = HEADER.size
    while length := message[offset]:
        labels.append(message[offset + 1 : offset + 1 + length].decode("ascii").lower())
        offset += 1 + length
    question = message[HEADER.size : offset + 5]
    names = [".".join(labels), *(".".join(["*", *labels[start:]]) for start in range(1, len(labels)))]
    found = next((addresses[name] for name in names if name in addresses), None)
    records = list(found or ()) if question.endswith(ADDRESS_IN_INTERNET) else []
    random.shuffle(records)
    flags = AUTHORITATIVE_ANSWER | RECURSION_AVAILABLE | query_flags & RECURSION_DESIRED
    head = HEADER.pack(query_id, flags | (NO_SUCH_NAME if found is None else 0), 1, len(records), 0, 0)
    record = NAME_OF_QUESTION + ADDRESS_IN_INTERNET + struct.pack(">IH", TIME_TO_LIVE, 4)
    return head + question + b"".join(record + socket.inet_aton(address) for address in records)
