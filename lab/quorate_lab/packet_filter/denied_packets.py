"""Count packets that security groups block, and describe their source, destination and missing rule."""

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
"""How long a denial counts as recent. A sender that still needs the connection retries within this time."""
MAX_KINDS = 500
"""The maximum number of distinct denials to keep. The least recent is dropped first."""


@dataclass(frozen=True)
class PacketDenial:
    """A description of packets that security groups blocked, with their count and last epoch time."""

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
    """Describe the security group rule that a blocked packet lacks, or return None for unknown endpoints.

    `hosts`, which includes load balancer nodes, and `services` are keyed by address.
    """
    sender = hosts.get(packet.source)
    receiver = hosts.get(packet.target)
    traffic = packet.protocol if packet.port is None else f"{packet.protocol} {packet.port}"
    if packet.where == SPOOFED:
        return f"{traffic} to {packet.target} from {packet.source}, which is not its sender's own address"
    if sender is None or (receiver is None and packet.target not in services):
        return None
    if receiver is None:
        return _to_service(traffic, services[packet.target], sender, groups)
    pair = f"{traffic} from {sender.name} to {receiver.name}"
    sent_by = _names(sender, groups)
    received_by = _names(receiver, groups)
    if packet.where == IN:
        return f"{pair}: no ingress rule of {received_by} allows {traffic} from {sent_by}"
    return f"{pair}: no egress rule of {sent_by} allows {traffic} to {received_by}"


def _to_service(
    traffic: str, service: str, sender: FilteredHost | FilteredNode, groups: SecurityGroups
) -> str:
    if groups.reaches_aws(sender.groups):
        return f"{traffic} to {service} from {sender.name}: only HTTPS is served"
    return (
        f"HTTPS to {service} from {sender.name}: no egress rule of {_names(sender, groups)} allows tcp 443 "
        "to it (to any address, a gateway endpoint, or an interface endpoint that accepts it)"
    )


def _names(host: FilteredHost | FilteredNode, groups: SecurityGroups) -> str:
    return " or ".join(sorted(group.name for group in groups.of(host.groups))) or "any group: it has none"


class PacketDenials:
    """The packets that security groups blocked, grouped by description and ordered by last occurrence."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._denials: OrderedDict[str, PacketDenial] = OrderedDict()

    def add(self, text: str) -> bool:
        """Count a blocked packet. Return True unless one with the same description was seen recently."""
        with self._lock:
            before = self._denials.pop(text, None)
            self._denials[text] = PacketDenial(text, before.count + 1 if before else 1, time.time())
            if len(self._denials) > MAX_KINDS:
                self._denials.popitem(last=False)
            return before is None or not before.recent

    def all(self) -> list[PacketDenial]:
        with self._lock:
            return list(self._denials.values())
