"""Renewals, node updates and leader changes run no finished task again, and evict no running one."""

import time

import pytest

from quorate.deploy.follow import convergence
from quorate.swarm.state.job_reservations import holds_reservations
from quorate.swarm.state.services import read_task

from ..waiting import eventually
from .aging_lab import STACK, aging_lab, recording, sleeping
from .ecr_services import Ecr

pytestmark = [pytest.mark.part("stacks"), pytest.mark.every_engine]


@pytest.fixture(scope="module")
def started():
    with aging_lab(managers=1, workers=1) as cluster:
        yield cluster


@pytest.fixture
def cluster(started, monkeypatch):
    monkeypatch.setattr(convergence, "STABLE_SECONDS", 0.5)
    yield started
    for kind in ("service", "config"):
        if names := started.docker(started.manager(), kind, "ls", "-q").split():
            started.docker(started.manager(), kind, "rm", *names)
    # On Engine 20.10, a removed job's tasks keep their reservations until the steward removes them.
    eventually(
        lambda: not any(holds_reservations(read_task(task)) for task in started.ask("/tasks")), pause=1
    )


def test_ecr_login_renewals_and_a_leader_change_rerun_no_finished_or_periodic_task(cluster):
    ecr = Ecr(cluster, token_seconds=10)
    names = ("seed", "report", "nightly", "batch", "site")
    # Each has its own image, so that no service can use another one's pull.
    seed, report, nightly, batch, web = map(ecr.image, names)
    once = {"condition": "on-failure", "delay": "1s"}
    services = {
        "seed": recording(seed, "seed", restart_policy=once),
        "report": recording(report, "report", restart_policy={"condition": "any", "delay": "1h"}),
        "nightly": recording(nightly, "nightly", replicas=0, restart_policy={"condition": "none"}),
        "web": sleeping(web),
    }
    cluster.deploy(services)
    expected = {"seed": 1, "report": 1}

    def runs():
        return {name: count for name, count in cluster.runs().items() if name in names}

    def start_nightly(*options):
        expected["nightly"] = expected.get("nightly", 0) + 1
        start = ("service", "update", "--detach", "--no-resolve-image", "--force", "--replicas", "1")
        ecr.docker(*start, *options, f"{STACK}_nightly")
        eventually(lambda: runs()["nightly"] >= expected["nightly"], retry_on=(KeyError,))

    def outlive_tokens():
        renewed = {name: cluster.version(name) for name in ("web", "report")}
        ecr.wait_until_present_tokens_end()
        eventually(lambda: all(cluster.version(name) > version for name, version in renewed.items()))

    start_nightly()
    # This task is still running when its renewal is due, and finishes afterwards.
    script = "sleep 12; echo batch >> /node/runs"
    mount = ("--mount", "type=bind,src=/tmp,dst=/node", "--label", "quorate.volumes.disposable=true")
    options = ("--detach", "--no-resolve-image", "--name", "batch", "--restart-condition", "none", *mount)
    ecr.docker("service", "create", *options, batch, "sh", "-c", script)
    expected["batch"] = 1
    eventually(lambda: "batch" in runs())
    outlive_tokens()
    assert runs() == expected
    eventually(lambda: f"service {STACK}_seed: it has finished" in cluster.status(), seconds=60, pause=5)

    # Its token has expired, and the node does not have this image.
    start_nightly("--image", ecr.image("nightly-2"))
    cluster.replace_leader()
    outlive_tokens()
    # Swarm looks at the finished slots again, now that the worker has reported their tasks to a new leader.
    for name in ("seed", "nightly"):
        ecr.docker("service", "update", "--detach", "--label-add", "touched=true", f"{STACK}_{name}")
    outlive_tokens()

    assert runs() == expected


def test_a_migration_with_earlier_runs_is_not_repeated_when_its_node_reconnects(cluster):
    image = cluster.lab.image()
    web = sleeping(image) | {"depends_on": {"schema": {"condition": "service_completed_successfully"}}}
    releases = [f"schema-{number}" for number in range(4)]
    for release in releases:
        cluster.deploy({"schema": recording(image, release), "web": web})
    time.sleep(45)  # The steward polls every 30 seconds.
    (worker,) = [host for host in cluster.lab.hosts() if host.role == "worker"]

    def reports():
        tasks = cluster.ask("/tasks", service=[f"{STACK}_schema"])
        return {task["ID"]: task["UpdatedAt"] for task in tasks}

    tasks = reports().keys()
    for attempt in range(3):  # The order of the reports is random.
        before = reports()
        cluster.lab.exec(worker.name, ["ss", "-K", "dport", "=", "2377"]).check_returncode()
        eventually(lambda before=before: not before.items() & reports().items())
        # Like an election, this makes Swarm compare the slot with its service.
        update = ("service", "update", "--detach", "--no-resolve-image", f"--label-add=attempt={attempt}")
        cluster.docker(cluster.manager(), *update, f"{STACK}_schema")
        time.sleep(3)

    assert [cluster.runs()[release] for release in releases] == [1] * len(releases)
    assert reports().keys() <= tasks


