"""Install the ingress, and keep the router's routes equal to the labels and the claims.

A claim is a config with the routes of a release in progress. It reserves hosts before their services exist,
and keeps the old and the new port routed while tasks are replaced.
"""

from __future__ import annotations

import json
import os
import secrets
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import astuple, replace

from quorate.contract.plan import Plan
from quorate.errors import Failed, QuorateError
from quorate.operations.app.routes.ingress import Ingress, Say, awaited_tasks, is_written
from quorate.operations.app.routes.ingress_specs import (
    HEALTH,
    INGRESS_STACK,
    LABEL_DIGEST,
    PROXY,
    ROUTER,
    ingress_obstacle,
    node_services,
    router_service,
)
from quorate.operations.app.routes.lab_helper import lab_helper
from quorate.operations.app.routes.labels import Route, routes_of, taken_hosts
from quorate.operations.deploy.leader_calls import LeaderCalls
from quorate.operations.deploy.revisions import read_revisions
from quorate.operations.deploy.stack_specs import container_of
from quorate.operations.programs import output_of
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.retry import Deadline
from quorate.swarm.state.deployments import LABEL_LOCK_OF
from quorate.swarm.state.services import HALTED, UPDATING, Raw, SwarmService, read_service
from quorate.swarm.state.stacks import LABEL_STACK, StackState, by_path

_IMAGE, _IMAGE_VARIABLE = "haproxy:3.0", "QUORATE_INGRESS_IMAGE"
_CLAIMS = ("quorate.route-claim", "true")
_CLAIM_MARGIN_SECONDS = 600


def ensure_ingress(leader: LeaderCalls, plan: Plan | None, say: Say) -> bool:
    """Install or update the packaged ingress if the cluster can run it. Return whether it has changed."""
    if obstacle := ingress_obstacle(plan, {service.name: service.spec for service in leader.ask(_services)}):
        say(INGRESS_STACK, f"skipped: {obstacle.cause}")
        return False
    assert plan is not None
    ingress = Ingress(leader, say)
    image = _image(ingress.state())
    with ingress.locked():
        return ingress.apply([router_service(image, ingress.ask(_routes)), *node_services(image, plan)])


def publish_routes(leader: LeaderCalls, say: Say) -> None:
    """Update the router if it is installed and its routes have changed."""
    ingress = Ingress(leader, say)
    if image := _present_image(state := ingress.state()):
        if is_written(state, router_service(image, ingress.ask(_routes))) and not awaited_tasks(
            state, ROUTER
        ):
            return
        with ingress.locked():
            ingress.ask(_expire_claims)
            ingress.apply([router_service(image, ingress.ask(_routes))])


@contextmanager
def routing(  # noqa: PLR0917
    leader: LeaderCalls, plan: Plan | None, stack: str, routes: Sequence[Route], deadline: Deadline, say: Say
) -> Iterator[None]:
    """Serve a stack's present routes and `routes` during the block, and those in its labels afterwards.

    Raises Failed before the block if a host belongs to another stack, or if the ingress cannot run.
    """
    services = leader.ask(_services)
    live = {service.name: service.spec for service in services}
    present = {route for s in services for route in _served(s, is_claimed=True) if route.stack == stack}
    if routes and (obstacle := ingress_obstacle(plan, live)):
        raise Failed(obstacle.message)
    if not routes and not present:
        yield
        return
    ingress, claim = Ingress(leader, say), f"quorate-routes.{secrets.token_hex(8)}"

    def release(engine: StackEngine) -> None:
        for config in engine.configs(*_CLAIMS):
            if config.name == claim:
                engine.remove_config(config)

    is_serving = False
    try:
        if routes and set(routes) != present:
            seconds = 2 * deadline.seconds + _CLAIM_MARGIN_SECONDS  # A rollback has its own timeout.
            with ingress.locked():
                ingress.ask(lambda engine: _claim(engine, claim, routes, present, seconds))
        if routes and plan:
            _install(ingress, plan)
            publish_routes(leader, say)
        is_serving = True
        yield
    except BaseException as error:
        # An unreleased claim expires, and extra routes go with the router's next update.
        with suppress(QuorateError):
            leader.ask_once(release)
            if is_serving and isinstance(error, Failed):
                publish_routes(leader, say)
        raise
    leader.ask(release)
    publish_routes(leader, say)


