"""What a deployment does about a replaced database, and what it leaves or advises when it stops early."""

import pytest

from quorate.contract.durable_volumes import DurableVolume, VolumeRegistry
from quorate.contract.volume_options import parse_options
from quorate.deploy.read import cluster as cluster_readers

from ...memory_swarm.cluster import service
from ...sampling import sampled
from .release_steps import MIGRATED, NOWHERE, PINNED, deploy, interrupt, release, with_database

DURABLE = {"driver": "quorate-ebs", "driver_opts": {"size": 1}}
JOB = {"deploy": {"mode": "replicated-job"}}


@pytest.fixture
def register(cluster, monkeypatch):
    """Return a function that activates an EBS volume for `shop_data` now, or deletes it."""

    def activate(volume_id=None, snapshot=""):
        options, serial = parse_options({"size": "1"}), int(cluster.swarm.now * 1000)
        volume = DurableVolume(
            "key", "shop_data", "use1-az1", options, volume_id=volume_id, snapshot=snapshot, serial=serial
        )
        facts = cluster_readers.VolumeFacts(registry=VolumeRegistry(serial, (volume,) if volume_id else ()))
        monkeypatch.setattr(cluster_readers, "read_volume_facts", lambda _: facts)

    activate()
    return activate


def test_a_migration_runs_again_on_the_blank_successor_of_a_deleted_volume(cluster, register):
    register("vol-1")
    deploy(cluster, file := with_database(cluster, "data", DURABLE))
    cluster.engine.remove_service(cluster.engine.service("shop_db").id)
    cluster.sleep(30)
    register()

    assert deploy(cluster, file)["migration_reasons"] == {"shop_migrate": "volume shop_data was deleted"}
    assert cluster.runs("shop_migrate") == ["1 complete"] * 2


def test_a_volume_that_the_first_deployment_created_is_compared_by_its_age(cluster, register):
    def create():
        cluster.on_sleep.remove(create)
        register("vol-1")

    cluster.on_sleep.append(create)
    deploy(cluster, file := with_database(cluster, "data", DURABLE))
    assert deploy(cluster, file, "--check")["migrations"] == {"shop_migrate": "skip"}

    register("vol-2")

    assert deploy(cluster, file, "--check")["migrations"] == {"shop_migrate": "run"}


@pytest.mark.slow
def test_a_migration_of_an_earlier_release_runs_only_after_a_later_restore(cluster, register):
    register("vol-1", "snap-1")
    deploy(cluster, file := with_database(cluster, "data", DURABLE))
    del cluster.swarm.service("shop_migrate").spec["Labels"]["x-quorate.migration"]
    assert deploy(cluster, file, "--check")["migrations"] == {"shop_migrate": "skip"}

    register("vol-2", "snap-1")

    assert deploy(cluster, file, "--check")["migrations"] == {"shop_migrate": "run"}


@pytest.mark.parametrize(
    "volumes", sampled([[], ["data:/srv"]], every=2), ids=["no mount", "mount at the wrong path"]
)
def test_a_migration_runs_again_if_the_deployment_deletes_its_anonymous_database(cluster, volumes):
    def file(version):
        home = {"placement": {"constraints": ["node.hostname==ip-10-0-0-2"]}}
        db = service(version, image="db:1", volumes=volumes, deploy=home | PINNED)
        return release(cluster, "1", migration={"depends_on": ["db"]}, top={"volumes": {"data": {}}}, db=db)

    cluster.swarm.registry.push("db:1", volumes=("/srv/db",))
    deploy(cluster, file("1"))

    document = deploy(
        cluster, file("2"), *(["--delete-volumes"] if volumes else ["--allow", "anonymous-volume"])
    )

    assert document["migration_reasons"] == {"shop_migrate": "an anonymous volume of shop_db is deleted"}
    assert cluster.runs("shop_migrate") == ["1 complete"] * 2


def test_a_refused_deployment_does_not_stop_a_server_that_it_mistakes_for_a_migration(cluster):
    server = service(deploy={**NOWHERE, "restart_policy": {"condition": "any"}})
    deploy(cluster, cluster.file({"migrate": server}), "--force", "--timeout", "2s", code=1)

    refused = deploy(cluster, cluster.file({"migrate": server, "web": service(depends_on=MIGRATED)}), code=1)

    assert (refused["written"], cluster.engine.service("shop_migrate").replicas) == (False, 1)


