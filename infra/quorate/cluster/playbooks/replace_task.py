"""The tasks that replace one node, or every outdated manager."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any

from quorate.client.request_table import RequestTable
from quorate.cluster.managers.roll import find_node, in_progress, prepare
from quorate.cluster.managers.slots import SlotGroup, outdated_managers
from quorate.cluster.playbooks.operation import Operation
from quorate.cluster.playbooks.pool_task import change_pool
from quorate.cluster.playbooks.request_task import answer_result, run_request
from quorate.cluster.playbooks.task_result import task_result
from quorate.cluster.pools.group_states import group_states
from quorate.contract.forecasts import DrainForecast
from quorate.contract.requests import DONE, ROLL, StewardAnswer
from quorate.errors import EXIT_SUCCESS, UsageError


def replace_node(table: RequestTable, operation: Operation, report: Callable[[str], None]) -> dict[str, Any]:
    """Replace a manager through the steward, or a worker with a roll of that one node."""
    request = operation.request
    if len(request.nodes) != 1:
        raise UsageError(f"invalid nodes {list(request.nodes)!r:.80}: `replace` takes exactly one node")
    if in_progress(table, request):
        return _replace_managers(table, operation, {}, report)
    instance, group = find_node(table, request)
    if isinstance(group, SlotGroup):
        return _replace_managers(table, operation, {instance: group}, report)
    roll = replace(request, kind=ROLL, nodes=())
    pace = replace(operation.pace, instances=(instance,))
    return change_pool(table, replace(operation, request=roll, pool=group.pool, pace=pace), report)


def roll_managers(table: RequestTable, operation: Operation, report: Callable[[str], None]) -> dict[str, Any]:
    """Replace every outdated manager."""
    targets = outdated_managers(table, group_states(table.cluster, table.session))
    return _replace_managers(table, operation, targets, report)


def _replace_managers(
    table: RequestTable, operation: Operation, targets: Mapping[str, SlotGroup], report: Callable[[str], None]
) -> dict[str, Any]:
    active = in_progress(table, operation.request)
    request = active or prepare(table, operation.request, targets)
    if operation.check and (active or not targets):
        text = f"the {request.subject} is in progress" if active else "every manager is up to date"
        return task_result(
            EXIT_SUCCESS, text, changed=bool(active), forecast=json.loads(DrainForecast("").to_json())
        )
    if not request.nodes:
        result = answer_result(request, StewardAnswer(request.id, DONE))
        return result | {"msg": "every manager is up to date"}
    return run_request(table, request, report, check=operation.check)
