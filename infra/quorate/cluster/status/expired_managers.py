"""Explain what to do about managers whose node certificates expired while they were stopped."""

from __future__ import annotations

import time
from collections.abc import Collection, Iterable

from quorate.client.request_table import RequestTable
from quorate.contract.reports import Report
from quorate.errors import Unknown

RUNBOOK = "See `quorate docs troubleshooting a-node-certificate-has-expired`"
_SAFE_DAYS = 18
"""SwarmKit renews a certificate at the latest after 80% of its 90 days."""


def read_expired(table: RequestTable, instances: Iterable[str], last: Report | None) -> frozenset[str]:
    """Return the instances that have reported an expired certificate since the leader's `last` report."""
    try:
        reports = table.node_reports(instances)
    except Unknown:  # This must not block a recovery.
        return frozenset()
    current = {name: report.at for name, report in reports.items() if report.shows_expiry(time.time())}
    return frozenset(name for name, at in current.items() if last is None or at > last.at)


def expiry_cause(expired: Collection[str]) -> str:
    return f"the node certificate has expired on {', '.join(sorted(expired))}, so Swarm cannot start there"


def termination_steps(expired: Collection[str], region: str) -> str:
    return (
        "Copy their local volumes and /var/lib/docker/swarm, which holds keys: termination deletes both. Run "
        f"`aws ec2 terminate-instances --region {region} --instance-ids {' '.join(sorted(expired))}`"
    )


def long_stop_hint(leaderless_seconds: float) -> str:
    """Return a suffix for a message about a missing leader. An older agent does not report an expiry."""
    days = int(leaderless_seconds // 86400)
    if days < _SAFE_DAYS:
        return ""
    return f". After {days} days without a leader, the managers' certificates may have expired. {RUNBOOK}"
