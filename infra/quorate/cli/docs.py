"""`quorate docs`: read the manual."""

from __future__ import annotations

import os
import sys
from collections.abc import Sequence
from contextlib import suppress
from itertools import groupby

from quorate.cli import output
from quorate.cli.command import Parser, nearest, new_parser
from quorate.errors import EXIT_SUCCESS, UsageError

_DESCRIPTION = """\
List the topics of the manual, show one, or explain the code of a finding.
A terminal gets formatted text in your PAGER, and a pipe gets Markdown."""
_EXAMPLES = """\
quorate docs
quorate docs variables
quorate docs troubleshooting quorum-is-lost
quorate docs volume-replaced
cp -r "$(quorate docs --path)/examples/app" shop"""
_ALIASES = {"volumes": "storage", "rollback": "releases", "data": "import", "export": "import"}


def parser() -> Parser:
    command = new_parser("quorate docs", _DESCRIPTION, _EXAMPLES)
    add = command.add_mutually_exclusive_group().add_argument
    add("--path", action="store_true", help="Print the directory that contains the manual and the examples")
    add("topic", nargs="?", metavar="TOPIC", help="Page or finding code to show (default: list the topics)")
    command.add_argument("section", nargs="?", default="", metavar="SECTION", help="Show only this section")
    return command


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)

    from quorate.cli import manual

    if arguments.path:
        print(manual.root())
    elif arguments.topic is None:
        listed = [topic for topic in manual.topics().values() if topic.part]
        width = max(len(topic.name) for topic in listed)
        for part, topics in groupby(listed, lambda topic: topic.part):
            print(f"{part}:", *(f"  {topic.name:{width}}  {topic.title}" for topic in topics), "", sep="\n")
        print("Read one with `quorate docs TOPIC`.")
        print("Look up a finding with `quorate docs CODE`.")
    else:
        name, _, section = arguments.topic.partition("#")
        show = _page if output.is_terminal(sys.stdout) else print
        with suppress(BrokenPipeError):  # The reader, such as head, has seen enough.
            show(_read(name.lower(), manual.anchor(arguments.section or section)))
    return EXIT_SUCCESS


def _read(name: str, section: str) -> str:
    from quorate.cli.manual import topics

    name = _ALIASES.get(name, name)
    if not (topic := topics().get(name)):
        return _explain_code(name, section)
    if section not in (sections := topic.sections()):
        near = nearest(section[:80], sections)
        known = ", ".join(filter(None, sections))
        raise UsageError(f"{topic.name} has no section {section!r:.80}{near}: use one of {known}")
    return topic.markdown(section)


def _explain_code(code: str, section: str) -> str:
    from quorate.cli.manual import topics
    from quorate.deploy.catalogue import ENTRIES, reference
    from quorate.project.lifecycle import data_kinds

    entries = {entry.code: entry for entry in ENTRIES}
    if code not in entries and code not in data_kinds.CODES:
        near = nearest(code[:80], [*topics(), *entries, *data_kinds.CODES])
        raise UsageError(
            f"unknown topic {code!r:.80}{near}. `quorate docs` lists the topics, "
            "and `quorate docs findings` the codes"
        )
    if section:
        raise UsageError(f"{code} is a code, and has no sections: omit {section!r:.80}")
    if code in data_kinds.CODES:
        return topics()["pulumi"].markdown("changes-that-delete-data")
    return f"{topics()['findings'].markdown(code)}\n\n{reference.level_line(entries[code])}"


def _page(text: str) -> None:
    from rich.console import Console, ConsoleOptions, RenderResult
    from rich.markdown import Markdown, TableElement
    from rich.table import Table
    from rich.theme import Theme

    class FoldedTable(TableElement):
        """Wraps the long words that Rich would truncate, such as configuration keys."""

        def __rich_console__(self, console: Console, options: ConsoleOptions) -> RenderResult:
            for table in super().__rich_console__(console, options):
                for column in table.columns if isinstance(table, Table) else ():
                    column.overflow = "fold"
                yield table

    Markdown.elements["table_open"] = FoldedTable
    os.environ["LESS"] = f"-FRX {os.environ.get('LESS', '')}"  # Show styles, and leave short text on screen.
    console = Console(theme=Theme({"markdown.code": "cyan"}))
    with console.pager(styles=output.use_color(sys.stdout)):
        console.print(Markdown(text, code_theme="ansi_dark", hyperlinks=False))
