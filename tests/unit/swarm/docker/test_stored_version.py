"""Only a well-formed response proves how far a manager has applied the log."""

from pathlib import Path

import pytest

from quorate.errors import Unknown
from quorate.swarm.docker import stored_version
from quorate.swarm.docker.manager_rpc import bytes_field

META = bytes_field(2, bytes_field(1, b"\x08\x91\x4e"))
RESPONSE = bytes_field(1, bytes_field(1, b"n" * 200) + b"\x48\x01" + META)


def read(monkeypatch, *response):
    monkeypatch.setattr(stored_version, "call", lambda *_, **__: response)
    return stored_version.stored_version("manager", Path("unused"), "n1")


def test_a_managers_stored_raft_version_is_extracted_from_its_grpc_response(monkeypatch):
    assert read(monkeypatch, 0, RESPONSE) == 10_001
    assert read(monkeypatch, 5, b"") is None


def test_a_managers_raft_version_is_unknown_after_an_error_or_a_truncated_response(monkeypatch):
    for response in [(7, RESPONSE), *((0, RESPONSE[:end]) for end in range(len(RESPONSE)))]:
        with pytest.raises(Unknown):
            read(monkeypatch, *response)
