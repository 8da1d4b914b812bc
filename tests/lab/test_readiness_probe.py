"""The readiness probe's script, run by a real BusyBox against servers on loopback."""

import os
import socket
import socketserver
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from quorate.app.routes.readiness import with_probe
from quorate.deploy.probe_terms import ProbeTerms, with_terms
from quorate.deploy.stack_specs import container_of
from quorate_lab.hosts.node_programs import static_busybox

from ..loopback import serving
from .waiting import eventually

FUTURE = 2**32
DURING_A_RELEASE = ProbeTerms(FUTURE)
OK = b"HTTP/1.1 200 OK\r\n"


class Http(socketserver.BaseRequestHandler):
    def handle(self):
        if request := self.request.recv(1000):
            self.server.requests.append(request)
            time.sleep(self.server.delay)
            self.request.sendall(self.server.response)


class Dns(socketserver.BaseRequestHandler):
    """Knows only the names that contain `serving`."""

    def handle(self):
        query, connection = self.request
        header, answer = bytes.fromhex("8183 0001 0000 0000 0000"), b""
        if b"serving" in query:
            header = bytes.fromhex("8180 0001 0001 0000 0000")
            answer = bytes.fromhex("c00c 0001 0001 00000001 0004") + socket.inet_aton("127.0.0.3")
        connection.sendto(query[:2] + header + query[12:] + answer, self.client_address)


@pytest.fixture
def server(tmp_path):
    def probe(terms=DURING_A_RELEASE, check=None, hosts="shop.example.com", timeout=None, programs=None):
        programs = programs or static_busybox().parent
        labels = {"quorate.host": hosts, "quorate.port": str(server.server_address[1])}
        spec = {"Name": "shop_web", "Labels": labels, "TaskTemplate": {}}
        spec = with_terms(with_probe(spec, {"Healthcheck": {"Test": check}}), terms)
        command = [
            word.replace("/.quorate/", f"{programs}/")
            .replace("/dev/shm", str(tmp_path))
            .replace("127.0.0.11", f"127.0.0.1:{dns.server_address[1]}")
            for word in container_of(spec)["Healthcheck"]["Test"][1:]
        ]
        environment = {"PATH": f"{tmp_path}:{os.defpath}", "port": "own"}
        result = subprocess.run(
            command, capture_output=True, text=True, env=environment, timeout=timeout, check=False
        )
        return "ready" if result.returncode == 0 else result.stdout + result.stderr

    with (
        serving(socketserver.TCPServer(("127.0.0.2", 0), Http)) as server,
        serving(socketserver.UDPServer(("127.0.0.1", 0), Dns)) as dns,
    ):
        server.probe, server.requests, server.response, server.delay = probe, [], OK, 0
        yield server


@pytest.mark.parametrize(
    ("response", "result"),
    [
        (b"", "gets no response"),
        (b"HTTP/1.1 103 Early Hints\r\nLink: 200\r\n\r\nHTTP/1.1 500 Error\r\n", "returns 500"),
        (b"HTTP/1.1 404\r\n", "ready"),
    ],
)
@pytest.mark.parametrize("check", [None, ["CMD", "true"]])
def test_an_open_port_is_ready_only_with_a_status_below_500(server, response, result, check):
    server.response = response
    assert result in server.probe(check=check) and result in server.probe(check=check)
    assert server.requests[0].startswith(b"GET / HTTP/1.1\r\nHost: shop.example.com\r\n")


def test_each_strict_address_must_answer_below_400(server):
    server.response, terms = b"HTTP/1.1 400 Bad\r\n", ProbeTerms(FUTURE, frozenset({"b.example.com/api"}))
    assert "b.example.com/api returns 400" in server.probe(terms, hosts="a.example.com,b.example.com/api")
    assert server.requests[1].startswith(b"GET /api HTTP/1.1\r\nHost: b.example.com\r\n")


def test_after_the_expiry_a_response_is_required_only_while_a_predecessor_serves(server):
    server.response = b"HTTP/1.1 500 Error\r\n"
    assert "returns 500" in server.probe(ProbeTerms(predecessors=("web.1.gone", "web.2.serving")))
    assert server.probe(ProbeTerms(predecessors=("web.1.gone",))) == "ready"


def test_a_probe_during_the_tasks_shutdown_keeps_the_earlier_cause(server):
    server.response = b"HTTP/1.1 500 Error\r\n"
    cause = server.probe()
    server.shutdown()
    server.server_close()
    assert server.probe() == server.probe(check=["CMD", "false"]) == cause


def test_a_ready_task_gets_no_more_requests_and_fails_if_its_port_closes(server):
    assert (server.probe(), server.probe(), len(server.requests)) == ("ready", "ready", 1)
    server.shutdown()
    server.server_close()
    assert "set HOSTNAME=0.0.0.0" in server.probe()


def test_the_services_own_check_runs_with_its_own_programs_before_and_after_the_proof(server, tmp_path):
    (tmp_path / "wget").write_text('#!/bin/sh\necho "$port $1"; exit "$2"\n')
    (tmp_path / "wget").chmod(0o755)
    results = [server.probe(check=["CMD", "wget", "a $b", code]) for code in "101"]
    assert (results, len(server.requests)) == (["own a $b\n", "ready", "own a $b\n"], 1)
    assert server.probe(check=["CMD-SHELL", "wget $port 1"]) == "own own\n"


def test_a_first_response_may_take_longer_than_the_checks_timeout(server):
    server.delay = 2
    with pytest.raises(subprocess.TimeoutExpired):
        server.probe(timeout=1)
    eventually(lambda: server.probe() == "ready")
    assert len(server.requests) == 1


def test_a_probe_does_not_repeat_a_proof_that_ends_while_it_starts(server, tmp_path):
    gate = tmp_path / "gate"
    os.mkfifo(gate)
    (tmp_path / "busybox").write_text(
        f'#!/bin/sh\n[ "$1" != mkdir ] || cat {gate}\nexec {static_busybox()} "$@"\n'
    )
    (tmp_path / "busybox").chmod(0o755)
    with ThreadPoolExecutor() as pool:
        late = pool.submit(server.probe, programs=tmp_path)
        with gate.open("w"):  # The late probe waits just before it takes the lock.
            assert server.probe() == "ready"
    assert late.result() == "ready"
    assert len(server.requests) == 1


@pytest.mark.parametrize(
    ("headers", "result"),
    [
        ("Location: http://localhost:8000/login", "redirects to localhost, unlike"),
        ("Server: Caddy\r\nlocation: https://shop.example.com/", "redirects endlessly, unlike"),
        ("Location: /\r\nSet-Cookie: seen=1", "ready"),
        ("Location: /login?next=http://localhost/", "ready"),
        ("Location: https://localhost.example.com/\r\n\r\nLocation: //localhost", "ready"),
    ],
)
def test_a_broken_redirect_is_unready_only_if_the_serving_release_works(server, headers, result):
    server.response = f"HTTP/1.1 302 Found\r\n{headers}\r\n\r\n".encode()
    assert result in server.probe(ProbeTerms(FUTURE, frozenset({"shop.example.com/"})))
    assert server.probe() == "ready"
