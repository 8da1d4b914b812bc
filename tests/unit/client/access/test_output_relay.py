"""The relay streams a command's output, and reads ahead of a slow client within its limits."""

import os
import random
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

from quorate.client.access import output_relay

PROGRAM = Path(output_relay.__file__).read_text().replace("__main__", "unused")
SMALL = "_MEMORY_BYTES = _ENGINE_BUFFER_BYTES = 2**18; _SAFE_WAIT_SECONDS = 0.5"
FULL_DISK = "os.statvfs = lambda _: os.statvfs_result((4096, 4096, 1000, 249, 249, 9, 9, 9, 0, 255))"
EMPTY_DISK = FULL_DISK.replace("249", "1000")
LIMITS = [FULL_DISK, f"{EMPTY_DISK}; _MAX_SPOOL_BYTES = 5 * 2**16", "_DIRECTORY += '/missing'"]


@pytest.fixture
def start(tmp_path):
    """Start a script below the relay, which has small buffers and the given settings."""

    def start(script, settings=EMPTY_DISK):
        lines = [PROGRAM, SMALL, f"_DIRECTORY = {str(tmp_path)!r}", settings, "sys.exit(relay(sys.argv[1:]))"]
        command = [sys.executable, "-I", "-S", "-c", "\n".join(lines), "sh", "-c", script]
        streams = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
        return subprocess.Popen(command, cwd=tmp_path, **streams)

    return start


def write_dump(directory, size):
    dump = random.Random(1).randbytes(size)
    (directory / "dump").write_bytes(dump)
    return dump


def test_input_and_both_outputs_stream_and_the_exit_code_passes_through(start):
    with start('echo ready; read word; echo "$word" >&2; exit 7') as relay:
        assert relay.stdout.readline() == b"ready\n"
        assert relay.communicate(b"typed\n") == (b"", b"typed\n")

    assert relay.returncode == 7


def test_a_command_ends_without_waiting_for_the_client(start, tmp_path):
    dump = write_dump(tmp_path, 3_000_000)
    os.mkfifo(tmp_path / "ended")

    with start("cat dump; cat dump >&2; echo >ended") as relay:
        (tmp_path / "ended").read_text()
        assert {path.name for path in tmp_path.iterdir()} == {"dump", "ended"}
        assert relay.communicate() == (dump, dump)

    assert relay.returncode == 0


@pytest.mark.slow
@pytest.mark.parametrize("limit", LIMITS, ids=["the reserve", "the spool's size", "no directory"])
def test_a_full_spool_makes_the_command_wait(start, tmp_path, limit):
    dump = write_dump(tmp_path, 3_000_000)

    with start("cat dump; touch ended", limit) as relay:
        relay.stdout.peek()
        time.sleep(0.7)
        assert not (tmp_path / "ended").exists()
        assert relay.stdout.read() == dump

    assert relay.returncode == 0


def test_output_that_ends_soon_after_a_wait_is_not_a_success(start, tmp_path):
    write_dump(tmp_path, 400_000)

    with start("cat dump", FULL_DISK) as relay:
        relay.stdout.peek()
        time.sleep(1)
        _, errors = relay.communicate()

    assert relay.returncode == 3
    assert b"may be missing" in errors


def test_the_relay_ends_when_its_client_stops_reading(start):
    with start("exec yes") as relay:
        relay.stdout.close()

        assert relay.wait(30) == 128 + signal.SIGPIPE
