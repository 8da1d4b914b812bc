"""A fake that records the steward's reports."""

from __future__ import annotations

from quorate.contract.reports import Report
from quorate.placement.inputs import Occupancy
from quorate.swarm.state.demand import Demand


class ReportLedger:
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
