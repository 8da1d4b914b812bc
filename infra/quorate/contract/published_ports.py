"""The published ports that the leader's steward reports to `quorate cluster ingress`."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from quorate.contract.listeners import PlannedListener


@dataclass(frozen=True)
class PublishedPort:
    """A port that a service publishes. `protocol` is tcp, udp or sctp.

    With `mesh`, the port is open on every node; otherwise only where a task runs. `is_global` marks a global
    service, and `needs_label` one that is constrained to nodes labelled `quorate.ingress`.
    """

    service: str
    protocol: str
    port: int
    mesh: bool = False
    is_global: bool = False
    needs_label: bool = False

    def serves(self, listener: PlannedListener) -> bool:
        """Return whether the listener's connections arrive at this port."""
        return (self.protocol, self.port) == (node_protocol(listener), listener.target)

    def answers_checks(self, listener: PlannedListener) -> bool:
        """Return whether the listener's health checks arrive at this port."""
        return (self.protocol, self.port) == ("tcp", listener.health_port)

    def is_reached(self, listeners: Iterable[PlannedListener]) -> bool:
        return any(self.serves(listener) or self.answers_checks(listener) for listener in listeners)


@dataclass(frozen=True)
class ProxyBackend:
    """A name in a proxy's routes, and the services that have it. `ambiguous` means in several stacks."""

    proxy: str
    name: str
    services: tuple[str, ...] = ()
    ambiguous: bool = False


@dataclass(frozen=True)
class SwarmIngress:
    """The planned listeners and the published ports.

    `without_tasks` names the publishing services that have no running task. `labelled` maps each listener to
    its expected targets: the instances whose nodes are labelled `quorate.ingress`. `backends` is None from
    an older leader.
    """

    listeners: tuple[PlannedListener, ...] = ()
    published: tuple[PublishedPort, ...] = ()
    without_tasks: tuple[str, ...] = ()
    labelled: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    backends: tuple[ProxyBackend, ...] | None = None


def node_protocol(listener: PlannedListener) -> str:
    """Return the protocol between a listener and the nodes. The load balancer terminates TLS."""
    return "udp" if listener.protocol == "udp" else "tcp"
