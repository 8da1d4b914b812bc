"""`quorate data export`: write the databases and volumes to a directory."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import asdict
from pathlib import Path

from quorate.cli.command import Parser
from quorate.cli.data import shared
from quorate.errors import EXIT_SUCCESS

DESCRIPTION = """\
Write a pg_dump archive of each PostgreSQL database and a tar file of each
volume. Only you can read them, and they need no Quorate. The application keeps
serving, and deployments wait. For a move, run `quorate stop` first."""
EXAMPLES = """\
quorate data export ~/shop-export
quorate data export ~/shop-database --database db"""


def parser() -> Parser:
    parser = shared.new_parser("export", DESCRIPTION, EXAMPLES, asks=False)
    parser.add_argument("directory", metavar="DIR", type=Path, help="New or empty directory")
    shared.add_selection(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)

    from quorate.data.advice import advising
    from quorate.data.exports import check_destination, file_name, require_whole, write_export
    from quorate.data.meter import format_size
    from quorate.data.plans import Selection
    from quorate.data.stores import describe

    directory = arguments.directory
    selection = Selection(arguments.database, arguments.volume)
    document: dict[str, object] = {"directory": str(directory), "files": [], "left_out": []}
    with shared.open_session(arguments, document) as session:

        def check() -> None:
            check_destination(directory, selection.stores(session))
            shared.report_left_out(session.left_out, document)
            if selection == Selection():
                require_whole(session, directory)

        check()
        if arguments.check:
            session.require_no_switch()
            for store in selection.stores(session):
                path = directory / file_name(store)
                shared.report(arguments, f"{describe(store)} will be written to {path}")
            return EXIT_SUCCESS
        with session.locked():
            session.require_no_switch()
            check()  # A release may have changed the stack before the lock.
            with advising("The export is incomplete, and repeating the command starts it again"):
                manifest = write_export(session, selection.stores(session), directory)
        shared.report_left_out(manifest.left_out, document)
        document["files"] = [asdict(exported) for exported in manifest.files]
        files = ", ".join(f"{exported.file} ({format_size(exported.size)})" for exported in manifest.files)
        shared.report(arguments, f"Exported {session.stack} to {directory}: {files}")
        if directory.resolve().is_relative_to(session.application.root):
            shared.report(arguments, "warning: it is in the repository. Keep it out of commits and images")
    return EXIT_SUCCESS
