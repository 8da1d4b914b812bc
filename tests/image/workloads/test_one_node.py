"""Tests that need only one VM: scaling with cgroup v2, a virtual IP, service roles and the host's units."""

from __future__ import annotations

import json
import secrets
import shlex
from collections.abc import Iterator
from pathlib import Path

import pytest

from quorate.contract.sysctls import ALLOWED_SYSCTLS, CONNTRACK_MAX, format_sysctls
from quorate_lab.clients import OperatorClients
from quorate_lab.hosts.fabric import AWS_ADDRESS
from quorate_lab.vms.fleet import AWS_PORT

from ...lab import engine_api
from ...lab.cluster.role_cluster import REQUEST, ROLES, create_buckets, links_rootfs, role_options
from ...lab.docker_cli import docker, run_docker
from ...lab.example_stacks import deploy_stack
from ...lab.waiting import eventually
from ..vms.conftest import PATIENCE
from .vm_cluster import VmCluster, vm_cluster, wait

PUBLISHED = """
version: "3.8"
services:
  wordpress:
    ports: [{target: 8080, published: 80, mode: host}]
    deploy: {replicas: 1}
  dbcluster:
    healthcheck: {interval: 20s, timeout: 5m}
"""
WRITE_POOL_SYSCTLS = """
from dataclasses import replace
from quorate.agent.configure_engine import sysctl_file
from quorate.agent.environment import read_environment
from quorate.agent.metadata import Metadata
from quorate.contract.user_data import read_user_data
user_data = replace(read_user_data(Metadata(timeout=60).get("user-data")), sysctls={!r})
read_environment().sysctl_file.write_text(sysctl_file(user_data, 0))
"""
OPEN_CONNECTIONS = """
import socket
server = socket.create_server(("127.0.0.1", 0))
for _ in range(3000):
    with socket.create_connection(server.getsockname()):
        server.accept()[0].close()
"""
READ_BUCKETS = f"""
import botocore.exceptions, botocore.session
s3 = botocore.session.Session().create_client("s3", "us-east-1", endpoint_url="http://{AWS_ADDRESS}:{AWS_PORT}")
for name in ("uploads", "reports"):
    try:
        print(s3.get_object(Bucket=name + "-bucket", Key="file")["Body"].read().decode())
    except botocore.exceptions.ClientError as error:
        print(error.response["Error"]["Code"])
"""
ROLE_UNITS = "quorate-role-endpoint quorate-role-issuer"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[VmCluster]:
    listener = {"name": "http", "port": 80, "health": {"port": 80}}
    with vm_cluster(
        tmp_path_factory.mktemp("vms"), workers=0, ingress=[listener], serviceRoles=ROLES
    ) as cluster:
        yield cluster


def test_a_service_scales_out_and_in_with_its_cpu_load(cluster: VmCluster) -> None:
    assert engine_api.ask(cluster.engine, "/info")["CgroupVersion"] == "2"
    shell = cluster.manager.vm.qemu.console
    shell.run("mkdir /run/load")
    labels = (f"--label=quorate.scale.{label}" for label in ("cpu=60%", "max=2", "down-window=30s"))
    work = "while :; do while [ -e /load/on ]; do :; done; sleep 10; done"
    docker(
        cluster.engine,
        *("service", "create", "--detach", "--no-resolve-image", "--name=busy", "--limit-cpu=0.1", *labels),
        *("--mount=type=bind,source=/run/load,target=/load", "--stop-signal=KILL"),
        *(cluster.load_image("web"), "sh", "-c", work),
    )
    try:
        cluster.wait_running("busy", 1)
        shell.run("touch /run/load/on")
        cluster.wait_running("busy", 2)
        shell.run("rm /run/load/on")
        cluster.wait_running("busy", 1)
        status = wait(lambda: "2 -> 1" in (out := cluster.operator("status", "--scaling").stdout) and out)
    finally:
        docker(cluster.engine, "service", "rm", "busy")
    assert "service busy: 1 -> 2 replicas: cpu is " in status


