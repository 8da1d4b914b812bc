"""The relay's configuration and stop script on real HAProxy, in front of a server that echoes."""

import os
import signal
import socket
import socketserver
import subprocess
from contextlib import suppress
from pathlib import Path
from types import SimpleNamespace

import pytest

from quorate.app import database
from quorate.app.database.relay_stop import with_graceful_stop
from quorate.deploy.stack_specs import container_of
from quorate_lab.hosts.example_images import example_rootfs
from quorate_lab.hosts.namespaces import inside

from ...loopback import serving
from ..router.haproxy_pair import haproxy_pair
from ..waiting import eventually, stop_haproxy_softly

RELAY = "127.0.1.1"
SERVER = "127.0.2.1"


class Echo(socketserver.BaseRequestHandler):
    def handle(self):
        with suppress(ConnectionError):
            while data := self.request.recv(100):
                self.request.sendall(data)


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True


def echoes(connection):
    connection.sendall(b"query")
    return connection.recv(100) == b"query"


@pytest.fixture(scope="module")
def host(tmp_path_factory):
    with haproxy_pair(example_rootfs("web"), tmp_path_factory.mktemp("relay")) as host:
        config = Path(database.__file__).with_name("relay.cfg").read_text()
        config = config.replace("bind :", f"bind {RELAY}:").replace("maxconn 5000", "maxconn 50")
        (host.root / "relay.cfg").write_text(config.replace("stop-after 5s", "stop-after 500ms"))
        (host.root / "etc/resolv.conf").write_text("nameserver 127.0.0.11\n")
        (host.root / "proc").mkdir(exist_ok=True)
        yield host


@pytest.fixture
def relay(host):
    """Yield a relay that has one client, and a peer in DNS."""
    host.tasks["db"] = ["127.0.1.2"]
    haproxy = {"Command": ["haproxy", "-W", "-db", "-f", "/relay.cfg"]}
    spec = with_graceful_stop({"Name": "db", "TaskTemplate": {"ContainerSpec": haproxy}})
    enter = ["ip", "netns", "exec", host.namespace, "unshare", f"--root={host.root}", "--mount-proc"]
    variables = {"DATABASE_HOST": SERVER, "PATH": "/usr/sbin:/usr/bin:/sbin:/bin"}
    command = [*enter, *container_of(spec)["Command"]]

    def connect():
        return inside(host.namespace, lambda: socket.create_connection((RELAY, 5432), 30))

    with (
        serving(inside(host.namespace, lambda: Server((SERVER, 5432), Echo))) as server,
        subprocess.Popen(command, env=variables, start_new_session=True) as process,
    ):
        try:
            with eventually(connect, 15) as client:
                assert echoes(client)
                yield SimpleNamespace(process=process, server=server, client=client)
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def test_connections_to_a_failed_server_are_closed(relay):
    # The server fails its checks, but leaves the client's connection open.
    relay.server.shutdown()
    relay.server.socket.close()

    with suppress(ConnectionResetError):
        assert relay.client.recv(100) == b""


def test_a_stopping_relay_serves_its_client_until_that_has_finished(relay):
    stop_haproxy_softly(relay.process)

    with pytest.raises(subprocess.TimeoutExpired):
        relay.process.wait(3)
    assert echoes(relay.client)
    relay.client.close()
    assert relay.process.wait(30) == 0


def test_the_last_relay_does_not_wait_for_its_clients(host, relay):
    host.tasks["db"] = []

    stop_haproxy_softly(relay.process)

    assert relay.process.wait(30) == 0
