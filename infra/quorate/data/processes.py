"""Stream to and from local processes, in one thread and with constant memory."""

from __future__ import annotations

import os
import selectors
import signal
import subprocess
import time
from collections import deque
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import IO

_CHUNK_BYTES = 1 << 16
_KEPT_ERROR_LINES = 40
_LONGEST_LINE_BYTES = 4096
_TICK_SECONDS = 1.0


@dataclass(frozen=True)
class Result:
    """A command's exit status, its output unless that was streamed, and the end of its error output."""

    status: int
    output: bytes = b""
    errors: str = ""

    @property
    def text(self) -> str:
        return self.output.decode(errors="replace").strip()

    @property
    def reason(self) -> str:
        """The last line of the error output, for a message."""
        return self.errors.strip().rpartition("\n")[2][:300] or f"exit code {self.status}"


class Process:
    """A started process. Its streams flow while its `Processes` are polled."""

    def __init__(
        self,
        selector: selectors.BaseSelector,
        argv: Sequence[str],
        stdin: Iterable[bytes] | None,
        stdout: Callable[[bytes], object] | None,
        on_error_line: Callable[[str], None] | None,
    ) -> None:
        self._selector = selector
        self._chunks = iter(stdin or ())
        self._unsent = memoryview(b"")
        self._output = bytearray()
        self._on_output = stdout or self._output.extend
        self._on_error_line = on_error_line
        self._error_lines: deque[str] = deque(maxlen=_KEPT_ERROR_LINES)
        self._unfinished_line = b""
        self._open: list[IO[bytes]] = []
        pipe = subprocess.PIPE
        self._child = subprocess.Popen(
            argv, bufsize=0, stdin=pipe, stdout=pipe, stderr=pipe, start_new_session=True
        )
        if stdin is not None:
            self._watch(self._child.stdin, selectors.EVENT_WRITE, self._send)
        self._watch(self._child.stdout, selectors.EVENT_READ, self._receive_output)
        self._watch(self._child.stderr, selectors.EVENT_READ, self._receive_errors)

    @property
    def is_running(self) -> bool:
        return self._child.stdout in self._open or self._child.stderr in self._open

    def result(self) -> Result:
        return Result(self._child.wait(), bytes(self._output), "\n".join(self._error_lines))

    def kill(self) -> None:
        if self._child.returncode is None:
            with suppress(ProcessLookupError, PermissionError):
                os.killpg(self._child.pid, signal.SIGKILL)
        self._child.wait()
        for stream in list(self._open):
            self._close(stream)
        self.close_input()

    def close_input(self) -> None:
        """If `stdin` is None, the input stays open until this call."""
        assert self._child.stdin
        self._child.stdin.close()

    def _watch(self, stream: IO[bytes] | None, event: int, handle: Callable[[IO[bytes]], None]) -> None:
        assert stream is not None
        os.set_blocking(stream.fileno(), False)
        self._selector.register(stream, event, handle)
        self._open.append(stream)

    def _close(self, stream: IO[bytes]) -> None:
        self._open.remove(stream)
        self._selector.unregister(stream)
        stream.close()

    def _send(self, stream: IO[bytes]) -> None:
        if not self._unsent:
            chunk = next(self._chunks, None)
            if chunk is None:
                self._close(stream)
                return
            self._unsent = memoryview(chunk)
        try:
            self._unsent = self._unsent[os.write(stream.fileno(), self._unsent) :]
        except BlockingIOError:
            return
        except BrokenPipeError:  # Its exit status says why it has stopped reading.
            self._close(stream)

    def _receive_output(self, stream: IO[bytes]) -> None:
        if chunk := os.read(stream.fileno(), _CHUNK_BYTES):
            self._on_output(chunk)
        else:
            self._close(stream)

    def _receive_errors(self, stream: IO[bytes]) -> None:
        chunk = os.read(stream.fileno(), _CHUNK_BYTES)
        *lines, rest = (self._unfinished_line + chunk).split(b"\n")
        self._unfinished_line = rest[:_LONGEST_LINE_BYTES]
        if not chunk:
            self._close(stream)
            lines.append(rest)
        for line in filter(None, lines):
            text = line[:_LONGEST_LINE_BYTES].decode(errors="replace")
            self._error_lines.append(text)
            if self._on_error_line:
                self._on_error_line(text)


class Processes:
    """Processes that run side by side. `ticks` are called about once a second."""

    def __init__(self, *ticks: Callable[[], None] | None) -> None:
        self._ticks = [tick for tick in ticks if tick]
        self._ticked = time.monotonic()
        self._selector = selectors.DefaultSelector()
        self._started: list[Process] = []

    def start(
        self,
        argv: Sequence[str],
        stdin: Iterable[bytes] | None = (),
        stdout: Callable[[bytes], object] | None = None,
        on_error_line: Callable[[str], None] | None = None,
    ) -> Process:
        process = Process(self._selector, argv, stdin, stdout, on_error_line)
        self._started.append(process)
        return process

    def poll(self) -> None:
        """Move whatever data is ready, or wait up to a second for some."""
        for key, _ in self._selector.select(_TICK_SECONDS):
            key.data(key.fileobj)
        if time.monotonic() - self._ticked >= _TICK_SECONDS:
            for tick in self._ticks:
                tick()
            self._ticked = time.monotonic()

    def wait(self, process: Process) -> Result:
        while process.is_running:
            self.poll()
        return process.result()

    def close(self) -> None:
        """Kill the processes that are still running."""
        for process in self._started:
            process.kill()
        self._selector.close()
