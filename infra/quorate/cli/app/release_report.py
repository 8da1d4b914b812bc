"""Print the course and the result of a release or a rollback, however it ends."""

from __future__ import annotations

import argparse
import re
import sys
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any

from quorate.app.application import Application
from quorate.app.database.identity import CHANGE
from quorate.app.database.login import PASSWORD_CHANGE
from quorate.app.release.command import ReleaseCommand
from quorate.app.release.state import Ending, ReleaseState
from quorate.app.routes.lab_helper import LAB_IS_OFFLINE, lab_helper
from quorate.app.routes.verdict import STATUS_CHANGE
from quorate.cli import output
from quorate.cli.app.command import open_command
from quorate.cli.app.release_failure import Statement, failure_text
from quorate.cli.app.seen_notes import remember_notes, without_seen_notes
from quorate.cli.cluster.deploy import volumes_to_delete
from quorate.cli.cluster.render.deploy import finding_lines, preview_lines, schedule_lines
from quorate.cli.cluster.render.deploy_outcome import outcome_document, print_logs
from quorate.cli.command import printable
from quorate.cli.confirmation import is_confirmed
from quorate.cli.json_output import print_json
from quorate.cli.progress import Steps, live_steps
from quorate.cli.terminal import GREEN, is_interactive, paint, paint_label
from quorate.client.node_names import NodeNames
from quorate.deploy.findings import Finding, RefusalPolicy
from quorate.deploy.outcome import DeployOutcome
from quorate.deploy.plan.preview import DeployPreview
from quorate.deploy.progress_events import BuildEvent, Detail, ServiceEvent
from quorate.errors import Failed, QuorateError, Unknown

if TYPE_CHECKING:
    from quorate.cli.app.release_display import ReleaseDisplay

_IMAGE_NOISE = re.compile(r"\d{12}\.dkr\.ecr\.[\w.-]+/(?=\S+@)|(?<=@sha256:[0-9a-f]{12})[0-9a-f]{52}")
"""ECR's host and the end of a digest, which would spread one changed image over four lines."""


@contextmanager
def release_command(
    arguments: argparse.Namespace,
    document: dict[str, Any] | None = None,
    *,
    live: bool = True,
    agreed: str = "",
) -> Iterator[ReleaseCommand]:
    """Yield the release for these options. Raises Failed afterwards unless it has succeeded.

    After a success, `document` is filled with the result that --json would print. `live` allows
    the live display on a terminal. If the release is a step of another command, which prints the JSON,
    `agreed` is the hazard for which that command has consent.
    """
    delete_volumes = volumes_to_delete(arguments)
    with open_command(arguments) as command:
        application = command.application
        names = NodeNames(command.table)
        state = ReleaseState()
        allowed = frozenset(filter(None, [agreed, *(arguments.allow or ())]))
        if not application.has_rules:  # It can only roll back, to releases that were not held to this rule.
            allowed |= {STATUS_CHANGE}
        policy = RefusalPolicy(strict=True, allowed=allowed)
        report = _Report(arguments, application, policy, names, state, agreed)
        error = None
        try:
            with report.showing_progress(live=live):
                yield ReleaseCommand(
                    application=application,
                    table=command.table,
                    leader=command.leader,
                    policy=policy,
                    timeout=arguments.timeout,
                    check=arguments.check,
                    delete_volumes=[
                        application.service(application.short_name(name)) for name in delete_volumes
                    ],
                    output=report,
                    state=state,
                )
        except QuorateError as raised:
            error = raised
        except KeyboardInterrupt:
            raise KeyboardInterrupt(report.interruption()) from None
        with names.in_errors():
            report.finish(error)
        if document is not None:
            document.update(report.document(None))
        elif report.steps or (report.display and state.deployment.new_stack):
            print(report.next_step())


def _consequences(preview: DeployPreview) -> DeployPreview:
    """Drop the parts of a preview that the services' own lines show, or that every release repeats."""
    changed = {change.service for change in preview.changes if change.action != "unchanged"}
    return replace(
        preview,
        changes=tuple(change for change in preview.changes if change.action == "remove"),
        migrations={},
        pins={},
        volume_zones={},
        next_runs={name: due for name, due in preview.next_runs.items() if name in changed},
    )


