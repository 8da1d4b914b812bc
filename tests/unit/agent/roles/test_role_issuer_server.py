"""The endpoint's client and the issuer's server, over real mutual TLS on loopback."""

import datetime
import json
import socket
import ssl
import threading
from contextlib import ExitStack, suppress

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from quorate.agent.journal import Journal
from quorate.agent.roles.endpoint.issuers import Issuers
from quorate.agent.roles.issuer import server as server_module
from quorate.agent.roles.issuer.server import IssuerServer
from quorate.agent.roles.protocol import Credentials, Outcome
from quorate.swarm.docker import manager_rpc

pytestmark = pytest.mark.filterwarnings("error::pytest.PytestUnhandledThreadExceptionWarning")

TASK = "t" * 25
PEM = serialization.Encoding.PEM
ISSUED = Outcome(Credentials("key", "secret", "token", 0.0, 3600.0))


class Authority:
    """A swarm's CA, which writes a node's files as SwarmKit does."""

    def __init__(self, directory):
        self.directory, self.key = directory, ec.generate_private_key(ec.SECP256R1())
        self.root, self.intermediate = self.certify(self.key), b""

    def certify(self, key):
        usage = x509.KeyUsage(False, False, False, False, False, True, True, False, False)
        return self.sign("swarm-ca", key, x509.BasicConstraints(True, None), usage)

    def start_rotation(self):
        """Sign with a new key, which the old one certifies. Nodes keep the old root until the end."""
        key = ec.generate_private_key(ec.SECP256R1())
        self.intermediate, self.key = self.certify(key), key

    def sign(self, name, key, *extensions):
        now, day = datetime.datetime.now(datetime.UTC), datetime.timedelta(days=1)
        issuer, subject = (x509.Name.from_rfc4514_string(f"CN={text}") for text in ("swarm-ca", name))
        builder = x509.CertificateBuilder(issuer, subject, key.public_key(), 1, now - day, now + day)
        identifiers = [x509.SubjectKeyIdentifier.from_public_key(key.public_key())]
        if subject != issuer:  # as in Go's crypto/x509
            identifiers.append(x509.AuthorityKeyIdentifier.from_issuer_public_key(self.key.public_key()))
        for extension in (*extensions, *identifiers):
            builder = builder.add_extension(extension, critical=isinstance(extension, x509.BasicConstraints))
        return builder.sign(self.key, hashes.SHA256()).public_bytes(PEM)

    def node(self, name, role="worker", managers=("127.0.0.1",)):
        """Return the path of the node's copy of the CA certificate."""
        folder, key = self.directory / name / "certificates", ec.generate_private_key(ec.SECP256R1())
        folder.mkdir(parents=True, exist_ok=True)
        names = x509.SubjectAlternativeName([x509.DNSName(f"swarm-{role}")])
        (folder / "swarm-node.crt").write_bytes(self.sign(name, key, names) + self.intermediate)
        secret = key.private_bytes(PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
        (folder / "swarm-node.key").write_bytes(secret.replace(b"\n", b"\nkek-version: 0\n\n", 1))
        (folder / "swarm-root-ca.crt").write_bytes(self.root)
        peers = [{"node_id": "m", "addr": f"{address}:2377"} for address in managers]
        (folder.parent / "state.json").write_text(json.dumps(peers))
        return folder / "swarm-root-ca.crt"


@pytest.fixture
def swarm(tmp_path):
    return Authority(tmp_path)


@pytest.fixture
def requests():
    return []


@pytest.fixture
def port(swarm, requests):
    def issue(node, task):
        requests.append((node, task))
        return ISSUED

    def serve():
        with suppress(OSError):
            server.serve(listener)

    server = IssuerServer(swarm.node("m1", "manager"), issue, Journal("test", quiet=True))
    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=serve, daemon=True).start()
        yield listener.getsockname()[1]
        listener.shutdown(socket.SHUT_RDWR)


def test_the_issuer_takes_the_node_from_the_certificate_and_any_manager_will_do(swarm, port, requests):
    issuers = Issuers(swarm.node("w1", managers=("127.0.0.2", "127.0.0.1", "127.0.0.3")), port)

    assert [issuers.request(TASK) for _ in range(3)] == [ISSUED] * 3
    assert requests == [("w1", TASK)] * 3


