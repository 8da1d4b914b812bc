"""Tests that Pulumi.yaml and the stack's file are read as the CLI reads them."""

from __future__ import annotations

from pathlib import Path

import pytest

from quorate.errors import UsageError
from quorate_lab.pulumi_engine import Project

ROOT = Path(__file__).parents[4]

PULUMI_YAML = """
name: test
runtime: {name: python}
main: infra/
config:
  managers: {type: integer, default: 3}
  zones: {type: array, items: {type: string}}
  note: {default: hello}
  open: {type: boolean, default: false}
  aws:region: {value: eu-west-1}
  plain: text
"""


@pytest.fixture
def project(tmp_path: Path) -> Path:
    (tmp_path / "infra").mkdir()
    (tmp_path / "infra" / "__main__.py").touch()
    (tmp_path / "Pulumi.yaml").write_text(PULUMI_YAML)
    return tmp_path


def config(project: Path, stack: str, given: str = "", **overrides: str) -> dict[str, str]:
    if given:
        (project / f"Pulumi.{stack}.yaml").write_text(given)
    return Project.read(project).configuration(
        stack, {f"test:{key}": value for key, value in overrides.items()}
    )


def test_the_lab_reads_configuration_defaults_and_values_from_pulumi_yaml(project: Path) -> None:
    assert config(project, "lab") == {
        "test:managers": "3",
        "test:note": "hello",
        "test:open": "false",
        "test:plain": "text",
        "aws:region": "eu-west-1",
    }


def test_the_pulumi_stack_file_overrides_defaults_and_its_structures_become_json(project: Path) -> None:
    given = "config: {test:managers: 5, test:zones: [a, b], aws:region: us-east-1, test:workers: [{name: x}]}"
    found = config(project, "lab", given)
    assert found["test:managers"] == "5"
    assert found["test:zones"] == '["a", "b"]'
    assert found["test:workers"] == '[{"name": "x"}]'
    assert found["aws:region"] == "us-east-1"


def test_lab_configuration_overrides_take_precedence_over_every_pulumi_file(project: Path) -> None:
    assert config(project, "lab", "config: {test:managers: 5}", managers="7")["test:managers"] == "7"


def test_the_lab_finds_the_pulumi_program_in_the_projects_main_directory(project: Path) -> None:
    assert Project.read(project).program == project / "infra" / "__main__.py"


@pytest.mark.parametrize(
    ("given", "message"),
    [
        ("config: {test:managers: many}", "test:managers: invalid value many, expected type integer"),
        ("config: {test:zones: one}", "test:zones: invalid value one, expected type array"),
        ("config: {test:token: {secure: abc}}", "test:token is encrypted"),
        ("config: [", "invalid YAML"),
        ("just text", "expected a map"),
    ],
)
def test_an_invalid_value_or_syntax_in_a_pulumi_stack_file_is_reported_in_one_line(
    project: Path, given: str, message: str
) -> None:
    with pytest.raises(UsageError, match=message) as caught:
        config(project, "lab", given)
    assert "\n" not in str(caught.value)


def test_the_lab_refuses_a_directory_without_a_pulumi_project(tmp_path: Path) -> None:
    with pytest.raises(UsageError, match=r"cannot read .*Pulumi\.yaml.*use the directory"):
        Project.read(tmp_path)


def test_the_lab_refuses_a_pulumi_project_without_a_program(tmp_path: Path) -> None:
    (tmp_path / "Pulumi.yaml").write_text("name: x\nmain: nowhere\n")
    with pytest.raises(UsageError, match=r"main is .* does not exist"):
        Project.read(tmp_path)


def test_the_lab_can_read_the_pulumi_stack_files_of_this_repository() -> None:
    project = Project.read(ROOT)
    for path in ROOT.glob("Pulumi.*.yaml"):
        stack = path.name.split(".")[1]
        assert project.configuration(stack)["quorate:managers"].isdigit()


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_pulumi_stack_file_with_a_byte_order_mark_is_read(project: Path, encoding: str) -> None:
    (project / "Pulumi.lab.yaml").write_text("config: {note: café}", encoding)
    assert config(project, "lab")["test:note"] == "café"


def test_dates_and_numeric_keys_in_a_pulumi_stack_file_are_read_as_text(project: Path) -> None:
    found = config(project, "lab", "config: {1: 2026-01-31, tags: {until: 2026-02-30}}")
    assert (found["test:1"], found["test:tags"]) == ("2026-01-31", '{"until": "2026-02-30"}')


@pytest.mark.parametrize("content", [b"config: [a]", b"config: text", b"# caf\xe9\nconfig: {}"])
def test_a_malformed_pulumi_stack_file_is_a_usage_error(project: Path, content: bytes) -> None:
    (project / "Pulumi.lab.yaml").write_bytes(content)
    with pytest.raises(UsageError, match=r"Pulumi\.lab\.yaml"):
        config(project, "lab")


@pytest.mark.parametrize("namespace", ["test", "quorate"])
def test_a_configuration_override_applies_to_the_namespace_that_the_stack_uses(
    project: Path, namespace: str
) -> None:
    (project / "Pulumi.lab.yaml").write_text(f"config:\n  {namespace}:zones: [a]")
    found = Project.read(project).configuration("lab", {"quorate:managers": "7"})
    assert found[f"{namespace}:managers"] == "7"
