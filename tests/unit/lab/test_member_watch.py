"""The witness of the quorum in tests on engines tells a lost quorum from a manager that is leaving."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest

from quorate.swarm.state.snapshot import Node

from ...lab.agent.cluster import MemberWatch


@pytest.mark.parametrize(
    ("listed", "lost"), [((None, None, None), False), (("reachable", "unreachable", "unreachable"), True)]
)
def test_a_list_without_any_member_is_no_lost_quorum(listed: tuple[str | None, ...], *, lost: bool) -> None:
    def nodes(*reachabilities: str | None) -> tuple[Node, ...]:
        return tuple(Node(f"n{n}", "", "manager", reachability=one) for n, one in enumerate(reachabilities))

    answers = iter([nodes("reachable", "reachable", "reachable"), nodes(*listed)])
    cluster: Any = SimpleNamespace(nodes_now=lambda: next(answers))
    watch = MemberWatch(cluster)
    watch._look()
    watch._look()
    assert bool(watch.lost_quorum) == lost
