"""The options and the output that `restart`, `scale` and `remove` share."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from functools import partial
from typing import TYPE_CHECKING

from quorate.cli.app import common
from quorate.cli.app.suggestions import finding_documents, for_application
from quorate.cli.cluster import access, adjustment
from quorate.cli.command import Parser
from quorate.deploy.findings import Finding, RefusalPolicy
from quorate.errors import EXIT_SUCCESS

if TYPE_CHECKING:
    from quorate.app.application import Application
    from quorate.client.request_table import RequestTable
    from quorate.deploy.outcome import DeployOutcome
    from quorate.swarm.state.stacks import StackState


def new_parser(name: str, description: str, examples: str, *, with_allow: bool = True) -> Parser:
    parser = common.new_parser(name, description, examples, access.REQUIREMENTS)
    adjustment.add_options(parser, with_allow=with_allow)
    return parser


def report_findings(application: Application, findings: Sequence[Finding], policy: RefusalPolicy) -> None:
    """Print the findings. Raises Failed if one is refused."""
    adjustment.report_findings(findings, policy, partial(for_application, application))


def adjust(
    application: Application, table: RequestTable, change: adjustment.Change, arguments: argparse.Namespace
) -> int:
    """Apply a change to the application's own services, and print its result."""
    from quorate.app.operate.services import select_services
    from quorate.cli.app.command import open_command
    from quorate.deploy.adjust.stack_adjustment import StackAdjustment

    def require_own(state: StackState) -> None:
        select_services(application, state.services, list(map(application.short_name, change.names)))

    interrupted = "Changes that were already submitted continue. See `quorate ps`"
    wording = adjustment.Wording(partial(for_application, application), application.short_name)
    with open_command(arguments, interrupted, (application, table)) as command:
        job = StackAdjustment.of(command.access(), table, command.delete_volumes)
        command.result = lambda: adjustment.result_fields([job.outcome], wording)
        adjustment.Adjuster(job, table, change, arguments, wording, require_own).run()
    return EXIT_SUCCESS


def change_result(application: Application, outcome: DeployOutcome) -> dict[str, object]:
    findings = outcome.preview.findings if outcome.preview else ()
    return {"written": outcome.written, "findings": finding_documents(application, findings)}
