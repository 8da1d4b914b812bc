"""Every reader of a user's text file accepts a byte order mark, and has one error for other encodings."""

import io
import os

import pytest

from quorate.cli.data.import_data import _read_url
from quorate.cli.planner.files import read_json
from quorate.deploy.read.compose_document import read_document
from quorate.deploy.read.env_files import read_env_text
from quorate.image.variables import own_variables
from quorate.project.github.vendoring import vendored_version
from quorate.pulumi_project import _read_yaml
from quorate.text_files import NotUtf8, searchable_text

READERS = {
    "compose.yaml": ("a: {é: 1}", lambda file: list(read_document(str(file)).section("a"))),
    ".env": ("A=é", lambda file: read_env_text(str(file))),
    "Pulumi.prod.yaml": ("a: é", _read_yaml),
    "prices.json": ('{"a": "é"}', lambda file: read_json(str(file), "the price list")),
    "image.pkrvars.hcl": ('region = "é"', lambda file: own_variables("region", file)),
}


@pytest.mark.parametrize("name", READERS)
def test_a_byte_order_mark_changes_nothing(tmp_path, name):
    text, read = READERS[name]
    (file := tmp_path / name).write_text(text, "utf-8")
    expected = read(file)
    file.write_text(text, "utf-8-sig")
    assert read(file) == expected
    assert "é" in str(expected)


@pytest.mark.parametrize("encoding", ["utf-16", "cp1252"])
@pytest.mark.parametrize("name", READERS)
def test_another_encoding_is_refused_with_the_name_and_the_fix(tmp_path, monkeypatch, name, encoding):
    text, read = READERS[name]
    monkeypatch.chdir(tmp_path)
    (file := (tmp_path / name).relative_to(tmp_path)).write_text(text, encoding)
    with pytest.raises(NotUtf8, match=f"{name}'? is not UTF-8. Save it as UTF-8"):
        read(file)


def test_requirements_in_another_encoding_are_refused_instead_of_rewritten(tmp_path):
    (tmp_path / "requirements.txt").write_text("# café\n", "cp1252")
    with pytest.raises(NotUtf8, match="requirements"):
        vendored_version(tmp_path)


def test_a_piped_url_may_start_with_a_byte_order_mark(monkeypatch):
    monkeypatch.setattr("sys.stdin", io.TextIOWrapper(io.BytesIO("postgres://db\r\n".encode("utf-8-sig"))))
    assert _read_url() == "postgres://db"


def test_another_programs_file_is_searched_in_any_encoding(tmp_path):
    (tmp_path / "nginx.conf").write_bytes(b"# caf\xe9\r\nlisten 80;\r\n")
    os.mkfifo(tmp_path / "pipe")
    assert searchable_text(tmp_path / "nginx.conf") == "# caf\ufffd\nlisten 80;\n"
    assert searchable_text(tmp_path / "pipe") == searchable_text(tmp_path / "missing") == ""
