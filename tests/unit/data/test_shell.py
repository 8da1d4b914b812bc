"""Shells, with local processes."""

import socket
import time
from contextlib import suppress
from dataclasses import replace
from itertools import repeat

import pytest

from quorate.data import processes, shell
from quorate.data.shell import Result, pipe
from quorate.errors import Failed, Unknown

from ...memory_swarm.local_shell import local_shell


@pytest.fixture
def task(monkeypatch):
    monkeypatch.setattr(processes, "_TICK_SECONDS", 0.01)
    return local_shell()


def raising(error):
    def callback():
        raise error

    return callback


def test_streams_larger_than_a_pipe_flow_in_both_directions(task):
    chunks = [bytes([number]) * 300_000 for number in range(4)]

    result = task.run(["sh", "-c", "seq 30000 >&2; cat; printf end >&2"], stdin=[b"", *chunks])

    assert result.output == b"".join(chunks)
    assert result.errors.endswith("30000\nend")
    assert len(result.errors) < 1000


def test_a_command_that_stops_reading_reports_its_own_error(task):
    result = task.run(["sh", "-c", "echo full >&2; exit 4"], stdin=repeat(b"x" * 1000))

    assert result == Result(4, b"", "full")


def test_a_silent_command_does_not_delay_callbacks(task):
    with pytest.raises(Failed, match="disk"):
        task.run(["sleep", "1000"], meanwhile=raising(Failed("disk")))


def test_a_lost_connection_is_not_a_result(task):
    with pytest.raises(Unknown):
        replace(task, require_connection=raising(Unknown("lost"))).run(["false"])


def test_a_pipe_returns_the_result_of_each_side(task):
    sent, received = pipe(task, ["sh", "-c", "seq 100000; echo cut >&2; exit 3"], task, ["wc", "-l"])

    assert sent == Result(3, b"", "cut")
    assert received == Result(0, b"100000\n")


def test_a_pipe_ends_if_its_sender_never_connects(task, monkeypatch):
    monkeypatch.setattr(shell, "_EXIT_SECONDS", 0.0)

    sent, received = pipe(replace(task, command=lambda _: ["false"]), ["true"], task, ["cat"])

    assert sent.status
    assert received.status


def test_a_download_does_not_exit_before_its_output_has_arrived(tmp_path):
    local = local_shell()
    exited = tmp_path / "exited"
    shell = replace(
        local, command=lambda argv: ["sh", "-c", '"$@"; touch "$0"', exited, *local.command(argv)]
    )
    output = bytearray()

    def write_slowly(chunk):
        time.sleep(0.05)
        if not exited.exists():
            output.extend(chunk)

    shell.download(["echo", "rows"], write_slowly)

    assert output == b"rows\n"


def test_a_pipe_takes_nothing_from_another_client(task, tmp_path):
    def connect_first(argv):
        port = int(next(filter(str.isdecimal, argv)))
        with socket.create_connection((task.address(), port)) as other, suppress(OSError):
            other.sendall(b"other rows\n")
            other.shutdown(socket.SHUT_WR)
            other.recv(1)
        return task.command(argv)

    loaded = tmp_path / "loaded"
    with pytest.raises(Failed, match="another client"):
        pipe(replace(task, command=connect_first), ["echo", "rows"], task, ["tee", str(loaded)])

    assert not loaded.exists()


def test_no_command_starts_after_the_lock_is_lost(task):
    unlocked = replace(
        task, keep_lock=raising(Failed("lost its lock")), command=lambda _: pytest.fail("it was started")
    )

    with pytest.raises(Failed, match="lost its lock"):
        unlocked.run(["true"])
