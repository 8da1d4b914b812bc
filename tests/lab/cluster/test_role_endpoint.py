"""The credentials endpoint and the runc wrapper on one real engine."""

import json
import signal
from collections import Counter
from contextlib import contextmanager
from pathlib import Path

import pytest

from quorate.contract.service_roles import ENGINE_LABEL

from .. import engine_api
from ..docker_cli import docker, run_docker
from ..waiting import eventually
from .role_cluster import REQUEST, role_cluster, role_options, send_signal, stack_config, unit_processes

pytestmark = pytest.mark.part("operations")

ONE_NODE = {"managers": 1, "survive": "none", "managersSchedulable": True, "workers": []}


@pytest.fixture(scope="module")
def cluster():
    with role_cluster(**ONE_NODE) as cluster:
        cluster.image = cluster.witness.push_image()
        docker(cluster.engine, "network", "create", "--driver=overlay", "open")
        docker(cluster.engine, "network", "create", "--driver=overlay", "--internal", "closed")
        yield cluster


@contextmanager
def service(cluster, name, *options, script="sleep 9999"):
    common = (
        "--detach",
        "--no-resolve-image",
        "--endpoint-mode=dnsrr",
        "--stop-signal=KILL",
        f"--name={name}",
    )
    docker(cluster.engine, "service", "create", *common, *options, cluster.image, "sh", "-c", script)
    try:
        yield name
    finally:
        docker(cluster.engine, "service", "rm", name)


def request(task):
    """Return the status and the document that a task receives, or None if nothing listens."""
    head, _, body = task.run("sh", "-c", f"{REQUEST} || true").partition("\n\n")
    return (int(head.split()[1]), json.loads(body)) if head else None


@pytest.mark.every_engine
def test_100_of_100_new_tasks_get_credentials_at_their_first_request(cluster):
    for network in ("open", "closed"):
        job = ("--mode=replicated-job", "--replicas=50", "--max-concurrent=5", "--restart-condition=none")
        options = (*job, f"--network={network}", "--user=nobody", *role_options("uploads"))
        with service(cluster, network, *options, script=f"{REQUEST} | grep -q SecretAccessKey") as name:

            def finished(name=name):
                tasks = engine_api.ask(cluster.engine, "/tasks", service=[name])
                states = Counter(task["Status"]["State"] for task in tasks)
                return states if states.keys() & {"failed", "rejected"} or states["complete"] == 50 else None

            assert eventually(finished, pause=2.0) == {"complete": 50}


@pytest.mark.every_engine
def test_a_task_starts_while_the_endpoint_hangs_and_is_served_after_its_restart(cluster):
    (host,) = cluster.lab.hosts()
    frozen = unit_processes(host, "roles.endpoint")
    send_signal(frozen, signal.SIGSTOP)
    try:
        with service(cluster, "late", *role_options("uploads")):
            task = cluster.task("late")
            assert request(task) is None

            cluster.restart(host, "roles.endpoint")

            eventually(lambda: (request(task) or [None])[0] == 200)
    finally:
        send_signal(frozen & unit_processes(host, "roles.endpoint"), signal.SIGCONT)


def test_a_restarted_endpoint_serves_the_same_credentials_without_any_issuer(cluster):
    (host,) = cluster.lab.hosts()
    with service(cluster, "steady", *role_options("uploads")):
        task = cluster.task("steady")
        before, issuer = request(task), unit_processes(host, "roles.issuer")
        send_signal(issuer, signal.SIGSTOP)
        try:
            cluster.restart(host, "roles.endpoint")

            assert eventually(lambda: request(task)) == before and before[0] == 200
        finally:
            send_signal(issuer, signal.SIGCONT)


def test_a_task_on_the_host_network_or_without_a_role_has_no_listener(cluster):
    with service(cluster, "shared", "--network=host", *role_options("uploads")), service(cluster, "plain"):
        assert [request(cluster.task(name)) for name in ("shared", "plain")] == [None, None]


def test_a_task_with_a_role_that_the_stack_lacks_starts_and_is_told_why(cluster):
    with service(cluster, "unlisted", *role_options("unlisted")):
        status, document = request(cluster.task("unlisted"))

    assert status == 403 and "unknown role 'unlisted'" in document["message"]


def test_the_process_that_reads_requests_of_tasks_has_no_privileges_or_network(cluster):
    (host,) = cluster.lab.hosts()
    statuses = {
        pid: Path(f"/proc/{pid}/status").read_text() for pid in unit_processes(host, "roles.endpoint")
    }

    (responder,) = [pid for pid, status in statuses.items() if "Uid:\t65534\t65534\t65534" in status]

    assert f"CapPrm:\t{0:016}" in statuses[responder]
    assert "eth0" not in Path(f"/proc/{responder}/net/dev").read_text()


def test_the_listener_and_credentials_of_a_task_are_removed_when_it_exits(cluster):
    (host,) = cluster.lab.hosts()
    stored = cluster.lab.names.hosts / host.instance_id / "run/quorate/roles/credentials"

    def descriptors():
        return sum(
            len(list(Path(f"/proc/{pid}/fd").iterdir())) for pid in unit_processes(host, "roles.endpoint")
        )

    eventually(lambda: not list(stored.iterdir()))
    before = descriptors()
    with service(cluster, "brief", *role_options("uploads")):
        container = cluster.task("brief").container
        assert [file.name for file in stored.iterdir()] == [container]

    eventually(lambda: not list(stored.iterdir()) and descriptors() <= before)


def test_a_stack_without_service_roles_has_no_wrapper_process_or_port(empty):
    empty.up(stack_config(**ONE_NODE))
    (host,) = empty.hosts()

    info = json.loads(run_docker(host.docker_host, "info", "--format={{json .}}").stdout)

    assert info["DefaultRuntime"] == "runc"
    assert ENGINE_LABEL not in [label.partition("=")[0] for label in info["Labels"]]
    assert "quorate-roles" not in empty.exec(host.name, ["ls", "/etc/docker"]).stdout
    assert unit_processes(host, "steward") and not unit_processes(host, "roles")
    ports = empty.exec(host.name, ["ss", "-ltn"]).stdout
    assert ":2377" in ports and ":9378" not in ports
