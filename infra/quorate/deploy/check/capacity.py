"""Decide whether tasks can be scheduled, counting pool growth, and explain how to fix those that cannot."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence, Set
from dataclasses import KW_ONLY, dataclass, replace
from itertools import chain, islice

from quorate.contract.labels import LABEL_ZONE
from quorate.deploy.findings import Finding
from quorate.deploy.read.cluster import Offers
from quorate.placement.arrival import with_services
from quorate.placement.filters import CONSTRAINT, NodeLoad, refusal, satisfies, suits
from quorate.placement.inputs import NodeInfo, Occupancy, Service
from quorate.placement.offers import Offer, takes
from quorate.placement.purchase import plan_purchase
from quorate.placement.scheduler import PlacementOutcome, loads_of
from quorate.placement.simulation import Simulation
from quorate.plurals import counted
from quorate.suggestions import suggest
from quorate.swarm.state.job_runs import schedule_of, task_count
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.services import START_FIRST, Raw, SwarmService


@dataclass(frozen=True)
class Capacity:
    """The unschedulable services, one problem for each, and the nodes that each pool will add."""

    unplaced: tuple[PlacementOutcome, ...]
    _: KW_ONLY
    findings: Sequence[Finding]
    growth: Mapping[str, int]


def check_capacity(
    now: Occupancy, specs: Mapping[str, Raw], removed: Set[str], replaced: Set[str], pools: Offers
) -> Capacity:
    """Simulate deploying `specs`. `replaced` names the existing services whose tasks will be replaced."""
    arriving = [read_service({"ID": name, "Spec": spec}) for name, spec in specs.items()]
    after, outcomes = with_services(now, arriving, removed)
    services = {service.name: service for service in after.services}
    short = {outcome.service: outcome for outcome in (*outcomes, *_jobs(after, specs)) if not outcome.fits}
    overlapping = {}
    for name in sorted(replaced - short.keys()):
        if (specs[name].get("UpdateConfig") or {}).get("Order") == START_FIRST:
            outcome = _overlap(now, arriving, removed, services[name])
            if not outcome.fits:
                overlapping[name] = outcome
    short |= overlapping
    if not short:
        return Capacity((), findings=(), growth={})
    offers = pools(now)
    # Pools grow only for replicated services.
    pending = {
        services[name].id: outcome.wanted - outcome.placed
        for name, outcome in short.items()
        if services[name].replicas
    }
    # The present nodes have no room for these tasks, so let the simulation use only new ones.
    full = replace(after, nodes=tuple(replace(node, active=False) for node in after.nodes))
    purchase = plan_purchase(Simulation.of(full), Counter(pending), offers, cover_zones=False)
    bought = (islice(offer.coming(after.services), purchase.for_pending[offer.pool]) for offer in offers)
    new_nodes = list(chain.from_iterable(bought))
    unplaced = []
    problems = []
    for name, outcome in sorted(short.items()):
        service = services[name]
        # `replicas` is None for a service that is not replicated.
        if service.replicas:
            missing = purchase.uncured[service.id]
        elif service.replicas is None and any(suits(node, service) for node in now.nodes):
            missing = outcome.wanted - outcome.placed
        else:
            fits = any(load.of_service[service.id] or takes(load, service) for load in new_nodes)
            missing = 0 if fits else outcome.wanted
        if missing:
            unplaced.append(replace(outcome, placed=outcome.wanted - missing))
            fix = _volume_advice(service, now.nodes, offers)
            if fix is None:
                fix = _START_FIRST if name in overlapping else _advice(service, now.nodes, offers)
            code, advice = fix
            problems.append(Finding(code, name, f"cannot schedule {describe(unplaced[-1])}", advice))
    return Capacity(tuple(unplaced), findings=tuple(problems), growth=dict(purchase.for_pending))


def describe(outcome: PlacementOutcome) -> str:
    """Describe a service's unschedulable tasks, with the most common reason first."""
    commonest = Counter(dict(outcome.reasons)).most_common()
    reasons = "; ".join(f"{counted(nodes, 'node')} ruled out: {reason}" for reason, nodes in commonest)
    count = f"{outcome.wanted - outcome.placed} of {counted(outcome.wanted, 'task')} of {outcome.service}"
    return f"{count} ({reasons or 'no nodes available'})"


def _jobs(after: Occupancy, specs: Mapping[str, Raw]) -> Iterator[PlacementOutcome]:
    """A job needs capacity for only one task, because its tasks can run one after another."""
    loads = list(loads_of(after, gone=set()).values())
    for service in after.services:
        spec = specs.get(service.name, {})
        job = SwarmService(id="", version=0, spec=spec)
        if job.is_job:
            completions = spec["Mode"].get("ReplicatedJob", {}).get("TotalCompletions", 1)
            wanted = task_count(job) if schedule_of(job) else completions
            if not any(takes(load, service) for load in loads):
                yield PlacementOutcome(service.name, wanted, placed=0, reasons=_reasons(loads, service))


def _overlap(
    now: Occupancy, arriving: Sequence[Service], removed: Set[str], new: Service
) -> PlacementOutcome:
    """Place the first task of a start-first update next to the old tasks, which then make way in turn."""
    old = [replace(service, replicas=new.replicas) for service in now.services if service.name == new.name]
    if new.replicas == 0 or not any(task.service == new.id for task in now.tasks):
        return PlacementOutcome(new.name, wanted=0, placed=0)
    others = [service for service in arriving if service.name != new.name]
    during, _ = with_services(now, [*old, *others], removed)
    loads = list(loads_of(during, gone=set()).values())
    if new.replicas is None:
        loads = [load for load in loads if load.of_service[new.id] and suits(load.node, new)]
    wanted = len(loads) if new.replicas is None else 1
    placed = len([load for load in loads if takes(load, new)])
    return PlacementOutcome(new.name, wanted, placed, _reasons(loads, new))


