"""Prepare a manager roll or replacement for the steward, and explain its result."""

from __future__ import annotations

import secrets
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace

from quorate.client.follow_request import RequestFailed, find_open, forecast
from quorate.client.request_table import RequestTable, current_report
from quorate.cluster.managers.slots import SlotGroup, image_engine, manager_problems
from quorate.cluster.pools.group import PoolGroup
from quorate.cluster.pools.group_states import group_states
from quorate.contract.pool_rolls import describe_blocking
from quorate.contract.requests import REPLACE, ROLL_MANAGERS, ReasonCode, Request, StewardAnswer
from quorate.errors import Failed, Unknown
from quorate.suggestions import suggest


def find_node(table: RequestTable, request: Request) -> tuple[str, PoolGroup]:
    """Resolve the node of a `replace` request to its instance ID and its slot's or pool's group."""
    plan = forecast(table, replace(request, id=secrets.token_hex(8), kind=REPLACE))
    for group in group_states(table.cluster, table.session):
        slot, pool = table.names.slot_or_pool(group.name)
        for instance in plan.chosen.keys() & group.ids:
            group_type = SlotGroup if slot else PoolGroup
            return instance, group_type(table.cluster, table.session, str(slot or pool))
    raise RequestFailed(plan.refused or f"no group lists {request.nodes[0]!r:.80}", ReasonCode.INVALID)


def in_progress(table: RequestTable, request: Request) -> Request | None:
    """Return the open request that this one repeats. Its nodes differ once a manager has been replaced."""
    active = find_open(table)
    if active is None or active.kind != request.kind or active.cancel:
        return None
    response = table.answer()
    slot = response.roll.slot if response and response.request == active.id else ""
    names = {*active.nodes, slot}
    if active.kind == ROLL_MANAGERS or names.issuperset(request.nodes):
        return active
    return None


def prepare(table: RequestTable, request: Request, targets: Mapping[str, SlotGroup]) -> Request:
    """Add the instances and the new engine version to the request. Raises Failed if it cannot begin."""
    report = current_report(table)
    if report.writable is False:  # None means unknown.
        raise RequestFailed(
            f"the swarm cannot commit a write. Check {suggest('cluster status')}", ReasonCode.DEGRADED
        )
    if not targets:
        # A terminating manager is not listed as outdated, although its successor may never join.
        if problems := manager_problems(table, report):
            raise RequestFailed(
                f"the cluster is degraded: {problems}. Check {suggest('cluster status')}", ReasonCode.DEGRADED
            )
        return replace(request, nodes=())
    if roll := table.active_roll():
        raise Failed(describe_blocking(roll))
    first_group = next(iter(targets.values()))
    image = first_group.next_launch().image
    return replace(request, nodes=tuple(targets), engine=image_engine(table.session, image))


def explained(table: RequestTable, answer: StewardAnswer, *, advise: bool = True) -> StewardAnswer:
    """Add what only operators can read to the steward's final response."""
    if answer.code != ReasonCode.LAUNCH_FAILED:
        return answer
    causes: list[str] = []
    with suppress(Unknown):
        reports = table.node_reports(answer.roll.launched)
        failures = [f"{instance} reported: {report.failure}" for instance, report in reports.items()]
        if failures:
            causes.append(failures[0])
        groups = group_states(table.cluster, table.session)
        name = table.names.slot_group(answer.roll.slot)
        causes += [
            f"AWS reported: {group.failure}" for group in groups if group.name == name and group.failure
        ]
    advice = (
        f"If the image is faulty, publish a fix or run `quorate image roll-back --cluster {table.cluster}`"
    )
    sentences = [answer.reason, *causes]
    if advise:
        sentences.append(advice)
    return replace(answer, reason=". ".join(sentences))
