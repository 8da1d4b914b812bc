"""On real engines, a deployment keeps its data and its tasks, and names what Swarm does not report."""

import io
import json
import shutil

import pytest

from quorate_lab.hosts.registry import ADDRESS, busybox_rootfs, push_rootfs

from .deploying import PINNED
from .pinned_shop import running_shop

pytestmark = pytest.mark.part("data")


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    with running_shop(tmp_path_factory.mktemp("shop")) as running:
        yield running


def push(shop, tag, *instructions):
    push_rootfs(shop.site.manager(), io.BytesIO(busybox_rootfs()), "data", tag, instructions)
    return f"{ADDRESS}/data:{tag}"


def deploy(shop, stack, services, *options, code=0, **sections):
    path = shop.directory / f"{stack}.yaml"
    path.write_text(json.dumps({"services": services, "volumes": {"data": {}}, **sections}))
    result = shop.deployer.deploy(str(path), "--json", *options, stack=stack)
    assert result.code == code, result.said
    assert "level=" not in result.said and "Each node will access" not in result.said
    return result.document | {"codes": {finding["code"] for finding in result.document["findings"]}}


def test_data_in_an_images_volume_is_deleted_only_with_consent(shop):
    image = push(shop, "volume", "VOLUME /srv/db/data")

    def database(version):
        db = shop.deployer.service(version, labels=PINNED)
        return {"db": db | {"image": image, "volumes": ["data:/srv/db"]}}

    first = deploy(shop, "bypass", database("1"))
    assert "anonymous-volume" in first["codes"]
    assert [volume["name"] for volume in first["new_volumes"]] == ["bypass_data"]

    assert "volume-bypassed" in deploy(shop, "bypass", database("2"), code=1)["codes"]
    assert shop.deployer.running("bypass") == ["db 1"]

    deploy(shop, "bypass", database("2"), "--delete-volumes", "bypass_db:/srv/db/data")
    assert shop.deployer.running("bypass") == ["db 2"]


def test_an_images_volume_is_not_data_while_it_holds_only_mounted_files(shop):
    (shop.directory / "app.cfg").write_text("a=1")
    sections = {kind: {"app": {"file": "app.cfg"}} for kind in ("configs", "secrets")}
    settings = {kind: [{"source": "app", "target": f"/etc/app/{kind}/app.cfg"}] for kind in sections}
    settings["image"] = push(shop, "settings", "VOLUME /etc/app")

    def codes(version, *options, code=0):
        web = shop.deployer.service(version) | settings
        return deploy(shop, "settings", {"web": web}, *options, code=code, **sections)["codes"]

    assert "anonymous-volume" not in codes("1") | codes("2", "--check")

    task = shop.site.tasks("settings_web", 1)[1]
    for size in (1, 20_000_000):
        shop.site.run_in(task, f"dd if=/dev/zero of=/etc/app/key bs={size} count=1")
        assert "anonymous-volume" in codes("2", "--check", code=1)
    assert shop.site.run_in(task, "cat /etc/app/configs/app.cfg").strip() == "a=1"


def test_a_migration_runs_on_its_data_and_a_failed_lookup_repeats_nothing(shop):
    common = {"image": push(shop, "release"), "volumes": ["data:/data"]}

    def release(version):
        migrated = {"depends_on": {"migrate": {"condition": "service_completed_successfully"}}}
        return {
            "migrate": shop.deployer.service(version, f"echo {version} >>/data/schema") | common,
            "app": shop.deployer.service(version, labels=PINNED) | common | migrated,
        }

    for version in "12":
        deploy(shop, "home", release(version))
    task = shop.site.tasks("home_app", 1)[1]

    (tag,) = shop.site.lab.names.directory.glob("registry/**/repositories/data/_manifests/tags/release")
    shutil.rmtree(tag)
    deploy(shop, "home", release("2"), code=1)
    again = deploy(shop, "home", release("2"), "--allow", "image-missing")

    assert "image-missing" in again["codes"]
    assert [change["action"] for change in again["changes"]] == ["unchanged"] * 2
    assert shop.site.tasks("home_app", 1)[1]["ID"] == task["ID"]
    assert shop.site.run_in(task, "cat /data/schema").split() == ["1", "2"]


def test_a_health_check_is_named_although_the_task_exits_with_0(shop):
    web = shop.deployer.service("1", "trap 'exit 0' TERM; sleep 1000 & wait", restart_policy={"delay": "1s"})
    probe = {"test": "echo the database is unreachable; exit 1", "interval": "1s", "retries": 2}
    error = deploy(shop, "sick", {"web": web | {"healthcheck": probe, "stop_grace_period": "10s"}}, code=1)[
        "error"
    ]
    assert "unhealthy" in error and "the database is unreachable" in error
