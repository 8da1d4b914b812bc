"""Count denied packets and describe their source, destination and missing rule."""

from __future__ import annotations

import time
from collections import OrderedDict
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from threading import Lock
from typing import Any

from quorate_lab.packet_filter.iptables import IN, SPOOFED, FilteredHost, FilteredNode
from quorate_lab.packet_filter.nflog import DeniedPacket
from quorate_lab.packet_filter.security_groups import SecurityGroups

RECENT_SECONDS = 30.0
"""Seconds for which a denial is current: a sender that still wants to get through tries again by then."""
MOST_KINDS = 500
"""The number of kinds that are remembered; the one that was denied longest ago goes first."""


@dataclass(frozen=True)
class PacketDenial:
    """One kind of packet that was denied, how often, and when last (epoch seconds)."""

    text: str
    count: int
    last: float

    @property
    def recent(self) -> bool:
        return time.time() - self.last < RECENT_SECONDS

    def to_json(self) -> dict[str, Any]:
        return asdict(self)


def explain(
    packet: DeniedPacket,
    hosts: Mapping[str, FilteredHost | FilteredNode],
    services: Mapping[str, str],
    groups: SecurityGroups,
) -> str | None:
    """Names the rule that the packet lacked; None when an end of it is neither a host nor a service.

    `hosts`, among them the nodes of load balancers, and `services` are given by their address.
    """
    sender, receiver = hosts.get(packet.source), hosts.get(packet.target)
    what = packet.protocol if packet.port is None else f"{packet.protocol} {packet.port}"
    if packet.where == SPOOFED:
        return f"{what} to {packet.target} from {packet.source}, which is not its sender's own address"
    if sender is None or (receiver is None and packet.target not in services):
        return None
    if receiver is None:
        return _to_service(what, services[packet.target], sender, groups)
    pair = f"{what} from {sender.name} to {receiver.name}"
    sent_by, received_by = _names(sender, groups), _names(receiver, groups)
    if packet.where == IN:
        return f"{pair}: no ingress rule of {received_by} allows {what} from {sent_by}"
    return f"{pair}: no egress rule of {sent_by} allows {what} to {received_by}"


def _to_service(what: str, service: str, sender: FilteredHost | FilteredNode, groups: SecurityGroups) -> str:
    if groups.reaches_aws(sender.groups):
        return f"{what} to {service} from {sender.name}: only HTTPS is served"
    return (
        f"HTTPS to {service} from {sender.name}: no egress rule of {_names(sender, groups)} allows tcp 443 "
        "to it (to any address, a gateway endpoint, or an interface endpoint that accepts it)"
    )


def _names(host: FilteredHost | FilteredNode, groups: SecurityGroups) -> str:
    return " or ".join(sorted(group.name for group in groups.of(host.groups))) or "any group: it has none"


class PacketDenials:
    """Denials in the order in which they came last; a packet of the same kind is only counted."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._denials: OrderedDict[str, PacketDenial] = OrderedDict()

    def add(self, text: str) -> bool:
        """Counts a denied packet; says whether one of its kind was not seen lately."""
        with self._lock:
            before = self._denials.pop(text, None)
            self._denials[text] = PacketDenial(text, before.count + 1 if before else 1, time.time())
            if len(self._denials) > MOST_KINDS:
                self._denials.popitem(last=False)
            return before is None or not before.recent

    def all(self) -> list[PacketDenial]:
        with self._lock:
            return list(self._denials.values())
