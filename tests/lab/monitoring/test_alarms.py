"""Outages on real engines raise the right alarms, which clear after repair. Maintenance raises none."""

import json
import subprocess
import time
from datetime import UTC, datetime, timedelta

import pytest

from quorate.contract.metrics import VOLUME_METRICS, Metric
from quorate.contract.port_numbers import SAMPLES_PORT
from quorate_lab.provider.rows.monitoring import ALARM_FIELDS

from ..cluster.operator_user import CLUSTER
from ..cluster.upgrading import NEWEST, aged_cluster
from ..outages.conftest import ZONES
from ..waiting import eventually
from .alert_rules import RULES
from .zone_capacity import without_capacity

pytestmark = [pytest.mark.part("operations"), pytest.mark.timeout(1800)]
MANAGER_MISSING = {"quorum-at-risk", "survival-goal"}


class Alarms:
    def __init__(self, client):
        self.client = client
        self._declared = client.describe_alarms()["MetricAlarms"]

    def set_delays(self, *, short):
        """Shorten the alarms that wait several minutes to one period, or restore them."""
        for alarm in self._declared:
            changed = {"Period": 30, "EvaluationPeriods": 1} if short and alarm["Period"] >= 60 else {}
            self.client.put_metric_alarm(**{field: alarm[field] for field in ALARM_FIELDS} | changed)

    def not_ok(self):
        found = self.client.describe_alarms()["MetricAlarms"]
        return {
            a["AlarmName"].removeprefix(f"{CLUSTER}-"): a["StateValue"]
            for a in found
            if a["StateValue"] != "OK"
        }

    def become(self, names=(), seconds=300):
        """Wait until exactly these alarms fire, and all others are OK."""

        def reached():
            assert self.not_ok() == dict.fromkeys(names, "ALARM")
            return True

        began = time.monotonic()
        eventually(reached, seconds, pause=3)
        print(f"alarms after {time.monotonic() - began:.0f} s: {sorted(names)}", flush=True)

    def raised(self):
        history = self.client.describe_alarm_history()["AlarmHistoryItems"]
        return [item["AlarmName"] for item in history if item["HistorySummary"].endswith("to ALARM")]


@pytest.fixture(scope="module")
def site():
    enabled = dict.fromkeys(("backup", "monitoring", "managersSchedulable"), "true")
    with aged_cluster(3, pool={"zones": [ZONES[0]]}, **enabled) as site:
        site.alarms = Alarms(site.aws("cloudwatch"))
        eventually(lambda: "no-leader" not in site.alarms.not_ok(), pause=3)
        site.raised_by_up = site.alarms.raised()
        yield site


@pytest.fixture
def alarms(site):
    site.alarms.set_delays(short=True)
    site.alarms.become()
    return site.alarms


def test_losing_a_zone_and_then_quorum_raises_alarms_that_clear_after_recovery(site, alarms):
    expected = MANAGER_MISSING | {"unresponsive-workers"}
    try:
        site.lab.switches.zone_down(ZONES[0])
        alarms.become(expected)
        site.lab.switches.zone_down(site.lab.host(eventually(site.leader)).zone)
        alarms.become(expected | {"no-leader"}, seconds=120)
    finally:
        for zone in ZONES:
            site.lab.switches.zone_up(zone)
    alarms.become()


def test_failed_manager_launches_and_failed_backups_raise_their_alarms(site, alarms):
    leader = eventually(site.leader)
    follower = next(host for host in site.hosts("manager") if host.instance_id != leader)
    with without_capacity(site, follower.zone), site.fault(kind="error", action="s3:PutObject"):
        site.run("backup", 1)
        site.aws("ec2").terminate_instances(InstanceIds=[follower.instance_id])
        alarms.become(MANAGER_MISSING | {"failed-launches", "backup-failing"})
    site.run("backup")
    alarms.become()


def test_prometheus_scrapes_the_same_metric_values_that_cloudwatch_receives(
    site, alarms, prometheus, tmp_path
):
    managers, address = site.hosts("manager"), "127.0.0.1:9090"
    targets = [{"targets": [f"{host.address}:{SAMPLES_PORT}" for host in managers]}]
    job = {"job_name": "quorate", "scrape_interval": "5s", "static_configs": targets}
    config = tmp_path / "prometheus.yml"
    config.write_text(json.dumps({"rule_files": [str(RULES)], "scrape_configs": [job]}))
    # The security group admits managers, so the server runs in the network namespace of one.
    inside = ["ip", "netns", "exec", site.lab.names.netns(managers[0].instance_id)]

    def agree():
        query = [
            prometheus / "promtool",
            "query",
            "instant",
            "-o",
            "json",
            f"http://{address}",
            '{cluster!=""}',
        ]
        found = json.loads(subprocess.check_output([*inside, *query]))
        scraped, now = (
            {series["metric"]["__name__"]: float(series["value"][1]) for series in found},
            datetime.now(UTC),
        )
        for metric in set(Metric) - VOLUME_METRICS:
            points = alarms.client.get_metric_statistics(
                Namespace=site.outputs["monitoring"]["namespace"],
                MetricName=metric.value,
                StartTime=now - timedelta(seconds=40),
                EndTime=now,
                Period=10,
                Statistics=["Maximum"],
            )["Datapoints"]
            assert scraped.get(metric.series) in {point["Maximum"] for point in points}, metric
        assert {key for series in found for key in series["metric"]} == {
            "__name__",
            "cluster",
            "instance",
            "job",
        }
        return True

    options = [
        f"--config.file={config}",
        f"--storage.tsdb.path={tmp_path}/data",
        f"--web.listen-address={address}",
    ]
    with subprocess.Popen([*inside, prometheus / "prometheus", "--log.level=warn", *options]) as server:
        try:
            eventually(agree, 90, pause=5, retry_on=(subprocess.CalledProcessError,))
        finally:
            server.kill()


def test_creating_a_cluster_draining_a_node_and_upgrading_raise_no_alarm(site, alarms):
    assert site.raised_by_up == []
    alarms.set_delays(short=False)
    before, old = alarms.raised(), {host.instance_id for host in site.lab.hosts()}
    site.publish(NEWEST)
    site.run("upgrade --bake-time 1s --timeout 6m")
    (worker,) = [host for host in site.hosts("worker") if host.instance_id not in old]
    site.run(f"drain {worker.name}")
    time.sleep(40)  # until the next publication has been evaluated
    assert not old & set(site.voters())
    assert alarms.raised() == before and not alarms.not_ok()


def test_missing_metrics_raise_the_no_leader_alarm_when_all_managers_are_down(site, alarms):
    managers = [host.instance_id for host in site.hosts("manager")]
    try:
        for manager in managers:
            site.lab.switches.host_kill(manager)
        alarms.become({"no-leader"})
    finally:
        for manager in managers:
            site.lab.switches.host_start(manager)
    alarms.become()
