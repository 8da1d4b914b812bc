"""`deploy` asks the nodes about its tasks' containers when the answer matters, and only then."""

from threading import Barrier

import pytest

from quorate.deploy.read import cluster as cluster_readers
from quorate.errors import Unknown

from ...memory_swarm.cluster import IMAGE, service


@pytest.fixture
def logins(monkeypatch):
    """The hostname of each SSH session to a task's node."""
    hostnames, inspect = [], cluster_readers._inspect_tasks

    def record(table, leader, hostname, task_ids):
        hostnames.append(hostname)
        return inspect(table, leader, hostname, task_ids)

    monkeypatch.setattr(cluster_readers, "_inspect_tasks", record)
    return hostnames


def anonymous(result):
    return [found["cause"] for found in result.document["findings"] if found["code"] == "anonymous-volume"]


def test_a_volume_that_a_new_image_declares_is_named_by_the_same_deployment(cluster):
    cluster.deploy(cluster.file({"web": service()}))
    cluster.swarm.registry.push(f"{IMAGE}.1", volumes=("/uploads",))
    file = cluster.file({"web": service(image=f"{IMAGE}.1")})
    assert anonymous(cluster.deploy(file, "--json")) == [
        "shop_web stores /uploads in an anonymous volume. Every update or restart deletes it"
    ]


def test_an_anonymous_volume_is_named_when_a_stopped_service_gets_its_first_task(cluster):
    cluster.swarm.registry.push(IMAGE, volumes=("/uploads",))
    files = [cluster.file({"web": service(deploy={"replicas": count})}) for count in (0, 1)]
    assert [len(anonymous(cluster.deploy(file, "--json"))) for file in files] == [0, 1]


def test_a_volume_is_data_unless_every_replica_has_only_mounted_files(cluster, monkeypatch):
    def deploy(version, *options):
        configs = [{"source": "app", "target": "/etc/app/app.cfg"}]
        web = service(version, configs=configs, deploy={"replicas": 4})
        file = cluster.file({"web": web}, configs={"app": {"file": str(cluster.folder / "app.cfg")}})
        return cluster.deploy(file, "--json", *options)

    def fail(*_arguments):
        raise Unknown("no response")

    (cluster.folder / "app.cfg").write_text("a=1")
    cluster.swarm.registry.push(IMAGE, volumes=("/etc/app",))
    assert not anonymous(deploy("1"))
    assert not anonymous(deploy("2", "--check"))

    for task, size in zip(cluster.swarm.tasks, (0, 1, 1, 2**21), strict=True):
        task.files["/etc/app/key"] = bytes(size)
        assert anonymous(deploy("2", "--check"))
        task.files.clear()

    monkeypatch.setattr(cluster.swarm, "archive", fail)
    assert anonymous(deploy("2", "--check"))


def test_a_new_task_with_the_same_image_and_mounts_is_not_inspected(cluster, logins):
    keys = {"volumes": ["data:/data"], "deploy": {"labels": {"quorate.volumes.pinned": "data"}}}
    files = [cluster.file({"db": service(version, **keys)}, volumes={"data": {}}) for version in "12"]
    cluster.deploy(files[0])
    logins.clear()
    assert (cluster.deploy(files[1]).code, len(logins)) == (0, 1)


def test_a_service_whose_volumes_are_all_disposable_is_not_inspected(cluster, logins):
    marked = {"labels": {"quorate.volumes.disposable": "true"}}
    codes = [cluster.deploy(cluster.file({"web": service(v, deploy=marked)})).code for v in "12"]
    assert (codes, logins) == ([0, 0], [])


def test_nodes_are_asked_at_the_same_time(cluster, monkeypatch):
    everyone = Barrier(3, timeout=20)

    def inspect(_table, _leader, _hostname, task_ids):
        everyone.wait()
        return {task: {} for task in task_ids}

    monkeypatch.setattr(cluster_readers, "_inspect_tasks", inspect)
    workers = [key for key, node in cluster.swarm.nodes.items() if node["Spec"]["Role"] == "worker"]
    services = {key: service(deploy={"placement": {"constraints": [f"node.id=={key}"]}}) for key in workers}
    assert (cluster.deploy(cluster.file(services)).code, everyone.broken) == (0, False)


def test_progress_lines_name_the_health_check_that_stopped_a_task(cluster):
    probe = {"test": "exit 1", "interval": "1s", "retries": 2}
    web = service(script="trap 'exit 0' TERM; sleep 9999", healthcheck=probe)
    result = cluster.deploy(cluster.file({"web": web}))
    reports = [line for line in result.stderr.splitlines() if "task shop_web.1" in line]
    assert len(reports) > 1 and all("its health check failed" in line for line in reports), result.stderr


@pytest.mark.parametrize("script", ["sleep 2; exit 0", "sleep 2; exit 3"])
def test_a_crash_loop_without_a_health_check_costs_at_most_one_login(cluster, logins, script):
    marked = {"labels": {"quorate.volumes.disposable": "true"}}
    result = cluster.deploy(cluster.file({"web": service(script=script, deploy=marked)}))
    assert (result.code, len(logins)) == (1, 1)
