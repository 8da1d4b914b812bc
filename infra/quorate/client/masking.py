"""Hide secrets in output from containers, which may end up in a pipeline's log."""

from __future__ import annotations

import base64
import json
import math
import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from urllib.parse import unquote

MASK = "***"
_SHORTEST = 4
_SHORTEST_DISTINCTIVE = 6
"""A shorter number is usually a port, and a shorter piece of Base64 occurs by chance."""
_LONGEST_ENCODED = 1000
_ASSIGNMENT = re.compile(r"^(?:export )?[A-Z_][A-Z0-9_]*=(.+)", re.MULTILINE)
_WORD = re.compile(r"[A-Za-z0-9]+")
_URL_PASSWORD = r"://[^\s/:@]{0,200}:(?P<url>[^\s/]{1,500})(?=@)"  # noqa: S105
_NAME = r"(?:passw(?:or)?d|secret|token|(?:api|access|secret|private)[_-]?key)"
_CREDENTIAL = re.compile(
    rf"""{_URL_PASSWORD}
    | {_NAME} ["']? \s* [=:] \s* (?P<quote>["']) (?P<quoted>(?:\\.|(?!(?P=quote)).)+)
    | {_NAME} = (?P<bare>[^\s&;"']+)""",
    re.IGNORECASE | re.VERBOSE,
)


class SecretMask:
    """Call it with a text. It hides these values, and whatever is written like a password."""

    def __init__(self, values: Iterable[bytes] = ()) -> None:
        parts = {part.strip() for value in values for part in _parts(value.decode(errors="replace"))}
        self._parts = sorted((part for part in parts if len(part) >= _SHORTEST), key=len, reverse=True)

    @classmethod
    def of_all(cls, masks: Iterable[SecretMask]) -> SecretMask:
        """Combine masks. In sequence, one could hide the start of another's value, and leave its rest."""
        combined = cls()
        combined._parts = sorted({part for mask in masks for part in mask._parts}, key=len, reverse=True)
        return combined

    def __call__(self, text: str) -> str:
        for part in self._parts:
            for form in (part, *_in_base64(_bytes(part))):
                text = text.replace(form, MASK)
            # No encoding changes letters and digits, so most parts need no pattern.
            if len(part) <= _LONGEST_ENCODED and all(word in text for word in _WORD.findall(part)):
                text = re.sub("".join(map(_spellings, part)), MASK, text)
        return _CREDENTIAL.sub(lambda match: match[0].removesuffix(_value(match)) + MASK, text)


def _parts(value: str) -> Iterator[str]:
    """Yield the lines of a value and of its JSON fields, and the variables and passwords within them."""
    texts = [value]
    with suppress(ValueError, RecursionError):
        texts += _strings(
            json.loads(value, parse_int=lambda n: n if len(n) >= _SHORTEST_DISTINCTIVE else None)
        )
    for text in texts:
        yield from text.splitlines()
        yield from (found.strip().strip("\"'") for found in _ASSIGNMENT.findall(text))
        for match in _CREDENTIAL.finditer(text):
            yield from (_value(match), unquote(_value(match)))


def _in_base64(data: bytes) -> Iterator[str]:
    """Yield the encoding of `data`, and what it determines at each offset of a longer text."""
    yield base64.b64encode(data).decode()
    for offset in range(3 if len(data) >= _SHORTEST_DISTINCTIVE else 0):
        encoded = base64.b64encode(bytes(offset) + data).decode()
        yield encoded[math.ceil(offset * 4 / 3) : (offset + len(data)) * 4 // 3]


def _strings(document: object) -> Iterator[str]:
    if isinstance(document, str):
        yield document
    elif isinstance(document, dict | list):
        for item in document.values() if isinstance(document, dict) else document:
            yield from _strings(item)


def _value(match: re.Match[str]) -> str:
    return match["url"] or match["quoted"] or match["bare"]


def _spellings(char: str) -> str:
    """Return a pattern for a character, as it is and as URLs and JSON strings encode it."""
    if char.isascii() and char.isalnum():
        return char
    units = char.encode("utf-16-be", "surrogatepass").hex(" ", 2).split()
    encoded = ["".join(f"%{byte:02x}" for byte in _bytes(char)), "".join(f"\\u{unit}" for unit in units)]
    forms = {*encoded, json.dumps(char)[1:-1], f"\\{char}", "+" if char == " " else char, char}
    return f"(?i:{'|'.join(map(re.escape, sorted(forms, key=len, reverse=True)))})"


def _bytes(text: str) -> bytes:
    return text.encode(errors="surrogatepass")
