"""Read and write the files that a command's arguments name."""

from __future__ import annotations

import errno
import os
import stat
from collections.abc import Mapping

from quorate.atomic_write import write_atomically
from quorate.errors import Unknown, UsageError
from quorate.text_files import ENCODING, NotUtf8

LONGEST = 4_000_000
"""Maximum characters to read, because a device can produce endless input."""
MISNAMED = frozenset(
    {
        errno.EACCES,
        errno.EISDIR,
        errno.ELOOP,
        errno.ENAMETOOLONG,
        errno.ENOENT,
        errno.ENOTDIR,
        errno.EPERM,
        errno.EROFS,
    }
)
"""Errors that require a different path. After others, such as a full disk, a retry can succeed."""


def read_text(name: str, what: str, *, stdin: bool = False) -> str:
    """Read a text file or standard input. On failure, raise a UsageError that describes it as `what`."""
    try:
        with open(0 if stdin else name, encoding=ENCODING, closefd=not stdin) as file:
            content = file.read(LONGEST + 1)
    except OSError as error:
        raise UsageError(f"{what} {name[:80]!r} cannot be read: {error.strerror}") from None
    except UnicodeDecodeError:
        raise NotUtf8(f"{what} {name[:80]!r}") from None
    if len(content) > LONGEST:
        raise UsageError(f"{what} {name[:80]!r} has more than {LONGEST:,} characters: is it the right file?")
    return content


def read_json(name: str, what: str) -> object:
    """Read and decode a user-supplied JSON file."""
    from quorate.cli.planner.json_files import JsonFile

    return JsonFile(read_text(name, what), f"{what} {name[:80]!r}").value


def refuse_clashes(written: Mapping[str, str | None], read: Mapping[str, str | None]) -> None:
    """Raise UsageError if an output file is also used by another option.

    Both arguments map an option, such as `--html`, to its file name or None.
    """
    taken = {os.path.realpath(name): option for option, name in read.items() if name}
    for option, name in written.items():
        if not name:
            continue
        if _is_output(name):
            raise UsageError(f"{option} {name}: the command's output already goes there. Choose another file")
        other = taken.setdefault(os.path.realpath(name), option)
        if other != option:
            raise UsageError(f"{option} and {other} name the same file {name!r}: use different files")


def _is_output(name: str) -> bool:
    """Return whether standard output is redirected to this file, so that the writes would collide."""
    existing = _status(name)
    return existing is not None and stat.S_ISREG(existing.st_mode) and os.path.samestat(existing, os.fstat(1))


def write_file(name: str, content: str | bytes) -> None:
    """Write `content` to the file of that name.

    A regular file is replaced atomically, preserving its mode and symbolic links to it. Pipes and devices are
    written directly. Raise UsageError for an unusable path, and Unknown for an I/O failure.
    """
    existing = _status(name)
    try:
        if existing is None or stat.S_ISREG(existing.st_mode):
            write_atomically(name, content, mode=None)
        else:
            with open(name, "wb") as stream:  # noqa: PTH123  paths such as /dev/fd/5 must not be resolved
                stream.write(content.encode() if isinstance(content, str) else content)
    except OSError as error:
        text = f"{name[:80]!r} cannot be written: {error.strerror}"
        raise (UsageError if error.errno in MISNAMED else Unknown)(text) from None


def _status(name: str) -> os.stat_result | None:
    try:
        return os.stat(name)  # noqa: PTH116
    except OSError:  # An unusable path is reported when it is opened.
        return None
