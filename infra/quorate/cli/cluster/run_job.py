"""`quorate cluster run`: start a job now, show its output and return its result."""

from __future__ import annotations

import argparse
import re
import sys
from collections.abc import Sequence
from contextlib import closing
from typing import TYPE_CHECKING, Any

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.command import Parser, printable
from quorate.cli.json_output import print_json
from quorate.errors import EXIT_SUCCESS, Failed, QuorateError
from quorate.suggestions import command_line

if TYPE_CHECKING:
    from quorate.client.logs.lines import LogLine
    from quorate.cluster.run_job import RunRequest

DESCRIPTION = """\
Start a replicated job now, show its output and wait for its result. The job
may have a schedule, which does not change. It is refused while the job is
already running. The run continues if you interrupt the command."""
EXAMPLES = """\
quorate cluster run shop_report
quorate cluster run shop_reindex --timeout 4h"""
NOTES = """\
Requires the OpenSSH client and the AWS session-manager-plugin. With --json,
the job's output goes to standard error.

exit codes: 0 the job succeeded; 1 it failed, timed out or was refused;
2 usage error; 3 no response from AWS, the swarm or the steward"""


def parser() -> Parser:
    parser = common.new_parser("run", run_job, DESCRIPTION, EXAMPLES, NOTES)
    parser.add_argument("service", metavar="SERVICE", help="Service name of the job, such as shop_report")
    common.add_check(parser)
    common.add_timeout(parser, "Time to wait for the result")
    return parser


def run(argv: Sequence[str]) -> int:
    return run_job(parser().parse_args(argv))


def run_job(arguments: argparse.Namespace) -> int:
    from quorate.client.access.leader_calls import LeaderCalls
    from quorate.client.access.leader_engine import leader_engine
    from quorate.client.node_names import NodeNames
    from quorate.cluster.run_job import RunRequest

    table = common.open_table(arguments)
    error = None
    leader = LeaderCalls(lambda: leader_engine(table), lambda text: output.print_event(table.cluster, text))
    request: RunRequest = RunRequest(
        leader, arguments.service, lambda text: output.print_event(request.name, text)
    )
    with closing(leader):
        try:
            with NodeNames(table).in_errors():
                _execute(request, arguments)
        except QuorateError as raised:
            error = raised
        except KeyboardInterrupt:
            left = _continues(request, arguments) if request.name else "No run was started"
            raise KeyboardInterrupt(left) from None
    if arguments.json:
        print_json(_document(request, error))
    if error is not None:
        raise error
    return EXIT_SUCCESS


def _execute(request: RunRequest, arguments: argparse.Namespace) -> None:
    if arguments.check:
        name = request.check()
        print(f"{request.job} would run as {name}", file=sys.stderr if arguments.json else sys.stdout)
        return
    request.submit()
    output.print_event(request.name, "requested")
    result = request.follow(arguments.timeout, lambda line: _print_line(line, to_stderr=arguments.json))
    if not result.ended:
        raise Failed(
            f"{request.job} did not end in {arguments.timeout:g} s. {_continues(request, arguments)}"
        )
    if result.cause:
        raise Failed(f"{request.name} failed: {result.cause}")
    output.print_event(request.name, "succeeded")


def _continues(request: RunRequest, arguments: argparse.Namespace) -> str:
    watch = command_line("cluster logs", request.job, "--follow")
    stop = command_line("cluster docker -- service rm", request.name)
    return f"The run continues. Watch it with `{watch}`, or stop it with `{stop}`"


def _print_line(line: LogLine, *, to_stderr: bool) -> None:
    """Escape control characters only for a terminal, so that redirected output stays as it was written."""
    stream = sys.stderr if to_stderr or line.stream == "stderr" else sys.stdout
    text = "\t".join(map(printable, line.text.split("\t"))) if stream.isatty() else line.text
    print(text, file=stream, flush=True)


def _document(request: RunRequest, error: QuorateError | None) -> dict[str, Any]:
    result = request.run
    code = None
    if result and result.ended:
        exited = re.search(r"non-zero exit \((\d+)\)", result.cause)
        code = int(exited[1]) if exited else None if result.cause else 0
    return {
        "service": request.job,
        "run": result and result.service.name,
        "state": result and result.phase,
        "exit_code": code,
        "error": error and str(error),
    }
