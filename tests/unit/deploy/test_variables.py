"""A variable that Docker Compose would give another value is a hazard, and no value is printed."""

from pathlib import Path

import pytest

from quorate.compose_yaml import compose_nodes
from quorate.deploy.read.compose_document import ComposeDocument, read_document
from quorate.deploy.read.variables.environments import environment_findings
from quorate.deploy.read.variables.expressions import expression_findings
from quorate.deploy.read.variables.sources import read_sources
from quorate.deploy.stack_specs import container_of
from quorate.errors import UsageError

from ...memory_swarm.cluster import IMAGE


@pytest.fixture(autouse=True)
def shell(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("DB_PASSWORD", "hunter2")
    monkeypatch.setenv("DB_HOST", "db")
    for name in ("DB_URL", "API_TOKEN", "TAG", "SITE_NAME", "SECRET_KEY", "COMPOSE_PROJECT_NAME"):
        monkeypatch.delenv(name, raising=False)


def web(*lines):
    return f"services:\n  web:\n    image: {IMAGE}\n" + "".join(f"    {line}\n" for line in lines)


def analyze(text, variables=None):
    documents = [ComposeDocument("a.yaml", text, compose_nodes(text, "a.yaml"))]
    findings = expression_findings("shop", documents, read_sources("shop", documents, variables))
    assert "hunter2" not in repr(findings).lower()
    return findings


def deploy(cluster, *texts, options=()):
    """Return the findings about variables, and the environment of the deployed service."""
    names = [f"{number}.yaml" for number in range(len(texts))]
    for name, text in zip(names, texts, strict=True):
        Path(name).write_text(text)
    codes = ("env-file", "value-retyped", "variable-misread", "variable-unread", "variable-unset")
    result = cluster.deploy(*names, "--json", *(f"--allow={code}" for code in codes), *options)
    assert result.code == 0, result.output
    assert "hunter2" not in result.output
    findings = [
        (finding["code"], finding["file"], finding["line"])
        for finding in result.document["findings"]
        if finding["level"] == "hazard" and finding["code"].startswith(("variable-", "env-file"))
    ]
    entries = container_of(cluster.swarm.service("shop_web").spec).get("Env") or ()
    return findings, dict(entry.partition("=")[::2] for entry in entries)


@pytest.mark.parametrize(
    ("expression", "code", "text"),
    [
        ("${DB_PASSWORD:?set it in the env-file}", "variable-misread", "Remove the hyphens"),
        ("${DB_URL:-postgres://${DB_HOST}:5432/shop}", "variable-misread", "does not nest"),
        ("$DB_HOST-replica", "variable-misread", "instead of $NAME"),
        ("pa${hunter2", "variable-misread", "cannot interpolate"),
        ("5$ at ${DB_HOST}", "variable-misread", "Write $$"),
        ("${DB_HOST:+yes} ${DB_HOST}", "variable-misread", "environment.A of shop_web"),
        ("${API_TOKEN:?set it} ${DB_HOST}", "variable-unset", "requires a value for API_TOKEN"),
        ("${API_TOKEN}", "variable-unset", "API_TOKEN is not set"),
        ("Bearer $API_TOKEN", "variable-unset", "a $ in environment.A"),
        ("pa$hunter2", "variable-unset", "a $ in environment.A"),
        ("k#$HUNTER2!x", "variable-unset", "a $ in environment.A"),
        ("$HUNTER2", "variable-unset", "a $ in environment.A"),
        ("${COMPOSE_PROJECT_NAME}", "variable-unread", "only Docker Compose defines"),
    ],
)
@pytest.mark.parametrize("form", ["  A: '{}'", "  - 'A={}'"])
def test_an_expression_that_differs_from_compose_is_reported(expression, code, text, form):
    (finding,) = analyze(web("environment:", form.format(expression)))
    assert (finding.code, finding.subject, finding.file, finding.line) == (code, "shop_web", "a.yaml", 5)
    assert text in finding.message


@pytest.mark.parametrize(
    "expression",
    ["${DB_HOST}-a", "$DB_HOST/a", "${API_TOKEN:-}", "${API_TOKEN-a-b}", "${DB_HOST:?set it}", "$$API_TOKEN"],
)
def test_an_expression_with_the_same_value_as_in_compose_is_not_reported(expression):
    assert analyze(web(f"command: '{expression}'")) == []


def test_only_expressions_that_reach_the_stack_are_reported_and_a_variable_only_once():
    text = "x-unused: $A\nx-used: &used ${TAG}\n" + web("build: $B", "user: *used", "hostname: ${TAG}")
    findings = analyze(text + "volumes:\n  data:\n    name: ${API_TOKEN}\n")
    assert [(finding.subject, finding.line) for finding in findings] == [("shop_web", 2), ("shop", 11)]


def test_an_unread_dotenv_file_is_reported_if_it_changes_a_value():
    Path(".env").write_text("TAG=hunter2\nDB_HOST=other\nSITE_NAME=same\n")
    text = web("user: ${TAG:-latest}", "hostname: ${DB_HOST}", "command: ${SITE_NAME:-same}")
    (finding,) = analyze(text)
    assert (finding.code, finding.line, finding.remedy) == (
        "variable-unread",
        4,
        "To use it, pass --env-file .env",
    )
    assert analyze(text, variables={}) == []  # With --env-file, Compose does not read it either.


def test_a_variable_that_selects_an_engine_is_reported_as_hidden(monkeypatch):
    monkeypatch.setenv("DOCKER_HOST", "unix:///hunter2")
    assert [finding.code for finding in analyze(web("user: ${DOCKER_HOST}"))] == ["variable-unread"]


@pytest.mark.parametrize("line", [b"export B=hunter2", b"B = hunter2", b"=hunter2", b'hunter2 END KEY"'])
def test_an_env_file_that_the_docker_cli_refuses_is_named_without_its_content(line):
    Path("a.env").write_bytes(b"# a note\r\n\r\n A=1 2\r\nBARE\r\n" + line)
    with pytest.raises(UsageError, match=r"'a\.env', line 5") as error:
        analyze(web("env_file: a.env"))
    assert "hunter2" not in str(error.value)


def test_an_env_file_in_another_encoding_is_named_without_its_content():
    Path("a.env").write_bytes(b"B=hunter2\xe9")
    with pytest.raises(UsageError, match=r"a\.env is not UTF-8") as error:
        analyze(web("env_file: a.env"))
    assert "hunter2" not in str(error.value)


def test_an_oversized_env_file_is_refused():
    Path("a.env").write_bytes(b"#" * 4_000_001)
    with pytest.raises(UsageError, match="4,000,000 bytes"):
        analyze(web("env_file: [a.env]"))


def test_misread_variables_are_refused_and_keep_their_values_once_allowed(cluster):
    text = web(
        "environment:",
        "  REQUIRED: ${DB_PASSWORD:?set it in the env-file}",
        "  NESTED: ${DB_URL:-postgres://${DB_HOST}:5432/shop}",
        "  UNSET: ${API_TOKEN}",
    )
    Path("0.yaml").write_text(text)
    assert cluster.deploy("0.yaml").code == 1 and not cluster.running()
    findings, environment = deploy(cluster, text)
    assert findings == [
        ("variable-misread", "0.yaml", 5),
        ("variable-misread", "0.yaml", 6),
        ("variable-unset", "0.yaml", 7),
    ]
    assert environment == {"REQUIRED": "file", "NESTED": "postgres://${DB_HOST:5432/shop}", "UNSET": ""}


def test_the_suggested_rewrites_give_the_values_that_compose_gives(cluster):
    Path("a.env").write_text(
        'DB_URL=${DB_URL:-postgres://${DB_HOST}:5432/shop}\nSITE_NAME="My Site" # note\n'
    )
    text = web("environment:", "  REQUIRED: ${DB_PASSWORD:?set it}", "  NESTED: ${DB_URL}", "  SITE_NAME:")
    assert deploy(cluster, text, options=["--env-file=a.env"]) == (
        [],
        {"REQUIRED": "hunter2", "NESTED": "postgres://db:5432/shop", "SITE_NAME": "My Site"},
    )


def test_quotes_and_comments_in_an_env_file_are_reported_and_kept(cluster):
    Path("a.env").write_text("TAG=1\nSECRET_KEY='hunter2#1'\nSITE_NAME=\"My Site\"   # shown in the footer\n")
    text = web("env_file: a.env", "environment:", "  INTERPOLATED: ${SITE_NAME}")
    findings, environment = deploy(cluster, text, options=["--env-file=a.env"])
    assert findings == [("env-file", "a.env", 2), ("env-file", "a.env", 3)]
    assert (environment["SECRET_KEY"], environment["INTERPOLATED"]) == ("'hunter2#1'", "My Site")


def test_values_that_the_docker_cli_takes_from_elsewhere_are_reported(cluster):
    Path(".env").write_text("API_TOKEN=hunter2\n")
    Path("a.env").write_text("TAG=file\n")
    base = web(
        "environment:", "  DB_PASSWORD: ''", "  API_TOKEN:", "  TAG: own", "  RATE: 1.10", '  TAB: "a\tb"'
    )
    findings, environment = deploy(cluster, base, web("env_file: a.env"))
    assert sorted(findings) == [
        ("variable-misread", "0.yaml", 5),
        ("variable-misread", "0.yaml", 7),
        ("variable-unread", "0.yaml", 6),
    ]
    assert (environment["DB_PASSWORD"], environment["TAG"]) == ("hunter2", "file")


def test_a_difference_in_an_env_file_option_is_a_hazard_with_its_line(cluster):
    Path("a.env").write_text("DB-HOST=db\nDB_URL=http://${DB-HOST}/x\n")
    assert deploy(cluster, web("environment: [DB_URL]"), options=["--env-file=a.env"]) == (
        [("env-file", "a.env", 2)],
        {"DB_URL": "http://db/x"},
    )


def test_a_refusal_for_a_required_variable_names_the_unread_dotenv_file(cluster):
    Path(".env").write_text("TAG=hunter2\n")
    Path("0.yaml").write_text(web("user: ${TAG:?}"))
    result = cluster.deploy("0.yaml")
    assert result.code == 2 and "pass --env-file .env" in result.output and "hunter2" not in result.output


@pytest.mark.parametrize(
    "entry", ['A: hunter2$5 "hunter2"', "- A=hunter2$5" + "hunter2" * 100], ids=["map", "list"]
)
def test_a_value_that_the_docker_cli_cannot_interpolate_is_not_printed(cluster, entry):
    Path("0.yaml").write_text(web("environment:", f"  {entry}"))
    result = cluster.deploy("0.yaml", "--json")
    assert result.code == 2 and "invalid interpolation format for services.web.environment" in result.output
    assert "hunter2" not in result.output


def test_a_number_that_both_programs_respell_is_not_called_misread(cluster):
    text = web("environment:", "  A: 1e3", "  B: 089", "  C: 0o17", "  D: -.5")
    assert deploy(cluster, text) == ([], {"A": "1000", "B": "89", "C": "15", "D": "-0.5"})


def test_a_file_that_only_libyaml_refuses_is_still_edited_and_checked(cluster):
    text = web("command: [serve, --bind, 0.0.0.0:]", "pull_policy: always", "user: ${TAG}")
    assert deploy(cluster, text) == ([("variable-unset", "0.yaml", 6)], {})


def compare(text, *deployed):
    """Return the findings for a service that the Docker CLI has given this environment."""
    Path("a.yaml").write_text(text)
    documents = [read_document("a.yaml")]
    specs = {"shop_web": {"TaskTemplate": {"ContainerSpec": {"Env": deployed}}}}
    findings = environment_findings("shop", documents, read_sources("shop", documents, None), specs)
    assert "hunter2" not in repr(findings)
    return findings


@pytest.mark.parametrize(
    ("line", "cause"),
    [("hunter2/hunter2=", "cannot read this line"), ("B=${TAG:?}", "B in an env_file gets another value")],
)
def test_a_line_that_compose_refuses_or_expands_is_reported_without_its_content(line, cause):
    Path("a.env").write_text(f"TAG=hunter2\n{line}\n")
    (finding,) = compare(web("env_file: a.env"), "TAG=hunter2", line)
    assert (finding.code, finding.line) == ("env-file", 2) and cause in finding.cause


def test_a_number_that_an_env_file_overrides_is_reported():
    Path("a.env").write_text("PORT=2\n")
    (finding,) = compare(web("environment: {PORT: 1}", "env_file: a.env"), "PORT=2")
    assert finding.code == "variable-misread"


def test_a_file_that_cannot_be_parsed_is_reported_as_not_compared():
    assert [finding.code for finding in compare(web("command: ["))] == ["check-skipped"]
