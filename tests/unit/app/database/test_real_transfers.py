"""`quorate data` with real PostgreSQL and tar."""

import tarfile

import pytest

from quorate.contract.file_system import FILE_SYSTEM_ITEM

from ...data.local_tasks import local_tasks
from .real_rds import app, url

pytestmark = pytest.mark.slow


def test_an_export_undoes_a_destructive_migration_without_running_it_again(shop, rds, tmp_path, monkeypatch):
    local_tasks(monkeypatch, rds, tmp_path)
    shop.table.write(FILE_SYSTEM_ITEM, document="fs-1.test")
    services = app(sql="DROP TABLE IF EXISTS orders")
    services["web"]["volumes"] = ["uploads:/uploads"]
    shop.given(services, volumes={"uploads": {"x-quorate": {"storage": "efs"}}})
    upload = tmp_path / "shop_uploads" / "logo"
    upload.parent.mkdir()
    upload.write_text("first")
    rds.psql(url(), "CREATE TABLE orders AS SELECT 42").check_returncode()
    shop.succeed("data", "export", "../export")
    rds.psql(url(), "DROP TABLE orders").check_returncode()
    upload.write_text("second")

    result = shop.succeed("data", "import", "../export", "--yes", "--json")

    assert rds.psql(url(), "TABLE orders").stdout == "42\n"
    assert upload.read_text() == "first"
    assert "`quorate deploy --rerun migrate`" in result.stderr
    with tarfile.open(tmp_path / "export" / "uploads.tar.gz") as archive:
        assert archive.extractfile("./logo").read() == b"first"
    shop.succeed("data", "restore", result.document["kept"], "--yes")
    assert "does not exist" in rds.psql(url(), "TABLE orders").stderr
    assert upload.read_text() == "second"
