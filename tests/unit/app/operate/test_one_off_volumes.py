"""A one-off task that can write to a stopped service's volume stays its only writer."""

import pytest

from quorate.app.operate import one_off_spec
from quorate.cli.app import run
from quorate.deploy.deploy_lock import DeployLock
from quorate.deploy.scaled_counts import with_scaled_count
from quorate.deploy.stack_specs import mounts_of

from ....memory_swarm.cluster import service

pytestmark = pytest.mark.slow

RUN = ("run", "db", "--timeout", "20", "--", "repair")


def deploy(shop, replicas):
    settings = {"replicas": replicas, "labels": {"quorate.app.project": "ours"}}
    db = service(volumes=["data:/data"], deploy=settings)
    return shop.deploy(shop.file({"db": db}, volumes={"data": {}}), "--allow", "local-data")


@pytest.fixture
def writable(shop, monkeypatch):
    """Whether each one-off task can write to the volume. Their commands never end."""
    found = []

    def execute(task, *_):
        task.leader.ask(task._create)
        found.append(not mounts_of(task.plan.spec)[0].get("ReadOnly"))
        return 0

    monkeypatch.setattr(run, "_execute", execute)
    monkeypatch.setattr(one_off_spec, "_data_node", lambda *_: "home")
    shop.write({})
    assert deploy(shop, 0).code == 0
    return found


def test_neither_a_deployment_nor_another_command_joins_a_writer(shop, writable):
    shop.succeed(*RUN)
    shop.succeed(*RUN)

    assert writable == [True, False]
    for result in (deploy(shop, 1), shop.run("scale", "db=1", "--allow", "not-pinned")):
        assert result.code == 1 and "volume-busy" in result.output
    assert deploy(shop, 0).code == 0


def test_only_a_writer_waits_for_a_deployment_and_then_plans_again(shop, writable):
    def finish_deployment():
        db = shop.engine.service("shop_db")
        shop.engine.write_service(db, with_scaled_count(db.spec, 1), "")
        lock.release(shop.engine)

    lock = DeployLock("shop")
    lock.take(shop.engine)
    shop.on_sleep.append(finish_deployment)
    shop.succeed(*RUN)
    assert writable == [False]

    shop.on_sleep.clear()
    assert lock.take(shop.engine) is None
    shop.succeed(*RUN)
