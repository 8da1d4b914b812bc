"""`quorate docs` shows the manual, and messages cite only its topics."""

import ast
import os
import re
import subprocess
import sys
from functools import cache
from pathlib import Path

import pytest

from quorate.cli import docs, manual
from quorate.deploy.catalogue import ENTRIES
from quorate.errors import UsageError

from ... import recorded_stacks

ROOT = Path(__file__).parents[3]
CITATION = r"quorate docs ([a-z][\w/-]*)(?:[ #]([\w-]+))?"


@pytest.fixture
def shown(capsys):
    def run(*argv):
        assert docs.run(argv) == 0
        return capsys.readouterr().out

    return run


@cache
def messages():
    """Return the templates and the string literals that mention the manual, without docstrings."""
    texts = [
        path.read_text() for path in (*ROOT.glob("infra/**/*.j2"), ROOT / "examples/prometheus-alerts.yml")
    ]
    for path in (path for folder in ("infra", "lab", "ansible") for path in (ROOT / folder).rglob("*.py")):
        source = path.read_text()
        if "docs" in source and not path.name.endswith("reference.py"):  # These write pages in a checkout.
            nodes = list(ast.walk(ast.parse(source)))
            docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
            texts += [str(node.value) for node in set(nodes) - docstrings if isinstance(node, ast.Constant)]
    return "\n".join(texts)


def missing(citations):
    topics = manual.topics()
    codes = {(entry.code, "") for entry in ENTRIES}
    searches = {("rollback", "")}  # The example of a search by heading.
    return [
        (name, section)
        for name, section in set(citations) - codes - searches
        if name not in topics or section not in topics[name].sections()
    ]


@pytest.mark.slow
def test_every_topic_and_section_that_a_message_cites_exists():
    citations = re.findall(CITATION, messages())
    assert len(citations) > 50
    assert missing(citations) == []


def test_every_alarm_cites_an_existing_section():
    nodes = ast.walk(ast.parse((ROOT / "infra/quorate/settings/alarms.py").read_text()))
    alarms = [node for node in nodes if isinstance(node, ast.Call) and ast.unparse(node.func) == "Alarm"]
    assert alarms
    assert missing(tuple(alarm.args[3].value.split()) for alarm in alarms) == []


def test_no_message_cites_a_page_by_its_path():
    assert re.findall(r"(?<!/)docs/(?!examples/)\w\S*", messages()) == []


def test_every_link_becomes_a_command_or_a_path_that_works(shown):
    text = "".join(shown(name) for name in manual.topics())
    assert re.findall(r"\]\((?!http)\S+\)|<!--|\n:::", text) == []
    assert missing(re.findall(f"`{CITATION}`", text)) == []
    paths = re.findall(rf"\(`{re.escape(str(ROOT))}/([^`]+)`\)", text)
    assert [path for path in paths if not path.startswith(("docs/", "examples/", "ansible/"))] == []


def test_the_list_follows_the_navigation(shown):
    navigation = (ROOT / "mkdocs.yml").read_text().partition("\nnav:")[2]
    pages = re.findall(r"([\w-]+)\.md$", navigation, re.MULTILINE)
    listed = re.findall(r"^  (\S+)  +\S", shown(), re.MULTILINE)
    assert listed[: len(pages)] == pages


def test_a_section_includes_its_subsections_and_unchanged_code(tmp_path):
    section = "## First step\n\n```sh\n# comment\nf[0](x)\n```\n\n### Detail\n\n`g[0](y)`"
    (tmp_path / "page.md").write_text(f"# Title\n\n{section}\n\n## Second step\n")
    assert manual.Topic("page", "", tmp_path / "page.md").markdown("first-step") == section


def test_an_anchor_selects_the_same_section_as_an_argument(shown):
    section = shown("troubleshooting", "quorum-is-lost")
    assert section.startswith("## Quorum is lost")
    assert shown("troubleshooting#quorum-is-lost") == section


@pytest.mark.parametrize("words", ["quorum-is-lost", "Quorum is lost", "lost-quorum"])
def test_the_words_of_a_heading_show_its_section_and_name_its_page(words, shown):
    text = shown(words)
    assert text.startswith("## Quorum is lost")
    assert text.endswith("This section is part of `quorate docs troubleshooting`.\n")


def test_a_word_in_several_headings_lists_a_command_for_each(shown):
    commands = re.findall(CITATION, shown("rollback"))
    assert {("cli", "quorate-rollback"), ("stacks", "roll-back")} <= set(commands)
    assert missing(commands) == []


@pytest.mark.parametrize(
    ("reference", "heading"),
    [
        ("troubleshooting the-claim-is-missing", "The claim is missing"),
        ("restore move-rds-and-efs", "Move RDS and EFS"),
        ("restore restore-during-a-zone-outage", "Restore during a zone outage"),
        ("networks", "Overlay networks"),
        ("enlarge-ingress", "Enlarge the ingress network"),
        ("import change-storage", "Change storage"),
        ("database-rules setup-and-init-scripts", "Setup and init scripts"),
    ],
)
def test_a_reference_from_an_agent_or_task_of_0_8_0_shows_its_section(reference, heading, shown):
    assert shown(*reference.split()).lstrip("# ").startswith(f"{heading}\n")


def test_every_runbook_in_an_alarm_of_0_8_0_shows_its_section(shown):
    inputs = [resource["inputs"] for resource in recorded_stacks.read("0.8.0")["resources"]]
    runbooks = set(re.findall(CITATION, " ".join(each.get("alarmDescription", "") for each in inputs)))
    assert len(runbooks) == 21
    for page, section in runbooks:
        assert manual.anchor(shown(page, section).partition("\n")[0].lstrip("# ")) == section


@pytest.mark.parametrize(
    ("argv", "message"),
    [
        (["varaibles"], "did you mean 'variables'"),
        (["troubleshooting", "quorum-lost"], "did you mean 'quorum-is-lost'"),
        (["../CONTRIBUTING.md"], "unknown topic"),
        ([""], "unknown topic"),
        (["x" * 100_000], "unknown topic 'x{79}\\. "),
    ],
)
def test_an_unknown_topic_or_section_is_a_usage_error(argv, message):
    with pytest.raises(UsageError, match=message):
        docs.run(argv)


def test_a_narrow_terminal_gets_wrapped_text_and_complete_tables(shown, monkeypatch):
    monkeypatch.setattr("quorate.cli.output.is_terminal", lambda _stream: True)
    monkeypatch.setattr("pydoc.pager", print)
    for name, value in {"COLUMNS": "40", "NO_COLOR": "1", "LESS": ""}.items():
        monkeypatch.setenv(name, value)
    text = shown("releases", "builds")
    assert max(map(len, text.splitlines())) <= 40
    assert "…" not in text and "```" not in text


def test_a_closed_pipe_is_not_an_error():
    reader, writer = os.pipe()
    os.close(reader)
    with os.fdopen(writer) as pipe:
        command = [Path(sys.executable).with_name("quorate"), "docs", "cli"]
        result = subprocess.run(command, stdout=pipe, stderr=subprocess.PIPE, check=False)
    assert (result.returncode, result.stderr) == (0, b"")
