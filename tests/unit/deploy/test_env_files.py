"""`--env-file` reads files as people write them, and never prints a value."""

import random
from io import StringIO
from itertools import product

import pytest
from dotenv import dotenv_values
from dotenv.parser import parse_stream

from quorate.deploy.read import env_files
from quorate.deploy.read.env_files import NAME, read_variables
from quorate.errors import UsageError

TEXT = "# note\n\nexport TAG = 1 # why\nIMAGE=\"web:${TAG}\"\nLITERAL='${TAG} #é'\nEMPTY=\nURL=a=b#c\n"


def read_env_files(names, warnings=None):
    """Return the variables, and append each difference from Docker Compose to `warnings`."""
    found = [] if warnings is None else warnings
    return read_variables(names, lambda _name, line, message: found.append(f"line {line}: {message}"))


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig"])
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
    return read_env_files([str(tmp_path / "a")], warnings)["X"], warnings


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
        ("pa$1$", "pa$1$"),
        ("'$ONE$$'", "$ONE$$"),
    ],
)
def test_env_files_expand_braced_variables_without_a_warning(tmp_path, monkeypatch, value, expected):
    assert read(tmp_path, monkeypatch, value) == (expected, [])


@pytest.mark.parametrize(
    ("value", "expected", "warning"),
    [
        ("hunter2$ONE", "hunter2$ONE", "keeps $ONE as text"),
        ("pa$hunter2", "pa$hunter2", "keeps a $ that starts a variable"),
        ("pa${hunter2", "pa${hunter2", "keeps an invalid ${"),
        ("${sys:hunter2}/${ONE}", "${sys:hunter2}/1", "keeps an invalid ${"),
        ("hunter2\t# note", "hunter2", "gets another value in Docker Compose"),
        (" # hunter2", "", "gets another value in Docker Compose"),
        (r"'hunter2\\'", "hunter2\\", "gets another value in Docker Compose"),
        ("hunter2$$ONE$$", "hunter2$$ONE$$", "keeps its $$"),
        ("hunter2$${x", "hunter2$${x", "keeps its $$"),
        (r'"hunter2\$ONE\$"', r"hunter2\$ONE\$", "keeps the backslash"),
        (r'"hunter2\${x"', r"hunter2\${x", "keeps the backslash"),
        ("hunter2${UNSET}", "hunter2", "uses UNSET, which is not set"),
    ],
)
def test_an_ambiguous_value_gets_one_warning_without_the_value(
    tmp_path, monkeypatch, value, expected, warning
):
    found, (message,) = read(tmp_path, monkeypatch, value)
    assert found == expected
    assert f"line 3: X {warning}" in message and "hunter2" not in message


@pytest.mark.parametrize("quote", ["", '"'])
def test_a_password_without_a_reference_is_read_as_before(tmp_path, monkeypatch, quote):
    for characters in product("$\\{a", repeat=3):
        value = f"{quote}p{''.join(characters)}z{quote}"
        before = dotenv_values(stream=StringIO(f"X={value}"))["X"]
        assert read(tmp_path, monkeypatch, value)[0] == before


def test_quotes_comments_and_blanks_are_read_as_python_dotenv_reads_them(monkeypatch):
    """Earlier releases used that library."""
    pieces = ["A=", "\nB =", "\nexport C=", "'D'=", "E", *"'\"\\#:= \t\r\n\xa0né", "\r\n", " #", "''", '""']
    monkeypatch.setattr(env_files, "read_env_text", str)
    generator, accepted = random.Random(0), 0
    for _ in range(1500):
        text = "A=" + "".join(generator.choices(pieces, k=generator.randrange(7)))
        before = list(parse_stream(StringIO(text, newline=None)))
        if not any(entry.error or not NAME.fullmatch(entry.key or "A") for entry in before):
            accepted += 1
            expected = {entry.key: entry.value for entry in before if entry.value is not None}
            assert read_env_files([text]) == expected, text
    assert accepted > 500


@pytest.mark.parametrize("name", ["DB-HOST", "db.host"])
@pytest.mark.parametrize("default", ["", ":-other"])
def test_a_reference_to_a_name_with_a_hyphen_or_dot_uses_its_value(tmp_path, name, default):
    (tmp_path / "a").write_text(f"{name}=db\nURL=http://${{{name}{default}}}/x\n")
    warnings = []
    assert read_env_files([str(tmp_path / "a")], warnings)["URL"] == "http://db/x"
    assert [f"line 2: URL uses {name}, which Docker Compose" in warning for warning in warnings] == [True]


@pytest.mark.parametrize(
    "value", ["x" + " " * 99_000 + "y", "${A-" * 24_000, "$" * 99_000], ids=["blanks", "braces", "dollars"]
)
def test_a_long_repetitive_value_is_read_unchanged(tmp_path, monkeypatch, value):
    assert read(tmp_path, monkeypatch, value)[0] == value


@pytest.mark.parametrize(
    ("value", "cause"),
    [
        ("${UNSET?set it}", r"requires a value for UNSET \(set it\)"),
        ("${EMPTY:?}", "requires a value for EMPTY"),
        pytest.param("${UNSET-" * 50 + "}" * 50, "nests", id="nesting"),
    ],
)
def test_a_required_or_deeply_nested_reference_is_refused_with_its_line(tmp_path, monkeypatch, value, cause):
    with pytest.raises(UsageError, match=f"line 3: X {cause}") as error:
        read(tmp_path, monkeypatch, f"hunter2{value}")
    assert "hunter2" not in str(error.value)


def test_env_files_that_expand_beyond_the_size_of_an_environment_are_refused(tmp_path):
    (tmp_path / "a").write_text(f"A={'x' * 90_000}\n" + "".join(f"B{n}=${{A}}\n" for n in range(20)))
    with pytest.raises(UsageError, match="in total"):
        read_env_files([str(tmp_path / "a")])


def test_a_value_that_only_compose_refuses_gets_a_warning(tmp_path, monkeypatch):
    # Compose reads the octal escape as a dollar sign.
    value, (warning,) = read(tmp_path, monkeypatch, r'"\0044{"')
    assert value == r"\0044{" and "gets another value in Docker Compose" in warning


def test_a_carriage_return_that_ends_a_line_gets_a_warning(tmp_path, monkeypatch):
    value, (warning,) = read(tmp_path, monkeypatch, "a\rY=b")
    assert value == "a" and "a carriage return ends a line" in warning
