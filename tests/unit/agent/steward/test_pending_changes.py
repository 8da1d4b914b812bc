"""Between two passes the leader waits for pending changes, and not for members that fell silent."""

from __future__ import annotations

from quorate.agent.steward.leader import PendingChanges
from quorate.swarm.state.snapshot import Node


def node(
    name: str, role: str = "manager", reachability: str | None = "reachable", state: str = "ready"
) -> Node:
    return Node(
        id=name, address="10.20.0.4", role=role, state=state, availability="drain", labels={},
        reachability=reachability,
    )  # fmt: skip


def test_a_member_that_falls_silent_while_swarm_still_calls_it_ready_is_not_waited_for() -> None:
    pending = PendingChanges()
    assert not pending.update([node("n1"), node("n2")])
    assert not pending.update([node("n1"), node("n2", reachability="unreachable")])


def test_a_promoted_node_is_waited_for_until_it_was_reachable_and_not_again_afterwards() -> None:
    pending = PendingChanges()
    assert pending.update([node("n1"), node("n2", reachability=None)])
    assert pending.update([node("n1"), node("n2", reachability="unreachable")])
    assert not pending.update([node("n1"), node("n2")])
    assert not pending.update([node("n1"), node("n2", reachability="unreachable")])


def test_a_promotion_so_quick_that_it_was_never_seen_under_way_is_waited_for_too() -> None:
    pending = PendingChanges()
    pending.expect(["n2"])
    assert pending.update([node("n1"), node("n2", reachability="unreachable")])


def test_a_new_member_that_goes_down_is_waited_for_no_longer() -> None:
    pending = PendingChanges()
    pending.expect(["n2"])
    assert not pending.update([node("n1"), node("n2", reachability="unreachable", state="down")])


def test_a_demotion_is_waited_for_until_it_is_done() -> None:
    pending = PendingChanges()
    assert pending.update([node("n1"), node("n2", role="worker")])
    assert not pending.update([node("n1"), node("n2", role="worker", reachability=None)])
