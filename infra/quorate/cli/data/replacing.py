"""Show the plan of `import`, `copy` or `restore`, ask for consent, and carry it out."""

from __future__ import annotations

import argparse
from collections.abc import Callable, Iterator, Sequence

from quorate.cli.app.stack_change import report_findings
from quorate.cli.confirmation import confirm
from quorate.cli.data.shared import open_session, report, report_left_out
from quorate.errors import EXIT_SUCCESS, Failed
from quorate.operations.app.transfer.copies import check_sources
from quorate.operations.app.transfer.migrations import migration_advice
from quorate.operations.app.transfer.plans import Plan
from quorate.operations.app.transfer.session import DataSession
from quorate.operations.app.transfer.stores import Server, describe, kind_of
from quorate.operations.app.transfer.switch import Outcome, replace_data
from quorate.operations.deploy.findings import Finding, RefusalPolicy


def run_plan(
    arguments: argparse.Namespace, make_plan: Callable[[DataSession], Plan], *, warning: str = ""
) -> int:
    """`warning` follows the result."""
    outcome = Outcome()
    document: dict[str, object] = {"stores": [], "left_out": [], **outcome.to_json()}
    with open_session(arguments, document) as session:
        agreed = make_plan(session)
        document["stores"] = [
            {"kind": kind_of(entry.store.data), "name": entry.store.name, "source": entry.origin}
            for entry in agreed.replacements
        ]
        report_left_out([*agreed.left_out, *session.left_out], document)
        hazards = _hazards(session, agreed, arguments)
        policy = RefusalPolicy(strict=True, allowed=frozenset(arguments.allow or ()))
        report_findings(session.application, hazards, policy)
        for line in _plan_lines(session, agreed):
            report(arguments, line)
        if not arguments.check:  # A prompt under the lock would block every deployment.
            confirm(arguments, f"Replace the data of {session.stack}?")
        with session.locked():
            plan = make_plan(session)
            if plan.terms != agreed.terms or _hazards(session, plan, arguments) != hazards:
                raise Failed(f"{session.stack} has changed meanwhile. Run the command again to review it")
            report_left_out([*plan.read_left_out(), *session.left_out], document)
            if arguments.check:
                check_sources(plan)
                return EXIT_SUCCESS
            try:
                replace_data(session, plan, outcome)
            finally:
                document.update(outcome.to_json())
        for line in _result_lines(session, plan, outcome):
            report(arguments, line)
        if warning:
            report(arguments, f"warning: {warning}")
    return EXIT_SUCCESS


def _hazards(session: DataSession, plan: Plan, arguments: argparse.Namespace) -> Sequence[Finding]:
    """Report the data that stopping the application would lose. An interrupted switch has consent."""
    if plan.resumed:
        return ()
    application = session.application
    names = [application.service(application.short_name(name)) for name in arguments.delete_volumes or ()]
    return session.pause.hazards(names)


def _plan_lines(session: DataSession, plan: Plan) -> Iterator[str]:
    stack = session.stack
    origins = {describe(entry.store): entry.origin for entry in plan.replacements}
    yield f"In {stack} on cluster {session.table.cluster}:"
    for name in map(describe, session.stores):
        yield f"  {name} will be replaced by {origins[name]}" if name in origins else f"  {name} is unchanged"
    if plan.resumed:
        yield "This finishes an interrupted switch, and loads nothing."
    yield f"The replaced data is kept as a copy. Writes to {stack} until the switch stay only in that copy."
    if any(isinstance(entry.source, Server) for entry in plan.replacements):
        yield "To move a live site, stop the server's writers first. Its later writes are not imported."
    if not plan.starts:
        yield f"After the switch, {stack} stays stopped until {session.suggest('start')}."
    elif session.is_stopped:
        yield f"After the switch, {stack} starts."
    else:
        yield f"{stack} stops only for the switch."


def _result_lines(session: DataSession, plan: Plan, outcome: Outcome) -> Iterator[str]:
    kept = str(outcome.kept)
    yield f"Replaced {', '.join(describe(entry.store) for entry in plan.replacements)} of {session.stack}."
    if plan.resumed and plan.request:
        yield f"Later changes of the source are missing: it was read for copy {plan.resumed.incoming}."
    yield f"The earlier data is kept as copy {kept}."
    yield f"  To return to it: {session.suggest('data', 'restore', kept)}"
    yield f"  To free its space: {session.suggest('data', 'delete', kept)}"
    if any(entry.store.data.is_database for entry in plan.replacements):
        yield f"{migration_advice(session)}."
    for url in outcome.urls:
        yield f"warning: {url.message}" if url.is_warning else url.message
    if not outcome.started:
        yield f"{session.stack} is stopped. Start it with {session.suggest('start')}."
