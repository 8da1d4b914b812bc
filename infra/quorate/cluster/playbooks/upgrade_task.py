"""The `upgrade` task, which rolls the managers and then every pool."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Any

from quorate.client.follow_request import (
    find_open,
)
from quorate.client.request_table import RequestTable
from quorate.cluster.managers.slots import outdated_managers
from quorate.cluster.playbooks.operation import Operation
from quorate.cluster.playbooks.pool_task import change_pool
from quorate.cluster.playbooks.replace_task import roll_managers
from quorate.cluster.playbooks.task_result import task_result
from quorate.cluster.pools.group_states import group_states
from quorate.cluster.pools.outdated import outdated_by_pool
from quorate.contract.requests import ROLL, ROLL_MANAGERS, ReasonCode
from quorate.errors import EXIT_FAILURE, EXIT_SUCCESS, Unknown
from quorate.plurals import counted
from quorate.suggestions import suggest
from quorate.swarm.rules.refusals import list_obstacles


def run_upgrade(table: RequestTable, operation: Operation, report: Callable[[str], None]) -> dict[str, Any]:
    """Check every roll, and then roll the managers and each pool. An interrupted pool goes first."""
    request = operation.request
    record = table.roll()
    pools = []
    for group in group_states(table.cluster, table.session):
        _, pool = table.names.slot_or_pool(group.name)
        if pool:
            pools.append(pool)
    interrupted = record.nodes if record else ()
    # False sorts first, so the interrupted pool comes before the others.
    pools.sort(key=lambda pool: pool not in interrupted)
    steps = [replace(operation, request=replace(request, kind=ROLL_MANAGERS))]
    steps += [replace(operation, request=replace(request, kind=ROLL), pool=pool) for pool in pools]
    # Pools cannot be forecast during another operation.
    managers_only = record is not None or find_open(table) is not None
    checked_steps = steps[:1] if managers_only else steps
    checks = [_roll(table, replace(step, check=True), report) for step in checked_steps]
    if operation.check or any(result["failed"] for result in checks):
        notes = ["Each pool will be checked before its roll"] if managers_only else []
        merged = _merge_checks(checks, notes)
        if refused := [result["forecast"]["refused"] for result in checks if result["failed"]]:
            heading = "the upgrade would be refused" if operation.check else "the upgrade was refused"
            merged["msg"] = list_obstacles(heading, *refused)
        return merged
    results = []
    for step in steps:
        results.append(_roll(table, step, report))
        if results[-1]["failed"]:
            break
    responses = [result["answer"] for result in results]
    is_partial = operation.pace.most or operation.pace.only
    if not results[-1]["failed"] and not is_partial:
        results.append(_verify_upgrade(table))
    return results[-1] | {
        "changed": any(result["changed"] for result in results),
        "msg": "\n".join(result["msg"] for result in results),
        "answer": {"code": results[-1]["code"], "managers": responses[0], "pools": responses[1:]},
    }


def _roll(table: RequestTable, step: Operation, report: Callable[[str], None]) -> dict[str, Any]:
    """Run the roll of the managers or of one pool as a request of its own."""
    runner = roll_managers if step.request.kind == ROLL_MANAGERS else change_pool
    return runner(table, step.issued(table), report)


def _verify_upgrade(table: RequestTable) -> dict[str, Any]:
    """Fail unless every node is current. Another image may have been published during the upgrade."""
    try:
        groups = group_states(table.cluster, table.session)
        count = len(outdated_managers(table, groups))
        by_pool = outdated_by_pool(table.cluster, table.session, groups)
    except Unknown as error:
        text = f"cannot verify that every node is current: {error}. Run {suggest('cluster upgrade')} again"
        return task_result(error.exit_code, text)
    count += sum(len(instances) for instances in by_pool.values())
    if count:
        text = f"{counted(count, 'node')} still outdated: run {suggest('cluster upgrade')} again"
        return task_result(EXIT_FAILURE, text, code=ReasonCode.NODES_OUTDATED.value)
    return task_result(EXIT_SUCCESS, "All nodes run the current image and launch template")


def _merge_checks(checks: Sequence[dict[str, Any]], notes: list[str]) -> dict[str, Any]:
    """Combine the results of checks into one, which is refused if any of them is."""
    refused = [result for result in checks if result["failed"]]
    reported = refused or checks
    first = reported[0]
    forecasts = [result["forecast"] for result in checks]
    merged = dict(first["forecast"])
    for key in ("services", "changes", "notes", "replicated", "active"):
        merged[key] = [item for forecast in forecasts for item in forecast[key]]
    for key in ("chosen", "volumes"):
        merged[key] = dict(item for forecast in forecasts for item in forecast[key].items())
    merged["notes"] += notes
    changed = not refused and any(result["changed"] for result in checks)
    return first | {
        "changed": changed,
        "msg": "\n".join(result["msg"] for result in reported),
        "forecast": merged,
    }
