"""Decode the text files that users write. Dumps, secrets and configs stay bytes."""

from __future__ import annotations

import os

from quorate.errors import UsageError

ENCODING = "utf-8-sig"
"""UTF-8, with or without a byte order mark."""


class NotUtf8(UsageError):
    """A text file has another encoding. The message quotes none of its content, which may be secret."""

    def __init__(self, name: str | os.PathLike[str]) -> None:
        super().__init__(
            f"{os.fspath(name):.200} is not UTF-8. Save it as UTF-8 in your editor, or with PowerShell's "
            "`Set-Content -Encoding utf8`"
        )


def decode_text(content: bytes, name: str | os.PathLike[str]) -> str:
    """Return the text of the file `name`, with its own line endings. Raises NotUtf8."""
    try:
        return content.decode(ENCODING)
    except UnicodeDecodeError:
        raise NotUtf8(name) from None


def searchable_text(file: str | os.PathLike[str], limit: int = 4_000_000) -> str:
    """Return up to `limit` characters of a file that another program reads, in whatever encoding it has.

    Lines end with line feeds. The result is empty for an unreadable file, which that program reports.
    """
    if not os.path.isfile(file):  # noqa: PTH113 - never raises
        return ""
    try:
        with open(file, encoding=ENCODING, errors="replace") as stream:  # noqa: PTH123
            return stream.read(limit)
    except OSError:
        return ""
