"""Run `docker exec`, and pass on all of its output, or fail. This file's text runs on a node.

The node's agent may be older, so it imports only the standard library. Its arguments are the command.

Two seconds after a command's exit, Docker drops its unread output, and still reports success. So the relay
reads ahead of its client: first into memory, and then into a file without a name. Only a full spool makes the
command wait. If the output ends soon after such a wait, Docker may have dropped its end, and the relay fails.
"""

from __future__ import annotations

import os
import queue
import select
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import cached_property, partial
from typing import IO

_DIRECTORY = "/var/tmp"  # noqa: S108 - /tmp may be in memory.
_MEMORY_BYTES = 16 * 2**20
_MAX_SPOOL_BYTES = 2**30
_MAX_RESERVE_BYTES = 4 * 2**30
_BLOCK_BYTES = 2**16
_MIN_BLOCK_BYTES = 2**12
"""A short block counts as this much, which limits the queue's length."""
_SAFE_WAIT_SECONDS = 1.0
_ENGINE_BUFFER_BYTES = 4 * 2**20
"""Docker holds less unread output than this, so a command that sends more after a wait had not exited."""
_EXIT_UNKNOWN = 3
_INCOMPLETE = (
    b"quorate: the end of the output may be missing, because the command ended while the node could buffer "
    b"no more of it. Check whether it took effect, and repeat it with a faster reader or compressed output\n"
)


class _Spool:
    """The blocks that the client has not read yet. Both streams share it, and keep their order."""

    def __init__(self) -> None:
        self._blocks: queue.Queue[tuple[int, Callable[[], bytes]]] = queue.Queue()
        self._size = 0
        """The bytes that were added since the spool was last empty."""

    def add(self, descriptor: int, block: bytes) -> None:
        """Queue a block for one of this process's streams. If the spool is full, wait until it is empty."""
        if not self._blocks.unfinished_tasks:
            self.drain()
        if self._size >= _MEMORY_BYTES and self._store(block):
            self._blocks.put((descriptor, partial(os.pread, self._file.fileno(), len(block), self._size)))
        else:
            if self._size >= _MEMORY_BYTES:
                self.drain()
            self._blocks.put((descriptor, lambda: block))
        self._size += max(len(block), _MIN_BLOCK_BYTES)

    def drain(self) -> None:
        """Wait until the client has every block, and free the disk."""
        self._blocks.join()
        if self._size > _MEMORY_BYTES:
            with suppress(OSError):
                self._file.truncate(0)
        self._size = 0

    def send(self) -> None:
        """Write the blocks as they arrive. Raises OSError if the client is gone."""
        while True:
            descriptor, read = self._blocks.get()
            block = read()
            while block:
                block = block[os.write(descriptor, block) :]
            self._blocks.task_done()

    @cached_property
    def _file(self) -> IO[bytes]:
        return tempfile.TemporaryFile(dir=_DIRECTORY, buffering=0)

    def _store(self, block: bytes) -> bool:
        """Return whether the file took the block. A command must also run on a full or read-only disk."""
        try:
            disk = os.statvfs(_DIRECTORY)
            reserve = min(disk.f_blocks * disk.f_frsize // 4, _MAX_RESERVE_BYTES)
            if self._size >= _MAX_SPOOL_BYTES or disk.f_bavail * disk.f_frsize < reserve:
                return False
            return os.pwrite(self._file.fileno(), block, self._size) == len(block)
        except OSError:
            return False


def _read_output(streams: dict[int, int], spool: _Spool) -> bool:
    """Spool each pipe for the stream that it maps to. Return whether the output is certainly whole."""
    unconfirmed_bytes = 0
    while streams:
        for pipe in select.select(list(streams), [], [])[0]:
            block = os.read(pipe, _BLOCK_BYTES)
            if not block:
                del streams[pipe]
                continue
            unconfirmed_bytes -= len(block)
            began = time.monotonic()
            spool.add(streams[pipe], block)
            if time.monotonic() - began > _SAFE_WAIT_SECONDS:
                unconfirmed_bytes = _ENGINE_BUFFER_BYTES
    return unconfirmed_bytes <= 0


def relay(command: Sequence[str]) -> int:
    """Return the command's exit code as a shell would, or 3 if its output may be incomplete."""
    spool = _Spool()
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as docker:

        def send() -> None:
            try:
                spool.send()
            except OSError as error:
                docker.kill()
                os._exit(128 + signal.SIGPIPE if isinstance(error, BrokenPipeError) else _EXIT_UNKNOWN)

        threading.Thread(target=send, daemon=True).start()
        assert docker.stdout and docker.stderr
        is_whole = _read_output({docker.stdout.fileno(): 1, docker.stderr.fileno(): 2}, spool)
    spool.drain()
    if not is_whole:
        os.write(2, _INCOMPLETE)
        return _EXIT_UNKNOWN
    return docker.returncode if docker.returncode >= 0 else 128 - docker.returncode


if __name__ == "__main__":
    sys.exit(relay(sys.argv[1:]))
