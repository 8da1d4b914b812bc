"""A command writes nothing once another has taken its lock, however little time it has seen pass."""

import pytest
import requests

from quorate.app.deployed.record import StackData
from quorate.app.operate import stack_change
from quorate.app.operate.pause import Pause
from quorate.deploy.deploy_lock import EXPIRY_SECONDS, DeployLock
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.deployments import LABEL_LOCK_OF

from ....memory_swarm.cluster import service
from ...data.stacks import SERVICES, VOLUMES, Stacks


@pytest.fixture
def suspend_before(shop, monkeypatch):
    """Suspend the laptop before a method's next call. Its monotonic clock stands still meanwhile."""
    slept = []
    monkeypatch.setattr(DeployLock.__init__, "__defaults__", (lambda: shop.swarm.now - sum(slept),))

    def install(owner, name, meanwhile):
        method = getattr(owner, name)

        def wake(*arguments, **options):
            monkeypatch.setattr(owner, name, method)
            began = shop.swarm.now
            shop.sleep(EXPIRY_SECONDS)
            meanwhile()
            slept.append(shop.swarm.now - began)
            return method(*arguments, **options)

        monkeypatch.setattr(owner, name, wake)

    return install


def take_over(shop):
    (lock,) = shop.engine.configs(LABEL_LOCK_OF, "shop")
    shop.engine.remove_config(lock)
    assert DeployLock("shop").take(shop.engine) is None


def assert_lost(result):
    assert result.code == 1 and "lost its lock" in result.stderr, result.output


def test_a_laptop_that_wakes_after_its_switch_was_undone_changes_nothing(
    shop, site, suspend_before, monkeypatch
):
    stacks = Stacks(shop, monkeypatch)
    shop.given(SERVICES, volumes=VOLUMES)
    stacks.write("exported")
    shop.succeed("data", "export", "../export")
    stacks.write("current")

    def undo():
        shop.succeed("data", "restore", stacks.record().switch.kept.name, "--yes")

    suspend_before(Pause, "stop", undo)

    assert_lost(shop.run("data", "import", "../export", "--yes"))
    assert stacks.read() == ["current", "current"]
    assert site.responses() == {(200, "1")}


@pytest.mark.parametrize(
    ("command", "write"),
    [("stop", (StackEngine, "write_service")), ("remove --yes", (stack_change, "remember_databases"))],
)
def test_a_laptop_that_wakes_between_a_read_and_its_write_changes_nothing(
    shop, suspend_before, command, write
):
    shop.given({"web": service()})
    before = shop.engine.services()
    suspend_before(*write, lambda: take_over(shop))

    assert_lost(shop.run(*command.split()))
    assert shop.engine.services() == before


def test_a_laptop_that_wakes_without_its_lock_leaves_the_data_record_alone(
    shop, site, suspend_before, monkeypatch
):
    stacks = Stacks(shop, monkeypatch)
    shop.given(SERVICES, volumes=VOLUMES)
    stacks.write("exported")
    shop.succeed("data", "export", "../export")
    before = stacks.record()
    suspend_before(StackData, "record_copies", lambda: take_over(shop))

    assert_lost(shop.run("data", "import", "../export", "--yes"))
    assert stacks.record() == before


def test_a_laptop_that_wakes_with_its_lock_continues(shop, suspend_before):
    shop.given({"web": service()})
    suspend_before(Pause, "stop", lambda: None)

    shop.succeed("stop")

    assert not shop.running()


def test_a_command_that_reconnects_checks_its_lock_at_once(shop):
    shop.given({"web": service()})
    before = shop.engine.services()

    def disconnect(_method, path):
        if "/services/" in path and path.endswith("/update"):
            shop.before_call.remove(disconnect)
            take_over(shop)
            raise requests.ConnectionError

    shop.before_call.append(disconnect)

    assert_lost(shop.run("stop"))
    assert shop.engine.services() == before
