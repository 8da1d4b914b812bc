"""Check published ports against the nodes' own ports and those of other services."""

from __future__ import annotations

from collections.abc import Container, Iterator, Mapping, Sequence
from graphlib import CycleError, TopologicalSorter

from quorate.contract.port_numbers import GOSSIP_PORT, MANAGER_PORT, OVERLAY_PORT, SAMPLES_PORT
from quorate.deploy.check.context import Context
from quorate.deploy.findings import Finding
from quorate.deploy.read.dependencies import Dependencies, find_cycle
from quorate.deploy.stack_specs import Ports, published
from quorate.swarm.state.services import Raw

RESERVED = {
    "22/tcp": "SSH",
    f"{MANAGER_PORT}/tcp": "Swarm management",
    f"{GOSSIP_PORT}/tcp": "Swarm gossip",
    f"{GOSSIP_PORT}/udp": "Swarm gossip",
    f"{OVERLAY_PORT}/udp": "overlay network",
    f"{SAMPLES_PORT}/tcp": "Quorate sampler",
    "9323/tcp": "Docker Engine metrics",
}
"""The routing mesh redirects a published port on every address of a node, including 127.0.0.1."""


def check_ports(context: Context) -> Iterator[Finding]:
    yield from port_problems(context.specs.services, context.live)
    holders = port_holders(context.specs.services, context.live)
    if not find_cycle(holders):
        yield from waiting_cycles(holders, context.dependencies)


def waiting_cycles(holders: Mapping[str, Sequence[str]], dependencies: Dependencies) -> Iterator[Finding]:
    """Refuse a service that needs a port from one that waits for it."""
    graph = {name: [*dependencies.get(name, ()), *others] for name, others in holders.items()}
    if names := sorted(set(find_cycle(graph))):
        cause = (
            f"{' and '.join(names)} wait for each other, through depends_on and a published port that moves "
            "between them"
        )
        yield Finding("port-in-use", names[0], cause, "Release the port in a separate deployment")


def port_problems(wanted: Mapping[str, Raw], live: Mapping[str, Raw]) -> Iterator[Finding]:
    """Check the `wanted` specs. `live` has the engine's entries for all services that are not removed."""
    final = {name: _held(raw) for name, raw in live.items()}
    final |= {name: published(spec.get("EndpointSpec")) for name, spec in wanted.items()}
    for name in sorted(wanted):
        for port in sorted(final[name].keys() & RESERVED.keys()):
            cause = f"{name} publishes port {port}, which would capture the nodes' {RESERVED[port]} traffic"
            yield Finding("reserved-port", name, cause, "Publish another port")
        for other in sorted(final):
            if other in wanted and other >= name:
                continue  # Report each pair of wanted services once.
            if ports := _conflicts(final[name], final[other]):
                cause = f"{name} publishes port {ports}, which service {other} uses"
                yield Finding("port-in-use", name, cause, "Publish another port")
    try:
        write_order(wanted, live)
    except CycleError as error:
        _, cycle = error.args
        names = sorted(set(cycle))
        cause = f"{' and '.join(names)} exchange published ports"
        yield Finding("port-in-use", names[0], cause, "Release one port in a separate deployment")


def write_order(wanted: Mapping[str, Raw], live: Mapping[str, Raw], first: Container[str] = ()) -> list[str]:
    """Order services so that a port is released before it is published again. Raises CycleError.

    Where the ports allow it, the services named in `first` precede the others.
    """
    holders = port_holders(wanted, live)
    names = sorted(name for name in wanted if name in first)
    names += sorted(name for name in wanted if name not in first)
    graph = {name: holders[name] for name in names}
    return list(TopologicalSorter(graph).static_order())


def port_holders(wanted: Mapping[str, Raw], live: Mapping[str, Raw]) -> dict[str, list[str]]:
    """Return, for each of the `wanted` services, the others among them that now hold one of its ports."""
    held = {name: _held(live[name]) for name in wanted if name in live}
    ports = {name: published(spec.get("EndpointSpec")) for name, spec in wanted.items()}
    return {
        name: [other for other in held if other != name and _conflicts(own, held[other])]
        for name, own in ports.items()
    }


def _held(raw: Raw) -> Ports:
    """Return a service's ports, including those that Swarm has assigned."""
    return {**published(raw.get("Endpoint")), **published(raw["Spec"].get("EndpointSpec"))}


def _conflicts(ports: Ports, other: Ports) -> str:
    """List the conflicting ports. Services can share a host port, because they can run on different nodes."""
    shared = sorted(ports.keys() & other.keys())
    return ", ".join(port for port in shared if ports[port] != "host" or other[port] != "host")
