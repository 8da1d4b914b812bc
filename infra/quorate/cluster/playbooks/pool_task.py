"""The `scale` and `roll` tasks, which change a worker pool."""

from __future__ import annotations

import json
from collections.abc import Callable
from dataclasses import asdict
from typing import Any

from quorate.client.follow_request import (
    now,
)
from quorate.client.request_table import RequestTable
from quorate.cluster.playbooks.operation import Operation
from quorate.cluster.playbooks.request_task import refusal_result
from quorate.cluster.playbooks.task_result import task_result
from quorate.cluster.pools.group import PoolGroup
from quorate.cluster.pools.hold import holding, require_hold
from quorate.cluster.pools.ingress_addresses import require_addresses
from quorate.cluster.pools.outdated import outdated, require_named
from quorate.cluster.pools.roll import Pace, plan_roll, roll_pool
from quorate.cluster.pools.scale import forecast_scale_in, require_size, scale_pool
from quorate.contract.forecasts import DrainForecast
from quorate.contract.requests import Request
from quorate.errors import EXIT_SUCCESS
from quorate.plurals import counted


def change_pool(table: RequestTable, operation: Operation, report: Callable[[str], None]) -> dict[str, Any]:
    """Scale or roll a pool, or forecast that for a check."""
    request = operation.request
    pool = PoolGroup(table.cluster, table.session, operation.pool)
    pace = operation.pace
    if not pace.resume:  # A resumed roll has already replaced some of the named nodes.
        require_named(pool, pace.only)
    if request.kind == "scale":
        require_hold(pool, operation.size, operation.hold_seconds)
    if operation.check and request.kind == "scale":
        return _forecast_scaling(table, request, pool, operation.size)
    if operation.check:
        return _forecast_roll(table, request, pool, pace)

    def show(about: str, text: str) -> None:
        report(f"{now()}  {about}  {text}")

    with holding(table, pool, request, operation.hold_seconds, show) as progress:
        if request.kind == "scale":
            scaling = scale_pool(table, pool, operation.size, request, progress)
        else:
            scaling = roll_pool(table, pool, pace, request, progress)
    resized = scaling.size_before != scaling.size
    changed = bool(resized or scaling.came or scaling.went or operation.hold_seconds)
    text = f"pool {pool.pool} has {counted(scaling.size, 'node')}"
    return task_result(EXIT_SUCCESS, text, changed=changed, answer=asdict(scaling))


def _forecast_scaling(table: RequestTable, request: Request, pool: PoolGroup, size: int) -> dict[str, Any]:
    current = require_size(pool, size)
    change = f"pool {pool.pool} would scale from {current.desired} to {counted(size, 'node')}"
    if size > len(current.staying):
        require_addresses(table.report(), pool.pool, size - len(current.staying))
    if size >= len(current.staying):
        same = current.desired == size == len(current.staying)
        text = f"pool {pool.pool} has {counted(size, 'node')}: nothing would change" if same else change
        return task_result(
            EXIT_SUCCESS, text, changed=not same, forecast=json.loads(DrainForecast("").to_json())
        )
    plan = forecast_scale_in(table, pool, current, size, request)
    document = json.loads(plan.to_json())
    if plan.refused:
        return refusal_result("scaling", plan)
    text = f"{change}: {', '.join(plan.chosen)} would be terminated"
    return task_result(EXIT_SUCCESS, text, changed=True, forecast=document)


def _forecast_roll(table: RequestTable, request: Request, pool: PoolGroup, pace: Pace) -> dict[str, Any]:
    plan = plan_roll(table, pool, pace, request)
    document = json.loads(plan.to_json())
    if plan.refused:
        return refusal_result("roll", plan)
    candidates = pool.instances() if pace.instances else outdated(pool, pace.only)
    chosen = [instance for instance in candidates if instance.id in plan.chosen]
    if not chosen:
        subject = "every selected node" if pace.only else "every node"
        text = f"{subject} of pool {pool.pool} is up to date: nothing would change"
    else:
        wanted = pool.next_launch()
        descriptions = [
            f"{instance.host} ({instance.id}, {instance.launch.image}, template {instance.launch.template})"
            for instance in chosen
        ]
        listed = ", ".join(descriptions)
        text = (
            f"{counted(len(chosen), 'node')} of pool {pool.pool} would be replaced: {listed}. "
            f"New nodes use {wanted.image} and template {wanted.template}"
        )
    return task_result(EXIT_SUCCESS, text, changed=bool(chosen), forecast=document)
