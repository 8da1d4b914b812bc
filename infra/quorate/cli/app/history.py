"""`quorate history`: list the releases of an application."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from quorate.cli import output
from quorate.cli.app import common
from quorate.cli.command import Parser
from quorate.cli.json_output import print_json
from quorate.errors import EXIT_SUCCESS

if TYPE_CHECKING:
    from quorate.deploy.revisions.store import Revision

DESCRIPTION = "List the stored releases, with who deployed each and from which commit."
EXAMPLES = """\
quorate history
quorate history --env staging --json"""


def parser() -> Parser:
    return common.new_parser("history", DESCRIPTION, EXAMPLES)


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    from quorate.app.deployed.serving import StackHistory
    from quorate.app.release.rollback_target import is_running
    from quorate.cli.cluster.render.deploy_outcome import revision_document

    application, table = common.open_application(arguments)
    stack = application.stack
    with common.open_leader(table) as leader:
        revisions = leader.ask(lambda engine: StackHistory.read(engine, stack)).revisions
        state = leader.ask(lambda engine: engine.stack(stack))
    running = [revision for revision in revisions if is_running(revision, state)]
    # A failed release has the same services as a good one if it changed only a migration.
    good = [revision for revision in running if revision.converged]
    current = max((revision.number for revision in good or running), default=None)
    if arguments.json:
        listed = [
            revision_document(revision)
            | {
                "unverified": revision.unverified,
                "result": _result(revision),
                "restores": revision.facts.restores or None,
            }
            for revision in revisions
        ]
        print_json({"stack": stack, "current": current, "revisions": listed})
    elif not revisions:
        print(f"{stack} has no releases. Run `{application.command('deploy')}`")
    else:
        rows = [["REVISION", "DEPLOYED", "RESULT", "COMMIT", "BY"]]
        for revision in revisions:
            commit, _, dirty = revision.origin.commit.partition("-")
            number = f"{revision.number}{' (current)' if revision.number == current else ''}"
            short_commit = f"{commit:.8}{dirty and '-dirty'}" or "-"
            user = revision.origin.deployed_by.rpartition(":")[2] or "-"
            rows.append([number, revision.created, _result(revision) + _remark(revision), short_commit, user])
        print("\n".join(output.table(rows)))
    return EXIT_SUCCESS


def _result(revision: Revision) -> str:
    if revision.converged:
        return "not verified" if revision.unverified else "good"
    return revision.facts.result.replace("-", " ") or "not completed"


def _remark(revision: Revision) -> str:
    if revision.facts.restores:
        return f" (rollback to {revision.facts.restores})"
    # Such a row names the deployment that was changed. Older versions stored no name.
    if revision.is_observed and revision.facts.is_manual and revision.origin.deployed_by:
        return " (as found)"
    return ""
