"""Lose a share of the packets to and from lossy zones, with nftables rules in the simulated VPC.

A packet from an impaired address is dropped as it enters the VPC. One that leaves the VPC gets an invalid
checksum instead, so that its receiver discards it. The load balancers and the simulated AWS send from the
VPC's own namespace, where a drop would return an error to them. No real network does that.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from quorate_lab.cloud.balancer_views import BalancerView
from quorate_lab.hosts.namespaces import RUN_NETNS
from quorate_lab.hosts.subprocesses import run
from quorate_lab.packet_filter.enforcement import FilteredInstance

_TABLE = "table ip loss"


class PacketLoss:
    """The packet loss in a network namespace. It needs nftables only once a zone is lossy."""

    def __init__(self, netns: str) -> None:
        self._netns = netns
        self._applied = ""

    def follow(
        self,
        percents: Mapping[str, int],
        instances: Iterable[FilteredInstance],
        balancers: Iterable[BalancerView],
    ) -> None:
        """Atomically apply each zone's percentage to its instances and load balancer addresses."""
        entering = []
        leaving = []
        for instance in instances:
            if instance.zone_id in percents and instance.private_ip is not None:
                chance = _chance(percents[instance.zone_id])
                entering.append(f"ip saddr {instance.private_ip} {chance} drop")
                leaving.append(f"ip daddr {instance.private_ip} {chance} ip checksum set 0")
        for node in (node for balancer in balancers for node in balancer.nodes):
            if node.zone_id in percents:
                chance = _chance(percents[node.zone_id])
                entering.append(f"ip daddr {node.address} {chance} drop")
                leaving.append(f"ip saddr {node.address} {chance} ip checksum set 0")
        self._apply(_render(entering, leaving) if entering else "")

    def _apply(self, rules: str) -> None:
        if rules != self._applied:
            replacement = f"add {_TABLE}\ndelete {_TABLE}\n{rules}"
            run(["nsenter", f"--net={RUN_NETNS / self._netns}", "nft", "-f", "-"], stdin=replacement)
            self._applied = rules


def _chance(percent: int) -> str:
    return f"numgen random mod 100 <= {percent - 1}"


def _render(entering: Sequence[str], leaving: Sequence[str]) -> str:
    """The chains run before and after address translation, so they see the load balancers' addresses."""
    lines = [
        f"{_TABLE} {{",
        *("chain entering {", "type filter hook prerouting priority raw", *entering, "}"),
        *("chain leaving {", "type filter hook postrouting priority srcnat + 1", *leaving, "}"),
        "}",
    ]
    return "".join(f"{line}\n" for line in lines)
