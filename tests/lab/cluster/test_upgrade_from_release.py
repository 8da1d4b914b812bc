"""Clusters that an earlier release provisioned, booted and deployed to are restored.

The previous release upgrades them, because today's refuses to.
"""

import json
import secrets
from functools import partial

import pytest

from quorate.swarm.state.proof import PROOF_CONFIG
from quorate_lab.hosts.units import IMAGE_PRODUCT

from .. import engine_api
from ..waiting import eventually
from .database_cluster import SERVICE, VOLUME, database_cluster
from .deploying import STACK
from .released_checkout import ReleasedCheckout
from .shop import ShopStack, shop_cluster

pytestmark = [pytest.mark.part("releases"), pytest.mark.timeout(1500)]


@pytest.fixture
def release(tmp_path):
    return ReleasedCheckout("0.2.0", tmp_path / "release", unknown_keys={"quorate:durableVolumes"})


@pytest.fixture
def previous(tmp_path):
    return ReleasedCheckout("0.8.0", tmp_path / "previous")


@pytest.fixture
def cluster(release, tmp_path):
    """A 0.2.0 cluster with one manager and one worker, whose local database is taking writes."""
    with database_cluster(
        tmp_path,
        pool={"desired": 1, "max": 3, "zones": None},
        customize=release.install_agent,
        unresponsive=120,
        provision=release.provision,
        backup="true",
    ) as cluster:
        release.cluster(cluster.operator, "deploy", STACK, cluster.compose_file(volume={}))
        cluster.client.wait_for_commit()
        assert released_hosts(cluster) == {host.instance_id for host in cluster.lab.hosts()}
        yield cluster


def released_hosts(cluster):
    """Return the instances that run the release's agent. The others run the checkout's."""
    command = ["test", "-e", f"{IMAGE_PRODUCT}/quorate/_version.py"]
    return {
        host.instance_id
        for host in cluster.lab.hosts()
        if not cluster.lab.exec(host.name, command).returncode
    }


def prepare_upgrade(cluster, previous, policy, **keys):
    """Update the stack with the previous release, give the operator this policy, and return a new image."""
    config = cluster.config | {f"quorate:{key}": value for key, value in keys.items()}
    cluster.outputs = previous.provision(cluster.lab, config)
    use_policy(cluster, policy)
    return cluster.publish_image()


def use_policy(cluster, output):
    document = cluster.outputs[output]
    cluster.aws("iam").put_user_policy(UserName="operator", PolicyName="quorate", PolicyDocument=document)


def lose_manager(cluster):
    """Terminate the only manager, and wait for its replacement's engine."""
    (manager,) = cluster.hosts("manager")
    cluster.operator.aws("ec2").terminate_instances(InstanceIds=[manager.instance_id])
    eventually(
        lambda: (
            [h.engine and h.instance_id != manager.instance_id for h in cluster.hosts("manager")] == [True]
        )
    )


def agent_versions(cluster):
    return [node["agent"] for node in cluster.run("nodes")["nodes"]]


def assert_shop_works(shop, serving):
    """Check the release, its secret, the rows and the role, and that the schedule continues."""
    runs = shop.runs()
    eventually(lambda: shop.runs() - runs, pause=2)
    shop.assert_state(serving, migrations=[1, 2])
    shop.assert_role_reads_only_its_bucket()


