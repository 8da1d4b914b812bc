"""A repository's IDs are read from a local stand-in for GitHub's API."""

import json
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest

from quorate.errors import Refused, Unknown, UsageError
from quorate.project.github.repository import Repository, resolve_repository

from ....loopback import http_server

SHOP = {"id": 22, "name": "Shop", "full_name": "Example/Shop", "owner": {"id": 11}, "default_branch": "trunk"}
RESPONSES = {
    "shop": (200, json.dumps(SHOP)),
    "moved": (301, ""),
    "private": (404, "{}"),
    "down": (502, ""),
    "portal": (200, "<html>"),
    "wildcard": (200, json.dumps(SHOP | {"id": "*"})),
    "ownerless": (200, json.dumps(SHOP | {"owner": None})),
}


@pytest.fixture(autouse=True)
def authorizations(monkeypatch):
    received = []

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            received.append(self.headers["Authorization"])
            status, body = RESPONSES[self.path.removeprefix("/repos/example/")]
            self.send_response_only(status)
            self.send_header("Location", "/repos/example/shop")
            self.end_headers()
            self.wfile.write(body.encode())

    with http_server(Handler, HTTPServer) as server:
        monkeypatch.setenv("GITHUB_API_URL", server.url)
        monkeypatch.setenv("GH_TOKEN", "hidden\n")
        monkeypatch.setenv("no_proxy", "*")
        yield received


def test_a_repository_resolves_to_its_ids_and_exact_name():
    assert resolve_repository("example/shop") == Repository("Example/Shop", 11, 22, "trunk")


def test_a_moved_repository_is_refused_and_the_token_follows_no_redirect(authorizations):
    with pytest.raises(Refused, match="moved to 'Example/Shop'"):
        resolve_repository("example/moved")
    assert authorizations == ["Bearer hidden", None]


@pytest.mark.parametrize("name", ["private", "down", "portal", "wildcard", "ownerless"])
def test_a_failed_lookup_says_how_to_set_the_ids(name):
    with pytest.raises(Refused if name == "private" else Unknown, match="ownerId"):
        resolve_repository(f"example/{name}")


def test_a_malformed_token_is_neither_sent_nor_printed(monkeypatch, authorizations):
    monkeypatch.setenv("GH_TOKEN", "hidden\nhidden")
    with pytest.raises(UsageError) as refused:
        resolve_repository("example/shop")
    assert "hidden" not in str(refused.value)
    assert authorizations == []
