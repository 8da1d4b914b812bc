"""A lab's daemon is found at every stage of its startup, so that a second one is never started."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

from quorate_lab.hosts import sweep
from quorate_lab.hosts.names import LAB_VARIABLE, Names

DETACHES = "import os; input(); os.fork() and os._exit(0); print(os.getpid(), flush=True); os.read(0, 1)"


def test_lab_cleanup_finds_a_daemon_that_is_still_starting_by_its_open_log_file(tmp_path):
    names = Names.of(tmp_path)
    names.logs.mkdir()
    with (
        (names.logs / "daemon.log").open("w") as log,
        subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=log) as daemon,
    ):
        assert sweep.find(names).processes == (daemon.pid,)


def test_lab_cleanup_finds_a_daemon_that_detaches_while_processes_are_listed(tmp_path, monkeypatch):
    names, iterdir, children = Names.of(tmp_path), Path.iterdir, []
    with subprocess.Popen(
        [sys.executable, "-c", DETACHES],
        env={LAB_VARIABLE: names.lab_id},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        bufsize=0,
    ) as parent:

        def list_and_detach(folder):
            listed = list(iterdir(folder))
            if folder == Path("/proc") and not children:
                parent.stdin.write(b"\n")
                children.append(int(parent.stdout.readline()))
                parent.wait()
            return iter(listed)

        monkeypatch.setattr(Path, "iterdir", list_and_detach)
        assert list(sweep.find(names).processes) == children
