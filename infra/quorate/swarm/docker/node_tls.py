"""TLS with the certificates that Swarm keeps on each node. `root` is the path of the CA certificate."""

from __future__ import annotations

import os
import re
import socket
import ssl
from contextlib import suppress
from pathlib import Path

MANAGER_NAME = "swarm-manager"  # a name that only manager certificates contain
_CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\n?")


def client_context(root: Path) -> ssl.SSLContext:
    """Return a context that trusts only this swarm. Raises OSError."""
    tls = ssl.create_default_context(cafile=root)
    trust_next_root(tls, root)
    return tls


def trust_next_root(tls: ssl.SSLContext, root: Path) -> None:
    """During a CA rotation, also trust the new CA, which follows this node's certificate. Raises OSError.

    The old CA signs it, but both have the same name, so OpenSSL takes it for an unknown self-signed root.
    """
    with suppress(FileNotFoundError):
        chain = root.with_name("swarm-node.crt").read_text("ascii", "ignore")
        for certificate in _CERTIFICATE.findall(chain)[1:]:
            tls.load_verify_locations(cadata=certificate)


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
