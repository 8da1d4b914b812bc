"""`quorate stop`: stop everything in an application but its databases."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.cli.app import stack_change
from quorate.cli.cluster.adjustment import report_findings
from quorate.cli.command import Parser
from quorate.deploy.findings import RefusalPolicy
from quorate.errors import EXIT_SUCCESS
from quorate.suggestions import suggest

DESCRIPTION = """\
Stop everything but the databases, including schedules and autoscaling, and
wait until the tasks have exited. The application stays stopped, also through
a release, until `quorate start`. `quorate run` still runs commands."""
EXAMPLES = """\
quorate stop --check
quorate stop --env staging"""


def parser() -> Parser:
    return stack_change.new_parser("stop", DESCRIPTION, EXAMPLES)


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)

    from quorate.app.operate.pause import Pause
    from quorate.cli.app.command import open_command

    interrupted = f"Run {suggest('stop')} again to finish, or {suggest('start')} to undo it"
    result: dict[str, object] = {"findings": [], "services": [], "urls": []}
    with open_command(arguments, interrupted) as command:
        application = command.application
        pause = Pause.of(command)
        command.result = lambda: {"written": pause.written, **result}
        with command.progress.live(), command.deployed():
            findings = pause.hazards(command.delete_volumes)
            result["findings"] = [finding.to_json() for finding in findings]
            policy = RefusalPolicy(strict=True, allowed=frozenset(arguments.allow or ()))
            report_findings(findings, policy)
            names = [application.short_name(service.name) for service in pause.services()]
            result["services"] = names
            if names:
                command.print(f"{', '.join(names)} will be stopped")
            for name in pause.databases():
                command.print(f"{application.short_name(name)} is a database, and keeps running")
            if not arguments.check:
                pause.forget_pending_start()
                pause.stop()
        if not names:
            command.print(f"{application.stack} has only databases and finished services")
        elif not arguments.check:
            command.print(f"{application.stack} is stopped. To start it, run {suggest('start')}")
    return EXIT_SUCCESS
