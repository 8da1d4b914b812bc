"""`quorate history`: list the releases of an application."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import TYPE_CHECKING

from quorate.cli import output
from quorate.cli.app import common
from quorate.cli.command import Parser
from quorate.errors import EXIT_SUCCESS

if TYPE_CHECKING:
    from quorate.operations.deploy.revisions import Revision
    from quorate.swarm.state.deployments import LogEntry

DESCRIPTION = "List the stored releases, with who deployed each and from which commit."
EXAMPLES = """\
quorate history
quorate history --env staging --json"""


def parser() -> Parser:
    return common.new_parser("history", DESCRIPTION, EXAMPLES)


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    from quorate.cli.app._command import open_command
    from quorate.cli.cluster.render.deploy_outcome import revision_document
    from quorate.operations.app.release.rollback import is_running
    from quorate.operations.deploy.history import read_log
    from quorate.operations.deploy.revisions import read_revisions

    with open_command(arguments) as command:
        stack = command.stack
        revisions = command.leader.ask(lambda engine: read_revisions(engine, stack))
        state = command.look()
        log = command.leader.ask(lambda engine: read_log(engine, stack))
    running = [revision for revision in revisions if is_running(revision, state)]
    # A failed release has the same services as a good one if it changed only a migration.
    good = [revision for revision in running if revision.converged]
    current = max((revision.number for revision in good or running), default=None)
    if arguments.json:
        listed = [revision_document(revision) | {"unverified": revision.unverified} for revision in revisions]
        print(json.dumps({"schema": 1, "stack": stack, "current": current, "revisions": listed}))
    elif not revisions:
        command.print(f"{stack} has no releases. Run `quorate deploy`")
    else:
        rows = [["REVISION", "DEPLOYED", "RESULT", "COMMIT", "BY"]]
        for revision in revisions:
            commit, _, dirty = revision.origin.commit.partition("-")
            rows.append(
                [
                    f"{revision.number}{' (current)' if revision.number == current else ''}",
                    revision.created,
                    _result(revision, log),
                    f"{commit:.8}{dirty and '-dirty'}" or "-",
                    revision.origin.deployed_by.rpartition(":")[2] or "-",
                ]
            )
        print("\n".join(output.table(rows)))
    return EXIT_SUCCESS


def _result(revision: Revision, log: Sequence[LogEntry]) -> str:
    """The log covers only the last few deployments, and has no end for one that was killed."""
    own = [entry for entry in log if entry.revision == revision.number]
    result = "good" if revision.converged else own[-1].stage.replace("-", " ") if own else "not completed"
    if revision.converged and revision.unverified:
        result = "not verified"
    restores = own[0].restores if own else 0
    return result if restores in {0, revision.number} else f"{result} (rollback to {restores})"
