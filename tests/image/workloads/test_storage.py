"""The `shared-files` example on a real NFS server, and a drain's refusal to leave a local volume behind."""

from __future__ import annotations

import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from quorate_lab.vms.nfs import serve_file_system

from ...lab.debian_13 import compose_environment
from ...lab.docker_cli import docker
from ...lab.example_stacks import deploy_stack
from .vm_cluster import VmCluster, vm_cluster, wait
from .vm_verify import login_environment, verify_vms

PORT = 8090
UPLOADER = """\
services:
  web:
    image: {image}
    user: "1000"
    command: [sleep, "86400"]
    stop_signal: SIGKILL
    volumes: ["uploads:/usr/share/doc/busybox"]
    deploy: {{mode: global}}
volumes: {{uploads: {{x-quorate: {{storage: efs}}}}}}
"""


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[VmCluster]:
    """Run two nodes, each of which resolves the file system's name to its own zone's mount target."""
    listener = {"name": "files", "port": PORT, "health": {"port": PORT}}
    # The refusal for a pinned service names its instance, instead of the volume's zone.
    keys = {"efs": True, "ingress": [listener], "pinVolumes": False}
    with (
        vm_cluster(tmp_path_factory.mktemp("vms"), workers=1, **keys) as cluster,
        serve_file_system(cluster.fleet, cluster.outputs["efs"]["id"]) as targets,
    ):
        name = cluster.outputs["efs"]["dnsName"]
        for node in cluster.nodes:
            (target,) = (candidate for candidate in targets if candidate.zone_id == node.vm.view.zone_id)
            node.vm.qemu.console.run(f"echo {target.private_ip} {name} >>/etc/hosts")
        yield cluster


@pytest.fixture(scope="module")
def image(cluster: VmCluster) -> str:
    return cluster.load_image("web")


def test_a_drain_is_refused_for_a_local_volume_and_names_its_zone(cluster: VmCluster, image: str) -> None:
    (worker,) = cluster.workers
    service = ("--name=db", "--mount=source=data,target=/data", "--stop-signal=KILL", image, "sleep", "86400")
    docker(cluster.engine, "node", "update", "--availability=pause", cluster.manager.name)
    docker(cluster.engine, "service", "create", "--detach", "--no-resolve-image", *service)
    try:
        before = cluster.wait_running("db", 1)
        docker(cluster.engine, "node", "update", "--availability=active", cluster.manager.name)

        refused = cluster.operator("drain", worker.name)

        assert refused.returncode != 0
        assert f"volume data is in zone {worker.vm.view.zone_id}" in refused.stdout + refused.stderr
        assert cluster.wait_running("db", 1)[0]["ID"] == before[0]["ID"]
    finally:
        docker(cluster.engine, "service", "rm", "db")


def test_cluster_verify_reads_an_efs_file_in_both_zones(cluster: VmCluster, tmp_path: Path) -> None:
    assert verify_vms(cluster, tmp_path, "efs") == dict.fromkeys(("probes", "efs", "cleanup"), "ok")


def test_deploy_shares_a_new_efs_volume_between_tasks_that_are_not_root(cluster, image, tmp_path):
    (tmp_path / "compose.yaml").write_text(UPLOADER.format(image=image))
    (tmp_path / "compose.quorate.yaml").write_text(
        "x-quorate: {cluster: quorate-lab, stack: shop, project: shop, rules: 2}"
    )
    with pytest.MonkeyPatch.context() as patch:
        for name, value in compose_environment(tmp_path / "docker").items():
            patch.setenv(name, value)
        environment = login_environment(cluster, tmp_path) | {"DOCKER_HOST": f"unix://{tmp_path}/none"}

    subprocess.run([sys.executable, "-m", "quorate", "deploy"], cwd=tmp_path, env=environment, check=True)

    def shell(task, script):
        return cluster.at_task(task, "exec", "sh", "-ec", f"cd /usr/share/doc/busybox; {script}")

    tasks = cluster.wait_running("shop_web", 2)
    for writer, reader in (tasks, reversed(tasks)):
        # The image's own file was copied to the volume.
        mounts = shell(writer, f"grep -qi busybox copyright; id -u >{writer['ID']}; cat /proc/mounts")
        assert re.search(r":/shop_uploads /usr/share/doc/busybox nfs4? \S*vers=4\.1", mounts), mounts
        assert shell(reader, f"cat {writer['ID']}") == "1000"
    docker(cluster.engine, "stack", "rm", "shop")


def test_a_task_keeps_its_efs_file_after_a_drain_moves_it_to_another_zone(
    cluster: VmCluster, image: str
) -> None:
    (worker,) = cluster.workers
    variables = {"FILES_IMAGE": image, "EFS_NAME": cluster.outputs["efs"]["dnsName"]}
    docker(cluster.engine, "node", "update", "--availability=pause", cluster.manager.name)
    deploy_stack(cluster.engine, "files", "shared-files/compose.yaml", **variables)
    cluster.wait_running("files_journal", 1)
    docker(cluster.engine, "node", "update", "--availability=active", cluster.manager.name)

    def starts() -> list[str]:
        return cluster.get(cluster.manager, PORT, "/starts.txt").split()

    assert wait(starts) == [worker.name]
    # The steward drains no node while the load balancer has no other healthy one.
    wait(lambda: cluster.target_states() == ["healthy", "healthy"])

    drained = cluster.operator("drain", worker.name)

    assert drained.returncode == 0, drained.stdout + drained.stderr
    assert wait(starts) == [worker.name, cluster.manager.name]
    assert worker.vm.view.zone_id != cluster.manager.vm.view.zone_id
