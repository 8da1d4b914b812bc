"""`nodes`, `services` and `status` agree with real engines, and need only the operator policy."""

import json
import shutil

import pytest

from quorate._version import __version__
from quorate_lab.lab import Lab

from ..waiting import eventually
from .conftest import IMAGE, Witness, folder
from .deploying import Deployer
from .operator_user import CLUSTER, operator_of
from .pool_cluster import PoolCluster

pytestmark = [pytest.mark.part("stacks"), pytest.mark.timeout(600)]

CONFIG = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:monitoring": "true",
    "quorate:workers": json.dumps([{"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}]),
}
DENIED = {"kind": "error", "code": "AccessDeniedException", "status": 400}


@pytest.fixture(scope="module")
def pool(tmp_path_factory):
    """One manager, and one worker that runs the stack `shop`."""
    with folder() as directory:
        witness = Witness(Lab(directory))
        witness.lab.up(CONFIG)
        with operator_of(witness, witness.lab.deploy(CONFIG)["operatorPolicy"]) as operator:
            deployer = Deployer(operator, tmp_path_factory.mktemp("shop"), witness.push_image())
            reserved = {"reservations": {"cpus": "0.25", "memory": "128M"}}
            port = {"target": 80, "published": 8080, "mode": "host"}
            file = deployer.file(
                api=deployer.service(replicas=2, resources=reserved),
                proxy=deployer.service(mode="global") | {"ports": [port]},
                migrate=deployer.service(script="true", mode="replicated-job"),
                report=deployer.service(script="true", restart_policy={"condition": "any", "delay": "1h"}),
            )
            result = deployer.deploy(file, "--timeout", "120")
            assert result.code == 0, result.said
            yield PoolCluster(witness, operator)


def document(pool, command):
    result = pool.operator.cluster(command, "--json")
    assert result.stdout, result.stderr
    return json.loads(result.stdout)


def worker(pool):
    (node,) = [node for node in document(pool, "nodes")["nodes"] if node["pool"] == "general"]
    return node


def test_services_shows_each_services_state_replicas_ports_and_runs(pool):
    def settled():
        found = {service["name"]: service for service in document(pool, "services")["services"]}
        return found["shop_report"]["last_run"] and found["shop_report"]["state"] == "waiting" and found

    found = eventually(settled, pause=2)
    assert {name: (s["state"], s["ready"], s["desired"]) for name, s in found.items()} == {
        "shop_api": ("running", 2, 2),
        "shop_migrate": ("finished", 1, 1),
        "shop_proxy": ("running", 1, 1),
        "shop_report": ("waiting", 1, 1),
    }
    assert found["shop_api"]["image"] == pool.spec("shop_api")["TaskTemplate"]["ContainerSpec"]["Image"]
    assert found["shop_migrate"]["last_run"] and not found["shop_api"]["last_run"]
    assert found["shop_report"]["next_run"] - found["shop_report"]["last_run"] == pytest.approx(3600, abs=30)
    assert "8080->80 (host)" in pool.run("services shop")


def test_status_is_healthy_once_the_alarm_topic_has_a_subscriber(pool):
    def problems():
        return [problem["code"] for problem in document(pool, "status")["problems"]]

    eventually(lambda: problems() == ["alarm-topic-unsubscribed"], pause=3)
    pool.run("status")
    sns = pool.witness.aws("sns")
    (topic,) = sns.list_topics()["Topics"]
    queue = "arn:aws:sqs:us-east-1:123456789012:pages"
    sns.subscribe(TopicArn=topic["TopicArn"], Protocol="sqs", Endpoint=queue)

    text = eventually(
        lambda: "2 running, 1 waiting, 1 finished; stack shop" in (out := pool.run("status")) and out, pause=3
    )
    assert text.startswith(f"{CLUSTER}: healthy") and "risk" not in text and len(text.splitlines()) < 24
    assert "Alarms    none of " in text

    with pool.witness.fault(**DENIED, action="cloudwatch:DescribeAlarms"):
        assert "Alarms    unknown: " in pool.run("status")


def test_nodes_matches_docker_and_needs_no_login(pool):
    pool.create("db", "--mount type=volume,source=pgdata,target=/data --endpoint-mode dnsrr")
    with pool.witness.fault(**DENIED, action="ssm:StartSession"):
        eventually(lambda: (node := worker(pool))["data"] and (node["load"] or {}).get("tasks") == 4, pause=3)
        rows = {node["id"]: node for node in document(pool, "nodes")["nodes"]}
        pool.run("nodes")
    nodes = {node["ID"]: node for node in pool.witness.nodes()}
    assert rows.keys() == nodes.keys()
    disk = shutil.disk_usage(pool.witness.lab.directory)
    for node, row in ((nodes[key], rows[key]) for key in nodes):
        labels, description = node["Spec"]["Labels"], node["Description"]
        expected = {
            "hostname": description["Hostname"],
            "instance": labels["quorate.instance"],
            "zone": labels["quorate.zone"],
            "role": node["Spec"]["Role"],
            "state": "ready",
            "engine": description["Engine"]["EngineVersion"],
            "agent": __version__,
        }
        assert {key: row[key] for key in expected} == expected
        assert row["load"]["memory"] == description["Resources"]["MemoryBytes"]
        assert row["disk_percent"] == pytest.approx(100 * disk.used / (disk.used + disk.free), abs=5)
    (row,) = [row for row in rows.values() if row["role"] == "worker"]
    assert (row["load"]["reserved_cpus"], row["load"]["reserved_memory"]) == (5 * 10**8, 256 * 2**20)
    assert row["data"] == [{"name": "pgdata", "storage": "local"}]


def test_a_scheduled_jobs_failed_run_is_one_row_and_one_warning(pool):
    job = "--name nightly --mode replicated-job --replicas 0 --max-concurrent 1 --endpoint-mode dnsrr"
    pool.docker(
        f"service create --detach {job} --label",
        "quorate.job.schedule=0 3 1 1 *",
        IMAGE,
        "sh",
        "-c",
        "exit 7",
    )
    pool.run("run nightly", exit_code=1)

    (row,) = [row for row in document(pool, "services")["services"] if row["name"].startswith("nightly")]
    assert row["state"] == "failed" and "(7)" in row["cause"] and row["last_run"] < row["next_run"]
    text = eventually(
        lambda: "1 failed" in (out := pool.run("status")) and "job nightly" in out and out, pause=3
    )
    assert len([line for line in text.splitlines() if "nightly" in line]) == 1


def test_the_three_commands_show_a_drained_node_and_the_service_that_it_stops(pool):
    node = worker(pool)
    eventually(lambda: pool.docker(f"node update --availability drain {node['id']}"))
    eventually(lambda: worker(pool)["state"] == "drained", pause=2)
    eventually(lambda: "shop_api: no suitable node" in pool.run("services shop_api"), pause=2)
    text = eventually(
        lambda: "service shop_api is running 0/2" in (out := pool.run("status")) and out, pause=3
    )
    assert text.startswith(f"{CLUSTER}: needs attention") and f"(drain): {node['hostname']}." in text


def test_nodes_shows_a_terminated_leader_before_its_report_is_stale(pool):
    (manager,) = [node for node in document(pool, "nodes")["nodes"] if node["leader"]]
    pool.witness.aws("ec2").terminate_instances(InstanceIds=[manager["instance"]])
    (row,) = [node for node in document(pool, "nodes")["nodes"] if node["id"] == manager["id"]]
    assert row["state"] in {"shutting-down", "terminated"} and not row["leader"]
    assert pool.run("status", exit_code=1).count("EC2 shows 1 of 1 managers as not running") == 2
