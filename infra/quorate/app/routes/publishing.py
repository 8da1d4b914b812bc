"""Install the ingress, and give the router each stack's routes.

A stack's routes are those in its services' labels, unless it has a record. A release that changes routes
writes that record, which reserves the new hosts and keeps the old destinations. It does not expire: the next
holder of the stack's lock replaces it, and deletes it once it equals the labels.
"""

from __future__ import annotations

import json
import secrets
from collections.abc import Callable, Collection
from dataclasses import replace
from functools import partial

from quorate.app.routes.claim_format import claim_fields, claimed_routes
from quorate.app.routes.first_router import has_first_config
from quorate.app.routes.ingress import Ingress, Say, awaited_tasks, is_written
from quorate.app.routes.ingress_specs import (
    HEALTH,
    INGRESS_STACK,
    LABEL_DIGEST,
    PROXY,
    ROUTER,
    IngressService,
    ingress_obstacle,
    node_services,
    router_service,
    wants_strict_checks,
)
from quorate.app.routes.labels import Route, routes_of, taken_hosts
from quorate.app.routes.login import removed_logins
from quorate.app.routes.proxy_image import proxy_image
from quorate.app.routes.strict_checks import has_strict_checks
from quorate.client.access.leader_calls import LeaderCalls
from quorate.contract.plan import Plan
from quorate.errors import Failed
from quorate.suggestions import suggest
from quorate.swarm.docker.batching import listing
from quorate.swarm.docker.stack_client import StackEngine, SwarmConfig, stack_listings
from quorate.swarm.state.deployments import LABEL_LOCK_OF
from quorate.swarm.state.services import HALTED, SwarmService
from quorate.swarm.state.stacks import LABEL_STACK, StackState

_LABEL_CLAIM = "quorate.route-claim"
_NO_EXPIRY_SECONDS = 10**10
_ROUTE_LISTS = (listing("configs", label=[f"{_LABEL_CLAIM}=true"]), listing("services"))
"""The records come first: a release deletes its record, without the lock, after writing its labels."""


def ensure_ingress(leader: LeaderCalls, plan: Plan | None, say: Say) -> bool:
    """Install or update the packaged ingress if the cluster can run it. Return whether it has changed."""
    live = {service.name: service.spec for service in leader.ask(_services)}
    if obstacle := ingress_obstacle(plan, live):
        say(INGRESS_STACK, f"skipped: {obstacle.cause}")
        return False
    assert plan is not None
    ingress = Ingress(leader, say)
    with ingress.locked():
        image = proxy_image(leader, plan, say, _present_image(ingress.state()), refresh=True)
        return ingress.apply(_planned_services(ingress, image.name, plan), image.login)


def publish_routes(leader: LeaderCalls, say: Say) -> None:
    """Update the router if it is installed and its routes have changed."""
    ingress = Ingress(leader, say)
    state = ingress.state()
    if _present_image(state) and not _has_routes(ingress, state, ingress.ask(_routes)):
        with ingress.locked():
            ingress.ask(_expire_claims)
            ingress.apply([_rerouted(ingress.state(), ingress.ask(_routes))])


