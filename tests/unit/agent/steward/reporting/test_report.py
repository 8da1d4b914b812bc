"""The leader's report, which operator commands poll while they wait for a new node."""

from __future__ import annotations

from typing import Any

from quorate.agent.journal import Journal
from quorate.agent.steward.reporting.report import CHANGE_SECONDS, REPORT_SECONDS, Reporter
from quorate.agent.steward.state.decision import Decision

from ...scenes import changed, snapshot_of, whole
from .report_ledger import ReportLedger


def test_a_change_just_after_a_status_report_is_written_when_the_rate_limit_allows() -> None:
    now, ledger = 100.0, ReportLedger()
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
    ledger = ReportLedger()
    reporter = Reporter(ledger, Journal("steward"), clock=lambda: 100.0)
    for scene in (changed(whole(), {"hosts": {"w1": {"availability": "drain"}}}), whole(), whole()):
        reporter.report(snapshot_of(scene), Decision(), ())
    assert [report.pools[0].nodes["i-w1"] for report in ledger.reports] == [False, True]


def test_the_leader_reports_that_it_runs_and_limits_jobs() -> None:
    ledger: Any = ReportLedger()
    Reporter(ledger, Journal("steward")).report(snapshot_of(whole()), Decision(), ())
    assert ledger.reports[0].runs_jobs and ledger.reports[0].limits_jobs
