"""The runner of every command, in real processes: exit codes, interrupts, faults, and output that is lost."""

from __future__ import annotations

import os
import re
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from quorate.cli.command import Parser
from quorate.errors import UsageError

ROOT = Path(__file__).resolve().parents[3]
START = "import os, signal, sys\nfrom quorate.cli.command import *\nfrom quorate.errors import *\n"
"""What each program below begins with; it then says in `run` what the command does."""


def command(body, redirections="", **settings):
    """Runs a command whose `run` has this body, under a shell that redirects its streams."""
    lines = "".join(f"    {line}\n" for line in body.splitlines())
    program = f"{START}def run(words):\n{lines}\nrun_command('tool', run, 'Run it again')"
    return subprocess.run(
        ["bash", "-c", f'exec "$0" -c "$1" {redirections}', sys.executable, program],
        capture_output=True,
        check=False,
        text=True,
        timeout=60,
        env={**os.environ, "PYTHONPATH": str(ROOT / "infra"), **settings},
    )


@pytest.mark.parametrize(
    ("body", "code", "said"),
    [
        ("return 0", 0, ""),
        ("return 1", 1, ""),
        (
            "raise Refused('9 managers', 'at most 7', 'more are slow', 'Ask for 7')",
            1,
            "9 managers: at most 7",
        ),
        ("raise Failed('it did not work')", 1, "it did not work"),
        ("raise UsageError('no such verb')", 2, "no such verb"),
        ("raise Unknown('AWS did not answer')", 3, "AWS did not answer"),
        ("raise KeyboardInterrupt", 130, "interrupted. Run it again"),
        ("raise KeyboardInterrupt('One instance is left')", 130, "interrupted. One instance is left"),
    ],
)
def test_each_end_has_its_exit_code_and_at_most_one_line(body, code, said):
    ran = command(body)
    assert (ran.returncode, ran.stdout) == (code, "")
    assert ran.stderr.startswith(f"tool: {said}") if said else ran.stderr == ""
    assert len(ran.stderr.splitlines()) == bool(said)


def test_a_fault_is_one_line_and_exit_code_3_and_its_traceback_is_in_a_file(tmp_path):
    ran = command("raise KeyError('zone\\nlost')", TMPDIR=str(tmp_path))
    assert ran.returncode == 3
    assert len(ran.stderr.splitlines()) == 1
    assert "Traceback" not in ran.stderr
    said = re.search(r"tool: stopped by an unexpected KeyError: .* the traceback is in (\S+)$", ran.stderr)
    assert said, ran.stderr
    log = Path(said[1])
    assert log.parent == tmp_path
    assert "Traceback (most recent call last)" in log.read_text()
    assert log.stat().st_mode & 0o077 == 0


def test_ctrl_c_ends_a_command_with_130_also_when_pressed_twice():
    program = f"""{START}
def run(words):
    print("here", flush=True)
    try:
        signal.pause()
    finally:
        os.kill(os.getpid(), signal.SIGINT)

# a shell without job control starts what is in the background with SIGINT ignored
signal.signal(signal.SIGINT, signal.default_int_handler)
run_command("tool", run, "Run it again")
"""
    process = subprocess.Popen(
        [sys.executable, "-c", program],
        env={**os.environ, "PYTHONPATH": str(ROOT / "infra")},
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )
    assert process.stdout.readline() == "here\n"
    process.send_signal(signal.SIGINT)
    _, said = process.communicate(timeout=60)
    assert (process.returncode, said) == (130, "tool: interrupted. Run it again\n")


def test_sigterm_is_an_interrupt_where_a_command_has_to_clean_up():
    ran = command("interrupt_on_sigterm()\nos.kill(os.getpid(), signal.SIGTERM)\nsignal.pause()")
    assert (ran.returncode, ran.stderr) == (130, "tool: interrupted. Run it again\n")


ANSWER = "print('x' * {size})\nreturn 1"


@pytest.mark.parametrize("size", [1, 100_000])
def test_an_answer_that_a_full_disk_swallows_is_not_known(size):
    ran = command(ANSWER.format(size=size), "> /dev/full")
    assert ran.returncode == 3
    assert ran.stderr == "tool: standard output cannot be written: No space left on device\n"


def test_a_reader_that_has_seen_enough_leaves_the_verdict_as_it_is():
    ran = command("import time; time.sleep(0.3)\nprint('no')\nreturn 1", "> >(exit)")
    assert (ran.returncode, ran.stderr) == (1, "")


def test_a_reader_that_leaves_before_the_verdict_makes_it_unknown_without_a_word():
    ran = command("import time; time.sleep(0.3)\nprint('x' * 100_000)\nreturn 0", "> >(exit)")
    assert (ran.returncode, ran.stderr) == (3, "")


def test_a_pipe_that_broke_elsewhere_is_no_reader_that_left():
    ran = command("raise BrokenPipeError('the engine went away')")
    assert ran.returncode == 3
    assert "the engine went away" in ran.stderr


@pytest.mark.parametrize("closed", [">&-", "2>&-", "<&-", "<&- >&- 2>&-", "2> /dev/full"])
def test_closed_streams_change_no_exit_code(closed):
    body = "print('no')\ncomplain('tool', 'no')\nreturn 1"
    assert command(body, closed).returncode == 1


def test_a_file_opened_while_standard_output_is_closed_gets_none_of_its_text(tmp_path):
    copy = tmp_path / "copy"
    ran = command(f"file = open({str(copy)!r}, 'w')\nprint('lost')\nos.system('echo lost')\nreturn 0", ">&-")
    assert (ran.returncode, copy.read_text()) == (0, "")


def parser():
    parser = Parser(prog="tool")
    verbs = parser.add_subparsers(required=True, metavar="VERB")
    verb = verbs.add_parser("status")
    verb.add_argument("--zone", choices=["east", "west"])
    return parser


@pytest.mark.parametrize(
    ("words", "said"),
    [
        (["stats"], r"^unknown command 'stats' \(did you mean 'status'\?\): use one of status$"),
        (
            ["status", "--zon3", "x"],
            r"unrecognized arguments: --zon3 x \(did you mean '--zone'\?\)\. `",
        ),
        (
            ["status", "--zone", "wst"],
            r"--zone: invalid choice: 'wst' \(did you mean 'west'\?\), choose",
        ),
        (["status", "--zone"], r"--zone: expected one argument\. `tool status --help` shows examples$"),
    ],
)
def test_a_parser_names_the_nearest_word(words, said):
    with pytest.raises(UsageError, match=said):
        parser().parse_args(words)


@pytest.mark.parametrize(
    ("word", "shown"), [("-\n", r"-\n"), ("a\rb", r"a\rb"), ("\x1b[2J", r"\x1b[2J"), ("é\u2028", r"é\u2028")]
)
def test_an_unknown_word_neither_breaks_the_line_nor_steers_the_terminal(word, shown):
    with pytest.raises(UsageError) as refusal:
        Parser(prog="tool").parse_args([word])
    assert str(refusal.value) == f"unrecognized arguments: {shown}. `tool --help` shows examples"