def set_routes(
    leader: LeaderCalls,
    read_plan: Callable[[], Plan | None],
    stack: str,
    routes: Collection[Route],
    *,
    serving: Collection[Route] | None = None,
    report: Say,
) -> bool:
    """Route exactly these for a stack, and also those that are `serving`. The caller holds the stack's lock.

    A service's login stays too while there are `serving` routes, or while it has tasks of an earlier attempt.

    Return whether they differ from the labels. Raises Failed if a host belongs to another stack, or if the
    ingress cannot run.
    """
    ingress = Ingress(leader, report)
    with leader.snapshot(*stack_listings(INGRESS_STACK), *_ROUTE_LISTS):
        state = ingress.state()
        records, services = leader.ask(_read)
    present = [route for route in _combined(records, services) if route.stack == stack]
    protected = [route for route in present if route.login]
    if serving is None:
        serving = routes
        unfinished = leader.ask(partial(_with_outdated_tasks, stack=stack)) if protected else set()
    else:
        unfinished = {service.name for service in services}
    serving = [*serving, *(route for route in protected if route.service in unfinished)]
    for removal in dict.fromkeys(removed_logins(present, [*routes, *serving])):
        report(removal.subject, f"warning: {removal.cause}")
    labelled = {route for route in _labelled(services) if route.stack == stack}
    has_record = any(_stack_of(record) == stack for record in records)
    if not (routes or serving or labelled or has_record):
        return False
    plan = read_plan()
    if routes:
        live = {service.name: service.spec for service in services}
        if obstacle := ingress_obstacle(plan, live):
            raise Failed(obstacle.message)
    needs_record = set(routes) != labelled or set(serving) != labelled
    if needs_record:
        with ingress.locked():
            ingress.ask(partial(_record, stack=stack, routes=routes, serving=serving))
    elif has_record:
        leader.ask(partial(delete_route_record, stack=stack))
    elif plan and _is_installed(state) and _has_routes(ingress, state, _combined(records, services)):
        _report_outdated_proxy(ingress, state, plan)
        return False
    try:
        if routes and plan:
            _install(ingress, plan)
        publish_routes(leader, report)
    except Failed:
        if needs_record:  # Routes that the router refuses must not block other stacks.
            leader.ask(partial(_record, stack=stack, routes=serving, serving=serving))
        raise
    return needs_record


def present_routes(engine: StackEngine, stack: str) -> list[Route]:
    """Return the routes that the router has for a stack, including those of a release in progress."""
    return [route for route in _routes(engine) if route.stack == stack]


def delete_route_record(engine: StackEngine, stack: str, keep: str = "") -> None:
    """Delete a stack's record, and its claims of version 0.4.0. `keep` names their replacement."""
    for record in _records(engine):
        if _stack_of(record) == stack and record.name != keep:
            engine.remove_config(record)


def installed_service(ingress: Ingress, state: StackState, plan: Plan, name: str) -> IngressService | None:
    """Return the definition of a service as it runs, or None if `quorate up` would change its settings."""
    live = state.service(name)
    planned = _planned_services(ingress, live.image, plan) if live else []
    return next((service for service in planned if service.name == name and is_written(state, service)), None)


def _with_outdated_tasks(engine: StackEngine, stack: str) -> set[str]:
    state = engine.stack(stack)
    ids = {task.service for task in state.tasks if task.stays and task.id in state.outdated}
    return {service.name for service in state.services if service.id in ids}


def _planned_services(ingress: Ingress, image: str, plan: Plan) -> list[IngressService]:
    router = router_service(image, ingress.ask(_routes), strict_checks=wants_strict_checks(plan))
    return [router, *node_services(image, plan)]


def _rerouted(state: StackState, routes: list[Route]) -> IngressService:
    """Return the installed router with these routes. Only `quorate up` turns its checks on or off."""
    strict_checks = has_strict_checks(state.specs[ROUTER])
    return router_service(_present_image(state), routes, strict_checks=strict_checks)


def _has_routes(ingress: Ingress, state: StackState, routes: list[Route]) -> bool:
    """Return whether every task of the installed router has these routes."""
    is_current = is_written(state, _rerouted(state, routes))
    is_configured = is_current or ingress.ask(partial(has_first_config, state=state, routes=routes))
    return is_configured and not awaited_tasks(state, ROUTER)


def _is_installed(state: StackState) -> bool:
    return state.specs.keys() >= {ROUTER, PROXY, HEALTH} and not awaited_tasks(state, PROXY)


def _report_outdated_proxy(ingress: Ingress, state: StackState, plan: Plan) -> None:
    proxy, health = node_services("", plan)
    images = {service.name: service.image for service in state.services}  # The router's can be newer.
    if not all(is_written(state, replace(own, image=images[own.name])) for own in (proxy, health)):
        ingress.say(INGRESS_STACK, f"the proxy's settings have changed. To apply them, run {suggest('up')}")


