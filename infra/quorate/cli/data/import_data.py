"""`quorate data import`: replace data with an export, a dump, files or the database of a server."""

from __future__ import annotations

import getpass
import sys
from collections.abc import Sequence
from pathlib import Path

from quorate.cli.cluster.deploy import add_allow, add_delete_volumes
from quorate.cli.command import Parser
from quorate.cli.data import shared
from quorate.errors import UsageError
from quorate.text_files import decode_text

DESCRIPTION = """\
Load an export, a PostgreSQL dump (plain, gzip or custom format) or, with
--volume, a directory or tar file. It is loaded beside the live data, and the
differences are shown before you confirm. The application stops only for the
switch. The replaced data is kept as a copy. No migration runs. After an
interruption, run the same command again. With --env, the application then
stays stopped, unless the source is its own export or you pass --start."""
EXAMPLES = """\
quorate data import ~/shop-export
quorate data import shop.sql.gz
quorate data import ./uploads --volume uploads
quorate data import --from-server"""
_LONGEST_URL = 8192


def parser() -> Parser:
    parser = shared.new_parser("import", DESCRIPTION, EXAMPLES)
    parser.add_argument("source", metavar="SOURCE", nargs="?", help="Export, dump, directory or tar file")
    parser.add_argument(
        "--from-server", action="store_true", help="Read a PostgreSQL URL from a prompt or standard input"
    )
    parser.add_argument("--start", action="store_true", help="Start the application afterwards")
    shared.add_selection(parser)
    add_allow(parser)
    add_delete_volumes(parser)
    return parser


def run(argv: Sequence[str]) -> int:
    if any("://" in word for word in argv):  # The parser's errors would repeat its password.
        raise UsageError(
            "a URL is not accepted as an argument. Pass only --from-server, and enter a PostgreSQL URL at "
            "the prompt. Download any other source first"
        )
    arguments = parser().parse_args(argv)
    if arguments.from_server == bool(arguments.source):
        raise UsageError("expected either SOURCE or --from-server. See `quorate data import --help`")
    if arguments.from_server and arguments.volume is not None:
        raise UsageError("--from-server imports only a database. Import the volume with a second command")
    if arguments.source == "-":
        raise UsageError("SOURCE cannot be standard input. Save the data to a file, or use --from-server")

    from quorate.cli.data.replacing import run_plan
    from quorate.data.plans import Selection, plan_import, plan_server_import
    from quorate.data.stores import Server

    if arguments.from_server:
        server = Server(_read_url())
        return run_plan(
            arguments,
            lambda session: plan_server_import(session, server, arguments.database, starts=arguments.start),
        )
    selection = Selection(arguments.database, arguments.volume)
    return run_plan(
        arguments,
        lambda session: plan_import(session, Path(arguments.source), selection, starts=arguments.start),
    )


def _read_url() -> str:
    try:
        if sys.stdin.isatty():
            text = getpass.getpass("PostgreSQL URL: ")
        else:
            text = decode_text(sys.stdin.buffer.read(4 * _LONGEST_URL), "standard input")
    except (EOFError, UnicodeError):
        text = ""
    url = text.strip()
    if not url or not url.isprintable() or len(text) >= _LONGEST_URL:
        raise UsageError("invalid URL: expected one line such as postgres://USER:PASSWORD@HOST:5432/DATABASE")
    return url
