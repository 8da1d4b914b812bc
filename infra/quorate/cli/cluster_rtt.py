"""Runs `scripts/cluster rtt`: the round trips between the managers' zones, as `quorum-layout` reads them."""

from __future__ import annotations

import json
import time

from quorate.cli import output
from quorate.cli.planner.files import write_whole
from quorate.errors import HOLDS, Unknown
from quorate.operations.cluster.group_states import group_states
from quorate.operations.cluster.latencies import ZoneLatencies, zone_latencies
from quorate.operations.cluster.request_table import RequestTable


def report_latencies(table: RequestTable, out: str | None, *, as_json: bool) -> int:
    """Shows what the managers have measured, and writes it to the file `out`; Unknown if some is missing."""
    report = table.report()
    if report is None:
        raise Unknown("no leader has reported yet, so the managers are not known. Look at `status`")
    # A worker may write its own report as well, so only the instances of slots are believed.
    groups = group_states(table.cluster, table.session)
    slots = {table.names.slot_group(manager.slot) for manager in report.managers}
    instances = [instance for group in groups if group.name in slots for instance in group.ids]
    found = zone_latencies((one.zone for one in report.managers if one.zone), table.round_trips(instances))
    document = json.dumps(found.to_json())
    if out is not None:
        write_whole(out, f"{document}\n")
    print(document if as_json else _shown(found, out))
    return HOLDS


def _shown(found: ZoneLatencies, out: str | None) -> str:
    rows = [
        [zone, *(f"{one:.3f}" for one in times)]
        for zone, times in zip(found.zones, found.milliseconds, strict=True)
    ]
    minutes = max(0.0, time.time() - found.at) / 60
    lines = [f"Round trips in milliseconds, measured at most {minutes:.0f} min ago:", ""]
    lines += output.table([["zone", *found.zones], *rows])
    if found.assumed:
        lines.append(f"assumed, as no two managers have measured it: within {', '.join(found.assumed)}")
    if out is not None:
        lines.append(f"next: quorum-layout plan --managers 3-7 --from-aws --rtt {out}")
    return "\n".join(lines)
