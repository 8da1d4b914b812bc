"""The steps of `import`, `copy` and `restore`: plan, load, compare, ask, and switch."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field, replace
from typing import Any

from quorate.cli.cluster.adjustment import report_findings
from quorate.cli.command import printable
from quorate.cli.confirmation import can_ask, confirm
from quorate.cli.data.shared import open_session, report, report_left_out
from quorate.contract.labels import LABEL_AUTH
from quorate.data.comparison import Comparison
from quorate.data.copies import check_sources
from quorate.data.hazards import reviewed_state, switch_hazards
from quorate.data.migrations import migration_advice
from quorate.data.plans import Plan, plan_restore
from quorate.data.review import require_allowed, restore_command
from quorate.data.session import DataSession
from quorate.data.stores import LeftOut, Server, Store, describe, kind_of
from quorate.data.switch import Outcome, replace_data, stage
from quorate.deploy.findings import Finding, RefusalPolicy
from quorate.errors import EXIT_SUCCESS, Failed, QuorateError
from quorate.swarm.data.record import Copy


def run_plan(
    arguments: argparse.Namespace, make_plan: Callable[[DataSession], Plan], *, warning: str = ""
) -> int:
    """`warning` follows the result."""
    outcome = Outcome()
    document: dict[str, Any] = {"stores": [], "left_out": [], "copy": None, "hazards": [], "differences": []}
    with open_session(arguments, document) as session:
        try:
            plan = _Steps(arguments, session, document, outcome).run(make_plan)
        finally:
            document.update(outcome.to_json())
        if arguments.check:
            return EXIT_SUCCESS
        for line in _result_lines(session, plan, outcome):
            report(arguments, line)
        if warning:
            report(arguments, f"warning: {warning}")
        if plan.may_be_outdated:
            raise Failed(
                "this only finished the interrupted switch, and the source may have changed. "
                f"To load it, run the command again. That replaces what {session.stack} has written since"
            )
    return EXIT_SUCCESS


@dataclass
class _Steps:
    """One run of a command. It never asks under the lock, which would block every deployment."""

    arguments: argparse.Namespace
    session: DataSession
    document: dict[str, Any]
    outcome: Outcome
    _stop_hazards: Sequence[Finding] = ()
    _openers: list[str] = field(default_factory=list)

    @property
    def _allowed(self) -> frozenset[str]:
        return frozenset(self.arguments.allow or ())

    def run(self, make_plan: Callable[[DataSession], Plan]) -> Plan:
        session = self.session
        shown = make_plan(session)
        self._show_plan(shown)
        # A resumed switch has nothing to compare, and a load is useless without a way to get consent.
        if not self.arguments.check and (shown.resumed or not can_ask()):
            self._confirm()
        with session.locked():
            plan = replace(make_plan(session), allowed=self._allowed)
            self._require_same(session, plan, shown.terms, plan.terms)
            self._show_left_out(plan.read_left_out())
            if self.arguments.check and not plan.restored:
                check_sources(plan)
                return plan
            if plan.resumed:
                replace_data(session, plan, self.outcome)
                return plan
            copy = stage(session, plan, self._show_comparison)
            self.document.update(copy=copy.name, hazards=list(copy.hazards))
            with self._keeping(copy):
                require_allowed(copy, plan.allowed)
            if self.arguments.check:
                return plan
            if self.arguments.yes:
                replace_data(session, plan, self.outcome, copy)
                return plan
            compared = reviewed_state(session)
        self._ask_and_switch(plan, copy, compared)
        return plan

    def _ask_and_switch(self, plan: Plan, copy: Copy, compared: object) -> None:
        session = replace(self.session)  # A new session does not lock the source again.
        with ExitStack() as held:
            with self._keeping(copy):
                self._confirm()
                held.enter_context(session.locked())
            restore = replace(plan, replacements=plan_restore(session, copy.name).replacements, restored=copy)
            with self._keeping(copy):
                self._require_same(session, restore, compared, reviewed_state(session))
            replace_data(session, restore, self.outcome)

    def _confirm(self) -> None:
        question = f"Replace the data of {self.session.stack}?"
        confirm(self.arguments, question, outcome="The live data is unchanged")

    def _require_same(self, session: DataSession, plan: Plan, before: object, now: object) -> None:
        if (
            before != now
            or switch_hazards(session, plan, self.arguments.delete_volumes or ()) != self._stop_hazards
        ):
            raise Failed(f"{session.stack} has changed meanwhile. Run the command again to review it")

    def _show_plan(self, plan: Plan) -> None:
        self.document["stores"] = [
            {"kind": kind_of(entry.store.data), "name": entry.store.name, "source": entry.origin}
            for entry in plan.replacements
        ]
        self._show_left_out(plan.left_out)
        if self.session.source or plan.is_foreign:
            self.document["public_urls"] = self.session.public_urls
        if self.session.source and not self.session.application.env:
            self._show_public_urls(self.session.source.stack)
        self._stop_hazards = switch_hazards(self.session, plan, self.arguments.delete_volumes or ())
        policy = RefusalPolicy(strict=True, allowed=self._allowed)
        report_findings(self._stop_hazards, policy)
        for line in _plan_lines(self.session, plan):
            report(self.arguments, line)

    def _show_public_urls(self, source: str) -> None:
        if urls := self.session.public_urls:
            print(
                f"warning: {self.session.stack} is public at {', '.join(urls)}, and will serve the data of "
                f"{source}. To require a login, deploy it with {LABEL_AUTH} first. See "
                "`quorate docs domains require-a-login`",
                file=sys.stderr,
            )

    def _show_left_out(self, of_source: Sequence[LeftOut]) -> None:
        of_target = (replace(entry, remedy="It is unchanged") for entry in self.session.left_out)
        report_left_out([*of_source, *of_target], self.document)

    def _show_comparison(self, store: Store, comparison: Comparison) -> None:
        lines = [*comparison.differences, *(f"{found.cause} [{found.code}]" for found in comparison.hazards)]
        subject = {"kind": kind_of(store.data), "name": store.name}
        self.document["differences"] += [{**subject, "text": line} for line in lines]
        if comparison.opener:
            self._openers.append(self.session.application.command(*comparison.opener))
        if comparison.target:
            report(self.arguments, f"In {store.name}, {comparison.target}.")
        if not lines:
            report(self.arguments, f"In {store.name}, the comparison found no differences.")
            return
        start = "warning: the" if self.arguments.yes else "The"
        print(f"{start} new data of {describe(store)} differs:", file=sys.stderr)
        for line in lines:
            print(printable(f"  {line}"), file=sys.stderr)

    @contextmanager
    def _keeping(self, copy: Copy) -> Iterator[None]:
        """If the block prevents the switch to loaded data, say what the user can do with its copy."""
        try:
            yield
        except (QuorateError, KeyboardInterrupt):
            if copy.is_load:
                for line in self._copy_lines(copy):
                    report(self.arguments, line)
            raise

    def _copy_lines(self, copy: Copy) -> Iterator[str]:
        options = [f"--delete-volumes={name}" for name in self.arguments.delete_volumes or ()]
        yield f"Nothing was switched. The loaded data is kept as copy {copy.name}."
        for opener in self._openers:
            yield f"  To open it: `{opener}`"
        yield f"  To switch to it: {restore_command(self.session, copy, self._allowed, *options)}"
        yield f"  To delete it: {self.session.suggest('data', 'delete', copy.name)}"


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
