"""The metrics that a manager publishes, and when."""

import json
import os
import time
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from threading import Event, Thread
from unittest.mock import Mock

import pytest

from quorate.agent.metrics_file import MetricsFile
from quorate.agent.steward.monitoring import monitor as monitor_module
from quorate.agent.steward.monitoring import probes
from quorate.agent.steward.monitoring.health import LeaderPass, health_metrics
from quorate.contract.backups import BACKUP_STATUS_ITEM, BackupStatus
from quorate.contract.labels import LABEL_INSTANCE
from quorate.contract.metrics import VOLUME_METRICS, Metric
from quorate.contract.plan import write_plan
from quorate.errors import Unknown
from quorate.swarm.metrics.pages import FetchedPage
from quorate.swarm.state.snapshot import Group, GroupInstance, Node

from .monitored_node import PLAN, POOL, node, observed

__all__ = ["node"]


def published(node, after=0):
    node.now += after
    node.aws.put_metrics.reset_mock()
    node.monitor.step()
    return node.aws.put_metrics.call_args and node.aws.put_metrics.call_args.args[1]


@pytest.mark.parametrize(
    ("zones", "margin", "goal"),
    [
        ("abc", 1, 1),
        ("abC", 0, 0),
        ("aabbc", 2, 1),
        ("aabbC", 1, 0),
        ("aabc", 1, 0),
        ("ab?", 1, 0),
        ("a", 0, 0),
    ],
)
def test_the_quorum_margin_and_survival_goal_metrics_count_reachable_managers(zones, margin, goal):
    values = health_metrics(observed(zones))
    assert (values[Metric.QUORUM_MARGIN], values[Metric.SURVIVAL_GOAL_MET]) == (margin, goal)


def test_drained_launching_and_terminating_workers_do_not_count_as_unresponsive():
    states = ["InService", "InService", "Pending:Wait", "Terminating:Wait"]
    group = Group(POOL, 3, tuple(GroupInstance(f"i-{n}", state) for n, state in enumerate(states)))
    workers = [Node("a", "", name="i-0", availability="drain"), Node("b", "", name="i-1", state="down")]
    assert health_metrics(observed(workers=workers, groups=[group]))[Metric.UNRESPONSIVE_WORKERS] == 1


def test_unknown_metrics_are_omitted_and_a_frozen_leader_counts_as_no_leader():
    latest = LeaderPass(replace(observed().snapshot, groups=None), PLAN, None, False)
    assert health_metrics(latest) == {
        "LeaderPresent": 0,
        "AwsAccess": 0,
        "QuorumMargin": 1,
        "SurvivalGoalMet": 1,
    }


def test_cloudwatch_and_prometheus_get_the_same_metric_values(node, monkeypatch):
    monkeypatch.setattr(probes, "fetch_pages", lambda *_: [FetchedPage(b"100"), FetchedPage(b"<html>")])
    node.aws.launch_failure.return_value = "no capacity"
    node.monitor.leads(observed(groups=[Group(POOL, 1), Group("empty", 0)]))
    values = published(node)
    assert (values["FailedLaunches"], values["ManagerDiskPercent"], values["CrashLoopingServices"]) == (
        1,
        100,
        2,
    )
    for metric in set(Metric) - VOLUME_METRICS:
        assert f'{metric.series}{{cluster="shop"}} {float(values[metric])}\n' in node.file.read()


@pytest.mark.parametrize(
    ("pages", "expected"),
    [
        ({"m/memory": b"91", "w1/disk": b"40", "w2/disk": b"88", "down/disk": b"99"}, (91, 88)),
        ({"w1/memory": b"99", "w1/disk": b"40"}, (None, 40)),
        ({}, (None, None)),
    ],
)
def test_memory_and_disk_metrics_are_the_highest_values_of_the_nodes_that_respond(
    node, monkeypatch, pages, expected
):
    def fetch(addresses, *_limits):
        return [FetchedPage(pages.get(address.host + address.path, b"")) for address in addresses]

    monkeypatch.setattr(probes, "fetch_pages", fetch)
    leader = Node("m0", "m", "manager", reachability="reachable", leader=True)
    workers = [Node("a", "w1"), Node("b", "w2"), Node("c", "down", state="down")]
    node.monitor.leads(observed("", [leader, *workers]))

    values = published(node)

    assert (values.get("ManagerMemoryPercent"), values.get("WorkerDiskPercent")) == expected


