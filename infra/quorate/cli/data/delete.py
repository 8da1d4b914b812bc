"""`quorate data delete`: delete a kept copy."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.cli.command import Parser
from quorate.cli.confirmation import confirm
from quorate.cli.data import shared
from quorate.errors import EXIT_SUCCESS, Failed

DESCRIPTION = """\
Delete a copy that `quorate data` lists. This cannot be undone. The live data
is unchanged, and the application keeps serving. A copy that is in use is
refused."""
EXAMPLES = """\
quorate data delete 20270102-041500
quorate data delete 20270102-041500 --env staging --yes"""


def parser() -> Parser:
    parser = shared.new_parser("delete", DESCRIPTION, EXAMPLES)
    parser.add_argument("copy", metavar="COPY", help="Name of a kept copy")
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)

    from quorate.cli.data import restore_time
    from quorate.data.advice import advising
    from quorate.data.copies import delete_copy, require_unused
    from quorate.data.plans import describe_place, find_copy

    name = arguments.copy
    if shared.may_be_instance(name):
        code = restore_time.delete_instance(arguments)
        if code is not None:
            return code
    document: dict[str, object] = {"copy": name, "deleted": False, "remains_in": []}
    with shared.open_session(arguments, document) as session:
        session.require_no_switch()
        copy = find_copy(session, name)
        places = ", ".join(map(describe_place, copy.stores))
        shared.report(arguments, f"Copy {name} ({copy.cause}) will be deleted from {places}.")
        if arguments.check:
            with session.locked():
                require_unused(session, copy)
            return EXIT_SUCCESS
        confirm(arguments, f"Permanently delete this copy of {session.stack} on {session.table.cluster}?")
        with session.locked():
            session.require_no_switch()
            if find_copy(session, name) != copy:
                raise Failed(f"copy {name} has changed meanwhile. Run the command again to review it")
            with advising("Run the same command again to finish"):
                left = [describe_place(data) for data in delete_copy(session, copy)]
        document.update(deleted=not left, remains_in=left)
        for place in left:
            shared.report(arguments, f"Its part in {place} was not deleted, because the stack has left that.")
        shared.report(arguments, f"Copy {name} is no longer listed." if left else f"Deleted copy {name}.")
    return EXIT_SUCCESS
