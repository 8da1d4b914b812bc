"""`quorate remove`: remove an application from its cluster, and keep its data."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from functools import partial

from quorate.cli.app import common, stack_change
from quorate.cli.app.suggestions import application_errors
from quorate.cli.command import Parser, on_interrupt, printable
from quorate.cli.confirmation import is_confirmed
from quorate.errors import EXIT_SUCCESS, Failed, QuorateError
from quorate.operations.deploy.findings import RefusalPolicy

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
    application, table = common.open_application(arguments)

    from quorate.operations.app.daily.stack_change import named_volumes
    from quorate.operations.app.database.identity import relayed_database
    from quorate.operations.app.deployed.record import Specs, StackData
    from quorate.operations.app.routes import publish_routes
    from quorate.swarm.retry import Deadline

    stack = application.stack
    services = []
    volumes = []
    error = None
    report = partial(print, file=sys.stderr if arguments.json else sys.stdout, flush=True)
    with common.open_leader(table) as leader:
        job = stack_change.new_change(application, table, leader, arguments, prune=True)
        data = StackData(table, leader.ask, stack, RefusalPolicy(), job.say)

        def record_data(specs: Specs) -> None:
            data.refresh()
            data.require_no_switch(specs, application.env)
            data.save(specs)

        try:
            with application_errors(application):
                state, findings = job.check_removal(application)
                data.require_no_switch(state.specs, application.env)
                services, volumes = list(state.specs), named_volumes(state)
                stack_change.report_findings(application, findings, RefusalPolicy())
                names = ", ".join(map(application.short_name, services))
                report(f"Services to remove from {stack}: {names}" if names else f"{stack} has no services")
                if volumes:
                    report(printable(f"Volumes to keep: {', '.join(volumes)}"))
                if instances := sorted(set(map(relayed_database, state.specs.values())) - {""}):
                    report(printable(f"RDS instances to keep, which AWS bills: {', '.join(instances)}"))
                if not arguments.check:
                    if services and not arguments.yes:
                        _confirm(stack, table.cluster)
                    job.deadline = Deadline(arguments.timeout)
                    with on_interrupt("Run the same command again to finish"):
                        job.remove(
                            application, findings, lambda: publish_routes(leader, job.say), record_data
                        )
        except QuorateError as raised:
            error = raised
    if arguments.json:
        stack_change.print_document(job, error, services=services, kept_volumes=volumes)
    if error:
        raise error
    if services and not arguments.check:
        deploy = common.suggest(arguments, "deploy")
        report(f"Removed {stack}. Its volumes, variables and images are kept, and `{deploy}` uses them again")
    return EXIT_SUCCESS


def _confirm(stack: str, cluster: str) -> None:
    if not is_confirmed(f"Remove {stack} from cluster {cluster}?"):
        raise Failed("not confirmed, so nothing was removed. Pass --yes to continue")
