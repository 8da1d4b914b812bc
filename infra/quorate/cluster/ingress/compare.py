"""Compare published ports with listeners, security group rules and targets, without I/O.

A connection needs an inbound rule, a listener, two rules between load balancer and node, a healthy target and
a published port. Each missing part is reported with its fix.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import dataclass

from quorate.cluster.ingress.load_balancers import (
    EVERY_PROTOCOL,
    AwsIngress,
    FoundBalancer,
    FoundRule,
    FoundTarget,
)
from quorate.contract.labels import INGRESS_IN, LABEL_INGRESS
from quorate.contract.listeners import PlannedListener
from quorate.contract.port_numbers import HEALTH_PORT, PROXY_HEALTH_PORT
from quorate.contract.published_ports import ProxyBackend, PublishedPort, SwarmIngress, node_protocol
from quorate.suggestions import suggest
from quorate.swarm.state.ingress import DEREGISTERED, HEALTHY, INITIAL

REPAIR = "Run pulumi up --refresh"
CONSTRAINT = f"node.labels.{LABEL_INGRESS}=={INGRESS_IN}"


@dataclass(frozen=True)
class IngressGap:
    """A faulty part of the ingress path. `part` is service, listener, rule, target or certificate."""

    about: str
    part: str
    text: str


def find_gaps(swarm: SwarmIngress, aws: AwsIngress, ignored: Collection[int] = ()) -> list[IngressGap]:
    """Return the problems of each listener. Ports in `ignored` intentionally have no listener."""
    gaps: list[IngressGap] = []
    for listener in swarm.listeners:
        balancer = aws.balancers.get(listener.balancer)
        targets = aws.targets.get(listener.target_group)
        parts = {
            "listener": _at_balancer(listener, balancer),
            "rule": _in_rules(listener, balancer, targets or (), aws.rules) if balancer else (),
            "service": (*_in_services(listener, swarm), *_in_health_service(listener, swarm)),
            "target": _in_targets(listener, targets, swarm),
        }
        for part, texts in parts.items():
            gaps += [IngressGap(f"listener {listener.name}", part, text) for text in texts]
    for balancer in aws.balancers.values():
        gaps += _unplanned(balancer, swarm, aws.rules)
    for port in swarm.published:
        if port.port not in ignored and not _is_reached(port, swarm):
            text = (
                f"it publishes {port.port}/{port.protocol}, but no listener forwards to that port. Add one "
                f"to `ingress` in the stack's configuration, or pass --ignore {port.port}"
            )
            gaps.append(IngressGap(f"service {port.service}", "listener", text))
    return gaps + [_ambiguous(backend) for backend in swarm.backends or () if backend.ambiguous]


def _ambiguous(backend: ProxyBackend) -> IngressGap:
    text = (
        f"its backend {backend.name} is a name of {', '.join(backend.services)}, so they share its requests. "
        "Deploy it with INGRESS_BACKEND set to the full name of the right one, or edit its routes"
    )
    return IngressGap(f"service {backend.proxy}", "service", text)


def _is_reached(port: PublishedPort, swarm: SwarmIngress) -> bool:
    if swarm.listeners and port.protocol == "tcp" and port.port in {HEALTH_PORT, PROXY_HEALTH_PORT}:
        # The health service publishes both ports, whichever one the listeners check.
        return True
    return port.is_reached(swarm.listeners)


def _at_balancer(listener: PlannedListener, balancer: FoundBalancer | None) -> Iterator[str]:
    if balancer is None:
        yield f"the load balancer {listener.balancer} does not exist. {REPAIR}"
        return
    if balancer.state != "active":
        state = f"{balancer.state}, not active"
        yield f"the load balancer {listener.balancer} is {state}. Try again in a few minutes"
    target_group = balancer.forwards.get((listener.protocol, listener.port))
    if target_group is None:
        yield f"the load balancer does not listen on {listener.port}/{listener.protocol}. {REPAIR}"
    elif target_group != listener.target_group:
        yield f"the load balancer sends {listener.port}/{listener.protocol} to another target group. {REPAIR}"


def _in_rules(
    listener: PlannedListener,
    balancer: FoundBalancer,
    targets: Collection[FoundTarget],
    rules: Collection[FoundRule],
) -> Iterator[str]:
    protocol = node_protocol(listener)
    inbound = [rule for rule in rules if rule.group in balancer.groups and not rule.outbound]
    for source in listener.sources:
        if not any(rule.opens(protocol, listener.port) and rule.covers(source) for rule in inbound):
            yield f"no rule lets {source} reach {listener.port}/{protocol} of the load balancer. {REPAIR}"
    # Instances in a group share their security groups. A terminated instance has none.
    group_sets = sorted({target.groups for target in targets if target.groups})
    yield from _to_nodes(balancer, group_sets, rules, protocol, listener.target)
    if (protocol, listener.target) != ("tcp", listener.health_port):
        yield from _to_nodes(balancer, group_sets, rules, "tcp", listener.health_port)


def _to_nodes(
    balancer: FoundBalancer,
    group_sets: Collection[Collection[str]],
    rules: Collection[FoundRule],
    protocol: str,
    port: int,
) -> Iterator[str]:
    """Check one port between the load balancer and the nodes, given their sets of security groups."""
    outbound = [
        rule
        for rule in rules
        if rule.group in balancer.groups and rule.outbound and rule.opens(protocol, port)
    ]
    inbound = [rule for rule in rules if not rule.outbound and rule.opens(protocol, port)]
    can_send = True
    can_receive = True
    direct: set[tuple[str, str]] = set()
    for groups in group_sets:
        node_rules = [rule for rule in inbound if rule.group in groups]
        if not any(rule.names_addresses or rule.peer in groups for rule in outbound):
            can_send = False
        if not any(rule.peer in balancer.groups for rule in node_rules):
            can_receive = False
        direct.update((rule.group, rule.peer) for rule in node_rules if rule.names_addresses)
    if not can_send:
        yield f"no rule lets the load balancer send to {port}/{protocol} of the nodes. {REPAIR}"
    if not can_receive:
        yield f"no rule lets the nodes accept {port}/{protocol} from the load balancer. {REPAIR}"
    for group, peer in sorted(direct):
        yield f"{group} lets {peer} reach {port}/{protocol} of the nodes directly. Revoke that rule"


def _in_services(listener: PlannedListener, swarm: SwarmIngress) -> Iterator[str]:
    serving = [port for port in swarm.published if port.serves(listener)]
    wanted = f"{listener.target}/{node_protocol(listener)}"
    if not serving:
        other_protocols = [
            f"{other.service} has {other.port}/{other.protocol}"
            for other in swarm.published
            if other.port == listener.target
        ]
        yield f"no service publishes {'; '.join([wanted, *other_protocols])}. Deploy one that does"
    for port in serving:
        if port.service in swarm.without_tasks:
            yield (
                f"{port.service} publishes {wanted} but has no running tasks. See "
                f"`docker service ps {port.service}`"
            )
        if port.needs_label and not port.mesh:
            yield (
                f"{port.service} has the constraint {CONSTRAINT}, so a drain would stop it while it still "
                "receives connections. Use that constraint only on the health service"
            )


def _in_health_service(listener: PlannedListener, swarm: SwarmIngress) -> Iterator[str]:
    answering = [port for port in swarm.published if port.answers_checks(listener)]
    if not answering and (node_protocol(listener), listener.target) != ("tcp", listener.health_port):
        next_step = (
            "Publish it"
            if listener.own_health
            else "Deploy the health service from `quorate docs networking ingress-stack`"
        )
        yield f"no service publishes the health port {listener.health_port}/tcp. {next_step}"
    if listener.own_health:
        return
    for port in answering:
        if port.mesh or not port.needs_label:
            yield (
                f"{port.service} would keep passing health checks on a drained node. Publish {port.port} in "
                f"host mode, and add the constraint {CONSTRAINT}"
            )


def _in_targets(
    listener: PlannedListener, targets: Collection[FoundTarget] | None, swarm: SwarmIngress
) -> Iterator[str]:
    if targets is None:
        yield f"its target group does not exist. {REPAIR}"
        return
    registered = {target.instance: target for target in targets if target.state != DEREGISTERED}
    expected = swarm.labelled.get(listener.name, ())
    if missing := [instance for instance in expected if instance not in registered]:
        yield (
            f"not registered, though labelled {LABEL_INGRESS}: {', '.join(missing)}. Run "
            f"{suggest('cluster status')} to see what the steward is waiting for"
        )
    states = {target.state for target in targets}
    if HEALTHY not in states:
        new = " (a new target takes about three minutes)" if INITIAL in states else ""
        yield f"no target is healthy{new}. See {suggest('cluster services')}"
    elif any(port.answers_checks(listener) and (port.mesh or port.is_global) for port in swarm.published):
        # Where only some nodes run a task, the others are meant to fail the check.
        expected_targets = [registered[instance] for instance in expected if instance in registered]
        for target in expected_targets:
            if target.state not in {HEALTHY, INITIAL}:
                yield f"{target.instance} is {target.state} ({target.reason}). Check the tasks on that node"


def _unplanned(
    balancer: FoundBalancer, swarm: SwarmIngress, rules: Collection[FoundRule]
) -> Iterator[IngressGap]:
    about = f"load balancer {balancer.name}"
    planned = {
        (listener.protocol, listener.port)
        for listener in swarm.listeners
        if listener.balancer == balancer.name
    }
    for protocol, port in sorted(balancer.forwards.keys() - planned):
        text = f"it listens on {port}/{protocol}, which the stack does not define. Delete that listener"
        yield IngressGap(about, "listener", text)
    for rule in rules:
        if rule.outbound or rule.group not in balancer.groups:
            continue
        if not any(_is_rule_of(listener, rule) for listener in swarm.listeners):
            text = (
                f"{rule.group} lets {rule.peer} reach {_ports(rule)}, which matches no listener. Revoke the "
                "rule"
            )
            yield IngressGap(about, "rule", text)


def _is_rule_of(listener: PlannedListener, rule: FoundRule) -> bool:
    opens_only_its_port = len(rule.ports) == 1 and listener.port in rule.ports
    return rule.protocol == node_protocol(listener) and opens_only_its_port and rule.peer in listener.sources


def _ports(rule: FoundRule) -> str:
    if rule.protocol not in {"tcp", "udp"}:
        return "every port" if rule.protocol == EVERY_PROTOCOL else f"protocol {rule.protocol}"
    first, last = rule.ports[0], rule.ports[-1]
    return f"{first}/{rule.protocol}" if first == last else f"{first}-{last}/{rule.protocol}"
