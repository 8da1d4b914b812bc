"""Run a playbook task: submit a request to the steward and wait for its result."""

from __future__ import annotations

import json
import secrets
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from quorate.contract.forecasts import DrainForecast
from quorate.contract.requests import Request
from quorate.errors import DOES_NOT_HOLD, HOLDS, QuorateError
from quorate.operations.cluster.find_cluster import find_cluster, find_region
from quorate.operations.cluster.follow import RequestFailed, follow, forecast, now, submit, succeeded
from quorate.operations.cluster.pools.group import PoolGroup
from quorate.operations.cluster.pools.hold import holding, require_hold
from quorate.operations.cluster.pools.roll import Pace, outdated, plan_roll, require_named, roll_pool
from quorate.operations.cluster.pools.scale import foresee_scale_in, require_size, scale_pool
from quorate.operations.cluster.pools.time_window import read_time_window
from quorate.operations.cluster.request_table import RequestTable


@dataclass(frozen=True)
class Operation:
    """A request to the steward, with the options that only the operator's side uses.

    `run_operation` fills in the request's ID, caller and time. `pool` applies to `scale` and `roll`, `size`
    and `hold_seconds` to `scale`, and `pace` to `roll`.
    """

    request: Request
    check: bool = False
    pool: str = ""
    size: int = 0
    hold_seconds: float | None = None
    pace: Pace = field(default_factory=Pace)


def run_task(
    kind: str,
    *,
    nodes: Sequence[str] = (),
    services: Sequence[str] = (),
    cluster: str | None = None,
    region: str | None = None,
    seconds: float = Request.seconds,
    interrupt: bool = False,
    force: bool = False,
    pool: str = "",
    size: int = 0,
    accept_exposure: bool = False,
    hold_seconds: float | None = None,
    surge: int = Pace.surge,
    bake_seconds: float = Pace.bake_seconds,
    most: int = Pace.most,
    resume: bool = Pace.resume,
    window: str = "",
    only: Sequence[str] = (),
    check: bool = False,
    say: Callable[[str], None],
    delete_volumes: Sequence[str] | None = None,
) -> dict[str, Any]:
    """Convert the flat options of a playbook task to an `Operation`, run it, and report errors as results.

    `delete_volumes` is the consent to delete local data: None for none, an empty list for all, or names.
    """
    request = Request(
        id="",
        kind=kind,
        nodes=tuple(nodes),
        services=tuple(services),
        seconds=seconds,
        interrupt=interrupt,
        force=force,
        accept_exposure=accept_exposure,
        delete_volumes=None if delete_volumes is None else tuple(delete_volumes),
    )
    try:
        hours = read_time_window(window) if window else None
        pace = Pace(surge, bake_seconds, most, resume, hours, tuple(only))
        table = RequestTable(find_cluster(cluster), find_region(region))
        return run_operation(table, Operation(request, check, pool, size, hold_seconds, pace), say)
    except QuorateError as error:
        return _result(
            error.exit_code, str(error), code=error.code if isinstance(error, RequestFailed) else ""
        )


def run_operation(table: RequestTable, operation: Operation, say: Callable[[str], None]) -> dict[str, Any]:
    """Run an operation, pass each progress line to `say`, and return the result in Ansible's format.

    The result has `changed`, `failed`, `exit_code`, `msg` and a reason `code`, and the steward's `answer` or
    `forecast` if there is one. A check writes only its own table item.
    """
    request = replace(operation.request, id=secrets.token_hex(8), by=table.caller(), at=now())
    if request.kind not in {"scale", "roll"}:
        return _foresee(table, request) if operation.check else _carry_out(table, request, say)
    pool, pace = PoolGroup(table.cluster, table.session, operation.pool), operation.pace
    if not pace.resume:  # A resumed roll has already replaced some of the named nodes.
        require_named(pool, pace.only)
    if request.kind == "scale":
        require_hold(pool, operation.size, operation.hold_seconds)
    if operation.check and request.kind == "scale":
        return _foresee_scaling(table, request, pool, operation.size)
    if operation.check:
        return _foresee_roll(table, request, pool, pace)

    def show(about: str, text: str) -> None:
        say(f"{now()}  {about}  {text}")

    with holding(table, pool, request, operation.hold_seconds, show) as progress:
        if request.kind == "scale":
            done = scale_pool(table, pool, operation.size, request, progress)
        else:
            done = roll_pool(table, pool, pace, request, progress)
    changed = done.size_before != done.size or bool(done.came or done.went or operation.hold_seconds)
    return _result(HOLDS, f"pool {pool.pool} has {done.size} nodes", changed=changed, answer=asdict(done))


