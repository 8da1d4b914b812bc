"""Check that the ingress network has an address for every node at the pools' maximum size."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.contract.overlay_subnets import DEFAULT_PREFIX, ingress_subnet, usable_addresses
from quorate.contract.reports import Report, ReportedIngress
from quorate.settings.preflight.findings import Finding, Reason
from quorate.settings.schema.cluster import Settings


def deployed_ingress(report: Report | None) -> ReportedIngress:
    """Return an existing swarm's ingress network. Its size is 0 if that is unknown."""
    if report is None:
        return ReportedIngress()
    # A leader that does not count addresses belongs to a swarm that was created with the default size.
    return report.ingress or ReportedIngress(usable_addresses(DEFAULT_PREFIX))


def ingress_network_warnings(
    settings: Settings, deployed: ReportedIngress | None, namespace: str
) -> Iterator[str]:
    """Yield a warning if the nodes may not fit. `deployed` is None for a new swarm."""
    # Warm instances join only when they enter service.
    nodes = (sum(settings.layout) or settings.managers) + sum(pool.max for pool in settings.workers)
    ingress = deployed or ReportedIngress(usable_addresses(ingress_subnet(settings.overlay_cidr).prefixlen))
    capacity = ingress.size - ingress.services
    if ingress.size and nodes > capacity:
        remedy = "use a larger overlayCidr"
        if deployed:
            remedy = "see `quorate docs networking enlarge-the-ingress-network`"
        yield Finding(
            "",
            f"{namespace}:workers",
            f"the pools' max allows {nodes} nodes, but the ingress network has addresses for {capacity}",
            Reason("further nodes could not serve published ports", f"lower max, or {remedy}"),
            blocking=False,
        ).line(namespace)
