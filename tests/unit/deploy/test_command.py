"""`quorate cluster deploy` from its arguments to its exit code, against the in-memory engine."""

import pytest

from quorate.deploy.deploy_lock import EXPIRY_SECONDS, DeployLock

from ...memory_swarm.cluster import service

MIGRATED = {"migrate": {"condition": "service_completed_successfully"}}


def release(cluster, version, script="true"):
    return cluster.file({"migrate": service(version, script), "web": service(version, depends_on=MIGRATED)})


def test_a_deployment_exits_with_0_once_its_tasks_run(cluster):
    result = cluster.deploy(cluster.file({"web": service(deploy={"replicas": 2})}))
    assert (result.code, cluster.running()) == (0, ["web 1", "web 1"]), result.output


@pytest.mark.parametrize("options", [[], ["--json"]])
def test_a_deployment_whose_tasks_crash_exits_with_1(cluster, options):
    result = cluster.deploy(cluster.file({"web": service(script="exit 3")}), *options)
    assert result.code == 1
    assert "shop_web has failed" in result.stderr and "all services have converged" not in result.output


def test_a_failed_migration_fails_the_deployment_and_holds_its_dependents(cluster):
    cluster.deploy(release(cluster, "1"))

    result = cluster.deploy(release(cluster, "2", "echo no such table >&2; exit 3"), "--json")

    assert (result.code, cluster.running()) == (1, ["web 1"])
    assert result.document["not_updated"] == ["shop_web"]
    assert result.document["logs"] == {"shop_migrate": ["no such table"]}


def test_a_completed_migration_is_not_written_again(cluster):
    file = release(cluster, "1")
    cluster.deploy(file)
    cluster.swarm.writes.clear()

    assert cluster.deploy(file).code == 0

    assert ("update", "service", "shop_migrate") not in cluster.swarm.writes
    assert (cluster.runs("shop_migrate"), cluster.runs("shop_web")) == (["1 complete"], ["1 running"])


def test_prune_keeps_the_secrets_of_stored_revisions_and_removes_unused_ones(cluster):
    secrets = {"key": {"labels": {"quorate.source": "ssm:/shop/key"}}}
    file = cluster.file({"web": service(secrets=["key"])}, secrets=secrets)
    labels = {"com.docker.stack.namespace": "shop", "quorate.version-of": "shop_key"}
    cluster.engine.create_object("secret", {"Name": "unused", "Labels": labels, "Data": "eA=="})
    for value in ("first", "second"):
        cluster.aws_secrets["/shop/key"] = value
        assert cluster.deploy(file, "--prune").code == 0

    assert len(cluster.names("secret")) == 2 and "unused" not in cluster.names("secret")
    assert cluster.deploy("--revision", 1).code == 0


def test_a_long_deployment_keeps_its_lock(cluster):
    rival, holders = DeployLock("shop"), []
    cluster.on_sleep.append(lambda: holders.append(rival.take(cluster.engine)))

    result = cluster.deploy(release(cluster, "1", f"sleep {EXPIRY_SECONDS + 10}"))

    assert result.code == 0, result.output
    assert holders and all(holders)
    assert rival.take(cluster.engine) is None
