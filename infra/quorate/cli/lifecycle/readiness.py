"""Wait until the nodes of a new or updated cluster are ready."""

from __future__ import annotations

import time

from quorate.cli.cluster.render.cluster_state import ClusterState
from quorate.cli.output import print_event
from quorate.client.request_table import RequestTable
from quorate.client.waiting import polls
from quorate.cluster.pools.group_states import IN_SERVICE, group_states
from quorate.errors import Failed, Unknown
from quorate.suggestions import suggest


def wait_for_nodes(table: RequestTable, timeout: float) -> None:
    """Return once the managers are healthy and every group has its instances."""
    last = ""
    for _ in polls(3, timeout):
        try:
            obstacle = _obstacle(table)
        except Unknown as error:
            obstacle = str(error)
        if not obstacle:
            return
        if obstacle != last:
            print_event(table.cluster, f"waiting for the nodes: {(last := obstacle)}")
    raise Failed(
        f"the nodes are not ready after {timeout:.0f} s: {last}. The cluster exists and is billed. Run "
        f"{suggest('cluster status')} for the cause, and {suggest('up')} to continue"
    )


def _obstacle(table: RequestTable) -> str:
    groups = group_states(table.cluster, table.session)
    if short := [group for group in groups if group.instances.get(IN_SERVICE, 0) < group.desired]:
        count = sum(group.desired - group.instances.get(IN_SERVICE, 0) for group in short)
        return "; ".join([f"{count} not in service", *sorted({group.failure for group in short} - {""})])
    state = ClusterState(table.cluster, time.time(), table.report(), groups)
    if state.unknown:
        return "no recent report from a leader"
    if state.trouble and not state.stopped and state.tolerance and state.tolerance.unlabelled:
        return f"the leader has yet to report the zone of {', '.join(state.tolerance.unlabelled)}"
    return state.trouble
