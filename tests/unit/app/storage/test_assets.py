"""With `quorate.assets`, each task serves the files of both releases, and they do not count as data."""

import shutil

import pytest

from quorate.contract.file_system import FILE_SYSTEM_ITEM
from quorate.deploy.revisions import store
from quorate.swarm.data.record import data_of

from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import has_task, run_until
from ..asset_site import PATH, RUN, AssetSite, read_tree
from ..release_services import MIGRATED, migrated

slow = pytest.mark.slow


@pytest.fixture
def assets(shop, tmp_path, monkeypatch):
    return AssetSite(shop, tmp_path, monkeypatch)


def copies(shop):
    return sum(task.name == RUN for task in shop.swarm.history)


def test_both_releases_files_are_served_through_a_release_and_a_rollback(shop, assets):
    assets.release("a", {"a.js": "a", "logo.svg": "old"})
    missing = assets.watch()

    assets.release("b", {"chunks/b.js": "b", "logo.svg": "new"})
    assert assets.served() == {"a.js": "a", "chunks/b.js": "b", "logo.svg": "new"}

    shop.succeed("rollback")
    assert assets.served() == {"a.js": "a", "chunks/b.js": "b", "logo.svg": "old"}
    assert missing == set()
    assert RUN not in [own.name for own in shop.swarm.services.values()]


@pytest.mark.slow
def test_only_a_release_with_other_files_displaces_the_earlier_ones(assets):
    assets.release("a")
    assets.release("b")

    assets.release("backend-only", {"b.js": "b"})
    assert assets.served().keys() == {"a.js", "b.js"}

    assets.release("c")
    assert assets.served().keys() == {"b.js", "c.js"}


@pytest.mark.slow
def test_a_failed_release_changes_no_served_file_and_displaces_none(shop, assets):
    assets.release("a")
    assets.release("b", {"b.js": "b", "logo.svg": "good"})
    before = assets.served()

    broken = assets.web("bad", {"bad.js": "", "a.js": "bad", "logo.svg": "bad"}, script="exit 1")
    assert shop.release({"web": broken}).code == 1
    assert assets.served() == before | {"bad.js": ""}

    assert shop.release({"web": assets.web("worse", script="exit 1")}).code == 1
    assert assets.served() == before | {"worse.js": "worse"}


@slow
def test_another_services_copy_does_not_strand_a_failed_releases_files(shop, assets):
    def stack(web, migrate="exit 0"):
        migration = migrated(web["image"], migrate=migrate)["migrate"]
        return {"admin": assets.web("x"), "web": web | {"depends_on": MIGRATED}, "migrate": migration}

    shop.given(stack(assets.web("a")))
    for bad in ("bad1", "bad2"):
        web = assets.web(bad, {f"{bad}.js": "", "new.css": bad})
        assert shop.release(stack(web, migrate="exit 1")).code == 1
    shop.given(stack(assets.web("c", {"c.js": "c", "new.css": "good"})))

    shop.given(stack(assets.web("a")))

    assert assets.served() == {"a.js": "a", "c.js": "c", "new.css": "good"}


def test_an_unchanged_release_copies_files_that_are_gone_and_restarts_nothing(shop, assets):
    assets.release("a")
    shutil.rmtree(assets.efs / ".quorate-assets")

    assets.release("a")

    assert assets.served() == {"a.js": "a"}
    assert sum(task.name == "shop_web" for task in shop.swarm.history) == 2


def test_assets_are_not_data(shop, assets):
    web = assets.web("a") | {"deploy": {"labels": {"quorate.assets": PATH}}}
    shop.given({"web": web, "caller": service(environment={"URL": "http://web:8000"})})
    specs = shop.engine.stack("shop").specs

    assert specs["shop_web"]["UpdateConfig"]["Order"] == "start-first"
    assert data_of(specs) == ()
    assert "quorate-assets" not in shop.succeed("remove", "--yes").output


@slow
def test_the_label_can_be_added_and_removed_without_consent(shop, assets):
    plain = assets.web("a") | {"deploy": {"replicas": 2}}
    shop.given({"web": plain})
    spec = shop.engine.stack("shop").specs["shop_web"]
    assert copies(shop) == 0

    assets.release("a")
    assert assets.served() == {"a.js": "a"}

    shop.given({"web": plain})
    assert shop.engine.stack("shop").specs["shop_web"] == spec


@pytest.mark.parametrize("path", ["/app/dist", pytest.param(f"{PATH}/empty", marks=slow)])
def test_a_path_without_files_is_refused_before_anything_changes(shop, assets, path):
    assets.release("a")
    before = (shop.engine.stack("shop").specs, sorted(assets.efs.rglob("*")), shop.names("config"))
    (assets.image("b") / "empty").mkdir(parents=True)

    result = shop.release({"web": assets.web("b", path=path)})

    assert result.code == 1 and f"has no file in {path}" in result.output
    assert (shop.engine.stack("shop").specs, sorted(assets.efs.rglob("*")), shop.names("config")) == before


def test_an_invalid_path_or_an_overlapping_mount_is_refused(shop, assets):
    paths = ["", "dist/assets", "/", "/app/../etc", "/a,/b", "/proc/1", "/.quorate", "/" + "a" * 200]
    services = {f"bad{index}": assets.web("a", path=path) for index, path in enumerate(paths)}
    services["above"] = assets.web("a", tmpfs=["/app"])
    services["below"] = assets.web("a", configs=[{"source": "env", "target": f"{PATH}/env.js"}])
    services["uploads"] = assets.web("a", volumes=[f"uploads:{PATH}/uploads"])
    volumes = {"uploads": {"x-quorate": {"storage": "efs"}}}

    result = shop.release(services, "--json", configs={"env": {"file": "compose.yaml"}}, volumes=volumes)

    refused = {item["subject"] for item in result.document["findings"] if item["code"] == "unusable-mount"}
    assert result.code == 1 and refused == {f"shop_{name}" for name in services}
    assert shop.swarm.history == []


