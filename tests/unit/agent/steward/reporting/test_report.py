"""The leader's report, which operator commands poll while they wait for a new node."""

from __future__ import annotations

from typing import Any

from quorate.agent.journal import Journal
from quorate.agent.steward.reporting.report import CHANGE_SECONDS, REPORT_SECONDS, Reporter
from quorate.agent.steward.state.decision import Decision
from quorate.contract.reports import Report
from quorate.placement import Occupancy
from quorate.swarm.state.demand import Demand

from ...scenes import changed, snapshot_of, whole


class Ledger:
    """A fake leadership, engine and table that records the reports written to it."""

    epoch = 1

    def __init__(self) -> None:
        self.reports: list[Report] = []
        self.items: list[tuple[str, str]] = []
        self.engine = self.table = self

    def demand(self) -> Demand:
        return Demand(Occupancy((), (), ()))

    def task_history(self, services):
        return []

    def prove(self, node: str) -> None: ...

    def prove_leadership(self, node: str) -> None: ...

    def write_report(self, report: Report) -> None:
        self.reports.append(report)

    def write_fenced(self, name: str, document: str, epoch: int) -> None:
        self.items.append((name, document))


def test_a_change_just_after_a_status_report_is_written_when_the_rate_limit_allows() -> None:
    now, ledger = 100.0, Ledger()
    leadership: Any = ledger
    reporter = Reporter(leadership, Journal("steward"), clock=lambda: now)
    before = whole()
    after = changed(before, {"hosts": {"w1": {"availability": "drain"}}})
    assert reporter.report(snapshot_of(before), Decision(), ()) == REPORT_SECONDS

    now += 0.4 * CHANGE_SECONDS
    due = reporter.report(snapshot_of(after), Decision(), ())
    assert len(ledger.reports) == 1 and 0 < due <= 0.6 * CHANGE_SECONDS + 1e-6

    now += due
    reporter.report(snapshot_of(after), Decision(), ())
    assert [report.pools[0].nodes["i-w1"] for report in ledger.reports] == [True, False]


def test_a_node_that_becomes_schedulable_is_reported_at_once():
    ledger = Ledger()
    reporter = Reporter(ledger, Journal("steward"), clock=lambda: 100.0)
    for scene in (changed(whole(), {"hosts": {"w1": {"availability": "drain"}}}), whole(), whole()):
        reporter.report(snapshot_of(scene), Decision(), ())
    assert [report.pools[0].nodes["i-w1"] for report in ledger.reports] == [False, True]


def test_the_leader_reports_that_it_runs_and_limits_jobs() -> None:
    ledger: Any = Ledger()
    Reporter(ledger, Journal("steward")).report(snapshot_of(whole()), Decision(), ())
    assert ledger.reports[0].runs_jobs and ledger.reports[0].limits_jobs
