"""Resent polls behave like botocore's calls, against a local HTTPS or HTTP server."""

import json
import ssl
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from ipaddress import ip_address
from threading import Thread

import botocore.session
import pytest
from botocore.exceptions import ClientError
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from quorate.swarm.cloud.signed_polls import SIGNATURE_SECONDS, SignedPolls, _tls_context

SESSION = botocore.session.Session()


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        self.server.seen.append((dict(self.headers), self.rfile.read(int(self.headers["Content-Length"]))))
        response = self.server.responses.pop(0)
        if response is None:
            self.close_connection = True
            return
        body = json.dumps(response).encode()
        self.send_response_only(400 if "__type" in response else 200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


@pytest.fixture
def certificate(tmp_path, monkeypatch):
    """A self-signed certificate for 127.0.0.1 and its key, in one file that the system trusts."""
    key, name, now = (
        ec.generate_private_key(ec.SECP256R1()),
        x509.Name.from_rfc4514_string("CN=aws"),
        datetime.now(UTC),
    )
    signed = (
        x509.CertificateBuilder(name, name, key.public_key(), 1, now, now + timedelta(days=1))
        .add_extension(x509.SubjectAlternativeName([x509.IPAddress(ip_address("127.0.0.1"))]), critical=False)
        .sign(key, hashes.SHA256())
    )
    path = tmp_path / "aws.pem"
    private = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    path.write_bytes(signed.public_bytes(Encoding.PEM) + private)
    monkeypatch.setenv("SSL_CERT_FILE", str(path))
    _tls_context.cache_clear()
    yield str(path)
    _tls_context.cache_clear()


@pytest.fixture(params=["https", "http"])
def server(request, certificate):
    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        if request.param == "https":
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate)
            server.socket = context.wrap_socket(server.socket, server_side=True)
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        client = SESSION.create_client(
            "dynamodb",
            region_name="us-east-1",
            endpoint_url=f"{request.param}://127.0.0.1:{server.server_port}",
            verify=certificate,
            aws_access_key_id="test",
            aws_secret_access_key="test",
        )
        server.seen, server.now = [], 0
        polls = SignedPolls(client, lambda: server.now)
        server.poll = lambda key="a": polls.call("get_item", TableName="table", Key={"id": {"S": key}})[
            "Item"
        ]
        yield server
        server.shutdown()
        client.close()


def item(value):
    return {"Item": {"value": {"B": value}}}


def built(server):
    return len({headers["amz-sdk-invocation-id"] for headers, _ in server.seen})


def test_dynamodb_polls_reuse_one_signed_request_and_return_the_current_value(server):
    server.responses = [item("YQ=="), item("YQ=="), item("YQ=="), item("Yg==")]
    assert [server.poll()["value"]["B"] for _ in range(4)] == [b"a", b"a", b"a", b"b"]
    assert server.seen == [server.seen[0]] * 4


def test_a_dynamodb_poll_is_signed_again_if_its_arguments_change_or_it_is_too_old(server):
    server.responses = [item("")] * 3
    server.poll()
    server.poll("b")
    server.now += SIGNATURE_SECONDS
    server.poll()
    assert built(server) == 3


@pytest.mark.parametrize("failure", [None, {"__type": "ExpiredTokenException"}])
def test_a_failed_presigned_dynamodb_poll_falls_back_to_botocore_for_a_fresh_value(server, failure):
    server.responses = [item(""), item(""), failure, {"__type": "AccessDeniedException"}, item("Yg==")]
    server.poll()
    server.poll()
    with pytest.raises(ClientError, match="AccessDenied"):
        server.poll()
    assert server.poll()["value"]["B"] == b"b"
    assert built(server) == 3


@pytest.mark.parametrize("server", ["https"], indirect=True)
def test_a_presigned_dynamodb_request_is_not_resent_to_an_untrusted_server(server, monkeypatch):
    monkeypatch.delenv("SSL_CERT_FILE")  # Only botocore still trusts the certificate.
    server.responses = [item("")] * 2
    server.poll()
    server.poll()
    assert built(server) == len(server.seen) == 2
