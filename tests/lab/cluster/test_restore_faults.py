"""A failed or interrupted restore changes nothing irreversibly, and repeating the command completes it."""

import hashlib
import time
from contextlib import ExitStack
from itertools import pairwise

import pytest

from quorate.contract.restore import RESTORE_REQUEST_ITEM, Phase, RestoreRequest
from quorate.swarm.backup.archive import extract_archive, write_archive

from ..engine_api import ask
from ..waiting import eventually
from .operator_user import CLUSTER
from .restoring import running_site
from .swarm_authority import Authority

pytestmark = pytest.mark.part("data")
SWARM = "/var/lib/docker/swarm"


@pytest.fixture(scope="module")
def cluster():
    with running_site(managers=1, workers=1) as site:
        yield site


@pytest.fixture
def site(cluster):
    cluster.lab.wait_healthy(30)
    return cluster


def assert_restored(site, manifest):
    site.lab.wait_healthy()
    assert site.cluster_ids() == {manifest.cluster_id}
    assert len(site.nodes()) == 2
    assert manifest.id in site.store.ids()
    site.assert_database_is_intact(1)


def failure_without_the_command(site, backup):
    """Write a request directly, and return the manager's own reason for refusing it."""
    request = RestoreRequest(f"direct-{backup}", time.time(), backup=backup)
    item = {"id": RESTORE_REQUEST_ITEM, "request": request.id, "document": request.to_json()}
    site.recovery.aws("dynamodb").put_item(TableName=CLUSTER, Item={k: {"S": v} for k, v in item.items()})
    return eventually(lambda: (progress := site.progress()).request == request.id and progress.code)


def test_a_refused_restore_or_an_s3_error_leaves_the_tasks_running(site):
    manifest, containers = site.back_up(), site.containers()
    damaged = site.store_variant(manifest, sha256="0" * 64)
    site.aws("ec2").stop_instances(InstanceIds=[manifest.instance])
    assert manifest.instance in site.restore("latest", "--yes", code="managers-remain")["reason"]
    assert failure_without_the_command(site, manifest.id) == "managers-remain"
    for kind in ("error", "empty"):
        with site.fault(kind=kind, action="ec2:DescribeInstances"):
            assert site.recovery.cluster("restore", "latest", "--yes").returncode == 3
    site.recovery.aws("ec2").terminate_instances(InstanceIds=[manifest.instance])
    eventually(lambda: site.restore("latest", "--check"))
    (manager,) = site.hosts("manager")

    site.restore(damaged, "--check", code="damaged-archive")
    assert failure_without_the_command(site, damaged) == "damaged-archive"
    site.restore(site.store_variant(manifest, engine_version="99.0.0"), "--yes", code="older-engine")
    site.lab.exec(
        manager.instance_id, ["mount", "-t", "tmpfs", "-o", "size=8k", "full", SWARM]
    ).check_returncode()
    site.restore("latest", "--yes", code="disk-error")
    site.lab.exec(manager.instance_id, ["umount", SWARM]).check_returncode()
    with site.fault(kind="error", action="s3:*", principal=f"*/{manager.instance_id}"), site.restoring():
        eventually(lambda: "s3 GetObject" in site.progress().message)
        site.restore(damaged, "--yes", code="in-progress")
        assert site.containers() == containers
        assert ask(manager.docker_host, "/info")["Swarm"]["LocalNodeState"] == "inactive"

    site.restore("latest", "--yes")

    assert_restored(site, manifest)


def cut_power(site, instance):
    site.lab.switches.host_kill(instance)
    site.lab.switches.host_start(instance)


def terminate(site, _instance):
    site.lose_managers()


@pytest.mark.parametrize("kill", [cut_power, terminate])
def test_a_restore_completes_after_the_cli_or_manager_is_killed_in_any_phase(site, kill):
    objects, manifest, attempts = site.objects(), site.back_up(), set()
    site.lose_managers()
    phases = [phase for phase in Phase if phase is not Phase.FAILED]

    def stalled(phase):
        progress = site.progress()
        assert progress.phase is phase and progress.attempt not in attempts, progress
        assert progress.message or (phase is Phase.SCHEDULING and site.containers()), progress
        return progress

    with ExitStack() as stack:
        # The manager stalls at the end of a phase while it cannot report the next one.
        barriers = {phase: stack.enter_context(ExitStack()) for phase in phases[1:]}
        for phase, barrier in barriers.items():
            write = {"action": "dynamodb:PutItem", "containing": rf"\"phase\": \"{phase}"}
            barrier.enter_context(site.fault(kind="error", **write))
        for phase, following in pairwise(phases):
            with site.restoring():
                progress = eventually(lambda phase=phase: stalled(phase))
            held = phase in {Phase.STOPPING, Phase.STARTING, Phase.REJOINING}
            assert len(site.containers()) == (0 if held else 1), phase
            attempts.add(progress.attempt)
            kill(site, progress.owner)
            barriers[following].close()

    site.restore("latest", "--yes")

    assert site.progress().attempt not in attempts
    assert_restored(site, manifest)
    assert site.objects() == objects


def test_a_restore_waits_for_a_dead_worker_until_told_to_skip_it_and_it_can_rejoin(site):
    manifest, (worker,) = site.back_up(), site.hosts("worker")
    node = site.tasks("db", 1)[1]["NodeID"]
    (manager,) = site.lose_managers()
    site.lab.switches.host_kill(worker.instance_id)

    with site.restoring():
        eventually(lambda: site.progress().waiting_for == (worker.instance_id,))
    assert worker.instance_id in site.restore("latest", "--timeout=5s", code="timed-out")["reason"]
    assert ask(manager.docker_host, "/info")["Swarm"]["LocalNodeState"] == "inactive"
    assert site.recovery.cluster("restore", "latest", "--give-up=i-typo").returncode == 2

    assert site.restore("latest", "--give-up", worker.instance_id)["held"] == ["db"]

    site.lab.switches.host_start(worker.instance_id)
    site.docker(site.manager(), "service", "scale", "--detach", "db=1")
    assert_restored(site, manifest)
    assert site.tasks("db", 1)[1]["NodeID"] == node


@pytest.mark.every_engine
def test_a_restore_replaces_expired_certificates_and_keeps_worker_labels(site, tmp_path):
    authority, (worker,), archive = Authority(tmp_path), site.hosts("worker"), tmp_path / "archive"
    files = (f"--ca-cert={tmp_path}/ca.crt", f"--ca-key={tmp_path}/ca.key")
    site.docker(site.manager(), "swarm", "ca", "--rotate", "--quiet", *files, timeout=240)
    node = site.tasks("db", 1)[1]["NodeID"]
    site.docker(site.manager(), "node", "update", "--label-add=disk=fast", node)
    manifest = site.back_up()
    site.store.download(manifest, archive)
    extract_archive(archive, tmp_path / "swarm")
    authority.expire(tmp_path / "swarm")
    write_archive(tmp_path / "swarm", archive)
    content = archive.read_bytes()
    expired = site.store_variant(
        manifest, content, size=len(content), sha256=hashlib.sha256(content).hexdigest()
    )
    site.lose_managers()
    authority.expire(site.lab.names.hosts / worker.instance_id / f"disk{SWARM}")

    site.restore(expired, "--yes")

    assert_restored(site, manifest)
    rejoined = ask(site.manager(), f"/nodes/{site.tasks('db', 1)[1]['NodeID']}")
    assert rejoined["ID"] != node
    assert rejoined["Spec"]["Labels"]["disk"] == "fast"