def _foresee(table: RequestTable, request: Request) -> dict[str, Any]:
    found = forecast(table, request)
    document = json.loads(found.to_json())
    if found.refused:
        refusal = f"the {request.command} would be refused: {found.refused}"
        return _result(DOES_NOT_HOLD, refusal, code=found.code, forecast=document)
    words = f"{request.command} would change {', '.join(found.changes) or 'nothing'}"
    return _result(HOLDS, words, changed=bool(found.changes), forecast=document)


def _carry_out(table: RequestTable, request: Request, say: Callable[[str], None]) -> dict[str, Any]:
    request, before = submit(table, request)
    if before:
        by = f"already requested by {request.by} at {request.at}"
        say(f"{now()}  {request.command}  {by}: following that request")
    answer = follow(table, request, lambda event: say(f"{event.at}  {event.about}  {event.text}"))
    named = request.nodes or request.services
    document = {**json.loads(answer.to_json()), "kind": request.kind, "named": named}
    code, outcome = HOLDS, answer.state
    if not succeeded(answer):
        code, outcome = DOES_NOT_HOLD, f"{answer.state}: {answer.reason}"
    return _result(
        code, f"{request.subject}: {outcome}", changed=answer.changed, code=answer.code, answer=document
    )


def _foresee_scaling(table: RequestTable, request: Request, pool: PoolGroup, size: int) -> dict[str, Any]:
    found = require_size(pool, size)
    change = f"pool {pool.pool} would scale from {found.desired} to {size} nodes"
    if size >= len(found.staying):
        same = found.desired == size == len(found.staying)
        words = f"pool {pool.pool} has {size} nodes: nothing would change" if same else change
        return _result(HOLDS, words, changed=not same, forecast=json.loads(DrainForecast("").to_json()))
    would = foresee_scale_in(table, pool, found, size, request)
    document = json.loads(would.to_json())
    if would.refused:
        return _result(
            DOES_NOT_HOLD,
            f"the scaling would be refused: {would.refused}",
            code=would.code,
            forecast=document,
        )
    words = f"{change}: {', '.join(would.chosen)} would be terminated"
    return _result(HOLDS, words, changed=True, forecast=document)


def _foresee_roll(table: RequestTable, request: Request, pool: PoolGroup, pace: Pace) -> dict[str, Any]:
    plan = plan_roll(table, pool, pace, request)
    document = json.loads(plan.to_json())
    if plan.refused:
        return _result(
            DOES_NOT_HOLD, f"the roll would be refused: {plan.refused}", code=plan.code, forecast=document
        )
    behind = [one for one in outdated(pool, pace.only) if one.id in plan.chosen]
    if not behind:
        which = "every selected node" if pace.only else "every node"
        words = f"{which} of pool {pool.pool} is up to date: nothing would change"
    else:
        wanted = pool.next_launch()
        now_as = [f"{one.id} ({one.launch.image}, template {one.launch.template})" for one in behind]
        words = (
            f"{len(behind)} nodes of pool {pool.pool} would be replaced: {', '.join(now_as)}. New nodes use "
            f"{wanted.image} and template {wanted.template}"
        )
    return _result(HOLDS, words, changed=bool(behind), forecast=document)


def _result(exit_code: int, message: str, **more: Any) -> dict[str, Any]:
    failed = exit_code != HOLDS
    return {"changed": False, "failed": failed, "exit_code": exit_code, "msg": message, "code": "", **more}
