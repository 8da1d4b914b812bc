"""Write the files for `--svg` and `--html`."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from quorate.cli.planner.figures import Figures
from quorate.cli.planner.files import write_file
from quorate.cli.planner.render.svg import draw
from quorate.layout.checks import Check


def write(asked: argparse.Namespace, computed: Sequence[tuple[Check, Figures]], answer: str) -> None:
    """Write the requested files, showing the first layout.

    `answer` is the text fallback for browsers without JavaScript.
    """
    if asked.svg:
        write_file(asked.svg, draw(computed[0][0]))
    if asked.html:
        from quorate.cli.planner.render.page import Page, render

        found, figured = computed[0]
        page = Page(found.zones, found.goal, asked.node_outage, figured.terms.bill, figured.terms.prices)
        write_file(asked.html, render(page, [checked.layout for checked, _ in computed], answer))
