"""`quorate cluster rtt`: show the round-trip times between zones."""

from __future__ import annotations

import argparse
import shlex
import time
from collections.abc import Sequence
from typing import TYPE_CHECKING

from quorate.cli import output
from quorate.cli.cluster import common
from quorate.cli.command import (
    Parser,
)
from quorate.cli.json_output import json_document
from quorate.errors import EXIT_SUCCESS, Unknown
from quorate.suggestions import suggest

if TYPE_CHECKING:
    from quorate.client.request_table import RequestTable
    from quorate.cluster.status.latencies import ZoneLatencies

DESCRIPTION = "Show the round-trip times between zones, as measured by the managers."
EXAMPLES = """\
quorate cluster rtt --out rtt.json
quorate layout plan --managers 3-7 --from-aws --rtt rtt.json"""


def parser() -> Parser:
    parser = common.new_parser("rtt", rtt, DESCRIPTION, EXAMPLES)
    parser.add_argument("--out", metavar="FILE", help="Also write the times to FILE, for the planner's --rtt")
    return parser


def run(argv: Sequence[str]) -> int:
    return rtt(parser().parse_args(argv))


def rtt(arguments: argparse.Namespace) -> int:
    return report_latencies(common.open_table(arguments), arguments.out, as_json=arguments.json)


def report_latencies(table: RequestTable, out: str | None, *, as_json: bool) -> int:
    """Print the measurements and write them to the file `out`. Raises Unknown if any are missing."""
    from quorate.cli.planner.files import write_file
    from quorate.cluster.pools.group_states import group_states
    from quorate.cluster.status.latencies import zone_latencies

    report = table.report()
    if report is None:
        raise Unknown(
            f"no leader has reported yet, so the managers are unknown. Run {suggest('cluster status')}"
        )
    # Workers can write node reports too, so trust only the instances in manager slots.
    groups = group_states(table.cluster, table.session)
    slots = {table.names.slot_group(manager.slot) for manager in report.managers}
    instances = [instance for group in groups if group.name in slots for instance in group.ids]
    found = zone_latencies(
        (manager.zone for manager in report.managers if manager.zone), table.round_trips(instances)
    )
    document = json_document(found.to_json())
    if out is not None:
        write_file(out, f"{document}\n")
    print(document if as_json else _shown(found, out))
    return EXIT_SUCCESS


def _shown(found: ZoneLatencies, out: str | None) -> str:
    rows = [
        [zone, *(f"{timing:.3f}" for timing in times)]
        for zone, times in zip(found.zones, found.milliseconds, strict=True)
    ]
    minutes = max(0.0, time.time() - found.at) / 60
    lines = [f"Round-trip times in milliseconds, measured at most {minutes:.0f} min ago:", ""]
    lines += output.table([["zone", *found.zones], *rows])
    if found.assumed:
        lines.append(f"estimated, because no pair of managers measured it: within {', '.join(found.assumed)}")
    if out is not None:
        lines.append(f"next: quorate layout plan --managers 3-7 --from-aws --rtt {shlex.quote(out)}")
    return "\n".join(lines)
