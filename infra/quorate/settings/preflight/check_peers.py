"""Warn of networks in the settings that nodes route to Docker's own networks instead of the VPC."""

from __future__ import annotations

from collections.abc import Iterator
from ipaddress import IPv4Network

from quorate.settings.network.cidrs import DOCKER_BRIDGES
from quorate.settings.preflight.findings import Finding, Reason
from quorate.settings.schema.cluster import Settings


def peer_findings(settings: Settings) -> Iterator[Finding]:
    """Yield a warning for each network inside such a range. A broader network has other addresses too."""
    ranges = {
        f"Docker's bridge {bridge} ({block})": (
            block,
            Reason("every node keeps traffic for these addresses to itself", "use other addresses, or NAT"),
        )
        for bridge, block in DOCKER_BRIDGES.items()
    }
    ranges[f"overlayCidr {settings.overlay_cidr}"] = (
        settings.overlay_cidr,
        Reason(
            "a container cannot reach addresses that Swarm gives to one of its networks",
            "use other addresses, or set another overlayCidr before the cluster is created",
        ),
    )
    for key, peer in _peers(settings):
        for name, (block, reason) in ranges.items():
            if _is_inside(peer, block):
                yield Finding(key, peer, f"lies inside {name}", reason, blocking=False)


def _peers(settings: Settings) -> Iterator[tuple[str, str]]:
    for position, rule in enumerate(settings.egress_rules):
        yield f"egressRules[{position}].to", rule.to
    for position, reader in enumerate(settings.metrics_from):
        yield f"metricsFrom[{position}]", reader
    for position, listener in enumerate(settings.ingress):
        yield from ((f"ingress[{position}].from", source) for source in listener.sources)
        yield from ((f"ingress[{position}].trustedProxies", proxy) for proxy in listener.trusted_proxies)


def _is_inside(peer: str, block: IPv4Network) -> bool:
    try:
        return IPv4Network(peer).subnet_of(block)
    except ValueError:  # A security group, a prefix list, an IPv6 network or a word such as vpc.
        return False
