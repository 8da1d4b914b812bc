"""Keep the simulated VPC's iptables rules in sync with the EC2 instances and security groups."""

from __future__ import annotations

import socket
import threading
from collections.abc import Callable, Iterable
from typing import Protocol

from quorate_lab.cloud.balancer_views import BalancerView
from quorate_lab.hosts.fabric import AWS_ADDRESS, REGISTRY_ADDRESS, Fabric, NetworkAttachment
from quorate_lab.hosts.names import hostname, short
from quorate_lab.hosts.namespaces import RUN_NETNS, inside
from quorate_lab.hosts.subprocesses import run
from quorate_lab.packet_filter import nflog, security_groups
from quorate_lab.packet_filter.denied_packets import PacketDenial, PacketDenials, explain
from quorate_lab.packet_filter.iptables import REPORTS, FilteredHost, FilteredNode, ServicePorts, render
from quorate_lab.packet_filter.security_groups import SecurityGroups

SERVICES = {AWS_ADDRESS: "AWS", REGISTRY_ADDRESS: "the registry"}


class FilteredInstance(Protocol):
    """An instance, or any other resource with a subnet address and security groups."""

    @property
    def id(self) -> str: ...
    @property
    def zone_id(self) -> str: ...
    @property
    def subnet_id(self) -> str: ...
    @property
    def private_ip(self) -> str | None: ...
    @property
    def security_groups(self) -> tuple[str, ...]: ...


class PacketFilters:
    """The iptables rules that enforce security groups. They block all traffic until `follow` is called."""

    def __init__(self, fabric: Fabric, services: ServicePorts, *, say: Callable[[str], None]) -> None:
        self._fabric = fabric
        self._services = services
        self._log = say
        self._lock = threading.Lock()
        self._applied = ""
        self._hosts: dict[str, FilteredHost | FilteredNode] = {}
        self._groups = SecurityGroups()
        self._denials = PacketDenials()

    def install(self) -> None:
        """Install the initial iptables rules, block IPv6 as in an IPv4-only VPC, and log blocked packets."""
        self._restore("ip6tables-restore", "*filter\n:INPUT DROP\n:FORWARD DROP\n:OUTPUT ACCEPT\nCOMMIT\n")
        self._apply((), SecurityGroups(), (), ())
        reports = inside(self._fabric.netns, lambda: nflog.listen(REPORTS))
        threading.Thread(
            target=self._read_reports, args=(reports,), name="denied packets", daemon=True
        ).start()

    def follow(
        self, instances: Iterable[FilteredInstance], cut: Iterable[str], balancers: Iterable[BalancerView]
    ) -> None:
        """Atomically apply the current security groups to these instances and load balancers.

        `cut` lists the partitioned zones. The filters are active when this returns, so a new instance can
        then be started.
        """
        hosts = tuple(
            _filtered_host(instance, instance.private_ip)
            for instance in instances
            if instance.private_ip is not None
        )
        nodes = tuple(
            FilteredNode(
                f"load balancer {balancer.name}", node.private_address, node.address, balancer.security_groups
            )
            for balancer in balancers
            for node in balancer.nodes
        )
        self._apply(hosts, security_groups.read(), tuple(cut), nodes)

    def denials(self) -> list[PacketDenial]:
        return self._denials.all()

    def _apply(
        self,
        hosts: tuple[FilteredHost, ...],
        groups: SecurityGroups,
        cut: tuple[str, ...],
        nodes: tuple[FilteredNode, ...],
    ) -> None:
        with self._lock:
            text = render(hosts, groups, cut, self._services, nodes)
            self._hosts = {host.address: host for host in hosts} | {node.address: node for node in nodes}
            self._groups = groups
            if text != self._applied:
                self._restore("iptables-restore", text)
                self._applied = text

    def _restore(self, program: str, text: str) -> None:
        run(["nsenter", f"--net={RUN_NETNS / self._fabric.netns}", program, "--wait"], stdin=text)

    def _read_reports(self, reports: socket.socket) -> None:
        while True:
            try:
                message = reports.recv(1 << 16)
            except OSError:
                continue  # The receive buffer overflowed and some reports were lost.
            for packet in nflog.read(message):
                text = explain(packet, self._hosts, SERVICES, self._groups)
                if text is not None and self._denials.add(text):
                    self._log(f"denied: {text}")


def _filtered_host(instance: FilteredInstance, address: str) -> FilteredHost:
    bridge, cable = NetworkAttachment.links(instance.subnet_id, instance.id)
    return FilteredHost(
        key=short(instance.id),
        name=hostname(address),
        address=address,
        cable=cable,
        bridge=bridge,
        zone=instance.zone_id,
        groups=instance.security_groups,
    )
