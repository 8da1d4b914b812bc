"""`quorate cluster scaling`: record autoscaling metrics, or replay them with different labels."""

from __future__ import annotations

import argparse
import math
import shlex
import sys
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING

from quorate.cli.cluster import common
from quorate.cli.command import (
    Parser,
    clock_time,
)
from quorate.cli.json_output import json_document
from quorate.cli.options import duration, invalid_value
from quorate.errors import EXIT_SUCCESS, UsageError
from quorate.plurals import counted

if TYPE_CHECKING:
    from quorate.client.request_table import RequestTable

DESCRIPTION = """\
Record the load that the leader measures, or replay a recording to try different
autoscaling labels. A replay needs no cluster and no credentials."""
EXAMPLES = """\
quorate cluster scaling --record week.jsonl
quorate cluster scaling --replay week.jsonl --svg week.svg
quorate cluster scaling --replay week.jsonl --service web --label cpu=50%
quorate cluster scaling --replay query.json --label cpu=70% --label max=20"""
NOTES = "For the current state, run `quorate cluster status --scaling`."
REPLAY_OPTIONS = ("label", "service", "per_task", "svg")


def parser() -> Parser:
    parser = common.new_parser("scaling", scaling, DESCRIPTION, EXAMPLES, NOTES)
    mode = parser.add_mutually_exclusive_group(required=True)
    mode.add_argument("--record", metavar="FILE", help="Append each of the leader's reports to FILE")
    mode.add_argument("--replay", metavar="FILE", help="Replay a recording or a Prometheus range query")
    parser.add_argument(
        "--timeout", type=duration(), metavar="DURATION", help="Time to record (default: until interrupted)"
    )
    parser.add_argument("--service", action="append", metavar="NAME", help="Service to replay (default: all)")
    parser.add_argument(
        "--label",
        action="append",
        metavar="KEY=VALUE",
        help="Replay with the label quorate.scale.KEY; an empty value removes a recorded label",
    )
    parser.add_argument(
        "--per-task",
        type=_amount,
        metavar="AMOUNT",
        help="For a range query, one task's limit or reservation in cores or bytes (default: 1)",
    )
    parser.add_argument("--svg", metavar="FILE", help="Plot load, replicas and nodes over time")
    return parser


def run(argv: Sequence[str]) -> int:
    return scaling(parser().parse_args(argv))


def scaling(
    arguments: argparse.Namespace,
    find_table: Callable[[argparse.Namespace], RequestTable] = common.open_table,
) -> int:
    if arguments.replay is not None:
        from quorate.cli.cluster.render.replay import replay_file

        if arguments.timeout:
            raise UsageError("--timeout requires --record: a replay does not run in real time")
        return replay_file(arguments)
    for option in REPLAY_OPTIONS:
        if getattr(arguments, option) is not None:
            raise UsageError(f"--{option.replace('_', '-')} requires --replay: record first, then replay")
    return _record(find_table(arguments), arguments)


def _record(table: RequestTable, arguments: argparse.Namespace) -> int:
    from quorate.cluster.record_scaling import ScalingRecorder

    def report(line: str) -> None:
        print(f"{clock_time(time.time())}  {line}", file=sys.stderr, flush=True)

    def outcome() -> str:
        added = f"{counted(recorder.count, 'report')} added to {arguments.record}"
        return f"{added}; next: quorate cluster scaling --replay {shlex.quote(arguments.record)}"

    recorder = ScalingRecorder(table.scaling_report, Path(arguments.record), report)
    try:
        recorder.record(arguments.timeout or math.inf)
    except KeyboardInterrupt:
        raise KeyboardInterrupt(outcome()) from None
    document = {"file": arguments.record, "reports": recorder.count}
    print(json_document(document) if arguments.json else outcome())
    return EXIT_SUCCESS


def _amount(token: str) -> float:
    with suppress(ValueError):
        if 1e-9 <= float(token) <= 1e18:
            return float(token)
    raise invalid_value(token, "expected a number from 1e-9 to 1e18")
