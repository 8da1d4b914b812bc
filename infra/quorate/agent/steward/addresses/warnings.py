"""Warns about overlay networks that are running out of addresses, and about the nodes and tasks affected."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.contract.overlay_subnets import NO_INGRESS
from quorate.contract.reports import ReportedWarning
from quorate.placement.addresses import NetworkUse
from quorate.plurals import counted
from quorate.swarm.state.snapshot import Snapshot

NETWORK_FULL = "network-full"
NETWORK_NEARLY_FULL = "network-nearly-full"
MAX_NAMED_SERVICES = 3


def address_warnings(snapshot: Snapshot) -> Iterator[ReportedWarning]:
    count = snapshot.addresses
    if count is None:
        return
    for network in count.networks:
        yield from _network_warnings(network)
    for node in snapshot.nodes:
        if node.id in count.without_ingress and count.ingress:
            retry = f"Run `docker node update {node.id}` to assign one"
            remedy = count.ingress.remedy if count.ingress.free < 0 else retry
            yield ReportedWarning(
                NO_INGRESS,
                node.instance or node.id,
                f"node {node.hostname_or_id} has no address on {count.ingress.title}, so it cannot serve "
                f"published ports. {remedy}",
            )


def _network_warnings(network: NetworkUse) -> Iterator[ReportedWarning]:
    if not network.subnet:
        if network.waiting:
            yield ReportedWarning(
                NETWORK_FULL,
                network.name,
                f"{network.title} has no subnet: `overlayCidr` is used up, or the requested subnet overlaps "
                f"another network. {_waiting(network)}Remove unused networks, or choose another subnet",
            )
    elif network.free <= 0:
        message = f"{network.title} is full: {network.summary}. {_waiting(network)}{network.remedy}"
        yield ReportedWarning(NETWORK_FULL, network.name, message)
    elif network.nearly_full:
        message = f"{network.title} is nearly full: {network.summary}. {network.remedy}"
        yield ReportedWarning(NETWORK_NEARLY_FULL, network.name, message)


def _waiting(network: NetworkUse) -> str:
    """Return a sentence about the tasks that wait for an address, or an empty string."""
    names = sorted(network.waiting)
    count = sum(network.waiting.values())
    if not count:
        return ""
    more = len(names) - MAX_NAMED_SERVICES
    services = ", ".join(names[:MAX_NAMED_SERVICES])
    if more > 0:
        services += f" and {more} more"
    verb = "stays" if count == 1 else "stay"
    return f"{counted(count, 'task')} of {services} {verb} in the state `new`. "
