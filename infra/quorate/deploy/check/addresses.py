"""Check that the overlay networks have addresses for a stack's tasks and virtual IPs."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence, Set
from dataclasses import replace
from ipaddress import IPv4Network
from itertools import product

from quorate.contract.bridge_pools import BRIDGE_POOLS
from quorate.contract.overlay_subnets import DEFAULT_PREFIX, usable_addresses
from quorate.deploy.check.context import Context
from quorate.deploy.findings import Finding
from quorate.deploy.stack_specs import StackSpecs
from quorate.placement.addresses import NetworkUse
from quorate.placement.arrival import with_services
from quorate.placement.inputs import Occupancy
from quorate.swarm.state.networks import has_virtual_ip, is_attached, read_network
from quorate.swarm.state.occupancy import read_service
from quorate.swarm.state.services import START_FIRST, Raw, SwarmService


def check_network_sizes(context: Context) -> Iterator[Finding]:
    if context.networks is not None:
        yield from address_findings(
            context.networks,
            context.now,
            context.specs,
            removed=context.removed.keys(),
            replaced=context.plan.replaced,
            new_nodes=sum(context.capacity.growth.values()),
        )


def check_bridge_overlaps(context: Context) -> Iterator[Finding]:
    """A task reaches everything outside its networks through a bridge. An existing network cannot change."""
    for network in _new_networks(context.specs, existing=()):
        if network.name in context.plan.existing["network"]:
            continue
        for subnet, pool in product(_subnets(network), BRIDGE_POOLS):
            if subnet.overlaps(pool.base):
                cause = (
                    f"the subnet {subnet} of network {network.name} overlaps {pool.base}, which each node "
                    f"uses for {pool.bridge}"
                )
                remedy = "Remove the subnet, or choose one inside the cluster's `overlayCidr`"
                yield Finding("subnet-overlaps-bridge", network.name, cause, remedy)


def address_findings(
    networks: Sequence[NetworkUse],
    now: Occupancy,
    specs: StackSpecs,
    *,
    removed: Set[str],
    replaced: Set[str],
    new_nodes: int,
) -> Iterator[Finding]:
    """Count the addresses after deploying `specs`.

    `removed` and `replaced` name services, and `new_nodes` is the growth of the pools. A network is refused
    only if the deployment adds to its shortage. Tasks that may exit can take turns with an address, so they
    cause only a note.
    """
    arriving = [read_service({"ID": name, "Spec": spec}) for name, spec in specs.services.items()]
    after, _ = with_services(now, arriving, removed)
    tasks = _planned_tasks(after, specs.services, new_nodes)
    leaving = {service.id for service in now.services if service.name in {*removed, *specs.services}}
    created = list(_new_networks(specs, networks))
    yield from _ingress_overlaps(created, networks)
    for network in (*networks, *created):
        users = {name: spec for name, spec in specs.services.items() if is_attached(spec, network)}
        if not users or not network.size:
            continue
        new_virtual_ips = {name for name, spec in users.items() if has_virtual_ip(spec)}
        new_node_ids = [f"new {number}" for number in range(new_nodes)]
        others = replace(
            network,
            tasks=tuple((service, node) for service, node in network.tasks if service not in leaving),
            virtual_ips=(network.virtual_ips - leaving) | new_virtual_ips,
            all_nodes=(*network.all_nodes, *new_node_ids),
        )
        lasting = [name for name, spec in users.items() if not _may_exit(spec)]
        certain = [task for name in lasting for task in tasks[name]]
        exiting = [name for name in users if name not in lasting]
        brief = [task for name in exiting for task in tasks[name]]
        # Tasks that exit can take turns, but the network must have an address for at least one task.
        required = certain or brief[:1]
        best_case = replace(others, tasks=(*others.tasks, *required))
        worst_case = replace(others, tasks=(*others.tasks, *certain, *brief))
        overlapping = [
            name for name in lasting if name in replaced and tasks[name] and _starts_first(users[name])
        ]
        if best_case.free < 0 and best_case.needed > network.needed:
            cause = f"{best_case.title} is too small: {best_case.summary}"
            yield Finding("network-full", network.name, cause, best_case.remedy)
        elif overlapping and max(best_case.free, network.free) <= 0:
            cause = (
                f"{best_case.title} has no address for the extra task of the start-first update of "
                f"{overlapping[0]}: {best_case.summary}"
            )
            remedy = f"Use the order stop-first. {best_case.remedy}"
            yield Finding("network-full", network.name, cause, remedy)
        elif worst_case.nearly_full:
            state = "nearly full" if worst_case.free > 0 else "full"
            cause = f"{worst_case.title} will be {state}: {worst_case.summary}"
            yield Finding("network-nearly-full", network.name, cause, worst_case.remedy)


def _planned_tasks(
    after: Occupancy, specs: Mapping[str, Raw], new_nodes: int
) -> dict[str, list[tuple[str, str]]]:
    """Return, by service name, the service and node of each task that needs an address at the same time."""
    names = {service.id: service.name for service in after.services if service.name in specs}
    planned: dict[str, list[tuple[str, str]]] = defaultdict(list)
    for task in after.tasks:
        if task.service in names:
            name = names[task.service]
            planned[name].append((name, task.node))
    for name, spec in specs.items():
        service = SwarmService(id="", version=0, spec=spec)
        count = service.replicas or 0
        if service.is_job:
            count = (spec["Mode"].get("ReplicatedJob") or {}).get("MaxConcurrent", 1)
        # Tasks get their addresses before they are scheduled.
        unplaced = count - len(planned[name])
        for number in range(unplaced):
            node = f"new {number % new_nodes}" if new_nodes else ""
            planned[name].append((name, node))
    return planned


def _new_networks(specs: StackSpecs, existing: Sequence[NetworkUse]) -> Iterator[NetworkUse]:
    for name in sorted(specs.objects["network"].keys() - {network.name for network in existing}):
        network = read_network({**specs.objects["network"][name], "Id": name, "Scope": "swarm"})
        if network:
            yield network if network.subnet else replace(network, size=usable_addresses(DEFAULT_PREFIX))


def _ingress_overlaps(created: Sequence[NetworkUse], existing: Sequence[NetworkUse]) -> Iterator[Finding]:
    """Swarm accepts a network inside the ingress subnet, but never allocates it."""
    ingress_networks = [network for network in existing if network.ingress]
    for ingress, network in product(ingress_networks, created):
        if any(a.overlaps(b) for a, b in product(_subnets(ingress), _subnets(network))):
            cause = f"{network.title} overlaps {ingress.title}"
            remedy = (
                "Choose another subnet, or remove it. To keep it, create the cluster with another "
                "`overlayCidr`"
            )
            yield Finding("subnet-in-use", network.name, cause, remedy)


def _subnets(network: NetworkUse) -> list[IPv4Network]:
    return [IPv4Network(subnet, strict=False) for subnet in network.subnet.split(", ") if subnet]


def _may_exit(spec: Raw) -> bool:
    service = SwarmService(id="", version=0, spec=spec)
    return service.is_job or service.restart_condition != "any"


def _starts_first(spec: Raw) -> bool:
    return bool((spec.get("UpdateConfig") or {}).get("Order") == START_FIRST)
