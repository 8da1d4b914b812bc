"""Draw a recorded session as a terminal window."""

from __future__ import annotations

import io
import re
from collections.abc import Sequence

from rich.console import Console
from rich.terminal_theme import MONOKAI
from rich.text import Text

from quorate_transcripts import CHECKOUT
from quorate_transcripts.recorder import Result

TRANSCRIPT = "picture"
FILE = CHECKOUT / "docs/examples/zone-outage.svg"
TITLE = "The zone of the database fails"
COLUMNS = 110
PAUSE_SECONDS = 15
"""A longer time between two commands is shown."""


def draw(results: Sequence[Result]) -> str:
    """Return an SVG image that loads nothing from other sites."""
    console = Console(file=io.StringIO(), record=True, width=COLUMNS, highlight=False)
    for index, result in enumerate(results):
        line = Text.assemble(("$ ", "cyan"), (result.command, "bold"))
        if index:
            console.print()
            if (pause := result.started - results[index - 1].started) > PAUSE_SECONDS:
                line.append(f"    # {pause:.0f} s later", "cyan")
        console.print(line)
        console.print(Text.from_ansi(result.output.rstrip()))
    image = console.export_svg(title=TITLE, theme=MONOKAI, unique_id="session")
    return re.sub(r"\s*@font-face \{.*?\}", "", image, flags=re.DOTALL)
