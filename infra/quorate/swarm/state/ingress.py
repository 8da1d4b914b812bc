"""A snapshot of load balancer targets and published service ports."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from quorate.contract.labels import INGRESS_IN, LABEL_INGRESS
from quorate.contract.listeners import PlannedListener
from quorate.contract.published_ports import ProxyBackend, PublishedPort
from quorate.swarm.state.services import SwarmService, constraints_of

# States of a target: https://docs.aws.amazon.com/elasticloadbalancing/latest/APIReference/API_TargetHealth.html
HEALTHY = "healthy"
INITIAL = "initial"
DEREGISTERED = "draining"
"""The target is in its deregistration delay. `unhealthy.draining` applies to registered targets instead."""


@dataclass(frozen=True)
class IngressState:
    """The ingress state, which is empty if the plan has no listeners.

    `targets`: instance states by target group ARN. A group is absent if AWS did not respond.
    `deleted`: the ARNs of planned groups that do not exist.
    `starting`: the IDs of nodes where a task for a listener is not running yet. It is read only while an
    active node lacks the ingress label.
    `backends`: where the ingress stack sends requests. It is read only for `quorate cluster ingress`.
    """

    targets: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    deleted: frozenset[str] = frozenset()
    published: tuple[PublishedPort, ...] = ()
    starting: frozenset[str] = frozenset()
    backends: tuple[ProxyBackend, ...] = ()


def published_ports(service: SwarmService) -> tuple[PublishedPort, ...]:
    """Return the explicitly published ports. A port that Swarm assigns cannot be a listener target."""
    constraint = f"node.labels.{LABEL_INGRESS}=={INGRESS_IN}"
    return tuple(
        PublishedPort(
            service.name,
            entry.get("Protocol") or "tcp",
            int(entry["PublishedPort"]),
            mesh=entry.get("PublishMode") != "host",
            is_global="Global" in (service.spec.get("Mode") or {}),
            needs_label=any(rule.replace(" ", "") == constraint for rule in constraints_of(service.spec)),
        )
        for entry in (service.spec.get("EndpointSpec") or {}).get("Ports") or ()
        if entry.get("PublishedPort")
    )


def serves_on_its_node(service: SwarmService, listeners: Iterable[PlannedListener]) -> bool:
    """Return whether the service serves one of the listeners through a host-mode port."""
    own = [port for port in published_ports(service) if not port.mesh]
    return any(port.serves(listener) for listener in listeners for port in own)
