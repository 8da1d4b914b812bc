"""CI runs the parts for which there is time, and leaves nothing of one that it has to end."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

from ..parts import Ended, Part, beginning_with, failures, fits, run_what_fits

PARTS = [Part(name, minutes) for name, minutes in (("disk", 12), ("swarm", 20), ("build", 10))]

PREAMBLE = "import parts\nfrom parts import *\nparts.namespaces = set"
"""A run that is ended deletes every new network namespace: here those would be another lab's."""


class Clock:
    """Minutes since a run began, moved by the parts that it runs."""

    def __init__(self, now: float, pace: float = 1.0, ended: Ended | None = None) -> None:
        self.now, self.pace, self.ended = now, pace, ended or Ended(0)
        self.ran: list[str] = []

    def __call__(self) -> float:
        return self.now

    def run(self, part: Part) -> Ended:
        self.ran.append(part.name)
        self.now += part.minutes * self.pace
        return self.ended


@pytest.mark.parametrize(
    ("spent", "pace", "ran"),
    [
        (12, 1, ["disk", "swarm", "build"]),
        (33, 1, ["disk", "swarm", "build"]),
        (34, 1, ["disk", "swarm"]),
        (45, 1, ["disk", "build"]),
        (30, 2, ["disk", "build"]),
        (74, 1, []),
    ],
)
def test_a_part_runs_if_it_ends_in_time_at_this_runs_pace(
    spent: float, pace: float, ran: list[str], capsys: pytest.CaptureFixture[str]
) -> None:
    clock = Clock(spent, pace)

    assert run_what_fits(PARTS, pace, clock, clock.run) == 0

    assert clock.ran == ran
    left_out = [line for line in capsys.readouterr().out.splitlines() if line.startswith("NOT TESTED: ")]
    assert [line.partition("PART=")[2].split(".")[0] for line in left_out] == [
        part.name for part in PARTS if part.name not in ran
    ]


def test_a_part_may_end_at_the_last_minute_and_not_after_it() -> None:
    assert fits(spent=55, minutes=20, pace=1)
    assert not fits(spent=55, minutes=20, pace=1.01)


def test_a_failed_part_ends_the_run_with_its_status() -> None:
    clock = Clock(12, ended=Ended(2))

    assert run_what_fits(PARTS, 1, clock, clock.run) == 2
    assert clock.ran == ["disk"]


def test_a_part_ended_at_the_hard_limit_is_named_and_is_no_failure(
    capsys: pytest.CaptureFixture[str],
) -> None:
    clock = Clock(60, pace=2.2, ended=Ended(0, at_limit=True))

    assert run_what_fits(PARTS, 1, clock, clock.run) == 0
    assert "NOT TESTED TO ITS END: make test-all PART=disk" in capsys.readouterr().out


@pytest.mark.parametrize(("commit", "first"), [("000000000000", "a"), ("000000000001ff", "b"), ("5", "c")])
def test_the_commit_picks_the_part_that_comes_first(commit: str, first: str) -> None:
    names = beginning_with(commit, ["a", "b", "c"])

    assert names[0] == first
    assert sorted(names) == ["a", "b", "c"]


def test_without_parts_there_is_none_to_begin_with() -> None:
    assert beginning_with("c01ac1c", []) == []


def in_a_process_of_its_own(program: str) -> str:
    """Runs a program that may adopt and end every process below it, as CI's does."""
    words = [sys.executable, "-c", f"{PREAMBLE}\n{program}"]
    folder = Path(__file__).parents[1]
    return subprocess.run(words, cwd=folder, stdout=subprocess.PIPE, text=True, check=True, timeout=60).stdout


def test_what_runs_past_its_limit_is_ended_with_everything_it_started(tmp_path: Path) -> None:
    """Given a command that ignores an interrupt and has a child in a session of its own."""
    script = "setsid sleep 4321 & trap '' INT; while :; do sleep 0.1; done"
    output = in_a_process_of_its_own(
        "parts.CLEAN_UP_SECONDS = 0.5\n"
        f"print(run_until(0.5, ['bash', '-c', {script!r}]).at_limit, descendants())"
    )
    assert output == "True []\n"


def test_an_interrupted_part_may_clean_up_after_itself(tmp_path: Path) -> None:
    script = f"trap 'sleep 0.5; echo done >{tmp_path}/cleaned; exit 3' INT; while :; do sleep 0.1; done"
    assert in_a_process_of_its_own(f"print(run_until(0.5, ['bash', '-c', {script!r}]))")
    assert (tmp_path / "cleaned").read_text() == "done\n"


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_a_run_that_is_ended_itself_ends_what_it_runs(tmp_path: Path, number: signal.Signals) -> None:
    loop = "while :; do sleep 0.1; done"
    script = f"trap 'touch {tmp_path}/cleaned; exit 3' INT; touch {tmp_path}/began; {loop}"
    words = [sys.executable, "-c", f"{PREAMBLE}\nrun_until(60, ['bash', '-c', {script!r}])"]
    with subprocess.Popen(words, cwd=Path(__file__).parents[1], stderr=subprocess.DEVNULL) as process:
        while not (tmp_path / "began").exists():
            time.sleep(0.02)
        process.send_signal(number)
        assert process.wait(timeout=60) != 0
    assert (tmp_path / "cleaned").exists()


def test_ctrl_c_lets_a_part_say_what_failed_and_begins_no_other(tmp_path: Path) -> None:
    loop = "while :; do sleep 0.1; done"
    script = f"trap 'sleep 0.5; echo 1 failed; exit 2' INT; touch {tmp_path}/began; {loop}"
    program = (
        "signal.signal(signal.SIGINT, signal.default_int_handler)\n"
        f"parts.command = lambda name: ['bash', '-c', {script!r}]\n"
        "sys.exit(one_by_one(['kills', 'boots']))"
    )
    with subprocess.Popen(
        [sys.executable, "-c", f"{PREAMBLE}\n{program}"],
        cwd=Path(__file__).parents[1],
        stdout=subprocess.PIPE,
        text=True,
        start_new_session=True,
    ) as process:
        while not (tmp_path / "began").exists():
            time.sleep(0.02)
        os.killpg(process.pid, signal.SIGINT)
        output, _ = process.communicate(timeout=60)
    assert (process.returncode, output.splitlines()[1:]) == (130, ["1 failed"])


def test_a_command_in_time_gives_its_status() -> None:
    assert in_a_process_of_its_own("print(run_until(30, ['sh', '-c', 'exit 4']).status)") == "4\n"


def test_an_orphan_that_ends_is_gone_while_the_command_still_runs() -> None:
    """Given a grandchild whose parent is gone, as a lab's daemon is."""
    orphan = "pid=$(sh -c 'sleep 0.2 >/dev/null & echo $!')"
    script = f"{orphan}; for n in $(seq 300); do [ -e /proc/$pid ] || exit 5; sleep 0.1; done"
    assert in_a_process_of_its_own(f"print(run_until(50, ['bash', '-c', {script!r}]).status)") == "5\n"


def test_failed_tests_of_an_ended_part_are_counted(tmp_path: Path) -> None:
    results = tmp_path / "part.xml"
    assert failures(results) == 0
    results.write_text('<testsuites><testsuite tests="4" failures="1" errors="2"/></testsuites>')
    assert failures(results) == 3
