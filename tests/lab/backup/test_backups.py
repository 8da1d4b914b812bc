"""Backups and quorum recovery on real engines, with `access: none` and exactly the exported policies."""

import json
import os
import shutil
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from types import SimpleNamespace

import docker
import pytest

from quorate.agent.backup import take
from quorate.agent.backup.temporary_engine import temporary_engine
from quorate.contract.backups import BackupError
from quorate.swarm.backup.archive import SNAPSHOTS, WAL
from quorate.swarm.backup.store import BackupStore
from quorate_lab.hosts.engines import IMAGE_ENGINE, engine_root, requested_engine
from quorate_lab.lab import Lab

from .. import engine_api
from ..cluster.conftest import folder
from ..cluster.operator_user import operator_of
from ..engine_log import assert_restarted_before_promotions
from ..outages.conftest import OutageWitness
from ..outages.operations_page import PageRunner, commands
from ..waiting import eventually

pytestmark = [pytest.mark.part("data"), pytest.mark.timeout(1800)]
CONFIG = {
    "quorate:managers": "3",
    "quorate:managersSchedulable": "true",
    "quorate:workers": "[]",
    "quorate:access": "none",
    "quorate:backup": "true",
}
WORK = "/var/lib/quorate/backup"


@pytest.fixture(scope="module")
def cluster():
    with folder() as directory:
        lab = Lab(directory)
        lab.up(CONFIG)
        yield with_workload(lab)


def with_workload(lab):
    witness = OutageWitness(lab)
    witness.outputs = lab.deploy(CONFIG)
    witness.store = BackupStore(witness.aws("s3"), witness.outputs["backup"]["bucket"])
    client(witness).create_secret("password", b"hunter2")
    witness.docker(witness.manager(), "network", "create", "--driver", "overlay", "back")
    options = "--detach --name web --mode global --secret password --network back --endpoint-mode dnsrr"
    witness.docker(
        witness.manager(), "service", "create", *options.split(), witness.push_image(), "sleep", "100000"
    )
    eventually(lambda: witness.running("web").total() == 3)
    return witness


def leader(cluster):
    return cluster.lab.host(eventually(cluster.led))


def client(cluster):
    return docker.APIClient(leader(cluster).docker_host, version="auto")


def run(cluster, *arguments, policy="operatorPolicy", code=0):
    """Run a cluster command as a user with one policy. Return its JSON document, if any."""
    with operator_of(cluster, cluster.outputs[policy]) as user:
        result = user.cluster(*arguments, "--json")
    assert result.returncode == code, result.stdout + result.stderr
    return json.loads(result.stdout or "null")


def recover(cluster, *arguments, code=0):
    return run(cluster, "recover", *arguments, policy="recoveryPolicy", code=code)


def shell(cluster, host, script):
    result = cluster.lab.exec(host.name, ["sh", "-ec", script])
    assert result.returncode == 0, result.stderr
    return result.stdout


@pytest.fixture
def source(cluster, monkeypatch):
    """The leader, for taking backups in this process. The hosts' Docker Engine verifies them."""
    root = engine_root(requested_engine() or IMAGE_ENGINE)
    monkeypatch.setenv("PATH", f"{root}/usr/sbin:{root}/usr/bin", prepend=os.pathsep)
    host = leader(cluster)
    swarm = cluster.lab.names.hosts / host.instance_id / "disk/var/lib/docker/swarm"
    work = cluster.lab.directory / "work"
    yield take.BackupSource("shop", "us-east-1", host.instance_id, host.docker_host, swarm, work)
    shutil.rmtree(work, ignore_errors=True)


