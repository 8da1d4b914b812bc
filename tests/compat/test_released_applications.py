"""Today's commands continue with the files, variables and revisions that each release stored."""

import json
from operator import attrgetter
from pathlib import Path

import pytest

from quorate import __version__
from quorate.operations.app.application import find_application

from ..memory_swarm.site import Site, routed
from ..unit.operations.app.protected_site import LOGIN
from .record_application import stack_file
from .recorded_repository import recorded_repository
from .test_released_documents import released_fields

RECORDINGS = sorted(Path(__file__).with_name("applications").iterdir())
WITH_SITE = [file for file in RECORDINGS if "site" in json.loads(file.read_text())]


@pytest.fixture(params=RECORDINGS, ids=attrgetter("stem"))
def recording(request, real_compose):
    return json.loads(request.param.read_text())


@pytest.fixture
def shop(recording, tmp_path, monkeypatch):
    """The repository and the cluster as the release left them."""
    stored = recording["releases"]
    with recorded_repository(stored, tmp_path / "shop", monkeypatch) as shop:
        yield shop


def test_the_current_release_has_a_recorded_application():
    assert __version__ in {file.stem for file in RECORDINGS}


def test_the_overlay_file_of_a_release_keeps_its_meaning(recording, tmp_path):
    files, expected = recording["project"]["files"], recording["project"]["stack_file"]

    assert released_fields(stack_file(tmp_path, files), expected) == expected
    found = find_application(start=tmp_path)
    assert (found.cluster, found.region, found.stack) == ("shop-prod", "us-east-1", "shop")


@pytest.mark.slow
def test_a_released_application_is_listed_redeployed_and_rolled_back(recording, shop):
    first, second = recording["releases"]["environments"]
    tasks = list(shop.swarm.history)
    for command, expected in recording["releases"]["printed"].items():
        assert released_fields(shop.succeed(*command.split(), "--json").document, expected) == expected

    shop.succeed("deploy")
    assert (shop.swarm.history, shop.environment("shop_web")) == (tasks, second)

    shop.succeed("rollback")
    assert (shop.running(), shop.environment("shop_web")) == (["web 1"] * 2, first)
    assert shop.runs("shop_migrate") == ["2 complete"]


@pytest.mark.slow
@pytest.mark.parametrize("recording", WITH_SITE, ids=attrgetter("stem"), indirect=True)
def test_a_released_login_is_kept_when_another_stack_rebuilds_the_router(recording, tmp_path, monkeypatch):
    with recorded_repository(recording["site"], tmp_path / "shop", monkeypatch) as shop:
        site = Site(shop, monkeypatch)
        shop.write({"web": routed()})

        shop.succeed("deploy", "--env=staging")

        assert (site.admits(LOGIN), site.admits("team:other"), site.admits("")) == (True, False, False)
        assert site.admits("", "shop-staging.example.com")
