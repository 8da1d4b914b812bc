"""A service's registry credentials are read from SwarmKit's response, or not at all."""

from pathlib import Path

import pytest

from quorate.errors import Unknown
from quorate.swarm.docker import manager_rpc
from quorate.swarm.docker.manager_rpc import bytes_field
from quorate.swarm.docker.stored_login import stored_login


def read(monkeypatch, status, response):
    monkeypatch.setattr(manager_rpc, "call", lambda *_, **__: (status, response))
    return stored_login("10.0.0.1", Path("ca.crt"), "id")


@pytest.mark.parametrize("login", ["", "c2VjcmV0"])
def test_the_stored_login_is_the_registry_auth_of_the_container_spec(monkeypatch, login):
    container = bytes_field(1, b"image") + (
        bytes_field(10, bytes_field(64, login.encode())) if login else b""
    )
    response = bytes_field(1, bytes_field(3, bytes_field(2, bytes_field(1, container))))
    assert read(monkeypatch, manager_rpc.OK, response) == login


@pytest.mark.parametrize(("status", "response"), [(manager_rpc.NOT_FOUND, b""), (0, b""), (0, b"\x0a\xff")])
def test_an_unexpected_response_is_not_taken_for_a_job_without_credentials(monkeypatch, status, response):
    with pytest.raises(Unknown):
        read(monkeypatch, status, response)
