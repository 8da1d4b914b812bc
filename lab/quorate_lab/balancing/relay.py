"""Proxy the load balancer connections that need TLS termination, a PROXY header or source NAT."""

from __future__ import annotations

import asyncio
import random
import socket
import ssl
import struct
import tempfile
from collections.abc import Iterable
from contextlib import suppress

from quorate_lab.balancing.node_connections import Streams, connect_from
from quorate_lab.balancing.proxy_header import proxy_header
from quorate_lab.balancing.target_choice import NodePort

CONNECT_SECONDS = 10.0
BACKLOG = 1024
RESET_AT_CLOSE = struct.pack("ii", 1, 0)  # SO_LINGER enabled, with a timeout of zero.

_Binding = tuple[str, int, bytes | None]
"""The address, the port and the certificate of one listening socket."""


class Relays:
    """The TCP proxies of all load balancer nodes. They run in the simulated VPC's network namespace."""

    def __init__(self) -> None:
        self._ports: dict[_Binding, NodePort] = {}
        self._servers: dict[_Binding, asyncio.Server] = {}
        self._tls_contexts: dict[_Binding, ssl.SSLContext] = {}
        self._connections: dict[asyncio.Task[None], tuple[str, int, str]] = {}
        """The node address, listener port and target instance of each open connection."""

    async def follow(self, ports: Iterable[NodePort]) -> None:
        """Listen on the listener ports that need a TCP proxy, and reset connections to dropped targets."""
        self._ports = {
            (port.node.address, port.listener.port, port.listener.certificate): port
            for port in ports
            # Without its certificate a TLS listener would take plain text.
            if port.relayed and (port.listener.certificate or port.listener.protocol != "TLS")
        }
        for binding in self._servers.keys() - self._ports.keys():
            self._servers.pop(binding).close()
            self._tls_contexts.pop(binding, None)
        for binding in self._ports.keys() - self._servers.keys():
            self._servers[binding] = await self._listen(binding)
        # A changed policy applies to later handshakes. The port and its connections stay open.
        for binding, context in self._tls_contexts.items():
            context.set_alpn_protocols(self._ports[binding].listener.alpn_protocols)
        to_reset = {
            (*binding[:2], target.instance_id)
            for binding, port in self._ports.items()
            for target in port.to_reset
        }
        for connection, flow in self._connections.items():
            if flow in to_reset:
                connection.cancel()

    async def _listen(self, binding: _Binding) -> asyncio.Server:
        address, number, certificate = binding

        async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            try:
                await self._relay(self._ports.get(binding), (reader, writer))
            except (OSError, asyncio.CancelledError):
                _reset(writer)
            else:
                writer.close()

        context = None
        if certificate:
            context = _tls_context(certificate, self._ports[binding].listener.alpn_protocols)
            self._tls_contexts[binding] = context
        return await asyncio.start_server(serve, address, number, ssl=context, backlog=BACKLOG)

    async def _relay(self, port: NodePort | None, client: Streams) -> None:
        peer = client[1].get_extra_info("peername")
        if port is None or not port.receivers or peer is None:
            raise ConnectionResetError
        node = port.node
        listener = port.listener
        target = random.choice(port.receivers)  # noqa: S311 - stands for AWS's hash of the flow
        task = asyncio.current_task()
        assert task is not None
        self._connections[task] = (node.address, listener.port, target.instance_id)
        task.add_done_callback(self._connections.pop)
        source = peer[0] if listener.preserves_address else None
        async with asyncio.timeout(CONNECT_SECONDS):
            server = await connect_from(node, target.address, target.port, source)
        if listener.proxy_protocol:
            server[1].write(proxy_header(peer, (node.private_address, listener.port)))
        directions = [asyncio.create_task(_copy(*pair)) for pair in ((client, server), (server, client))]
        try:
            await asyncio.gather(*directions)
        except BaseException:
            for direction in directions:
                direction.cancel()
            _reset(server[1])
            raise
        server[1].close()


async def _copy(source: Streams, sink: Streams) -> None:
    """Copy data in one direction until EOF, then forward the EOF."""
    reader = source[0]
    writer = sink[1]
    while data := await reader.read(1 << 16):
        writer.write(data)
        await writer.drain()
    if writer.can_write_eof():
        writer.write_eof()
    else:
        writer.close()  # TLS does not support half-closed connections.


def _reset(writer: asyncio.StreamWriter) -> None:
    sock = writer.get_extra_info("socket") if not writer.is_closing() else None
    if sock is not None:
        with suppress(OSError):
            sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET_AT_CLOSE)
    writer.transport.abort()


def _tls_context(certificate: bytes, alpn_protocols: Iterable[str]) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.set_alpn_protocols(alpn_protocols)
    with tempfile.NamedTemporaryFile() as file:  # The ssl module loads keys only from files.
        file.write(certificate)
        file.flush()
        context.load_cert_chain(file.name)
    return context
