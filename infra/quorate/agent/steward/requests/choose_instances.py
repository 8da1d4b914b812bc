"""Choose the workers to terminate when an operator scales in a pool."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from enum import IntEnum

from quorate.contract.labels import LABEL_POOL
from quorate.contract.requests import Request
from quorate.errors import Refused
from quorate.placement.choose_nodes import choose_nodes
from quorate.plurals import counted
from quorate.swarm.rules.termination import Assessment, Outcome
from quorate.swarm.state.services import Leaving, fate_on_drain
from quorate.swarm.state.snapshot import Node, Snapshot

INTERRUPTION = 1000  # cost of interrupting a task, relative to moving one gracefully


class _Rank(IntEnum):
    """What the termination of an instance costs. Lower ranks are chosen first."""

    NO_DATA = 0
    REPLICATED_DATA = 1
    POSSIBLE_DATA_LOSS = 2
    REFUSED = 3
    PROTECTED = 4


def choose_instances(
    snapshot: Snapshot, request: Request, verdicts: Mapping[str, Assessment] | None = None
) -> dict[str, Node | None]:
    """Choose `request.count` instances and their nodes. Raise Refused if too few can be removed.

    All candidates must be in one pool. Instances without data come first, according to the termination
    check's `verdicts`; the caller must still reject a chosen instance that is not allowed. Ties favor
    instances without a responsive node, which map to None.
    """
    ranks = dict.fromkeys(request.nodes, _Rank.NO_DATA)
    for instance, verdict in (verdicts or {}).items():
        ranks[instance] = _rank(verdict)
    responsive = [node for node in snapshot.nodes if not node.down]
    nodes = {node.instance: node for node in responsive if node.instance in request.nodes}

    def preference(instance: str) -> tuple[_Rank, bool]:
        needs_drain = instance in nodes
        return ranks[instance], needs_drain

    first = sorted(request.nodes, key=preference)[: request.count]
    chosen: dict[str, Node | None] = {instance: None for instance in first if instance not in nodes}
    count = request.count - len(chosen)
    if not count:
        return chosen
    pools = {node.labels.get(LABEL_POOL, "") for node in nodes.values()}
    if len(pools) != 1 or "" in pools:
        given = ", ".join(request.nodes)
        raise Refused("nodes", given, "they are not in the same pool", "Specify workers from one pool")
    (pool,) = pools
    now = snapshot.occupancy
    workload = snapshot.workload
    assert now is not None
    price = {}
    for service in workload.services:
        fate, _ = fate_on_drain(service)
        price[service.id] = INTERRUPTION if fate is Leaving.INTERRUPTED else 1
    costs = Counter({node.id: 0 for node in nodes.values()})
    for task in workload.tasks:
        if task.occupies and task.node in costs:
            costs[task.node] += price.get(task.service, 1)
    ids = {node.id for node in snapshot.nodes if node.labels.get(LABEL_POOL) == pool}
    by_node = {node.id: ranks[str(instance)] for instance, node in nodes.items()}
    choice = choose_nodes(now, ids, costs, count, keep_zones=not request.accept_exposure, ranks=by_node)
    if choice.shortage is not None:
        services = ", ".join(choice.shortage.services)
        zone = choice.shortage.zone
        limit = (
            f"only {len(chosen) + len(choice.nodes)} of the requested "
            f"{counted(request.count, 'node')} can be removed"
        )
        if zone:
            reason = f"with one more removed, losing {zone} would leave tasks of {services} unschedulable"
            raise Refused(f"pool {pool}", limit, reason, "Keep more nodes, or use --accept-exposure")
        reason = f"with one more removed, tasks of {services} would be unschedulable"
        raise Refused(f"pool {pool}", limit, reason, "Keep more nodes, or lower these services' reservations")
    return chosen | {str(node.instance): node for node in nodes.values() if node.id in choice.nodes}


def _rank(assessment: Assessment) -> _Rank:
    """Rank an instance by what its termination costs. Consent to delete data is no reason to prefer it."""
    if assessment.refused:
        return _Rank.PROTECTED if assessment.outcome is Outcome.PROTECTED else _Rank.REFUSED
    if assessment.data or not assessment.complete:
        return _Rank.POSSIBLE_DATA_LOSS
    return _Rank.REPLICATED_DATA if assessment.replicated else _Rank.NO_DATA
