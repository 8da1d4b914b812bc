"""`scale`, `roll` and `drain` on real engines, with local volumes, restart policies and stuck tasks."""

from __future__ import annotations

import pytest

from quorate_lab.lab import Lab

from ..waiting import eventually
from .conftest import Witness, folder
from .operator_user import operator_of
from .pool_cluster import CONFIG, GROUP, PoolCluster

pytestmark = pytest.mark.part("data")


@pytest.fixture(scope="module")
def started():
    with folder() as directory:
        witness = Witness(Lab(directory))
        witness.lab.up(CONFIG)
        witness.push_image()
        with operator_of(witness, witness.lab.deploy(CONFIG)["operatorPolicy"]) as operator:
            yield PoolCluster(witness, operator)


@pytest.fixture
def pool(started):
    started.run("scale general=2")
    yield started
    started.docker("service rm", *started.docker("service ls --quiet").split())
    for engine in started.witness.engines("worker"):
        for volume in ("files", "db", "galera"):
            eventually(
                lambda at=engine: not started.witness.docker(at, "ps", "--all", "--quiet", check=False)
            )
            started.witness.docker(engine, "volume", "rm", "--force", volume, check=False)


def test_a_drain_timeout_names_the_stuck_task_and_keeps_every_healthy_one(pool):
    # A task that starts after the flag file is written never becomes healthy.
    check = "[ ! -e /flags/closed ] || [ -e /healthy ] && /bin/busybox touch /healthy"
    flags = "--mount source=files,target=/flags --label quorate.volumes.disposable=true"
    health = "--health-interval 1s --health-start-period 1h --health-cmd"
    pool.create(
        "web",
        f"--replicas 6 {flags} --update-parallelism 3 {health}",
        check,
        tasks=6,
    )
    for engine in pool.witness.engines("worker"):
        container = pool.witness.docker(engine, "ps", "--quiet").split()[0]
        pool.witness.docker(engine, "exec", container, "/bin/busybox", "touch", "/flags/closed")
    spec, tasks = pool.spec("web"), pool.tasks("web")

    output = pool.run(f"drain {pool.workers()[0]['ID']} --timeout 15", 1)

    assert "timed out after 15 s: nothing is drained. Unfinished: task web." in output
    assert {node["Spec"]["Availability"] for node in pool.workers()} == {"active"}
    assert pool.spec("web") == spec
    eventually(lambda: pool.tasks("web") == tasks)


def test_a_roll_restarts_services_that_swarm_would_leave_stopped(pool):
    pool.create("never", "--restart-condition none")
    pool.create("once", "--restart-condition on-failure --restart-max-attempts 1")
    (node,) = pool.witness.running("once")
    for engine in pool.witness.engines("worker"):
        if container := pool.witness.docker(engine, "ps", "--quiet", "--filter", "name=once"):
            used_up = pool.tasks("once").keys()
            pool.witness.docker(engine, "kill", container)
            break
    eventually(lambda: used_up.isdisjoint(pool.tasks("once")) and pool.witness.running("once"))
    pool.docker(f"node update --label-add rack=7 {node}")
    old, specs = pool.instances(), [pool.spec("never"), pool.spec("once")]
    pool.publish_image()

    checked = pool.run("roll general --check", 1)
    assert all(text in checked for text in ("never", "once", "rack=7", "--interrupt"))
    pool.run("roll general", 1)
    assert pool.instances() == old
    pool.run("roll general --interrupt --bake-time 1")

    assert [pool.witness.running(name).total() for name in ("never", "once")] == [1, 1]
    assert len(pool.instances() - old) == len(pool.instances()) == 2
    eventually(lambda: [pool.spec("never"), pool.spec("once")] == specs)


def test_volumes_of_a_global_service_are_deleted_only_with_consent(pool):
    pool.create("store", "--mode global --mount source=files,target=/data", tasks=2)
    old = pool.instances()
    pool.publish_image()

    refusal = pool.run("roll general --interrupt", 1)
    assert all(f"({instance}) holds volume files" in refusal for instance in old)
    assert "volume files" in pool.run("scale general=1 --interrupt --delete-volumes other", 1)
    protection = {"InstanceIds": sorted(old), "AutoScalingGroupName": GROUP}
    pool.witness.aws("autoscaling").set_instance_protection(**protection, ProtectedFromScaleIn=True)
    assert "protected from scale-in" in pool.run("roll general --delete-volumes", 1)
    pool.witness.aws("autoscaling").set_instance_protection(**protection, ProtectedFromScaleIn=False)
    assert pool.instances() == old

    assert "deletes volume files" in pool.run("scale general=1 --delete-volumes files")
    pool.run("roll general --bake-time 1 --delete-volumes")
    assert len(pool.instances() - old) == len(pool.instances()) == 1


def test_scale_in_keeps_the_node_on_which_a_drain_left_a_volume(pool):
    pool.create("db", "--mount source=db,target=/data")
    (home,) = (node for node in pool.workers() if node["ID"] in pool.witness.running("db"))
    assert "starts with an empty volume" in pool.run(f"drain {home['ID']} --interrupt")
    pool.run(f"undrain {home['ID']}")
    holders = pool.instances()

    assert "volume db" in pool.run("scale general=1 --interrupt", 1)
    pool.run("scale general=3")
    pool.run("scale general=2")

    assert pool.instances() == holders


def test_nodes_with_replicated_data_are_rolled_without_consent(pool):
    marked = "--label quorate.volumes.replicated=true"
    pool.create("galera", f"--mode global {marked} --mount source=galera,target=/data", tasks=2)
    old = pool.instances()
    pool.publish_image()

    assert "one at a time" in pool.run("roll general --bake-time 1 --surge 2")

    assert old.isdisjoint(pool.instances())
    assert pool.witness.running("galera").total() == 2
