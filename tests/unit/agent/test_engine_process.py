"""Stopping dockerd gives it time to exit, then kills it, and never signals another process."""

import signal
import subprocess
import sys
from contextlib import contextmanager

from quorate.agent import engine_process
from quorate.agent.engine_process import running_engine


@contextmanager
def dockerd(directory, on_sigterm):
    """Run a process with a PID file. It evaluates `on_sigterm`, and exits with 0 when its input ends."""
    # Python would not run a handler for a signal that arrives just before it blocks in `read`.
    script = "import os, signal, time; signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])"
    script += f"; print(flush=True); signal.sigwait([signal.SIGTERM]); {on_sigterm}; os.read(0, 1)"
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen([sys.executable, "-c", script], cwd=directory, **pipes) as process:
        process.stdout.readline()
        (directory / "docker.pid").write_text(str(process.pid))
        yield process


def stop(directory):
    running_engine(f"unix://{directory}/docker.sock").stop()


def test_stopping_the_engine_does_not_kill_one_that_exits_slowly(tmp_path):
    with dockerd(tmp_path, "(time.sleep(0.3), os.unlink('docker.pid'))") as process:
        stop(tmp_path)

    assert process.returncode == 0


def test_an_engine_that_ignores_sigterm_is_killed(tmp_path, monkeypatch):
    monkeypatch.setattr(engine_process, "EXIT_SECONDS", 0.2)

    with dockerd(tmp_path, "None") as process:
        stop(tmp_path)

        assert process.wait(10) == -signal.SIGKILL


def test_stopping_the_engine_does_not_kill_a_new_process_that_reuses_its_pid(tmp_path):
    with dockerd(tmp_path, "os.utime('docker.pid', (1, 1))") as process:
        stop(tmp_path)

    assert process.returncode == 0
