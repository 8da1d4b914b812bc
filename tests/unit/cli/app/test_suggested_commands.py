"""A suggested command selects the same environment and cluster as the command that prints it."""

import json

import pytest

from quorate.cli.app import ps
from quorate.cli.app.common import open_application
from quorate.cli.cluster import common
from quorate.suggestions import suggest

from ....memory_swarm.cluster import service

SELECTIONS = ["--cluster c", "--cluster c --region eu-west-1", "--stack prod"]


@pytest.fixture
def idle(shop):
    """Staging of an application that names its cluster, with a service that has no replicas."""
    shop.write({"web": service(), "idle": service(deploy={"replicas": 0})})
    overlay = shop.folder / "compose.quorate.yaml"
    document = json.loads(overlay.read_text())
    document["x-quorate"] |= {"cluster": "memory", "region": "us-east-1"}
    overlay.write_text(json.dumps(document))
    assert shop.run("deploy", "--env", "staging").code == 0
    return shop


@pytest.fixture
def any_selection(monkeypatch):
    monkeypatch.setattr(common, "target", lambda arguments: ("memory", "us-east-1"))


def words(text):
    """Return the words of the first quoted command, in any order."""
    return sorted(text.split("`")[1].split())


def test_shared_code_suggests_the_applications_command_and_service_name(idle):
    result = idle.run("restart", "idle", "--env", "staging", "--json")

    expected = sorted(["quorate", "scale", "idle=1", "--env", "staging"])
    assert words(result.stderr) == words(result.document["error"]) == expected


def test_a_cluster_command_that_an_application_suggests_selects_its_cluster(idle, monkeypatch):
    monkeypatch.chdir(idle.folder)

    open_application(ps.parser().parse_args(["--env", "staging"]))

    assert suggest("cluster status") == "`quorate cluster status --cluster memory --region us-east-1`"


@pytest.mark.parametrize("selection", SELECTIONS)
def test_the_same_code_repeats_the_selection_of_a_cluster_command(idle, any_selection, selection):
    result = idle.run("cluster", "restart", "shop-staging_idle", *selection.split(), "--json")

    expected = f"`quorate cluster replicas shop-staging_idle=1 {selection}`"
    assert expected in result.stderr
    assert expected in result.document["error"]


@pytest.mark.parametrize("selection", SELECTIONS)
def test_every_cluster_command_repeats_its_selection(idle, any_selection, selection):
    result = idle.run("cluster", "services", "missing", *selection.split())

    assert f"`quorate cluster services {selection}`" in result.stderr


def test_a_name_that_looks_like_a_suggestion_stays_text(idle):
    result = idle.run("restart", "`quorate cluster logs x`", "--env", "staging")

    assert "`quorate cluster logs x`" in result.stderr
