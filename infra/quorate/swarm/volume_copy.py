"""The commands that copy a local volume into a durable one, and the digest that verifies the copy.

`digest_command` sends this file's text to a node, so it imports only the standard library.
"""

# Paths are bytes, so that the digest does not depend on the locale.
# ruff: noqa: PTH115, PTH123, PTH208
from __future__ import annotations

import errno
import hashlib
import os
import stat
import sys
from collections.abc import Iterator
from pathlib import Path

PYTHON = "/opt/quorate/bin/python"
_TAR_OPTIONS = ("--numeric-owner", "--xattrs", "--xattrs-include=*")  # ACLs are extended attributes


def pack_command(directory: str) -> list[str]:
    """Return the command that writes a directory to standard output as a tar stream."""
    return ["tar", "--create", "--file=-", "--format=posix", "--sparse", *_TAR_OPTIONS, "-C", directory, "."]


def unpack_command(directory: str) -> list[str]:
    """Return the command that unpacks the output of `pack_command`."""
    exact = ("--same-owner", "--same-permissions", "--delay-directory-restore", "--warning=no-timestamp")
    return ["tar", "--extract", "--file=-", *exact, *_TAR_OPTIONS, "-C", directory]


def digest_command(directory: str, python: str = PYTHON) -> list[str]:
    """Return the command that prints a directory's `tree_digest` on a node."""
    return [python, "-I", "-c", Path(__file__).read_text(), directory]


def receive_command(name: str, digest: str, python: str = PYTHON) -> list[str]:
    """Return the command that fills a durable volume from the output of `pack_command`."""
    return [python, "-m", "quorate.agent.volumes.receive", name, digest]


def tree_digest(directory: Path) -> str:
    """Hash the names, owners, modes, modification times, links, attributes and contents of a tree.

    Sockets are left out, because they cannot be copied and hold no data. Raises OSError.
    """
    digest = hashlib.sha256()
    first_names: dict[tuple[int, int], bytes] = {}
    root = os.fsencode(directory.resolve(strict=True))
    for path, status in _walk(root):
        name = path[len(root) :]
        first = first_names.setdefault((status.st_dev, status.st_ino), name) if status.st_nlink > 1 else name
        content = _content(path, status) if first == name else first
        entry = (name, status.st_mode, status.st_uid, status.st_gid, status.st_mtime_ns // 10**9, content)
        digest.update(repr((*entry, first, _attributes(path))).encode())
    return digest.hexdigest()


def _walk(root: bytes) -> Iterator[tuple[bytes, os.stat_result]]:
    pending = [root]
    while pending:
        path = pending.pop()
        status = os.lstat(path)
        if stat.S_ISDIR(status.st_mode):
            pending += (path + b"/" + name for name in sorted(os.listdir(path)))
        if not stat.S_ISSOCK(status.st_mode):
            yield path, status


def _content(path: bytes, status: os.stat_result) -> bytes | int:
    if stat.S_ISLNK(status.st_mode):
        return os.readlink(path)
    if stat.S_ISREG(status.st_mode):
        with open(path, "rb") as file:
            return hashlib.file_digest(file, "sha256").digest()
    return status.st_rdev


def _attributes(path: bytes) -> list[tuple[bytes, bytes]]:
    try:
        names = sorted(map(os.fsencode, os.listxattr(path, follow_symlinks=False)))
    except OSError as error:
        if error.errno != errno.ENOTSUP:
            raise
        return []
    return [(name, os.getxattr(path, name, follow_symlinks=False)) for name in names]


if __name__ == "__main__":
    try:
        sys.stdout.write(tree_digest(Path(sys.argv[1])) + "\n")
    except OSError as failure:
        sys.exit(f"cannot read {sys.argv[1]}: {failure}")
