"""Where Swarm would put the tasks of a lost zone."""

from __future__ import annotations

import pytest

from quorate.placement.filters import NodeLoad, refusal, satisfies
from quorate.placement.inputs import NodeInfo, Occupancy, Service, Task
from quorate.placement.level import Rebalancer
from quorate.placement.scheduler import without_zone as without_zone_of

GIB = 2**30
CPU = 10**9


def node(name, zone, **settings):
    given = {"cpus": 2 * CPU, "memory": 2 * GIB, "labels": {"quorate.zone": zone}, **settings}
    return NodeInfo(id=name, hostname=name, zone=zone, **given)


NODES = [node("a1", "a"), node("b1", "b"), node("c1", "c")]


def without_zone(nodes, services, tasks, zone):
    return without_zone_of(Occupancy(tuple(nodes), tuple(services), tuple(tasks)), zone)


def spread_out(service, count):
    return [Task(service, NODES[i % 3].id) for i in range(count)]


def test_tasks_of_a_lost_zone_are_placed_on_the_remaining_nodes():
    web = Service("s", "web", 6, cpus=CPU // 4)
    (outcome,) = without_zone(NODES, [web], spread_out("s", 6), "a")
    assert outcome.fits
    assert outcome.placed == 6


def test_tasks_whose_reservations_do_not_fit_stay_pending_with_the_reason():
    big = Service("s", "big", 3, memory=GIB + GIB // 2)
    (outcome,) = without_zone(NODES, [big], spread_out("s", 3), "a")
    assert (outcome.wanted, outcome.placed) == (3, 2)
    assert outcome.reasons == (("less than 1536 MiB unreserved", 2),)


def test_after_a_simulated_zone_outage_tasks_constrained_to_that_zone_stay_pending():
    pinned = Service("s", "pinned", 1, constraints=("node.labels.quorate.zone == a",))
    (outcome,) = without_zone(NODES, [pinned], [Task("s", "a1")], "a")
    assert not outcome.fits
    assert outcome.reasons == (("constraint node.labels.quorate.zone == a", 2),)


def test_simulated_placement_uses_a_host_port_once_per_node():
    edge = Service("s", "edge", 3, host_ports=frozenset({("tcp", 443)}))
    (outcome,) = without_zone(NODES, [edge], spread_out("s", 3), "a")
    assert outcome.placed == 2
    assert outcome.reasons == (("host port 443/tcp is in use", 2),)


def test_simulated_placement_respects_max_replicas_per_node():
    bounded = Service("s", "bounded", 3, max_per_node=1)
    (outcome,) = without_zone(NODES, [bounded], spread_out("s", 3), "a")
    assert outcome.reasons == (("already 1 of at most 1 per node", 2),)


def test_simulated_placement_puts_no_tasks_on_drained_and_down_nodes():
    nodes = [node("a1", "a"), node("b1", "b", active=False), node("c1", "c", ready=False)]
    (outcome,) = without_zone(nodes, [Service("s", "web", 1)], [Task("s", "a1")], "a")
    assert outcome.reasons == (("not active", 2),)


def test_after_a_simulated_zone_outage_a_global_service_needs_no_tasks_on_lost_nodes():
    (outcome,) = without_zone(NODES, [Service("s", "agent", None)], spread_out("s", 3), "a")
    assert outcome.fits
    assert outcome.wanted == 2


def test_after_a_simulated_zone_outage_two_services_without_reservations_still_fit():
    first, second = Service("1", "one", 2), Service("2", "two", 2)
    tasks = [Task("1", "a1"), Task("1", "b1"), Task("2", "b1"), Task("2", "a1")]
    assert all(outcome.fits for outcome in without_zone(NODES, [first, second], tasks, "a"))


def test_after_an_outage_two_services_compete_for_the_remaining_capacity():
    services = [Service("1", "one", 2, cpus=CPU), Service("2", "two", 4, cpus=CPU)]
    tasks = [
        Task("1", "a1"),
        Task("1", "b1"),
        Task("2", "a1"),
        Task("2", "b1"),
        Task("2", "c1"),
        Task("2", "c1"),
    ]
    first, second = without_zone(NODES, services, tasks, "a")
    # b1 and c1 are already full with their own tasks
    assert (first.placed, second.placed) == (1, 3)


@pytest.mark.parametrize(
    ("constraint", "met"),
    [
        ("node.role == manager", False),
        ("node.role!=manager", True),
        ("node.hostname==A1", True),
        ("node.labels.disk==ssd", False),
        ("node.labels.disk!=ssd", True),
        ("node.labels.quorate.zone==a", True),
        ("engine.labels.gpu==yes", True),
        ("node.platform.arch==x86_64", True),
        ("node.platform.arch==amd64", False),
        ("node.ip==10.0.0.0/8", True),
        ("node.ip!=10.0.0.5", False),
        ("node.colour==red", False),
        ("nonsense", False),
    ],
)
def test_placement_constraints_are_evaluated_as_swarm_evaluates_them(constraint, met):
    here = node("a1", "a", address="10.0.0.5", engine_labels={"gpu": "yes"})
    assert satisfies(here, constraint) is met


def test_simulated_placement_uses_only_nodes_that_match_a_services_platforms():
    arm = Service("s", "arm", 1, platforms=(("linux", "arm64"),))
    both = Service("s", "both", 1, platforms=(("linux", "arm64"), ("linux", "amd64")))
    assert refusal(NodeLoad(NODES[0]), arm) == "platform linux/x86_64"
    assert refusal(NodeLoad(NODES[0]), both) is None


@pytest.mark.parametrize(
    ("tasks", "moves"),
    [
        ({"a1": 6}, 4),  # two on each of three nodes
        ({"a1": 2, "b1": 2, "c1": 2}, 0),
        ({"a1": 3, "b1": 2, "c1": 1}, 1),
        ({"a1": 2, "b1": 1, "c1": 0}, 1),
        ({"a1": 1}, 0),
    ],
)
def test_a_rebalance_moves_the_fewest_tasks_that_even_out_the_nodes(tasks, moves):
    listed = tuple(Task("s", name) for name, count in tasks.items() for _ in range(count))
    web = Service("s", "web", len(listed))
    assert Rebalancer(Occupancy(tuple(NODES), (web,), listed)).moves("s") == moves


def test_a_rebalance_evens_out_zones_before_nodes():
    """Given three nodes in one zone with a task each, and one in another zone without any."""
    nodes = (node("a1", "a"), node("a2", "a"), node("a3", "a"), node("b1", "b"))
    web = Service("s", "web", 3, spread=("node.labels.quorate.zone",))
    tasks = tuple(Task("s", name) for name in ("a1", "a2", "a3"))
    assert Rebalancer(Occupancy(nodes, (web,), tasks)).moves("s") == 1
