"""Check published ports against the nodes' own ports and those of other services."""

from __future__ import annotations

from collections.abc import Container, Iterator, Mapping
from graphlib import CycleError, TopologicalSorter

from quorate.contract.port_numbers import GOSSIP_PORT, MANAGER_PORT, OVERLAY_PORT, SAMPLES_PORT
from quorate.operations.deploy.stack_specs import Problem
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
Ports = Mapping[str, str]
"""Publish modes by port, such as `80/tcp`."""


def port_problems(wanted: Mapping[str, Raw], live: Mapping[str, Raw]) -> Iterator[Problem]:
    """Check the `wanted` specs. `live` has the engine's entries for all services that are not removed."""
    final = {name: _held(raw) for name, raw in live.items()}
    final |= {name: published(spec.get("EndpointSpec")) for name, spec in wanted.items()}
    for name in sorted(wanted):
        for port in sorted(final[name].keys() & RESERVED.keys()):
            message = (
                f"{name} publishes port {port}, which would capture the nodes' {RESERVED[port]} traffic. "
                "Publish another port"
            )
            yield Problem("reserved-port", name, message)
        for other in sorted(ports for ports in final if ports not in wanted or ports < name):
            if ports := _conflicts(final[name], final[other]):
                message = f"{name} publishes port {ports}, which service {other} uses. Publish another port"
                yield Problem("port-in-use", name, message)
    try:
        write_order(wanted, live)
    except CycleError as error:
        names = sorted(set(error.args[1]))
        message = f"{' and '.join(names)} exchange published ports. Release one port in a separate deployment"
        yield Problem("port-in-use", names[0], message)


def write_order(wanted: Mapping[str, Raw], live: Mapping[str, Raw], first: Container[str] = ()) -> list[str]:
    """Order services so that a port is released before it is published again. Raises CycleError.

    Where the ports allow it, the services named in `first` precede the others.
    """
    holders = port_holders(wanted, live)
    names = sorted(wanted, key=lambda name: (name not in first, name))
    return list(TopologicalSorter({name: holders[name] for name in names}).static_order())


def port_holders(wanted: Mapping[str, Raw], live: Mapping[str, Raw]) -> dict[str, list[str]]:
    """Return, for each of the `wanted` services, the others among them that now hold one of its ports."""
    held = {name: _held(live[name]) for name in wanted if name in live}
    ports = {name: published(spec.get("EndpointSpec")) for name, spec in wanted.items()}
    return {
        name: [other for other in held if other != name and _conflicts(own, held[other])]
        for name, own in ports.items()
    }


def published(endpoint: Raw | None) -> Ports:
    return {
        f"{port['PublishedPort']}/{(port.get('Protocol') or 'tcp').lower()}": (
            port.get("PublishMode") or "ingress"
        ).lower()
        for port in (endpoint or {}).get("Ports") or ()
        if port.get("PublishedPort")
    }


def _held(raw: Raw) -> Ports:
    """Return a service's ports, including those that Swarm has assigned."""
    return {**published(raw.get("Endpoint")), **published(raw["Spec"].get("EndpointSpec"))}


def _conflicts(ports: Ports, other: Ports) -> str:
    """List the conflicting ports. Services can share a host port, because they can run on different nodes."""
    shared = sorted(ports.keys() & other.keys())
    return ", ".join(port for port in shared if {ports[port], other[port]} != {"host"})
