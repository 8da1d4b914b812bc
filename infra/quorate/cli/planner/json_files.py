"""Decode JSON files, and find the lines of their values for error messages.

msgspec's errors name no line, and it silently keeps the last of two equal keys.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator

from quorate.errors import UsageError

TOKEN = re.compile(r'"(?:[^"\\]|\\.)*"|[\[\]{},]|[^\s\[\]{},:]+')


class JsonFile:
    """A decoded file, which messages describe as `title`. Raises UsageError if it cannot be decoded."""

    def __init__(self, content: str, title: str) -> None:
        self.title = title
        self._content = content
        try:
            self.value: object = json.loads(self._content, object_pairs_hook=unique_keys)
        except UsageError:
            raise self._duplicate_key() from None
        except (ValueError, RecursionError) as error:
            cause = "it is nested too deeply" if isinstance(error, RecursionError) else error
            raise UsageError(f"{self.title} is not valid JSON: {cause}") from None

    def error(self, cause: str, *path: str | int) -> UsageError:
        """Return an error that names the line of the entry at `path`, if the file has that entry."""
        for found, offset in _entries(self._content):
            if found == path:
                return self._error_at(offset, cause)
        return UsageError(f"{self.title}: {cause}")

    def _duplicate_key(self) -> UsageError:
        seen = set()
        for path, offset in _entries(self._content):
            if path in seen:
                return self._error_at(offset, f"duplicate key {path[-1]!r:.42}: remove one")
            if isinstance(path[-1], str):
                seen.add(path)
        raise AssertionError("the decoder found a duplicate key")

    def _error_at(self, offset: int, cause: str) -> UsageError:
        line = self._content.count("\n", 0, offset) + 1
        return UsageError(f"{self.title}, line {line}: {cause}")


def unique_keys(pairs: list[tuple[str, object]]) -> dict[str, object]:
    """Build a JSON object. Reject a duplicate key, because the result would depend on key order."""
    found: dict[str, object] = {}
    for key, value in pairs:
        if key in found:
            raise UsageError(f"duplicate key {key[:40]!r}: remove one")
        found[key] = value
    return found


def _entries(content: str) -> Iterator[tuple[tuple[str | int, ...], int]]:
    """Yield the path and offset of each key and list item in valid JSON. The json module discards offsets."""
    path: list[str | int] = []
    starts_entry = False
    for match in TOKEN.finditer(content):
        text = match[0]
        if text in ("]", "}"):
            path.pop()
        elif starts_entry:
            previous = path[-1]
            path[-1] = previous + 1 if isinstance(previous, int) else json.loads(text)
            yield tuple(path), match.start()
        if text in ("[", "{"):
            path.append(-1 if text == "[" else "")
        starts_entry = text in ("[", "{", ",")
