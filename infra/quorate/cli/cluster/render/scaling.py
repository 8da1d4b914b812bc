"""Format the leader's autoscaling report."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from quorate.cli.command import (
    clock_time,
)
from quorate.plurals import counted

if TYPE_CHECKING:
    from quorate.contract.scaling_reports import ScalingReport

NO_LEADER = "the swarm has no leader, or the leader cannot reach AWS; see `quorate docs troubleshooting`"


def is_present(report: ScalingReport, now: float) -> bool:
    """Return whether the report is recent and lists an autoscaled service or pool."""
    from quorate.contract.scaling_reports import STALE_SECONDS

    return now - report.at <= STALE_SECONDS and not report.empty


def explanations(report: ScalingReport, decisions: int) -> Iterator[str]:
    """Yield the report's notes and its most recent decisions, one per line."""
    yield from (f"scaling: {note}" for note in report.notes)
    yield from (
        f"{clock_time(decision.at)}  {decision.about}: {decision.text}"
        for decision in report.decisions[-decisions:]
    )


def scaling_lines(cluster: str, report: ScalingReport | None, now: float, unknown: str) -> Iterator[str]:
    """Yield the output of `status --scaling`."""
    if report is None:
        nothing = "no service or pool uses autoscaling; see `quorate docs autoscaling`"
        yield f"{cluster}: {'the autoscaling state is unknown' if unknown else nothing}"
        return
    yield f"{cluster}, reported by {report.leader} {max(0.0, now - report.at):.0f} s ago:"
    yield ""
    for service in report.services:
        count = f"{service.running} of {counted(service.replicas, 'replica')} running"
        yield f"service {service.name}: {count}; {service.reason}"
    for pool in report.pools:
        nodes = (
            f"{pool.nodes} of {counted(pool.wanted, 'node')} schedulable ({pool.minimum} to {pool.maximum})"
        )
        yield f"pool {pool.name}: {nodes}; {pool.reason}"
    if report.left_out:
        yield f"and {report.left_out} more entries that exceed the report's size limit"
    if report.notes or report.decisions:
        yield ""
        yield from explanations(report, len(report.decisions))
