"""The swarm's side of ingress, as the leader's steward answers it to `quorate cluster ingress`."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from quorate.contract.listeners import PlannedListener, read_listener


@dataclass(frozen=True)
class PublishedPort:
    """A port that a service, given by name, opens on nodes; `protocol` is tcp, udp or sctp.

    `mesh`: on every node by the routing mesh; otherwise only where a task runs. `is_global`: the service has
    a task on every node that fits. `needs_label`: it runs only on nodes with the label `quorate.ingress`.
    """

    service: str
    protocol: str
    port: int
    mesh: bool = False
    is_global: bool = False
    needs_label: bool = False

    def serves(self, listener: PlannedListener) -> bool:
        """Says whether the listener's connections arrive at this port."""
        return (self.protocol, self.port) == (node_protocol(listener), listener.target)

    def answers_checks(self, listener: PlannedListener) -> bool:
        """Says whether the listener's health checks arrive at this port."""
        return (self.protocol, self.port) == ("tcp", listener.health_port)


@dataclass(frozen=True)
class SwarmIngress:
    """The plan's listeners, and the ports that services publish.

    `without_tasks`: the names of the services among them of which no task is alive. `labelled`: by a
    listener's name the instances that are to be its targets, as their node has the label `quorate.ingress`.
    """

    listeners: tuple[PlannedListener, ...] = ()
    published: tuple[PublishedPort, ...] = ()
    without_tasks: tuple[str, ...] = ()
    labelled: Mapping[str, tuple[str, ...]] = field(default_factory=dict)


def node_protocol(listener: PlannedListener) -> str:
    """Returns the protocol in which a listener's traffic reaches the nodes: TLS ends at the load balancer."""
    return "udp" if listener.protocol == "udp" else "tcp"


def read_swarm_ingress(raw: Mapping[str, Any]) -> SwarmIngress:
    """Returns the steward's answer. Raises KeyError, TypeError or ValueError if it is none."""
    return SwarmIngress(
        listeners=tuple(map(read_listener, raw["listeners"])),
        published=tuple(
            PublishedPort(
                str(one["service"]),
                str(one["protocol"]),
                int(one["port"]),
                one["mesh"] is True,
                one["is_global"] is True,
                one["needs_label"] is True,
            )
            for one in raw["published"]
        ),
        without_tasks=tuple(map(str, raw["without_tasks"])),
        labelled={str(name): tuple(map(str, ids)) for name, ids in raw["labelled"].items()},
    )
