"""`deploy` reads the parts of current Compose files that the Docker CLI rejects or ignores."""

import time

import pytest
import yaml

from quorate.deploy.read.compose import stack_config
from quorate.deploy.read.compose_document import read_document
from quorate.deploy.read.compose_edits import edited_texts
from quorate.deploy.read.dependencies import Condition, Dependency, read_dependencies
from quorate.deploy.read.ignored_keys import cli_findings, ignored_keys, is_repeated
from quorate.errors import UsageError
from quorate.yaml_limits import MAX_BYTES

STARTED = "{condition: service_started}"


@pytest.fixture
def documents(tmp_path):
    def write(*texts):
        for number, text in enumerate(texts):
            (tmp_path / str(number)).write_text(text)
        return [read_document(str(tmp_path / str(number))) for number in range(len(texts))]

    return write


def test_a_file_in_format_3_reaches_the_docker_cli_unedited(documents):
    text = "version: '3.3'\nservices: {name: {depends_on: [name], environment: {name: a, platform: b}}}"
    assert edited_texts(documents(text, "invalid: [")) is None
    assert read_dependencies("shop", documents(text), {}) == {}


def test_editing_a_compose_file_changes_only_the_rejected_keys(documents):
    text = (
        "# é😀\nversion: 3.3\nname: shop\n"
        "x-base: &base\n  depends_on:\n    db: {condition: service_healthy}\n"
        "services:\n  a: {<<: *base, ports: [22:22], 'pull_policy': always}\n"
        "  b: {<<: *base, depends_on: [a]}\n"
    )
    expected = text.replace("3.3", '"3.7"').replace("name:", '"x-quorate-name":')
    expected = expected.replace("depends_on:\n", '"x-quorate-depends_on":\n')
    assert edited_texts(documents(text)) == [expected.replace("'pull_policy'", '"x-quorate-pull_policy"')]


@pytest.mark.parametrize(
    "definition",
    [
        "{labels: {quorate.source: 'ssm:/a'}}",
        "\n    labels:\n      - quorate.source=ssm:/a",
        "\n    <<: {labels: {quorate.source: 'ssm:/a'}}",
    ],
)
def test_a_secret_from_aws_needs_no_file(documents, definition):
    text = f"secrets:\n  db: {definition}\n"
    (edited,) = edited_texts(documents(text))
    assert yaml.safe_load(edited)["secrets"]["db"] == {
        "file": "/dev/null",
        **yaml.safe_load(text)["secrets"]["db"],
    }


def test_dependencies_are_merged_across_files_and_interpolated(documents):
    base = "services: {db: {}, job: {depends_on: ['${DB}']}, web: {depends_on: [db, job]}}"
    override = """services: {web: {depends_on: {
        job: {condition: $WHEN}, absent: {condition: service_healthy, required: false}}}}"""
    variables = {"DB": "db", "WHEN": "service_completed_successfully"}
    assert read_dependencies("s", documents(base, override), variables) == {
        "s_db": {},
        "s_job": {"s_db": Dependency()},
        "s_web": {"s_db": Dependency(), "s_job": Dependency(Condition.COMPLETED)},
    }


@pytest.mark.parametrize(
    ("depends_on", "cause"),
    [
        (f"{{b: {STARTED}}}", "cycle: . -> . -> . -> "),
        (f"{{a: {STARTED}}}", "cycle: a -> a"),
        (f"{{bb: {STARTED}}}", "depends on 'bb', which the Compose files do not define"),
        ("{b: {condition: service_completed}}", "line 2: invalid condition 'service_completed'"),
        ("{b: {condtion: service_started}}", "line 2: unknown key 'condtion'"),
        ("{b: service_started}", "line 2: depends_on.b needs a condition"),
        ("{b: {condition: service_started, required: maybe}}", "invalid required 'maybe'"),
    ],
)
def test_an_invalid_dependency_is_refused_with_its_cause(documents, depends_on, cause):
    closing = "[a]" if "->" in cause and "b" in depends_on else "[]"
    text = f"services:\n  a: {{depends_on: {depends_on}}}\n  b: {{depends_on: [c]}}\n"
    text += f"  c: {{depends_on: {closing}}}"
    with pytest.raises(UsageError, match=cause):
        read_dependencies("shop", documents(text), {})


def test_each_ignored_key_is_named_with_its_service(documents):
    base = """
    name: other
    services:
      db: {restart: on-failure, depends_on: [web]}
      web: {build: ., restart: always, networks: {a: {ipv4_address: 10.0.0.9}}}
    secrets: {key: {external: true, labels: [quorate.source=ssm:/key]}}
    """
    override = "services: {web: {tmpfs: /tmp, ports: !reset []}}"
    found = ignored_keys("shop", documents(base, override), ordered=False)
    assert [(finding.level, finding.line, finding.cause) for finding in found] == [
        ("note", 2, "Swarm ignores the top-level name, and the stack is named shop"),
        ("hazard", 6, "secret key is external, so its label quorate.source is ignored"),
        ("hazard", 5, "shop_web: Swarm ignores networks.*.ipv4_address"),
        ("hazard", 1, "shop_web: Swarm ignores tmpfs"),
        ("hazard", 1, "shop_web: Swarm ignores !reset on ports"),
        ("note", 4, "shop_db: Swarm ignores depends_on without conditions"),
        ("note", 1, "shop_web: Swarm ignores build"),
    ]


def test_an_unknown_log_line_of_the_docker_cli_becomes_a_finding_without_its_prefix():
    line = r'time="2026-01-01T00:00:00Z" level=warning msg="something \"new\""'
    (finding,) = cli_findings("shop", [line], inspected=True)
    assert (finding.code, finding.cause) == ("other", 'Docker reports: something "new"')


def test_a_docker_warning_is_kept_if_it_names_an_unknown_key():
    assert is_repeated("Ignoring unsupported options: build, restart")
    assert not is_repeated("Ignoring unsupported options: build, added_later")


def test_deploy_refuses_an_oversized_compose_file_before_it_runs_docker(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", "")
    with (tmp_path / "a").open("wb") as file:
        file.truncate(12 * MAX_BYTES)
    started = time.process_time()
    with pytest.raises(UsageError, match="larger than 4,000,000 bytes"):
        stack_config([str(tmp_path / "a")])
    assert time.process_time() - started < 1


def test_deploy_refuses_a_compose_file_whose_aliases_expand_too_far(documents):
    with pytest.raises(UsageError, match="200,000 values"):
        documents("services: &a {<<: *a}")
