"""Recognize a dump on the user's machine, and read it in blocks."""

from __future__ import annotations

import codecs
import gzip
import io
import re
import zlib
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from quorate.data.postgres.script import HEADER
from quorate.errors import Failed

REDUMP = "Dump one database with `pg_dump -Fc -f FILE`"
_BLOCK_BYTES = 2**16
_FIRST_READERS = {15: 16, 16: 17}
"""By the minor version of an archive's format, the first pg_restore that reads it."""
_FORMAT_WITH_ALGORITHM = 15
_OTHER_FORMATS = {
    b"toc.dat\0": "is in pg_dump's tar format. Convert it with `pg_restore -f dump.sql FILE`",
    b"\x28\xb5\x2f\xfd": "is compressed with zstd. Decompress it first",
    b"\x04\x22\x4d\x18": "is compressed with LZ4. Decompress it first",
    b"\xfd7zXZ": "is compressed with xz. Decompress it first",
    b"BZh": "is compressed with bzip2. Decompress it first",
    b"PK\x03\x04": "is a ZIP file. Extract the dump first",
    codecs.BOM_UTF16_LE: f"is in UTF-16, so PowerShell's `>` may have changed its text. {REDUMP}",
}


@dataclass(frozen=True)
class DumpFile:
    """Plain SQL or a custom-format archive. Either may be inside gzip."""

    path: Path
    is_archive: bool
    server_version: int
    """The major version that it was taken from, or 0 if it does not say."""
    reader_version: int = 0
    is_compressed: bool = False
    """Whether pg_dump has compressed the rows of an archive."""
    has_crlf: bool = False
    """`docker exec -t` and Windows put a carriage return before every newline."""

    def blocks(self, on_read: Callable[[int], None]) -> Iterator[bytes]:
        """Yield the content; SQL comes in whole lines. `on_read` receives the position in the file."""
        with _opened(self.path) as (file, content):
            while block := content.read(_BLOCK_BYTES):
                yield block if self.is_archive else self._lines(block + content.readline())
                on_read(file.tell())

    def _lines(self, block: bytes) -> bytes:
        if self.has_crlf:
            block = block.replace(b"\r\n", b"\n")
        return block if block.endswith(b"\n") else block + b"\n"


def read_dump(path: Path) -> DumpFile:
    """Read only the file's start. Raises Failed unless pg_dump has written it."""
    if (path / "toc.dat").exists():
        raise Failed(f"{path} is in pg_dump's directory format. Convert it with `pg_restore -f dump.sql DIR`")
    with _opened(path) as (_, content):
        start = content.read(_BLOCK_BYTES)
    if not start:
        raise Failed(f"{path} is empty. {REDUMP}")
    if start.startswith(b"PGDMP"):
        return _archive(path, start)
    for magic, problem in _OTHER_FORMATS.items():
        if start.startswith(magic):
            raise Failed(f"{path} {problem}")
    header = re.search(rb"^-- PostgreSQL database (cluster )?dump\r?\n", start, re.MULTILINE)
    if not header:
        raise Failed(
            f"{path} is not a dump by pg_dump: it lacks the comment `PostgreSQL database dump`. "
            f"{REDUMP}. To import files, pass --volume NAME"
        )
    if header[1]:
        raise Failed(f"{path} is from pg_dumpall, and has a whole server's roles and databases. {REDUMP}")
    version = re.search(rb"^-- Dumped from database version (\d{1,3})", start, re.MULTILINE)
    major = int(version[1]) if version else 0
    return DumpFile(path, is_archive=False, server_version=major, has_crlf=header[0] != HEADER)


def _archive(path: Path, start: bytes) -> DumpFile:
    header = io.BytesIO(start.removeprefix(b"PGDMP"))
    _, minor, _, integer_bytes, _, _ = header.read(6).ljust(6, b"\0")

    def integer() -> int:
        header.read(1)  # the sign
        return int.from_bytes(header.read(integer_bytes)[:4], "little")

    is_compressed = any(header.read(1)) if minor >= _FORMAT_WITH_ALGORITHM else bool(integer())
    header.read(7 * (1 + integer_bytes))  # the time
    header.read(integer())  # the database's name
    version = re.match(rb"\d{1,3}", header.read(integer()))
    if not version:
        raise Failed(f"{path} is truncated or damaged: its header is unreadable. {REDUMP}")
    return DumpFile(
        path,
        is_archive=True,
        server_version=int(version[0]),
        reader_version=_FIRST_READERS.get(minor, 0),
        is_compressed=is_compressed,
    )


@contextmanager
def _opened(path: Path) -> Iterator[tuple[io.BufferedReader, io.BufferedIOBase]]:
    try:
        with path.open("rb") as file:
            is_zipped = file.peek(2).startswith(b"\x1f\x8b")
            with gzip.GzipFile(fileobj=file) if is_zipped else file as content:
                if content.peek(3).startswith(codecs.BOM_UTF8):
                    content.read(3)
                yield file, content
    except EOFError as error:
        raise Failed(f"{path} is truncated: its gzip data ends early. Copy or dump it again") from error
    except (gzip.BadGzipFile, zlib.error) as error:
        raise Failed(f"{path} is damaged: {error}. Copy or dump it again") from error
    except OSError as error:
        raise Failed(f"cannot read {path}: {error.strerror}") from error
