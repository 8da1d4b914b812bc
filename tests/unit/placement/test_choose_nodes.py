"""Which nodes of a pool can be removed. Capacity is verified by simple sums over identical nodes."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace

from hypothesis import given
from hypothesis import strategies as st

from quorate.placement.choose_nodes import Shortage, choose_nodes
from quorate.placement.inputs import NodeInfo, Occupancy, Service, Task

SLOTS = 4
"""Tasks that fit on one node."""


def node(number: int, zone: str, *, active: bool = True) -> NodeInfo:
    return NodeInfo(f"n{number}", zone=zone, active=active, memory=SLOTS, labels={"quorate.zone": zone})


def swarm(zones: str, tasks: list[int], **settings: object) -> Occupancy:
    """Return a swarm with one node per zone letter, and these task counts of one service."""
    nodes = tuple(node(number, zone) for number, zone in enumerate(zones))
    service = Service("s", "web", sum(tasks), memory=1, **settings)  # type: ignore[arg-type]
    return Occupancy(
        nodes,
        (service,),
        tuple(Task("s", f"n{number}") for number, here in enumerate(tasks) for _ in range(here)),
    )


def choose(now: Occupancy, count: int, *, keep_zones: bool = False, protected: frozenset[str] = frozenset()):
    here = Counter(task.node for task in now.tasks)
    ids = {info.id for info in now.nodes}
    return choose_nodes(
        now, ids, {node_id: here[node_id] for node_id in ids - protected}, count, keep_zones=keep_zones
    )


def test_scale_in_picks_the_emptiest_node_of_the_zone_with_most_nodes() -> None:
    assert choose(swarm("aaabb", [2, 1, 2, 0, 0]), 1).nodes == ("n1",)


def test_scale_in_recounts_the_nodes_per_zone_after_choosing_each_node() -> None:
    now = swarm("aaabbb", [1, 1, 1, 1, 1, 1])
    zones = Counter(info.zone for info in now.nodes if info.id not in choose(now, 4).nodes)
    assert zones == {"a": 1, "b": 1}


def test_scale_in_first_removes_a_node_that_accepts_no_tasks() -> None:
    now = swarm("aab", [1, 1, 0])
    drained = Occupancy((*now.nodes[:2], node(2, "b", active=False)), now.services, now.tasks)
    assert choose(drained, 1).nodes == ("n2",)


def test_scale_in_keeps_a_node_whose_tasks_fit_nowhere_else() -> None:
    bound = swarm("aab", [1, 0, 0], constraints=("node.id == n0",))
    assert set(choose(bound, 2).nodes) == {"n1", "n2"}
    chosen = choose(bound, 3)
    assert (set(chosen.nodes), chosen.shortage) == ({"n1", "n2"}, Shortage(("web",)))


def test_scale_in_never_chooses_a_protected_node() -> None:
    assert choose(swarm("aab", [0, 1, 1]), 1, protected=frozenset({"n0"})).nodes == ("n1",)


def test_scale_in_preserves_capacity_for_a_zone_outage_unless_overridden() -> None:
    # given six nodes with capacity for 24 tasks, running 8: losing a zone leaves capacity for 16
    now = swarm("aabbcc", [2, 1, 2, 1, 1, 1])
    # after losing a zone, three nodes still have capacity for 8 tasks, but two nodes only for 4
    assert len(choose(now, 3, keep_zones=True).nodes) == 3
    refused = choose(now, 4, keep_zones=True)
    assert len(refused.nodes) == 3
    assert refused.shortage is not None
    assert refused.shortage.services == ("web",)
    assert refused.shortage.zone
    assert len(choose(now, 4).nodes) == 4


def test_an_already_pending_service_does_not_disable_scale_ins_zone_outage_check() -> None:
    now = swarm("aabbcc", [2, 1, 2, 1, 1, 1])
    waiting = Service("w", "huge", 1, memory=SLOTS + 1)
    refused = choose(replace(now, services=(*now.services, waiting)), 4, keep_zones=True)
    assert refused.shortage is not None
    assert refused.shortage.services == ("web",)


@given(
    st.lists(st.tuples(st.sampled_from("abc"), st.integers(0, SLOTS)), min_size=2, max_size=6),
    st.integers(1, 5),
    st.booleans(),
)
def test_scale_in_removes_as_many_nodes_as_capacity_allows(
    nodes: list[tuple[str, int]], count: int, keep_zones: bool
) -> None:
    now = swarm("".join(zone for zone, _ in nodes), [here for _, here in nodes])
    zone_of = {info.id: info.zone for info in now.nodes}

    def fits(removed: set[str]) -> bool:
        return (len(zone_of) - len(removed)) * SLOTS >= len(now.tasks)

    def without(zone: str) -> set[str]:
        return {node_id for node_id, where in zone_of.items() if where == zone}

    covered = [zone for zone in set(zone_of.values()) if fits(without(zone))] if keep_zones else []

    def allowed(removed: set[str]) -> bool:
        return fits(removed) and all(fits(removed | without(zone)) for zone in covered)

    chosen = choose(now, count, keep_zones=keep_zones)
    assert allowed(set(chosen.nodes))
    if len(chosen.nodes) < min(count, len(nodes)):
        # then no other node could have been removed as well
        assert not any(allowed({*chosen.nodes, node_id}) for node_id in zone_of.keys() - chosen.nodes)
        assert chosen.shortage is not None
    else:
        assert chosen.shortage is None
    assert len(set(chosen.nodes)) == len(chosen.nodes)


def test_a_pinned_service_does_not_exempt_its_zone_from_scale_ins_zone_outage_check() -> None:
    now = swarm("abb", [4, 2, 2])
    pinned = Service("p", "db", 1, constraints=("node.id==n0",))
    now = replace(now, services=(*now.services, pinned), tasks=(*now.tasks, Task("p", "n0")))
    choice = choose(now, 1, keep_zones=True, protected=frozenset({"n0"}))
    assert (choice.nodes, choice.shortage) == ((), Shortage(("web",), "a"))
