"""Log lines, and the engine's format for a stream of them."""

from __future__ import annotations

import io
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from datetime import datetime
from functools import lru_cache

from quorate.errors import Unknown

NANOSECONDS = 10**9
MARK = "mark"
"""The stream of a line that reports a task's start or end, and is not its output."""
_PREFIX = re.compile(
    # The timestamp, such as 2025-01-31T12:00:00.123456789Z.
    rb"(?P<second>[-0-9]{10}T[:0-9]{8})\.(?P<fraction>\d{9})Z "
    # The details: KEY=VALUE pairs, one of which has the task's ID.
    rb"\S*?com\.docker\.swarm\.task\.id=(?P<task>\w+)\S* "
)
_HEADER_BYTES = 8
"""A frame's header has the stream's number in its first byte, and the message's size in its last four."""
_STDOUT = 1
_STDERR = 2
_ENGINE_ERROR = 3
_STREAM_NAMES = {_STDOUT: "stdout", _STDERR: "stderr"}
_SPLIT_BYTES = 16 * 1024
"""The engine splits a longer line into messages of this size, which share a timestamp."""


class IncompleteStream(Unknown):
    """The engine ended a log stream with an error, usually because a node is disconnected."""


@dataclass(frozen=True, slots=True)
class LogLine:
    """One line of a task's output, without its line break.

    `at_ns`: the Unix time in nanoseconds. `task`: the task's ID.
    `stream`: stdout or stderr, or an empty string if the source does not record it.
    `messages`: the number of messages into which the engine split it.
    """

    at_ns: int
    task: str
    text: str
    stream: str = ""
    messages: int = field(default=1, compare=False)


class SeenLines:
    """Drops the lines that an earlier read has returned, so that reads can overlap."""

    def __init__(self) -> None:
        self._newest: dict[tuple[str, str], int] = {}

    def unseen(self, lines: Iterable[LogLine]) -> Iterator[LogLine]:
        # Only the lines of one stream of one task are in chronological order.
        for line in lines:
            if line.at_ns > self._newest.get((line.task, line.stream), 0):
                self._newest[line.task, line.stream] = line.at_ns
                yield line

    def remember(self, lines: Iterable[LogLine]) -> None:
        """Count these lines, which are in chronological order, as seen."""
        self._newest |= {(line.task, line.stream): line.at_ns for line in lines}

    def newest_ns(self, task: str | None = None) -> int:
        """Return the time of the newest line of a task or of all tasks, or 0."""
        if task is None:
            return max(self._newest.values(), default=0)
        times = (at_ns for (task_id, _), at_ns in self._newest.items() if task_id == task)
        return max(times, default=0)


def last(lines: list[LogLine], count: int | None) -> list[LogLine]:
    """Return the last `count` lines, or all of them for None."""
    if count is None:
        return lines
    start = max(len(lines) - count, 0)
    return lines[start:]


def parse_stream(stream: io.BufferedIOBase) -> Iterator[LogLine]:
    """Yield the lines of a response to a request with `timestamps` and `details`."""
    unfinished: dict[tuple[str, str], tuple[int, list[bytes]]] = {}
    for name, message in _messages(stream):
        prefix = _PREFIX.match(message)
        if prefix is None:
            raise IncompleteStream(message.decode(errors="replace").strip()[:300])
        task = prefix["task"].decode()
        text = message[prefix.end() :]
        at_ns = _second_ns(prefix["second"]) + int(prefix["fraction"])
        _, parts = unfinished.pop((task, name), (0, []))
        if name:
            parts.append(text)
        else:
            # A terminal's stream has no name, and repeats the prefix within a split line.
            parts += text.split(prefix.group())
        if len(text) >= _SPLIT_BYTES and not text.endswith(b"\n"):
            unfinished[task, name] = at_ns, parts
        else:
            yield LogLine(at_ns, task, _decode(parts), name, len(parts))
    for (task, name), (at_ns, parts) in unfinished.items():
        yield LogLine(at_ns, task, _decode(parts), name, len(parts))


def _messages(stream: io.BufferedIOBase) -> Iterator[tuple[str, bytes]]:
    """Yield each message with the name of its stream. A task with a terminal has no frames or names."""
    header = stream.read(_HEADER_BYTES)
    is_terminal = header and header[0] > _ENGINE_ERROR
    if is_terminal:
        yield "", header + stream.readline()
        yield from (("", line) for line in stream)
        return
    while header:
        size = int.from_bytes(header[4:])
        message = stream.read(size)
        if len(header) < _HEADER_BYTES or len(message) < size:
            raise IncompleteStream("the log stream is truncated")
        yield _STREAM_NAMES.get(header[0], ""), message
        header = stream.read(_HEADER_BYTES)


@lru_cache(maxsize=64)
def _second_ns(second: bytes) -> int:
    return int(datetime.fromisoformat(f"{second.decode()}Z").timestamp()) * NANOSECONDS


def _decode(parts: list[bytes]) -> str:
    return b"".join(parts).removesuffix(b"\n").removesuffix(b"\r").decode(errors="replace")
