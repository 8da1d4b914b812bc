"""The quorum monitor of the engine tests distinguishes a lost quorum from a departing manager."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest

from quorate.swarm.state.snapshot import Node

from ...lab.agent.cluster import MemberWatch


@pytest.mark.parametrize(
    ("listed", "lost"), [((None, None, None), False), (("reachable", "unreachable", "unreachable"), True)]
)
def test_the_test_suites_quorum_monitor_ignores_a_node_list_without_raft_members(
    listed: tuple[str | None, ...], *, lost: bool
) -> None:
    def nodes(*reachabilities: str | None) -> tuple[Node, ...]:
        return tuple(
            Node(f"n{n}", "", "manager", reachability=reachability)
            for n, reachability in enumerate(reachabilities)
        )

    responses = iter([nodes("reachable", "reachable", "reachable"), nodes(*listed)])
    cluster: Any = SimpleNamespace(nodes_now=lambda: next(responses))
    watch = MemberWatch(cluster)
    watch._poll()
    watch._poll()
    assert bool(watch.lost_quorum) == lost