def test_a_cluster_without_efs_gets_the_remedy(shop, assets):
    shop.table.write(FILE_SYSTEM_ITEM, document="")

    result = shop.release({"web": assets.web("a")})

    assert result.code == 1 and "pulumi config set quorate:efs true" in result.output


def test_a_check_copies_nothing(shop, assets):
    assert shop.release({"web": assets.web("a")}, "--check").code == 0
    assert list(assets.efs.iterdir()) == []


def test_a_failed_copy_shows_its_cause_and_changes_no_service(shop, assets):
    (assets.efs / ".quorate-assets").write_text("")

    result = shop.release({"web": assets.web("a")})

    assert result.code == 1 and "Not a directory" in result.output
    assert shop.swarm.services == {}


@slow
def test_an_image_without_a_digest_is_refused(shop, assets):
    shop.swarm.registry.error = (500, "unavailable")

    result = shop.release({"web": assets.web("a")})

    assert result.code == 1 and "needs the digest of web:a" in result.output


@pytest.mark.slow
def test_a_rollback_copies_files_that_are_gone(shop, assets):
    assets.release("a")
    assets.release("b")
    shutil.rmtree(assets.efs / ".quorate-assets")

    shop.succeed("rollback")

    assert assets.served() == {"a.js": "a"}


@slow
def test_a_release_that_adds_the_label_warns_if_it_also_changes_the_image(shop, assets):
    plain = assets.web("a") | {"deploy": {"replicas": 2}}
    shop.given({"web": plain})
    assert "assets are not kept" not in assets.release("a").output
    assert "assets are not kept" not in assets.release("b").output
    shop.given({"web": plain})

    assert "assets are not kept" in assets.release("c").output


@slow
def test_another_services_copy_keeps_the_files_of_running_tasks(shop, assets):
    shop.given({"admin": assets.web("x"), "web": assets.web("a")})
    for config in shop.engine.configs(store.LABEL_REVISION_OF, "shop"):
        shop.engine.remove_config(config)

    shop.given({"admin": assets.web("y"), "web": assets.web("b")})

    assert assets.served().keys() == {"a.js", "b.js"}


@slow
def test_a_rollback_to_an_old_revision_keeps_the_running_releases_files(shop, assets):
    for version in "abcd":
        assets.release(version)
    missing = assets.watch()

    shop.succeed("rollback", "2")

    assert assets.served().keys() == {"b.js", "d.js"}
    assert missing == set()


@slow
def test_files_go_with_their_revisions_and_nothing_else_is_deleted(shop, assets, monkeypatch):
    monkeypatch.setattr(store, "MAX_REVISIONS", 2)
    others = {"shop_uploads/photo": "data", ".quorate-assets/shop-staging/sets/1/a.js": "staging"}
    for name, text in others.items():
        (assets.efs / name).parent.mkdir(parents=True)
        (assets.efs / name).write_text(text)

    for version in "abcdefgh":
        assets.release(version)

    names = {name.rpartition("/")[2] for name in read_tree(assets.efs / ".quorate-assets/shop")}
    views = list(assets.efs.glob(".quorate-assets/shop/views/*"))
    assert "a.js" not in names
    assert len(views) == len(store.read_revisions(shop.engine, "shop")) + 1
    assert read_tree(assets.efs).items() >= others.items()


@slow
def test_another_environment_and_another_service_have_their_own_files(shop, assets):
    shop.given({"web": assets.web("a"), "admin": assets.web("admin")})
    shop.write({"web": assets.web("b")})

    shop.succeed("deploy", "--env", "staging")

    assert assets.served().keys() == {"a.js"}
    assert assets.served("shop_admin").keys() == {"admin.js"}
    assert assets.served("shop-staging_web").keys() == {"b.js"}


@slow
def test_a_release_to_a_stopped_application_keeps_the_earlier_files(shop, assets):
    assets.release("a")
    shop.succeed("stop")

    assets.release("b")
    shop.succeed("start")

    assert assets.served().keys() == {"a.js", "b.js"}


@pytest.mark.parametrize("moment", ["copy", pytest.param("update", marks=slow)])
@pytest.mark.parametrize("ending", ["kill", pytest.param("ctrl-c", marks=slow)])
def test_another_release_completes_after_an_interrupted_one(shop, assets, moment, ending):
    assets.release("a")
    missing = assets.watch()
    assets.seconds = 5
    shop.write({"web": assets.web("b")})
    moments = {"copy": lambda: copies(shop) == 2, "update": has_task(shop, "shop_web", "b", "running")}
    run_until(shop, moments[moment], ending, "deploy")

    assets.release("c")

    assert assets.served().keys() == {"a.js", "c.js"} | ({"b.js"} if moment == "update" else set())
    assert missing == set()
    _, first, second = (task for task in shop.swarm.history if task.name == RUN)
    assert first.started is None or first.ended <= second.started


@slow
def test_a_long_copy_is_marked_so_that_the_steward_leaves_it(shop, assets):
    assets.seconds = 150
    marks = []
    shop.swarm.on_step.append(
        lambda: marks.extend(own.spec["Labels"] for own in shop.swarm.services.values() if own.name == RUN)
    )

    shop.given({"web": assets.web("a"), "worker": service()})

    assert "quorate-attached" in marks[-1] and copies(shop) == 1
