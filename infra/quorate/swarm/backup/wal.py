"""Read the framing of Swarm's write-ahead log, which uses etcd's format. Only the payloads are encrypted."""

from __future__ import annotations

import math
import os
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import IO

HEADER_BYTES = 8
METADATA_RECORD = 1  # begins with the member's Raft ID
ENTRY_RECORD = 2  # type, term, index
STATE_RECORD = 3  # term, vote, commit index
NORMAL_ENTRY = 0  # any other type is a membership change
SNAPSHOT_NAME = re.compile(r"([0-9a-f]{16})-([0-9a-f]{16})\.snap")  # the term and the index


def records(segment: IO[bytes]) -> Iterator[tuple[int, int]]:
    """Yield the start and end offset of each record, up to the segment's preallocated space.

    A record follows a little-endian header: seven bytes of length, and one whose low bits are the padding.
    """
    end = 0
    size = os.fstat(segment.fileno()).st_size
    while any(header := os.pread(segment.fileno(), HEADER_BYTES, end)):
        start = end + HEADER_BYTES
        end = start + int.from_bytes(header[:-1], "little") + (header[-1] & 7)
        if end > size:
            return
        yield start, end


def last_entry(directory: Path) -> tuple[int, int]:
    """Return the term and index of the last entry, by which Raft compares logs, or (0, 0)."""
    _, term, index = next(_newest_first(directory, ENTRY_RECORD), (0, 0, 0))
    return term, index


def has_uncommitted_entries(directory: Path) -> bool:
    state = next(_newest_first(directory, STATE_RECORD), None)
    return state is not None and state[2] < last_entry(directory)[1]


@dataclass(frozen=True)
class LogTail:
    """A manager's Raft ID and current term, and the index of the last write that it could commit."""

    member: int
    term: int
    end: int


def uncommitted_tail(directory: Path) -> LogTail | None:
    """Describe the writes above the stored commit index, or return None if there are none.

    They end before any membership change, because a manager that applies its own removal deletes its state.
    """
    state = next(_newest_first(directory, STATE_RECORD), None)
    metadata = next(_newest_first(directory, METADATA_RECORD), None)
    if state is None or metadata is None:
        return None
    term, _, commit = state
    kinds: dict[int, int] = {}
    lowest = math.inf
    for kind, _, index in _newest_first(directory, ENTRY_RECORD):
        if index <= commit:
            break
        if index < lowest:  # Otherwise, a later leader has overwritten or truncated this entry.
            kinds[index] = kind
            lowest = index
    end = commit
    while kinds.get(end + 1) == NORMAL_ENTRY:
        end += 1
    return LogTail(metadata[0], term, end) if end > commit else None


def last_snapshot(directory: Path) -> tuple[int, int]:
    """Return the term and index of the newest snapshot, or (0, 0).

    A manager that has caught up through a snapshot has no log entry for it.
    """
    names = (SNAPSHOT_NAME.fullmatch(path.name) for path in directory.glob("*.snap"))
    return max(((int(name[1], 16), int(name[2], 16)) for name in names if name), default=(0, 0))


def _newest_first(directory: Path, record_type: int) -> Iterator[tuple[int, int, int]]:
    """Yield the first three fields of each record of this type."""
    for path in sorted(directory.glob("*.wal"), reverse=True):
        with path.open("rb") as segment:
            offsets = records(segment)
            # A segment has one metadata record, near its start.
            for start, _ in offsets if record_type == METADATA_RECORD else reversed(list(offsets)):
                # Protobuf tags alternate with values: the type, the CRC, the length, and then the fields.
                values = list(_varints(os.pread(segment.fileno(), 64, start)))[1::2]
                if len(values) >= 6 and values[0] == record_type:
                    yield values[3], values[4], values[5]


def _varints(data: bytes) -> Iterator[int]:
    value = shift = 0
    for byte in data:
        value |= (byte & 0x7F) << shift
        shift += 7
        if byte < 0x80:
            yield value
            value = shift = 0
