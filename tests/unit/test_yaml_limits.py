"""Stack and Compose files have one size limit, which is checked before they are parsed."""

import io

import pytest
import yaml

from quorate import yaml_limits
from quorate.cli.planner.inputs.compose_files import read_services
from quorate.errors import UsageError
from quorate.yaml_limits import MAX_BYTES, MAX_VALUES, LimitedLoader, TooManyValues, read_limited
from quorate_lab.pulumi_engine.project import Project


def test_a_file_of_exactly_the_size_limit_is_read(tmp_path):
    (tmp_path / "a").write_bytes(b"#" * MAX_BYTES)
    assert len(read_limited(tmp_path / "a")) == MAX_BYTES


def test_an_endless_file_is_refused_with_the_size_limit():
    with pytest.raises(UsageError, match="larger than 4,000,000 bytes"):
        read_limited("/dev/zero")


@pytest.mark.parametrize(
    "content", ["[" * (MAX_BYTES + 1), "é" * (MAX_BYTES // 2 + 1)], ids=["ascii", "utf8"]
)
def test_the_planner_refuses_an_oversized_compose_file_before_parsing_it(tmp_path, content):
    (tmp_path / "a").write_text(content)
    with pytest.raises(UsageError, match="4,000,000"):
        read_services(str(tmp_path / "a"))


def test_reading_stops_at_the_first_value_beyond_the_limit(monkeypatch):
    monkeypatch.setattr(yaml_limits, "MAX_VALUES", 100)
    assert len(yaml.load("- a\n" * 99, LimitedLoader)) == 99
    with pytest.raises(TooManyValues) as error:
        yaml.load("- a\n" * 5000 + "]", LimitedLoader)
    assert error.value.problem_mark.line + 1 == 100


ALIASES = "  x:a0: &a0 [x]\n" + "".join(f"  x:a{n}: &a{n} [{f'*a{n - 1},' * 9}]\n" for n in range(1, 10))


@pytest.mark.parametrize(
    ("config", "cause"),
    [
        (ALIASES, f"{MAX_VALUES:,} values"),
        ("  x:a: &a [*a]", f"{MAX_VALUES:,} values"),
        (f"  x:a: &a {'x' * 100_000}\n  x:b: [{'*a,' * 1000}]", "20,000,000 characters"),
        ("  x:a: " + "[" * 100_000 + "]" * 100_000, "nested too deeply|nesting depth"),
        ("  x:a: !!binary eA==", "not a JSON value"),
    ],
    ids=["aliases", "cycle", "long-aliases", "deep", "binary"],
)
def test_the_lab_refuses_a_stack_file_beyond_the_limits(tmp_path, config, cause):
    (tmp_path / "Pulumi.a.yaml").write_text(f"config:\n{config}")
    with pytest.raises(UsageError, match=cause):
        Project(tmp_path, "x", tmp_path, {}).configuration("a")


def test_a_very_long_scalar_is_not_converted_to_a_number():
    assert yaml.load(text := "1:" * 1000 + "1", LimitedLoader) == text


@pytest.mark.parametrize("kind", [str, str.encode, io.StringIO], ids=["text", "bytes", "file"])
def test_a_key_without_a_value_is_read_in_flow_style(kind):
    assert yaml.load(kind("tags: {a:, b:}"), LimitedLoader) == {"tags": {"a": None, "b": None}}


@pytest.mark.parametrize("start", ["", "- {a:}\n"])
@pytest.mark.parametrize("parser", [yaml.CSafeLoader, yaml.SafeLoader], ids=["libyaml", "python"])
def test_the_limits_are_checked_before_any_node_is_built(monkeypatch, parser, start):
    monkeypatch.setattr(yaml_limits, "_FastParser", parser)
    monkeypatch.setattr(yaml_limits, "MAX_VALUES", 100)
    assert yaml.load(f"{start}- a", LimitedLoader)[-1] == "a"
    monkeypatch.setattr(LimitedLoader, "compose_node", lambda *_: pytest.fail("built a node"))
    with pytest.raises(TooManyValues):
        yaml.load(start + "- a\n" * 100, LimitedLoader)
