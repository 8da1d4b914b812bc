"""Periodic, crash-looping and unpullable services under the real commands."""

import json
import shutil

import pytest

from quorate_lab.lab import Lab

from ..engine_version import PULL_FAILED
from ..waiting import eventually
from .conftest import Witness, folder
from .deploying import Deployer
from .operator_user import operator_of
from .pool_cluster import PoolCluster

pytestmark = pytest.mark.part("stacks")

POOL = {"name": "general", "min": 1, "max": 3, "instanceTypes": ["t3.small"]}
CONFIG = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:managersSchedulable": "true",
    "quorate:workers": json.dumps([POOL]),
}
ON_WORKERS = {"constraints": ["node.labels.quorate.pool == general"]}
ON_MANAGERS = {"constraints": ["node.labels.quorate.role == manager"]}


@pytest.fixture(scope="module")
def pool():
    """One schedulable manager and one worker."""
    with folder() as directory:
        witness = Witness(Lab(directory))
        witness.lab.up(CONFIG)
        with operator_of(witness, witness.lab.deploy(CONFIG)["operatorPolicy"]) as operator:
            yield PoolCluster(witness, operator)


@pytest.fixture
def deployer(pool, tmp_path):
    deployer = Deployer(pool.operator, tmp_path, pool.witness.push_image())
    yield deployer
    deployer.clean()


def deploy(deployer, **services):
    result = deployer.deploy(deployer.file(**services), "--timeout", "120")
    assert result.code == 0, result.said


def expire_image(pool):
    """Delete the image from the registry, as a lifecycle policy does. Nodes keep their cached copies."""
    (repository,) = pool.witness.lab.directory.glob("registry/data/docker/registry/v2/repositories/busybox")
    shutil.rmtree(repository)


def service_warnings(pool):
    return [line for line in pool.operator.cluster("status").stdout.split("warning: ")[1:] if "shop_" in line]


def test_a_periodic_service_delays_no_deploy_or_drain_and_is_not_rerun_by_them(pool, deployer):
    hourly = {"condition": "any", "delay": "1h"}
    report = deployer.service(script="date", restart_policy=hourly, placement=ON_WORKERS)
    once = deployer.service(script="date", restart_policy={"condition": "on-failure"}, placement=ON_WORKERS)
    deploy(deployer, report=report, once=once, down=deployer.service(placement=ON_MANAGERS))
    tasks, (worker,) = (
        {task["ID"] for task in deployer.ask("/tasks", service=["shop_report", "shop_once"])},
        pool.workers(),
    )

    # The warning about another service shows that the steward has checked them all.
    pool.docker("service update --detach --constraint-add node.labels.missing==1 shop_down")
    found = eventually(lambda: "no suitable node" in str(seen := service_warnings(pool)) and seen, pause=2)
    assert [warning.split()[1] for warning in found] == ["shop_down"], found
    pool.docker("service rm shop_down")

    pool.run(f"drain {worker['ID']} --timeout 30")
    pool.run(f"undrain {worker['ID']}")
    pool.run("rebalance --timeout 30")
    assert {task["ID"] for task in deployer.ask("/tasks", service=["shop_report", "shop_once"])} == tasks


def test_a_crash_looping_service_causes_a_lasting_status_warning_and_an_event(pool, deployer):
    deploy(deployer, leaky=deployer.service(script="sleep 12; exit 137", restart_policy={"delay": "1s"}))

    def is_reported():
        return "shop_leaky is crash-looping" in " ".join(service_warnings(pool))

    eventually(is_reported, pause=3)
    failed = pool.tasks("shop_leaky").keys()
    while failed & pool.tasks("shop_leaky").keys() or not pool.witness.running("shop_leaky"):
        assert is_reported()
    assert is_reported()
    eventually(lambda: "non-zero exit (137)" in pool.run("events"), pause=2)


def test_deploy_and_status_show_failed_health_check_output_that_is_not_in_dynamodb(pool, deployer):
    probe = {"test": "echo no database; exit 1", "interval": "1s", "retries": 1}
    service = deployer.service(restart_policy={"condition": "none"}) | {"healthcheck": probe}
    result = deployer.deploy(deployer.file(sick=service))
    assert result.code == 1 and "the last probe exited with 1: no database" in result.said

    eventually(
        lambda: "exited with 1: no database" in " ".join(" ".join(service_warnings(pool)).split()), pause=2
    )
    dynamodb = pool.witness.aws("dynamodb")
    items = str([dynamodb.scan(TableName=name)["Items"] for name in dynamodb.list_tables()["TableNames"]])
    assert "failed its health check" in items and "no database" not in items


def test_a_roll_keeps_the_old_nodes_if_the_first_new_one_rejects_a_global_service(pool, deployer):
    deploy(deployer, agent=deployer.service(mode="global"))
    tasks, instances = deployer.tasks(), pool.instances()
    expire_image(pool)
    pool.witness.lab.deploy({**CONFIG, "quorate:workerImage": "ami-0900d0900d0900d09"})

    output = pool.run("roll general --bake-time 15", 1)

    assert "task shop_agent." in output and PULL_FAILED.search(output)
    assert (deployer.tasks(), pool.instances()) == (tasks, instances)


def test_the_replace_command_keeps_the_old_worker_if_the_new_one_rejects_its_tasks(pool, deployer):
    deploy(deployer, agent=deployer.service(placement=ON_WORKERS))
    (worker,) = pool.workers()
    expire_image(pool)

    output = pool.run(f"replace {worker['ID']} --interrupt --timeout 900", 1)

    assert "shop_agent cannot start" in output and PULL_FAILED.search(output) and "timed out" not in output
    assert [node["ID"] for node in pool.workers()] == [worker["ID"]]
    eventually(lambda: pool.witness.running("shop_agent") == {worker["ID"]: 1})


def test_a_manager_is_kept_until_its_successor_runs_the_global_service(pool, deployer):
    deploy(deployer, agent=deployer.service(mode="global", placement=ON_MANAGERS))
    (old,), tasks = pool.witness.managers(), deployer.tasks()
    instance = old["Spec"]["Labels"]["quorate.instance"]
    expire_image(pool)

    output = pool.run(f"replace {instance}", 1)

    assert "task shop_agent." in output and PULL_FAILED.search(output)
    eventually(
        lambda: (
            f"former manager {old['Description']['Hostname']} is kept"
            in pool.operator.cluster("status").stdout
        ),
        pause=2,
    )
    assert deployer.tasks() == tasks

    pool.docker(f"service update --detach --no-resolve-image --image {pool.witness.push_image()} shop_agent")
    eventually(lambda: pool.witness.running("shop_agent").total() == 2)
    pool.run(f"replace {instance}")
    assert old["ID"] not in {node["ID"] for node in pool.witness.nodes()}
