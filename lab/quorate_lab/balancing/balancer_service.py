"""Run load balancers in the simulated VPC, and keep them in sync with the simulated AWS API."""

from __future__ import annotations

import asyncio
import logging
import threading
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING

from quorate_lab.balancing.forwarding_rules import (
    HOOKS,
    TO_RELAY,
    InstanceClient,
    flow_mark,
    render_forwarding,
)
from quorate_lab.balancing.health_checker import HealthChecker
from quorate_lab.balancing.name_server import DNS_PORT, NameServer
from quorate_lab.balancing.relay import Relays
from quorate_lab.balancing.target_choice import addresses_in_dns, node_ports
from quorate_lab.balancing.tracked_flows import forget_flows
from quorate_lab.cloud.balancer_views import BalancerView
from quorate_lab.hosts.fabric import NAME_SERVER_ADDRESS, Fabric
from quorate_lab.hosts.namespaces import inside
from quorate_lab.hosts.subprocesses import run
from quorate_lab.packet_filter import security_groups

if TYPE_CHECKING:
    from quorate_lab.cloud import Cloud

POLL_SECONDS = 0.2
"""The interval between polls of the cloud's load balancers. `IDLE_SECONDS` applies while there are none."""
IDLE_SECONDS = 1.0

log = logging.getLogger(__name__)


class BalancerService:
    """Runs all simulated load balancers, in a thread inside the simulated VPC's network namespace.

    `lost_zones` returns the IDs of the failed zones, whose load balancer nodes drop all traffic.
    """

    def __init__(
        self, cloud: Cloud, fabric: Fabric, lost_zones: Callable[[], Collection[str]] = frozenset
    ) -> None:
        self._cloud = cloud
        self._lost_zones = lost_zones
        self._name_server = NameServer()
        self._addresses: set[str] = set()
        self._applied: str | None = None
        self._forgotten: set[int] = set()
        self._closed = False
        self._thread = threading.Thread(
            target=inside,
            args=(fabric.netns, lambda: asyncio.run(self._serve())),
            name="balancers",
            daemon=True,
        )

    def start(self) -> None:
        """Start running the simulated load balancers. No iptables rules are added until one exists."""
        self._thread.start()

    def close(self) -> None:
        """Stop the load balancers' health checks, TCP relays and DNS server.

        Their iptables rules are deleted with the simulated VPC's network namespace.
        """
        self._closed = True
        self._thread.join()

    def also_resolve(self, addresses: Mapping[str, Sequence[str]]) -> None:
        """Serve these names too. Later changes to the mapping take effect at once."""
        self._name_server.others = addresses

    def addresses_in_dns(self, dns_name: str) -> Sequence[str]:
        """Return the addresses that a load balancer's DNS name currently resolves to."""
        return self._name_server.addresses.get(dns_name, ())

    async def _serve(self) -> None:
        due = asyncio.Event()
        relays = Relays()
        checker = HealthChecker(self._cloud.balancers, due.set)
        names, _ = await asyncio.get_running_loop().create_datagram_endpoint(
            lambda: self._name_server, (NAME_SERVER_ADDRESS, DNS_PORT)
        )
        while not self._closed:
            due.clear()
            try:
                await self._follow(relays, checker)
            except Exception:
                log.exception("failed to sync the load balancers with the cloud")
                await asyncio.sleep(IDLE_SECONDS)
            with suppress(TimeoutError):
                await asyncio.wait_for(due.wait(), POLL_SECONDS if self._addresses else IDLE_SECONDS)
        names.close()
        await relays.follow(())

    async def _follow(self, relays: Relays, checker: HealthChecker) -> None:
        balancers, lost = await asyncio.to_thread(self._cloud.balancers.views), frozenset(self._lost_zones())
        if not balancers and self._applied is None:
            return
        await asyncio.to_thread(self._assign_addresses, balancers)
        await relays.follow(port for balancer in balancers for port in node_ports(balancer))
        await asyncio.to_thread(self._apply_rules, balancers, lost)
        # Update DNS last, so that clients do not resolve a node before it forwards traffic.
        aliases = await asyncio.to_thread(self._cloud.balancers.aliases)
        names = {balancer.dns_name: addresses_in_dns(balancer, lost) for balancer in balancers}
        self._name_server.addresses = names | {
            name: names[target] for name, target in aliases.items() if target in names
        }
        checker.follow(balancers, lost)

    def _assign_addresses(self, balancers: Sequence[BalancerView]) -> None:
        nodes = [node for balancer in balancers for node in balancer.nodes]
        wanted = {address for node in nodes for address in (node.address, node.private_address)}
        for address in wanted - self._addresses:
            run(["ip", "addr", "replace", f"{address}/32", "dev", "lo"])
            self._addresses.add(address)
        for address in self._addresses - wanted:
            run(["ip", "addr", "del", f"{address}/32", "dev", "lo"])
            self._addresses.remove(address)

    def _apply_rules(self, balancers: Sequence[BalancerView], lost: Collection[str]) -> None:
        if self._applied is None:
            _restore(HOOKS)
            run(["ip", "route", "replace", "local", "default", "dev", "lo", "table", str(TO_RELAY)])
            run(["ip", "rule", "add", "fwmark", str(TO_RELAY), "lookup", str(TO_RELAY)])
            self._applied = ""
        instances = [
            InstanceClient(instance.private_ip, instance.security_groups)
            for instance in self._cloud.instances()
            if instance.private_ip
        ]
        text = render_forwarding(balancers, security_groups.read(), instances, lost)
        if text != self._applied:
            _restore(text)
            self._applied = text
        ports = (port for balancer in balancers for port in node_ports(balancer))
        to_reset = {flow_mark(port, target) for port in ports for target in port.to_reset}
        for mark in to_reset - self._forgotten:
            forget_flows(mark)
        self._forgotten = to_reset


def _restore(text: str) -> None:
    run(["iptables-restore", "--wait", "--noflush"], stdin=text)