def test_backup_age_and_prometheus_metrics_stay_available_during_an_aws_outage(node):
    status = BackupStatus("id", time.time() - 5000, failure="denied")
    node.aws.get_items.return_value = {BACKUP_STATUS_ITEM: {"document": {"S": status.to_json()}}}
    node.monitor.leads(observed(groups=[Group(POOL, 1)]))
    published(node)
    for call in (node.aws.get_items, node.aws.launch_failure, node.aws.put_metrics):
        call.side_effect = Unknown("timed out")
    values = published(node, after=60)
    assert values["BackupAgeSeconds"] >= 5000 and "BackupFailing" not in values
    assert "leader_present" in node.file.read() and "failed_launches" not in node.file.read()


def test_a_new_leader_that_cannot_read_the_backup_status_publishes_no_backup_age(node):
    node.aws.get_items.side_effect = Unknown("denied")
    node.monitor.leads(observed())
    assert not {"BackupAgeSeconds", "BackupFailing"} & published(node).keys()


def test_a_metric_whose_collection_crashes_does_not_keep_its_previous_value(node, monkeypatch):
    node.monitor.leads(observed())
    assert "ManagerDiskPercent" in published(node)
    monkeypatch.setattr(probes, "disk_percent", Mock(side_effect=OSError))
    published(node, after=55)
    assert "ManagerDiskPercent" not in published(node, after=1)


def test_metrics_from_an_outdated_steward_poll_are_not_published(node):
    node.monitor.leads(observed())
    assert published(node, after=monitor_module.CURRENT_SECONDS + 1) == {"LeaderPresent": 1}
    assert "quorum_margin" not in node.file.read()


@pytest.mark.parametrize(("leads", "after"), [(False, 0), (True, monitor_module.STALE_SECONDS)])
def test_a_deposed_or_stalled_leader_stops_publishing_metrics(node, leads, after):
    node.monitor.leads(observed())
    assert published(node)
    node.leads = leads
    assert not published(node, after) and not node.file.read()


def test_a_follower_publishes_the_no_leader_metric_but_not_during_a_brief_election(node):
    node.monitor.follows(has_leader=False)
    assert not published(node, after=10)
    assert published(node, after=10) == {"LeaderPresent": 0}
    node.monitor.follows(has_leader=True)
    assert not published(node, after=60)
    node.wal.rmdir()
    node.monitor.follows(has_leader=False)
    assert not published(node, after=60)


def test_no_metric_is_published_unless_monitoring_is_enabled(node):
    latest = observed(monitoring=False)
    node.monitor.leads(latest)
    assert not published(node) and not node.aws.mock_calls
    node.aws.get_item.return_value = json.loads(write_plan(latest.plan))
    node.monitor.follows(has_leader=False)
    assert not published(node, after=60) and not node.file.read()


def test_the_steward_does_not_wait_for_a_hanging_metrics_upload(node):
    entered, release = Event(), Event()
    node.aws.put_metrics.side_effect = lambda *_: (entered.set(), release.wait(30))
    node.monitor.leads(observed())
    thread = Thread(target=node.monitor.step)
    thread.start()
    assert entered.wait(30)
    node.monitor.follows(has_leader=False)
    node.monitor.leads(observed())
    assert thread.is_alive()
    release.set()
    thread.join()


def test_corrupt_and_stale_metrics_are_not_served_to_prometheus(tmp_path):
    path = tmp_path / "metrics.prom"
    path.write_bytes(b"\xff\0\nquorate_leader_present{\nquorate_quorum_margin 1\r\nquorate_quorum_margin 2")
    assert MetricsFile(tmp_path).read().splitlines()[2:] == ["quorate_quorum_margin{} 2.0"]
    os.utime(path, (0, 0))
    assert not MetricsFile(tmp_path).read()


def image_age(node, *instances):
    workers = [Node(name, "", "worker", labels={LABEL_INSTANCE: name}) for name in instances]
    node.now += 60
    node.monitor.leads(observed(workers=workers))
    return published(node).get(Metric.IMAGE_AGE_DAYS)


def test_the_oldest_image_is_published_and_a_failed_lookup_cannot_clear_its_alarm(node):
    lookup, now = node.aws.image_build_times, datetime.now(UTC)
    lookup.return_value = {"i-old": now - timedelta(days=46), "i-new": now - timedelta(days=2)}
    assert image_age(node, "i-old", "i-new") == image_age(node, "i-old", "i-new") == 46
    lookup.assert_called_once()

    lookup.side_effect = Unknown("throttled")
    assert image_age(node, "i-old", "i-new", "i-unknown") == 46
    assert image_age(node, "i-new", "i-unknown") is None
    assert image_age(node, "i-new") == 2
