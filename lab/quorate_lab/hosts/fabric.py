"""Simulate the VPC as a network namespace that routes between one bridge per subnet.

The root namespace is not modified: bridges, routes and veth pairs exist only in the VPC's and the hosts'
namespaces. The AWS APIs, registry and metadata service use link-local addresses, which cannot overlap a VPC.
"""

from __future__ import annotations

import socket
import threading
from contextlib import suppress
from dataclasses import dataclass
from ipaddress import IPv4Interface, IPv4Network
from pathlib import Path

from quorate.errors import Failed
from quorate_lab.hosts.names import Names, short
from quorate_lab.hosts.namespaces import RUN_NETNS, add, inside, listen
from quorate_lab.hosts.subprocesses import attempt, run

AWS_ADDRESS = "169.254.171.1"
"""The nodes' AWS endpoint address. No VPC can use 169.254.0.0/16 (VPC User Guide, "VPC CIDR blocks")."""

REGISTRY_ADDRESS = "169.254.171.2"
ECR_HOST = "123456789012.dkr.ecr.us-east-1.amazonaws.com"
"""The account's ECR hostname, which resolves to the registry's address on hosts."""
METADATA_ADDRESS = "169.254.169.254"
METADATA_LISTENER = ("169.254.171.254", 8169)
"""The address and port on each host's loopback to which metadata requests are redirected.

As on EC2, the metadata address is not local to the host. Otherwise no service could publish port 80, and
Docker would route metadata requests to a service that does.
"""
NAME_SERVER_ADDRESS = "169.254.171.3"
"""The DNS server that resolves load balancer names for external clients. It is also their gateway."""
OUTSIDE_LINK = "o-"
"""The name prefix of the simulated VPC's end of each external client's veth pair."""

BRIDGED = {"bridge-nf-call-iptables": "1", "bridge-nf-call-ip6tables": "1", "bridge-nf-call-arptables": "0"}
"""Settings that apply packet filters to traffic within a subnet too, as security groups do."""


@dataclass(frozen=True)
class NetworkAttachment:
    """A host's network attachment: its subnet, IP address and MAC address."""

    instance_id: str
    subnet_id: str
    subnet: IPv4Network
    address: str
    mac: str

    @property
    def bridge(self) -> str:
        return self.links(self.subnet_id, self.instance_id)[0]

    @property
    def cable(self) -> str:
        """The name of the host's network interface (veth or tap) in the simulated VPC's namespace."""
        return self.links(self.subnet_id, self.instance_id)[1]

    @staticmethod
    def links(subnet_id: str, instance_id: str) -> tuple[str, str]:
        """Return the interface names of a subnet's bridge and a host's link in the simulated VPC."""
        return f"s-{short(subnet_id)}", f"h-{short(instance_id)}"

    @property
    def gateway(self) -> IPv4Interface:
        """The subnet's first address, where a VPC has its router."""
        return IPv4Interface((self.subnet.network_address + 1, self.subnet.prefixlen))

    @property
    def router(self) -> str:
        """The MAC address of the subnet's router.

        A bridge without a fixed address uses its lowest port's, which changes when that host is removed. The
        other hosts would then be cut off for half a minute, until their ARP entries expire.
        """
        return "06:00:" + self.gateway.ip.packed.hex(":")


class Fabric:
    """A lab's simulated VPC, in its own network namespace. Thread-safe."""

    def __init__(self, names: Names) -> None:
        self.names = names
        self.netns = names.fabric
        self._lock = threading.Lock()

    def create(self) -> None:
        """Create the simulated VPC's network namespace. Raises Failed if this lab already has one."""
        add(self.netns)
        self._batch(
            "link set lo up",
            f"addr add {AWS_ADDRESS}/32 dev lo",
            f"addr add {REGISTRY_ADDRESS}/32 dev lo",
            f"addr add {NAME_SERVER_ADDRESS}/32 dev lo",
        )
        inside(self.netns, _route_between_bridges)

    def exists(self) -> bool:
        return (RUN_NETNS / self.netns).exists()

    def listen(self, address: str, port: int) -> socket.socket:
        return listen(self.netns, address, port)

    def plug_in(self, plug: NetworkAttachment) -> None:
        """Create a host's network namespace, connect it to its subnet and redirect metadata requests."""
        netns = self.names.netns(plug.instance_id)
        add(netns)
        with self._lock:
            if not self._has(plug.bridge):
                self._batch(
                    f"link add {plug.bridge} address {plug.router} type bridge",
                    f"addr add {plug.gateway} dev {plug.bridge}",
                    f"link set {plug.bridge} up",
                )
            self._batch(
                f"link add {plug.cable} type veth peer name eth0 address {plug.mac} netns {netns}",
                f"link set {plug.cable} master {plug.bridge} up",
            )
        run(
            ["ip", "-n", netns, "-batch", "-"],
            stdin=_lines(
                "link set lo up",
                f"addr add {METADATA_LISTENER[0]}/32 dev lo",
                f"addr add {plug.address}/{plug.subnet.prefixlen} dev eth0",
                "link set eth0 up",
                f"route add default via {plug.gateway.ip}",
            ),
        )
        redirect = (
            f"-d {METADATA_ADDRESS} -p tcp --dport 80 -j DNAT --to {':'.join(map(str, METADATA_LISTENER))}"
        )
        run(
            ["nsenter", f"--net={RUN_NETNS / netns}", "iptables-restore", "--wait", "--noflush"],
            stdin=_lines("*nat", f"-A OUTPUT {redirect}", f"-A PREROUTING {redirect}", "COMMIT"),
        )

    def cut(self, plugs: list[NetworkAttachment]) -> None:
        """Take down these hosts' links in one step, so that no packet reaches or leaves them."""
        if plugs:
            attempt(
                ["ip", "-n", self.netns, "-force", "-batch", "-"],
                stdin=_lines(*(f"link set {plug.cable} down" for plug in plugs)),
            )

    def unplug(self, plug: NetworkAttachment) -> None:
        """Delete a host's network link and namespace, and the subnet's bridge if no other host uses it."""
        with self._lock:
            attempt(["ip", "-n", self.netns, "link", "del", plug.cable])
            if self._has(plug.bridge) and not self._ports(plug.bridge):
                attempt(["ip", "-n", self.netns, "link", "del", plug.bridge])
        attempt(["ip", "netns", "del", self.names.netns(plug.instance_id)])

    def _has(self, link: str) -> bool:
        return inside(self.netns, lambda: link in [name for _, name in socket.if_nameindex()])

    def _ports(self, bridge: str) -> bool:
        return bool(run(["ip", "-n", self.netns, "-o", "link", "show", "master", bridge]).strip())

    def _batch(self, *lines: str) -> None:
        try:
            run(["ip", "-n", self.netns, "-batch", "-"], stdin=_lines(*lines))
        except Failed as error:
            raise Failed(f"{error} (of: {'; '.join(lines)})") from error


def _route_between_bridges() -> None:
    """Enable routing and bridge filtering. Must run in the simulated VPC's network namespace."""
    Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
    bridge = Path("/proc/sys/net/bridge")  # Absent here on kernels where these settings are global.
    for key, value in BRIDGED.items():
        with suppress(FileNotFoundError):
            (bridge / key).write_text(value)


def _lines(*lines: str) -> str:
    return "".join(f"{line}\n" for line in lines)
