"""ECR logins survive drains, failed updates and a leader change while tokens expire."""

from __future__ import annotations

import json
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from quorate_lab.lab import Lab

from .. import engine_api
from ..agent.cluster import BackgroundLoop
from ..waiting import eventually
from .conftest import Witness, folder
from .ecr_services import Ecr

pytestmark = pytest.mark.part("operations")

REPOSITORY = Path(__file__).parents[3]
POOL = {"name": "general", "min": 2, "max": 2, "instanceTypes": ["t3.small"]}


@pytest.fixture(scope="module")
def cluster() -> Iterator[Witness]:
    keys = {"quorate:managers": "3", "quorate:ecr": "true", "quorate:workers": json.dumps([POOL])}
    with folder() as directory:
        lab = Lab(directory)
        lab.up(keys)
        yield Witness(lab)


@pytest.fixture
def ecr(cluster: Witness) -> Iterator[Ecr]:
    ecr = Ecr(cluster, token_seconds=16)
    yield ecr
    if services := ecr.docker("service", "ls", "-q").split():
        ecr.docker("service", "rm", *services)


def scripts_cluster(ecr: Ecr, *arguments: str) -> None:
    command = [REPOSITORY / "scripts/cluster", *arguments, "--cluster", "quorate-lab"]
    environment = os.environ | ecr.cluster.lab.environment()
    result = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stderr


def test_ecr_login_renewals_restart_no_task_and_skip_jobs_and_other_registries(
    ecr: Ecr, tmp_path: Path
) -> None:
    image = ecr.image("shop")
    sleeper = {"image": image, "command": "sleep 1d", "environment": {"A": "b"}, "stop_grace_period": "1s"}
    services = {
        "web": sleeper | {"deploy": {"replicas": 2, "placement": {"constraints": ["node.role==worker"]}}},
        "agent": sleeper | {"deploy": {"mode": "global"}},
        "crowded": sleeper | {"deploy": {"replicas": 3, "placement": {"max_replicas_per_node": 1}}},
    }
    (tmp_path / "shop.yaml").write_text(json.dumps({"version": "3.8", "services": services}))
    ecr.docker("stack", "deploy", "--resolve-image", "never", "-c", str(tmp_path / "shop.yaml"), "shop")
    ecr.create("elsewhere", ecr.cluster.lab.image())
    ecr.create("job", image, "--mode", "replicated-job", command="true")
    names = [f"shop_{name}" for name in services]
    eventually(lambda: all(len(ecr.tasks(name)) == 2 for name in names))
    # The first login replaces, one at a time, the tasks that were rejected without it.
    ecr.wait_until_present_tokens_end()
    eventually(lambda: all(len(ecr.tasks(name)) == 2 for name in names))
    tasks = {name: ecr.tasks(name) for name in names}
    before = {name: ecr.service(name) for name in names}
    waiting = {task["ID"] for task in ecr.all_tasks("shop_crowded")}

    ecr.wait_until_present_tokens_end()

    eventually(lambda: all(ecr.service(name)["Version"] != before[name]["Version"] for name in names))
    assert {name: ecr.tasks(name) for name in names} == tasks
    assert all(ecr.service(name)["Spec"] == before[name]["Spec"] for name in names)
    # An unschedulable task keeps its service's update open, but is still recreated with each login.
    eventually(lambda: {task["ID"] for task in ecr.all_tasks("shop_crowded")} - waiting)
    assert "PreviousSpec" not in ecr.service("elsewhere") and "PreviousSpec" not in ecr.service("job")


def test_a_drain_and_the_next_ecr_login_renewal_never_reduce_running_tasks(ecr: Ecr) -> None:
    ecr.create("web", ecr.image("drained"), "--replicas", "2")
    eventually(lambda: len(ecr.tasks("web")) == 2)
    ecr.wait_until_present_tokens_end()
    eventually(lambda: len(set(ecr.tasks("web").values())) == 2)
    before, node, counts = ecr.service("web")["Spec"], min(ecr.tasks("web").values()), []

    def count() -> None:
        counts.append(sum(task["Status"]["State"] == "running" for task in ecr.all_tasks("web")))

    def as_before() -> bool:
        placements = [t["Spec"]["Placement"] for t in ecr.all_tasks("web") if t["DesiredState"] == "running"]
        return (
            ecr.service("web")["Spec"] == before and placements == [before["TaskTemplate"]["Placement"]] * 2
        )

    with BackgroundLoop(count, 0.2):
        scripts_cluster(ecr, "drain", node)
        scripts_cluster(ecr, "undrain", node)
        # The tasks that have moved carry the drain's constraint until the next login replaces them.
        eventually(as_before)
        tasks = ecr.tasks("web")
        ecr.wait_until_present_tokens_end()

    assert min(counts) == 2 and ecr.tasks("web") == tasks


def test_a_paused_update_gets_an_ecr_login_only_if_it_switched_to_ecr_without_one(ecr: Ecr) -> None:
    plain, image = ("service", "update", "--detach", "--no-resolve-image"), ecr.image("late")
    ecr.create("web", ecr.cluster.lab.image(), "--replicas", "2")
    eventually(lambda: len(ecr.tasks("web")) == 2)

    ecr.docker(*plain, "--image", image, "web")

    def images() -> list[str]:
        running = ecr.tasks("web")
        return [
            task["Spec"]["ContainerSpec"]["Image"] for task in ecr.all_tasks("web") if task["ID"] in running
        ]

    eventually(lambda: images() == [image] * 2 and ecr.update_state("web") != "updating")

    ecr.docker(*plain, "--image", image.replace(":latest", ":absent"), "web")
    eventually(lambda: ecr.update_state("web") == "paused")
    good, version = ecr.tasks("web"), ecr.service("web")["Version"]
    ecr.wait_until_present_tokens_end()

    assert len(good) == 1 and ecr.tasks("web") == good and ecr.service("web")["Version"] == version


def test_a_new_leader_continues_to_renew_ecr_logins(ecr: Ecr) -> None:
    image = ecr.image("heir")
    ecr.create("web", image, "--constraint", "node.role==worker")
    tasks = eventually(lambda: ecr.tasks("web"))
    (leader,) = [node for node in ecr.cluster.managers() if node["ManagerStatus"].get("Leader")]

    ecr.cluster.lab.switches.host_kill(leader["Description"]["Hostname"])
    ecr.wait_until_present_tokens_end()

    eventually(lambda: ecr.tasks("web") == tasks)
    (other,) = [engine for engine in ecr.cluster.engines("worker") if not ecr.has(engine, image)]
    eventually(lambda: ecr.docker("node", "update", "--availability", "drain", *tasks.values()))
    eventually(lambda: engine_api.ask(other, "/containers/json") and ecr.has(other, image))
