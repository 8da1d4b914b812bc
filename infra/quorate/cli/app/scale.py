"""`quorate scale`: set the replica counts of an application's services."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from quorate.cli.app import common, stack_change
from quorate.cli.command import Parser
from quorate.cli.options import integer, invalid_value
from quorate.errors import UsageError

DESCRIPTION = """\
Set the number of replicas of services, and wait until they are ready.
Deployments and rollbacks keep it until the count in the Compose file changes."""
EXAMPLES = """\
quorate scale web=4 worker=2
quorate scale worker=0 --env staging

# Stop a migration that hangs
quorate scale migrate=0"""
_MAX_REPLICAS = 1000


def parser() -> Parser:
    parser = stack_change.new_parser("scale", DESCRIPTION, EXAMPLES)
    parser.add_argument("counts", nargs="+", type=_count, metavar="SERVICE=N", help="Service and its count")
    return parser


def run(argv: Sequence[str]) -> int:
    arguments = parser().parse_args(argv)
    counts = dict(arguments.counts)
    if repeated := [name for name, count in arguments.counts if counts[name] != count]:
        raise UsageError(f"{repeated[0]!r:.80} has two different counts. Name each service once")
    _refuse_cluster_project()
    application, table = common.open_application(arguments)

    from quorate.operations.app.daily.adjustments import scale_specs

    adjustment = partial(scale_specs, application, counts)
    stopped = [] if any(counts.values()) else list(counts)
    return stack_change.adjust(application, table, adjustment, arguments, "scaled", stopped=stopped)


def _refuse_cluster_project() -> None:
    from quorate.operations.app.application import find_root
    from quorate.project import find_project

    if find_root() is None and find_project() is not None:
        raise UsageError(
            "this project has a cluster but no application. To resize a worker pool, run "
            "`quorate cluster scale POOL=N`. To scale a service, run this in the application's repository"
        )


def _count(text: str) -> tuple[str, int]:
    name, equals, count = text.partition("=")
    if not (name and equals):
        raise invalid_value(text, "expected SERVICE=N, such as web=3")
    return name, integer(0, _MAX_REPLICAS, "a replica count")(count)
