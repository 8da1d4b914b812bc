"""Programs that a build starts do not outlive it."""

from __future__ import annotations

import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from quorate.client.programs import run_logged
from quorate.resources import resource_path

SLOW = """
trap 'echo cleaned up >"$1"; exit 1' INT
echo ready
while :; do sleep 0.05; done
"""


def interrupted(_line: str) -> str | None:
    raise KeyboardInterrupt


@pytest.mark.parametrize("reason", [BrokenPipeError, KeyboardInterrupt])
def test_an_aborted_image_build_lets_its_subprocess_clean_up_first(
    tmp_path: Path, reason: type[BaseException]
) -> None:
    # given a program that cleans up when it is interrupted
    mark = tmp_path / "mark"

    def failing_reader(_line: str) -> str | None:
        raise reason

    # when the reader of its output fails, as with a closed terminal
    with pytest.raises(reason):
        run_logged(["bash", "-c", SLOW, "slow", mark], tmp_path / "log", progress=failing_reader)
    # then the program has cleaned up by the time the call returns
    assert mark.read_text() == "cleaned up\n"


def test_an_image_build_in_a_background_shell_job_can_be_interrupted(
    tmp_path: Path,
) -> None:
    # given that SIGINT is ignored, as in a shell's background job
    before = signal.signal(signal.SIGINT, signal.SIG_IGN)
    # when the build is aborted, then the program still receives SIGINT and cleans up
    try:
        test_an_aborted_image_build_lets_its_subprocess_clean_up_first(tmp_path, BrokenPipeError)
    finally:
        signal.signal(signal.SIGINT, before)


IGNORES_SIGINT = """
trap 'exit 1' INT
sh -c 'trap "" INT; echo $$ >"$1"; exec sleep 1000' child "$1" &
while [ ! -s "$1" ]; do sleep 0.05; done
echo ready
while :; do sleep 0.05; done
"""


@pytest.mark.slow
def test_a_subprocess_that_ignores_sigint_does_not_block_an_interrupted_image_build(tmp_path: Path) -> None:
    # given a program with a child that ignores the interrupt and holds the program's output open
    number = tmp_path / "number"

    # when the program is interrupted and ends, then the call ends too, and the child with it
    with pytest.raises(KeyboardInterrupt):
        run_logged(["bash", "-c", IGNORES_SIGINT, "deaf", number], tmp_path / "log", progress=interrupted)
    assert ended(int(number.read_text()))


@pytest.mark.slow
@pytest.mark.parametrize("code", [0, 1])
def test_running_a_build_subprocess_also_terminates_the_children_that_it_leaves(
    tmp_path: Path, code: int
) -> None:
    script = f"sleep 1000 >/dev/null 2>&1 & echo $!; exit {code}"
    assert run_logged(["sh", "-c", script], tmp_path / "log") == code
    assert ended(int((tmp_path / "log").read_text()))


LARGE = """
import os, signal, time
if child := os.fork():
    signal.signal(signal.SIGINT, lambda *_: os._exit(1))
    time.sleep(1000)
signal.signal(signal.SIGINT, signal.SIG_IGN)
memory = b"x" * 2**28
print(os.getpid(), flush=True)
os.close(1), os.close(2)
time.sleep(1000)
"""


@pytest.mark.slow
def test_an_interrupted_build_waits_for_a_killed_subprocess_that_is_slow_to_exit(tmp_path: Path) -> None:
    # given a child with a lot of memory, like a VM: the kernel frees the memory before it closes the files
    with pytest.raises(KeyboardInterrupt):
        run_logged([sys.executable, "-c", LARGE], tmp_path / "log", progress=interrupted)
    assert ended(int((tmp_path / "log").read_text()))


def test_the_build_log_includes_output_that_a_subprocess_writes_during_cleanup(tmp_path: Path) -> None:
    script = "trap 'echo removed i-1; exit 1' INT; echo ready; while :; do sleep 0.05; done"
    with pytest.raises(KeyboardInterrupt):
        run_logged(["bash", "-c", script], tmp_path / "log", progress=interrupted)
    assert (tmp_path / "log").read_text() == "ready\nremoved i-1\n"


STUBBORN = """
trap 'echo $$ >"$1.new"; mv "$1.new" "$1"' INT
echo ready
while :; do sleep 0.05; done
"""


@pytest.mark.slow
def test_a_second_interrupt_kills_a_build_subprocess_that_does_not_exit(tmp_path: Path) -> None:
    # given a program that handles SIGINT but never exits
    number = tmp_path / "number"
    before = signal.signal(signal.SIGINT, signal.default_int_handler)  # a shell's background job ignores it

    def again() -> None:
        while not number.exists():
            time.sleep(0.02)
        signal.pthread_kill(threading.main_thread().ident or 0, signal.SIGINT)

    # when a second interrupt arrives during the wait
    try:
        with pytest.raises(KeyboardInterrupt), ThreadPoolExecutor(1) as pool:
            pool.submit(again)
            run_logged(["bash", "-c", STUBBORN, "stubborn", number], tmp_path / "log", progress=interrupted)
    finally:
        signal.signal(signal.SIGINT, before)
    # then the call ends, and the program with it
    assert ended(int(number.read_text()))


def test_interrupting_the_capture_of_a_programs_output_kills_its_child_processes(tmp_path: Path) -> None:
    number = tmp_path / "number"
    script = f"""
import signal
from quorate.client.programs import output_of
signal.signal(signal.SIGINT, signal.default_int_handler)
output_of(["sh", "-c", 'sleep 1000 & echo $! >"$1.new"; mv "$1.new" "$1"; wait', "asks", {str(number)!r}])
"""
    caller = subprocess.Popen(
        [sys.executable, "-c", script], cwd=resource_path("infra"), stderr=subprocess.DEVNULL
    )
    while not number.exists():
        assert caller.poll() is None
        time.sleep(0.05)
    caller.send_signal(signal.SIGINT)
    assert caller.wait() != 0
    assert ended(int(number.read_text()))


def ended(process: int) -> bool:
    """Return whether the process is gone, or is a zombie that has not been reaped yet."""
    try:
        state = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()[0]
    except (FileNotFoundError, ProcessLookupError):
        return True
    return state == "Z"
