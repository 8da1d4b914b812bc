"""Gather everything that the checks need. This is the only module of the checks that performs I/O."""

from __future__ import annotations

import base64
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from http import HTTPStatus

from quorate.contract.port_numbers import CREDENTIALS_PORT
from quorate.errors import QuorateError
from quorate.operations.deploy.check.capacity import Capacity, check_capacity
from quorate.operations.deploy.findings import Finding
from quorate.operations.deploy.plan.planner import StackPlan
from quorate.operations.deploy.read.compose import PASSING
from quorate.operations.deploy.read.compose_document import ComposeDocument
from quorate.operations.deploy.read.dependencies import Dependencies
from quorate.operations.deploy.read.request import DeployRequest
from quorate.operations.deploy.stack_specs import (
    FILE_KINDS,
    PREDEFINED_NETWORKS,
    Objects,
    StackSpecs,
    published,
    referenced,
)
from quorate.operations.docker_cli import parse_api_version
from quorate.placement import Occupancy
from quorate.placement.addresses import NetworkUse
from quorate.placement.offers import Offer
from quorate.swarm.docker.client import EngineRefused
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.rules.service_roles import requested_role
from quorate.swarm.state.services import Raw, SwarmService

_BUILT_IN_DRIVERS = frozenset({"overlay", "default"})


@dataclass(frozen=True, kw_only=True)
class EngineAnswers:
    """What only the engine can say about a stack's specs."""

    api_version: str = ""
    """Read only if the stack has a config."""
    rejections: Mapping[str, str] = field(default_factory=dict)
    """Why it rejects each invalid service."""
    changed_content: Collection[tuple[str, str]] = ()
    """The kind and name of each config and secret that exists with other content."""
    other_networks: Mapping[str, Raw] = field(default_factory=dict)
    """The networks that are referenced by ID, or that the network list omits."""
    plugins: Collection[str] = ()
    """The installed ones among the network drivers that the stack names."""


@dataclass(frozen=True, kw_only=True)
class Context:
    """The input of every check: the plan, the files that it came from, and the state of the cluster."""

    stack: str
    plan: StackPlan
    rollback: bool = False
    documents: Sequence[ComposeDocument] = ()
    dependencies: Dependencies = field(default_factory=dict)
    live: Mapping[str, Raw]
    """The engine's entries for all of the swarm's services, except those in `removed`."""
    removed: Mapping[str, str]
    """The ID of each service that is pruned, by name."""
    now: Occupancy
    answers: EngineAnswers
    capacity: Capacity
    networks: Sequence[NetworkUse] | None
    """The addresses in use, or None if they cannot be counted."""
    role_names: Collection[str] | None
    skipped: Sequence[Finding] = ()
    """A note for each fact that could not be read."""

    @property
    def specs(self) -> StackSpecs:
        return self.plan.specs

    @cached_property
    def services(self) -> list[SwarmService]:
        """The services as they will be written, sorted by name."""
        return [SwarmService(name, 0, spec) for name, spec in sorted(self.specs.services.items())]


def gather_context(engine: StackEngine, request: DeployRequest, plan: StackPlan) -> Context:
    """Read the cluster's state. A fact that only some stacks need is read only for those."""
    wanted, live, now = plan.specs.services, engine.objects("service"), engine.occupancy()
    pruned = plan.current.keys() - wanted.keys() if request.prune else ()
    removed = {name: live.pop(name)["ID"] for name in pruned if name in live}
    skipped = []

    def offers(occupancy: Occupancy) -> Sequence[Offer]:
        try:
            return request.readers.pools(occupancy) if request.readers.pools else ()
        except QuorateError as error:
            skipped.append(f"the growth of autoscaled pools is not counted: {error}")
            return ()

    answers = ask_engine(engine, plan.specs, plan.existing)
    capacity = check_capacity(now, wanted, removed.keys(), plan.replaced, offers)
    try:
        networks = engine.count_addresses()
    except QuorateError as error:
        networks = None
        skipped.append(f"network addresses are not counted: {error}")
    return Context(
        stack=request.stack,
        plan=plan,
        rollback=request.rollback,
        documents=request.documents,
        dependencies=request.dependencies,
        live=live,
        removed=removed,
        now=now,
        answers=answers,
        capacity=capacity,
        networks=networks,
        role_names=request.readers.role_names() if involves_roles(wanted) else None,
        skipped=[Finding("check-skipped", request.stack, cause) for cause in skipped],
    )


def involves_roles(specs: Mapping[str, Raw]) -> bool:
    """Return whether a service asks for a role, or publishes the port that serves credentials."""
    return any(
        requested_role(SwarmService("", 0, spec)) is not None
        or f"{CREDENTIALS_PORT}/tcp" in published(spec.get("EndpointSpec"))
        for spec in specs.values()
    )


def ask_engine(engine: StackEngine, specs: StackSpecs, existing: Objects) -> EngineAnswers:
    """Let the engine judge the specs, through requests that cannot change anything."""
    attached = {name for spec in specs.services.values() for name in referenced(spec, "network")}
    unlisted = attached - {*specs.objects["network"], *existing["network"], *PREDEFINED_NETWORKS}
    drivers = {
        driver
        for spec in specs.objects["network"].values()
        for driver in (spec["Driver"], (spec.get("IPAM") or {}).get("Driver"))
        if driver and driver not in _BUILT_IN_DRIVERS
    }
    return EngineAnswers(
        api_version=engine.api_version() if specs.objects["config"] else "",
        rejections=dict(_rejections(engine, specs)),
        changed_content={
            (kind, name)
            for kind in FILE_KINDS
            for name, spec in specs.objects[kind].items()
            if name in existing[kind]
            and not spec.get("Driver")
            and 0 < content_size(spec) < size_limit(kind, engine.api_version())
            and not engine.has_content(kind, existing[kind][name], spec["Data"])
        },
        other_networks={name: raw for name in sorted(unlisted) if (raw := engine.swarm_network(name))},
        plugins={driver for driver in drivers if engine.has_plugin(driver)},
    )


def content_size(spec: Raw) -> int:
    return len(base64.b64decode(spec.get("Data") or ""))


def size_limit(kind: str, api_version: str) -> int:
    """Return the number of bytes that a config or secret must stay below."""
    return 1024 * (1000 if kind == "config" and parse_api_version(api_version) >= (1, 42) else 500)


def _rejections(engine: StackEngine, specs: StackSpecs) -> Iterator[tuple[str, str]]:
    for name, spec in sorted(specs.services.items()):
        try:
            engine.validate_service(spec)
        except EngineRefused as error:
            # The engine reports some invalid specs as internal errors.
            if error.status > HTTPStatus.NOT_IMPLEMENTED or (
                error.status == HTTPStatus.INTERNAL_SERVER_ERROR and PASSING.search(error.said)
            ):
                raise
            reason = re.sub(r"^rpc error: code = \w+ desc = ", "", error.said)
            # The engine quotes the variable's value, which may be secret.
            template = r"variable \1 is an invalid Go template"
            yield name, re.sub(r'(?s).*?expanding env "([^=]*)=.*', template, reason)
