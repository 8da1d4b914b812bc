"""`deploy --no-build`, and when `variables set` recommends it."""

import re
from pathlib import Path

import pytest
import requests

from quorate.deploy.revisions.revision import LABEL_FACTS, read_facts
from quorate.deploy.revisions.store import LABEL_REVISION_OF

from ..checkouts import builds, built, commit
from ..release_services import MIGRATED, container

__all__ = ["builds"]


def files(version, migration="true"):
    return {"web": built(version, depends_on=MIGRATED), "migrate": built(version, migration)}


def migrated_with(shop):
    return [task.container["Image"] for task in shop.swarm.history if task.name == "shop_migrate"]


def recommends_no_build(shop, assignment):
    return "--no-build" in shop.succeed("variables", "set", assignment).stdout


@pytest.mark.needs("git")
def test_a_restored_release_keeps_its_image_and_commit_and_runs_no_migration(shop, builds):
    first = commit("1")
    assert "has no released image" in shop.release(files("1"), "--no-build").stderr
    shop.given(files("1"))
    commit("2")
    shop.given(files("2"))
    shop.succeed("rollback")

    result = shop.given(files("3"), "--no-build")

    assert not re.search("-checkout|setting-reverted", result.output)
    assert "migration-withheld" in result.output
    assert shop.environment("shop_web")["VERSION"] == "3"
    assert container(shop, "web")["Image"] == builds[0]
    assert migrated_with(shop) == builds
    assert shop.succeed("history", "--json").document["revisions"][-1]["commit"] == first
    assert len(builds) == 2


def test_after_a_failed_migration_none_runs_unless_it_is_named(shop, builds):
    shop.given(files("1"))
    assert shop.release(files("2", "exit 1")).code == 1

    for version in ("3", "4"):
        assert "migration-withheld" in shop.given(files(version), "--no-build").output
        assert (shop.running(), migrated_with(shop)) == ([f"web {version}"], builds)
    shop.succeed("rollback")
    assert (shop.running(), migrated_with(shop)) == (["web 3"], builds)

    shop.given(files("4"), "--no-build", "--rerun=migrate")
    assert migrated_with(shop) == [*builds, builds[1]]


@pytest.mark.parametrize("mode", ["replicated", "global"])
def test_the_completed_migration_of_a_failed_release_is_not_repeated(shop, builds, mode):
    def release(version, migrate_version, script="exec sleep 9999", *options):
        migrate = built(migrate_version, "true", deploy={"mode": mode})
        return shop.release(
            {"web": built(version, script, depends_on=MIGRATED), "migrate": migrate}, *options
        )

    assert release("1", "1").code == 0
    assert release("2", "2", "exit 1").code == 1
    runs = migrated_with(shop)

    for migrate_version, is_due in (("2", False), ("3", True)):
        result = release("3", migrate_version, "exec sleep 9999", "--no-build")
        assert (result.code, "migration-withheld" in result.output) == (0, is_due), result.output
    assert migrated_with(shop) == runs


def test_the_migration_of_a_release_by_an_earlier_version_runs(shop, builds):
    shop.given(files("1"))
    for config in shop.engine.configs(LABEL_REVISION_OF, "shop"):
        shop.engine.label_config(config, {LABEL_FACTS: ""})

    shop.given(files("2"), "--no-build")

    assert migrated_with(shop) == builds * 2


@pytest.mark.slow
def test_a_migration_of_the_running_release_is_retried_without_a_build(shop, builds):
    shop.given(files("1"))
    assert shop.release(files("2", "exit 1"), "--no-build").code == 1

    shop.given(files("2"), "--no-build")

    assert shop.runs("shop_migrate") == ["1 complete", "2 failed", "2 complete"]


@pytest.mark.slow
def test_no_build_neither_chooses_between_two_releases_nor_is_recommended(shop, builds):
    shop.write({"web": built()})
    shop.succeed("variables", "set", "LEVEL=1")
    shop.succeed("deploy")
    shop.release({"web": built("2", "exit 1")}, "--no-rollback")

    assert not recommends_no_build(shop, "LEVEL=2")
    assert "cannot choose an image for web" in shop.run("deploy", "--no-build").stderr


@pytest.mark.slow
def test_no_build_is_recommended_only_while_the_images_have_the_stored_values(shop, builds):
    web = built("${RUNTIME}", build={"args": ["PASSED", "URL=${SITE}"], "secrets": ["npm"]})
    shop.write({"web": web}, secrets={"npm": {"environment": "TOKEN"}})
    names = ("PASSED", "SITE", "TOKEN")
    assert not any(recommends_no_build(shop, f"{name}=1") for name in (*names, "RUNTIME"))
    shop.succeed("deploy")

    for name in names:
        assert not recommends_no_build(shop, f"{name}=2")
        assert not recommends_no_build(shop, "RUNTIME=2")
        shop.succeed("deploy")
        assert recommends_no_build(shop, "RUNTIME=3")

    shop.write({"web": web, "new": built()}, secrets={"npm": {"environment": "TOKEN"}})
    assert not recommends_no_build(shop, "RUNTIME=4")


@pytest.mark.slow
def test_a_changed_build_variable_is_named_until_an_image_has_it(shop, builds):
    def warns(*options):
        output = shop.succeed("deploy", "--no-build", *options).output
        assert "second-value" not in output + str(shop.swarm.objects)
        return "before a change of TITLE [build-variable-changed" in output

    shop.write({"web": built(build={"args": ["TITLE"]})})
    shop.succeed("variables", "set", "TITLE=first-value")
    shop.succeed("deploy")
    assert not warns()

    shop.succeed("variables", "set", "TITLE=second-value")
    assert warns() and warns("--check")
    shop.succeed("deploy")
    assert not warns()
    shop.succeed("rollback")
    assert warns("--check")


@pytest.mark.parametrize("is_stored", [True, False])
def test_a_revision_has_no_digest_of_a_build_secret(shop, builds, is_stored):
    values = ["NPM=summer", "API_KEY=summer", "SITE=https://shop.example.com:8443"]
    web = built(build={"args": ["API_KEY", "SITE"], "secrets": ["npm"]})
    shop.write({"web": web}, secrets={"npm": {"environment": "NPM"}})
    Path(".env").write_text("\n".join(values))
    if is_stored:
        for assignment in values:
            shop.succeed("variables", "set", assignment)

    shop.succeed("deploy")

    (config,) = shop.engine.configs(LABEL_REVISION_OF, "shop")
    inputs = read_facts(config.labels[LABEL_FACTS]).build_variables
    assert inputs.pop("SITE")
    assert inputs == ({"NPM": "version 1", "API_KEY": "version 1"} if is_stored else {})


def test_a_short_stored_secret_is_recorded_only_by_its_version(shop, builds):
    shop.write({"web": built(build={"args": ["ADMIN_PIN"]})})
    shop.succeed("variables", "set", "ADMIN_PIN=4821")

    shop.succeed("deploy")

    (config,) = shop.engine.configs(LABEL_REVISION_OF, "shop")
    assert read_facts(config.labels[LABEL_FACTS]).build_variables == {"ADMIN_PIN": "version 1"}


def test_variables_set_does_not_wait_for_a_leader(shop, builds):
    def disconnect(*_):
        raise requests.ConnectionError

    shop.write({"web": built("${LEVEL}")})
    shop.succeed("variables", "set", "LEVEL=1")
    shop.succeed("deploy")
    shop.before_call.append(disconnect)
    started = shop.swarm.now

    assert not recommends_no_build(shop, "LEVEL=2")
    assert shop.swarm.now - started < 10
