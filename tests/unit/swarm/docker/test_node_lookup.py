"""Only an explicit gRPC status decides whether a node is a member."""

from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace

import pytest
from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.events import StreamEnded

from quorate.errors import Unknown
from quorate.swarm.docker import manager_rpc, node_lookup


@pytest.fixture
def look_up(monkeypatch):
    """Query an in-memory HTTP/2 server whose response arrives one byte at a time."""

    def run(respond):
        server = H2Connection(H2Configuration(client_side=False))
        server.initiate_connection()

        def receive(data):
            if any(isinstance(event, StreamEnded) for event in server.receive_data(data)):
                respond(server)

        stream = SimpleNamespace(sendall=receive, recv=lambda _: server.data_to_send(1))
        monkeypatch.setattr(manager_rpc, "_connect", lambda *_, **__: nullcontext(stream))
        return node_lookup.has_node(["manager"], Path("unused"), "n1")

    return run


def headers_only(*headers):
    return lambda server: server.send_headers(1, [(":status", "200"), *headers], end_stream=True)


def test_a_node_lookup_with_grpc_status_ok_means_that_the_node_is_in_the_swarm(look_up):
    def respond(server):
        server.send_headers(1, [(":status", "200")])
        server.send_data(1, bytes(5))
        server.send_headers(1, [("grpc-status", "0")], end_stream=True)

    assert look_up(respond) is True


def test_a_node_lookup_with_grpc_status_not_found_means_that_the_node_was_removed(look_up):
    assert look_up(headers_only(("grpc-status", "5"))) is False


def invalid_headers(server):
    server.config.validate_outbound_headers = False
    server.send_headers(1, [("grpc-status", "5")], end_stream=True)


@pytest.mark.parametrize(
    "respond",
    [
        headers_only(("grpc-status", "14")),
        headers_only(("grpc-status", "x")),
        headers_only(),
        invalid_headers,
        lambda server: server.reset_stream(1),
        lambda server: None,
    ],
    ids=["no leader", "invalid status", "no status", "protocol error", "reset", "closed"],
)
def test_a_node_lookup_with_an_unexpected_grpc_response_has_an_unknown_result(look_up, respond):
    with pytest.raises(Unknown, match="node n1"):
        look_up(respond)
