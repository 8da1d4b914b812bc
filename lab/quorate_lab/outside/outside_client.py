"""Simulate a client outside the cluster, as a network namespace that is routed to the simulated VPC.

Unlike an internet client, it has routes to private addresses. Only security groups keep it from a node.
"""

from __future__ import annotations

import fcntl
import socket
import subprocess
from collections.abc import Mapping, Sequence
from functools import cached_property
from http.client import HTTPConnection
from ipaddress import AddressValueError, IPv4Address
from pathlib import Path
from urllib.parse import urlsplit

from quorate.errors import UsageError
from quorate_lab.hosts import namespaces
from quorate_lab.hosts.fabric import NAME_SERVER_ADDRESS, OUTSIDE_LINK
from quorate_lab.hosts.names import Names
from quorate_lab.hosts.namespaces import RUN_NETNS
from quorate_lab.hosts.subprocesses import attempt, run

DEFAULT_ADDRESS = "198.51.100.7"
"""An address from a range reserved for documentation (RFC 5737)."""

_WITH_RESOLVER = 'mount --bind "$0" /etc/resolv.conf && exec "$@"'


class OutsideClient:
    """A simulated client outside the cluster, with one IP address and its own network namespace.

    The namespace is created on first use, and lasts until the lab is stopped.

    A public address represents the internet, and a private one a peered network or another part of the VPC.
    Raises UsageError for an invalid or unroutable address.
    """

    def __init__(self, names: Names, address: str = DEFAULT_ADDRESS) -> None:
        try:
            parsed = IPv4Address(address)
        except AddressValueError:
            raise UsageError(
                f"invalid address {address!r}: expected an IPv4 address, such as {DEFAULT_ADDRESS}"
            ) from None
        if any((parsed.is_loopback, parsed.is_link_local, parsed.is_multicast, parsed.packed[0] in (0, 255))):
            raise UsageError(
                f"invalid address {address}: expected a routable address, such as {DEFAULT_ADDRESS}"
            )
        self.address = address
        self._names = names
        self._link = OUTSIDE_LINK + parsed.packed.hex()

    @cached_property
    def netns(self) -> str:
        """The name of this simulated external client's network namespace, which is created if necessary."""
        netns = f"{self._names.prefix}-{self._link}"
        with self._resolver.open("a+") as resolver:
            fcntl.flock(resolver, fcntl.LOCK_EX)
            if not resolver.tell():
                resolver.write(f"nameserver {NAME_SERVER_ADDRESS}\noptions attempts:3\n")
            # The route is added last, so an interrupted setup is detected and redone.
            route = run(["ip", "-n", self._names.fabric, "route", "show", f"{self.address}/32"])
            if not route or not (RUN_NETNS / netns).exists():
                self._plug_in(netns)
        return netns

    @property
    def _resolver(self) -> Path:
        return self._names.directory / "outside-resolv.conf"

    def _plug_in(self, netns: str) -> None:
        fabric = ["ip", "-n", self._names.fabric]
        attempt([*fabric, "link", "del", self._link])
        attempt(["ip", "netns", "del", netns])
        if attempt([*fabric, "route", "get", self.address]):
            raise UsageError(
                f"address {self.address} belongs to a subnet or load balancer of the lab. Choose an "
                f"external address, such as {DEFAULT_ADDRESS}"
            )
        namespaces.add(netns)
        run(
            [*fabric, "link", "add", self._link, "up", "type", "veth", "peer", "name", "eth0", "netns", netns]
        )
        commands = (
            *("link set lo up", f"addr add {self.address}/32 dev eth0", "link set eth0 up"),
            f"route add default via {NAME_SERVER_ADDRESS} dev eth0 onlink",
        )
        run(["ip", "-n", netns, "-batch", "-"], stdin="".join(f"{line}\n" for line in commands))
        run([*fabric, "route", "add", f"{self.address}/32", "dev", self._link])

    def argv(self, argv: Sequence[str]) -> list[str]:
        """Return the command line that runs a program as this external client, using the lab's DNS server."""
        enter = [
            "nsenter",
            f"--net={RUN_NETNS / self.netns}",
            "unshare",
            "--mount",
            "--propagation",
            "private",
        ]
        return [*enter, "sh", "-c", _WITH_RESOLVER, str(self._resolver), "env", "no_proxy=*", *argv]

    def run(self, argv: Sequence[str], timeout: float = 60) -> subprocess.CompletedProcess[str]:
        """Run a program as this external client and wait for it. A nonzero exit code raises no error."""
        return subprocess.run(self.argv(argv), capture_output=True, text=True, timeout=timeout, check=False)

    def resolve(self, name: str) -> list[str]:
        """Resolve a name to its IPv4 addresses with the C library. Return an empty list if it is unknown."""
        lines = self.run(["getent", "ahostsv4", name]).stdout.splitlines()
        return list(dict.fromkeys(line.split()[0] for line in lines))

    def open_socket(self, kind: socket.SocketKind = socket.SOCK_STREAM) -> socket.socket:
        """Return a socket in this external client's network namespace.

        Any thread of the process may use it.
        """
        return namespaces.inside(self.netns, lambda: socket.socket(socket.AF_INET, kind))

    def connect(self, host: str, port: int, timeout: float = 5.0) -> socket.socket:
        """Open a TCP connection to an address, or to the first address of a name. Raises OSError."""
        addresses = [host] if host.replace(".", "").isdecimal() else self.resolve(host)
        if not addresses:
            raise socket.gaierror(socket.EAI_NONAME, f"{host} has no address")
        connection = self.open_socket()
        try:
            connection.settimeout(timeout)
            connection.connect((addresses[0], port))
        except OSError:
            connection.close()
            raise
        return connection

    def get(
        self, url: str, headers: Mapping[str, str] | None = None, timeout: float = 5.0
    ) -> tuple[int, str]:
        """Send a plain HTTP GET, and return the status and body. Raises OSError if there is no response."""
        parts = urlsplit(url)
        connection = HTTPConnection(parts.netloc)
        connection.sock = self.connect(connection.host, connection.port, timeout)
        try:
            path = parts._replace(scheme="", netloc="").geturl() or "/"
            connection.request("GET", path, headers=dict(headers or {}))
            response = connection.getresponse()
            return response.status, response.read().decode(errors="replace")
        finally:
            connection.close()


def remove_outside_clients(names: Names) -> None:
    """Delete the network namespaces of a lab's simulated external clients, and nothing else."""
    for path in RUN_NETNS.glob(f"{names.prefix}-{OUTSIDE_LINK}*"):
        attempt(["ip", "netns", "del", path.name])
