"""Unquoted values that Pulumi changes are found. The expected results are from `pulumi config` 3.281."""

import pytest

from quorate.pulumi_project import find_project
from quorate.settings.preflight.check_stack_file import retyped_findings


@pytest.fixture
def findings(tmp_path):
    def find(config, encoding="utf-8"):
        (tmp_path / "Pulumi.yaml").write_text("name: shop\n")
        (tmp_path / "Pulumi.prod.yaml").write_text(f"config:\n  {config}\n", encoding)
        return list(retyped_findings(find_project(tmp_path).stack("prod"), is_new=True))

    return find


@pytest.mark.parametrize(
    ("written", "received"),
    [
        ("1.10", '"1.1"'),
        ("1.0", '"1"'),
        ("0545", '"357"'),
        ("012345678912", '"12345678912"'),
        ("1e3", '"1000"'),
        ("1_000", '"1000"'),
        ("0.00001", '"1e-05"'),
        ("2027-01-05", "the timestamp"),
    ],
)
def test_a_value_that_arrives_as_another_text_is_found(findings, written, received):
    (finding,) = findings(f"quorate:tags: {{release: {written}}}")
    assert (finding.key, finding.value) == ("tags.release", written)
    assert f"Pulumi.prod.yaml, line 2, Pulumi reads it as {received}" in finding.reason


@pytest.mark.parametrize(
    "written", ['"1.10"', "'0545'", "!!str 1.10", "4711", "1.5", "1234567.5", "True", "12:30", "1.10.0", ""]
)
def test_a_value_that_keeps_its_meaning_is_silent(findings, written):
    assert findings(f"quorate:tags:\n    release: {written}") == []


@pytest.mark.parametrize(
    ("config", "key"),
    [
        ("quorate:workers: [{name: a}, {labels: {rack: 04}}]", "workers[1].labels.rack"),
        ("quorate:databases: {db: {parameters: {cost: 1.10}}}", "databases.db.parameters.cost"),
        ("quorate:serviceRoles: {a: {statements: [{b: [01]}]}}", "serviceRoles.a.statements[0].b[0]"),
        ("shared: &shared {rack: 04}\n  quorate:tags: {<<: *shared}", "tags.rack"),
        ("zones: [use1-az1]\n  tags: {rack: 04}", "tags.rack"),
    ],
)
def test_every_key_with_free_text_is_read(findings, config, key):
    assert [finding.key for finding in findings(config)] == [key]


def test_numbers_and_the_keys_of_other_programs_are_silent(findings):
    assert findings("quorate:drainSeconds: 1_200\n  tags: {rack: 04}\n  other:tags: {rack: 04}") == []


def test_a_file_from_windows_gives_the_same_finding(findings):
    config = "quorate:tags:\r\n    release: 1.10 \r"
    assert findings(config, "utf-8-sig") == findings(config) != []
