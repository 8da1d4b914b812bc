"""The targets of a cluster's load balancers at one moment, and the ports that services publish for them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from quorate.contract.labels import INGRESS_IN, LABEL_INGRESS
from quorate.contract.listeners import PlannedListener
from quorate.contract.published_ports import PublishedPort
from quorate.swarm.state.services import SwarmService, constraints_of

# States of a target: https://docs.aws.amazon.com/elasticloadbalancing/latest/APIReference/API_TargetHealth.html
HEALTHY, INITIAL = "healthy", "initial"
DEREGISTERED = "draining"
"""It was deregistered, and its delay is not over. `unhealthy.draining` is that of a registered target."""


@dataclass(frozen=True)
class IngressState:
    """One look at ingress; it is empty where the plan has no listeners.

    `targets`: by a target group's ARN the state of each instance in it; a group is missing if AWS did not
    answer. `deleted`: the ARNs of planned groups that do not exist. `starting`: the ids of nodes on which a
    task that is to serve a listener does not run yet; asked only while an active node lacks the label.
    """

    targets: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    deleted: frozenset[str] = frozenset()
    published: tuple[PublishedPort, ...] = ()
    starting: frozenset[str] = frozenset()


def published_ports(service: SwarmService) -> tuple[PublishedPort, ...]:
    """Return the ports that the service's spec names; one that Swarm chooses is nobody's target."""
    bound = f"node.labels.{LABEL_INGRESS}=={INGRESS_IN}"
    return tuple(
        PublishedPort(
            service.name,
            one.get("Protocol") or "tcp",
            int(one["PublishedPort"]),
            mesh=one.get("PublishMode") != "host",
            is_global="Global" in (service.spec.get("Mode") or {}),
            needs_label=any(rule.replace(" ", "") == bound for rule in constraints_of(service.spec)),
        )
        for one in (service.spec.get("EndpointSpec") or {}).get("Ports") or ()
        if one.get("PublishedPort")
    )


def serves_on_its_node(service: SwarmService, listeners: Iterable[PlannedListener]) -> bool:
    """Say whether a node stops to answer one of the listeners when the service's task there stops."""
    own = [port for port in published_ports(service) if not port.mesh]
    return any(port.serves(listener) for listener in listeners for port in own)
