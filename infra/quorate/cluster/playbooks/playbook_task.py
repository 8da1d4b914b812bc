"""Run a playbook task: submit a request to the steward and wait for its result."""

from __future__ import annotations

import json
import math
import secrets
from collections.abc import Callable, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from quorate.client.find_cluster import find_cluster, find_region
from quorate.client.follow_request import (
    RequestFailed,
    describe_outcome,
    find_open,
    follow,
    forecast,
    now,
    submit,
    succeeded,
)
from quorate.client.node_names import NodeNames
from quorate.client.request_table import RequestTable
from quorate.cluster.managers.roll import explained, find_node, in_progress, prepare
from quorate.cluster.managers.slots import SlotGroup, outdated_managers
from quorate.cluster.playbooks.task_result import task_result
from quorate.cluster.pools.group import PoolGroup
from quorate.cluster.pools.group_states import group_states
from quorate.cluster.pools.hold import holding, require_hold
from quorate.cluster.pools.ingress_addresses import require_addresses
from quorate.cluster.pools.roll import Pace, outdated, outdated_by_pool, plan_roll, require_named, roll_pool
from quorate.cluster.pools.scale import forecast_scale_in, require_size, scale_pool
from quorate.cluster.pools.time_window import read_time_window
from quorate.contract.forecasts import DrainForecast
from quorate.contract.hostnames import NODE_ID
from quorate.contract.peers import require_supported_agents
from quorate.contract.requests import DONE, REPLACE, ROLL, ROLL_MANAGERS, ReasonCode, Request, StewardAnswer
from quorate.errors import EXIT_FAILURE, EXIT_SUCCESS, QuorateError, Refused, Unknown, UsageError
from quorate.plurals import counted
from quorate.swarm.rules.refusals import list_obstacles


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
    size: int | None = None,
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
        _require_options(request, pool, size)
        _require_amounts(
            seconds=seconds, hold_seconds=hold_seconds, surge=surge, bake_seconds=bake_seconds, most=most
        )
        hours = read_time_window(window) if window else None
        pace = Pace(surge, bake_seconds, most, resume, hours, tuple(only))
        table = RequestTable(find_cluster(cluster), find_region(region))
        names = NodeNames(table)
        with names.in_errors():
            _require_supported(table, request)
            operation = Operation(request, check, pool, size or 0, hold_seconds, _by_instance(pace, names))
            result = run_operation(table, operation, lambda line: say(names(line)))
            return _named(result, names)
    except QuorateError as error:
        code = error.code if isinstance(error, RequestFailed) else ""
        return task_result(error.exit_code, str(error), code=code)


def _require_options(request: Request, pool: str, size: int | None) -> None:
    kind = request.kind
    if kind in {"drain", "undrain"} and not request.nodes:
        raise UsageError(
            f"{kind} requires a node. Set `nodes`, or run {kind}.yml with `-i inventory` and a `pattern` "
            "that matches one"
        )
    if kind in {"scale", ROLL} and not pool:
        raise UsageError(f"{kind} requires `pool`. `quorate cluster status` lists the pools")
    # Ansible accepts `false` as an integer.
    if kind == "scale" and (size is None or isinstance(size, bool)):
        raise UsageError(f"scale requires `size`. Set it to the number of nodes for pool {pool!r:.80}")


def _require_amounts(**options: float | None) -> None:
    """Ansible checks only their types, and accepts `true` as an integer."""
    for name, value in options.items():
        if value is not None and (isinstance(value, bool) or not 0 <= value < math.inf):
            raise UsageError(f"invalid `{name}` {value!r:.80}: expected a number that is 0 or greater")


def _require_supported(table: RequestTable, request: Request) -> None:
    """Refuse to change a cluster with old agents, except to let stopped services start again."""
    if request.kind in {"undrain", "unpin"}:
        return
    try:
        require_supported_agents(table.report())
    except Refused as refusal:
        raise RequestFailed(str(refusal), ReasonCode.OLD_AGENT) from refusal


def _by_instance(pace: Pace, names: NodeNames) -> Pace:
    """Convert the node IDs and addresses in `only`, which a pool's group does not know."""
    only = []
    for name in pace.only:
        is_address = name.replace(".", "").isdigit()
        needs_lookup = NODE_ID.fullmatch(name) or is_address
        only.append(names.instance_of(name) if needs_lookup else name)
    return replace(pace, only=tuple(only))


def _named(result: dict[str, Any], names: NodeNames) -> dict[str, Any]:
    """Name nodes by hostname in the texts of a result. Its other fields keep their IDs for scripts."""
    if document := result.get("forecast"):
        document["notes"] = [names(note) for note in document["notes"]]
        for service in document["services"]:
            service["reason"] = names(service["reason"])
    return result | {"msg": names(result["msg"])}


