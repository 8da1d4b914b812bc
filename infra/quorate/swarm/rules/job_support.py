"""Whether a cluster's leader can start the runs of jobs."""

from __future__ import annotations

from quorate.contract.reports import Report


def why_leader_runs_no_jobs(report: Report | None) -> str:
    """Return the reason and the next step, or an empty string. Older leaders ignore schedules."""
    if report is None:
        return "no leader has reported yet. Check `quorate cluster status`"
    if not report.runs_jobs:
        return (
            f"the leader {report.leader} has a node image that cannot run jobs. Publish a current image, run "
            "`pulumi up`, then `quorate cluster upgrade`"
        )
    return ""
