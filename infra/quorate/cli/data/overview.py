"""`quorate data`: list the application's databases, volumes and kept copies."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import asdict
from typing import TYPE_CHECKING, Any

from quorate.cli import output
from quorate.cli.app import common
from quorate.cli.command import Parser
from quorate.cli.json_output import print_json
from quorate.errors import EXIT_SUCCESS
from quorate.suggestions import suggest
from quorate.timestamps import format_timestamp

if TYPE_CHECKING:
    from quorate.app.database.instances import StackInstances
    from quorate.data.overview import DataRow

_DESCRIPTION = """\
List each database and volume: where it is, which failure it survives, and its
latest backup. Then list the copies that imports and restores have kept."""
_EXAMPLES = """\
quorate data
quorate data list --env staging --json"""


def parser() -> Parser:
    return common.new_parser("data list", _DESCRIPTION, _EXAMPLES)


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    from quorate.app.database.instances import StackInstances
    from quorate.cli.app.command import open_command
    from quorate.data.overview import data_rows

    with open_command(arguments) as command:
        application = command.application
        stack = StackInstances.read(application, command.table, command.leader.ask, command.say)
        warnings = list(_warnings(stack))
    rows = data_rows(stack)
    copies = list(_copies(stack))
    if arguments.json:
        document = {"data": list(map(asdict, rows)), "copies": copies, "warnings": warnings}
        print_json({"stack": application.stack, **document})
        return EXIT_SUCCESS
    lines = list(_data_lines(rows)) if rows else [f"{application.stack} has no database or volume"]
    if copies:
        lines += ["", *_copy_lines(copies)]
    lines += [f"warning: {warning}" for warning in warnings]
    for line in lines:
        command.print(line)
    return EXIT_SUCCESS


def _copies(stack: StackInstances) -> Iterator[dict[str, Any]]:
    short_name = stack.application.short_name
    for copy in stack.record.copies:
        names = (min(store.services) if store.instance else store.name for store in copy.stores)
        yield {
            "name": copy.name,
            "time": format_timestamp(copy.time),
            "of": sorted(map(short_name, names)),
            "cause": copy.cause,
            "complete": copy.is_whole,
            "hazards": list(copy.hazards),
        }
    for instance in stack.kept:
        yield {
            "name": instance.name,
            "time": None,
            "of": sorted(map(short_name, stack.services_of(instance.name))),
            "cause": "an RDS instance, which is billed",
            "complete": True,
            "hazards": [],
        }


def _warnings(stack: StackInstances) -> Iterator[str]:
    record = stack.record
    yield from (finding.message for finding in stack.data.disagreements(stack.running))
    if record.switch:
        copy = record.switch.incoming
        finish = stack.application.command("data", "restore", copy)
        if record.switch.is_renamed:
            yield f"copy {copy} is now the live data, but the restart is unfinished. To finish it: {finish}"
        else:
            yield f"the switch to copy {copy} is unfinished. To finish it: {finish}"
    if record.pending:
        yield "a release or a restore that changes the data is unfinished. Repeat its command"


def _data_lines(rows: Sequence[DataRow]) -> Iterator[str]:
    cells = [("NAME", "KIND", "LOCATION", "SURVIVES", "LATEST BACKUP")]
    for row in rows:
        kind = row.kind if row.state == "in-use" else f"unused {row.kind}"
        cells.append((row.name, kind, row.location, row.survives, row.latest_backup))
    yield from output.table(cells)
    yield from dict.fromkeys(f"note: {row.note}" for row in rows if row.note)


def _copy_lines(copies: Sequence[dict[str, Any]]) -> Iterator[str]:
    cells = [("COPY", "KEPT", "OF", "CONTENT")]
    for copy in copies:
        content = copy["cause"] if copy["complete"] else f"incomplete: {copy['cause']}"
        if copy["hazards"]:
            content += f" [{', '.join(copy['hazards'])}]"
        cells.append((copy["name"], copy["time"] or "-", ", ".join(copy["of"]), content))
    yield from output.table(cells)
    yield f"{suggest('data restore COPY')} returns to a copy, and {suggest('data delete COPY')} deletes it."
