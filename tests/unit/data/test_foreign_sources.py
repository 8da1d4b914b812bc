"""Manifests and URLs that Quorate did not write."""

import os

import pytest

from quorate.data.exports import MANIFEST, ExportedFile, read_manifest, whole_file
from quorate.data.postgres.url import login_of
from quorate.errors import Failed, UsageError

ADDRESS = "me:secret@old:5432/shop"


@pytest.mark.parametrize("name", ["..", "", "directory", "link"])
def test_a_manifest_names_only_regular_files_of_its_export(tmp_path, name):
    export = tmp_path / "export"
    (export / "directory").mkdir(parents=True)
    (export / "link").symlink_to("..")
    entry = ExportedFile("volume", "uploads", (), name, (export / name).stat().st_size)

    with pytest.raises(Failed, match="not a regular file"):
        whole_file(export, entry)


def test_an_oversized_manifest_is_refused_by_its_size(tmp_path):
    with (tmp_path / MANIFEST).open("wb") as file:
        file.truncate(2 * 10**9)

    with pytest.raises(Failed, match="has 2,000,000,000 bytes, but a manifest has at most 1,000,000"):
        read_manifest(tmp_path)


def test_a_manifest_that_is_a_pipe_is_not_read(tmp_path):
    os.mkfifo(tmp_path / MANIFEST)

    with pytest.raises(Failed, match="not a regular file"):
        read_manifest(tmp_path)


@pytest.mark.parametrize(
    "template",
    [
        '"postgresql://{}?schema=public"\r\n',
        "'postgres://{}?pool=20'",
        "postgresql://{}?serverVersion=16&charset=utf8",
        "postgis://{}",
        "ecto://{}?pool_size=10",
        "jdbc:postgresql://{}",
    ],
)
def test_a_frameworks_url_gives_the_same_login(template):
    assert login_of(template.format(ADDRESS)) == login_of(f"postgres://{ADDRESS}")


@pytest.mark.parametrize(
    ("query", "mode"), [("ssl=true", b"require"), ("sslmode=verify-full&ssl=true", b"verify-full")]
)
def test_a_request_for_tls_is_kept(query, mode):
    assert b"PGSSLMODE=" + mode in login_of(f"ecto://{ADDRESS}?{query}")


@pytest.mark.parametrize("template", ["mysql://{}", "URL=postgres://{}", "postgres://{}?sslaccept=strict"])
def test_another_fault_is_not_blamed_on_the_password(template):
    with pytest.raises(UsageError) as error:
        login_of(template.format(ADDRESS))

    assert "encode" not in str(error.value) and "secret" not in str(error.value)
