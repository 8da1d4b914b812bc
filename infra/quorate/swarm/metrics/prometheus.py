"""Reads and writes the subset of the Prometheus text format that samples use.

https://prometheus.io/docs/instrumenting/exposition_formats/#text-based-format

prometheus_client's parser stops at the first malformed line, and appends `_total` to a counter's name.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping

CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8"
# These patterns never backtrack, because the input comes from untrusted tasks and workers.
_NAME = re.compile(r"[ \t]*+([a-zA-Z_:][a-zA-Z0-9_:]*+)[ \t]*+")
_LABEL = re.compile(r'[ \t]*+(\w++)[ \t]*+=[ \t]*+"((?:[^"\\]++|\\.)*+)"[ \t]*+,?')
_ESCAPE = re.compile(r"\\(.)")


def series_line(name: str, labels: Mapping[str, str], value: float) -> str:
    """Format one series as a line of text."""
    pairs = ",".join(f'{key}="{_escaped(text)}"' for key, text in labels.items())
    return f"{name}{{{pairs}}} {round(value, 6)}\n"


def read_series(text: str, names: Collection[str]) -> Iterator[tuple[str, dict[str, str], float]]:
    """Yield the name, labels and value of each series in `names`, skipping malformed lines."""
    beginnings = (*names, " ", "\t")
    for line in text.split("\n"):
        named = _NAME.match(line) if line.startswith(beginnings) else None
        if named is None or named[1] not in names:
            continue
        labels = {}
        position = named.end()
        if line.startswith("{", position):
            position += 1
            while label := _LABEL.match(line, position):
                labels[label[1]], position = _unescaped(label[2]), label.end()
            rest = line[position:].lstrip()
            if not rest.startswith("}"):
                continue
            fields = rest[1:].split()
        else:
            fields = line[position:].split()
        try:
            value = float(fields[0])
        except (IndexError, ValueError):
            continue
        yield named[1], labels, value


def _escaped(text: str) -> str:
    return text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")


def _unescaped(text: str) -> str:
    return _ESCAPE.sub(lambda found: "\n" if found[1] == "n" else found[1], text)
