"""An agent keeps running if it cannot write its journal or its status file."""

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

from ...sampling import sampled
from ..full_disk import full_disk
from .model.host import Lines


def replace_by_file(run: Path) -> None:
    shutil.rmtree(run)
    run.write_text("")


def replace_by_directory(run: Path) -> None:
    (run / STATUS_FILE).unlink()
    (run / STATUS_FILE / "inside").mkdir(parents=True)


BROKEN: dict[str, Callable[[Path], None]] = {
    "a file in the directory's place": replace_by_file,
    "a directory in the file's place": replace_by_directory,
}


@pytest.mark.parametrize("how", BROKEN)
def test_a_failed_agent_status_file_write_is_logged_once_and_retried(how: str, tmp_path: Path) -> None:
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


def test_a_full_disk_keeps_the_last_agent_status_file(tmp_path: Path) -> None:
    journal = Lines("steward")
    status_file = StatusFile(tmp_path, journal)
    status_file.follows("n1", None)
    with full_disk():
        status_file.follows("n2", None)
    (line,) = journal.lines
    assert "No space left on device" in line
    assert '"n1"' in (tmp_path / STATUS_FILE).read_text()


def test_a_deleted_agent_status_directory_is_recreated(tmp_path: Path) -> None:
    status_file = StatusFile(tmp_path / "run", Lines("steward"))
    status_file.follows("n1", None)
    shutil.rmtree(tmp_path / "run")
    status_file.follows("n2", None)
    assert '"n2"' in (tmp_path / "run" / STATUS_FILE).read_text()


LOGGING_PROGRAM = """
import os, sys
from quorate.agent.journal import Journal
journal = Journal("steward")
for number in range(3000):
    journal.info(f"line {number} " + "x" * 100)
os.write(int(sys.argv[1]), b"went on")
"""


@pytest.mark.parametrize("reader", sampled(["gone", "hanging", "full disk", "closed"], every=4))
def test_an_agent_keeps_running_if_its_stderr_is_blocked_or_closed(reader: str) -> None:
    """The reader of stderr has exited or stopped reading, its disk is full, or there is no stderr."""
    stderr_read, stderr_write = os.pipe()
    result_read, result_write = os.pipe()
    stderr = os.open("/dev/full", os.O_WRONLY) if reader == "full disk" else stderr_write
    command = [sys.executable, "-c", LOGGING_PROGRAM, str(result_write)]
    if reader == "closed":
        command = ["sh", "-c", 'exec "$@" 2>&-', "sh", *command]
    if reader == "gone":
        os.close(stderr_read)
    environment = {**os.environ, "PYTHONPATH": str(Path(__file__).resolve().parents[3] / "infra")}
    try:
        result = subprocess.run(
            command, stderr=stderr, env=environment, pass_fds=(result_write,), timeout=60, check=False
        )
        os.close(result_write)
        assert os.read(result_read, 100) == b"went on"
        assert result.returncode == 0
    finally:
        for fd in {stderr_write, result_read, stderr} | (set() if reader == "gone" else {stderr_read}):
            os.close(fd)


def test_the_agent_logs_every_line_except_repeats_while_stderr_works(
    capfd: pytest.CaptureFixture[str],
) -> None:
    journal = Journal("steward")
    journal.info("one")
    journal.info("two", once="topic")
    journal.info("two", once="topic")
    assert [line.split(": ")[1] for line in capfd.readouterr().err.splitlines()] == ["one", "two"]