def test_wordpress_reaches_its_database_by_a_virtual_ip(cluster: VmCluster, tmp_path: Path) -> None:
    image = cluster.load_image("all")
    for name in ("password", "keys"):
        (tmp_path / name).write_text(secrets.token_hex())
        docker(cluster.engine, "secret", "create", f"wordpress-{name}", str(tmp_path / name))
    docker(cluster.engine, "network", "create", "--driver=overlay", "edge")
    (tmp_path / "published.yaml").write_text(PUBLISHED)
    files = ("wordpress/compose.yaml", str(tmp_path / "published.yaml"))
    deploy_stack(cluster.engine, "wordpress", *files, WORDPRESS_IMAGE=image)
    (front,) = cluster.wait_running("wordpress_wordpress", 1)
    (member,) = cluster.wait_running("wordpress_dbcluster", 1)

    cluster.at_task(member, "exec", "touch", "/tmp/first")

    wait(lambda: "front: serving" in cluster.at_task(front, "logs"))
    # Without a database, WordPress returns 500 instead of this form.
    assert "weblog_title" in wait(lambda: cluster.get(cluster.manager, 80, "/wp-admin/install.php"))
    (virtual,) = engine_api.ask(cluster.engine, "/services/wordpress_dbcluster")["Endpoint"]["VirtualIPs"]
    resolved = cluster.at_task(front, "exec", "getent", "hosts", "dbcluster").split()[0]
    assert resolved == virtual["Addr"].partition("/")[0]


@pytest.fixture
def role_journals(cluster):
    """Print what a failure needs, which pytest shows only then."""
    yield
    for command in (
        "journalctl --no-pager -n 200 -u 'quorate-role-*' -u quorate-configure-engine",
        f"systemctl status --no-pager -n 0 {ROLE_UNITS}",
        "cat /etc/docker/daemon.json /etc/docker/quorate-roles",
        "journalctl --no-pager -n 30 -u docker",
    ):
        print(cluster.manager.vm.qemu.console.attempt(command)[1])


def test_tasks_use_their_role_at_once_and_after_its_systemd_units_restart(cluster, role_journals, tmp_path):
    shell, links = cluster.manager.vm.qemu.console, "127.0.0.1:1/links:1"
    create_buckets(OperatorClients(cluster.fleet.cloud.endpoint).client("s3"))
    (tmp_path / "links.tar").write_bytes(links_rootfs())
    docker(cluster.engine, "import", str(tmp_path / "links.tar"), links, timeout=PATIENCE)
    docker(cluster.engine, "network", "create", "--driver=overlay", "--internal", "closed")
    create = ("service", "create", "--detach", "--no-resolve-image", "--user=1000", "--stop-signal=KILL")
    create += (*role_options("uploads"), "--env=AWS_EC2_METADATA_DISABLED=true")
    mounts = [f"--mount=type=bind,source={path},target={path},readonly" for path in ("/usr", "/opt/quorate")]
    first_request = f"{REQUEST} | grep -c SecretAccessKey; sleep 100000"

    def served(task):
        return "SecretAccessKey" in cluster.at_task(task, "exec", "sh", "-c", f"{REQUEST} || true")

    def read_buckets(task):
        return cluster.at_task(task, "exec", "/opt/quorate/bin/python", "-c", READ_BUCKETS).split()

    try:
        docker(cluster.engine, *create, "--name=sdk", *mounts, links, "/usr/bin/sleep", "100000")
        (sdk,) = cluster.wait_running("sdk", 1)
        assert read_buckets(sdk) == ["uploads", "AccessDenied"]

        image = cluster.load_image("web")
        docker(cluster.engine, *create, "--name=eager", "--network=closed", image, "sh", "-c", first_request)
        (eager,) = cluster.wait_running("eager", 1)
        assert wait(lambda: cluster.at_task(eager, "logs")) == "1"

        # Without the stored credentials, both units have to work again.
        shell.run(f"systemctl stop {ROLE_UNITS} && rm /run/quorate/roles/credentials/*")
        assert not served(eager)
        shell.run(f"systemctl start {ROLE_UNITS}")
        eventually(lambda: served(eager), 300, pause=4.0)
        assert eventually(lambda: read_buckets(sdk), 300) == ["uploads", "AccessDenied"]
    finally:
        run_docker(cluster.engine, "service", "rm", "sdk", "eager")
    processes = "/sys/fs/cgroup/system.slice/quorate-role-endpoint.service/cgroup.procs"
    owners = shell.run(f"for pid in $(cat {processes}); do grep ^Uid: /proc/$pid/status | cut -f 2; done")
    assert sorted(owners.split()) == ["0", "65534"]
    assert shell.run("stat -f -c %T /run/quorate/roles/credentials").strip() == "tmpfs"


