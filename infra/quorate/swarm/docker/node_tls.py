"""TLS with the certificates that Swarm keeps on each node. `root` is the path of the CA certificate."""

from __future__ import annotations

import os
import socket
import ssl
from pathlib import Path

MANAGER_NAME = "swarm-manager"  # a name that only manager certificates contain


def load_node_certificate(tls: ssl.SSLContext, root: Path) -> None:
    """Make a context authenticate as this node. Raises OSError."""
    # OpenSSL rejects the PEM headers that Swarm adds to the key. The stripped copy stays in memory.
    lines = root.with_name("swarm-node.key").read_bytes().splitlines(keepends=True)
    with os.fdopen(os.memfd_create("key"), "wb", buffering=0) as key:
        key.write(b"".join(line for line in lines if line.strip() and b":" not in line))
        tls.load_cert_chain(root.with_name("swarm-node.crt"), f"/proc/self/fd/{key.fileno()}", password="")


def connect_to_manager(tls: ssl.SSLContext, host: str, port: int, seconds: float) -> ssl.SSLSocket:
    """Open a connection to a server that proves to be a manager. Raises OSError."""
    with socket.create_connection((host, port), timeout=seconds) as plain:
        return tls.wrap_socket(plain, server_hostname=MANAGER_NAME)
