"""Only volumes of plain files get a store, and the others are named."""

import pytest

from quorate.contract.labels import LABEL_DISPOSABLE
from quorate.data.copies import check_sources
from quorate.data.plans import Plan, Replacement
from quorate.errors import Failed
from quorate.swarm.data.record import Copy

from .conftest import service


@pytest.mark.parametrize(
    ("settings", "remedy"),
    [
        ({"image": "mysql:8"}, "mysqldump"),
        ({"path": "/var/lib/mysql"}, "mysqldump"),
        ({"image": "bitnami/mongodb"}, "mongodump"),
        ({"image": "redis:7"}, "redis-cli"),
        ({"image": "clickhouse/clickhouse-server"}, "backup tool"),
        ({"image": "postgres:17", "path": "/backups"}, "tar -czf - -C /backups"),
        ({"image": "postgres:17", "path": "/var/lib/postgresql/backups"}, "tar"),
        ({"image": "postgres:17", "path": "/var/lib/postgresql/data", "env": ["PGDATA=/db"]}, "tar"),
        ({"volume": ""}, "tar -czf - -C /app/uploads"),
        ({"volume": "/srv/uploads", "mount": {"Type": "bind"}}, "tar -czf - -C /app/uploads"),
        ({"volume": "", "image": "mysql:8"}, "mysqldump"),
        ({"volume": "shop_{{.Task.Slot}}"}, "tar"),
        ({"options": {"type": "nfs", "o": "addr=10.0.0.9", "device": ":/files"}}, "tar"),
        ({"options": {"type": "none", "o": "bind", "device": "/srv"}}, "tar"),
        ({"labels": {LABEL_DISPOSABLE: "uploads"}}, "tar"),
        ({"pin": None}, "quorate exec web"),
    ],
)
def test_a_volume_that_cannot_be_switched_is_named_with_a_remedy(find, settings, remedy):
    found = find(service(**settings))

    assert not found.stores
    assert [remedy in omission.remedy for omission in found.left_out] == [True]


@pytest.mark.parametrize(
    "settings", [{"path": "/var/lib/postgresql/data"}, {"path": "/db", "env": ["PGDATA=/db/17"]}]
)
def test_the_directory_of_postgresql_is_neither_copied_nor_named(find, settings):
    found = find(service(), service("shop_db", volume="shop_data", image="postgres:17", **settings))

    assert [store.name for store in found.stores] == ["uploads"]
    assert not found.left_out


def test_a_volume_that_another_stack_mounts_is_not_replaced(find, tmp_path):
    (store,) = find(service(), service("blog_web")).stores

    with pytest.raises(Failed, match="blog_web also mounts it"):
        store.check(tmp_path)


def test_a_volume_that_another_stack_mounts_is_not_restored(find, tmp_path):
    (store,) = find(service(), service("blog_web")).stores
    (tmp_path / ".quorate-copies/shop_uploads/kept").mkdir(parents=True)
    plan = Plan([Replacement(store, "copy kept")], "", starts=True, restored=Copy("kept", 0, "", ()))

    with pytest.raises(Failed, match="blog_web also mounts it"):
        check_sources(plan)


@pytest.mark.parametrize(
    "settings",
    [
        {"volume": "/var/run/docker.sock", "mount": {"Type": "bind"}},
        {"volume": "/etc/localtime", "mount": {"Type": "bind", "ReadOnly": True}},
        {"volume": "", "mount": {"Type": "tmpfs"}},
        {"volume": "", "labels": {LABEL_DISPOSABLE: "/app/uploads"}},
        {"volume": "", "image": "postgres:18", "path": "/var/lib/postgresql"},
    ],
)
def test_a_mount_without_data_of_its_own_is_not_named(find, settings):
    assert not find(service(**settings)).left_out


@pytest.mark.parametrize(
    ("settings", "warns"),
    [
        ({"image": "getmeili/meilisearch:v1"}, True),
        ({"path": "/db", "env": ["PGDATA=/db"]}, True),
        ({"image": "postgres-backup", "path": "/backups/postgresql"}, False),
    ],
)
def test_a_server_that_stop_stops_is_exported_with_a_warning(find, notes, tmp_path, settings, warns):
    (store,) = find(service(**settings)).stores
    (tmp_path / "shop_uploads").mkdir()
    chunks = []

    store.export(chunks.append, lambda _: None)

    assert chunks
    assert any("may be inconsistent" in note for note in notes) == warns
