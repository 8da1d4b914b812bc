"""Check a pool's new nodes against the ingress network, on which each of them needs an address."""

from __future__ import annotations

import time

from quorate.client.follow_request import RequestFailed
from quorate.contract.overlay_subnets import NO_INGRESS
from quorate.contract.reports import OLD_SECONDS, Report
from quorate.contract.requests import ReasonCode


def require_addresses(report: Report | None, pool: str, new_nodes: int) -> None:
    """Raise RequestFailed if a recent report shows that the ingress network cannot hold the new nodes."""
    if report is None or report.age(time.time()) > OLD_SECONDS:
        return
    ingress = report.ingress
    if not ingress or not ingress.size:
        return
    free = max(0, ingress.size - ingress.services - ingress.nodes)
    if new_nodes > free:
        raise RequestFailed(
            f"pool {pool} cannot grow by {new_nodes}: each node needs an address on network ingress, which "
            f"has {free} of {ingress.size} free. See `quorate docs networking enlarge-the-ingress-network`",
            ReasonCode.NO_CAPACITY,
        )


def without_ingress(report: Report) -> dict[str, str]:
    """Return the leader's warning for each instance that joined without an ingress address."""
    return {warning.subject: warning.message for warning in report.warnings if warning.code == NO_INGRESS}
