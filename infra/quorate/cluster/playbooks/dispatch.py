"""Decide whether a command needs its playbook. Starting Ansible takes most of a short command's time.

Every change runs in its playbook. A check changes nothing, and neither does a request for an unknown pool or
node. These run the playbook's task in this process, so their rules and their messages are the task's.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Any

from quorate.client.find_cluster import find_region
from quorate.client.request_table import RequestTable
from quorate.cluster.playbooks.playbook_task import run_task
from quorate.cluster.playbooks.run_playbook import FAILED, PlaybookRun, run_playbook, task_options
from quorate.cluster.pools.group import PoolGroup
from quorate.errors import QuorateError, Unknown


def dispatch(
    name: str, variables: Mapping[str, Any], *, check: bool, verbose: bool, say: Callable[[str], None]
) -> tuple[Mapping[str, Any] | None, QuorateError | None]:
    """Like `run_playbook`, and raises UsageError for an unknown pool. `verbose` always runs Ansible."""
    if verbose or not (check or _has_unknown_name(variables)):
        return run_playbook(name, variables, check=check, verbose=verbose, say=say)
    # `level` selects a second task of scale.yml, which a check skips.
    options = {option: value for option, value in variables.items() if option != "level"}
    result = run_task(**task_options({"kind": name, **options}), check=check, say=say)
    return result, PlaybookRun(result=result).error(f"{name}.yml", FAILED if result["failed"] else 0)


def _has_unknown_name(variables: Mapping[str, Any]) -> bool:
    """Return whether the leader does not list a named node. The steward decides, as the list can lag."""
    pool, nodes = variables.get("pool"), variables.get("nodes")
    if not pool and not nodes:
        return False
    with suppress(Unknown):  # The playbook reports a failed call.
        table = RequestTable(variables["cluster"], find_region(variables["region"]))
        if pool:
            PoolGroup(table.cluster, table.session, pool).size()
        if nodes and (listed := table.node_list()) and not listed.omitted:
            return not {name for node in listed.nodes for name in node.names}.issuperset(nodes)
    return False
