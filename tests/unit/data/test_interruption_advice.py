"""After an interrupted import, each command suggests a step that brings the site back."""

import re

import pytest

from quorate.cluster import read_status
from quorate.cluster.status.facts import ClusterFacts
from quorate.data.session import DataSession

from .stacks import SERVICES, VOLUMES, Stacks

pytestmark = pytest.mark.slow

IMPORT = ("data", "import", "../export", "--yes")
SERVING = {(200, "1")}


@pytest.fixture
def stacks(shop, site, monkeypatch):
    monkeypatch.setattr(
        read_status, "read_facts", lambda table: ClusterFacts("memory", shop.swarm.now, table.report(), [])
    )
    stacks = Stacks(shop, monkeypatch)
    shop.given(SERVICES, volumes=VOLUMES)
    stacks.write("exported")
    shop.succeed("data", "export", "../export")
    return stacks


def interrupt(_session):
    raise KeyboardInterrupt


def test_an_interrupted_copy_does_not_suggest_starting_on_another_stacks_data(shop, stacks, monkeypatch):
    shop.succeed("deploy", "--env=staging")
    stacks.write("staging", "shop-staging")
    monkeypatch.setattr(DataSession, "close_tasks", interrupt)

    result = shop.run("data", "copy", "--from=shop", "--env=staging", "--allow=public-copy", "--yes")

    assert "The data is replaced, and shop-staging stays stopped" in result.stderr
    assert "quorate start" not in result.stderr.splitlines()[-1]


def test_an_interrupt_between_the_switch_and_the_start_says_how_to_start(shop, site, stacks, monkeypatch):
    monkeypatch.setattr(DataSession, "close_tasks", interrupt)

    result = shop.run(*IMPORT)

    assert result.code == 130
    assert "The data is replaced, and shop may be stopped" in result.stderr
    assert "`quorate start`" in result.stderr
    assert "`quorate start`" in shop.succeed("ps").stdout
    assert "is now the live data" in shop.succeed("data").stdout
    shop.succeed("start")
    assert site.responses() == SERVING


@pytest.mark.parametrize("command", ["status", "ps"])
def test_an_unfinished_switch_is_named_instead_of_a_start_that_would_fail(shop, site, stacks, command):
    assert stacks.kill_after(1, *IMPORT, step="rename")

    remedy = re.search(r"shop is stopped.*`quorate (.*)`", shop.run(command).stdout)[1]

    shop.succeed(*remedy.split(), "--yes")
    assert site.responses() == SERVING
