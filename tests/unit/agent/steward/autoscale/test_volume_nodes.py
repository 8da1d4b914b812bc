"""Pools get and keep a node in the zone of a durable volume, although they launch into the emptiest zone."""

import pytest

from quorate.contract.labels import LABEL_SURGE
from quorate.swarm.rules.volume_surge import surge_obstacle

from .....sampling import sampled
from .played_pools import Fleet
from .volume_cluster import VolumeCluster, in_zone_a


def assert_recovers(cluster, size=1):
    cluster.until(lambda: cluster.host, 900)
    host = cluster.host
    cluster.until(lambda: cluster.sizes() == {"web": size}, 300)
    cluster.run(30)
    assert cluster.host is host and len(cluster.staying()) == size and not cluster.warnings
    assert not [node for node in cluster.workers() if node.labels.get(LABEL_SURGE)]


def terminate(cluster):
    """Terminate the database's instance as AWS would, and wait until its task has stopped."""
    cluster.machines[cluster.host.id].lifecycle = "Terminating:Wait"
    cluster.until(lambda: not cluster.host)


@pytest.mark.parametrize("autoscale", sampled([False, True], every=2))
@pytest.mark.parametrize("loss", sampled(["death", "termination"], every=2))
def test_a_pool_grows_until_it_has_a_node_in_a_durable_volumes_zone_and_then_shrinks(autoscale, loss):
    cluster = in_zone_a(autoscale=autoscale)
    terminate(cluster) if loss == "termination" else cluster.silence([cluster.host])
    assert_recovers(cluster)
    assert max(size for _, _, size in cluster.calls if isinstance(size, int)) >= 3


def test_a_pool_does_not_grow_if_the_replacement_node_is_in_the_durable_volumes_zone():
    cluster = VolumeCluster(Fleet(desired=3, autoscale=False))
    cluster.deploy()
    cluster.silence([cluster.host])
    assert_recovers(cluster, 3)
    assert not cluster.calls


@pytest.mark.slow
@pytest.mark.parametrize("calls", [1, 2, 3])
def test_a_new_leader_shrinks_a_pool_that_was_grown_to_reach_a_durable_volumes_zone(calls):
    cluster = in_zone_a()
    terminate(cluster)
    cluster.until(lambda: len(cluster.calls) == calls)
    cluster.elect()
    assert_recovers(cluster)


def test_an_operators_pool_size_is_kept_if_set_while_it_grows_for_a_durable_volume():
    cluster = in_zone_a()
    terminate(cluster)
    cluster.until(lambda: cluster.calls)
    cluster.fleets["web"].desired = 3
    assert_recovers(cluster, 3)


@pytest.mark.slow
@pytest.mark.parametrize("most", sampled([1, 2], every=2))
def test_a_pool_at_max_with_no_node_in_a_durable_volumes_zone_shrinks_back_and_warns(most):
    cluster = in_zone_a(most=most)
    terminate(cluster)
    cluster.run(350)
    assert cluster.sizes() == {"web": 1} and len(cluster.calls) == 2 * (most - 1)
    assert "db is waiting for a node in a" in cluster.warnings and "Raise `max` to 3" in cluster.warnings
    cluster.fleets["web"].most = 3
    assert_recovers(cluster)


def test_no_node_is_launched_for_a_durable_volume_whose_zone_is_down():
    cluster = in_zone_a()
    cluster.lose_zone("a")
    cluster.run(300)
    assert not cluster.calls and "volume restore" in cluster.warnings


def test_no_node_is_launched_for_a_durable_volume_whose_task_fits_no_pool():
    cluster = VolumeCluster(Fleet(desired=1, autoscale=False))
    cluster.deploy(cpus=3)
    cluster.run(30)
    assert not cluster.calls and "no pool with nodes can run it" in cluster.warnings


def test_no_node_is_launched_for_a_durable_volume_if_the_image_lacks_the_plugin():
    cluster = VolumeCluster(Fleet(desired=1, autoscale=False), Fleet("auto", desired=1, least=1))
    for node in cluster.workers():
        node.volume_plugin = False
    cluster.deploy()
    cluster.run(90)
    assert not cluster.calls


@pytest.mark.parametrize("autoscale", [False, True])
def test_scale_in_and_zone_balancing_keep_the_node_that_uses_a_durable_volume(autoscale):
    cluster = in_zone_a(desired=3, autoscale=autoscale)
    host = cluster.host
    cluster.run(450)
    assert cluster.host is host and cluster.zones == ("a" if autoscale else "abc")


def test_a_fixed_pool_is_not_polled_while_no_task_waits_for_a_durable_volume():
    cluster = VolumeCluster(Fleet(desired=3, autoscale=False))
    cluster.swarm.deploy("too-large", 1, cpus=3)
    cluster.run(30)
    assert not cluster.reads


@pytest.mark.parametrize(
    ("nodes", "size", "expected"),
    [
        ({"a": 30, "b": 31, "c": 31}, 90, ""),
        ({"a": 30, "b": 32, "c": 32}, 90, "in other zones"),
        ({"a": 5, "b": 4, "c": 4}, 5, ""),
        ({"a": 0, "b": 9, "c": 9}, 18, ""),
        ({"a": 0, "b": 4, "c": 0}, 1, "in other zones"),
        ({"a": 2, "b": 2, "c": 2}, 1, "none can run"),
    ],
)
def test_a_surge_stops_only_once_another_node_cannot_help(nodes, size, expected):
    found = surge_obstacle("a", nodes, size=size, desired=sum(nodes.values()), largest=200, useful=size + 1)
    assert expected in found and bool(found) is bool(expected)
