"""The options and the output that `restart`, `scale` and `remove` share."""

from __future__ import annotations

import argparse
import json
import sys
from collections.abc import Sequence
from dataclasses import asdict
from functools import partial
from typing import TYPE_CHECKING

from quorate.cli import output
from quorate.cli.app import common
from quorate.cli.app.suggestions import application_errors, for_application
from quorate.cli.cluster import access
from quorate.cli.cluster import common as cluster_common
from quorate.cli.cluster.render.deploy import finding_lines
from quorate.cli.command import Parser, on_interrupt, printable
from quorate.errors import EXIT_SUCCESS, Failed, QuorateError
from quorate.operations.deploy.findings import Finding, Level, RefusalPolicy

if TYPE_CHECKING:
    from quorate.operations.app.application import Application
    from quorate.operations.app.daily.stack_change import Adjustment, StackChange
    from quorate.operations.cluster.request_table import RequestTable
    from quorate.operations.deploy.leader_calls import LeaderCalls
    from quorate.operations.deploy.outcome import DeployOutcome
    from quorate.operations.deploy.plan.preview import DeployPreview

_HAZARDS = ("anonymous-volume", "not-pinned", "pin-start-first", "volumes-unchecked")


def new_parser(name: str, description: str, examples: str, *, with_allow: bool = True) -> Parser:
    parser = common.new_parser(name, description, examples, access.REQUIREMENTS)
    cluster_common.add_check(parser)
    if with_allow:
        parser.add_argument(
            "--allow", action="append", choices=_HAZARDS, metavar="CODE", help="Accept a hazard (repeatable)"
        )
    parser.add_argument(
        "--delete-volumes",
        action="append",
        metavar="SERVICE:/PATH",
        help="Agree to lose the data in this anonymous volume (repeatable)",
    )
    cluster_common.add_timeout(parser, "Time to wait for other deployments and for the result")
    return parser


def new_change(
    application: Application,
    table: RequestTable,
    leader: LeaderCalls,
    arguments: argparse.Namespace,
    *,
    prune: bool = False,
) -> StackChange:
    from quorate.operations.app.daily.stack_change import StackChange
    from quorate.operations.deploy.read.cluster import cluster_readers
    from quorate.operations.deploy.revisions import UNSTORED
    from quorate.swarm.retry import Deadline

    return StackChange(
        leader,
        application.stack,
        UNSTORED,
        prune,
        Deadline(arguments.timeout),
        lambda subject, text: output.print_event(
            application.short_name(subject), for_application(application, text)
        ),
        readers=cluster_readers(table),
        delete_volumes=[
            application.service(application.short_name(name)) for name in arguments.delete_volumes or ()
        ],
    )


def report_findings(application: Application, findings: Sequence[Finding], policy: RefusalPolicy) -> None:
    """Print the findings. Raises Failed if one is refused."""
    refused = next(filter(policy.refuses, findings), None)
    for line in finding_lines((finding for finding in findings if finding != refused), policy):
        print(printable(for_application(application, line)), file=sys.stderr)
    if refused:
        allow = f". To accept that, pass --allow {refused.code}" if refused.level is Level.HAZARD else ""
        raise Failed(f"nothing was changed: {refused.message} [{refused.code}]{allow}")


def adjust(
    application: Application,
    table: RequestTable,
    adjustment: Adjustment,
    arguments: argparse.Namespace,
    verb: str,
    *,
    stopped: Sequence[str] = (),
) -> int:
    """Apply an adjustment and print its result. `verb` is a participle, such as "scaled".

    If the services in `stopped` are running migrations, they are stopped instead.
    """
    from quorate.operations.app.daily.lockouts import find_lockout

    policy = RefusalPolicy(strict=True, allowed=frozenset(arguments.allow or ()))
    error = None

    def approve(preview: DeployPreview) -> None:
        report_findings(application, preview.findings, policy)
        for change in preview.changes:
            counts = "".join(f": {detail}" for detail in change.details if detail.startswith("replicas"))
            action = "is unchanged" if change.action == "unchanged" else f"will be {verb}{counts}"
            print(
                application.short_name(change.service),
                action,
                file=sys.stderr if arguments.json else sys.stdout,
                flush=True,
            )

    interrupted = "Changes that were already submitted continue. See `quorate ps`"
    with common.open_leader(table) as leader:
        job = new_change(application, table, leader, arguments)
        try:
            with application_errors(application), on_interrupt(interrupted):
                if stopped and job.stop_migrations(application, stopped, check=arguments.check):
                    for name in stopped:
                        result = "will be stopped" if arguments.check else "is stopped"
                        job.say(name, f"the migration {result}. The next release runs it again")
                else:
                    find_fault = partial(find_lockout, job, table)
                    job.adjust(adjustment, approve, check=arguments.check, find_fault=find_fault)
                _require_converged(job.outcome, arguments.timeout, verb)
        except QuorateError as raised:
            error = raised
    outcome = job.outcome
    if arguments.json:
        changes = [asdict(change) for change in outcome.preview.changes] if outcome.preview else []
        print_document(
            job, error, changes=changes, services=[asdict(service) for service in outcome.services]
        )
    if error:
        raise error
    for service in () if arguments.json else outcome.services:
        print(
            f"{application.short_name(service.service)} is {verb}: {service.ready}/{service.wanted} running"
        )
    return EXIT_SUCCESS


def print_document(job: StackChange, error: QuorateError | None, **fields: object) -> None:
    preview = job.outcome.preview
    document = {
        "schema": 1,
        "stack": job.stack,
        "error": error and str(error),
        "written": job.outcome.written,
    }
    findings = [finding.to_json() for finding in preview.findings] if preview else []
    print(json.dumps({**document, "findings": findings, **fields}))


def _require_converged(outcome: DeployOutcome, timeout: float, verb: str) -> None:
    from quorate.operations.deploy.follow.convergence import progress_text

    held = f"Not {verb}: {', '.join(outcome.not_updated)}. " if outcome.not_updated else ""
    for progress in sorted(outcome.services, key=lambda progress: progress.state != "failed"):
        if progress.state != "converged":
            name = progress.service
            result = "has failed" if progress.state == "failed" else f"did not converge in {timeout:g} s"
            raise Failed(f"{name} {result}: {progress_text(progress)}. {held}See `quorate logs {name}`")
    if held:
        raise Failed(f"timed out after {timeout:g} s. {held}Increase --timeout")