def test_backups_are_scheduled_requested_listed_and_shown_in_status(cluster):
    scheduled, tasks = eventually(cluster.store.ids), engine_api.ask(cluster.manager(), "/tasks")

    backup = run(cluster, "backup")["backup"]

    assert {backup["cluster_id"]} == cluster.cluster_ids()
    assert backup["services"] == ["web"]
    assert [backup["counts"][kind] for kind in ("secrets", "networks", "nodes")] == [1, 2, 3]
    listed = run(cluster, "backup", "--list")["backups"]
    assert [entry["id"] for entry in listed] == [*sorted(scheduled), backup["id"]]
    status = run(cluster, "status")["backup"]
    assert (status["last_id"], status["failure"], status["overdue"]) == (backup["id"], "", False)
    assert engine_api.ask(cluster.manager(), "/tasks") == tasks
    assert "work" not in shell(cluster, leader(cluster), f"ls {WORK}").split()


def test_a_failed_backup_is_reported_and_existing_backups_are_kept(cluster):
    stored, host = eventually(cluster.store.ids), leader(cluster)

    def fails_with(reason):
        run(cluster, "backup", code=1)
        status = run(cluster, "status")["backup"]
        assert (status["reason"], status["last_id"]) == (reason, stored[0])
        assert cluster.store.ids() == stored

    with cluster.fault(kind="error", action="s3:PutObject"):
        fails_with("upload")
    shell(cluster, host, f"mount -t tmpfs -o size=64k tmpfs {WORK}")
    try:
        fails_with("disk")
    finally:
        shell(cluster, host, f"umount {WORK}")
    assert run(cluster, "backup")["backup"]["id"] not in stored
    assert not run(cluster, "status")["backup"]["failure"]


def test_a_backup_completes_although_the_cli_and_the_backup_service_are_killed(cluster):
    stored, host = eventually(cluster.store.ids), leader(cluster)
    # The host has its own PID namespace. The parent of `unshare` is the backup unit.
    find = f"pgrep -f '^unshare .*{WORK}'"
    kill = f"until pid=$({find} -o); do sleep 0.05; done; kill -KILL $(ps -o ppid= -p $pid)"
    with ThreadPoolExecutor(1) as pool:
        killed = pool.submit(shell, cluster, host, kill)
        run(cluster, "backup", "--timeout", "1", code=1)
        killed.result()
    eventually(lambda: set(cluster.store.ids()) > set(stored))
    assert shell(cluster, host, "pgrep -cx -r R,S,D dockerd").strip() == "1"


def test_backup_verification_runs_no_task_and_sees_the_last_write_before_the_backup(
    cluster, source, monkeypatch
):
    @contextmanager
    def inspected(work):
        with temporary_engine(work) as engine:
            yield engine
            assert "last" in {config["Spec"]["Name"] for config in engine_api.ask(engine, "/configs")}
            eventually(
                lambda: any(
                    task["Status"]["State"] == "rejected" for task in engine_api.ask(engine, "/tasks")
                ),
                60,
            )
            assert engine_api.ask(engine, "/containers/json?all=1") == []

    monkeypatch.setattr(take, "temporary_engine", inspected)
    client(cluster).create_config("last", b"write")
    take.take_backup(source, SimpleNamespace(upload=lambda *_: None))


def test_an_incomplete_copy_of_the_raft_state_is_not_stored_as_a_backup(
    cluster, source, monkeypatch, tmp_path
):
    take.write_archive(source.swarm, tmp_path / "old")
    client(cluster).create_config("newer", b"than the copy")
    monkeypatch.setattr(take, "write_archive", lambda _, archive: shutil.copy(tmp_path / "old", archive))
    monkeypatch.setattr(take, "ATTEMPTS", 1)
    with pytest.raises(BackupError, match="configs/newer") as failure:
        take.take_backup(source, SimpleNamespace(upload=lambda *_: pytest.fail("uploaded")))
    assert failure.value.reason == "verification"


