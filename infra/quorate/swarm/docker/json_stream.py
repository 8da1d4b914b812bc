"""Decodes a JSON array of objects incrementally, so that a large response is never in memory at once."""

from __future__ import annotations

import codecs
import json
import re
from collections.abc import Iterable, Iterator
from typing import Any

_FIRST = re.compile(r"\s*\[\s*(?=\{)")
_NEXT = re.compile(r"\s*,\s*(?=\{)")


def iter_objects(chunks: Iterable[bytes]) -> Iterator[dict[str, Any]]:
    """Yield the array's objects. Raises ValueError at the end if the array is invalid or truncated."""
    decode = json.JSONDecoder().raw_decode
    separator = _FIRST
    text = ""
    for chunk in codecs.iterdecode(chunks, "utf-8"):
        text = text + chunk
        position = 0
        while found := separator.match(text, position):
            try:
                entry, position = decode(text, found.end())
            except json.JSONDecodeError:
                break  # the object continues in the next chunk
            separator = _NEXT
            yield entry
        text = text[position:]
    if "".join(text.split()) != ("[]" if separator is _FIRST else "]"):
        raise ValueError("invalid or truncated JSON array")
