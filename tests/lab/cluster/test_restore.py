"""Restores of entire clusters, with only the exported policies and without access to the nodes."""

import pytest

from ..engine_api import ask
from ..engine_log import assert_restarted_before_promotions
from ..waiting import PATIENCE, eventually
from .operator_user import CLUSTER
from .restoring import running_site

pytestmark = pytest.mark.part("data")


@pytest.fixture
def site():
    with running_site(managers=3, workers=2) as site:
        yield site


@pytest.fixture
def small():
    with running_site(managers=1, workers=1) as site:
        yield site


def worker_specs(site):
    return {node["ID"]: node["Spec"] for node in site.nodes() if node["Spec"]["Role"] == "worker"}


def volumes(site):
    return {
        volume["Name"] for engine in site.engines("worker") for volume in ask(engine, "/volumes")["Volumes"]
    }


@pytest.mark.every_engine
def test_a_cluster_is_restored_from_backup_twice_after_losing_all_managers(site):
    site.create_service("web", "--replicas=2")
    site.tasks("web", 2)
    site.docker(site.manager(), "node", "update", "--label-add=disk=fast", min(worker_specs(site)))
    objects, workers, stored = site.objects(), worker_specs(site), volumes(site)
    token = ask(site.manager(), "/swarm")["JoinTokens"]["Worker"]
    manifest = site.back_up()
    zone = site.lab.host(manifest.instance).zone
    site.restore("latest", "--yes", code="managers-remain")

    waiting = site.lose_managers()

    denied = site.operator.cluster("restore", "latest", "--yes")
    assert denied.returncode and "recoveryPolicy" in denied.stderr
    preview = site.restore("latest", "--check")
    assert (preview["backup"], sorted(preview["restarts"])) == (manifest.id, ["db", "web"])
    assert set(preview["workers"]) == {host.instance_id for host in site.hosts("worker")}
    site.restore("latest", code="not-confirmed")
    assert site.item("request#restore") is None

    # Two operators compete, and so do the two managers outside the backup's zone.
    same_zone = next(host.instance_id for host in waiting if host.zone == zone)
    no_claim = {"action": "dynamodb:PutItem", "principal": f"*/{same_zone}", "containing": "answer#restore"}
    with site.fault(kind="error", **no_claim), site.restoring() as other:
        site.restore("latest", "--yes")
        assert other.wait(PATIENCE) == 0

    logs = [(site.lab.names.hosts / host.instance_id / "log/join.log").read_text() for host in waiting]
    assert "".join(logs).count("restoring backup") == 1
    assert site.lab.host(site.progress().owner).zone != zone
    site.lab.wait_healthy()
    assert site.cluster_ids() == {manifest.cluster_id}
    assert (site.objects(), worker_specs(site), len(site.nodes())) == (objects, workers, 5)
    assert ask(site.manager(), "/swarm")["JoinTokens"]["Worker"] != token
    assert volumes(site) >= stored, "anonymous volumes are kept too"
    assert list(site.running("web").values()) == [1, 1]
    site.assert_database_is_intact(2)

    # After the next backup, a singleton moves to a worker that the backup does not know.
    site.create_service(
        "queue", "--mount=src=queue,dst=/data", "--constraint=node.labels.quorate.pool==general"
    )
    site.tasks("queue", 1)
    objects = site.objects()
    second = site.back_up()
    site.aws("autoscaling").set_desired_capacity(
        AutoScalingGroupName=f"{CLUSTER}-worker-general", DesiredCapacity=3
    )
    (new,) = eventually(lambda: worker_specs(site).keys() - workers.keys())
    site.docker(site.manager(), "service", "update", "--detach", f"--constraint-add=node.id=={new}", "queue")
    eventually(lambda: site.running("queue") == {new: 1})
    site.run_in(site.tasks("queue", 1)[1], "echo moved >/data/file")
    site.lab.wait_healthy()
    site.lose_managers()

    assert site.restore(second.id, "--yes")["warnings"] == []

    site.lab.wait_healthy()
    assert (site.objects(), len(site.nodes())) == (objects, 6)
    assert site.run_in(site.tasks("queue", 1)[1], "cat /data/file") == "moved"
    site.assert_database_is_intact(2)
    assert_restarted_before_promotions(site.lab, site.progress().owner)


def test_a_destroyed_cluster_is_restored_into_a_new_stack_in_other_zones(small):
    small.create_service("web", "--replicas=2")
    small.tasks("web", 2)
    objects, manifest, bucket = small.objects(), small.back_up(), small.store.bucket
    remote = small.store_variant(manifest, cluster="elsewhere", region="eu-west-1")
    small.lab.destroy()

    small.provision(1, 2, zones=["use1-az5", "use1-az6"], backup={"restoreFrom": bucket})

    (manager,) = eventually(lambda: small.hosts("manager"))
    log = small.lab.names.hosts / manager.instance_id / "log/join.log"
    eventually(lambda: f"--from {bucket}" in log.read_text())
    assert small.item("claim") is None
    assert bucket in small.restore("latest", "--yes", code="no-backup")["reason"]
    with small.fault(kind="error", action="ec2:DescribeInstances", containing="elsewhere"):
        small.restore(remote, "--from", bucket, "--yes", code="source-unknown")
        small.restore(remote, "--from", bucket, "--check", "--source-is-down")

    (warning,) = small.restore("latest", "--from", bucket, "--yes")["warnings"]

    assert warning.startswith("db ")
    small.lab.wait_healthy()
    assert (small.objects(), len(small.nodes())) == (objects, 3)
    assert list(small.running("web").values()) == [1, 1]
    assert small.run_in(small.tasks("db", 1)[1], "cat /run/secrets/password") == "the password"
