"""Which nodes of a pool may end; room is counted here by plain sums over nodes that are all alike."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace

from hypothesis import given
from hypothesis import strategies as st

from quorate.placement import NodeInfo, Occupancy, Service, Shortage, Task, choose_nodes

SLOTS = 4
"""Tasks that fit on one node."""


def node(number: int, zone: str, *, active: bool = True) -> NodeInfo:
    return NodeInfo(f"n{number}", zone=zone, active=active, memory=SLOTS, labels={"quorate.zone": zone})


def swarm(zones: str, tasks: list[int], **settings: object) -> Occupancy:
    """Returns a swarm with a node for each letter, which is its zone, and so many tasks of one service."""
    nodes = tuple(node(number, zone) for number, zone in enumerate(zones))
    service = Service("s", "web", sum(tasks), memory=1, **settings)  # type: ignore[arg-type]
    return Occupancy(
        nodes,
        (service,),
        tuple(Task("s", f"n{number}") for number, here in enumerate(tasks) for _ in range(here)),
    )


def choose(now: Occupancy, count: int, *, keep_zones: bool = False, protected: frozenset[str] = frozenset()):
    here = Counter(task.node for task in now.tasks)
    ids = {one.id for one in now.nodes}
    return choose_nodes(now, ids, {one: here[one] for one in ids - protected}, count, keep_zones=keep_zones)


def test_nodes_of_the_fullest_zone_go_first_and_there_the_one_with_least_to_move() -> None:
    assert choose(swarm("aaabb", [2, 1, 2, 0, 0]), 1).nodes == ("n1",)


def test_zones_are_counted_again_after_each_node() -> None:
    now = swarm("aaabbb", [1, 1, 1, 1, 1, 1])
    zones = Counter(one.zone for one in now.nodes if one.id not in choose(now, 4).nodes)
    assert zones == {"a": 1, "b": 1}


def test_a_node_that_takes_no_tasks_goes_before_any_other() -> None:
    now = swarm("aab", [1, 1, 0])
    drained = Occupancy((*now.nodes[:2], node(2, "b", active=False)), now.services, now.tasks)
    assert choose(drained, 1).nodes == ("n2",)


def test_a_node_whose_tasks_fit_nowhere_else_stays() -> None:
    bound = swarm("aab", [1, 0, 0], constraints=("node.id == n0",))
    assert set(choose(bound, 2).nodes) == {"n1", "n2"}
    chosen = choose(bound, 3)
    assert (set(chosen.nodes), chosen.shortage) == ({"n1", "n2"}, Shortage(("web",)))


def test_a_protected_node_stays() -> None:
    assert choose(swarm("aab", [0, 1, 1]), 1, protected=frozenset({"n0"})).nodes == ("n1",)


def test_a_zone_that_may_be_lost_now_may_be_lost_afterwards_unless_that_is_accepted() -> None:
    # given six nodes with room for 24 tasks, eight of them used: one zone's loss leaves room for 16
    now = swarm("aabbcc", [2, 1, 2, 1, 1, 1])
    # three nodes have room for 12, and without their zone's one for 8; two have room for 4 without a zone
    assert len(choose(now, 3, keep_zones=True).nodes) == 3
    refused = choose(now, 4, keep_zones=True)
    assert len(refused.nodes) == 3
    assert refused.shortage is not None
    assert refused.shortage.services == ("web",)
    assert refused.shortage.zone
    assert len(choose(now, 4).nodes) == 4


def test_a_service_that_waits_already_does_not_open_the_zones_to_the_others() -> None:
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
def test_as_many_go_as_there_is_room_for_and_no_more(
    nodes: list[tuple[str, int]], count: int, keep_zones: bool
) -> None:
    now = swarm("".join(zone for zone, _ in nodes), [here for _, here in nodes])
    zone_of = {one.id: one.zone for one in now.nodes}

    def fits(gone: set[str]) -> bool:
        return (len(zone_of) - len(gone)) * SLOTS >= len(now.tasks)

    def without(zone: str) -> set[str]:
        return {one for one, where in zone_of.items() if where == zone}

    covered = [zone for zone in set(zone_of.values()) if fits(without(zone))] if keep_zones else []

    def allowed(gone: set[str]) -> bool:
        return fits(gone) and all(fits(gone | without(zone)) for zone in covered)

    chosen = choose(now, count, keep_zones=keep_zones)
    assert allowed(set(chosen.nodes))
    if len(chosen.nodes) < min(count, len(nodes)):
        # then none of the others could have gone as well
        assert not any(allowed({*chosen.nodes, one}) for one in zone_of.keys() - chosen.nodes)
        assert chosen.shortage is not None
    else:
        assert chosen.shortage is None
    assert len(set(chosen.nodes)) == len(chosen.nodes)


def test_a_pinned_service_does_not_exempt_its_zone_from_the_outage_check() -> None:
    now = swarm("abb", [4, 2, 2])
    pinned = Service("p", "db", 1, constraints=("node.id==n0",))
    now = replace(now, services=(*now.services, pinned), tasks=(*now.tasks, Task("p", "n0")))
    choice = choose(now, 1, keep_zones=True, protected=frozenset({"n0"}))
    assert (choice.nodes, choice.shortage) == ((), Shortage(("web",), "a"))
