"""Warn about Network Load Balancer limits on targets. See docs/maintainers/aws-assumptions.md for sources."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from math import ceil

from quorate.contract.zone_types import ZoneId
from quorate.settings.network.load_balancers import Scheme, scheme_of, schemes, source_networks, target_pools
from quorate.settings.preflight.findings import Finding, Reason
from quorate.settings.schema.cluster import Settings
from quorate.settings.schema.ingress import ClientAddress, ListenerKeys

TARGET_QUOTA = 500
"""The default quota per zone, or per load balancer with cross-zone load balancing."""


def hairpin_findings(settings: Settings) -> Iterator[Finding]:
    """Warn about each internal listener that admits the nodes and preserves their addresses."""
    for position, listener in enumerate(settings.ingress):
        if (
            scheme_of(listener) is not Scheme.INTERNAL
            or listener.client_address is not ClientAddress.PRESERVE
        ):
            continue
        sources = source_networks(listener, [settings.vpc_cidr])
        if settings.network is not None or any(map(settings.vpc_cidr.overlaps, sources)):
            alternative = "" if listener.protocol == "udp" else ", or change this value to none"
            yield Finding(
                f"ingress[{position}].clientAddress",
                listener.client_address.value,
                f"the internal listener {listener.name} cannot be called from its own targets",
                Reason(
                    "connections that return to the calling node time out",
                    f"have tasks use the service name on an overlay network{alternative}",
                ),
                blocking=False,
            )


def target_quota_findings(settings: Settings) -> Iterator[Finding]:
    """Warn about each load balancer that exceeds its target quota when the pools are at `max`."""
    for scheme in schemes(settings):
        listeners = [listener for listener in settings.ingress if scheme_of(listener) is scheme]
        if (targets := _counted_targets(settings, listeners)) > TARGET_QUOTA:
            scope = "with crossZone" if settings.cross_zone else "per zone"
            yield Finding(
                "ingress",
                [listener.name for listener in listeners],
                f"can reach {targets} targets {scope}, but the default quota is {TARGET_QUOTA}",
                Reason(
                    "each listener counts its nodes separately",
                    "set the listeners' pools, lower the pools' max, "
                    f"or {'disable crossZone' if settings.cross_zone else 'request a quota increase'}",
                ),
                blocking=False,
            )


def _counted_targets(settings: Settings, listeners: list[ListenerKeys]) -> int:
    """Return all targets with `crossZone`, and otherwise those in the fullest zone."""
    total = 0
    by_zone = Counter[ZoneId]()
    for listener in listeners:
        if settings.managers_schedulable:
            total += sum(settings.spread)
            by_zone.update(dict(zip(settings.zones, settings.spread, strict=True)))
        for pool in settings.workers:
            if pool.name in target_pools(settings, listener):
                zones = settings.zones_of(pool)
                total += pool.max
                by_zone.update(dict.fromkeys(zones, ceil(pool.max / len(zones))))
    return total if settings.cross_zone else max(by_zone.values(), default=0)
