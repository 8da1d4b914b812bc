"""The options and the output that `restart`, `scale` and `remove` share."""

from __future__ import annotations

import argparse
from typing import TYPE_CHECKING

from quorate.cli.app import common
from quorate.cli.cluster import access, adjustment
from quorate.cli.command import Parser
from quorate.errors import EXIT_SUCCESS
from quorate.suggestions import suggest

if TYPE_CHECKING:
    from quorate.app.application import Application
    from quorate.client.request_table import RequestTable
    from quorate.deploy.outcome import DeployOutcome
    from quorate.swarm.state.stacks import StackState


def new_parser(name: str, description: str, examples: str, *, with_allow: bool = True) -> Parser:
    parser = common.new_parser(name, description, examples, access.REQUIREMENTS)
    adjustment.add_options(parser, with_allow=with_allow)
    return parser


def adjust(
    application: Application, table: RequestTable, change: adjustment.Change, arguments: argparse.Namespace
) -> int:
    """Apply a change to the application's own services, and print its result."""
    from quorate.app.operate.services import select_services
    from quorate.cli.app.command import open_command
    from quorate.deploy.adjust.stack_adjustment import StackAdjustment

    def require_own(state: StackState) -> None:
        select_services(application, state.services, list(map(application.short_name, change.names)))

    interrupted = f"Changes that were already submitted continue. See {suggest('ps')}"
    with open_command(arguments, interrupted, (application, table)) as command:
        job = StackAdjustment.of(command.access(), table, command.delete_volumes)
        command.result = lambda: adjustment.result_fields([job.outcome])
        adjustment.Adjuster(job, table, change, arguments, application.short_name, require_own).run()
    return EXIT_SUCCESS


def change_result(outcome: DeployOutcome) -> dict[str, object]:
    findings = outcome.preview.findings if outcome.preview else ()
    return {"written": outcome.written, "findings": [finding.to_json() for finding in findings]}
