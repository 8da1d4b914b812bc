"""Read the framing of Swarm's write-ahead log, which uses etcd's format. Only the payloads are encrypted."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import IO

HEADER_BYTES = 8
ENTRY_RECORD = 2
SNAPSHOT_NAME = re.compile(r"([0-9a-f]{16})-([0-9a-f]{16})\.snap")  # the term and the index


def records(segment: IO[bytes]) -> Iterator[tuple[int, int]]:
    """Yield the start and end offset of each record, up to the segment's preallocated space.

    A record follows a little-endian header: seven bytes of length, and one whose low bits are the padding.
    """
    end, size = 0, os.fstat(segment.fileno()).st_size
    while any(header := os.pread(segment.fileno(), HEADER_BYTES, end)):
        start = end + HEADER_BYTES
        end = start + int.from_bytes(header[:-1], "little") + (header[-1] & 7)
        if end > size:
            return
        yield start, end


def last_entry(directory: Path) -> tuple[int, int]:
    """Return the term and index of the last entry, by which Raft compares logs, or (0, 0)."""
    for path in sorted(directory.glob("*.wal"), reverse=True):
        with path.open("rb") as segment:
            for start, _ in reversed(list(records(segment))):
                # Protobuf tags alternate with values: type, CRC, length, then the entry's type, term, index.
                values = list(_varints(os.pread(segment.fileno(), 64, start)))[1::2]
                if len(values) >= 6 and values[0] == ENTRY_RECORD:
                    return values[4], values[5]
    return 0, 0


def last_snapshot(directory: Path) -> tuple[int, int]:
    """Return the term and index of the newest snapshot, or (0, 0).

    A manager that has caught up through a snapshot has no log entry for it.
    """
    names = (SNAPSHOT_NAME.fullmatch(path.name) for path in directory.glob("*.snap"))
    return max(((int(name[1], 16), int(name[2], 16)) for name in names if name), default=(0, 0))


def _varints(data: bytes) -> Iterator[int]:
    value = shift = 0
    for byte in data:
        value |= (byte & 0x7F) << shift
        shift += 7
        if byte < 0x80:
            yield value
            value = shift = 0
