"""Replace a file so that readers, and the next boot, find either its old or its new content.

It imports neither pathlib nor tempfile, which the planner starts without.
"""

from __future__ import annotations

import errno
import os
import stat
from contextlib import suppress


def write_atomically(path: str | os.PathLike[str], content: str | bytes, *, mode: int | None = 0o600) -> None:
    """Replace the regular file at `path`, or the one that it links to. Text is written as UTF-8.

    Pass `mode=None` for a user's file. An existing one then keeps its mode and, if permitted, its owner, and
    a new one follows the umask. The agent must not: systemd kills most of its units if they call chown.

    Raises OSError, and leaves no temporary file.
    """
    target = os.path.realpath(path)
    folder, name = os.path.split(target)
    # The role endpoint deletes files whose stem it does not know, so the temporary file keeps the stem.
    stem, _ = os.path.splitext(name)
    temporary = os.path.join(folder, f"{stem:.80}.new-{os.urandom(4).hex()}")
    descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL, _initial_mode(target, mode))
    try:
        with open(descriptor, "wb") as file:
            if mode is None:
                _copy_permissions(target, descriptor)
            file.write(content.encode() if isinstance(content, str) else content)
            file.flush()
            os.fsync(descriptor)
        os.replace(temporary, target)
    except BaseException:
        with suppress(OSError):
            os.unlink(temporary)
        raise
    sync_directory(folder)


def sync_directory(directory: str | os.PathLike[str]) -> None:
    """Make the directory's new, renamed and removed entries survive a power failure, where it allows that."""
    try:
        descriptor = os.open(directory, os.O_RDONLY | os.O_DIRECTORY)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)
    except OSError as error:
        # A directory can be writable but unreadable, and some shared folders cannot be synchronized.
        if error.errno not in (errno.EACCES, errno.EINVAL):
            raise


def _initial_mode(target: str, mode: int | None) -> int:
    """A reader that opens the temporary file keeps its access, so it starts private if the target may be."""
    if mode is not None:
        return mode
    return 0o600 if os.path.exists(target) else 0o666


def _copy_permissions(source: str, descriptor: int) -> None:
    try:
        old = os.stat(source)
    except FileNotFoundError:
        return
    with suppress(OSError):  # Only root can give a file away, and only to a user that its namespace maps.
        os.fchown(descriptor, old.st_uid, old.st_gid)
    os.fchmod(descriptor, stat.S_IMODE(old.st_mode))
