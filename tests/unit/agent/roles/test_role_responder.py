"""What a task receives from the endpoint, and how its session is renewed."""

import asyncio
import os
import socket
import threading
import time
from contextlib import ExitStack

import msgspec
import pytest
from botocore.credentials import ContainerProvider

from quorate.agent.journal import Journal
from quorate.agent.roles.endpoint.responder import Responder, serve_tasks
from quorate.agent.roles.endpoint.sessions import Session
from quorate.agent.roles.protocol import Credentials, Outcome

GOOD = b"GET /uploads HTTP/1.1\r\nHost: x\r\nauthorization: quorate\r\n\r\n"


def issued(key, seconds=3600):
    return Outcome(Credentials(key, "secret", "token", time.time(), time.time() + seconds))


@pytest.fixture
def serve():
    """Yield a function that serves an outcome on a new listener, and returns its address."""
    ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    responder, containers = Responder(ours), []
    thread = threading.Thread(target=asyncio.run, args=(serve_tasks(theirs),))
    thread.start()

    def open_listener(outcome):
        containers.append(str(len(containers)))
        with socket.create_server(("127.0.0.1", 0)) as listener:
            responder.open(containers[-1], listener, outcome)
            return listener.getsockname()

    with theirs:
        with ours:
            yield open_listener
            for container in containers:
                responder.update(container, None)
        thread.join()


def exchange(address, request):
    with socket.create_connection(address, 30) as connection:
        connection.sendall(request)
        return connection.recv(65536)


def test_botocore_reads_the_credentials_of_the_listener_whatever_path_it_requests(serve):
    addresses = {key: serve(issued(key)) for key in ("first", "second")}

    for key, (host, port) in addresses.items():
        variables = {
            "AWS_CONTAINER_CREDENTIALS_FULL_URI": f"http://{host}:{port}/first",
            "AWS_CONTAINER_AUTHORIZATION_TOKEN": "quorate",
        }
        credentials = ContainerProvider(variables).load()
        assert credentials.get_frozen_credentials()[:3] == (key, "secret", "token")
        assert not credentials.refresh_needed()


@pytest.mark.parametrize(
    ("outcome", "request_bytes", "status"),
    [
        (issued("key"), b"GET / HTTP/1.1\r\nHost: x\r\n\r\n", 401),
        (issued("key"), GOOD.replace(b"quorate", b"quorate2"), 401),
        (issued("key"), b"GET / HTTP/1.1\r\n\r\nAuthorization: quorate\r\n\r\n", 401),
        (issued("key"), GOOD.replace(b"GET", b"POST"), 400),
        (issued("key"), GOOD[:-2].ljust(8192, b"x"), 400),
        (issued("key", seconds=-1), GOOD, 503),
        (Outcome(reason="no manager"), GOOD, 503),
        (Outcome(reason="unknown role", refused=True), GOOD, 403),
    ],
    ids=range(8),
)
def test_an_invalid_request_or_an_expired_session_gets_no_credentials(serve, outcome, request_bytes, status):
    response = exchange(serve(outcome), request_bytes)

    assert int(response.split()[1]) == status and b"secret" not in response


def test_a_task_that_holds_many_connections_delays_only_itself(serve):
    greedy, other = serve(issued("greedy")), serve(issued("other"))
    with ExitStack() as stack:
        before = len(os.listdir("/dev/fd"))  # noqa: PTH208
        for _ in range(100):
            stack.enter_context(socket.create_connection(greedy, 30))

        assert b'"other"' in exchange(other, GOOD)
        assert len(os.listdir("/dev/fd")) - before < 100 + 30  # noqa: PTH208

    assert b'"greedy"' in exchange(greedy, GOOD)


def run_session(file, outcomes):
    """Return what a session publishes for these responses of the managers, with its readiness before each."""
    exited, exit_task = os.pipe()
    remaining, published = list(outcomes), []

    def publish(outcome):
        published.append((outcome.credentials, session.ready.is_set(), session.stored().credentials))
        if not remaining:
            os.close(exit_task)

    session = Session("task", file, lambda _: remaining.pop(0), 0.01, Journal("test", quiet=True))
    session.run(exited, publish)
    os.close(exited)
    return published


def test_a_session_keeps_its_credentials_through_failures_until_the_task_exits(tmp_path):
    first, second, failure = issued("first"), issued("second"), Outcome(reason="no manager")

    published = run_session(tmp_path / "c", [failure, first, failure, Outcome(refused=True), second])

    served, ready, stored = zip(*published, strict=True)
    assert served == stored == (None, *[first.credentials] * 3, second.credentials)
    assert ready == (False, False, True, True, True)
    assert list(tmp_path.iterdir()) == []


def test_a_restarted_session_keeps_its_stored_credentials_while_no_manager_responds(tmp_path):
    stored = issued("stored").credentials
    (tmp_path / "c").write_bytes(msgspec.json.encode(stored))

    assert run_session(tmp_path / "c", [Outcome(reason="no manager")]) == [(stored, True, stored)]
