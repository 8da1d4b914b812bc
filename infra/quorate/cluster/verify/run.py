"""The steps of `quorate cluster verify`."""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import Future
from contextlib import ExitStack
from dataclasses import dataclass, replace
from functools import partial
from typing import cast

from boto3 import Session

from quorate.client.background import SharedSession, in_background
from quorate.client.request_table import RequestTable, is_simulated
from quorate.cluster.status.databases import read_databases
from quorate.cluster.verify.aws_checks import check_backup, check_metrics
from quorate.cluster.verify.ingress_check import check_ingress
from quorate.cluster.verify.leftovers import find_leftovers
from quorate.cluster.verify.node_checks import NodeChecks, VerifyOptions
from quorate.cluster.verify.probe_nodes import NodeLogin, NodeLogins, choose_nodes
from quorate.cluster.verify.probes import SLOW_FACTOR
from quorate.cluster.verify.results import CHECKS, CLEANUP, CheckResult, run_check, skipped
from quorate.contract.file_system import FILE_SYSTEM_ITEM
from quorate.contract.plan import Plan
from quorate.errors import Unknown

_SETTINGS: dict[str, tuple[str, Callable[[Plan], object]]] = {
    "service-role": ("serviceRoles", lambda plan: plan.service_roles),
    "efs": ("efs", lambda plan: plan.file_system),
    "volume": ("durableVolumes", lambda plan: plan.durable_volumes),
    "ingress": ("ingress", lambda plan: plan.listeners),
    "metrics": ("monitoring", lambda plan: plan.monitoring),
    "backup": ("backup", lambda plan: plan.backup),
}
"""The configuration key that each optional check needs, and how the plan shows it."""


@dataclass(frozen=True)
class Verification:
    """The results of a run in the order of CHECKS, and the nodes that it has probed."""

    plan: Plan
    results: list[CheckResult]
    logins: list[NodeLogin]


def verify(
    table: RequestTable,
    options: VerifyOptions,
    check_cluster: Callable[[], CheckResult],
    progress: Callable[[str], None],
) -> Verification:
    """Run the selected checks. Raises Unknown only if the cluster's plan cannot be read."""
    plan = _prepare(table)
    disabled = {name: result for name, result in _disabled(table, plan).items() if name in options.checks}
    checks = options.checks - disabled.keys()
    timeout = options.timeout
    independent: dict[str, Callable[[], CheckResult]] = {
        "cluster": check_cluster,
        "ingress": partial(check_ingress, table, options.via, timeout, simulated=is_simulated(table)),
        "metrics": partial(check_metrics, table, timeout),
    }
    pending: list[Future[CheckResult]] = [
        in_background(partial(run_check, name, check))
        for name, check in independent.items()
        if name in checks
    ]
    on_nodes = NodeChecks(table, plan, options, progress)
    results = list(disabled.values())
    if "probes" in checks:
        results += on_nodes.run(checks)
    if "backup" in checks and plan.backup:
        # After the cleanup, so that restoring this backup brings no probe back.
        progress("taking a backup")
        results.append(
            run_check("backup", partial(check_backup, table, plan.backup.bucket, SLOW_FACTOR * timeout))
        )
    results += [future.result() for future in pending]
    order = (*CHECKS, CLEANUP)
    results.sort(key=lambda result: order.index(result.name))
    return Verification(plan, results, on_nodes.probed)


def clean_up(table: RequestTable, options: VerifyOptions, progress: Callable[[str], None]) -> CheckResult:
    """Remove what earlier runs have left."""
    return NodeChecks(table, _prepare(table), options, progress).clean_up()


def preview(table: RequestTable, options: VerifyOptions) -> tuple[list[str], list[str], list[str]]:
    """Return the checks that a run would make, the nodes that it would probe, and what it would remove."""
    plan = _prepare(table)
    checks = options.checks - _disabled(table, plan).keys()
    ordered = [name for name in CHECKS if name in checks]
    if "probes" not in checks:
        return ordered, [], []
    with ExitStack() as stack:
        logins = NodeLogins(table, stack, options.timeout)
        return (
            ordered,
            [node.name for node in choose_nodes(logins.nodes)],
            find_leftovers(logins.leader).names,
        )


def enabled_features(plan: Plan) -> dict[str, bool]:
    """Return whether the stack sets each key that a check needs."""
    return {key: bool(read(plan)) for key, read in _SETTINGS.values()}


def _prepare(table: RequestTable) -> Plan:
    table.session = cast(Session, SharedSession(table.session))
    if (plan := table.plan()) is None:
        raise Unknown(f"cluster {table.cluster} has no plan. Run `pulumi up`")
    return replace(plan, file_system=table.read_item(FILE_SYSTEM_ITEM, str) or "")


def _disabled(table: RequestTable, plan: Plan) -> dict[str, CheckResult]:
    disabled = {
        name: skipped(name, "disabled", f"`{key}` is not enabled")
        for name, (key, read) in _SETTINGS.items()
        if not read(plan)
    }
    if not read_databases(table).instances:
        disabled["database"] = skipped("database", "disabled", "`databases` is not enabled")
    return disabled