def _install(ingress: Ingress, plan: Plan) -> None:
    """Create what is missing. Updating a running proxy could interrupt other applications."""
    state = ingress.state()
    if _is_installed(state):
        _report_outdated_proxy(ingress, state, plan)
        return
    with ingress.locked():
        state = ingress.state()
        image = proxy_image(ingress.leader, plan, ingress.say, _present_image(state))
        services = _planned_services(ingress, image.name, plan)
        running_ids = {task.service for task in state.tasks if task.state == "running"}
        running = {service.name for service in state.services if service.id in running_ids}
        ingress.apply([service for service in services if service.name not in running], image.login)


def _record(engine: StackEngine, stack: str, routes: Collection[Route], serving: Collection[Route]) -> None:
    """Replace a stack's record. A config's content cannot change, so the new one has another name."""
    _expire_claims(engine)
    for finding in taken_hosts(routes, _routes(engine)):
        raise Failed(finding.message)
    name = f"quorate-routes.{secrets.token_hex(8)}"
    document = {"seconds": _NO_EXPIRY_SECONDS, **claim_fields(routes, serving)}
    engine.create_config(name, {_LABEL_CLAIM: "true", LABEL_STACK: stack}, json.dumps(document).encode())
    delete_route_record(engine, stack, keep=name)


def _expire_claims(engine: StackEngine) -> None:
    """Remove the abandoned claims of version 0.4.0. The lock's timestamp gives the leader's time."""
    for lock in engine.configs(LABEL_LOCK_OF, INGRESS_STACK):
        for claim in _records(engine):
            if lock.updated - claim.updated > json.loads(claim.data)["seconds"]:
                engine.remove_config(claim)


def _routes(engine: StackEngine) -> list[Route]:
    return _combined(*_read(engine))


def _combined(records: list[SwarmConfig], services: list[SwarmService]) -> list[Route]:
    recorded = {record.labels.get(LABEL_STACK) for record in records}
    labelled = _labelled(services)
    routes = [route for route in labelled if route.stack not in recorded]
    routes += [route for record in records for route in claimed_routes(json.loads(record.data))]
    # Labels can be set without `quorate deploy`. Even then, a host belongs to one stack, the oldest.
    wanted = {(host, route.stack) for route in routes for host in route.claimed_hosts}
    owners: dict[str, str] = {}
    for route in (*labelled, *routes):
        for host in route.claimed_hosts:
            if (host, route.stack) in wanted:
                owners.setdefault(host, route.stack)
    return [
        replace(route, redirects=tuple(host for host in route.redirects if owners[host] == route.stack))
        for route in routes
        if owners[route.host] == route.stack
    ]


def _read(engine: StackEngine) -> tuple[list[SwarmConfig], list[SwarmService]]:
    with engine.snapshot(*_ROUTE_LISTS):
        return _records(engine), _services(engine)


def _records(engine: StackEngine) -> list[SwarmConfig]:
    return engine.configs(_LABEL_CLAIM, "true")


def _stack_of(record: SwarmConfig) -> str:
    if stack := record.labels.get(LABEL_STACK):
        return stack
    routes = claimed_routes(json.loads(record.data))  # It is a claim of version 0.4.0.
    return routes[0].stack


def _labelled(services: list[SwarmService]) -> list[Route]:
    """Include the previous routes of a paused update. Other tools leave one without a record."""
    routes: list[Route] = []
    for service in services:
        routes += routes_of({service.name: service.spec})
        if service.update in HALTED:
            routes += routes_of({service.name: service.former_spec})
    return routes


def _services(engine: StackEngine) -> list[SwarmService]:
    return sorted(engine.services(), key=lambda service: service.created)


def _present_image(state: StackState) -> str:
    for service in state.services:
        if service.name == ROUTER and LABEL_DIGEST in service.labels:
            return service.image
    return ""
