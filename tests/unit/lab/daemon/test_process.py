"""A lab's folder records which process is its daemon."""

from __future__ import annotations

import subprocess
import sys

import pytest

from quorate_lab.daemon.process import DaemonProcess, start_ticks


def test_a_reused_process_id_is_not_mistaken_for_the_lab_daemon(tmp_path):
    own = DaemonProcess.own("lab", 4615, "nonce")
    own.write(tmp_path)
    assert DaemonProcess.read(tmp_path) == own and own.alive

    ended = subprocess.Popen([sys.executable, "-c", "pass"])
    while start_ticks(ended.pid) is not None:
        pass
    zombie = DaemonProcess("lab", ended.pid, 1, own.boot, 4615, "nonce")
    assert not zombie.alive
    ended.wait()
    assert not DaemonProcess("lab", own.pid, own.started - 1, own.boot, 4615, "nonce").alive
    assert not DaemonProcess("lab", own.pid, own.started, "another boot", 4615, "nonce").alive


@pytest.mark.parametrize("content", ["", "{", "[]", '{"pid": 1}'])
def test_an_unreadable_lab_daemon_pid_file_counts_as_no_daemon(tmp_path, content):
    (tmp_path / "daemon.json").write_text(content)

    assert DaemonProcess.read(tmp_path) is None
