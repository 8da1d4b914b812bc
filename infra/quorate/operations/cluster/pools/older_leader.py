"""Emulate the termination check while the leader runs an agent that has none.

Such a leader's forecasts omit the volumes of global and idle services, so the service specs are read from its
engine. Anything that only a current leader can do safely is refused.
"""

from __future__ import annotations

import secrets
import time
from collections.abc import Collection, Iterator
from contextlib import closing
from dataclasses import dataclass, replace

from quorate.contract.forecasts import DrainForecast, ServiceForecast
from quorate.contract.labels import LABEL_PREFIX
from quorate.contract.requests import ROLL, SCALE_IN, ReasonCode, Request, RequestRefused
from quorate.errors import Failed, Refused, Unknown
from quorate.operations.cluster.access.leader_engine import leader_engine
from quorate.operations.cluster.follow import forecast, now
from quorate.operations.cluster.request_table import RequestTable
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.rules.refusals import service_refusals, summarize
from quorate.swarm.rules.service_mounts import ServiceSpecs
from quorate.swarm.rules.termination import Assessment, Outcome, termination_refusals, with_assessments
from quorate.swarm.state.global_health import global_health
from quorate.swarm.state.services import Leaving, Workload
from quorate.swarm.state.snapshot import Node
from quorate.swarm.state.task_progress import starting_services

CALL_SECONDS = 30.0
OLDER = "the leader runs an older agent"
FROM_SPECS = f"according to service specs, because {OLDER}; leftover volumes may be missing"
UPGRADE = "Upgrade the managers to the new image first"


@dataclass(frozen=True)
class SwarmState:
    """The nodes, services and tasks that the leader's engine lists."""

    nodes: tuple[Node, ...]
    workload: Workload


def read_swarm(table: RequestTable) -> SwarmState:
    with leader_engine(table) as tunnel, closing(StackEngine(tunnel.docker_host, CALL_SECONDS)) as engine:
        return SwarmState(tuple(engine.nodes()), Workload(tuple(engine.services()), tuple(engine.tasks())))


def check_for_older_leader(table: RequestTable, check: Request, protected: Collection[str]) -> DrainForecast:
    """Answer a scale-in, roll or terminate check from the service specs and the checks the leader knows."""
    try:
        swarm = read_swarm(table)
    except (Failed, Unknown) as error:
        refused = f"cannot list the volumes: {OLDER}, and its engine is unreachable ({error}). {UPGRADE}"
        return DrainForecast(check.id, refused, code=ReasonCode.DATA_UNKNOWN)
    specs = ServiceSpecs(swarm.workload.services, swarm.workload.tasks)
    by_instance = {instance: _assess(instance, swarm, specs, check, protected) for instance in check.nodes}
    nodes = {node.instance: node for node in swarm.nodes if not node.down}
    plan = DrainForecast(
        check.id,
        chosen={instance: nodes[instance].id if instance in nodes else "" for instance in check.nodes},
    )
    if check.kind == SCALE_IN:
        without_data = [key for key, verdict in by_instance.items() if not verdict.data]
        allowed = [key for key, verdict in by_instance.items() if verdict.allowed]
        if len(without_data) >= check.count:
            candidates = tuple(without_data)
        elif len(allowed) >= check.count:
            candidates = tuple(allowed)
        else:
            candidates = check.nodes
        plan = _request_forecast(table, replace(check, nodes=candidates))
    elif check.kind == ROLL:
        plan = _forecast_roll(
            table, check, plan, [nodes[instance] for instance in check.nodes if instance in nodes]
        )
    assessments = [by_instance[instance] for instance in plan.chosen]
    refusals = [
        *termination_refusals(assessments, by_instance.values(), check.delete_volumes),
        *_unsupported(check, swarm, plan, assessments),
    ]
    code, refused = summarize([*refusals, *service_refusals(check, plan.services)])
    services = [service for service in swarm.workload.services if not service.is_job]
    return replace(
        with_assessments(plan, assessments),
        code=code,
        refused=refused or plan.refused,
        starting=starting_services(services, swarm.workload.tasks, swarm.nodes),
        global_health=global_health(
            swarm.workload, [nodes[instance] for instance in plan.chosen if instance in nodes], time.time()
        ),
        active=tuple(
            instance
            for instance in plan.chosen
            if instance in nodes and nodes[instance].availability == "active"
        ),
    )


def _request_forecast(table: RequestTable, check: Request) -> DrainForecast:
    return forecast(table, replace(check, id=secrets.token_hex(8), at=now()))


def _assess(
    instance: str, swarm: SwarmState, specs: ServiceSpecs, check: Request, protected: Collection[str]
) -> Assessment:
    nodes = [node for node in swarm.nodes if node.instance == instance]
    mounts = []
    for node in nodes:
        mounts.extend([*specs.in_use_on(node), *specs.possibly_left_on(node)])
    held = specs.classify(mounts)
    name = f"{nodes[0].hostname_or_id} ({instance})" if nodes else instance
    assessment = Assessment(instance, name, data=held.data, replicated=held.replicated, note=FROM_SPECS)
    if instance in protected:
        return replace(assessment, outcome=Outcome.PROTECTED, reason="is protected from scale-in")
    consented = check.delete_volumes or ()
    may_delete_all = check.delete_volumes == ()
    kept = [str(mount) for mount in held.data if mount.name not in consented]
    if kept and not may_delete_all:
        return replace(assessment, outcome=Outcome.DATA, reason=f"holds {', '.join(kept)}")
    return assessment


def _forecast_roll(
    table: RequestTable, check: Request, plan: DrainForecast, nodes: list[Node]
) -> DrainForecast:
    """Forecast each drain separately. The leader cannot tell what will fit on nodes that do not exist yet."""
    services: dict[str, ServiceForecast] = {}
    notes = [f"Placement on the new nodes is not forecast, because {OLDER}"]
    for node in nodes:
        for entry in _request_forecast(table, replace(check, kind="drain", nodes=(node.id,))).services:
            may_fit_on_new_node = entry.fate == Leaving.NOWHERE and check.count > 0
            if not may_fit_on_new_node:
                before = services.get(entry.service, replace(entry, tasks=0))
                services[entry.service] = replace(before, tasks=before.tasks + entry.tasks)
        if labels := sorted(key for key in node.labels if not key.startswith(LABEL_PREFIX)):
            listed = ", ".join(map(repr, labels))
            notes.append(
                f"{node.hostname_or_id} has the labels {listed}: its replacement gets only the pool's"
            )
    changes = tuple(node.hostname_or_id for node in nodes)
    return replace(plan, services=tuple(services.values()), changes=changes, notes=tuple(notes))


def _unsupported(
    check: Request, swarm: SwarmState, plan: DrainForecast, assessments: list[Assessment]
) -> Iterator[Refused]:
    replicas = {mount.name for assessment in assessments for mount in assessment.replicated}
    replicas -= set(check.delete_volumes or ())
    if replicas:
        reason = f"{OLDER}, which cannot check their health"
        yield RequestRefused(
            ReasonCode.OLD_LEADER, "replicated volumes", ", ".join(sorted(replicas)), reason, UPGRADE
        )
    stopped = {entry.service for entry in plan.services if entry.fate in {Leaving.INTERRUPTED, Leaving.ENDS}}
    names = [
        service.name
        for service in swarm.workload.services
        if service.limits_restarts and service.name in stopped
    ]
    if names:
        reason = f"{OLDER}, and their restart policy could leave them stopped after its drain"
        yield RequestRefused(ReasonCode.OLD_LEADER, "services", ", ".join(names), reason, UPGRADE)
