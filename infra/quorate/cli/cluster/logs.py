"""`quorate cluster logs`: show the output of a service's tasks."""

from __future__ import annotations

import argparse
import json
import sys
from collections.abc import Iterable, Mapping, Sequence
from contextlib import closing, suppress
from typing import TYPE_CHECKING

from quorate.cli.cluster import access, common
from quorate.cli.command import Parser, complain, printable
from quorate.cli.options import duration, integer, invalid_value
from quorate.durations import UNITS
from quorate.errors import EXIT_SUCCESS
from quorate.timestamps import format_timestamp

if TYPE_CHECKING:
    from quorate.operations.cluster.logs.lines import LogLine
    from quorate.operations.cluster.logs.service_logs import LineSource

DESCRIPTION = """\
Show the output of a service's current and earlier tasks, oldest first. Nodes
that do not respond are skipped with a warning. If the stack sets `logs`, tasks
whose nodes are gone are read from CloudWatch Logs."""
EXAMPLES = """\
quorate cluster logs shop_web
quorate cluster logs shop_web --tail 20 --follow
quorate cluster logs shop_db --since 2h --raw | grep ERROR"""
_DEFAULT_TAIL = 1000
_MAX_TAIL = 10_000_000


def parser() -> Parser:
    parser = common.new_parser("logs", logs, DESCRIPTION, EXAMPLES, access.REQUIREMENTS)
    access.add_service(parser)
    parser.add_argument(
        "-f",
        "--follow",
        action="store_true",
        help="Keep printing new lines; with --json, one object per line",
    )
    parser.add_argument(
        "--since", type=duration(maximum=3650 * UNITS["d"]), metavar="DURATION", help="Maximum age of lines"
    )
    parser.add_argument(
        "-n",
        "--tail",
        type=_line_count,
        metavar="N",
        help=f"Show the last N lines, or `all` (default: {_DEFAULT_TAIL}; all with --since)",
    )
    parser.add_argument("--raw", action="store_true", help="Print only the text, with its control characters")
    return parser


def run(argv: Sequence[str]) -> int:
    return logs(parser().parse_args(argv))


def logs(arguments: argparse.Namespace) -> int:
    from quorate.operations.cluster.logs.line_store import LineStore
    from quorate.operations.cluster.logs.service_logs import ServiceLogs

    is_default = arguments.tail is None and arguments.since is None
    tail = _DEFAULT_TAIL if is_default else None if arguments.tail == "all" else arguments.tail
    table = common.open_table(arguments)
    # A reader such as `head` may stop early.
    with (
        suppress(BrokenPipeError),
        closing(ServiceLogs(table, arguments.service, _warn)) as reader,
        closing(LineStore()) as store,
    ):
        reader.read_into(store, arguments.since, tail)
        lines = store.last(tail)
        header = {"schema": 1, "cluster": table.cluster, "service": reader.service}

        def render(line: LogLine) -> str:
            if arguments.json:
                return json.dumps(header | _fields(line, reader.source(line.task)))
            return line.text if arguments.raw else _format(line, reader.source(line.task))

        if arguments.json and not arguments.follow:
            _print_document(header, (_fields(line, reader.source(line.task)) for line in lines))
        else:
            sys.stdout.writelines(f"{render(line)}\n" for line in lines)
        sys.stdout.flush()
        if arguments.follow:
            for line in reader.follow():
                print(render(line), flush=True)
        elif is_default and store.count() >= _DEFAULT_TAIL:
            complain(common.PROGRAM, f"showing the last {tail} lines. Pass --tail or --since for more")
    return EXIT_SUCCESS


def _print_document(header: Mapping[str, object], lines: Iterable[object]) -> None:
    """Print one JSON object without holding its lines in memory."""
    sys.stdout.write(json.dumps({**header, "lines": []}).removesuffix("]}"))
    sys.stdout.writelines(f"{', ' if number else ''}{json.dumps(line)}" for number, line in enumerate(lines))
    print("]}")


def _line_count(text: str) -> int | str:
    try:
        return text if text == "all" else integer(0, _MAX_TAIL)(text)
    except argparse.ArgumentTypeError:
        raise invalid_value(text, f"expected a number from 0 to {_MAX_TAIL}, or `all`") from None


def _warn(message: str) -> None:
    complain(common.PROGRAM, f"warning: {message}")


def _time(line: LogLine) -> str:
    return format_timestamp(line.at_ns // 10**6 / 1000, milliseconds=True)


def _fields(line: LogLine, source: LineSource) -> dict[str, object]:
    return {
        "at": _time(line),
        "task": source.name,
        "task_id": line.task,
        "node": source.node or None,
        "stream": line.stream or None,
        "text": line.text,
    }


def _format(line: LogLine, source: LineSource) -> str:
    origin = printable(f"{source.name}@{source.node}" if source.node else source.name)
    text = "\t".join(map(printable, line.text.split("\t")))
    return f"{_time(line)}  {origin}  {text}"
