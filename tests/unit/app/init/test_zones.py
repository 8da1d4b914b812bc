"""`init` chooses RDS and EFS only where the application works with them."""

import json
import shutil

import pytest

from quorate.app.init.decide import decide
from quorate.app.init.decisions import Target
from quorate.cli import init
from quorate.errors import UsageError
from quorate.resources import resource_path

TARGET = Target("shop-prod", "us-east-1", zones=3, efs=True, without_rds="")
PASSWORD = {"POSTGRES_PASSWORD": "x"}
POSTGRES = {"image": "postgres:17-alpine", "environment": PASSWORD}


@pytest.mark.parametrize(
    ("keys", "expected"),
    [
        ({}, 17),
        ({"image": "pgvector/pgvector:0.8.0-pg16"}, 16),
        ({"image": "docker.io/postgis/postgis:15-3.4@sha256:0"}, 15),
        ({"image": "postgres"}, "no major version"),
        ({"image": "postgres:12"}, "older than"),
        ({"image": "timescale/timescaledb:latest-pg17"}, "its image is not"),
        ({"image": "supabase/postgres:15.1"}, "its image is not"),
        ({"environment": {}}, "no POSTGRES_PASSWORD"),
        ({"environment": PASSWORD | {"POSTGRES_HOST_AUTH_METHOD": "trust"}}, "without a password"),
        ({"environment": PASSWORD | {"POSTGRES_USER": "quorate"}}, "reserved"),
        ({"environment": PASSWORD | {"POSTGRES_INITDB_ARGS": "--lc-collate=C"}}, "INITDB"),
        ({"command": ["postgres", "-c", "wal_level=logical"]}, "options"),
    ],
)
def test_only_a_compatible_service_goes_to_rds(tmp_path, keys, expected):
    decisions = decide(tmp_path, {"services": {"db": POSTGRES | keys}}, TARGET, lambda _: None)

    if isinstance(expected, int):
        assert decisions.databases == {"db": expected}
    else:
        assert not decisions.databases and expected in decisions.services["db"].stays_container


@pytest.mark.parametrize(
    ("path", "url", "other", "storage"),
    [
        ("/app/uploads", "", {}, "efs"),
        ("/app/data", "", POSTGRES, "efs"),
        ("/app/data", "", {"image": "redis:7"}, "durable"),
        ("/app/data", "sqlite:///data/queue", POSTGRES, "durable"),
        ("/app/media", "file:/app/media/app.db", {}, "durable"),
        ("/data", "sqlite", POSTGRES, "durable"),
        ("/photoapp", "", {}, "durable"),
        ("/app/photos", "", {}, "durable"),
        ("/app/db", "", POSTGRES, "durable"),
        ("/rails/storage", "", POSTGRES, "durable"),
    ],
)
def test_uploads_go_to_efs_and_database_files_never_do(tmp_path, path, url, other, storage):
    (tmp_path / "storage").mkdir()
    (tmp_path / "Dockerfile").write_text("FROM scratch\nENV STORE=/app/photos/index.db\n")
    (tmp_path / "storage/cache.sqlite3").touch()
    web = {"build": {"context": str(tmp_path)}, "ports": [{"target": 80}], "environment": {"URL": url}}
    web["volumes"] = [{"type": "volume", "source": "files", "target": path}]

    decisions = decide(
        tmp_path, {"services": {"web": web, "db": other}, "volumes": {"files": {}}}, TARGET, lambda _: None
    )

    assert decisions.storage["files"] == storage
    assert (
        (decisions.services["web"].replicas == 2)
        == (storage == "efs")
        != bool(decisions.services["web"].stops_for)
    )


@pytest.mark.parametrize(
    ("path", "other", "storage"),
    [
        ("/app/storage", POSTGRES, "efs"),
        ("/app/uploads", POSTGRES, "efs"),
        ("/app/storage", {}, "pinned"),
        ("/run/sockets", POSTGRES, "pinned"),
        ("/app/db/storage", POSTGRES, "pinned"),
    ],
)
def test_uploads_that_a_worker_shares_do_not_depend_on_one_node(tmp_path, path, other, storage):
    user = {"image": "vendor/app", "volumes": [{"type": "volume", "source": "files", "target": path}]}
    model = {"services": {"web": user, "worker": user, "db": other}, "volumes": {"files": {}}}

    assert decide(tmp_path, model, TARGET, lambda _: None).storage["files"] == storage


@pytest.mark.slow
def test_the_example_gets_rds_and_efs_for_under_180_usd(tmp_path, capsys, real_compose):
    root = shutil.copytree(resource_path("examples/app"), tmp_path / "shop")
    command = [str(root), "--region=us-east-1", "--domain=example.com"]
    with pytest.raises(UsageError, match="two zones"):
        init.run([*command, "--zones=use1-az1", "--database=managed"])
    command += ["--size=small", "--zones=use1-az1,use1-az2,use1-az4"]
    init.run([*command, "--database=container", "--check"])
    declined = capsys.readouterr().out
    assert "hourly snapshots" in declined and "still depends on one zone: volume data" in declined

    for _ in range(2):
        init.run([*command, "--json"])
        cost = json.loads(capsys.readouterr().out)["cost"]
        assert "Multi-AZ RDS" in str(cost) and cost["monthly"] < 180
    assert "database: db" in (root / "compose.quorate.yaml").read_text()
