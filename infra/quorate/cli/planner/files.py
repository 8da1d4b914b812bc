"""Read input files and write output files atomically."""

from __future__ import annotations

import codecs
import contextlib
import errno
import io
import os
import stat
from collections.abc import Mapping

from quorate.errors import Unknown, UsageError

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
        with open(0 if stdin else name, "rb", closefd=not stdin) as file:
            # Windows PowerShell redirects output as UTF-16.
            is_utf16 = file.peek(2)[:2] in {codecs.BOM_LE, codecs.BOM_BE}
            with io.TextIOWrapper(file, "utf-16" if is_utf16 else "utf-8-sig") as text:
                content = text.read(LONGEST + 1)
    except OSError as error:
        raise UsageError(f"{what} {name[:80]!r} cannot be read: {error.strerror}") from None
    except ValueError:
        raise UsageError(f"{what} {name[:80]!r} cannot be read: it is not UTF-8 text") from None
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


def write_atomically(name: str, content: str) -> None:
    """Write `content` to the file of that name.

    A regular file is replaced atomically, preserving its mode and symbolic links to it. Pipes and devices are
    written directly. Raise UsageError for an unusable path, and Unknown for an I/O failure.
    """
    try:
        _write(name, content.encode())
    except OSError as error:
        text = f"{name[:80]!r} cannot be written: {error.strerror}"
        raise (UsageError if error.errno in MISNAMED else Unknown)(text) from None


def _write(name: str, content: bytes) -> None:
    before = _status(name)
    if before is None or stat.S_ISREG(before.st_mode):
        _replace(os.path.realpath(name), content, before)
        return
    with open(name, "wb") as existing:  # noqa: PTH123  paths such as /dev/fd/5 must not be resolved
        existing.write(content)


def _status(name: str) -> os.stat_result | None:
    try:
        return os.stat(name)  # noqa: PTH116
    except OSError:  # An unusable path is reported when it is opened.
        return None


def _replace(path: str, content: bytes, before: os.stat_result | None) -> None:
    beside = os.path.join(os.path.dirname(path), f".quorum-layout.{os.getpid()}")  # noqa: PTH118, PTH120
    # Use the default mode, restricted by the umask.
    number = os.open(beside, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o666)
    try:
        with open(number, "wb") as new:  # noqa: PTH123
            if before is not None:
                _take_over(number, before)
            new.write(content)
        os.replace(beside, path)  # noqa: PTH105
    except BaseException:
        os.unlink(beside)  # noqa: PTH108
        raise


def _take_over(number: int, before: os.stat_result) -> None:
    """Copy the old file's mode and, if permitted, its owner."""
    with contextlib.suppress(PermissionError):
        os.fchown(number, before.st_uid, before.st_gid)
    os.fchmod(number, stat.S_IMODE(before.st_mode))
