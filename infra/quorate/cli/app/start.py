"""`quorate start`: start a stopped application."""

from __future__ import annotations

from collections.abc import Sequence

from quorate.cli.app import common
from quorate.cli.cluster import access
from quorate.cli.cluster import common as cluster_common
from quorate.cli.command import Parser
from quorate.errors import EXIT_SUCCESS
from quorate.suggestions import suggest

DESCRIPTION = """\
Start a stopped application with its former replica counts, schedules and
autoscaling. Wait until its tasks are ready, and verify its routes. Migrations
and finished services do not run again."""
EXAMPLES = """\
quorate start
quorate start --env staging"""


def parser() -> Parser:
    parser = common.new_parser("start", DESCRIPTION, EXAMPLES, access.REQUIREMENTS)
    cluster_common.add_check(parser)
    cluster_common.add_timeout(parser, "Time to wait for other deployments and for the result")
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)

    from quorate.app.operate.pause import Pause
    from quorate.cli.app.command import open_command
    from quorate.swarm.state.paused_services import is_paused

    result: dict[str, object] = {"findings": [], "services": [], "urls": []}
    with open_command(arguments, f"Run {suggest('start')} again to finish") as command:
        pause = Pause.of(command)
        command.result = lambda: {"written": pause.written, **result}
        with command.progress.live(), command.deployed():
            pause.check_start(command.application.env)
            stopped = [service.name for service in pause.services() if is_paused(service.spec)]
            names = list(map(command.application.short_name, stopped))
            result["services"] = names
            command.print(f"{', '.join(names)} will be started" if names else f"{pause.stack} is not stopped")
            if arguments.check:
                return EXIT_SUCCESS
            pause.forget_pending_start()
            urls = pause.start()
        result["urls"] = [url.to_json() for url in urls]
        command.print(f"{pause.stack} is running")
        for url in urls:
            command.print(f"warning: {url.message}" if url.is_warning else url.message)
    return EXIT_SUCCESS
