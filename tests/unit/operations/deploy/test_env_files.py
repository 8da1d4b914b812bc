"""`--env-file` reads files as people write them, and never prints a value."""

import pytest

from quorate.errors import UsageError
from quorate.operations.deploy.env_files import read_env_files

TEXT = "# note\n\nexport TAG = 1 # why\nIMAGE=\"web:${TAG}\"\nLITERAL='${TAG} #é'\nEMPTY=\nURL=a=b#c\n"


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_env_files_support_quotes_comments_and_references(tmp_path, encoding, newline, monkeypatch):
    monkeypatch.delenv("TAG", raising=False)
    (tmp_path / "a").write_text(TEXT, encoding, newline=newline)
    (tmp_path / "b").write_text("TAG=2")
    expected = {"TAG": "2", "IMAGE": "web:1", "LITERAL": "${TAG} #é", "EMPTY": "", "URL": "a=b#c"}
    assert read_env_files([str(tmp_path / name) for name in "ab"]) == expected


@pytest.mark.parametrize(
    ("content", "cause"),
    [
        (b"A=1\n\nB: hunter2", "line 3"),
        (b'A="hunter2', "line 1"),
        (b"A=hunter2\0", "line 1"),
        (b"A=hunter2\xe9", "UTF-8"),
        pytest.param(b"A=hunter2\n" + b"A=${A}${A}\n" * 50, "exceeds", id="expansion"),
        (None, "cannot read"),
    ],
)
def test_an_invalid_env_file_is_refused_without_showing_values(tmp_path, content, cause):
    if content:
        (tmp_path / "a").write_bytes(content)
    with pytest.raises(UsageError, match=cause) as error:
        read_env_files([str(tmp_path / "a")])
    assert "hunter2" not in str(error.value)
