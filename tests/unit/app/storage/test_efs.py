"""A volume on EFS is created once, and does not start empty elsewhere without consent."""

import stat
import subprocess

import pytest

from quorate.app.storage import efs
from quorate.cli.cluster.render.status import ClusterState, shown
from quorate.cluster.read_status import _with_data
from quorate.contract.data_records import records_path
from quorate.contract.file_system import FILE_SYSTEM_ITEM

from ....memory_swarm.cluster import service
from ..release_services import container

CODE = "files-on-efs"
WEB = {"web": service() | {"volumes": ["uploads:/uploads"]}}


@pytest.fixture(autouse=True)
def _file_system(shop):
    shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test")


def release(shop, storage, *options, services=WEB):
    volumes = {"uploads": {"x-quorate": {"storage": storage}}}
    return shop.release(services, "--allow=not-pinned", *options, volumes=volumes)


@pytest.mark.parametrize("gone", [pytest.param("mount", marks=pytest.mark.slow), "stack", "cluster"])
def test_other_storage_needs_consent_when_no_service_mounts_the_files(shop, gone):
    if gone == "cluster":
        shop.table.write(FILE_SYSTEM_ITEM, document="fs.test", reattached="true")
    else:
        assert release(shop, "efs").code == 0
    if gone == "stack":
        shop.succeed("remove", "--yes")
    if gone == "mount":
        shop.given({"web": service()}, "--allow=volume-replaced")

    refused = release(shop, "pinned")

    assert refused.code == 1 and CODE in refused.output, refused.output
    assert CODE not in release(shop, "efs", "--check").output
    assert release(shop, "pinned", f"--allow={CODE}").code == 0
    assert release(shop, "pinned").code == 0


def test_a_file_system_without_backups_gets_a_warning(shop):
    assert "efsBackups" not in release(shop, "efs", "--check").output
    shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test", no_backups="true")

    result = release(shop, "efs", "--check")

    assert result.code == 0 and "efsBackups" in result.output


def test_status_names_the_volumes_without_a_backup(shop):
    def status():
        return shown(_with_data(shop.table, ClusterState("memory", 0, None, [])))

    assert release(shop, "efs").code == 0
    assert "efsBackups" not in status()
    shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test", no_backups="true")

    assert "no backup: shop_uploads. Set `efsBackups: true`" in status()
    damaged = {"Name": f"{records_path('memory')}/blog", "Value": "{", "Type": "String"}
    shop.table.session.client("ssm").put_parameter(**damaged, Overwrite=True, Tier="Intelligent-Tiering")
    assert "no backup: shop_uploads" in status()


def test_a_mark_another_file_system_or_a_new_name_needs_consent(shop):
    release(shop, "efs")
    marked = {"web": WEB["web"] | {"deploy": {"labels": {"quorate.volumes.disposable": "*"}}}}
    assert CODE in release(shop, "efs", services=marked).output

    shop.table.write(FILE_SYSTEM_ITEM, document="fs-2.test")
    assert CODE in release(shop, "efs").output

    shop.succeed("remove", "--yes")
    renamed = {"uploads": {"name": "media", "x-quorate": {"storage": "efs"}}}
    assert CODE in shop.release(WEB, volumes=renamed).output


@pytest.mark.parametrize(("replicas", "order"), [(1, "stop-first"), (2, "start-first")])
def test_a_server_whose_replicas_share_files_starts_its_new_task_first(shop, replicas, order):
    web = WEB["web"] | {"deploy": {"replicas": replicas}}
    caller = service(environment={"URL": "http://web:8000"})

    assert release(shop, "efs", services={"web": web, "caller": caller}).code == 0

    assert shop.engine.stack("shop").specs["shop_web"]["UpdateConfig"]["Order"] == order


def test_a_new_file_system_or_a_databases_volume_needs_no_consent(shop):
    assert CODE not in release(shop, "pinned", "--check").output

    shop.table.write(FILE_SYSTEM_ITEM, document="fs.test", reattached="true")
    cache = {"cache": {"image": "redis:7", "volumes": ["uploads:/data"]}}
    assert release(shop, "pinned", services=cache).code == 0


@pytest.mark.parametrize(
    ("volume", "placement"),
    [
        ({"x-quorate": {"storage": "pinned"}}, {}),
        pytest.param({"driver": "local-persist"}, {}, id="plugin", marks=pytest.mark.slow),
        pytest.param(
            {
                "name": "data-{{.Task.Slot}}",
                "driver_opts": {"type": "nfs", "o": "addr=files", "device": ":/{{.Task.Slot}}"},
            },
            {},
            marks=pytest.mark.slow,
        ),
        ({"driver_opts": {"type": "nfs", "o": "addr=files", "device": ":/"}}, {"max_replicas_per_node": 1}),
    ],
)
def test_replicas_with_their_own_files_or_nodes_stop_first(shop, volume, placement):
    for node in shop.swarm.nodes.values():
        node["Description"]["Engine"]["Plugins"].append({"Type": "Volume", "Name": "local-persist"})
    web = WEB["web"] | {"deploy": {"replicas": 2, "placement": placement}}
    caller = service(environment={"URL": "http://web:8000"})

    shop.given({"web": web, "caller": caller}, "--allow=not-pinned", volumes={"uploads": volume})

    assert shop.engine.stack("shop").specs["shop_web"]["UpdateConfig"]["Order"] == "stop-first"


@pytest.mark.slow
def test_copied_files_keep_their_modes_and_directories_are_writable(tmp_path):
    seed = tmp_path / "image"
    seed.mkdir(mode=0o750)
    (seed / "my keys").mkdir(mode=0o700)
    (seed / "my keys/signing.key").touch(mode=0o600)
    (tmp_path / "outside").mkdir(mode=0o700)
    (seed / "link").symlink_to(tmp_path / "outside")

    subprocess.run(["busybox", "sh", "-ec", efs._SCRIPT, "busybox", seed, tmp_path / "copy"], check=True)

    expected = {"copy": 0o777, "copy/my keys": 0o777, "copy/my keys/signing.key": 0o600, "outside": 0o700}
    assert {name: stat.S_IMODE((tmp_path / name).stat().st_mode) for name in expected} == expected


def test_a_new_image_creates_directories_only_for_a_new_volume(shop):
    assert release(shop, "efs").code == 0
    web = WEB["web"] | {"image": "registry.example.com/shop:2"}

    assert release(shop, "efs", services={"web": web}).code == 0
    assert len(shop.runs("shop_efs-directories")) == 1

    web["volumes"] = ["uploads:/uploads", "media:/media"]
    shop.given({"web": web}, volumes={key: {"x-quorate": {"storage": "efs"}} for key in ("uploads", "media")})
    assert len(shop.runs("shop_efs-directories")) == 2
    assert container(shop, "efs-directories")["Image"] == container(shop, "web")["Image"]


@pytest.mark.slow
def test_directories_that_were_never_created_use_the_next_image(shop):
    with pytest.MonkeyPatch.context() as patch:
        creator = efs._creator

        def failing(draft, owner):
            name = creator(draft, owner)
            draft.services[name]["environment"] = {"EXIT": "1"}
            return name

        patch.setattr(efs, "_creator", failing)
        assert release(shop, "efs").code == 1

    assert (
        release(
            shop,
            "efs",
            f"--allow={CODE}",
            services={"web": WEB["web"] | {"image": "registry.example.com/shop:2"}},
        ).code
        == 0
    )

    assert "shop:2" in container(shop, "efs-directories")["Image"]
