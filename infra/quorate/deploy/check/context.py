"""Gather everything that the checks need. This is the only module of the checks that performs I/O."""

from __future__ import annotations

import base64
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from http import HTTPStatus

from quorate.client.docker_cli import parse_api_version
from quorate.contract.plan import Plan
from quorate.contract.port_numbers import CREDENTIALS_PORT
from quorate.contract.volume_options import DRIVER
from quorate.deploy.check.capacity import Capacity, check_capacity
from quorate.deploy.findings import Finding
from quorate.deploy.plan.durable_zones import has_named_volumes
from quorate.deploy.plan.planner import StackPlan
from quorate.deploy.read.anonymous_volumes import AnonymousVolumes, read_anonymous_volumes
from quorate.deploy.read.cluster import Pinning, VolumeFacts
from quorate.deploy.read.compose import PASSING
from quorate.deploy.read.compose_document import ComposeDocument
from quorate.deploy.read.dependencies import Dependencies
from quorate.deploy.read.request import DeployRequest
from quorate.deploy.stack_specs import (
    FILE_KINDS,
    PREDEFINED_NETWORKS,
    Objects,
    StackSpecs,
    driver_of,
    mounts_of,
    published,
    referenced,
)
from quorate.errors import QuorateError
from quorate.placement.addresses import NetworkUse
from quorate.placement.filters import satisfies
from quorate.placement.inputs import Occupancy
from quorate.placement.offers import Offer
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.rules.local_data import data_mounts
from quorate.swarm.rules.service_roles import requested_role
from quorate.swarm.state.pins import pin_of
from quorate.swarm.state.services import Raw, SwarmService, constraints_of
from quorate.swarm.state.volumes import local_mounts

_BUILT_IN_DRIVERS = frozenset({"overlay", "default"})
_LARGER_CONFIGS_API = (1, 42)


@dataclass(frozen=True, kw_only=True)
class EngineAnswers:
    """What only the engine can say about a stack's specs."""

    api_version: str = ""
    """Read only if the stack has a config or a subpath."""
    rejections: Mapping[str, str] = field(default_factory=dict)
    """Why it rejects each invalid service."""
    changed_content: Collection[tuple[str, str]] = ()
    """The kind and name of each config and secret that exists with other content."""
    other_networks: Mapping[str, Raw] = field(default_factory=dict)
    """The networks that are referenced by ID, or that the network list omits."""
    plugins: Collection[str] = ()
    """The installed ones among the network drivers that the stack names."""
    volume_drivers: Collection[str] = ()
    """Those of all nodes. Read only if the stack names an unusual one."""


@dataclass(frozen=True, kw_only=True)
class Context:
    """The input of every check: the plan, the files that it came from, and the state of the cluster."""

    stack: str
    plan: StackPlan
    rollback: bool = False
    is_application: bool = False
    documents: Sequence[ComposeDocument] = ()
    variables: Mapping[str, str] = field(default_factory=dict, repr=False)
    """Those that the Docker CLI substitutes in the documents."""
    delete_volumes: Sequence[str] = ()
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
    facts: VolumeFacts = field(default_factory=VolumeFacts)
    pins_volumes: bool | None = True
    """The cluster's `pinVolumes`, or None if it cannot be read. Read only if the stack has local data."""
    cluster_plan: Plan | None = None
    """Read only for a stack file with a published port or a global service. None if it cannot be read."""
    anonymous: AnonymousVolumes = field(default_factory=AnonymousVolumes)
    """Those of the services in `stopped`."""
    skipped: Sequence[Finding] = ()
    """A note for each fact that could not be read."""

    @property
    def specs(self) -> StackSpecs:
        return self.plan.specs

    @property
    def is_stack_file(self) -> bool:
        return not (self.is_application or self.rollback)

    @cached_property
    def services(self) -> list[SwarmService]:
        """The services as they will be written, sorted by name."""
        return [
            SwarmService(name, version=0, spec=spec) for name, spec in sorted(self.specs.services.items())
        ]

    @cached_property
    def displaced(self) -> set[str]:
        """The services with a running task on a node that their new constraints exclude."""
        nodes = {node.id: node for node in self.now.nodes}
        before = self.plan.before
        displaced = set()
        for service in before.services:
            if service.name not in self.specs.services:
                continue
            added = set(constraints_of(self.specs.services[service.name])) - set(constraints_of(service.spec))
            used = [nodes[task.node] for task in before.serving_tasks(service) if task.node in nodes]
            if not all(satisfies(node, constraint) for node in used for constraint in added):
                displaced.add(service.name)
        return displaced

    @property
    def stopped(self) -> set[str]:
        """The existing services of which the deployment stops at least one task."""
        counts = {
            name: SwarmService(id="", version=0, spec=spec).replicas or 0
            for name, spec in self.plan.current.items()
        }
        reduced = {
            service.name for service in self.services if (service.replicas or 0) < counts.get(service.name, 0)
        }
        stopped = {*self.plan.replaced, *self.plan.resumed, *self.removed, *self.displaced, *reduced}
        return stopped & self.plan.current.keys()