def sysctl(shell, name):
    return int(shell.run(f"cat /proc/sys/{name.replace('.', '/')}"))


def run_python(shell, program):
    return shell.run(f"/opt/quorate/bin/python -c {shlex.quote(program)}", PATIENCE)


def test_a_booting_vm_sets_kernel_parameters_and_accepts_every_allowed_sysctl(cluster):
    shell = cluster.manager.vm.qemu.console
    memory_kib = int(shell.run("grep MemTotal /proc/meminfo").split()[1])
    assert sysctl(shell, "vm.max_map_count") == 1048576
    assert sysctl(shell, CONNTRACK_MAX) == pytest.approx(memory_kib / 8, rel=0.02)
    assert sysctl(shell, "net.netfilter.nf_conntrack_buckets") == pytest.approx(memory_kib / 8, rel=0.02)

    # A manager has no pool, so the test writes the file that a worker's first boot would.
    shell.run("cp /var/lib/quorate/sysctl.conf /run/sysctl.conf")
    before = {name: sysctl(shell, name) for name in ALLOWED_SYSCTLS}
    wanted = {name: max(ALLOWED_SYSCTLS[name][0], value + 1) for name, value in before.items()}
    run_python(shell, WRITE_POOL_SYSCTLS.format(format_sysctls(wanted)))
    shell.run("systemctl restart quorate-sysctl; cp /run/sysctl.conf /var/lib/quorate/sysctl.conf")

    assert {name: sysctl(shell, name) for name in wanted} == wanted, shell.run("journalctl -u quorate-sysctl")


def test_the_sampler_measures_host_memory_from_inside_its_systemd_sandbox(cluster):
    shell, url = cluster.manager.vm.qemu.console, f"http://{cluster.manager.address}:9377/memory"
    fetch = f"import urllib.request; print(urllib.request.urlopen({url!r}).read().decode())"

    assert 0 < int(wait(lambda: shell.attempt(f"python3 -c {shlex.quote(fetch)} 2>/dev/null")[1])) < 100


def test_a_vm_removes_unused_images_and_reports_a_full_disk_and_conntrack_table(cluster):
    shell = cluster.manager.vm.qemu.console
    wait(lambda: shell.attempt("test -s /var/lib/quorate/disk-guard/last-use.json")[0] == 0)  # by the timer
    shell.run("systemctl stop quorate-disk-guard.timer quorate-disk-guard.service")
    for name in ("used", "unused"):
        shell.run(f"echo {name} >/run/layer && tar -cC /run layer | docker import - {name}:1")
    shell.run("docker create --volume kept:/data used:1 /layer")
    list_images = "docker images --format '{{.Repository}}'"

    shell.run("systemctl start quorate-disk-guard", PATIENCE)
    assert "unused" in shell.run(list_images).split()

    used, free = map(int, shell.run("df --output=used,avail -B1 /var/lib/docker | tail -n 1").split())
    size = sysctl(shell, CONNTRACK_MAX)
    shell.run("echo 7200 >/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_time_wait")
    run_python(shell, OPEN_CONNECTIONS)
    entries = sysctl(shell, "net.netfilter.nf_conntrack_count")
    try:
        shell.run(f"fallocate -l {free - (used + free) // 20} /var/filling")
        shell.run(f"echo {entries * 100 // 88} >/proc/sys/net/netfilter/nf_conntrack_max")
        shell.run("systemctl start quorate-disk-guard", PATIENCE)
    finally:
        shell.run(f"rm -f /var/filling; echo {size} >/proc/sys/net/netfilter/nf_conntrack_max")

    journal = shell.run("journalctl -u quorate-disk-guard --no-pager -o cat")
    assert "removed unused image unused:1" in journal
    assert {"used", "unused"} & set(shell.run(list_images).split()) == {"used"}
    assert "kept" in shell.run("docker volume ls -q").split()
    complaints = json.loads(cluster.operator("status", "--json").stdout)["complaints"]
    assert cluster.manager.vm.view.id in complaints, journal
    failure = complaints[cluster.manager.vm.view.id]["failure"]
    assert "no image can be removed" in failure and "its conntrack table is" in failure
