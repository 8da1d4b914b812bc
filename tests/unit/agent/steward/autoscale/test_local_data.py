"""Automatic scale-in leaves nodes with data alone, and removes the others."""

import pytest

from .....sampling import sampled
from .played_pools import Fleet, PlayedPools

VOLUME = ({"Type": "volume", "Source": "data", "Target": "/data"},)


def idle(nodes=4, **fleet):
    return PlayedPools(Fleet(desired=nodes, zones=("a",), unneeded=20, **fleet))


def test_scale_in_keeps_nodes_with_volumes_of_a_global_service():
    cluster = idle()
    cluster.swarm.deploy("db", None, mounts=VOLUME)
    cluster.run(200)
    assert not cluster.calls
    assert "4 nodes cannot be terminated: i-0004 holds volume data" in cluster.said()


@pytest.mark.parametrize("removed", [False, True], ids=["scaled to 0", "removed"])
def test_scale_in_keeps_a_node_whose_volume_has_outlived_its_tasks(removed):
    cluster = idle()
    cluster.swarm.deploy("db", 1, constraint="node.id==i-0005", mounts=VOLUME)
    cluster.run(45)
    cluster.swarm.scale("db", 0)
    cluster.run(1)
    if removed:
        del cluster.swarm.apps["db"]
    cluster.run(200)
    assert [node.id for node in cluster.workers()] == ["i-0005"]


def test_a_volume_created_during_a_scale_in_drain_cancels_the_scale_in():
    cluster = idle(2, least=1)
    cluster.swarm.deploy("web", 2)
    cluster.until(lambda: cluster.workers("pause"))
    (node,) = cluster.workers("pause")
    node.volumes["late"] = ""
    cluster.run(100)
    assert cluster.workers() == [node] and not cluster.deleted


@pytest.mark.parametrize("trouble", sampled(["connection refused", "timed out", "HTTP status 503"], every=3))
def test_scale_in_does_not_assume_that_a_node_with_a_failed_sampler_has_no_volumes(trouble):
    cluster = idle()
    cluster.run(10)
    node = cluster.workers()[0]
    node.sampler = trouble
    cluster.elect()
    cluster.run(200)
    assert cluster.workers() == [node] and "may hold data" in cluster.said()


@pytest.mark.parametrize(
    ("labels", "patterns"),
    [({"quorate.volumes.disposable": "true"}, ()), ({}, ("da*",))],
    ids=["label", "pool"],
)
@pytest.mark.parametrize("replicas", [None, 4])
def test_volumes_marked_as_disposable_do_not_prevent_scale_in(labels, patterns, replicas):
    cluster = idle(least=1, disposable=patterns)
    cluster.swarm.deploy("cache", replicas, mounts=VOLUME, labels=labels)
    cluster.until(lambda: cluster.sizes() == {"web": 1}, 200)


def test_a_read_only_bind_mount_does_not_prevent_scale_in():
    cluster = idle()
    cluster.swarm.deploy("web", 4, mounts=({"Type": "bind", "Source": "/etc/localtime", "ReadOnly": True},))
    cluster.until(lambda: cluster.sizes() == {"web": 1}, 200)
    assert cluster.swarm.stopped == 0


@pytest.mark.parametrize(
    ("labels", "patterns"),
    [({"quorate.volumes.replicated": "data"}, ()), ({}, ("data",))],
    ids=["label", "pool"],
)
@pytest.mark.slow
def test_scale_in_removes_nodes_with_replicated_data_one_at_a_time_and_keeps_two(labels, patterns):
    cluster = idle(20, replicated=patterns)  # enough nodes for two drains at once
    cluster.swarm.deploy("db", None, mounts=VOLUME, labels=labels)
    cluster.run(5)

    def at_most_one_is_leaving():
        assert len(cluster.workers("drain") + cluster.workers("pause")) <= 1

    cluster.run(900, at_most_one_is_leaving)
    assert cluster.sizes() == {"web": 2}
