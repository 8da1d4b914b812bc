"""The serial console: a real bash behind a socket, and a port that drops early input."""

from __future__ import annotations

import contextlib
import os
import socket
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from threading import Thread

import pytest

from quorate.errors import Failed
from quorate_lab.vms.console import Console


@contextmanager
def shell_that_loses(first: int, path: Path) -> Iterator[None]:
    """Run bash behind a socket that drops the first bytes that it receives."""
    with (
        socket.socket(socket.AF_UNIX) as listener,
        subprocess.Popen(
            ["bash", "--norc", "--noprofile"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            bufsize=0,
        ) as bash,
    ):
        listener.bind(str(path))
        listener.listen()
        peers: list[socket.socket] = []

        def forward_input() -> None:
            left = first
            while True:
                try:
                    peer, _ = listener.accept()
                except OSError:
                    return
                peers.append(peer)
                with contextlib.suppress(ConnectionError):  # The console reconnects after a timeout.
                    while chunk := peer.recv(4096):
                        lost, left = min(left, len(chunk)), max(left - len(chunk), 0)
                        assert bash.stdin is not None
                        bash.stdin.write(chunk[lost:])

        def forward_output() -> None:
            assert bash.stdout is not None
            with contextlib.suppress(OSError, ValueError):  # the shell has exited
                while chunk := bash.stdout.read(4096):
                    with contextlib.suppress(ConnectionError):
                        peers[-1].sendall(chunk)

        for forward in (forward_input, forward_output):
            Thread(target=forward, daemon=True).start()
        try:
            yield
        finally:
            listener.shutdown(socket.SHUT_RDWR)
            bash.kill()


def test_a_truncated_probe_of_a_vm_console_never_runs_a_program_that_reads_stdin(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("quorate_lab.vms.console.token_hex", lambda count: f"{'0' * (2 * count - 2)}dd")
    monkeypatch.setattr("quorate_lab.vms.console.GREETING_SECONDS", 1.0)
    with shell_that_loses(29, tmp_path / "shell"):
        console = Console(tmp_path / "shell")
        assert console.run("echo heard", timeout=10) == "heard\n"
        console.close()


@pytest.mark.parametrize("lost", range(0, 30))
def test_the_vm_console_repeats_a_shell_probe_whose_first_bytes_were_lost(
    tmp_path: Path, lost: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("quorate_lab.vms.console.RETRY_SECONDS", 0.01)
    output = ""
    with shell_that_loses(lost, tmp_path / "shell"):
        console = Console(tmp_path / "shell")
        for seconds in (0.2, 2.0, 10.0):  # a busy machine needs the longer timeouts
            monkeypatch.setattr("quorate_lab.vms.console.GREETING_SECONDS", seconds)
            with contextlib.suppress(Failed):
                output = console.run("echo heard", timeout=10 * seconds)
                break
        console.close()
    assert output == "heard\n"


def test_a_vm_console_command_fails_cleanly_if_its_vm_is_powered_off(tmp_path: Path) -> None:
    begun = tmp_path / "begun"
    os.mkfifo(begun)
    console = Console(tmp_path / "shell")

    def switch_off() -> None:
        begun.read_text()
        console.close()

    with shell_that_loses(0, tmp_path / "shell"):
        Thread(target=switch_off, daemon=True).start()
        with pytest.raises(Failed, match="lost its connection"):
            console.attempt(f"echo >{begun}; kill -STOP $$", timeout=60)
