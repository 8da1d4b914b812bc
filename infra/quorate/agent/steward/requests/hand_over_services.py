"""Keep a manager that is being replaced until its services run elsewhere.

AWS cannot undo the termination, but the hook delays it. Before the drain, the successor must run the global
services. Before the node is removed, the moved tasks must run. If the request ends first, a label keeps the
demoted node in service until the operator replaces it again (see `drain/terminating_nodes.py`).
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from quorate.agent.steward.drain.move_tasks import Moves, drain_until
from quorate.agent.steward.ingress.targets_view import TargetsView
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.requests import Request, StewardAnswer
from quorate.plurals import counted
from quorate.swarm.state.global_health import global_health
from quorate.swarm.state.pins import pin_of
from quorate.swarm.state.service_state import Phase, service_state
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.task_progress import describe_refusal, served_slots


@dataclass(frozen=True)
class Handover:
    """The progress of moving a demoted manager's services to other nodes.

    `obstacle` is why the old node must stay, and `failed` means that waiting will not help.
    `counts` has the number of tasks that must be healthy after the drain, by service ID.
    """

    obstacle: str = ""
    failed: bool = False
    counts: Mapping[str, int] = field(default_factory=dict)
    on_successor: bool = False
    """Whether the obstacle is on the new node, rather than in a task that has to move."""


def check_handover(
    view: ClusterView, request: Request, answer: StewardAnswer, old: Node, moves: Moves
) -> Handover:
    """Return whether the drain or removal of a demoted manager may continue."""
    if not view.snapshot.workload_known:
        return Handover("the steward cannot read services and tasks", counts=answer.counts)
    if old.availability == "drain":
        return _after_drain(view, request, answer.counts, old, moves)
    counts = {}
    for service in view.snapshot.workload.services:
        if service.replicas and not pin_of(service.spec):
            tasks = moves.tasks_of(service)
            if any(task.occupies and task.node == old.id for task in tasks):
                counts[service.id] = served_slots(service, tasks)
    counts.update(answer.counts)  # The counts of earlier passes take precedence.
    if failure := moves.failure([old.id]):
        return Handover(failure, failed=True, counts=counts)
    staying = [host for host in view.assignments if host.slot == answer.roll.slot and host.stays]
    new = [node for node in map(view.only_ready_node, staying) if node]
    failed, waiting = check_global_services(view, old, new)
    if request.unattended or not view.plan.attach_managers:
        # Only now can it be a healthy target, because the proxy may be constrained to managers.
        for host in staying:
            if reason := TargetsView(view).awaited.get(host.id):
                waiting.append(reason)
    # Postponing a drain that has begun would roll it back, so only a failure does that.
    if drain_until(old):
        waiting = []
    obstacles = failed or waiting
    return Handover("; ".join(obstacles), failed=bool(failed), counts=counts, on_successor=True)


def check_global_services(view: ClusterView, old: Node, new: Sequence[Node]) -> tuple[list[str], list[str]]:
    """Describe the old node's global services that failed on the new nodes, and those still starting."""
    workload = view.snapshot.workload
    now = view.snapshot.utc
    required = global_health(workload, [old], now, successors={node.id for node in new}).required
    health = global_health(workload, new, now)
    return (
        [health.failed[name] for name in required if name in health.failed],
        [health.waiting[name] for name in required if name in health.waiting],
    )


def _after_drain(
    view: ClusterView, request: Request, counts: Mapping[str, int], old: Node, moves: Moves
) -> Handover:
    hostnames = {node.id: node.hostname_or_id for node in view.snapshot.nodes}
    short = []
    for service in view.snapshot.workload.services:
        if service.id not in counts:
            continue
        # Swarm stops the old node's tasks only shortly after the drain.
        tasks = [task for task in moves.tasks_of(service) if not (task.occupies and task.node == old.id)]
        wanted = min(counts[service.id], service.replicas or 0)
        served = served_slots(service, tasks)
        if request.force:
            served += service_state(service, tasks).count(Phase.UNSCHEDULABLE)
        if refusal := describe_refusal(service, tasks, wanted, hostnames, view.snapshot.utc):
            return Handover(refusal, failed=True, counts=counts)
        if served < wanted:
            short.append(f"{service.name}: {served} of {counted(wanted, 'task')} running")
    return Handover("; ".join(short), counts=counts)