def test_the_issuer_ignores_a_client_without_a_certificate_of_this_swarm(swarm, port, requests, tmp_path):
    stranger = Authority(tmp_path / "other").node("w1")
    stranger.write_bytes(swarm.root)
    tls = ssl.create_default_context(cafile=stranger)

    assert not Issuers(stranger, port).request(TASK).final
    with (
        tls.wrap_socket(
            socket.create_connection(("127.0.0.1", port)), server_hostname="swarm-manager"
        ) as stream,
        suppress(OSError),
    ):
        stream.sendall(f"{TASK}\n".encode())
        assert stream.recv(1) == b""
    assert requests == []


def test_a_node_trusts_an_issuer_only_once_it_has_a_manager_certificate(swarm, port, requests):
    issuers = Issuers(swarm.node("w1"), port)

    swarm.node("m1", "worker")
    assert not issuers.request(TASK).final and requests == []
    swarm.node("m1", "manager")
    assert issuers.request(TASK) == ISSUED


def test_credentials_are_issued_while_a_ca_rotation_waits_for_another_node(swarm, port):
    swarm.start_rotation()
    swarm.node("m1", "manager")
    root = swarm.node("w1")

    assert Issuers(root, port).request(TASK) == ISSUED
    manager_rpc._connect(f"127.0.0.1:{port}", root, as_node=True).close()

    root.write_bytes(swarm.certify(swarm.key))  # The rotation ends, and this node learns it first.
    assert Issuers(root, port).request(TASK) == ISSUED


def test_a_rotated_node_trusts_no_intermediate_but_its_own(swarm, port, requests, tmp_path):
    other = Authority(tmp_path / "other")
    other.start_rotation()
    stranger = other.node("w1")
    stranger.write_bytes(swarm.root)

    assert not Issuers(stranger, port).request(TASK).final and requests == []


@pytest.mark.parametrize("task", ["", "t" * 12, "../nodes/" + "t" * 16, "é" * 25, "t" * 1000])
def test_the_issuer_refuses_anything_but_a_full_task_id(swarm, port, requests, task):
    assert Issuers(swarm.node("w1"), port).request(task).refused
    assert requests == []


def test_a_node_that_exceeds_its_rate_limit_does_not_affect_another(swarm, port, monkeypatch):
    monkeypatch.setattr(server_module, "_NODE_LIMIT", (0.001, 3))
    greedy = Issuers(swarm.node("w1"), port)

    outcomes = [greedy.request(TASK) for _ in range(4)]

    assert outcomes[:3] == [ISSUED] * 3 and "too many requests" in outcomes[3].reason
    assert Issuers(swarm.node("w2"), port).request(TASK) == ISSUED


@pytest.fixture
def small_total(monkeypatch):
    monkeypatch.setattr(server_module, "_TOTAL_LIMIT", (0.001, 2))


def test_all_nodes_together_cannot_exceed_the_issuers_rate_limit(swarm, small_total, port):
    outcomes = [Issuers(swarm.node(f"w{number}"), port).request(TASK) for number in range(3)]

    assert outcomes[:2] == [ISSUED] * 2 and "too many requests" in outcomes[2].reason


def test_idle_connections_are_closed_oldest_first_and_block_no_node(swarm, port, monkeypatch):
    monkeypatch.setattr(server_module, "_MAX_WAITING", 4)
    monkeypatch.setattr(server_module, "_CLIENT_SECONDS", 60.0)
    with ExitStack() as stack:
        idle = [stack.enter_context(socket.create_connection(("127.0.0.1", port), 30)) for _ in range(8)]

        assert Issuers(swarm.node("w1"), port).request(TASK) == ISSUED
        assert [connection.recv(1) for connection in idle[:5]] == [b""] * 5


@pytest.mark.parametrize("content", ["", "null", "{}", "[1]", '[{"addr": 1}]', "[]"])
def test_a_node_without_a_usable_list_of_managers_reports_it_and_can_retry(swarm, content):
    root = swarm.node("w1")
    (root.parents[1] / "state.json").write_text(content)

    outcome = Issuers(root).request(TASK)

    assert not outcome.final and "manager" in outcome.reason
