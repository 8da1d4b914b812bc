"""Fills a new volume. Its `data` directory appears only once the contents are complete and on disk."""

from __future__ import annotations

import fcntl
import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import IO

from quorate.agent.volumes.disks import DATA
from quorate.errors import Failed
from quorate.swarm.volume_copy import pack_command, tree_digest, unpack_command

_INCOMING = "incoming"
_REPEAT = "The original is unchanged"


def is_complete(root: Path) -> bool:
    """Return whether the volume has its data directory, and the import that made it has ended."""
    if not (root / DATA).exists():
        return False
    handle = os.open(root, os.O_RDONLY | os.O_DIRECTORY)
    try:
        return _try_lock(handle)
    finally:
        os.close(handle)


def create_empty(root: Path) -> None:
    """Create the data directory of a blank volume, with the mode that Docker gives a local volume."""
    with _staging(root) as incoming:
        incoming.chmod(0o755)


def copy_directory(source: Path, root: Path) -> None:
    """Copy a directory into the volume that is mounted at `root`. Raises Failed or OSError."""
    if is_complete(root):
        # An earlier attempt was interrupted after the copy, and the original may have changed since.
        _verify(root / DATA, tree_digest(source))
        return
    with _staging(root) as incoming, tempfile.TemporaryFile() as errors:
        with subprocess.Popen(pack_command(str(source)), stdout=subprocess.PIPE, stderr=errors) as pack:
            assert pack.stdout
            _unpack(pack.stdout, incoming)
        if pack.returncode:
            errors.seek(0)
            raise Failed(f"cannot read {source}: {_first_line(errors.read(4096))}. {_REPEAT}")
        # The original is hashed last, which also detects a change during the copy.
        _verify(incoming, tree_digest(source))


def copy_stream(stream: IO[bytes], digest: str, root: Path) -> None:
    """Unpack a tar stream whose tree has this digest into the volume. Raises Failed or OSError."""
    if is_complete(root):
        while stream.read(1 << 20):  # Otherwise the sender would fail.
            pass
        _verify(root / DATA, digest)
        return
    with _staging(root) as incoming:
        _unpack(stream, incoming)
        _verify(incoming, digest)


@contextmanager
def _staging(root: Path) -> Iterator[Path]:
    """Yield an empty directory, which becomes the data directory if the block succeeds."""
    incoming = root / _INCOMING
    handle = os.open(root, os.O_RDONLY | os.O_DIRECTORY)  # While it is open, the volume stays mounted.
    try:
        if not root.is_mount():
            raise Failed(f"no volume is mounted at {root}. Repeat the import")
        if not _try_lock(handle):
            raise Failed("another import is writing to the volume. Wait for it to end")
        if (root / DATA).exists():
            raise Failed("the volume already has data, which an import never replaces")
        if incoming.exists():
            shutil.rmtree(incoming)
        incoming.mkdir()
        yield incoming
        subprocess.run(["sync", "--file-system", root], check=True, capture_output=True)
        incoming.rename(root / DATA)
        os.fsync(handle)
    except subprocess.CalledProcessError as error:
        raise Failed(f"cannot flush the volume: {_first_line(error.stderr)}") from error
    finally:
        os.close(handle)


def _try_lock(handle: int) -> bool:
    try:
        fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True


def _unpack(stream: IO[bytes], directory: Path) -> None:
    result = subprocess.run(unpack_command(str(directory)), stdin=stream, capture_output=True, check=False)
    if not result.returncode:
        return
    if b"No space left" in result.stderr or b"Wrote only" in result.stderr:
        raise Failed(f"the data does not fit in the volume. {_REPEAT}. Import it with a larger size")
    raise Failed(f"cannot unpack the data: {_first_line(result.stderr)}. {_REPEAT}")


def _verify(copy: Path, digest: str) -> None:
    if tree_digest(copy) != digest:
        raise Failed(f"the copy differs from the original. {_REPEAT}. Check that nothing writes to it")


def _first_line(output: bytes) -> str:
    return output.decode(errors="replace").partition("\n")[0][:200]
