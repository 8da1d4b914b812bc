"""The disk guard on a real engine with a small disk, and kernel parameters in the lab."""

import json
import os
import subprocess
from pathlib import Path
from types import SimpleNamespace

import pytest

from quorate.agent.disk_guard.local_images import LocalImages
from quorate.contract.metrics import Metric
from quorate.resources import resource_path
from quorate_lab.lab import Lab

from .. import engine_api
from ..docker_cli import docker
from ..small_disk import disk_percent, on_host, run_disk_guard, use_small_disk
from ..waiting import eventually
from .conftest import folder
from .operator_user import CLUSTER

pytestmark = [pytest.mark.part("stacks"), pytest.mark.every_engine]
AIO_MAX = Path("/proc/sys/fs/aio-max-nr")
IMPORT_IMAGES = """
cd /run
for release in $(seq {} {}); do
    head -c 1048576 /dev/urandom >layer
    tar -c layer | docker import - "app:$release" >/dev/null 2>&1 || break
done
"""


@pytest.fixture(scope="module")
def site():
    aio_max = int(AIO_MAX.read_text())
    pool = {"name": "general", "min": 1, "max": 1, "instanceTypes": ["t3.small"]}
    workers = [pool | {"sysctls": {"fs.aio-max-nr": max(65536, aio_max + 1)}}]
    with folder() as directory:
        lab = Lab(directory)
        config = {"managers": "1", "survive": "none", "monitoring": "true", "workers": json.dumps(workers)}
        config["pinVolumes"] = "false"  # Only the disk guard may affect the tasks.
        lab.up({f"quorate:{key}": value for key, value in config.items()})
        hosts = {host.role: host for host in lab.hosts()}
        use_small_disk(lab, hosts["worker"].name, mib=32)
        yield SimpleNamespace(lab=lab, aio_max=aio_max, **hosts)


def repositories(engine):
    return set(docker(engine, "images", "--format={{.Repository}}:{{.Tag}}").split())


def test_disk_cleanup_frees_a_disk_full_of_new_images_least_recently_used_first(site):
    lab, worker, engine = site.lab, site.worker.name, site.worker.docker_host
    on_host(lab, worker, IMPORT_IMAGES.format(1, 12))
    assert run_disk_guard(lab, worker).returncode == 0
    assert len(repositories(engine)) == 12
    docker(engine, "rm", docker(engine, "create", "app:1", "/layer"))
    on_host(lab, worker, IMPORT_IMAGES.format(13, 40))
    before = repositories(engine)
    assert disk_percent(lab, worker) >= 95

    result = run_disk_guard(lab, worker)

    assert result.returncode == 0, result.stderr
    assert 70 <= disk_percent(lab, worker) <= 80  # df rounds up
    assert before - repositories(engine) <= {f"app:{release}" for release in range(2, 13)}, result.stderr


def test_disk_cleanup_resolves_every_spelling_of_a_warm_image_name_on_a_real_engine(site):
    engine = site.manager.docker_host
    docker(engine, "pull", image := site.lab.image("warm"))
    docker(engine, "tag", image, "nginx")
    (details,) = json.loads(docker(engine, "image", "inspect", image))
    images = LocalImages(engine)

    for name in ("nginx", "docker.io/library/nginx:latest", image, details["RepoDigests"][0]):
        assert images.resolve(name) == details["Id"]
    for name in ("nginx:absent", "Nginx", "a//b", "a/../nginx:"):
        assert images.resolve(name) is None


def test_tasks_and_volumes_survive_a_disk_that_stays_full_and_status_reports_it(site):
    lab, worker = site.lab, site.worker.name
    engine, manager = site.worker.docker_host, site.manager.docker_host
    on_host(lab, worker, "docker image prune --all --force")
    services = {
        "server": ("--stop-signal=KILL", "sleep 1000"),
        "periodic": ("--restart-delay=1h", "true"),
        "migration": ("--mode=replicated-job", "echo ran >>/data/runs"),
    }
    for name, (option, script) in services.items():
        options = (f"--name={name}", option, "--constraint=node.role==worker", "--mount=src=data,dst=/data")
        docker(manager, "service", "create", "--detach", *options, lab.image(name), "sh", "-c", script)

    def tasks():
        return {task["ID"]: task["Status"]["State"] for task in engine_api.ask(manager, "/tasks")}

    def tasks_have_settled():
        states = sorted(tasks().values())
        assert states == ["complete", "complete", "ready", "running"], docker(
            manager, "service", "ps", "--no-trunc", *services
        )
        return True

    eventually(tasks_have_settled, 120, pause=1)
    before = tasks()
    docker(engine, "pull", unused := lab.image("unused"))
    docker(engine, "tag", unused, "mirror.example/unused")
    free_kib = int(on_host(lab, worker, "df --output=avail -k /var/lib/docker | tail -n 1"))
    on_host(lab, worker, f"fallocate -l {free_kib - 1024}K /var/lib/docker/volumes/data/_data/large")

    result = run_disk_guard(lab, worker)

    assert result.returncode == 1, result.stderr
    assert {name.rpartition("/")[2].partition(":")[0] for name in repositories(engine)} == {
        "server",
        "periodic",
    }
    command = [resource_path("scripts/cluster"), "status", "--json", "--cluster", CLUSTER]
    output = subprocess.run(command, env=os.environ | lab.environment(), capture_output=True, check=False)
    status = json.loads(output.stdout)
    failure = status["complaints"][site.worker.instance_id]["failure"]
    assert "no image can be removed (2 used by containers)" in failure
    assert [(image["age_days"], len(image["instances"])) for image in status["images"]] == [(0, 2)]
    assert tasks() == before
    assert on_host(lab, worker, "cat /var/lib/docker/volumes/data/_data/runs") == "ran\n"


def test_the_leader_publishes_worker_disk_usage_and_manager_memory_usage_as_metrics(site):
    def metrics():
        text = on_host(site.lab, site.manager.name, "cat /run/quorate/metrics.prom")
        return {line.partition("{")[0]: float(line.split()[-1]) for line in text.splitlines()}

    def worker_disk_is_current():
        published = metrics().get(Metric.WORKER_DISK_PERCENT.series)
        return published == pytest.approx(disk_percent(site.lab, site.worker.name), abs=1)

    eventually(worker_disk_is_current, 150, pause=3)

    assert 0 < metrics()[Metric.MANAGER_MEMORY_PERCENT.series] < 100


def test_a_lab_host_writes_its_sysctls_but_does_not_apply_them(site):
    written = on_host(site.lab, site.worker.name, "cat /var/lib/quorate/sysctl.conf")

    assert f"fs.aio-max-nr = {max(65536, site.aio_max + 1)}\n" in written
    assert int(AIO_MAX.read_text()) == site.aio_max
