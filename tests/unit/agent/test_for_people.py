"""No agent stops because it cannot write what is for people alone: its journal and the status file."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import pytest

from quorate.agent.journal import Journal
from quorate.agent.steward.reporting.status_file import STATUS_FILE, StatusFile

from .model.host import Lines


def replace_by_file(run: Path) -> None:
    shutil.rmtree(run)
    run.write_text("")


def take_its_place(run: Path) -> None:
    (run / STATUS_FILE).unlink()
    (run / STATUS_FILE / "inside").mkdir(parents=True)


def fill(run: Path) -> None:
    """/dev/full answers each write with "No space left on device"."""
    (run / "steward.new").symlink_to("/dev/full")


BROKEN: dict[str, Callable[[Path], None]] = {
    "a file in the directory's place": replace_by_file,
    "a directory in the file's place": take_its_place,
    "a full disk": fill,
}


@pytest.mark.parametrize("how", BROKEN)
def test_a_status_file_that_cannot_be_written_is_named_once_and_written_when_it_can_be(
    how: str, tmp_path: Path
) -> None:
    run, journal = tmp_path / "run", Lines("steward")
    status_file = StatusFile(run, journal)
    status_file.follows("n1", "has a leader")
    assert journal.lines == []
    BROKEN[how](run)
    for node in ("n2", "n3", "n3"):
        status_file.follows(node, "has a leader")
    (line,) = journal.lines
    assert str(run / STATUS_FILE) in line and "cannot write" in line
    shutil.rmtree(run) if run.is_dir() else run.unlink()
    status_file.follows("n3", "has a leader")
    assert '"n3"' in (run / STATUS_FILE).read_text()
    assert len(journal.lines) == 1


def test_a_directory_that_was_removed_is_made_again(tmp_path: Path) -> None:
    status_file = StatusFile(tmp_path / "run", Lines("steward"))
    status_file.follows("n1", None)
    shutil.rmtree(tmp_path / "run")
    status_file.follows("n2", None)
    assert '"n2"' in (tmp_path / "run" / STATUS_FILE).read_text()


SPEAKER = """
import os, sys
from quorate.agent.journal import Journal
journal = Journal("steward")
for number in range(3000):
    journal.say(f"line {number} " + "x" * 100)
os.write(int(sys.argv[1]), b"went on")
"""


@pytest.mark.parametrize("reader", ["gone", "hanging", "full disk", "closed"])
def test_a_journal_that_takes_no_lines_does_not_stop_an_agent(reader: str) -> None:
    """Given a reader of stderr that has ended, or that reads nothing any more, or no stderr at all."""
    out, into = os.pipe()
    seen, told = os.pipe()
    stderr = os.open("/dev/full", os.O_WRONLY) if reader == "full disk" else into
    words = [sys.executable, "-c", SPEAKER, str(told)]
    if reader == "closed":
        words = ["sh", "-c", 'exec "$@" 2>&-', "sh", *words]
    if reader == "gone":
        os.close(out)
    environment = {**os.environ, "PYTHONPATH": str(Path(__file__).resolve().parents[3] / "infra")}
    try:
        done = subprocess.run(
            words, stderr=stderr, env=environment, pass_fds=(told,), timeout=60, check=False
        )
        os.close(told)
        assert os.read(seen, 100) == b"went on"
        assert done.returncode == 0
    finally:
        for fd in {into, seen, stderr} | (set() if reader == "gone" else {out}):
            os.close(fd)


def test_a_journal_that_is_read_gets_every_line(capfd: pytest.CaptureFixture[str]) -> None:
    journal = Journal("steward")
    journal.say("one")
    journal.say_once("topic", "two")
    journal.say_once("topic", "two")
    assert [line.split(": ")[1] for line in capfd.readouterr().err.splitlines()] == ["one", "two"]
