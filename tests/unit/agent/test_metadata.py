"""The IMDSv2 client gets a session token first, and retries while the service is unavailable."""

from __future__ import annotations

import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from quorate.agent.metadata import Metadata
from quorate.errors import Failed, Unknown
from quorate.swarm.retry import Deadline

FACTS = {
    "/latest/user-data": "{}",
    "/latest/meta-data/instance-id": "i-1",
    "/latest/meta-data/local-ipv4": "10.20.0.4",
    "/latest/meta-data/mac": "02:00:00:00:00:05",
    "/latest/meta-data/network/interfaces/macs/02:00:00:00:00:05/vpc-id": "vpc-1",
    "/latest/meta-data/autoscaling/target-lifecycle-state": "Terminated",
}


class Service(ThreadingHTTPServer):
    """Serves `FACTS`. `script` lists status codes to return first, for any path."""

    script: list[int]
    sessions: int


class Handler(BaseHTTPRequestHandler):
    server: Service

    def do_PUT(self) -> None:
        self.server.sessions += 1
        self._respond(200, f"session-{self.server.sessions}")

    def do_GET(self) -> None:
        if self.server.script:
            self._respond(self.server.script.pop(0), "")
        elif self.headers.get("X-aws-ec2-metadata-token") != f"session-{self.server.sessions}":
            self._respond(401, "")
        else:
            self._respond(200 if self.path in FACTS else 404, FACTS.get(self.path, ""))

    def _respond(self, status: int, body: str) -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_: object) -> None:
        pass


@pytest.fixture
def service() -> Iterator[Service]:
    server = Service(("127.0.0.1", 0), Handler)
    server.script, server.sessions = [], 0
    thread = threading.Thread(target=server.serve_forever, daemon=True)
    thread.start()
    yield server
    server.shutdown()
    server.server_close()


def client(service: Service) -> Metadata:
    return Metadata(f"http://127.0.0.1:{service.server_address[1]}")


def test_one_instance_metadata_session_is_reused_for_all_requests(service: Service) -> None:
    metadata = client(service)
    identity = metadata.identity(Deadline(5))
    assert (identity.instance, identity.address) == ("i-1", "10.20.0.4")
    assert metadata.vpc() == "vpc-1"
    assert metadata.must_terminate()
    assert service.sessions == 1


def test_an_expired_instance_metadata_session_is_renewed(service: Service) -> None:
    metadata = client(service)
    assert metadata.get("user-data") == b"{}"
    service.sessions += 1
    assert metadata.get("user-data") == b"{}"


def test_a_missing_instance_metadata_path_returns_none(service: Service) -> None:
    assert client(service).get("meta-data/tags") is None


@pytest.mark.parametrize("statuses", [[500, 503], [404, 404], [401, 401, 401]])
def test_metadata_errors_are_retried_until_the_service_responds(
    service: Service, statuses: list[int]
) -> None:
    service.script = list(statuses)
    assert client(service).wait_for("user-data", Deadline(10)) == b"{}"


def test_a_persistent_metadata_error_is_reported_with_its_status_code(service: Service) -> None:
    service.script = [503] * 1000
    with pytest.raises(Failed, match="the service returned 503"):
        client(service).wait_for("user-data", Deadline(0.5))


def test_an_unreachable_metadata_service_raises_the_unknown_state_error() -> None:
    with pytest.raises(Unknown, match="no response"):
        Metadata("http://127.0.0.1:9").get("user-data")
