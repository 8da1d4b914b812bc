"""Run AWS's plugin in a network namespace whose only interface is loopback.

The plugin looks for credentials and endpoints itself. There, it reaches only the relay and the lab's cloud.
"""

import socket
import subprocess
from contextlib import contextmanager, suppress
from threading import Thread
from urllib.parse import urlsplit

from websockets.sync.server import serve

from quorate_lab.hosts import namespaces

from ...conda_packages import conda_prefix
from .relay import Relay

RELAY_PORT = 80
LAUNCHER = """\
#!/bin/sh
[ "$1" != --version ] || exec echo 1.2.536.0
shift
response=$(echo "$AWS_SSM_START_SESSION_RESPONSE" | sed 's|tcp://127.0.0.1:|ws://127.0.0.1/|')
exec nsenter --net={namespace} {prefix}/bin/session-manager-plugin "$response" "$@"
"""
"""conda-forge's release takes the token only as an argument, so Quorate would refuse its version."""


@contextmanager
def isolated_plugin(lab, folder):
    """Write the plugin's launcher to `folder`, and yield its relay."""
    prefix = conda_prefix("aws-session-manager-plugin=1.2.398.0")
    relay = Relay()
    with _namespace() as namespace, _forwarding(namespace, urlsplit(lab.endpoint).port):
        launcher = folder / "session-manager-plugin"
        launcher.write_text(LAUNCHER.format(namespace=namespace, prefix=prefix))
        launcher.chmod(0o755)
        listener = namespaces.listen(namespace, "127.0.0.1", RELAY_PORT)
        with serve(relay.serve, sock=listener, process_request=relay.check_request) as server:
            Thread(target=server.serve_forever, daemon=True).start()
            try:
                yield relay
            finally:
                relay.close()


@contextmanager
def _namespace():
    """Yield the path of a namespace that ends with this process, even if that is killed."""
    holder = ["unshare", "--net", "sh", "-ec", "ip link set lo up; echo; exec cat"]
    with subprocess.Popen(holder, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        assert process.stdout.readline()
        yield f"/proc/{process.pid}/ns/net"


@contextmanager
def _forwarding(namespace, port):
    """Make one of this machine's loopback ports reachable in the namespace."""

    def copy(source, target):
        with suppress(OSError):
            while chunk := source.recv(65536):
                target.sendall(chunk)
            target.shutdown(socket.SHUT_WR)

    def forward(client):
        with client, socket.create_connection(("127.0.0.1", port)) as server:
            Thread(target=copy, args=(client, server), daemon=True).start()
            copy(server, client)

    def accept():
        with suppress(OSError):
            while True:
                client, _ = listener.accept()
                Thread(target=forward, args=(client,), daemon=True).start()

    with namespaces.listen(namespace, "127.0.0.1", port) as listener:
        Thread(target=accept, daemon=True).start()
        try:
            yield
        finally:
            listener.shutdown(socket.SHUT_RDWR)
