"""Draw layouts and Pareto frontiers as SVG."""

from __future__ import annotations

from collections.abc import Sequence
from html import escape

from quorate.cli.planner.render import formatting
from quorate.layout.bounds import text
from quorate.layout.checks import Check
from quorate.layout.goals import Goal, meets
from quorate.layout.pareto import Tradeoff

WIDTH = 132
DISC = 14
GAP = 12
PER_ROW = 3
STYLE = """\
svg{font:14px system-ui,sans-serif;color-scheme:light dark}
.zone{fill:#f4f6f8;stroke:#66788a}.manager{fill:#1f6feb}.word{fill:#1c2733}.weak{fill:#b3261e}
.zone.weak{fill:#f4f6f8;stroke:#b3261e;stroke-width:3}
@media(prefers-color-scheme:dark){.zone{fill:#1c2733;stroke:#8fa3b5}.manager{fill:#79b8ff}
.word{fill:#e8eef4}.weak{fill:#ff8a80}.zone.weak{fill:#1c2733;stroke:#ff8a80}}"""
SHOWN = 16
"""Characters of a zone's name that fit its box."""


def draw(found: Check) -> str:
    """Return a self-contained SVG, highlighting zones that are single points of failure."""
    weak = {names[0] for names in found.failing if len(names) == 1}
    rows = max(1, *(-(-count // PER_ROW) for count in found.layout))
    box = 44 + rows * (2 * DISC + GAP)
    width = len(found.layout) * (WIDTH + GAP) + GAP
    lines = formatting.wrapped(formatting.verdict(found), "", max(20, width // 8)).splitlines()
    lines.append(
        f"Quorum {found.quorum} of {found.managers}; tolerates {formatting.tolerated(found.tolerates)}."
    )
    height = GAP + box + 12 + 20 * len(lines) + GAP
    kind = "word" if found.meets_goal else "weak"
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" '
        f'height="{height}" role="img" aria-labelledby="title">',
        f'<title id="title">{escape(text(found.layout))} over '
        f"{escape(', '.join(zone.name for zone in found.zones))}: "
        f"{escape(formatting.verdict(found))}</title>",
        f"<style>{STYLE}</style>",
        *(
            _zone(zone.name, count, GAP + index * (WIDTH + GAP), box, zone.name in weak)
            for index, (zone, count) in enumerate(zip(found.zones, found.layout, strict=True))
        ),
        *(
            f'<text class="{kind if row == 0 else "word"}" x="{GAP}" y="{GAP + box + 26 + 20 * row}">'
            f"{escape(line)}</text>"
            for row, line in enumerate(lines)
        ),
        "</svg>",
    ]
    return "\n".join(parts) + "\n"


def _zone(name: str, count: int, left: int, height: int, weak: bool) -> str:
    middle = left + WIDTH / 2
    discs = []
    for manager in range(count):
        row, column = divmod(manager, PER_ROW)
        in_row = min(PER_ROW, count - row * PER_ROW)
        across = middle + (column - (in_row - 1) / 2) * (2 * DISC + GAP)
        down = GAP + 44 + DISC + row * (2 * DISC + GAP)
        discs.append(f'<circle class="manager" cx="{across:g}" cy="{down}" r="{DISC}"/>')
    shown = name if len(name) <= SHOWN else f"{name[: SHOWN - 1]}…"
    kind, text = ("zone weak", ": its loss breaks the quorum") if weak else ("zone", "")
    return (
        f"<g><title>{escape(name + text)}</title>"
        f'<rect class="{kind}" x="{left}" y="{GAP}" width="{WIDTH}" height="{height}" rx="8"/>'
        f'<text class="word" x="{middle:g}" y="{GAP + 26}" text-anchor="middle">{escape(shown)}</text>'
        f"{''.join(discs)}</g>"
    )


def draw_frontier(found: Sequence[Tradeoff], goal: Goal, currency: str, answer: str) -> str:
    """Return an SVG with one row per layout and one bar per metric."""
    columns: dict[str, list[float]] = {
        f"{currency} a month": [round(tradeoff.cost, 2) for tradeoff in found],
        "nodes tolerated": [tradeoff.tolerates.nodes for tradeoff in found],
        "zones tolerated": [tradeoff.tolerates.zones for tradeoff in found],
        "nodes after zone loss": [tradeoff.tolerates.zone_plus_nodes for tradeoff in found],
    }
    if found[0].latency is not None:
        columns["commit ms"] = [tradeoff.latency or 0 for tradeoff in found]
    left = 80 + 8 * max(len(text(tradeoff.layout)) for tradeoff in found)
    step = WIDTH + 40
    row_height = 24
    top = 60
    width = left + step * len(columns)
    height = top + row_height * len(found) + GAP
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" '
        f'height="{height}" role="img" aria-labelledby="title">',
        f'<title id="title">{escape(answer)}</title><style>{STYLE}</style>',
        _label(GAP, 24, answer),
        *(_label(left + step * at, top, title) for at, title in enumerate(columns)),
    ]
    for row, tradeoff in enumerate(found):
        down = top + row_height * (row + 1)
        holds = meets(tradeoff.layout, goal)
        parts.append(_label(GAP, down, f"{text(tradeoff.layout)} {'holds' if holds else 'fails'}"))
        for at, values in enumerate(columns.values()):
            across = left + step * at
            length = round(100 * values[row] / (max(values) or 1))
            kind = "manager" if holds else "weak"
            parts.append(f'<rect class="{kind}" x="{across}" y="{down - 12}" width="{length}" height="14"/>')
            parts.append(_label(across + length + 4, down, f"{values[row]:g}"))
    return "\n".join([*parts, "</svg>\n"])


def _label(across: int, down: int, text: str) -> str:
    return f'<text class="word" x="{across}" y="{down}">{escape(text)}</text>'
