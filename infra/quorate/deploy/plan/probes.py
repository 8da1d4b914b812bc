"""Choose the terms of each readiness probe. New terms replace a service's tasks. This performs no I/O."""

from __future__ import annotations

from collections.abc import Mapping

from quorate.contract.routed_hosts import routed_hosts
from quorate.deploy.plan.preview import replaces_tasks
from quorate.deploy.probe_terms import ProbeTerms, terms_of, with_terms
from quorate.deploy.read.request import DeployRequest
from quorate.deploy.release_rules import ReleaseRules
from quorate.deploy.stack_specs import with_force_update
from quorate.swarm.state.service_state import service_state, slot_name
from quorate.swarm.state.services import HALTED, Raw, SwarmService
from quorate.swarm.state.stacks import StackState

RESPONSE_REQUIRED_SECONDS = 900
_MAX_PREDECESSORS = 16


def plan_probe(
    request: DeployRequest, spec: Raw, before: StackState, networks: Mapping[str, Raw], now: float
) -> Raw:
    """Renew the terms if the service gets new tasks. `spec` has the terms of the present one."""
    rules = request.rules or ReleaseRules()
    live = before.service(spec["Name"])
    if live and request.rules and request.rollback:
        kept = _as_serving(spec, live, before, networks)
        if kept:
            return kept
    if (present := terms_of(spec)) is None:
        return spec
    if live and not replaces_tasks(spec, live.spec, networks):
        is_ready = any(task.id not in before.outdated for task in before.serving_tasks(live))
        relaxes_terms = bool(present.strict - rules.strict_addresses)
        is_retry = live.update in HALTED or relaxes_terms
        retries_release = request.rules is not None and is_retry
        if is_ready or live.replicas == 0 or not retries_release:
            return spec
    if not rules.requires_response:
        return with_terms(spec, terms=None)
    predecessors = tuple(_predecessors(spec, live, before)[:_MAX_PREDECESSORS])
    expires = int(now) + RESPONSE_REQUIRED_SECONDS
    return with_terms(spec, ProbeTerms(expires, frozenset(rules.strict_addresses), predecessors))


def _as_serving(spec: Raw, live: SwarmService, before: StackState, networks: Mapping[str, Raw]) -> Raw | None:
    """If every slot still has a task of the restored release, return the spec with which Swarm keeps them."""
    tasks = [task for task in before.serving_tasks(live) if task.id in before.outdated]
    wanted = SwarmService(id="", version=0, spec=spec).replicas or service_state(live, before.tasks).desired
    if not tasks or len(tasks) < wanted:
        return None
    serving = [{**spec, "TaskTemplate": task.template} for task in tasks]
    kept = with_terms(spec, terms_of(serving[0]))
    kept = with_force_update(kept, tasks[0].template.get("ForceUpdate", 0))
    if any(replaces_tasks(kept, other, networks) for other in serving):
        return None
    return kept


def _predecessors(spec: Raw, live: SwarmService | None, before: StackState) -> list[str]:
    """Name the containers that serve the service's routes now, which after a rename are another service's."""
    if live and before.serving_tasks(live):
        services = [live]
    else:
        services = [service for service in before.services if _hosts(service.spec) & _hosts(spec)]
    return [
        f"{service.name}.{slot_name(service, task)}.{task.id}"
        for service in services
        for task in before.serving_tasks(service)
    ]


def _hosts(spec: Raw) -> set[str]:
    hosts = routed_hosts(spec.get("Labels") or {})
    return {host for host in hosts.split(",") if host}
