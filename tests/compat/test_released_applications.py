"""Today's commands continue with the files, variables and revisions that each release stored."""

import inspect
import json
from dataclasses import asdict
from operator import attrgetter
from pathlib import Path

import pytest

from quorate import __version__
from quorate.app.application import find_application
from quorate.app.routes.ingress_specs import ROUTER
from quorate.deploy.revisions.store import read_revisions

from ..memory_swarm.site import Site, routed
from ..unit.app.checkouts import builds
from ..unit.app.projects import write
from ..unit.app.protected_site import LOGIN
from .record_application import open_strict_site, stack_file, web_with_assets
from .recorded_repository import recorded_repository, set_rules
from .released_fields import released_fields

RECORDINGS = sorted(Path(__file__).with_name("applications").iterdir())


def recordings_with(part):
    """Run a test only for the releases that have recorded this part."""
    files = [file for file in RECORDINGS if part in json.loads(file.read_text())]
    return pytest.mark.parametrize("recording", files, ids=attrgetter("stem"), indirect=True)


@pytest.fixture(params=RECORDINGS, ids=attrgetter("stem"))
def recording(request, real_compose):
    return json.loads(request.param.read_text())


@pytest.fixture
def shop(recording, tmp_path, monkeypatch):
    """The repository and the cluster as the release left them."""
    stored = recording["releases"]
    with recorded_repository(stored, tmp_path / "shop", monkeypatch) as shop:
        yield shop


@pytest.fixture
def built_shop(recording, tmp_path, monkeypatch):
    with recorded_repository(recording["builds"], tmp_path / "shop", monkeypatch) as shop:
        inspect.unwrap(builds)(shop, monkeypatch)
        yield shop


@pytest.fixture
def assets(recording, tmp_path, monkeypatch):
    """A site that has released the images a and b."""
    with recorded_repository(recording["assets"], tmp_path / "shop", monkeypatch) as shop:
        assets = open_strict_site(shop, monkeypatch)
        monkeypatch.setattr(Site, "responses", lambda *_: {(200, "b")})  # It knows only today's routers.
        for file in recording["assets"]["efs"]:
            first, *others = file["paths"]
            write(assets.efs, {first: file["text"]})
            for link in map(assets.efs.joinpath, others):
                link.parent.mkdir(parents=True, exist_ok=True)
                link.hardlink_to(assets.efs / first)
        for version in ("a", "b"):
            assets.web(version)
        yield assets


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

    set_rules(shop)
    shop.succeed("deploy")
    assert (shop.swarm.history, shop.environment("shop_web")) == (tasks, second)

    shop.succeed("rollback")
    assert (shop.running(), shop.environment("shop_web")) == (["web 1"] * 2, first)
    assert shop.runs("shop_migrate") == ["2 complete"]


@pytest.mark.slow
@recordings_with("site")
def test_a_released_login_is_kept_when_another_stack_rebuilds_the_router(recording, tmp_path, monkeypatch):
    with recorded_repository(recording["site"], tmp_path / "shop", monkeypatch) as shop:
        site = Site(shop, monkeypatch)
        shop.write({"web": routed()})

        shop.succeed("deploy", "--env=staging")

        assert (site.admits(LOGIN), site.admits("team:other"), site.admits("")) == (True, False, False)
        assert site.admits("", "shop-staging.example.com")


@pytest.mark.slow
@recordings_with("builds")
def test_released_revisions_keep_their_results_and_their_lineage(recording, built_shop):
    labels = (config["Spec"]["Labels"] for config in recording["builds"]["objects"]["config"].values())
    stored = [json.loads(own["quorate.facts"]) for own in labels if "quorate.facts" in own]
    facts = [asdict(revision.facts) for revision in read_revisions(built_shop.engine, "shop")]
    history = recording["builds"]["history"]
    assert released_fields(facts, stored) == stored
    assert released_fields(built_shop.succeed("history", "--json").document, history) == history

    for version in ("good", "older"):
        built_shop.succeed("rollback")
        assert built_shop.running() == [f"web {version}"]


@pytest.mark.slow
@recordings_with("builds")
@pytest.mark.parametrize("name", ["NODE_ENV", "TOKEN"])
def test_a_released_build_is_stale_only_after_its_variable_has_changed(built_shop, name):
    set_rules(built_shop)
    assert "build-variable-changed" not in built_shop.succeed("deploy", "--no-build").output

    built_shop.succeed("variables", "set", f"{name}=second")

    assert f"a change of {name} [build-variable-changed" in built_shop.succeed("deploy", "--no-build").output


@pytest.mark.slow
@recordings_with("assets")
def test_a_released_site_with_assets_and_a_delayed_stop_keeps_its_tasks(assets):
    tasks = assets.shop.swarm.in_dns("shop_web")

    assets.shop.succeed("deploy")

    assert assets.shop.swarm.in_dns("shop_web") == tasks
    assert [task.container["StopSignal"] for task in tasks] == ["SIGSTOP"] * 2
    assert assets.served() == {"a.js": "a", "b.js": "b"}


@pytest.mark.slow
@recordings_with("assets")
def test_released_assets_are_served_through_the_next_release_and_a_rollback(assets):
    missing = assets.watch()

    assets.shop.given({"web": web_with_assets(assets, "c")})
    assert assets.served() == {"b.js": "b", "c.js": "c"}

    assets.shop.succeed("rollback", "1")
    assert assets.served() == {"a.js": "a", "c.js": "c"}
    assert missing == set()


@pytest.mark.slow
@recordings_with("assets")
def test_released_strict_checks_are_kept_when_another_stack_rebuilds_the_router(assets):
    before = assets.shop.engine.service(ROUTER).template["ContainerSpec"]["Configs"]

    assets.shop.given({"web": routed()}, "--env=staging")

    after = assets.shop.engine.service(ROUTER).template["ContainerSpec"]["Configs"]
    assert after != before
    assert any(config["ConfigName"].endswith(".lua") for config in after)