def run_operation(table: RequestTable, operation: Operation, say: Callable[[str], None]) -> dict[str, Any]:
    """Run an operation, pass each progress line to `say`, and return the result in Ansible's format.

    The result has `changed`, `failed`, `exit_code`, `msg` and a reason `code`, and the steward's `answer` or
    `forecast` if there is one. A check writes only its own table item.
    """
    request = replace(operation.request, id=secrets.token_hex(8), by=table.caller(), at=now())
    runners = {
        "scale": _change_pool,
        ROLL: _change_pool,
        ROLL_MANAGERS: _roll_managers,
        REPLACE: _replace_node,
        "upgrade": _upgrade,
    }
    if request.kind in runners:
        return runners[request.kind](table, replace(operation, request=request), say)
    return _submit(table, request, say, check=operation.check)


def _upgrade(table: RequestTable, operation: Operation, report: Callable[[str], None]) -> dict[str, Any]:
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
    checks = [run_operation(table, replace(step, check=True), report) for step in checked_steps]
    if operation.check or any(result["failed"] for result in checks):
        notes = ["Each pool will be checked before its roll"] if managers_only else []
        merged = _merge_checks(checks, notes)
        if refused := [result["forecast"]["refused"] for result in checks if result["failed"]]:
            heading = "the upgrade would be refused" if operation.check else "the upgrade was refused"
            merged["msg"] = list_obstacles(heading, *refused)
        return merged
    results = []
    for step in steps:
        results.append(run_operation(table, step, report))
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


def _verify_upgrade(table: RequestTable) -> dict[str, Any]:
    """Fail unless every node is current. Another image may have been published during the upgrade."""
    try:
        groups = group_states(table.cluster, table.session)
        count = len(outdated_managers(table, groups))
        by_pool = outdated_by_pool(table.cluster, table.session, groups)
    except Unknown as error:
        text = f"cannot verify that every node is current: {error}. Run `quorate cluster upgrade` again"
        return task_result(error.exit_code, text)
    count += sum(len(instances) for instances in by_pool.values())
    if count:
        text = f"{counted(count, 'node')} still outdated: run `quorate cluster upgrade` again"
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


def _replace_node(table: RequestTable, operation: Operation, report: Callable[[str], None]) -> dict[str, Any]:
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
    return _change_pool(table, replace(operation, request=roll, pool=group.pool, pace=pace), report)


def _roll_managers(
    table: RequestTable, operation: Operation, report: Callable[[str], None]
) -> dict[str, Any]:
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
        result = _answer_result(request, StewardAnswer(request.id, DONE))
        return result | {"msg": "every manager is up to date"}
    return _submit(table, request, report, check=operation.check)


def _change_pool(table: RequestTable, operation: Operation, report: Callable[[str], None]) -> dict[str, Any]:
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


def _forecast_result(request: Request, plan: DrainForecast) -> dict[str, Any]:
    document = json.loads(plan.to_json())
    if plan.refused:
        return _refusal(request.command, plan)
    text = f"{request.command} would change {', '.join(plan.changes) or 'nothing'}"
    if request.kind in {REPLACE, ROLL_MANAGERS}:
        text = f"managers would be replaced in this order: {', '.join(plan.changes)}"
    return task_result(EXIT_SUCCESS, text, changed=bool(plan.changes), forecast=document)


def _submit(
    table: RequestTable, request: Request, say: Callable[[str], None], *, check: bool
) -> dict[str, Any]:
    if check:
        return _forecast_result(request, forecast(table, request))
    request, was_active = submit(table, request)
    if was_active:
        by = f"already requested by {request.by} at {request.at}"
        say(f"{now()}  {request.command}  {by}: following that request")
    response = follow(table, request, lambda event: say(f"{event.at}  {event.about}  {event.text}"))
    if request.kind in {REPLACE, ROLL_MANAGERS}:
        response = explained(table, response)
    return _answer_result(request, response)


def _answer_result(request: Request, response: StewardAnswer) -> dict[str, Any]:
    named = request.nodes or request.services
    document = {**json.loads(response.to_json()), "kind": request.kind, "named": named}
    code = EXIT_SUCCESS if succeeded(response) else EXIT_FAILURE
    text = describe_outcome(request, response)
    return task_result(code, text, changed=response.changed, code=response.code, answer=document)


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
        return _refusal("scaling", plan)
    text = f"{change}: {', '.join(plan.chosen)} would be terminated"
    return task_result(EXIT_SUCCESS, text, changed=True, forecast=document)


def _forecast_roll(table: RequestTable, request: Request, pool: PoolGroup, pace: Pace) -> dict[str, Any]:
    plan = plan_roll(table, pool, pace, request)
    document = json.loads(plan.to_json())
    if plan.refused:
        return _refusal("roll", plan)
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


def _refusal(operation: str, plan: DrainForecast) -> dict[str, Any]:
    message = list_obstacles(f"the {operation} would be refused", plan.refused)
    return task_result(EXIT_FAILURE, message, code=plan.code, forecast=json.loads(plan.to_json()))
