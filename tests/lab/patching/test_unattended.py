"""`cluster upgrade --unattended` on real engines, while an application serves requests and commits rows."""

import pytest

from ..cluster.operator_user import CLUSTER
from ..waiting import eventually
from .patched_cluster import PRUNE, breaks_monitor, cannot_join, good, patched_cluster

pytestmark = [pytest.mark.part("pools"), pytest.mark.timeout(2400)]


def await_alarm(cluster, state):
    def current():
        alarms = cluster.aws("cloudwatch").describe_alarms(AlarmNames=[f"{CLUSTER}-old-image"])
        return alarms["MetricAlarms"][0]["StateValue"]

    eventually(lambda: current() == state, pause=2)


def test_bad_images_cost_no_node_and_a_good_one_replaces_all_without_local_data(tmp_path):
    with patched_cluster(tmp_path, managers=1, workers=1) as cluster, cluster.under_traffic():
        before, (worker,) = cluster.images(2), cluster.hosts("worker")
        cluster.docker(worker.docker_host, "volume", "create", "uploads")
        for fault in (breaks_monitor, cannot_join):
            bad = cluster.publish_images(fault)
            result = cluster.upgrade(1)
            assert (result["code"], set(result["rolled_back"])) == ("rolled-back", bad)
            assert (cluster.images(2), cluster.published()) == (before, set(before.values()))

        new = cluster.publish_images(good)
        result = cluster.upgrade(1)
        assert result["backup"]
        assert result["skipped"][worker.instance_id]["code"] == "holds-data"
        assert cluster.images(2).keys() & before.keys() == {worker.instance_id}
        await_alarm(cluster, "ALARM")

        cluster.docker(worker.docker_host, "volume", "rm", "uploads")
        assert cluster.upgrade()["replaced"] == [worker.instance_id]
        assert set(cluster.images(2).values()) == new
        cluster.quorate(f"cluster verify --cluster {CLUSTER}")
        pruned = cluster.quorate(f"{PRUNE} --json")["images"]
        assert sum(image["stays"] is None for image in pruned) == 2
        await_alarm(cluster, "OK")


@pytest.mark.parametrize(
    ("managers", "fault"), [(1, breaks_monitor), (3, cannot_join)], ids=["trial", "small"]
)
def test_without_workers_a_bad_image_costs_one_manager_and_a_good_one_replaces_all(tmp_path, managers, fault):
    with patched_cluster(tmp_path, managers, workers=0) as cluster, cluster.under_traffic():
        before, published = cluster.images(managers), cluster.published()
        cluster.publish_images(fault)
        assert cluster.upgrade(1)["code"] == "rolled-back"
        after = cluster.images(managers)
        assert len(before.keys() - after.keys()) == 1
        assert set(after.values()) <= published & cluster.published()

        new = cluster.publish_images(good)
        assert set(cluster.upgrade()["replaced"]) == after.keys()
        assert set(cluster.images(managers).values()) <= new
        if managers == 1:
            cluster.quorate(f"cluster verify --cluster {CLUSTER}")
            cluster.quorate(PRUNE)


def test_a_run_that_is_killed_at_each_step_is_finished_by_the_next(tmp_path):
    with patched_cluster(tmp_path, managers=1, workers=1) as cluster, cluster.under_traffic():
        cluster.publish_images(breaks_monitor)
        cluster.kill_upgrade(at="rolled back")
        new = cluster.publish_images(good)
        for step in ("backup  requested", "scaling from", "requesting a successor", "load balancer"):
            cluster.kill_upgrade(at=step)
        cluster.upgrade()
        assert set(cluster.images(2).values()) == new
        assert cluster.upgrade()["replaced"] == []
