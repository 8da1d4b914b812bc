"""Plot a replay as SVG: each service's load and replicas over time, and the number of nodes."""

from __future__ import annotations

import math
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from html import escape

from quorate.scaling.replay import ServiceReplay

WIDTH = 880
LEFT = 64
RIGHT = 56
PANEL = 110
TITLE = 34
AXIS = 40
STYLE = """\
svg{font:13px system-ui,sans-serif;color-scheme:light dark}
.page{fill:#fff}text{fill:#1c2733}path{fill:none;stroke-width:2}.grid{stroke:#d0d7de;stroke-width:1}
.replayed{stroke:#1f6feb}.recorded{stroke:#66788a;stroke-dasharray:6 3}.load{stroke:#c2570c}
.target{stroke:#1a7f37;stroke-dasharray:2 3}
@media(prefers-color-scheme:dark){.page{fill:#0d1117}text{fill:#e8eef4}.grid{stroke:#30363d}
.replayed{stroke:#79b8ff}.recorded{stroke:#8fa3b5}.load{stroke:#ffa657}.target{stroke:#56d364}}"""

Points = Sequence[tuple[float, float | None]]
"""Pairs of a time and the value from then on; None is a gap."""


@dataclass(frozen=True)
class Curve:
    """One line of a panel; `kind` is its class in STYLE."""

    name: str
    kind: str
    points: Points


def draw_replay(
    replays: Sequence[ServiceReplay],
    recorded_nodes: Sequence[tuple[float, int]],
    replayed_nodes: Sequence[tuple[float, int]],
) -> str:
    """Return a self-contained SVG document. Each panel begins at zero; times are in UTC."""
    panels = [panel for replay in replays for panel in _panels(replay)]
    nodes = [Curve("recorded", "recorded", recorded_nodes), Curve("replayed", "replayed", replayed_nodes)]
    if recorded_nodes:
        panels.append(("nodes", nodes))
    begin = min(replay.steps[0].at for replay in replays)
    end = max(begin + 1, *(replay.steps[-1].at for replay in replays))
    height = len(panels) * (TITLE + PANEL) + AXIS
    names = ", ".join(replay.service.name for replay in replays)
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" '
        f'height="{height}" role="img" aria-labelledby="title">',
        f'<title id="title">Load, replicas and nodes over time: {escape(names)}</title>',
        f'<style>{STYLE}</style><rect class="page" width="{WIDTH}" height="{height}"/>',
    ]
    for place, (title, curves) in enumerate(panels):
        drawn = [curve for curve in curves if any(value is not None for _, value in curve.points)]
        parts += _panel(title, drawn, (place + 1) * (TITLE + PANEL), begin, end)
    form = "%m-%d %H:%M" if end - begin > 6 * 3600 else "%H:%M:%S"
    for tick in range(6):
        at = begin + (end - begin) * tick / 5
        label = time.strftime(form, time.gmtime(at))
        if tick == 5:
            label += " UTC"
        parts.append(_text(_across(at, begin, end), height - AXIS + 20, label, "middle"))
    return "\n".join([*parts, "</svg>\n"])


def _panels(replay: ServiceReplay) -> Iterator[tuple[str, list[Curve]]]:
    name = replay.service.name
    steps = replay.steps

    def share(needed: float | None, replicas: int | None) -> float | None:
        return 100 * needed / replicas if needed is not None and replicas else None

    yield (
        f"{name}: replicas",
        [
            Curve("load, in replicas on target", "load", [(step.at, step.needed) for step in steps]),
            Curve("recorded", "recorded", [(step.at, step.recorded) for step in steps]),
            Curve("replayed", "replayed", [(step.at, step.replicas) for step in steps]),
        ],
    )
    if replay.rule.targets:
        yield (
            f"{name}: load of a replica, % of target",
            [
                Curve("target", "target", [(steps[0].at, 100)]),
                Curve("replayed", "replayed", [(step.at, share(step.needed, step.before)) for step in steps]),
            ],
        )


def _panel(title: str, curves: Sequence[Curve], bottom: int, begin: float, end: float) -> list[str]:
    highest = max((value or 0 for curve in curves for _, value in curve.points), default=0)
    # Round the midpoint of the axis to one significant digit.
    unit = 10 ** math.floor(math.log10(max(1.0, highest / 2)))
    top = 2 * unit * max(1, math.ceil(highest / 2 / unit))
    parts = ["<g>", _text(LEFT, bottom - PANEL - 10, title if len(title) <= 64 else f"…{title[-63:]}")]
    for half in range(3):
        down = bottom - PANEL * half / 2
        parts.append(f'<path class="grid" d="M{LEFT} {down:g}H{WIDTH - RIGHT}"/>')
        parts.append(_text(LEFT - 8, down + 4, f"{top * half / 2:g}", "end"))
    right = WIDTH - RIGHT
    for curve in reversed(curves):
        right -= 7 * len(curve.name)
        parts.append(_text(right, bottom - PANEL - 10, curve.name))
        parts.append(f'<path class="{curve.kind}" d="M{right - 24} {bottom - PANEL - 14}h18"/>')
        right -= 36
    for curve in curves:
        path = _path(curve.points, bottom, top, begin, end)
        parts.append(f'<path class="{curve.kind}" d="{path}"><title>{escape(curve.name)}</title></path>')
    return [*parts, "</g>"]


def _path(points: Points, bottom: int, top: float, begin: float, end: float) -> str:
    """Return a step line that uses the highest value in each pixel, so that no peak is lost."""
    columns: dict[int, float | None] = {}
    for at, value in points:
        across = round(_across(min(max(at, begin), end), begin, end))
        columns[across] = max(
            (value for value in (value, columns.get(across)) if value is not None), default=None
        )
    labels = []
    before = None
    for across, value in columns.items():
        down = None if value is None else round(bottom - PANEL * value / top, 1)
        if down != before:
            labels.append(f"M{across} {down:g}" if before is None else f"H{across}")
            labels.append(f"V{down:g}" if None not in (before, down) else "")
        before = down
    return "".join(labels) + ("" if before is None else f"H{WIDTH - RIGHT}")


def _across(at: float, begin: float, end: float) -> float:
    return LEFT + (WIDTH - LEFT - RIGHT) * (at - begin) / (end - begin)


def _text(across: float, down: float, text: str, anchor: str = "start") -> str:
    return f'<text x="{across:g}" y="{down:g}" text-anchor="{anchor}">{escape(text)}</text>'
