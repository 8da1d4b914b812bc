"""Reads and writes the files that a call names; each is written whole or not at all."""

from __future__ import annotations

import contextlib
import errno
import os
import stat
from collections.abc import Mapping

from quorate.errors import Unknown, UsageError

LONGEST = 4_000_000
"""Characters of a file that is read: a device may have no end."""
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
"""Errors that another name would mend; after any other, such as a full disk, the same call may succeed."""


def read_text(name: str, what: str) -> str:
    """Returns the content of a file that a person gives; raises UsageError, which names `what`."""
    try:
        with open(name, encoding="utf-8-sig") as file:  # noqa: PTH123
            content = file.read(LONGEST + 1)
    except OSError as error:
        raise UsageError(f"{what} {name[:80]!r} cannot be read: {error.strerror}") from None
    except ValueError:
        raise UsageError(f"{what} {name[:80]!r} cannot be read: it is not UTF-8 text") from None
    if len(content) > LONGEST:
        raise UsageError(f"{what} {name[:80]!r} has more than {LONGEST:,} characters: is it the right file?")
    return content


def read_json(name: str, what: str) -> object:
    """Returns the decoded document of such a file."""
    import json

    content = read_text(name, what)
    try:
        return json.loads(content)
    except (ValueError, RecursionError) as error:
        said = "it is nested too deeply" if isinstance(error, RecursionError) else error
        raise UsageError(f"{what} {name[:80]!r} is not valid JSON: {said}") from None


def refuse_clashes(written: Mapping[str, str | None], read: Mapping[str, str | None]) -> None:
    """Raises UsageError if an option's file to be written is also that of another option.

    Both map an option, as `--html`, to the name given with it, or None.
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
    """Tells whether the answer goes to this very file: one of the two would overwrite the other."""
    there = _status(name)
    return there is not None and stat.S_ISREG(there.st_mode) and os.path.samestat(there, os.fstat(1))


def write_whole(name: str, content: str) -> None:
    """Writes `content` to the file of that name.

    A regular file is replaced at once, so an interrupted run leaves what was there; links to it and its mode
    stay. Anything else that stands there, as a pipe or a device, is written into. UsageError for a name that
    cannot be used, Unknown for a disk or a reader that fails.
    """
    try:
        _write(name, content.encode())
    except OSError as error:
        said = f"{name[:80]!r} cannot be written: {error.strerror}"
        raise (UsageError if error.errno in MISNAMED else Unknown)(said) from None


def _write(name: str, content: bytes) -> None:
    before = _status(name)
    if before is None or stat.S_ISREG(before.st_mode):
        _replace(os.path.realpath(name), content, before)
        return
    with open(name, "wb") as there:  # noqa: PTH123  a name as /dev/fd/5 is opened as it is given
        there.write(content)


def _status(name: str) -> os.stat_result | None:
    try:
        return os.stat(name)  # noqa: PTH116
    except OSError:  # whether the name can be used shows where it is opened
        return None


def _replace(path: str, content: bytes, before: os.stat_result | None) -> None:
    beside = os.path.join(os.path.dirname(path), f".quorum-layout.{os.getpid()}")  # noqa: PTH118, PTH120
    # opened with the usual mode, which the umask narrows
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
    """Gives the new file the owner and the mode of the old one; the owner only where that is allowed."""
    with contextlib.suppress(PermissionError):
        os.fchown(number, before.st_uid, before.st_gid)
    os.fchmod(number, stat.S_IMODE(before.st_mode))