@dataclass
class _Report:
    arguments: argparse.Namespace
    application: Application
    policy: RefusalPolicy
    names: Callable[[str], str]
    state: ReleaseState
    agreed: str = ""
    steps: Steps | None = None
    """The timer below the full output of --check and --verbose on a terminal."""
    display: ReleaseDisplay | None = None
    """The short display, which otherwise replaces the full output on a terminal."""
    _is_interactive: bool = False
    _is_approved: bool = False
    _internal: set[str] = field(default_factory=set)

    @contextmanager
    def showing_progress(self, *, live: bool) -> Iterator[None]:
        arguments = self.arguments
        self._is_interactive = live and is_interactive(as_json=arguments.json)
        if not self._is_interactive:
            yield
        elif arguments.check or vars(arguments).get("verbose"):
            with live_steps("prepare and check", as_json=False) as self.steps:
                yield
        else:
            from quorate.cli.app.release_display import ReleaseDisplay

            self.display = ReleaseDisplay(self.application.short_name)
            try:
                with self.display:
                    yield
            finally:
                self._print(self.display.footer)
            if not self.state.target:  # A rollback reads no files, so it lacks their notes.
                remember_notes(self.application, self.state.findings)

    def event(self, subject: str, message: str) -> None:
        if self.display is None:
            output.print_event(subject, message)
        elif isinstance(message, BuildEvent):
            self.display.build(message)
        elif isinstance(message, ServiceEvent):
            if message.is_internal:
                self._internal.add(subject)
            self.display.service(subject, message, is_restore=self.state.outcome.ending is Ending.RESTORING)
        elif isinstance(message, Detail):
            self.display.activity = message
        else:
            text = paint_label(printable(message), sys.stderr)
            print(f"{printable(self.application.short_name(subject))}: {text}", file=sys.stderr, flush=True)

    def preview(self, preview: DeployPreview | None, findings: Sequence[Finding]) -> None:
        findings = [finding for finding in findings if finding.code != self.agreed]
        if preview:
            # An outcome has no reasons if no node remains. `init` has said that one zone survives nothing.
            losses = {
                zone: short for zone, short in preview.zone_loss.items() if any(o.reasons for o in short)
            }
            preview = replace(preview, zone_loss=losses)
        if self.display:
            self.display.settle()
            preview = _consequences(preview) if preview else None
            findings = without_seen_notes(self.application, findings)
        changes = preview_lines(preview, rollback=bool(self.state.target)) if preview else ()
        self._print(_IMAGE_NOISE.sub("", line) for line in changes)
        lines = list(finding_lines(findings, self.policy))
        if lab_helper() and any(found.code in ("image-missing", "image-unchecked") for found in findings):
            lines.append(f"note: {LAB_IS_OFFLINE}")
        if self.display:
            self.display.footer += lines
        else:
            self._print(lines)
        if preview and not any(map(self.policy.refuses, findings)):
            if self.state.is_stopped:
                running = "databases" if self.state.target else "databases and migrations"
                self._print([f"note: the application is stopped, so only {running} will run"])
            else:
                self._print(schedule_lines(preview))
            if self.steps and not self.arguments.check and not self._is_approved:
                self.steps.done()
                self.steps.begin("update and verify")
            self._is_approved = True

    def confirm(self, question: str) -> bool:
        with ExitStack() as resume:
            if live := self.display or self.steps:  # It would overwrite the question.
                live.__exit__(None, None, None)
                resume.callback(live.__enter__)
            return is_confirmed(question)

    def next_step(self) -> str:
        if self.arguments.check:
            return "Nothing was changed. Next: run this command without --check."
        ps, logs = (self.application.command(name) for name in ("ps", "logs"))
        return f"Next: `{ps}` lists the services, and `{logs}` shows their output."

    def tasks(self, deployment: DeployOutcome) -> None:
        if self.display:
            self.display.conclude(deployment.services, deployment.not_updated)
        self._print(finding_lines(deployment.findings, replace(self.policy, strict=False)))
        if self.display is None:
            print_logs(deployment)
            return
        for name, lines in deployment.logs.items():
            self.event(name, "last log lines:" if lines else "no log lines")
            for line in lines:
                print(f"    {printable(line)}", file=sys.stderr, flush=True)

    def interruption(self) -> str:
        ending = self.state.outcome.ending
        back = self._rollback_command()
        if not self.state.deployment.written:
            return "No service was changed"
        if ending is Ending.RELEASED:
            return f"Revision {self.state.deployment.revision} is released"
        if back and ending is Ending.RESTORING:
            return f"The release has failed, and its rollback may be incomplete. To finish it: {back}"
        return "The submitted updates continue. Run the same command again to finish" + (
            f". To roll back: {back}" if back else ""
        )

    def finish(self, error: QuorateError | None) -> None:
        state = self.state
        if error and state.deployment.written:
            kind = Unknown if isinstance(error, Unknown) else Failed
            error = kind(self._failure(error))
        if error is None and not self.arguments.check:
            done = f"revision {state.target} is restored as" if state.target else "released"
            self._print([f"{self.application.stack}: {done} revision {state.deployment.revision}"], GREEN)
            self._print(f"warning: {url.message}" if url.is_warning else url.message for url in state.urls)
            if state.is_stopped:
                start = self.application.command("start")
                self._print([f"The application is stopped, so the release is not verified. Run `{start}`"])
        elif error is None and state.target:
            self._print([f"{self.application.stack}: this would restore revision {state.target}"])
        if self.arguments.json and not self.agreed:
            print_json(self.document(error))
        if error:
            raise error

    def _failure(self, error: QuorateError) -> str:
        if not self._is_interactive:
            return ". ".join([str(error), *(text for _, text in self._aftermath())])
        aftermath = self._aftermath(hidden=self._internal)
        return failure_text(error, self.state, aftermath, self.application.short_name)

    def _aftermath(self, hidden: Collection[str] = ()) -> Iterator[Statement]:
        """Say in which state a failure has left the application, apart from the `hidden` migrations."""
        outcome = self.state.outcome
        deployment = self.state.deployment
        for name in self.state.migrated:
            if name not in self.state.restored_setups and name not in hidden:
                migration = self.application.short_name(name)
                yield "Kept", f"Migration {migration} has run, and its changes stay applied"
        migrations = deployment.preview.migrations if deployment.preview else {}
        if any(p.state == "failed" and p.service in migrations for p in deployment.services):
            yield "Kept", "Any changes that the failed migration has committed stay applied"
        if outcome.ending is Ending.RELEASED:
            yield "State", f"Revision {deployment.revision} is released"
        elif outcome.ending is Ending.UNCHANGED:
            yield "State", f"The services are still at revision {outcome.serving}"
        elif outcome.ending is Ending.RESTORED:
            result = "is restored, and stays stopped" if self.state.is_stopped else "is running"
            yield "State", f"The previous release, revision {outcome.serving}, {result}"
        elif outcome.ending is Ending.NOT_RESTORED:
            yield "State", f"Not rolled back: {outcome.reason}"
        if self.state.has_switched:
            former = self.application.command("rollback", str(outcome.serving), "--allow", CHANGE)
            yield "Kept", "The application stays on the new database"
            if not self._rollback_command():
                yield "Next", f"To return to the old one: {former}"
        if setup := self.state.rerun_to_repair:
            allow = [f"--allow={code}" for code in sorted(self.policy.allowed)]
            repair = self.application.command("deploy", "--rerun", setup, *allow)
            yield "Next", f"If that password is right, the database must get it. To repair it: {repair}"
        if back := self._rollback_command():
            if PASSWORD_CHANGE in outcome.allow:
                yield "Kept", "Tasks with the other release's database password cannot open new connections"
            yield "Next", f"To roll back: {back}"

    def _rollback_command(self) -> str | None:
        outcome = self.state.outcome
        is_serving = outcome.ending in {Ending.UNCHANGED, Ending.RESTORED}
        if not self.state.deployment.written or is_serving or outcome.serving in {0, self.state.target}:
            return None
        allow = [word for code in outcome.allow for word in ("--allow", code)]
        return self.application.command("rollback", str(outcome.serving), *allow)

    def document(self, error: QuorateError | None) -> dict[str, Any]:
        state = self.state
        relays = [{"service": name, "state": value} for name, value in sorted((state.relays or {}).items())]
        return outcome_document(self.application.stack, state.deployment, self._rollback_command(), error) | {
            "outcome": state.outcome.ending.value,
            "findings": [finding.to_json() for finding in (*state.findings, *state.deployment.findings)],
            "urls": [url.to_json() for url in state.urls],
            "restored_revision": state.outcome.serving if state.outcome.ending is Ending.RESTORED else None,
            "applied_migrations": state.migrated,
            "stopped": state.is_stopped,
            "relays": None if state.relays is None else relays,
        }

    def _print(self, lines: Iterable[str], style: int | None = None) -> None:
        stream = sys.stderr if self.arguments.json else sys.stdout
        for line in lines:
            text = printable(self.names(line))
            print(paint(text, style, stream) if style else paint_label(text, stream), file=stream, flush=True)
