"""Log shipping and the event history on real engines, under the stack's own IAM policies."""

import json

import pytest

from quorate_lab.hosts.fabric import AWS_ADDRESS
from quorate_lab.lab import Lab

from .. import engine_api
from ..cluster.conftest import folder
from ..cluster.operator_user import CLUSTER, operator_of
from ..example_stacks import running_tasks
from ..outages.conftest import OutageWitness
from ..waiting import eventually
from .log_groups import shipped

pytestmark = [pytest.mark.part("operations"), pytest.mark.timeout(900)]
CONFIG = {
    "quorate:managers": "3",
    "quorate:managersSchedulable": "true",
    "quorate:workers": json.dumps([{"name": "general", "min": 0, "max": 1, "instanceTypes": ["t3.small"]}]),
    "quorate:access": "none",
    "quorate:egress": "endpoints",
    "quorate:backup": "true",
    "quorate:logs": "true",
}
POOL = f"{CLUSTER}-worker-general"


@pytest.fixture(scope="module")
def cluster():
    with folder() as directory:
        lab = Lab(directory)
        lab.up(CONFIG)
        for host in lab.hosts():
            daemon = json.loads(lab.exec(host.name, ["cat", "/etc/docker/daemon.json"]).stdout)
            assert daemon["log-opts"]["awslogs-endpoint"].startswith(f"http://{AWS_ADDRESS}:")
        witness = OutageWitness(lab)
        with operator_of(witness, lab.deploy(CONFIG)["operatorPolicy"]) as witness.user:
            witness.logs, witness.image = witness.user.aws("logs"), lab.image()
            yield witness


def wait(condition):
    return eventually(condition, 150, pause=3)


def run(cluster, *arguments):
    result = cluster.user.cluster(*arguments)
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


def events(cluster, **wanted):
    found = json.loads(run(cluster, "events", "--json"))["events"]
    return [event for event in found if wanted.items() <= event.items()]


def start(cluster, name, script, *options):
    """Start a service, and return the stream name of its task."""
    create = ("service", "create", "--detach", f"--name={name}", "--stop-signal=KILL", *options)
    cluster.docker(cluster.manager(), *create, cluster.image, "sh", "-c", f"{script}; sleep 100000")
    (task,) = wait(lambda: running_tasks(cluster.manager(), name))
    return f"{name}.1.{task['ID']}"


def last_line(cluster, service):
    return cluster.docker(cluster.manager(), "service", "logs", "--raw", "--tail=1", service).strip()


def test_container_output_reaches_cloudwatch_logs_and_docker_service_logs(cluster):
    stream = start(cluster, "web", "echo hello", "--env=PASSWORD=hunter2")

    assert wait(lambda: shipped(cluster.logs, "containers", stream)) == "hello"
    assert last_line(cluster, "web") == "hello"


def test_tasks_start_while_cloudwatch_is_down_and_buffered_lines_arrive_later(cluster):
    def commands():
        return [task["Spec"]["ContainerSpec"]["Args"] for task in running_tasks(cluster.manager(), "noisy")]

    with cluster.fault(kind="error", action="logs:*", principal="*/i-*"):
        stream = start(cluster, "late", "echo buffered")
        start(cluster, "noisy", "seq 20000")
        wait(lambda: (last_line(cluster, "late"), last_line(cluster, "noisy")) == ("buffered", "20000"))
        cluster.docker(cluster.manager(), "service", "update", "--detach", "--args=sleep 100000", "noisy")
        # On engine 26.1, the old task cannot finish stopping while its log queue is full.
        wait(lambda: ["sleep", "100000"] in commands())
        assert not shipped(cluster.logs, "containers", stream)

    assert wait(lambda: shipped(cluster.logs, "containers", stream)) == "buffered"
    wait(lambda: commands() == [["sleep", "100000"]])


def test_the_reason_for_a_failed_join_stays_in_cloudwatch_after_the_instance_is_gone(cluster):
    table, ec2 = cluster.aws("dynamodb"), cluster.aws("ec2")
    claim = table.get_item(TableName=CLUSTER, Key={"id": {"S": "claim"}})["Item"]
    table.put_item(TableName=CLUSTER, Item=claim | {"cluster_id": {"S": "another-swarm"}})
    groups = cluster.aws("autoscaling")
    try:
        groups.set_desired_capacity(AutoScalingGroupName=POOL, DesiredCapacity=1)
        instance = wait(lambda: cluster.groups()[POOL]["Instances"])[0]["InstanceId"]
        ec2.get_waiter("instance_terminated").wait(
            InstanceIds=[wait(lambda: shipped(cluster.logs, "worker", instance) and instance)],
            WaiterConfig={"Delay": 1, "MaxAttempts": 150},
        )
    finally:
        table.put_item(TableName=CLUSTER, Item=claim)

    assert "but expected another-swarm" in shipped(cluster.logs, "worker", f"{instance}/join")
    wait(lambda: events(cluster, action="resize", subject=POOL))


def test_a_drain_completes_while_event_writes_are_denied_and_is_recorded_later(cluster):
    instance = next(host.instance_id for host in cluster.lab.hosts() if host.role == "manager")
    denied = {"kind": "error", "code": "AccessDeniedException", "status": 400}
    with cluster.fault(**denied, action="dynamodb:*", containing="report#events#"):
        run(cluster, "drain", instance, "--interrupt", "--timeout=2m")

    wait(lambda: events(cluster, action="drain", subject=instance, reason="requested"))
    assert "user/operator" in wait(lambda: events(cluster, action="request-done"))[0]["message"]
    run(cluster, "undrain", instance)


def test_the_event_history_survives_the_leader_and_is_readable_without_quorum(cluster):
    wait(lambda: events(cluster, kind="backup", action="store", reason="scheduled"))
    assert len(events(cluster, action="promote", reason="slot-vacant")) == 2
    before, old = events(cluster), cluster.lab.host(eventually(cluster.led))

    cluster.aws("ec2").terminate_instances(InstanceIds=[old.instance_id])
    wait(lambda: old.instance_id not in str(cluster.nodes()) and len(cluster.managers()) == 3)
    wait(lambda: len(events(cluster, action="promote")) == 3)
    assert events(cluster, action="lead")[-1]["subject"] != old.instance_id
    assert events(cluster, action="demote", subject=old.instance_id)
    assert "is the leader" in shipped(cluster.logs, "manager", f"{old.instance_id}/steward")

    tokens = engine_api.ask(cluster.manager(), "/swarm")["JoinTokens"].values()
    for node in cluster.managers()[:2]:
        cluster.lab.switches.host_kill(node["Spec"]["Labels"]["quorate.instance"])
    known = len(events(cluster, reason="no-leader"))
    eventually(lambda: len(events(cluster, reason="no-leader")) > known, 150, pause=10)
    assert {event["id"] for event in before} < {event["id"] for event in events(cluster)}

    text = run(cluster, "events") + shipped(cluster.logs, "manager") + shipped(cluster.logs, "worker")
    for secret in ("hunter2", "[redacted]", *(token.rpartition("-")[2] for token in tokens)):
        assert secret not in text
