"""The probe program, against servers on loopback."""

import json
import socket
import socketserver
import ssl
import subprocess
import threading
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials

from quorate.cluster.verify import probe
from quorate.cluster.verify.probe_image import PROBE_SOURCE, PYTHON

from ....certificates import self_signed
from ....loopback import serving

HOST = "127.0.0.1"
KEYS = {"AccessKeyId": "ASIAEXAMPLE", "SecretAccessKey": "secret/key", "Token": "session-token"}


@pytest.fixture(autouse=True)
def _patient(monkeypatch):
    monkeypatch.setattr(probe, "_FIRST_ATTEMPT_SECONDS", 30)


def outcome(*test, seconds=0):
    return probe._retry(seconds, *test)


def free_port():
    with socket.create_server((HOST, 0)) as listener:
        return listener.getsockname()[1]


@pytest.fixture(scope="module")
def port():
    chosen = free_port()
    probe._serve("peer", 0, (HOST, chosen))  # Its threads keep serving.
    return chosen


@contextmanager
def http_server(respond, context=None):
    """Yield the port of a server whose `respond(request)` returns a status and a body, or None."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if response := respond(self):
                self.send_response(response[0])
                self.end_headers()
                with suppress(OSError):
                    self.wfile.write(response[1].encode())

        do_PUT = do_POST = do_GET

    server = ThreadingHTTPServer((HOST, 0), Handler)
    if context:
        server.socket = context.wrap_socket(server.socket, server_side=True)
    with serving(server):
        yield server.server_port


def test_the_program_runs_on_the_systems_python_without_site_packages(port):
    tests = [["exchange", HOST, port, "peer"], ["full-size", HOST, port, "peer"]]

    done = subprocess.run(
        [*PYTHON, "-", "test", "60", json.dumps(tests)], input=PROBE_SOURCE, capture_output=True, check=True
    )

    assert json.loads(done.stdout) == [["", ""], ["", ""]]


def test_a_response_from_another_probe_is_an_error(port):
    assert outcome("exchange", HOST, port, "another")[0] == "wrong-response"


def test_a_test_is_repeated_until_its_peer_listens():
    late = free_port()
    assert outcome("exchange", HOST, late, "late")[0] == "ECONNREFUSED"

    threading.Timer(0.15, probe._serve, ("late", 0, (HOST, late))).start()

    assert outcome("exchange", HOST, late, "late", seconds=30) == ("", "")


def test_a_lost_packet_is_sent_again_during_the_last_attempt(monkeypatch):
    """Otherwise, a path that starts to work late passes the TCP test, and seems to lose large packets."""
    received = []

    class Peer(socketserver.BaseRequestHandler):
        def handle(self):
            data, connection = self.request
            received.append(data)
            if len(received) > 1:
                connection.sendto(probe._receipt("peer", data), self.client_address)

    server = socketserver.UDPServer((HOST, 0), Peer)
    server.max_packet_size = 2**16
    monkeypatch.setattr(probe, "_exchange", lambda *_: None)
    with serving(server):
        assert outcome("full-size", HOST, server.server_address[1], "peer") == ("", "")


def test_packets_that_are_always_lost_fail_the_test(monkeypatch):
    monkeypatch.setattr(probe, "_FIRST_ATTEMPT_SECONDS", 0.1)
    with socket.socket(type=socket.SOCK_DGRAM) as silent:
        silent.bind((HOST, 0))
        code, detail = outcome("full-size", HOST, silent.getsockname()[1], "peer")
    assert code == "timeout" and detail.endswith("bytes are lost")


def test_a_name_must_resolve_to_the_expected_address():
    assert outcome("resolve", HOST, [HOST, "10.0.0.1"]) == ("", "")
    assert outcome("resolve", HOST, ["10.0.0.1"])[0] == "wrong-response"


def test_egress_needs_a_tls_handshake_with_a_trusted_certificate(tmp_path, monkeypatch):
    certificate, key = self_signed(tmp_path, HOST)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)

    with http_server(lambda _: None, context) as secure:
        untrusted = outcome("connect", HOST, secure, True)
        monkeypatch.setenv("SSL_CERT_FILE", str(certificate))
        trusted = outcome("connect", HOST, secure, True, seconds=10)

    assert (untrusted[0], trusted[0]) == ("tls", "")


@pytest.mark.parametrize(
    ("responses", "error"),
    [
        pytest.param({"GET": (401, "")}, "", id="hop limit of 1"),
        pytest.param({"GET": (401, ""), "PUT": (200, "token")}, "exposed", id="hop limit of 2"),
        pytest.param({"GET": (200, "iam/")}, "exposed", id="IMDSv1"),
        pytest.param({"GET": (403, ""), "PUT": (403, "")}, "", id="turned off"),
        pytest.param({"GET": (401, ""), "PUT": (429, "")}, "wrong-response", id="throttled"),
    ],
)
def test_isolation_passes_only_if_the_metadata_service_denies_access(responses, error):
    with http_server(lambda request: responses.get(request.command)) as metadata:
        assert outcome("isolated", HOST, metadata, 10)[0] == error


@pytest.mark.parametrize(("role", "error"), [("shop-service-uploads", ""), ("shop-worker", "wrong-role")])
def test_credentials_must_belong_to_the_expected_role(role, error, monkeypatch):
    def respond(request):
        if request.command == "GET":
            return (200, json.dumps(KEYS)) if request.headers["Authorization"] == "quorate" else (403, "")
        assert "Credential=ASIAEXAMPLE/" in request.headers["Authorization"]
        return 200, f"<Arn>arn:aws:sts::123456789012:assumed-role/{role}/probe.1</Arn>"

    with http_server(respond) as server:
        monkeypatch.setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", f"http://{HOST}:{server}/uploads")
        monkeypatch.setenv("AWS_CONTAINER_AUTHORIZATION_TOKEN", "quorate")
        found = outcome(
            "has-role", f"http://{HOST}:{server}", "us-east-1", "shop-service-uploads", seconds=10
        )

    assert found[0] == error
    assert not any(secret in found[1] for secret in KEYS.values())


def test_the_probe_signs_its_sts_request_as_botocore_does():
    host, body = "sts.eu-west-1.amazonaws.com", b"Action=GetCallerIdentity&Version=2011-06-15"
    request = AWSRequest(
        "POST", f"https://{host}/", {"Content-Type": "application/x-www-form-urlencoded"}, body
    )
    SigV4Auth(Credentials(*KEYS.values()), "sts", "eu-west-1").add_auth(request)

    headers = probe._signed_headers(KEYS, host, "eu-west-1", body, request.headers["X-Amz-Date"])

    assert headers["authorization"] == request.headers["Authorization"]