def test_an_upgraded_0_3_0_cluster_restores_its_revision_snapshot_and_backup(previous, tmp_path):
    release = ReleasedCheckout("0.3.0", tmp_path / "release")
    as_released = {"customize": release.install_agent, "provision": release.provision}
    with shop_cluster(tmp_path, pool={"desired": 1}, backup="true", **as_released) as cluster:
        shop, client, old_cli = ShopStack(cluster), cluster.client, partial(release.cluster, cluster.operator)
        for number in (1, 2):
            cluster.aws("secretsmanager").put_secret_value(SecretId="shop/key", SecretString=f"key-{number}")
            file = shop.compose_file(number, f"INSERT INTO migrations VALUES ({number})")
            old_cli("deploy", STACK, file)
        eventually(shop.runs, pause=2)
        saved, swarm = list(client.commits), cluster.cluster_ids()
        snapshot = json.loads(old_cli("volume", "snapshot", VOLUME, "--json"))["snapshot"]
        backup = json.loads(old_cli("backup", "--json"))["backup"]["id"]
        eventually(lambda: agent_versions(cluster) == ["0.3.0"] * 2, pause=5)

        previous.install_agent(prepare_upgrade(cluster, previous, "operatorPolicy", ecr="true"))
        assert "f9d91d18" in cluster.run("upgrade --interrupt", 1)
        previous.cluster(cluster.operator, "upgrade", "--interrupt")
        eventually(lambda: agent_versions(cluster) == ["0.8.0"] * 2, pause=5)
        assert cluster.cluster_ids() == swarm
        assert_shop_works(shop, serving=2)

        # Neither the unchanged file nor the rollback restarts the database or repeats a migration.
        session = client.commits[-1].session
        shop.deploy(file, "--check")
        shop.deploy(file)
        shop.deploy("--revision", "1")
        shop.assert_state(serving=1, migrations=[1, 2])
        shop.assert_role_reads_only_its_bucket()
        assert client.commits[-1].session == session

        shop.query("DELETE FROM migrations")
        shop.restore_snapshot(snapshot, saved)
        shop.assert_state(serving=1, migrations=[1, 2])

        # The backup predates every node and the restored volume, whose rows must all remain.
        use_policy(cluster, "recoveryPolicy")
        cluster.publish_image()
        lose_manager(cluster)
        assert cluster.run(f"restore {backup} --yes")["backup"] == backup
        use_policy(cluster, "operatorPolicy")
        assert_shop_works(shop, serving=2)
        assert cluster.cluster_ids() == swarm
        eventually(lambda: cluster.run("status"), pause=5)
        denials = cluster.control("GET", "denials")["denials"]
        assert [denial for denial in denials if "reports-bucket" not in str(denial)] == []


def test_a_backup_by_the_0_2_0_agent_is_restored_by_the_current_agent(cluster, release, previous, tmp_path):
    values = {"secret": secrets.token_hex(), "config": secrets.token_hex()}
    for kind, value in values.items():
        (tmp_path / kind).write_text(value)
        cluster.docker(cluster.manager(), kind, "create", kind, str(tmp_path / kind))
    before = objects(cluster)
    backup = json.loads(release.cluster(cluster.operator, "backup", "--json"))["backup"]["id"]
    (worker,) = cluster.hosts("worker")

    prepare_upgrade(cluster, previous, "recoveryPolicy", durableVolumes="false")
    lose_manager(cluster)
    result = cluster.run(f"restore {backup} --yes")

    cluster.lab.wait_healthy()
    assert released_hosts(cluster) == {worker.instance_id}
    assert objects(cluster) == before
    assert cluster.client.wait_for_commit() == worker.instance_id
    cluster.client.assert_safe()
    mounts = ("--secret-add=secret", "--config-add=config")
    cluster.docker(cluster.manager(), "service", "update", "--quiet", *mounts, SERVICE, timeout=120)
    container = cluster.docker(worker.docker_host, "ps", "--quiet", f"--filter=name={SERVICE}")
    read = cluster.docker(worker.docker_host, "exec", container, "cat", "/run/secrets/secret", "/config")
    assert read == values["secret"] + values["config"]
    assert (result["backup"], result["warnings"]) == (backup, [])


def objects(cluster):
    """Return the swarm's ID, and the specs of the user's services, secrets and configs."""
    engine = cluster.manager()
    listed = [
        raw for kind in ("services", "secrets", "configs") for raw in engine_api.ask(engine, f"/{kind}")
    ]
    specs = {raw["ID"]: raw["Spec"] for raw in listed if raw["Spec"]["Name"] != PROOF_CONFIG}
    return engine_api.ask(engine, "/swarm")["ID"], specs
