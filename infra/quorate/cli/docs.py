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
List the topics of the manual, show one, find a section by its heading, or explain the code of a finding.
A terminal gets formatted text in your PAGER, and a pipe gets Markdown."""
_EXAMPLES = """\
quorate docs
quorate docs variables
quorate docs troubleshooting quorum-is-lost
quorate docs rollback
quorate docs volume-replaced
cp -r "$(quorate docs --path)/examples/app" shop"""


def parser() -> Parser:
    command = new_parser("quorate docs", _DESCRIPTION, _EXAMPLES)
    add = command.add_mutually_exclusive_group().add_argument
    add("--path", action="store_true", help="Print the directory that contains the manual and the examples")
    add(
        "topic",
        nargs="?",
        metavar="TOPIC",
        help="Page, heading or finding code (default: list the topics)",
    )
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
        print("Find a section by its heading with `quorate docs WORD`.")
        print("Look up a finding with `quorate docs CODE`.")
    else:
        name, _, section = arguments.topic.partition("#")
        show = _page if output.is_terminal(sys.stdout) else print
        with suppress(BrokenPipeError):  # The reader, such as head, has seen enough.
            show(_read(name.lower(), manual.anchor(arguments.section or section)))
    return EXIT_SUCCESS


def _read(name: str, section: str) -> str:
    """Return a page, a section or a finding.

    A section is found on any page, because agents and alarms name the page that it had in their release.
    """
    from quorate.cli import manual

    topic = manual.topics().get(name)
    if topic and section in topic.sections():
        return topic.markdown(section)
    if not topic and (explanation := _explain_code(name)):
        if section:
            raise UsageError(f"{name} is a code, and has no sections: omit {section!r:.80}")
        return explanation
    match manual.sections_named(section) if section else manual.sections_with(name):
        case []:
            raise _not_found(name, section)
        case [(found, anchor)]:
            return f"{found.markdown(anchor)}\n\nThis section is part of `quorate docs {found.name}`."
        case several:
            commands = [f"- `quorate docs {found.name} {anchor}`" for found, anchor in several]
            return "\n".join(["Several sections match:", "", *commands])


def _explain_code(code: str) -> str | None:
    from quorate.cli.manual import topics
    from quorate.deploy.catalogue import ENTRIES, reference
    from quorate.project.lifecycle import data_kinds

    if code in data_kinds.CODES:
        return topics()["pulumi"].markdown("changes-that-delete-data")
    for entry in ENTRIES:
        if entry.code == code:
            return f"{topics()['findings'].markdown(code)}\n\n{reference.level_line(entry)}"
    return None


def _not_found(name: str, section: str) -> UsageError:
    from quorate.cli.manual import topics
    from quorate.deploy.catalogue import ENTRIES
    from quorate.project.lifecycle import data_kinds

    if topic := topics().get(name):
        sections = topic.sections()
        known = ", ".join(filter(None, sections))
        near = nearest(section[:80], sections)
        return UsageError(f"{name} has no section {section!r:.80}{near}: use one of {known}")
    near = nearest(name[:80], [*topics(), *(entry.code for entry in ENTRIES), *data_kinds.CODES])
    return UsageError(
        f"unknown topic {name!r:.80}{near}. `quorate docs` lists the topics, "
        "and `quorate docs findings` the codes"
    )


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