def _reasons(loads: Sequence[NodeLoad], service: Service) -> tuple[tuple[str, int], ...]:
    reasons = (refusal(load, service) for load in loads)
    nodes_by_reason = Counter(reason for reason in reasons if reason)
    return tuple(sorted(nodes_by_reason.items()))


_START_FIRST = (
    "start-first",
    "A start-first update runs each new task next to the old one. Set `update_config.order` to stop-first, "
    "or make room for the extra task",
)


def _advice(service: Service, nodes: Sequence[NodeInfo], offers: Sequence[Offer]) -> tuple[str, str]:
    """Return the reason code and the fix for a service that cannot be scheduled."""
    future = [node for offer in offers for node in offer.templates.values()]
    known = [*nodes, *future]
    matching = [node for node in known if all(satisfies(node, rule) for rule in service.constraints)]
    if not matching:
        return _constraint_advice(service, known)
    eligible = [node for node in matching if suits(node, service)]
    if not eligible:
        return _availability_advice(service, matching)
    if not any(NodeLoad(node).has_room(service) for node in eligible):
        return "node-size", "No eligible node is large enough. Reduce its reservations, or use a larger type"
    pinned = service.replicas is None and any(node in nodes for node in eligible)
    if pinned or all(node.role == "manager" for node in eligible):
        return "capacity", "Reduce its requirements, or those of other services on its nodes"
    growable = [offer for offer in offers if any(node in eligible for node in offer.templates.values())]
    if pools := ", ".join(offer.pool for offer in growable):
        limit = "max" if service.replicas else "min"
        return "pool-limit", (
            f"Reduce its requirements, or raise the `{limit}` of autoscaled "
            f"pool {pools} and run `pulumi up`. A pool does not grow during `scale --hold`"
        )
    return "capacity", f"Reduce its requirements, or add nodes with {suggest('cluster scale POOL=N')}"


def _volume_advice(
    service: Service, nodes: Sequence[NodeInfo], offers: Sequence[Offer]
) -> tuple[str, str] | None:
    """Return the reason code and the fix if only its durable volume keeps the service from every node."""
    future = [node for offer in offers for node in offer.templates.values()]
    nodes = [*nodes, *future]
    if not service.durable or any(suits(node, service) for node in nodes):
        return None
    if any(suits(node, replace(service, durable=False)) for node in nodes):
        return "volume-plugin", (
            "Its nodes predate `durableVolumes`, or their image does. Publish a current image if necessary, "
            f"and replace them with {suggest('cluster upgrade')}"
        )
    without_zone = tuple(constraint for constraint in service.constraints if LABEL_ZONE not in constraint)
    anywhere = replace(service, constraints=without_zone)
    if any(suits(node, anywhere) for node in nodes):
        return "volume-zone-empty", (
            "Its volume's zone has no active node for it. Undrain one, or add nodes with "
            f"{suggest('cluster scale POOL=N')}. If the volume exists, the steward also launches one after "
            "a forced deployment"
        )
    return None


def _availability_advice(service: Service, matching: Sequence[NodeInfo]) -> tuple[str, str]:
    if any(node.ready and node.active for node in matching):
        return "platform", "Use an image that is built for the nodes' platform"
    if all(node.role == "manager" for node in matching):
        alternative = "remove the constraint" if service.constraints else "add workers"
        return "managers-not-schedulable", (
            f"Managers run no tasks by default. Set `managersSchedulable: true` and run `pulumi up`, or "
            f"{alternative}"
        )
    return (
        "nodes-unavailable",
        f"Its nodes are drained or down. See {suggest('cluster status')} and `undrain`",
    )


def _constraint_advice(service: Service, nodes: Sequence[NodeInfo]) -> tuple[str, str]:
    """Advise on every constraint that blocks the service by itself, so that one retry can fix them all."""
    labels = []
    unmatched = []
    unavailable = []
    for constraint in service.constraints:
        matching = [node for node in nodes if satisfies(node, constraint)]
        if matching:
            if not any(node.ready and node.active for node in matching):
                _, advice = _availability_advice(service, matching)
                unavailable.append(f"No active node satisfies {constraint}. {advice}")
        elif label := _required_label(constraint):
            labels.append(label)
        else:
            unmatched.append(constraint)
    if not (labels or unmatched):
        unmatched = list(service.constraints)
    fixes = [
        f"No node has the label {label}. Add it to a pool's `labels` and run `pulumi up`; if the pool is "
        "empty, scale it out"
        for label in labels
    ]
    if unmatched:
        fixes.append(
            f"No node satisfies {' and '.join(unmatched)}. Change the constraints, or add a matching node"
        )
    code = "missing-label" if labels else "constraint"
    return code, ". ".join([*fixes, *unavailable])


def _required_label(constraint: str) -> str | None:
    """Return `KEY=VALUE` if the constraint requires a node label that a pool can set."""
    match = CONSTRAINT.fullmatch(constraint)
    if match is None or match["sign"] != "==":
        return None
    key = match["key"].removeprefix("node.labels.")
    if not match["key"].startswith("node.labels.") or key.startswith("quorate."):
        return None
    return f"{key}={match['value']}"
