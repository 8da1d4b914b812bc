"""Releases of a routed service on three managers, one of which dies during each release."""

import json
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from quorate.swarm.state.resumed_updates import LABEL_RESUMED
from quorate_lab.lab import Lab

from .. import engine_api
from ..cluster.conftest import Witness, folder
from ..waiting import eventually
from .conftest import CONFIG

pytestmark = [pytest.mark.part("applications"), pytest.mark.timeout(1800)]

LIMIT_SECONDS = 90
REPLICAS = 3
THREE_MANAGERS = {
    "quorate:managers": "3",
    "quorate:survive": "zone",
    "quorate:zones": json.dumps(["use1-az1", "use1-az2", "use1-az4"]),
}


@pytest.fixture(scope="module")
def https_lab():
    with folder() as directory:
        lab = Lab(directory)
        lab.up(CONFIG | THREE_MANAGERS, patience=600)
        lab.image("library/busybox")
        yield lab


def write(developer, version):
    script = "sleep 3; mkdir /www; echo $$VERSION >/www/index.html; exec httpd -f -p 8000 -h /www"
    web = {
        "image": "busybox",
        "command": ["sh", "-c", script],
        "init": True,
        "environment": {"VERSION": version},
        "deploy": {"replicas": REPLICAS, "labels": {"quorate.port": "8000"}},
    }
    developer.write({"compose.yaml": {"services": {"web": web}}})


def run_with_a_death(developer, command, choose, kill):
    """Run a command, and kill the node that `choose` returns for the new tasks and the leader's ID.

    Return the node's name, the command's output, and the seconds from the kill to the command's success.
    """
    engine = developer.engine
    nodes = {node["ID"]: node for node in Witness(developer.lab).nodes()}
    (leader,) = (key for key, node in nodes.items() if node.get("ManagerStatus", {}).get("Leader"))
    earlier = {task["ID"] for task in developer.tasks()}

    def new_tasks():
        tasks = engine_api.ask(engine, "/tasks", service=[f"{developer.stack}_web"])
        return [task for task in tasks if task["ID"] not in earlier and task.get("NodeID")]

    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(developer.quorate, command)
        while not (victim := choose(new_tasks(), leader)):
            assert not running.done(), running.result().stderr
            time.sleep(0.1)
        hostname = nodes[victim]["Description"]["Hostname"]
        killed_at = time.monotonic()
        kill(hostname)
        output = running.result().stderr
    return hostname, output, time.monotonic() - killed_at


def follower_with_a_task_in(*states):
    def choose(tasks, leader):
        nodes = (task["NodeID"] for task in tasks if task["Status"]["State"] in states)
        return next((node for node in nodes if node != leader), None)

    return choose


def leader_while_a_task_starts(tasks, leader):
    """Prefer a task on the leader itself."""
    starting = {task["NodeID"] for task in tasks if task["Status"]["State"] == "starting"}
    return leader if leader in starting or (starting and len(tasks) >= REPLICAS) else None


def inspect_web(developer):
    return engine_api.ask(developer.engine, f"/services/{developer.stack}_web")


def update_state(developer):
    return inspect_web(developer).get("UpdateStatus", {}).get("State", "")


def assert_serves_only(developer, version):
    running = [task for task in developer.tasks() if task["DesiredState"] == "running"]
    assert [task["Status"]["State"] for task in running] == ["running"] * REPLICAS
    assert all(f"VERSION={version}" in task["Spec"]["ContainerSpec"]["Env"] for task in running)
    assert eventually(lambda: developer.get(f"https://{developer.stack}.example.com")).strip() == version
    assert LABEL_RESUMED not in inspect_web(developer)["Spec"]["Labels"]
    eventually(lambda: update_state(developer) in {"", "completed"})


def test_two_releases_and_a_rollback_succeed_soon_after_a_node_dies(developer):
    lab = developer.lab
    seconds = {}

    def restart(hostname):
        lab.switches.host_start(hostname)
        lab.wait_healthy()

    def terminate(hostname):
        """The steward removes the node, and Swarm then counts its task as failed."""
        lab.switches.host_kill(hostname)
        Witness(lab).aws("ec2").terminate_instances(InstanceIds=[lab.host(hostname).instance_id])
        eventually(lambda: update_state(developer) == "paused", 60)

    write(developer, "1")
    developer.init()
    developer.quorate("deploy")

    write(developer, "2")
    choose = follower_with_a_task_in("assigned", "accepted", "preparing", "ready")
    node, output, seconds["a follower, before its task starts"] = run_with_a_death(
        developer, "deploy", choose, lab.switches.host_kill
    )
    print(seconds, flush=True)
    assert f"stalled when node {node} went down" in output
    assert_serves_only(developer, "2")
    restart(node)

    write(developer, "3")
    node, output, seconds["the leader, while a task starts"] = run_with_a_death(
        developer, "deploy", leader_while_a_task_starts, lab.switches.host_kill
    )
    print(seconds, flush=True)
    assert "trying again" in output
    assert_serves_only(developer, "3")
    restart(node)

    node, output, seconds["a terminated follower, in a rollback"] = run_with_a_death(
        developer, "rollback", follower_with_a_task_in("starting"), terminate
    )
    print(seconds, flush=True)
    assert f"node {node} went down" in output
    assert_serves_only(developer, "2")

    assert max(seconds.values()) < LIMIT_SECONDS, seconds
