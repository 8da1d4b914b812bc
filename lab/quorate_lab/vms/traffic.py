"""Count a VM's network traffic in both directions, by peer."""

from __future__ import annotations

import contextlib
import socket
import struct
import threading
from collections import Counter
from collections.abc import Collection, Mapping
from dataclasses import dataclass

from quorate.contract.port_numbers import GOSSIP_PORT, MANAGER_PORT, OVERLAY_PORT, SAMPLES_PORT
from quorate_lab.hosts.fabric import AWS_ADDRESS, METADATA_ADDRESS, NetworkAttachment
from quorate_lab.hosts.namespaces import inside
from quorate_lab.vms.vm_fabric import TIME_ADDRESS

AWS = frozenset({AWS_ADDRESS, METADATA_ADDRESS, TIME_ADDRESS})
"""Addresses that AWS serves to every instance without a route out of its subnet."""
SWARM = frozenset({("tcp", MANAGER_PORT), ("tcp", GOSSIP_PORT), ("udp", GOSSIP_PORT), ("udp", OVERLAY_PORT)})
SAMPLES = ("tcp", SAMPLES_PORT)
DHCP = ("udp", 67)
ICMP = "ip 1"
EVERY_PROTOCOL, IPV4, ARP, IPV6 = 0x0003, 0x0800, 0x0806, 0x86DD  # linux/if_ether.h
GROUP = b"\x33\x33"
"""The prefix of Ethernet addresses for IPv6 multicast (RFC 2464)."""
NEIGHBOURS = frozenset({0, 58})
"""IPv6 next headers for neighbour discovery and MLD (RFC 4861, RFC 3810): hop-by-hop options and ICMPv6."""
LINK_PROTOCOLS = frozenset({"arp", "neighbours", "ip 2", "unreachable"})
"""Link control traffic: ARP, IPv6 neighbour discovery and MLD, IGMP, and ICMP destination unreachable."""
UNREACHABLE = b"\x03"  # the ICMP type (RFC 792)
PACKET, STATISTICS, FORCED_BUFFER = 263, 6, 33  # linux/socket.h, linux/if_packet.h, asm-generic/socket.h
TRANSPORTS = {6: "tcp", 17: "udp"}
HEAD = 64
"""How many bytes of each frame are read: enough for the Ethernet and IPv4 headers and the ports."""


@dataclass(frozen=True)
class Flow:
    """Identifies a VM's network traffic with one peer, protocol and port.

    `peer` is the other end's address, or describes a frame without one. `port` is the lower of the two ports,
    or 0 if the protocol has none.
    """

    peer: str
    protocol: str
    port: int = 0


class TrafficCounter:
    """Counts the bytes on a VM's tap device, starting at construction. The device must already exist."""

    def __init__(self, netns: str, plug: NetworkAttachment) -> None:
        self._own = plug.address
        self._socket = inside(netns, lambda: _listen_to(plug.cable))
        self._bytes: Counter[Flow] = Counter()
        self._missed = 0
        self._lock = threading.Lock()
        self._closed = threading.Event()
        self._thread = threading.Thread(target=self._count, name=f"traffic {plug.cable}", daemon=True)
        self._thread.start()

    def flows(self) -> Counter[Flow]:
        """Return the VM's traffic so far in bytes, by peer, protocol and port, including Ethernet headers."""
        with self._lock:
            return Counter(self._bytes)

    @property
    def missed(self) -> int:
        """The number of the VM's Ethernet frames that the kernel dropped before they could be counted."""
        _, dropped = struct.unpack("II", self._socket.getsockopt(PACKET, STATISTICS, 8))
        self._missed += int(dropped)
        return self._missed

    def close(self) -> None:
        """Stop counting the VM's network traffic. Safe to call more than once."""
        self._closed.set()
        self._thread.join()
        self._socket.close()

    def _count(self) -> None:
        head = bytearray(HEAD)
        while not self._closed.is_set():
            with contextlib.suppress(TimeoutError):
                try:
                    size, _ = self._socket.recvfrom_into(head, HEAD, socket.MSG_TRUNC)
                except OSError as error:
                    if isinstance(error, TimeoutError):
                        raise
                    continue  # The link is down or was deleted.
                flow = flow_of(bytes(head[: min(size, HEAD)]), self._own)
                with self._lock:
                    self._bytes[flow] += size


def strangers(flows: Mapping[Flow, int], neighbours: Collection[str]) -> dict[Flow, int]:
    """Return a VM's unexpected traffic: all except AWS, link control, and Swarm traffic with `neighbours`."""
    return {flow: count for flow, count in flows.items() if not _is_expected(flow, neighbours)}


def _is_expected(flow: Flow, neighbours: Collection[str]) -> bool:
    if flow.peer in AWS or flow.protocol in LINK_PROTOCOLS:
        return True
    if (flow.protocol, flow.port) == DHCP:
        return True
    # A booting node responds with ICMP for ports that have no listener yet (RFC 1122, 3.2.2.1).
    return flow.peer in neighbours and (
        flow.protocol == ICMP or (flow.protocol, flow.port) in {*SWARM, SAMPLES}
    )


def flow_of(frame: bytes, own: str) -> Flow:
    """Return the peer, protocol and port of an Ethernet frame. `own` is the VM's address."""
    (kind,) = struct.unpack_from(">H", frame, 12)
    if kind == ARP:
        return Flow("", "arp")
    if kind == IPV6 and frame.startswith(GROUP) and len(frame) > 20 and frame[20] in NEIGHBOURS:
        return Flow("", "neighbours")
    if kind != IPV4 or len(frame) < 34:
        return Flow(frame[:12].hex(), f"ethernet {kind:#06x}")
    source = socket.inet_ntoa(frame[26:30])
    target = socket.inet_ntoa(frame[30:34])
    peer = target if source == own else source
    transport = TRANSPORTS.get(frame[23])
    ports = 14 + 4 * (frame[14] & 0x0F)
    fragment = struct.unpack_from(">H", frame, 20)[0] & 0x1FFF
    if frame[23] == socket.IPPROTO_ICMP and target == own and frame[ports : ports + 1] == UNREACHABLE:
        # The router sends this when a VM is too busy to respond to ARP. The original packet was counted.
        return Flow(peer, "unreachable")
    if transport is None or fragment or len(frame) < ports + 4:
        return Flow(peer, transport or f"ip {frame[23]}")
    return Flow(peer, transport, min(struct.unpack_from(">HH", frame, ports)))


def _listen_to(link: str) -> socket.socket:
    frames = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(EVERY_PROTOCOL))
    frames.setsockopt(socket.SOL_SOCKET, FORCED_BUFFER, 64 * 2**20)
    frames.bind((link, 0))
    frames.settimeout(0.5)
    return frames