@pytest.mark.slow
def test_a_deployment_that_has_changed_nothing_offers_no_older_release(cluster):
    def file(version):
        migrate = service("1", "sleep 4", **JOB)
        return cluster.file({"migrate": migrate, "web": service(version, depends_on=MIGRATED)})

    deploy(cluster, file("1"))
    deploy(cluster, file("2"))

    assert deploy(cluster, file("3"), "--timeout", "2s", code=1)["way_back"] is None
    assert cluster.running() == ["migrate 1", "web 2"]


def test_removing_a_new_stack_is_not_advised_while_its_migration_runs(cluster):
    file = release(cluster, "1", "sleep 8; exit 3")
    assert "stack rm" not in interrupt(cluster, file, lambda: "migrate 1" in cluster.running()).output
    assert deploy(cluster, file, "--timeout", "2s", code=1)["way_back"] is None
    failed = cluster.deploy(release(cluster, "1", "exit 3"), stack="other")
    assert "stack rm other" in failed.output


def test_an_interrupted_deployment_withdraws_a_migration_that_has_no_node(cluster):
    def press():
        if cluster.swarm.now > began + 3:
            raise KeyboardInterrupt

    began = cluster.swarm.now
    cluster.on_sleep.append(press)
    assert cluster.deploy(release(cluster, "1", migration={"deploy": NOWHERE}), "--force").code == 130
    assert cluster.engine.service("shop_migrate").replicas == 0


def test_the_next_deployment_withdraws_a_migration_that_has_stalled_since(cluster):
    retries = {"deploy": {"restart_policy": {"condition": "on-failure", "window": "1s"}}}
    interrupt(cluster, release(cluster, "1", "sleep 2; exit 3", retries), cluster.running)
    cluster.sleep(120)
    assert cluster.runs("shop_migrate") == ["1 failed"] * 3
    assert "Window" not in cluster.engine.service("shop_migrate").template["RestartPolicy"]

    deploy(cluster, cluster.file({"web": service()}))

    assert cluster.engine.service("shop_migrate").replicas == 0


def set_version(cluster, name, version):
    """Update a service as another tool does, without a revision or an entry in the log."""
    live = cluster.engine.service(name)
    live.template["ContainerSpec"] |= {"Env": [f"VERSION={version}"]}
    cluster.engine.write_service(live, live.spec, "")
    cluster.sleep(30)


@pytest.mark.slow
def test_a_release_that_swarm_has_partly_rolled_back_is_no_rollback_target(cluster):
    def file(version, script="exec sleep 100000"):
        web = service(version, script, deploy={"update_config": {"failure_action": "rollback"}})
        optional = {"web": {"condition": "service_healthy", "required": False}}
        return cluster.file({"web": web, "worker": service(version, depends_on=optional)})

    deploy(cluster, file("1"))
    deploy(cluster, file("2", "exit 3"), code=1)
    cluster.sleep(60)
    # Swarm keeps only the last few tasks.
    cluster.swarm.tasks[:] = [task for task in cluster.swarm.tasks if task.state == "running"]
    assert cluster.running() == ["web 1", "worker 2"]

    assert deploy(cluster, file("3"))["former_revision"] == 1


def test_an_unfinished_release_that_was_partly_reverted_by_hand_is_no_rollback_target(cluster):
    def file(version):
        return cluster.file({"web": service(version), "worker": service(version)})

    deploy(cluster, file("1"))
    deploy(cluster, file("2"), "--timeout", "2s", code=1)
    set_version(cluster, "shop_web", "1")
    assert cluster.running() == ["web 1", "worker 2"]

    assert deploy(cluster, file("3"))["former_revision"] == 1


@pytest.mark.slow
def test_what_an_interrupted_older_client_has_left_is_no_rollback_target(cluster):
    deploy(cluster, release(cluster, "1", worker=service("1")))
    for name in ("shop_migrate", "shop_worker"):
        set_version(cluster, name, "2")
    assert cluster.running() == ["web 1", "worker 2"]

    assert deploy(cluster, release(cluster, "2", worker=service("2")))["former_revision"] == 1
