"""`status`, `events` and the metrics describe what happens to a cluster of real engines."""

import json
from concurrent.futures import ThreadPoolExecutor, wait
from datetime import UTC, datetime, timedelta

import pytest

from quorate.contract.labels import LABEL_REDUCED
from quorate.contract.metrics import Metric, namespace
from quorate.swarm.docker.client import Engine
from quorate.swarm.docker.pending_tasks import remove_pending_tasks
from quorate_lab.lab import Lab

from ..cluster.conftest import folder
from ..cluster.operator_user import CLUSTER, operator_of
from ..outages.conftest import ZONES, OutageWitness
from ..waiting import eventually
from .zone_capacity import without_capacity

pytestmark = [pytest.mark.part("data"), pytest.mark.timeout(900)]
POOL = {"name": "general", "min": 0, "max": 1, "instanceTypes": ["t3.small"], "zones": [ZONES[0]]}
CONFIG = {
    "quorate:managers": "3",
    "quorate:managersSchedulable": "true",
    "quorate:workers": json.dumps([POOL]),
    "quorate:monitoring": "true",
}


@pytest.fixture(scope="module")
def site():
    with folder() as directory:
        lab = Lab(directory)
        lab.up(CONFIG)
        site = OutageWitness(lab)
        with operator_of(site, lab.deploy(CONFIG)["operatorPolicy"]) as site.operator:
            yield site


def events(site, reason):
    found = json.loads(site.operator.cluster("events", "--json").stdout)["events"]
    return [event for event in found if event["reason"] == reason]


def test_the_steward_restores_a_replica_count_reduced_by_an_interrupted_redeploy(site):
    options = ("--detach", "--name=web", "--replicas=5", "--replicas-max-per-node=1", "--stop-signal=KILL")
    site.docker(site.manager(), "service", "create", *options, site.lab.image(), "sleep", "100000")
    engine = Engine(site.manager(), 30)
    (original,) = engine.services()

    def unschedulable():
        tasks = engine.tasks(services=[original.id], wanted="running")
        return [task for task in tasks if task.state == "pending" and not task.node and task.error]

    eventually(lambda: len(unschedulable()) == 2)

    reduced = remove_pending_tasks(engine, engine.services()[0])

    assert (reduced.replicas, reduced.labels[LABEL_REDUCED]) == (3, "3/5")
    eventually(lambda: engine.services()[0].spec == original.spec, 60)
    assert eventually(lambda: events(site, "update-interrupted"), pause=2)[0]["subject"] == "service web"
    site.docker(site.manager(), "service", "rm", "web")


def test_a_failed_instance_launch_appears_in_the_cluster_events(site):
    group, groups = f"{CLUSTER}-worker-general", site.aws("autoscaling")
    with without_capacity(site, ZONES[0]):
        groups.set_desired_capacity(AutoScalingGroupName=group, DesiredCapacity=1)
        try:
            (event,) = eventually(lambda: events(site, "launch-failed"), 120, pause=5)
        finally:
            groups.set_desired_capacity(AutoScalingGroupName=group, DesiredCapacity=0)
    assert event["subject"] == group and "capacity" in event["message"]


def test_the_aws_access_metric_is_zero_if_the_leader_cannot_read_the_table(site):
    def becomes(value):
        began = datetime.now(UTC)

        def published():
            points = site.aws("cloudwatch").get_metric_statistics(
                Namespace=namespace(CLUSTER),
                MetricName=Metric.AWS_ACCESS.value,
                StartTime=began,
                EndTime=began + timedelta(minutes=5),
                Period=10,
                Statistics=["Maximum"],
            )["Datapoints"]
            return value in {point["Maximum"] for point in points}

        return eventually(published, 120, pause=3)

    with site.fault(
        kind="error", code="AccessDeniedException", status=400, action="dynamodb:*", principal="*/i-*"
    ):
        assert becomes(0)
    assert becomes(1)


def test_status_reports_no_stopped_manager_while_the_leader_is_replaced(site):
    leader, seen = site.lab.host(eventually(site.led)).instance_id, []
    with ThreadPoolExecutor() as threads:
        replacement = threads.submit(site.operator.cluster, "replace", leader)
        while wait([replacement], timeout=1).not_done:
            seen.append(json.loads(site.operator.cluster("status", "--json").stdout)["stopped_managers"])
    assert replacement.result().returncode == 0, replacement.result().stderr
    assert seen and not any(seen)


def test_status_fails_at_once_when_every_manager_is_terminated(site):
    eventually(lambda: site.operator.cluster("status").returncode == 0, pause=3)
    managers = [node.instance for node in Engine(site.manager(), 30).nodes() if node.member]

    site.aws("ec2").terminate_instances(InstanceIds=managers)

    found = site.operator.cluster("status")
    assert found.returncode == 1 and "survives" not in found.stdout
    assert found.stdout.startswith(f"{CLUSTER}: unhealthy: EC2 shows 3 of 3 managers as not running")
