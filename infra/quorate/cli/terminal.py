"""Detect a terminal, and colour text for it. Redirected output is never changed."""

from __future__ import annotations

import os
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import TextIO

BOLD = 1
DIM = 2
RED = 31
GREEN = 32
YELLOW = 33
CYAN = 36
_LABEL_STYLES = {"error": RED, "warning": YELLOW, "note": CYAN}


def is_terminal(stream: TextIO) -> bool:
    """Return whether `stream` is a terminal that supports escape sequences."""
    return stream.isatty() and os.environ.get("TERM") != "dumb"


def is_interactive(*, as_json: bool) -> bool:
    """Return whether all output goes to a terminal, so that a command may add progress and hints."""
    return not as_json and is_terminal(sys.stdout) and is_terminal(sys.stderr)


def use_color(stream: TextIO) -> bool:
    """Return whether output to `stream` may be coloured."""
    return is_terminal(stream) and not os.environ.get("NO_COLOR")


def paint(text: str, style: int, stream: TextIO) -> str:
    """Return `text` in an ANSI style, if output to `stream` may be coloured."""
    return f"\033[{style}m{text}\033[0m" if use_color(stream) else text


def paint_label(line: str, stream: TextIO) -> str:
    """Colour the `error:`, `warning:` or `note:` that starts a line."""
    label, colon, rest = line.partition(":")
    if colon and label in _LABEL_STYLES:
        return paint(f"{label}:", _LABEL_STYLES[label], stream) + rest
    return line
