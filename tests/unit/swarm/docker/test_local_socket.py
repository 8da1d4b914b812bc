"""Probing which addresses accept connections, with real loopback sockets."""

from __future__ import annotations

import socket

from quorate.swarm.docker.local_socket import listening, powered


def test_probing_addresses_returns_those_that_accept_connections_in_the_given_order() -> None:
    with socket.create_server(("127.0.0.1", 0)) as first, socket.create_server(("127.0.0.1", 0)) as second:
        with socket.create_server(("127.0.0.1", 0)) as closed:
            refusing = f"127.0.0.1:{closed.getsockname()[1]}"
        accepting = [f"127.0.0.1:{server.getsockname()[1]}" for server in (first, second)]
        addresses = [refusing, accepting[1], "127.0.0.1:none", accepting[0]]
        assert listening(addresses, 5.0) == (accepting[1], accepting[0])
        assert listening([refusing], 5.0) == ()
        assert listening([], 5.0) == ()
        assert powered([refusing, accepting[0]], 5.0) == (refusing, accepting[0])
