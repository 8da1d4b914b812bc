"""Run a playbook task: check its options, and choose the operation that does its work."""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Any

from quorate.client.find_cluster import find_cluster, find_region
from quorate.client.follow_request import (
    RequestFailed,
)
from quorate.client.node_names import NodeNames
from quorate.client.request_table import RequestTable
from quorate.cluster.playbooks.operation import Operation
from quorate.cluster.playbooks.pool_task import change_pool
from quorate.cluster.playbooks.replace_task import replace_node, roll_managers
from quorate.cluster.playbooks.request_task import run_request
from quorate.cluster.playbooks.task_result import task_result
from quorate.cluster.playbooks.upgrade_task import run_upgrade
from quorate.cluster.pools.roll import Pace
from quorate.cluster.pools.time_window import read_time_window
from quorate.contract.hostnames import NODE_ID
from quorate.contract.peers import require_supported_agents
from quorate.contract.requests import REPLACE, ROLL, ROLL_MANAGERS, ReasonCode, Request
from quorate.errors import QuorateError, Refused, UsageError
from quorate.suggestions import suggest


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
        raise UsageError(f"{kind} requires `pool`. {suggest('cluster status')} lists the pools")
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
    operation = operation.issued(table)
    runners = {
        "scale": change_pool,
        ROLL: change_pool,
        ROLL_MANAGERS: roll_managers,
        REPLACE: replace_node,
        "upgrade": run_upgrade,
    }
    if runner := runners.get(operation.request.kind):
        return runner(table, operation, say)
    return run_request(table, operation.request, say, check=operation.check)
