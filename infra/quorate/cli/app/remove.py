"""`quorate remove`: remove an application from its cluster, and keep its data."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.cli.app import stack_change
from quorate.cli.cluster.adjustment import report_findings
from quorate.cli.command import Parser, on_interrupt
from quorate.cli.confirmation import is_confirmed
from quorate.deploy.findings import RefusalPolicy
from quorate.errors import EXIT_SUCCESS, Failed
from quorate.suggestions import suggest

DESCRIPTION = """\
Remove the application's services, routes and release history, after any
running migration has finished. Named volumes, stored variables and images are
kept, and the next `quorate deploy` uses them again."""
EXAMPLES = """\
quorate remove --check
quorate remove --env staging --yes"""


def parser() -> Parser:
    parser = stack_change.new_parser("remove", DESCRIPTION, EXAMPLES, with_allow=False)
    parser.add_argument("--yes", action="store_true", help="Do not ask for confirmation")
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)

    from quorate.app.database.identity import relayed_database
    from quorate.app.deployed.record import Specs
    from quorate.app.operate.stack_change import StackChange, named_volumes
    from quorate.app.routes.login_record import record_logins
    from quorate.app.routes.publishing import publish_routes
    from quorate.cli.app.command import open_command
    from quorate.swarm.retry import Deadline

    services: list[str] = []
    volumes: list[str] = []
    with open_command(arguments) as command:
        application = command.application
        stack = command.stack
        job = StackChange.of(command.access(), command.table, command.delete_volumes, prune=True)
        command.result = lambda: {
            **stack_change.change_result(job.outcome),
            "services": services,
            "kept_volumes": volumes,
        }

        def record_data(specs: Specs) -> None:
            command.data.refresh()
            command.data.require_no_switch(specs, application.env)
            command.data.save(specs)
            record_logins(command.data, specs, after={})

        state, findings = job.check_removal(application)
        command.data.require_no_switch(state.specs, application.env)
        services, volumes = list(state.specs), named_volumes(state)
        report_findings(findings, RefusalPolicy())
        names = ", ".join(map(application.short_name, services))
        command.print(f"Services to remove from {stack}: {names}" if names else f"{stack} has no services")
        if volumes:
            command.print(f"Volumes to keep: {', '.join(volumes)}")
        if instances := sorted(set(map(relayed_database, state.specs.values())) - {""}):
            command.print(f"RDS instances to keep, which AWS bills: {', '.join(instances)}")
        if arguments.check:
            return EXIT_SUCCESS
        question = f"Remove {stack} from cluster {command.table.cluster}?"
        if services and not arguments.yes and not is_confirmed(question):
            raise Failed("not confirmed, so nothing was removed. Pass --yes to continue")
        job.deadline = Deadline(arguments.timeout)
        with on_interrupt("Run the same command again to finish"):
            job.remove(application, findings, lambda: publish_routes(command.leader, job.say), record_data)
    if services:
        kept = f"Its volumes, variables and images are kept, and {suggest('deploy')} uses them again"
        command.print(f"Removed {stack}. {kept}")
    return EXIT_SUCCESS
