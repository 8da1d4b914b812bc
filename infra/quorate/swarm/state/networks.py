"""Convert engine responses into the address counts of overlay networks."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from ipaddress import IPv4Address, IPv4Network
from sys import intern

from quorate.contract.overlay_subnets import usable_addresses
from quorate.placement.addresses import NetworkUse
from quorate.swarm.state.services import ALIVE, Raw

_HOLDS_ADDRESS = ALIVE | {"pending"}


@dataclass(frozen=True)
class AddressCount:
    """The swarm's overlay networks, and the IDs of the nodes that have no address on the ingress network."""

    networks: tuple[NetworkUse, ...] = ()
    without_ingress: frozenset[str] = frozenset()

    @property
    def ingress(self) -> NetworkUse | None:
        return next((network for network in self.networks if network.ingress), None)


def count_addresses(
    networks: Iterable[Raw], nodes: Iterable[Raw], services: Sequence[Raw], tasks: Iterable[Raw]
) -> tuple[NetworkUse, ...]:
    """Count the addresses of each overlay network. Reads each task once and keeps none.

    The engine does not list containers that were attached with `docker run`, so they are not counted.
    """
    holders: dict[str, list[tuple[str, str]]] = defaultdict(list)
    new = Counter[str]()
    for task in tasks:
        service = intern(task.get("ServiceID", ""))
        state = (task.get("Status") or {}).get("State")
        if state == "new":
            new[service] += 1
        elif state in _HOLDS_ADDRESS:
            for attachment in task.get("NetworksAttachments") or ():
                if attachment.get("Addresses"):
                    holders[attachment["Network"]["ID"]].append((service, intern(task.get("NodeID") or "")))
    virtual_ips: dict[str, set[str]] = defaultdict(set)
    for service_raw in services:
        for address in (service_raw.get("Endpoint") or {}).get("VirtualIPs") or ():
            if address.get("Addr"):
                virtual_ips[address["NetworkID"]].add(service_raw["ID"])
    oldest_first = tuple(raw["ID"] for raw in sorted(nodes, key=lambda raw: str(raw.get("CreatedAt", ""))))
    stalled = [(raw["Spec"], new[raw["ID"]]) for raw in services if raw["ID"] in new]
    return tuple(
        replace(
            network,
            tasks=tuple(holders[network.id]),
            virtual_ips=frozenset(virtual_ips[network.id]),
            all_nodes=oldest_first if network.ingress else (),
            waiting={spec["Name"]: count for spec, count in stalled if is_attached(spec, network)},
        )
        for network in filter(None, map(read_network, networks))
    )


def read_network(raw: Raw) -> NetworkUse | None:
    """Read an entry of the network list, or return None unless Swarm allocates its IPv4 addresses."""
    ipam = raw.get("IPAM") or {}
    # A network has no driver until it is allocated.
    if (
        raw.get("Scope") != "swarm"
        or (raw.get("Driver") or "overlay") != "overlay"
        or (ipam.get("Driver") or "default") != "default"
    ):
        return None
    pools = ipam.get("Config") or ()
    try:
        size = sum(map(_pool_size, pools))
    except ValueError:
        return None
    subnets = ", ".join(pool["Subnet"] for pool in pools)
    return NetworkUse(raw["Id"], raw["Name"], subnets, size, bool(raw.get("Ingress")))


def is_attached(spec: Raw, network: NetworkUse) -> bool:
    """Return whether a service's tasks join the network. The spec may refer to it by name or ID."""
    if network.ingress:
        ports = (spec.get("EndpointSpec") or {}).get("Ports") or ()
        return any((port.get("PublishMode") or "ingress").lower() == "ingress" for port in ports)
    return not {network.id, network.name}.isdisjoint(network_targets(spec))


def network_targets(spec: Raw) -> list[str]:
    """Return the names or IDs of the networks that a service lists."""
    attachments = (spec.get("TaskTemplate") or {}).get("Networks") or spec.get("Networks") or ()
    return [attachment["Target"] for attachment in attachments]


def has_virtual_ip(spec: Raw) -> bool:
    return str((spec.get("EndpointSpec") or {}).get("Mode")).lower() != "dnsrr"


def _pool_size(pool: Raw) -> int:
    """Return the usable addresses of an IPAM configuration. Raises ValueError unless it is IPv4."""
    subnet = IPv4Network(pool.get("Subnet") or "", strict=False)
    if not pool.get("IPRange"):
        return usable_addresses(subnet.prefixlen)
    allowed = IPv4Network(pool["IPRange"], strict=False)
    reserved = {subnet.network_address, subnet.broadcast_address, IPv4Address(pool.get("Gateway") or "")}
    return allowed.num_addresses - sum(address in allowed for address in reserved)
