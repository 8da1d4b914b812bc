"""`--env-file` reads files as people write them, and never prints a value."""

from contextlib import suppress
from io import StringIO
from itertools import product

import pytest
from dotenv import dotenv_values

from quorate.errors import UsageError
from quorate.operations.deploy.read.env_files import read_env_files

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


def read(tmp_path, monkeypatch, value):
    """Return the value of X and the warnings."""
    monkeypatch.delenv("UNSET", raising=False)
    (tmp_path / "a").write_text(f"ONE=1\nEMPTY=\nX={value}\n")
    warnings = []
    return read_env_files([str(tmp_path / "a")], warnings.append)["X"], warnings


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        ("${UNSET-a}${EMPTY-b}${ONE-c}", "a1"),
        ("${UNSET:-a}${EMPTY:-b}${ONE:-c}", "ab1"),
        ("${UNSET+a}${EMPTY+b}${EMPTY:+c}${ONE:+d}", "bd"),
        ("${EMPTY?a}${ONE:?b}", "1"),
        ("${UNSET:-${EMPTY:-${ONE}}}", "1"),
        ('${UNSET:-{"a":1}}', '{"a":1}'),
        ("$${ONE}", "${ONE}"),
        (r'"\${ONE}\\${ONE}"', "${ONE}\\1"),
        ("pa$UNSET$1$", "pa$UNSET$1$"),
        ("'$ONE$$'", "$ONE$$"),
    ],
)
def test_env_files_expand_braced_variables_without_a_warning(tmp_path, monkeypatch, value, expected):
    assert read(tmp_path, monkeypatch, value) == (expected, [])


@pytest.mark.parametrize(
    ("value", "expected", "warning"),
    [
        ("hunter2$ONE", "hunter2$ONE", "keeps $ONE as text"),
        ("hunter2$$ONE$$", "hunter2$$ONE$$", "keeps its $$"),
        ("hunter2$${x", "hunter2$${x", "keeps its $$"),
        (r'"hunter2\$ONE\$"', r"hunter2\$ONE\$", "keeps the backslash"),
        (r'"hunter2\${x"', r"hunter2\${x", "keeps the backslash"),
        ("hunter2${UNSET}", "hunter2", "uses UNSET, which is not set"),
    ],
)
def test_an_ambiguous_dollar_sign_gets_one_warning_without_the_value(
    tmp_path, monkeypatch, value, expected, warning
):
    found, (message,) = read(tmp_path, monkeypatch, value)
    assert found == expected
    assert f"line 3: X {warning}" in message and "hunter2" not in message


@pytest.mark.parametrize("quote", ["", '"'])
def test_a_password_without_a_reference_is_read_as_before_or_refused(tmp_path, monkeypatch, quote):
    for characters in product("$\\{a", repeat=3):
        value = f"{quote}p{''.join(characters)}z{quote}"
        with suppress(UsageError):
            before = dotenv_values(stream=StringIO(f"X={value}"))["X"]
            assert read(tmp_path, monkeypatch, value)[0] == before


@pytest.mark.parametrize(
    ("value", "cause"),
    [
        ("${UNSET?set it}", r"requires a value for UNSET \(set it\)"),
        ("${EMPTY:?}", "requires a value for EMPTY"),
        ("${hunter2", "has an invalid"),
        ("${ONE:hunter2}", "has an invalid"),
        pytest.param("${UNSET-" * 50 + "}" * 50, "nests", id="nesting"),
    ],
)
def test_an_invalid_or_required_reference_is_refused_with_its_line(tmp_path, monkeypatch, value, cause):
    with pytest.raises(UsageError, match=f"line 3: X {cause}") as error:
        read(tmp_path, monkeypatch, f"hunter2{value}")
    assert "hunter2" not in str(error.value)


def test_env_files_that_expand_beyond_the_size_of_an_environment_are_refused(tmp_path):
    (tmp_path / "a").write_text(f"A={'x' * 90_000}\n" + "".join(f"B{n}=${{A}}\n" for n in range(20)))
    with pytest.raises(UsageError, match="in total"):
        read_env_files([str(tmp_path / "a")])
