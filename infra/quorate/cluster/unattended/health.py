"""Decide whether a cluster is healthy enough for a replacement that no operator is watching."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.cluster.pools.group import PoolGroup
from quorate.contract.drills import DRILL
from quorate.contract.reports import Report

_SKIPPED_CHECK = ("skipped", "service checks")
_BLOCKING_WARNINGS = frozenset({DRILL, "service-below-count", "service-crash-loop"})


def health_problems(report: Report, pools: list[PoolGroup]) -> Iterator[str]:
    """Describe the problems of the swarm, its workers and its services."""
    if report.writable is False:
        yield "the swarm cannot commit a write"
    is_skipped = any((warning.code, warning.subject) == _SKIPPED_CHECK for warning in report.warnings)
    if is_skipped or report.services is None:
        yield "the health of the services is unknown, because the leader could not read them"
    for name, reason in report.resting.items():
        if reason not in {"drain", "pause"}:
            yield f"{name} is unschedulable ({reason})"
    joined = {instance for pool in report.pools for instance in pool.nodes}
    for pool in pools:
        size = pool.size()
        if len(size.staying & joined) < size.desired:
            yield f"pool {pool.pool} is below its desired size of {size.desired}"
    yield from (warning.message for warning in report.warnings if warning.code in _BLOCKING_WARNINGS)
