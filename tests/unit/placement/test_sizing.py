"""The node count is checked against a scheduler that may put any task on any node that fits, in any order."""

from __future__ import annotations

from dataclasses import replace
from functools import cache

from hypothesis import given, settings
from hypothesis import strategies as st

from quorate.placement.inputs import NodeInfo, Service
from quorate.placement.sizing import nodes_needed

NODE = NodeInfo("n", cpus=6, memory=8)
SERVICES = st.builds(
    Service,
    id=st.uuids().map(str),
    name=st.just(""),
    replicas=st.integers(1, 3),
    cpus=st.integers(0, 6),
    memory=st.integers(0, 8),
    host_ports=st.sampled_from([frozenset()] * 4 + [frozenset({("tcp", 80)})]),
    max_per_node=st.sampled_from([0, 0, 1, 2]),
)


def can_get_stuck(services, count):
    def fits(numbers):
        tasks = [services[number] for number in numbers]
        return (
            sum(task.cpus for task in tasks) <= NODE.cpus
            and sum(task.memory for task in tasks) <= NODE.memory
            and sum(len(task.host_ports) for task in tasks) <= 1
            and not any(0 < task.max_per_node < tasks.count(task) for task in tasks)
        )

    @cache
    def stuck(nodes):
        for number, service in enumerate(services):
            if sum(node.count(number) for node in nodes) < service.replicas:
                onward = [
                    tuple(sorted([*nodes[:at], tuple(sorted([*node, number])), *nodes[at + 1 :]]))
                    for at, node in enumerate(nodes)
                    if fits([*node, number])
                ]
                if not onward or any(map(stuck, onward)):
                    return True
        return False

    return stuck(((),) * count)


@settings(max_examples=3 * settings().max_examples)
@given(st.lists(SERVICES, min_size=2, max_size=3))
def test_the_planners_worker_count_fits_all_tasks_in_any_placement_order(services):
    assert not can_get_stuck(services, max(nodes_needed(service, services, NODE) for service in services))


@given(SERVICES, st.integers(1, 9))
def test_the_planners_worker_count_is_minimal_for_a_single_service(service, replicas):
    services = [replace(service, replicas=replicas)]
    count = nodes_needed(services[0], services, NODE)
    assert (can_get_stuck(services, count - 1), can_get_stuck(services, count)) == (True, False)


def test_the_planners_worker_count_reserves_room_for_a_global_service_on_every_node():
    web = Service("web", "web", 4, memory=4)
    beside = [Service("logs", "logs", None, memory=memory) for memory in (0, 1, 5)]
    assert [nodes_needed(web, [web, logs], NODE) for logs in beside] == [2, 4, None]
