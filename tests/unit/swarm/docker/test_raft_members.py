"""Membership calls are never forwarded, and a refusal is an error."""

from pathlib import Path
from unittest.mock import MagicMock

import pytest
from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.events import DataReceived, RequestReceived

from quorate.errors import Failed
from quorate.swarm.docker import manager_rpc
from quorate.swarm.docker.raft_members import read_raft_ids, remove_member

ADDRESS = "192.0.2.1:2377"


def serve(monkeypatch, status, response=b""):
    """Respond to one call in memory. Return a dictionary that receives its headers and its message."""
    server = H2Connection(H2Configuration(client_side=False, header_encoding="ascii"))
    server.initiate_connection()
    request = {}

    def receive(data):
        for event in server.receive_data(data):
            if isinstance(event, RequestReceived):
                request.update(event.headers)
            elif isinstance(event, DataReceived):
                request["message"] = event.data[5:]
                server.send_headers(1, [(":status", "200")])
                server.send_data(1, len(response).to_bytes(5, "big") + response)
                server.send_headers(1, [("grpc-status", str(status))], end_stream=True)

    stream = MagicMock(sendall=receive, recv=server.data_to_send)
    stream.__enter__.return_value = stream
    monkeypatch.setattr(manager_rpc, "_connect", lambda *_, **__: stream)
    return request


def test_members_are_listed_by_a_join_that_cannot_be_forwarded(monkeypatch):
    request = serve(monkeypatch, 0, b"\x08\x01\x12\x05\x08\x01\x12\x01a\x12\x05\x08\x07\x12\x01b")
    assert read_raft_ids(ADDRESS, Path("unused")) == {"a": 1, "b": 7}
    assert request["message"] == b"\x0a\x0e192.0.2.1:2377"
    assert "redirect" in request


def test_a_refused_removal_fails(monkeypatch):
    request = serve(monkeypatch, 8)
    with pytest.raises(Failed, match="Leave: the manager returned gRPC status 8"):
        remove_member(ADDRESS, Path("unused"), 7)
    assert request["message"] == b"\x0a\x02\x08\x07"