def gather_context(request: DeployRequest, plan: StackPlan) -> Context:
    """Read the cluster's state. A fact that only some stacks need is read only for those."""
    context = request.ask(partial(_read_swarm, request=request, plan=plan))
    anonymous = read_anonymous_volumes(request, plan.before, context.stopped)
    has_local_mounts = any(map(local_mounts, plan.specs.services.values()))
    needs_facts = has_named_volumes(plan.specs.services) or has_local_mounts or any(anonymous.paths.values())
    facts = request.readers.volume_facts() if needs_facts else VolumeFacts()
    context = replace(context, anonymous=anonymous, facts=facts)
    if context.is_stack_file and any(
        service.is_global or published(service.spec.get("EndpointSpec")) for service in context.services
    ):
        context = replace(context, cluster_plan=facts.plan or request.readers.plan())
    if facts.plan:
        return replace(context, pins_volumes=facts.plan.pin_volumes)
    has_unpinned_data = any(data_mounts(service) and not pin_of(service.spec) for service in context.services)
    if has_unpinned_data and request.readers.pinning == Pinning():
        return replace(context, pins_volumes=request.readers.pin_setting())
    return context


def _read_swarm(engine: StackEngine, request: DeployRequest, plan: StackPlan) -> Context:
    wanted = plan.specs.services
    live = engine.objects("service")
    now = engine.occupancy()
    pruned = plan.current.keys() - wanted.keys() if request.prune else ()
    removed = {name: live[name]["ID"] for name in pruned if name in live}
    for name in removed:
        del live[name]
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
        is_application=request.rules is not None,
        documents=request.documents,
        variables=request.files.sources.docker if request.files and request.files.sources else {},
        delete_volumes=request.delete_volumes,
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
        requested_role(SwarmService(id="", version=0, spec=spec)) is not None
        or f"{CREDENTIALS_PORT}/tcp" in published(spec.get("EndpointSpec"))
        for spec in specs.values()
    )


def ask_engine(engine: StackEngine, specs: StackSpecs, existing: Objects) -> EngineAnswers:
    """Let the engine judge the specs, through requests that cannot change anything."""
    attached = {name for spec in specs.services.values() for name in referenced(spec, "network")}
    unlisted = attached - {*specs.objects["network"], *existing["network"], *PREDEFINED_NETWORKS}
    drivers = set()
    for network in specs.objects["network"].values():
        ipam = network.get("IPAM") or {}
        for driver in (network["Driver"], ipam.get("Driver")):
            if driver and driver not in _BUILT_IN_DRIVERS:
                drivers.add(driver)
    mounts = [mount for spec in specs.services.values() for mount in mounts_of(spec)]
    has_subpath = any((mount.get("VolumeOptions") or {}).get("Subpath") for mount in mounts)
    unusual_drivers = {driver for driver, _ in map(driver_of, mounts)} - {"local", DRIVER}
    return EngineAnswers(
        api_version=engine.api_version() if specs.objects["config"] or has_subpath else "",
        rejections=dict(_rejections(engine, specs)),
        changed_content=set(_changed_content(engine, specs, existing)),
        other_networks=dict(_swarm_networks(engine, unlisted)),
        plugins={driver for driver in drivers if engine.has_plugin(driver)},
        volume_drivers=engine.volume_drivers() if unusual_drivers else (),
    )


def content_size(spec: Raw) -> int:
    return len(base64.b64decode(spec.get("Data") or ""))


def size_limit(kind: str, api_version: str) -> int:
    """Return the number of bytes that a config or secret must stay below."""
    if kind == "config" and parse_api_version(api_version) >= _LARGER_CONFIGS_API:
        return 1000 * 1024
    return 500 * 1024


def _changed_content(engine: StackEngine, specs: StackSpecs, existing: Objects) -> Iterator[tuple[str, str]]:
    """Yield the kind and name of each config and secret that exists with other content."""
    for kind in FILE_KINDS:
        for name, spec in specs.objects[kind].items():
            if name not in existing[kind] or spec.get("Driver"):
                continue
            has_valid_size = 0 < content_size(spec) < size_limit(kind, engine.api_version())
            if has_valid_size and not engine.has_content(kind, existing[kind][name], spec["Data"]):
                yield kind, name


def _swarm_networks(engine: StackEngine, names: Collection[str]) -> Iterator[tuple[str, Raw]]:
    for name in sorted(names):
        if network := engine.swarm_network(name):
            yield name, network


def _rejections(engine: StackEngine, specs: StackSpecs) -> Iterator[tuple[str, str]]:
    for name, error in engine.invalid_services([spec for _, spec in sorted(specs.services.items())]):
        # The engine reports some invalid specs as internal errors.
        is_transient = error.status == HTTPStatus.INTERNAL_SERVER_ERROR and bool(PASSING.search(error.said))
        if is_transient or error.status > HTTPStatus.NOT_IMPLEMENTED:
            raise error
        reason = re.sub(r"^rpc error: code = \w+ desc = ", "", error.said)
        # The engine quotes the variable's value, which may be secret.
        # Replace a whole message that contains `expanding env "NAME=VALUE"`, and keep only NAME.
        with_value = r'(?s).*?expanding env "([^=]*)=.*'
        without_value = r"variable \1 is an invalid Go template"
        yield name, re.sub(with_value, without_value, reason)
