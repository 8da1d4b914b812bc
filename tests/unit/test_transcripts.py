"""The manual's transcripts come from the scenarios of `make transcripts`."""

import os
import re
import shlex
from collections import defaultdict
from xml.etree import ElementTree

import pytest

from quorate.cli.main import parser
from quorate.errors import Failed
from quorate_transcripts import pages, picture
from quorate_transcripts.recorder import perform
from quorate_transcripts.scenarios import SCENARIOS, cluster
from quorate_transcripts.shell import Shell
from quorate_transcripts.steps import SUMMARY, Run, Show

BLOCKS = [block for page in pages.all_pages() for block in pages.blocks(page.read_text())]
RECORDED = defaultdict(list)
for scenario in SCENARIOS.values():
    for step in scenario:
        if isinstance(step, Show):
            RECORDED[step.transcript].append(step.command)
            if step.summary:
                RECORDED[SUMMARY].append(step.command)


def test_every_marker_has_a_block_and_a_scenario_and_every_recording_is_shown():
    text = "".join(page.read_text() for page in pages.all_pages())
    markers = re.findall(r"<!-- *transcript: *(\S+)", text)
    assert markers == [name for name, _ in BLOCKS]
    assert {*markers, picture.TRANSCRIPT} == set(RECORDED)


@pytest.mark.parametrize(("name", "block"), BLOCKS, ids=[name for name, _ in BLOCKS])
def test_a_transcript_shows_the_recorded_commands_and_their_output(name, block):
    assert pages.commands(block) == RECORDED[name]
    assert re.search(r"^(?!\$ |\.\.\.$).", block, re.MULTILINE), "no output. Run: make transcripts"
    assert "/tmp/quorate-" not in block


def test_the_cluster_tutorial_runs_every_block_and_its_commands_parse():
    page = cluster.PAGE.read_text()
    assert page.count("```") == 2 * len(pages.blocks(page))
    lines = [line.replace("quorum-layout", "quorate layout") for line in pages.commands(page)]
    calls = [shlex.split(call) for line in lines for call in line.split(" && ")]
    assert {call[0] for call in calls} == {"quorate", "pulumi", "cd"}
    quorate = parser()
    for program, *arguments in calls:
        if program == "quorate":
            quorate.parse_args(arguments)


def test_the_picture_shows_the_recorded_commands_and_loads_nothing():
    image = ElementTree.parse(picture.FILE).getroot()
    assert [command for command in RECORDED[picture.TRANSCRIPT] if command not in visible(image)] == []
    assert "http" not in image.find("{*}style").text


def visible(image):
    return "".join(text.text for text in image.iterfind(".//{*}text")).replace("\xa0", " ")


def test_rewriting_a_page_changes_only_the_recorded_blocks_and_keeps_their_indent():
    def page(body):
        other = "<!-- transcript: other -->\n```console\n$ true\n```\n"
        return f"1. Run:\n\n    <!-- transcript: a -->\n    ```console\n{body}    ```\n\n{other}"

    written = pages.rewrite(page("    $ old\n    stale\n"), {"a": "$ new\n\\1\n\nlast\n"})
    assert written == page("    $ new\n    \\1\n\n    last\n")


def test_shortening_marks_each_run_of_omitted_lines():
    assert pages.shorten("a\n1\n2\nb \n3\n", r"\d") == "a\n...\nb\n...\n"


def test_a_summary_has_the_matching_lines_and_is_never_empty():
    assert pages.summarize("a\n1 \nb\n2\n", r"\d") == "1\n2\n"
    with pytest.raises(Failed, match="no line matches"):
        pages.summarize("a\n", r"\d")


def test_the_recorder_keeps_shell_state_hides_its_directory_and_checks_exit_codes(tmp_path):
    shell = Shell(tmp_path, os.environ)
    try:
        assert perform(Run("mkdir mine && cd mine && word=error"), shell, tmp_path) is None
        result = perform(Show("a", "pwd; echo $word >&2; false", code=1), shell, tmp_path)
        assert result.output == "~/mine\nerror\n"
        updating = Show("a", r"test -t 1 && printf 'waiting\n\033[1A\033[2Kdone\n'", terminal=True)
        assert perform(updating, shell, tmp_path).output == "done\n"
        with pytest.raises(Failed, match="exited with 1 instead of 0"):
            perform(Show("a", "false"), shell, tmp_path)
        with pytest.raises(Failed, match="did not finish"):
            shell.run("sleep 60", seconds=0.05)
    finally:
        shell.close()