def test_repeatedly_deployed_jobs_with_reservations_evict_no_running_task(cluster):
    image, quarter = cluster.lab.image(), cluster.reserving(0.25)

    def stack(release):
        return {
            "app": sleeping(image, replicas=2, resources=quarter),
            "migrate": recording(image, f"migrate-{release}", mode="replicated-job", resources=quarter),
            "prepare": recording(image, f"prepare-{release}", mode="global-job", resources=quarter),
        }

    def runs():
        return {name: count for name, count in cluster.runs().items() if name.startswith("migrate")}

    # Another tool deploys the first release, with its reservations.
    cluster.docker(cluster.manager(), "stack", "deploy", "-c", cluster.write(stack(0)), STACK)
    eventually(lambda: runs() and len(cluster.running_tasks("app")) == 2)
    eventually(lambda: f"job {STACK}_migrate keeps its reservations" in cluster.status(), pause=5)

    notes = " ".join(finding.message for finding in cluster.deploy(stack(1)).preview.findings)
    assert f"{STACK}_migrate is deployed without its reservations" in notes
    assert f"{STACK}_migrate is recreated" in notes
    # The first revision was recorded from the other tool's specs.
    assert any(
        "without its reservations" in finding.message for finding in cluster.deploy(1).preview.findings
    )
    for release in range(2, 13):
        cluster.deploy(stack(release))
    cluster.docker(cluster.manager(), "service", "scale", "--detach", f"{STACK}_app=4")
    eventually(lambda: len(cluster.running_tasks("app")) == 4)
    running = cluster.running_tasks("app")

    cluster.replace_leader()

    assert not cluster.evicted() and cluster.running_tasks("app") == running
    assert runs() == {f"migrate-{release}": 1 for release in range(1, 13)} | {"migrate-0": 2}
    assert "keeps its reservations" not in cluster.status()


def test_the_finished_tasks_of_a_removed_job_release_their_reservations(cluster):
    """Engine 20.10 itself keeps them until the next election."""
    create = ("service", "create", "--detach", "--mode", "replicated-job", "--reserve-cpu", "0.1")
    removed, kept = (
        cluster.docker(cluster.manager(), *create, cluster.lab.image(), "true").strip() for _ in range(2)
    )

    def finished():
        tasks = cluster.ask("/tasks")
        return {task["ServiceID"] for task in tasks if task["Status"]["State"] == "complete"} & {
            removed,
            kept,
        }

    eventually(lambda: finished() == {removed, kept})

    cluster.docker(cluster.manager(), "service", "rm", removed)

    eventually(lambda: finished() == {kept}, seconds=90, pause=1)


def test_swarm_keeps_the_reservations_of_finished_jobs_but_not_of_finished_services(cluster):
    """If this fails on a new engine, update `quorate.swarm.state.job_reservations`."""
    image, whole = cluster.lab.image(), cluster.reserving(1)["reservations"]["cpus"]
    (worker,) = [node["ID"] for node in cluster.nodes() if node["Spec"]["Role"] == "worker"]

    def run(name, *options, state="complete"):
        create = ("service", "create", "--detach", "--name", name, "--reserve-cpu", whole, *options)
        program = ("true",) if state == "complete" else ("sleep", "1d")
        cluster.docker(cluster.manager(), *create, "--stop-signal", "KILL", image, *program)
        eventually(
            lambda: [t for t in cluster.ask("/tasks", service=[name]) if t["Status"]["State"] == state]
        )

    def update_worker(value):
        cluster.docker(cluster.manager(), "node", "update", "--label-add", f"test={value}", worker)

    run("once", "--restart-condition", "none")
    run("seed", "--restart-condition", "on-failure")
    run("everywhere", "--restart-condition", "none", "--mode", "global")
    update_worker("services")
    run("job", "--mode", "replicated-job")
    update_worker("job")
    run("app", state="running")
    assert not cluster.evicted()

    update_worker("app")

    eventually(cluster.evicted)
