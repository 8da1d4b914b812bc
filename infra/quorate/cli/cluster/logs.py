"""`quorate cluster logs`: show the output of a service's tasks."""

from __future__ import annotations

import argparse
import heapq
import json
import sys
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, closing, suppress
from itertools import chain, islice
from typing import TYPE_CHECKING

from quorate.cli.cluster import access, common
from quorate.cli.command import Parser, complain, printable
from quorate.cli.json_output import json_document
from quorate.cli.options import duration, integer, invalid_value
from quorate.durations import UNITS
from quorate.errors import EXIT_SUCCESS
from quorate.timestamps import format_timestamp

if TYPE_CHECKING:
    from quorate.client.logs.lines import LogLine
    from quorate.client.logs.merged_logs import ServiceLine
    from quorate.client.logs.service_logs import LineSource, ServiceLogs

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
    add_options(parser)
    return parser


def add_options(parser: Parser) -> None:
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


def run(argv: Sequence[str]) -> int:
    return logs(parser().parse_args(argv))


def logs(arguments: argparse.Namespace) -> int:
    from quorate.client.logs.service_logs import ServiceLogs

    print_logs([ServiceLogs(common.open_table(arguments), arguments.service, _warn)], arguments)
    return EXIT_SUCCESS


def print_logs(readers: Sequence[ServiceLogs], arguments: argparse.Namespace, stack: str = "") -> None:
    """Print the merged lines of the readers, and close them. `stack` is that of an application."""
    from quorate.client.logs.line_store import LineStore
    from quorate.client.logs.merged_logs import follow_all, with_sources
    from quorate.client.logs.service_logs import request_logs

    is_default = arguments.tail is None and arguments.since is None
    tail = _DEFAULT_TAIL if is_default else None if arguments.tail == "all" else arguments.tail
    # A reader such as `head` may stop early.
    with suppress(BrokenPipeError), ExitStack() as opened:
        streams = []
        count = 0
        request_logs(readers, arguments.since, tail)
        for reader in readers:
            opened.callback(reader.close)
            store = opened.enter_context(closing(LineStore()))
            reader.read_into(store, arguments.since, tail)
            streams.append(with_sources(reader, store.last(tail)))
            count += store.count() if tail is None else min(store.count(), tail)
        merged = heapq.merge(*streams, key=_time_ns)
        last = islice(merged, 0 if tail is None else max(count - tail, 0), None)
        marks, lines = _read_marks(last, readers, is_cut=tail is not None and count >= tail)
        subject = {"stack": stack} if stack else {"service": readers[0].service}
        header = {"cluster": readers[0].table.cluster, **subject}

        def fields(service: str, line: LogLine, source: LineSource) -> dict[str, object]:
            return {
                **({"service": service.removeprefix(f"{stack}_")} if stack else {}),
                **_fields(line, source),
            }

        def render(service: str, line: LogLine, source: LineSource) -> str:
            if arguments.json:
                return json_document(header | fields(service, line, source))
            return line.text if arguments.raw else _format(line, source, stack)

        if arguments.json and not arguments.follow:
            # On a terminal, a mark must not appear inside the document.
            sys.stderr.writelines(f"{_format(line, source, stack)}\n" for _, line, source in marks)
            print_document(header, (fields(*entry) for entry in lines))
        else:
            lines = _print_marks(heapq.merge(lines, marks, key=_time_ns), stack)
            sys.stdout.writelines(f"{render(*entry)}\n" for entry in lines)
        sys.stdout.flush()
        if arguments.follow:
            for entry in _print_marks(follow_all(readers), stack):
                print(render(*entry), flush=True)
        elif is_default and count >= _DEFAULT_TAIL:
            program = "quorate logs" if stack else common.PROGRAM
            complain(program, f"showing the last {tail} lines. Pass --tail or --since for more")


def _read_marks(
    lines: Iterator[ServiceLine], readers: Sequence[ServiceLogs], *, is_cut: bool
) -> tuple[list[ServiceLine], Iterable[ServiceLine]]:
    """Return the marks and the lines. If --tail has cut the output, the marks begin at its first line."""
    from quorate.client.logs.merged_logs import with_sources

    first = list(islice(lines, 1))
    since_ns = 0
    if is_cut:
        since_ns = min((line.at_ns for _, line, _ in first), default=sys.maxsize)
    marks = [with_sources(reader, iter(reader.marks(since_ns))) for reader in readers]
    return sorted(chain(*marks), key=_time_ns), chain(first, lines)


def _time_ns(entry: ServiceLine) -> int:
    return entry[1].at_ns


def _print_marks(entries: Iterable[ServiceLine], stack: str) -> Iterator[ServiceLine]:
    """Print each mark to standard error in its turn, and yield the other lines."""
    from quorate.client.logs.lines import MARK

    for service, line, source in entries:
        if line.stream == MARK:
            sys.stdout.flush()
            print(_format(line, source, stack), file=sys.stderr, flush=True)
        else:
            yield service, line, source


def print_document(header: Mapping[str, object], lines: Iterable[object], key: str = "lines") -> None:
    """Print one JSON object without holding its lines in memory."""
    sys.stdout.write(json_document({**header, key: []}).removesuffix("]}"))
    sys.stdout.writelines(f"{', ' if number else ''}{json.dumps(line)}" for number, line in enumerate(lines))
    print("]}")


def _line_count(text: str) -> int | str:
    try:
        return text if text == "all" else integer(0, _MAX_TAIL)(text)
    except argparse.ArgumentTypeError:
        raise invalid_value(text, f"expected a number from 0 to {_MAX_TAIL}, or `all`") from None


def _warn(message: str) -> None:
    complain(common.PROGRAM, f"warning: {message}")


def time_of(line: LogLine) -> str:
    return format_timestamp(line.at_ns // 10**6 / 1000, milliseconds=True)


def _fields(line: LogLine, source: LineSource) -> dict[str, object]:
    return {
        "at": time_of(line),
        "task": source.name,
        "task_id": line.task,
        "node": source.node or None,
        "stream": line.stream or None,
        "text": line.text,
    }


def _format(line: LogLine, source: LineSource, stack: str) -> str:
    origin = printable(f"{source.name}@{source.node}" if source.node else source.name)
    text = "\t".join(map(printable, line.text.split("\t")))
    return f"{time_of(line)}  {origin.removeprefix(f'{stack}_')}  {text}"
