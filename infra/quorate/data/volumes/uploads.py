"""Read a local directory or tar file as a stream in gzip format."""

from __future__ import annotations

import gzip
import lzma
import os
import posixpath
import tarfile
import zlib
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path

from quorate.data.stores import Progress
from quorate.data.volumes.node_program import CHUNK_BYTES, VolumeError, compressed, pack
from quorate.errors import Failed


def first_directory(source: Path) -> str:
    """Return the directory that an archive starts in, if any. Raises Failed for an unusable source."""
    with _reading(source):
        if source.is_dir():
            os.scandir(source).close()
            return ""
        with tarfile.open(source) as archive:
            # macOS puts the attributes of NAME before it, as `._NAME`.
            members = (member for member in archive if not Path(member.name).name.startswith("._"))
            first = next(members, None)
    if first is None:
        raise Failed(f"{source} has no files. To empty a volume, import an empty directory")
    name = posixpath.normpath(first.name).lstrip("/")
    return name if first.isdir() else posixpath.dirname(name)


def upload(source: Path, progress: Progress, note: Callable[[str], None]) -> Iterator[bytes]:
    """Raises Failed, before the end of the stream, if a part of the source is unreadable."""
    with _reading(source):
        if source.is_dir():
            yield from compressed(_counted(pack(source, note), progress))
            return
        with source.open("rb") as file, tarfile.open(fileobj=file) as archive:
            is_compressed = isinstance(archive.fileobj, gzip.GzipFile)
            reader = file if is_compressed else archive.fileobj
            reader.seek(0)
            chunks = iter(partial(reader.read, CHUNK_BYTES), b"")
            position = 0
            for chunk in chunks if is_compressed else compressed(chunks):
                yield chunk
                progress(file.tell() - position)
                position = file.tell()


def _counted(chunks: Iterable[bytes], progress: Progress) -> Iterator[bytes]:
    for chunk in chunks:
        yield chunk
        progress(len(chunk))


@contextmanager
def _reading(source: Path) -> Iterator[None]:
    try:
        yield
    except tarfile.TarError as error:
        raise Failed(
            f"{source} is truncated, or not a tar file: expected .tar, .tar.gz, .tar.bz2 or .tar.xz. "
            "Extract any other archive, and import the directory"
        ) from error
    except (EOFError, zlib.error, lzma.LZMAError) as error:
        raise Failed(f"{source} is truncated or damaged ({error}). Create it again") from error
    except (OSError, VolumeError) as error:
        raise Failed(f"cannot read {source}: {error}. Correct that, and try again") from error
