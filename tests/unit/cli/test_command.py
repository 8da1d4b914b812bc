"""The command runner, in real processes: exit codes, interrupts, unexpected errors and lost output."""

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
"""The preamble of each program below, which then defines the command in `run`."""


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
    ("body", "code", "message"),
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
def test_each_command_outcome_has_its_exit_code_and_at_most_one_line_of_error(body, code, message):
    process = command(body)
    assert (process.returncode, process.stdout) == (code, "")
    assert process.stderr.startswith(f"tool: {message}") if message else process.stderr == ""
    assert len(process.stderr.splitlines()) == bool(message)


def test_an_unexpected_error_exits_3_and_writes_its_traceback_to_a_file(tmp_path):
    process = command("raise KeyError('zone\\nlost')", TMPDIR=str(tmp_path))
    assert process.returncode == 3
    assert len(process.stderr.splitlines()) == 1
    assert "Traceback" not in process.stderr
    match = re.search(
        r"tool: stopped by an unexpected KeyError: .* the traceback is in (\S+)$", process.stderr
    )
    assert match, process.stderr
    log = Path(match[1])
    assert log.parent == tmp_path
    assert "Traceback (most recent call last)" in log.read_text()
    assert log.stat().st_mode & 0o077 == 0


def test_ctrl_c_exits_with_130_even_when_pressed_twice():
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
    _, stderr = process.communicate(timeout=60)
    assert (process.returncode, stderr) == (130, "tool: interrupted. Run it again\n")


def test_sigterm_acts_as_an_interrupt_for_commands_that_clean_up():
    process = command("interrupt_on_sigterm()\nos.kill(os.getpid(), signal.SIGTERM)\nsignal.pause()")
    assert (process.returncode, process.stderr) == (130, "tool: interrupted. Run it again\n")


PRINTS_OUTPUT = "print('x' * {size})\nreturn 1"


@pytest.mark.parametrize("size", [1, 100_000])
def test_output_lost_to_a_full_disk_gives_exit_code_3(size):
    process = command(PRINTS_OUTPUT.format(size=size), "> /dev/full")
    assert process.returncode == 3
    assert process.stderr == "tool: standard output cannot be written: No space left on device\n"


def test_a_pipe_that_closes_after_a_short_output_does_not_change_the_exit_code():
    process = command("import time; time.sleep(0.3)\nprint('no')\nreturn 1", "> >(exit)")
    assert (process.returncode, process.stderr) == (1, "")


def test_a_pipe_closed_during_a_long_output_gives_a_silent_exit_code_3():
    process = command("import time; time.sleep(0.3)\nprint('x' * 1_000_000)\nreturn 0", "> >(exit)")
    assert (process.returncode, process.stderr) == (3, "")


def test_a_broken_pipe_other_than_stdout_is_reported_as_an_error():
    process = command("raise BrokenPipeError('the engine went away')")
    assert process.returncode == 3
    assert "the engine went away" in process.stderr


@pytest.mark.parametrize("closed", [">&-", "2>&-", "<&-", "<&- >&- 2>&-", "2> /dev/full"])
def test_closed_standard_streams_do_not_change_the_exit_code(closed):
    body = "print('no')\ncomplain('tool', 'no')\nreturn 1"
    assert command(body, closed).returncode == 1


def test_a_file_opened_while_stdout_is_closed_receives_no_stray_output(tmp_path):
    copy = tmp_path / "copy"
    process = command(
        f"file = open({str(copy)!r}, 'w')\nprint('lost')\nos.system('echo lost')\nreturn 0", ">&-"
    )
    assert (process.returncode, copy.read_text()) == (0, "")


def parser():
    parser = Parser(prog="tool")
    subparsers = parser.add_subparsers(required=True, metavar="VERB")
    status = subparsers.add_parser("status")
    status.add_argument("--zone", choices=["east", "west"])
    return parser


@pytest.mark.parametrize(
    ("arguments", "message"),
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
def test_the_argument_parser_suggests_the_closest_command_option_or_choice(arguments, message):
    with pytest.raises(UsageError, match=message):
        parser().parse_args(arguments)


@pytest.mark.parametrize(
    ("argument", "shown"),
    [("-\n", r"-\n"), ("a\rb", r"a\rb"), ("\x1b[2J", r"\x1b[2J"), ("é\u2028", r"é\u2028")],
)
def test_control_characters_in_an_unknown_argument_are_escaped_in_the_error(argument, shown):
    with pytest.raises(UsageError) as refusal:
        Parser(prog="tool").parse_args([argument])
    assert str(refusal.value) == f"unrecognized arguments: {shown}. `tool --help` shows examples"
