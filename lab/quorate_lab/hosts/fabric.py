"""Simulate the VPC as a network namespace that routes between one bridge per subnet.

The root namespace is not modified: bridges, routes and veth pairs exist only in the fabric and host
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
"""The address at which nodes find AWS. 169.254.0.0/16 is reserved in every VPC (Amazon VPC user guide, VPC
CIDR blocks)."""

REGISTRY_ADDRESS = "169.254.171.2"
ECR_HOST = "123456789012.dkr.ecr.us-east-1.amazonaws.com"
"""The name of the account's ECR, which hosts find at the registry's address."""
METADATA_ADDRESS = "169.254.169.254"
METADATA_LISTENER = ("169.254.171.254", 8169)
"""The address and port on each host's loopback to which requests for metadata are led.

As on EC2, the metadata address is none of the host's own: else no service could publish port 80, and Docker
would give one that does the requests for metadata.
"""
NAME_SERVER_ADDRESS = "169.254.171.3"
"""The address at which clients outside find the names of load balancers; it is their router as well."""
OUTSIDE_LINK = "o-"
"""Begins the name of the fabric's end of the cable of each client outside."""

BRIDGED = {"bridge-nf-call-iptables": "1", "bridge-nf-call-ip6tables": "1", "bridge-nf-call-arptables": "0"}
"""Makes packet filters see what goes from host to host inside one subnet too, as security groups do."""


@dataclass(frozen=True)
class Plug:
    """The place of one host on the fabric: its subnet, and its address there."""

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
        """The name of the fabric's end of the host's cable."""
        return self.links(self.subnet_id, self.instance_id)[1]

    @staticmethod
    def links(subnet_id: str, instance_id: str) -> tuple[str, str]:
        """Names a subnet's bridge and a host's cable in the fabric."""
        return f"s-{short(subnet_id)}", f"h-{short(instance_id)}"

    @property
    def gateway(self) -> IPv4Interface:
        """The subnet's first address, where a VPC has its router."""
        return IPv4Interface((self.subnet.network_address + 1, self.subnet.prefixlen))

    @property
    def router(self) -> str:
        """The router's hardware address.

        A bridge without one of its own takes its lowest port's, and another when that host goes: its
        neighbours would be cut off until they forget the old one, half a minute later.
        """
        return "06:00:" + self.gateway.ip.packed.hex(":")


class Fabric:
    """The namespace of one lab's network. Methods may be called from several threads."""

    def __init__(self, names: Names) -> None:
        self.names = names
        self.netns = names.fabric
        self._lock = threading.Lock()

    def create(self) -> None:
        """Makes an empty fabric. Raises Failed if one of this lab is there already."""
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

    def plug_in(self, plug: Plug) -> None:
        """Connects a new network namespace to the host's subnet and leads its metadata requests."""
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
        lead = f"-d {METADATA_ADDRESS} -p tcp --dport 80 -j DNAT --to {':'.join(map(str, METADATA_LISTENER))}"
        run(
            ["nsenter", f"--net={RUN_NETNS / netns}", "iptables-restore", "--wait", "--noflush"],
            stdin=_lines("*nat", f"-A OUTPUT {lead}", f"-A PREROUTING {lead}", "COMMIT"),
        )

    def cut(self, plugs: list[Plug]) -> None:
        """Takes down the cables of these hosts in one step: from now on no packet reaches or leaves them."""
        if plugs:
            attempt(
                ["ip", "-n", self.netns, "-force", "-batch", "-"],
                stdin=_lines(*(f"link set {plug.cable} down" for plug in plugs)),
            )

    def unplug(self, plug: Plug) -> None:
        """Removes the cable, the host's namespace, and the bridge when it was the subnet's last host."""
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
    """Turns on routing and filtering in the fabric's namespace, inside which it runs."""
    Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
    bridge = Path("/proc/sys/net/bridge")  # absent in a namespace of a kernel where it is the machine's
    for key, wanted in BRIDGED.items():
        with suppress(FileNotFoundError):
            (bridge / key).write_text(wanted)


def _lines(*lines: str) -> str:
    return "".join(f"{line}\n" for line in lines)
