"""Find and rewrite the console blocks that follow a `<!-- transcript: NAME -->` marker."""

from __future__ import annotations

import itertools
import re
import textwrap
from collections.abc import Mapping
from pathlib import Path

from quorate.errors import Failed
from quorate_transcripts import CHECKOUT

_BLOCK = re.compile(
    r"^(?P<indent> *)<!-- transcript: (?P<name>\S+) -->\n+ *```console\n(?P<body>.*?)^ *```$",
    re.DOTALL | re.MULTILINE,
)


def all_pages() -> list[Path]:
    return [CHECKOUT / "README.md", *sorted((CHECKOUT / "docs").rglob("*.md"))]


def blocks(page: str) -> list[tuple[str, str]]:
    """Return the name and the contents of each marked block."""
    return [(block["name"], textwrap.dedent(block["body"])) for block in _BLOCK.finditer(page)]


def commands(block: str) -> list[str]:
    """Return the commands of a block, without their prompts and output."""
    return re.findall(r"^\$ (.*)", block, re.MULTILINE)


def rewrite(page: str, transcripts: Mapping[str, str]) -> str:
    """Return the page with these transcripts in their blocks. Other blocks are unchanged."""

    def fill(block: re.Match[str]) -> str:
        if block["name"] not in transcripts:
            return block[0]
        body = textwrap.indent(transcripts[block["name"]], block["indent"])
        return page[block.start() : block.start("body")] + body + page[block.end("body") : block.end()]

    return _BLOCK.sub(fill, page)


def summarize(output: str, keep: str) -> str:
    """Return the lines that match `keep`. Raises Failed if there are none."""
    lines = [line.rstrip() for line in output.splitlines() if re.search(keep, line)]
    if not lines:
        raise Failed(f"no line matches the summary {keep!r}. Correct it, and repeat with --saved:\n{output}")
    return "".join(f"{line}\n" for line in lines)


def shorten(output: str, omit: str | None) -> str:
    """Replace each run of lines that match `omit` with `...`."""
    lines = [line.rstrip() for line in output.splitlines()]
    runs = itertools.groupby(lines, lambda line: bool(omit and re.search(omit, line)))
    return "".join(f"{line}\n" for omitted, run in runs for line in (["..."] if omitted else run))
