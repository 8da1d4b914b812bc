"""Swarm can start a rebalance's extra replica in a zone that has its share, so that nothing moves."""

from copy import deepcopy
from dataclasses import replace
from unittest.mock import Mock

from quorate.placement.level import Rebalancer

from ...scheduler import NEVER, Scheduler
from .fake_cluster import DrainCluster
from .test_spread import Recovered


def crowded(misses=0):
    """Request the rebalance of three tasks after a third node has returned."""
    cluster = DrainCluster(0)
    cluster.swarm = Scheduler({"n-w1": "active", "n-w2": "active"}, 0)
    cluster.swarm.create("web", 3)
    cluster.swarm.available["n-w3"] = "active"
    web = cluster.swarm.services["s-web"]
    web.misses = misses
    cluster.wanted = {web.id: deepcopy(web.spec)}
    cluster.ask("level", seconds=1000.0)
    return cluster, web


def rebalance(misses):
    """Return the tasks' nodes and the last message of a rebalance that succeeds."""
    cluster, web = crowded(misses)
    answer = cluster.finish(1000)
    assert (answer.state, answer.code) == ("done", "")
    return {task.node for task in web.tasks}, answer.events[-1].text


def test_a_small_service_is_balanced_after_more_misses_than_twice_its_replicas():
    assert rebalance(misses=12) == ({"n-w1", "n-w2", "n-w3"}, "balanced after 13 attempts")


def test_the_last_attempt_can_succeed():
    assert rebalance(misses=29) == ({"n-w1", "n-w2", "n-w3"}, "balanced after 30 attempts")


def test_a_rebalance_fails_if_a_service_stays_unbalanced():
    cluster, web = crowded(misses=1000)
    answer = cluster.finish(1000)
    assert {task.node for task in web.tasks} == {"n-w1", "n-w2"}
    assert (answer.state, answer.code) == ("failed", "unbalanced")
    assert "web (still unbalanced after 30 attempts)" in answer.reason


def test_a_rebalance_fails_if_the_extra_replica_does_not_start():
    cluster, web = crowded()
    while not (cluster.answer and cluster.answer.finished):
        for task in web.tasks:
            if not task.runs:
                task.starts_in = NEVER
        cluster.look()
    assert (cluster.answer.state, cluster.answer.code) == ("failed", "unbalanced")
    assert "web (a new task did not start within 120 s" in cluster.answer.reason
    assert web.spec == cluster.wanted[web.id]


def test_a_rebalance_fails_after_an_error_in_one_service(monkeypatch):
    cluster, _ = crowded()
    monkeypatch.setattr(Rebalancer, "moves", Mock(side_effect=KeyError("s-web")))
    answer = cluster.finish()
    assert (answer.state, answer.code) == ("failed", "unbalanced")


def test_one_task_per_node_is_a_success_after_two_attempts_per_replica():
    """Both tasks are in one zone, and Swarm removes each new task again."""
    cluster = Recovered()
    cluster.enabled = False
    cluster.web.tasks[1].node = "n-w2"
    cluster.zones["n-w2"] = "n-w1"
    cluster.swarm._surplus = lambda service: service.tasks[-1]
    cluster.wanted = {cluster.web.id: deepcopy(cluster.web.spec)}
    cluster.ask("level", seconds=1000.0)
    answer = cluster.finish(1000)
    assert answer.state == "done"
    assert answer.events[-1].text.startswith("no move improves its layout")


def test_a_zone_imbalance_is_a_success_if_swarm_would_remove_every_new_task():
    """Two nodes of one zone have two tasks each. A second task in the other zone ties with them."""
    cluster = Recovered()
    cluster.enabled = False
    cluster.swarm = Scheduler({"n-w1": "active", "n-w2": "active", "n-w3": "active"}, 0)
    cluster.swarm.create("web", 5)
    web = cluster.web = cluster.swarm.services["s-web"]
    for task, node in zip(web.tasks, ("n-w1", "n-w1", "n-w2", "n-w2", "n-w3"), strict=True):
        task.node = node
    cluster.zones["n-w2"] = "n-w1"
    cluster.swarm._surplus = lambda service: service.tasks[-1]
    cluster.wanted = {web.id: deepcopy(web.spec)}
    cluster.ask("level", seconds=1000.0)
    answer = cluster.finish(1000)
    assert answer.state == "done"
    assert answer.events[-1].text.startswith("no move improves its layout")


def test_a_skipped_service_leaves_the_free_capacity_to_the_next():
    """The third node has room for one task, and `b` is being updated until the last attempt of `a`."""
    cluster = DrainCluster(0)
    swarm = cluster.swarm = Scheduler({"n-w1": "active", "n-w2": "active"}, 0)
    swarm.create("a", 3)
    swarm.create("b", 3)
    swarm.available["n-w3"] = "active"
    first, second = swarm.services["s-a"], swarm.services["s-b"]
    first.misses = 1000
    unlimited = swarm.occupancy

    def occupancy():
        now = unlimited()
        nodes = tuple(replace(node, cpus=1 if node.id == "n-w3" else 100) for node in now.nodes)
        return replace(now, nodes=nodes, services=tuple(replace(service, cpus=1) for service in now.services))

    swarm.occupancy = occupancy
    cluster.wanted = {service.id: deepcopy(service.spec) for service in (first, second)}
    cluster.ask("level", seconds=1000.0)
    while not (cluster.answer and cluster.answer.finished):
        second.updating = first.version < 61
        cluster.look()

    assert {task.node for task in second.tasks} == {"n-w1", "n-w2", "n-w3"}
    assert (cluster.answer.state, cluster.answer.stuck) == (
        "failed",
        ("a (still unbalanced after 30 attempts)",),
    )