def _install(ingress: Ingress, plan: Plan) -> None:
    """Create what is missing. Updating a running proxy could interrupt other applications."""
    state = ingress.state()
    if state.specs.keys() >= {ROUTER, PROXY, HEALTH} and not awaited_tasks(state, PROXY):
        if not all(is_written(state, service) for service in node_services(_present_image(state), plan)):
            ingress.say(INGRESS_STACK, "the proxy's settings have changed. To apply them, run `quorate up`")
        return
    image = _image(state)
    with ingress.locked():
        state = ingress.state()
        services = [router_service(image, ingress.ask(_routes)), *node_services(image, plan)]
        running = {s.name for s in state.services if any(t.state == "running" for t in state.tasks_of(s))}
        ingress.apply([service for service in services if service.name not in running])


def _claim(engine: StackEngine, name: str, new: Sequence[Route], old: set[Route], seconds: float) -> None:
    _expire_claims(engine)
    for finding in taken_hosts(new, _routes(engine)):
        raise Failed(finding.message)
    if all(config.name != name for config in engine.configs(*_CLAIMS)):
        document = {"seconds": seconds, "routes": [astuple(route) for route in {*old, *new}]}
        engine.create_config(name, dict([_CLAIMS]), json.dumps(document).encode())


def _expire_claims(engine: StackEngine) -> None:
    """Remove the claims of killed commands. The lock's timestamp gives the leader's time."""
    for lock in engine.configs(LABEL_LOCK_OF, INGRESS_STACK):
        for claim in engine.configs(*_CLAIMS):
            if lock.updated - claim.updated > json.loads(claim.data)["seconds"]:
                engine.remove_config(claim)


def _routes(engine: StackEngine) -> list[Route]:
    # Read the claims first: a release gives up its claim, without the lock, after writing its labels.
    claims = [json.loads(config.data) for config in engine.configs(*_CLAIMS)]
    claimed = [Route(*fields) for claim in claims for fields in claim["routes"]]
    names = {route.service for route in claimed}
    routes = [route for s in _services(engine) for route in _served(s, is_claimed=s.name in names)] + claimed
    # Labels can be set without `quorate deploy`. Even then, two stacks never share a host.
    owners: dict[str, str] = {}
    return [route for route in routes if owners.setdefault(route.host, route.stack) == route.stack]


def _served(service: SwarmService, *, is_claimed: bool) -> list[Route]:
    """Include the previous routes of an unfinished update, whose tasks are still serving."""
    former = routes_of({service.name: service.former_spec}) if service.update in UPDATING | HALTED else []
    # The router handles two ports per service, so the port of a failed update gives way to the next one's.
    if former and is_claimed and service.update in HALTED:
        return former
    return routes_of({service.name: service.spec}) + former


def _services(engine: StackEngine) -> list[SwarmService]:
    services = sorted(map(read_service, engine.objects("service").values()), key=lambda s: s.created)
    return [
        replace(s, former_spec=_serving_spec(engine, s)) if s.update in UPDATING | HALTED else s
        for s in services
    ]


def _serving_spec(engine: StackEngine, service: SwarmService) -> Raw:
    """Swarm remembers one previous spec. After two failed updates, the serving tasks have an older one."""
    if not (stack := service.labels.get(LABEL_STACK)) or not routes_of({service.name: service.spec}):
        return service.former_spec
    state = engine.stack(stack)
    running = (task for task in state.tasks_of(service) if task.state == "running" and task.stays)
    serving = [by_path(task.template["ContainerSpec"]) for task in running if task.id in state.outdated]
    earlier = (revision.specs.get(service.name) for revision in reversed(read_revisions(engine, stack)))
    specs = filter(None, (service.former_spec, *earlier))
    return next((spec for spec in specs if by_path(container_of(spec)) in serving[:1]), service.former_spec)


def _present_image(state: StackState) -> str:
    return next((s.image for s in state.services if s.name == ROUTER and LABEL_DIGEST in s.labels), "")


def _image(state: StackState) -> str:
    if image := os.environ.get(_IMAGE_VARIABLE) or _present_image(state):
        return image
    return output_of([*lab_helper(), "proxy-image"]) if lab_helper() else _IMAGE
