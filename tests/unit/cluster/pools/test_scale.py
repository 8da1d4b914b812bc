"""When a pool cannot grow, the command reports why and stops before launching many broken nodes."""

from __future__ import annotations

from itertools import count
from typing import Any

import pytest

from quorate.cluster.pools import scale as scale_pool
from quorate.cluster.pools.scale import NotReady, scale_out
from quorate.contract.node_reports import NodeReport
from quorate.contract.requests import Request
from quorate.errors import Unknown
from quorate.swarm.state.pool_size import PoolSize

REPORTS: dict[str, NodeReport | Unknown | None] = {
    "i-1": NodeReport(1.0, "the engine did not answer", free_disk=2, free_inodes=60),
    "i-2": Unknown("report of a node: the table's item is no JSON object"),
    "i-3": None,
}


class JoinReportTable:
    """The table of a cluster without an open request, with the reports of nodes that failed to join."""

    def request(self) -> None: ...

    def answer(self) -> None: ...

    def node_report(self, instance: str) -> NodeReport | None:
        found = REPORTS[instance]
        if isinstance(found, Unknown):
            raise found
        return found


class BrokenPool:
    """A pool of one node. Each new instance terminates itself before the next poll."""

    pool = "general"

    def __init__(self) -> None:
        self.desired = 1
        self._newcomers = (f"i-{number}" for number in count(1))

    def size(self) -> PoolSize:
        states = {"i-old": "InService"}
        if self.desired > 1:
            states[next(self._newcomers)] = "Pending:Wait"
        return PoolSize(self.desired, 1, 5, states)

    def set_desired(self, count: int) -> None:
        self.desired = count

    def end(self, instance: str) -> None: ...

    def launch_failure(self, since: object) -> str:
        return ""


def test_scale_out_stops_after_three_nodes_fail_to_join_and_shows_their_errors(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(scale_pool, "reported_nodes", lambda *_: {"i-old": True})
    monkeypatch.setattr(scale_pool, "POLL_SECONDS", 0.0)
    REPORTS["i-4"] = REPORTS["i-5"] = None
    messages: list[str] = []
    table: Any = JoinReportTable()
    pool: Any = BrokenPool()

    with pytest.raises(NotReady) as ended:
        scale_out(
            table, pool, 2, Request("r1", "scale"), lambda about, text: messages.append(f"{about} {text}")
        )

    assert "i-1 did not become schedulable and reported: the engine did not answer; free disk: 2%" in str(
        ended.value
    )
    assert "i-2 did not become schedulable, and its report is unavailable" in str(ended.value)
    assert "i-3 did not become schedulable and reported no reason" in str(ended.value)
    assert len(messages) == 4, "the new size, and a line for each node that ended"
