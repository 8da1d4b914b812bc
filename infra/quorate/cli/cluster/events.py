"""`quorate cluster events`: show what happened in the cluster, and why."""

from __future__ import annotations

import argparse
import time
from collections.abc import Sequence
from functools import cache, partial
from typing import TYPE_CHECKING

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.command import Parser
from quorate.cli.json_output import json_document, print_json
from quorate.cli.options import duration
from quorate.durations import UNITS, format_duration
from quorate.errors import EXIT_SUCCESS
from quorate.suggestions import command_line
from quorate.timestamps import format_timestamp

if TYPE_CHECKING:
    from quorate.contract.events import Event

DESCRIPTION = """\
Show deployments, rollbacks, node and zone outages, leader changes, promotions,
replacements, failed launches, drains, scaling and backups, with their reasons,
oldest first. This works without a quorum."""
EXAMPLES = """\
quorate cluster events
quorate cluster events --since 7d --json
quorate cluster events --since 10m --follow"""


def parser() -> Parser:
    parser = common.new_parser("events", events, DESCRIPTION, EXAMPLES)
    parser.add_argument(
        "--since",
        type=duration(maximum=3650 * UNITS["d"]),
        default=UNITS["d"],
        metavar="DURATION",
        help="Maximum age of events (default: 24h)",
    )
    parser.add_argument(
        "--follow", action="store_true", help="Keep printing new events; with --json, one object per line"
    )
    return parser


def run(argv: Sequence[str]) -> int:
    return events(parser().parse_args(argv))


def events(arguments: argparse.Namespace) -> int:
    from quorate.cluster.status.events import EventHistory

    history = EventHistory(*common.target(arguments))
    since = time.time() - arguments.since
    header = {"cluster": history.cluster}
    warn_once = cache(partial(output.print_event, history.cluster))
    if arguments.follow:
        for event in history.follow(since, warn_once):
            print(json_document(header | _fields(event)) if arguments.json else _line(event), flush=True)
        return EXIT_SUCCESS
    stored = history.events(0, warn_once)
    recent = [event for event in stored if event.at >= since]
    if arguments.json:
        print_json(header | {"events": list(map(_fields, recent))})
    elif recent:
        print("\n".join(map(_line, recent)))
    elif stored:
        latest = format_timestamp(stored[-1].at)
        print(f"No events in the last {format_duration(arguments.since)}. The latest was at {latest}.")
    else:
        upgrade = command_line("cluster upgrade")
        print(f"No events are recorded. On an older cluster, run `pulumi up`, then `{upgrade}`.")
    return EXIT_SUCCESS


def _fields(event: Event) -> dict[str, object]:
    return vars(event) | {"at": format_timestamp(event.at, milliseconds=True)}


def _line(event: Event) -> str:
    subject = f"{event.kind:<11}  {event.action:<12}  {event.node or event.subject}"
    return f"{format_timestamp(event.at)}  {subject}  [{event.reason}] {event.message}"