def test_fifty_backups_under_writes_contain_every_acknowledged_write(cluster, source, monkeypatch):
    api, acknowledged, restored = client(cluster), [], []
    stop, large, restore = threading.Event(), threading.Event(), take._restore
    monkeypatch.setattr(take, "_restore", lambda *given: restored.append(restore(*given)) or restored[-1])

    def newest(directory, pattern):
        return max((source.swarm / directory).glob(pattern), default=None)

    def write():
        while not stop.wait(0.1):
            acknowledged.append(api.create_config(f"write-{len(acknowledged)}", b"x")["ID"])
            if large.is_set() and newest(WAL, "*.wal") == first_segment:
                api.remove_config(api.create_config("large", os.urandom(490_000))["ID"])

    first_segment, snapshots = newest(WAL, "*.wal"), set()
    cluster.docker(source.docker, "swarm", "update", "--snapshot-interval", "25")
    with ThreadPoolExecutor(1) as pool:
        writer = pool.submit(write)
        try:
            for number in range(50):
                if number == 5:
                    large.set()
                expected = set(acknowledged)
                take.take_backup(source, SimpleNamespace(upload=lambda *_: None))
                assert expected <= restored[-1][1]["configs"].keys()
                snapshots.add(newest(SNAPSHOTS, "*.snap"))
        finally:
            stop.set()
            cluster.docker(source.docker, "swarm", "update", "--snapshot-interval", "10000")
        writer.result()
    assert len(snapshots) > 5
    assert newest(WAL, "*.wal") != first_segment


def test_the_swarm_ca_is_rotated_as_documented_and_new_managers_still_join(cluster, tmp_path):
    rotate, back_up = commands("Rotate the certificate authority")
    host, operator = leader(cluster), PageRunner(cluster.lab, tmp_path)
    old, stored = cluster.docker(host.docker_host, "swarm", "ca"), eventually(cluster.store.ids)

    operator.run(rotate, host.name)
    operator.run(back_up)

    assert len(cluster.store.ids()) > len(stored)
    replaced = next(other for other in cluster.lab.hosts() if other.name != host.name).instance_id
    cluster.aws("autoscaling").terminate_instance_in_auto_scaling_group(
        InstanceId=replaced, ShouldDecrementDesiredCapacity=False
    )
    eventually(lambda: replaced not in {other.instance_id for other in cluster.lab.hosts()})
    cluster.wait_recovered()
    (root,) = {node["Description"]["TLSInfo"]["TrustRoot"].strip() for node in cluster.nodes()}
    assert root != old


def test_a_degraded_cluster_is_backed_up_and_recovered_only_if_quorum_is_lost(cluster):
    lab, first, ids = cluster.lab, leader(cluster), cluster.cluster_ids()
    second, survivor = (host for host in lab.hosts() if host.name != first.name)
    assert recover(cluster, "--yes", code=1)["code"] == "leader-exists"
    lab.switches.zone_cut(second.zone)
    assert run(cluster, "backup")["backup"]["services"] == ["web"]
    client(cluster).create_config("after-the-backup", b"kept")
    lab.switches.zone_down(first.zone)
    eventually(lambda: cluster.leaderless(first.zone, second.zone))
    assert recover(cluster, "--yes", code=1)["code"] == "manager-unreachable"

    for lost in (first, second):
        lab.switches.host_kill(lost.instance_id)
        lab.switches.zone_up(lost.zone)
    cluster.aws("ec2").terminate_instances(InstanceIds=[first.instance_id, second.instance_id])
    # After a reboot, the survivor's join waits for a leader, so its backup unit does not start.
    lab.switches.host_kill(survivor.instance_id)
    lab.switches.host_start(survivor.instance_id)
    assert eventually(lambda: recover(cluster, "--check"), pause=10)["survivor"] == survivor.instance_id
    assert recover(cluster, code=1)["code"] == "not-confirmed"
    assert recover(cluster, "--yes", "--timeout", "1", code=1)["code"] == "timed-out"
    recover(cluster, "--yes", "--timeout", "6m")

    cluster.wait_recovered()
    assert cluster.cluster_ids() == ids
    assert client(cluster).inspect_config("after-the-backup")
    assert WAL in shell(cluster, survivor, f"tar -tf {WORK}/before-recover-*.tar.gz")
    eventually(lambda: cluster.running("web").total() == 3)
    assert run(cluster, "backup")["backup"]["services"] == ["web"]
    assert_restarted_before_promotions(lab, survivor.instance_id)
