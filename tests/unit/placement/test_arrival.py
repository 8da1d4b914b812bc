"""New and changed services are placed alongside existing ones."""

from __future__ import annotations

from collections import Counter

from hypothesis import given
from hypothesis import strategies as st

from quorate.placement.arrival import with_services
from quorate.placement.inputs import NodeInfo, Occupancy, Service, Task

NODES = tuple(NodeInfo(name, memory=100, labels={"disk": "ssd"} if name == "c" else {}) for name in "abc")


def service(name: str, replicas: int | None, memory: int = 0, **more: object) -> Service:
    return Service(name, name, replicas, memory=memory, **more)


def swarm(*existing: tuple[Service, str]) -> Occupancy:
    """Return three nodes with these services. Each letter is the node of one task."""
    tasks = (Task(spec.id, node) for spec, nodes in existing for node in nodes)
    return Occupancy(NODES, tuple(spec for spec, _ in existing), tuple(tasks))


def nodes_of(after: Occupancy, name: str) -> str:
    return "".join(sorted(task.node for task in after.tasks if task.service == name))


def test_the_placement_simulation_gives_a_new_service_only_the_unused_capacity() -> None:
    after, (outcome,) = with_services(swarm((service("db", 2, 60), "ab")), [service("web", 3, 50)])
    assert (nodes_of(after, "db"), nodes_of(after, "web"), outcome.fits) == ("ab", "cc", False)
    assert [nodes for _, nodes in outcome.reasons] == [3]


def test_simulated_placement_frees_the_reservations_of_updated_and_removed_services() -> None:
    now = swarm((service("web", 2, 60), "ab"), (service("old", 1, 60), "c"))
    assert with_services(now, [service("web", 3, 90)])[1][0].placed == 2
    assert with_services(now, [service("web", 3, 90)], {"old"})[1][0].placed == 3


def test_simulated_placement_keeps_tasks_in_place_if_only_the_replica_count_changes() -> None:
    now = swarm((service("web", 4), "aaab"))
    assert nodes_of(with_services(now, [service("web", 5)])[0], "web") == "aaabc"
    assert nodes_of(with_services(now, [service("web", 2)])[0], "web") == "ab"


def test_a_global_service_must_fit_on_every_eligible_node_and_on_at_least_one() -> None:
    now = swarm((service("db", 1, 60), "a"))
    arriving = [
        service("full", None, 50),
        service("none", None, constraints=("node.labels.disk==tape",)),
        service("one", None, constraints=("node.labels.disk==ssd",)),
    ]
    assert [(outcome.placed, outcome.wanted) for outcome in with_services(now, arriving)[1]] == [
        (2, 3),
        (0, 1),
        (1, 1),
    ]


@given(st.lists(st.tuples(st.none() | st.integers(0, 6), st.integers(0, 120)), max_size=5))
def test_simulated_placement_overcommits_no_node_and_places_every_task_that_fits(demands: list) -> None:
    arriving = [service(f"s{number}", *demand) for number, demand in enumerate(demands)]
    memory = {spec.id: spec.memory for spec in arriving}
    after, outcomes = with_services(swarm(), arriving)
    used: Counter[str] = Counter()
    for task in after.tasks:
        used[task.node] += memory[task.service]
    assert max(used.values(), default=0) <= 100
    for outcome in outcomes:
        where = nodes_of(after, outcome.service)
        assert len(where) == outcome.placed <= outcome.wanted
        assert outcome.fits or all(
            used[node] + memory[outcome.service] > 100 for node in set("abc") - set(where)
        )
