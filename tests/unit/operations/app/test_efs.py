"""A volume whose files are on EFS does not start empty elsewhere without consent."""

import pytest

from quorate.contract.file_system import FILE_SYSTEM_ITEM

from ....memory_swarm.cluster import service

CODE = "files-on-efs"
WEB = {"web": service() | {"volumes": ["uploads:/uploads"]}}


@pytest.fixture(autouse=True)
def _file_system(shop):
    shop.rules = 2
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
