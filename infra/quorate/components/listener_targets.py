"""One target group for each listener. They come before the plan, which names them to the steward."""

from __future__ import annotations

from collections.abc import Mapping

import pulumi
from pulumi_aws import lb

from quorate.components.naming import Naming, child
from quorate.components.network_ids import NetworkIds
from quorate.contract.listeners import PlannedListener
from quorate.layout import slots
from quorate.settings import Settings
from quorate.settings.ingress_keys import ClientAddress, ListenerKeys
from quorate.settings.ways_in import health_question, scheme_of, source_networks, target_pools

# The least that AWS takes: a dead node gets connections until interval x threshold + timeout have passed.
CHECK_SECONDS = 5
CHECK_TIMEOUT_SECONDS = 2
CHECK_THRESHOLD = 2
PASSING_CODES = "200-399"


def declare_target_groups(
    parent: pulumi.Resource, settings: Settings, network: NetworkIds, naming: Naming
) -> dict[str, lb.TargetGroup]:
    """Declares the target groups, and returns each by the name of its listener."""
    return {one.name: _target_group(parent, one, settings, network, naming) for one in settings.ingress}


def attached_groups(naming: Naming, settings: Settings, listener: ListenerKeys) -> tuple[str, ...]:
    """Returns the names of the Auto Scaling groups whose instances are a listener's targets."""
    managers = slots(settings.zones, settings.spread) if settings.managers_schedulable else ()
    return (
        *(naming.slot_group(slot.name) for slot in managers),
        *(naming.pool_group(pool) for pool in target_pools(settings, listener)),
    )


def planned_listeners(
    target_groups: Mapping[str, lb.TargetGroup], settings: Settings, network: NetworkIds, naming: Naming
) -> pulumi.Output[list[PlannedListener]]:
    """Returns the listeners as the plan carries them, once their target groups are there."""

    def planned(listener: ListenerKeys, arn: str) -> PlannedListener:
        question = health_question(listener)
        return PlannedListener(
            name=listener.name,
            port=listener.port,
            protocol=listener.protocol,
            target=listener.target_port,
            target_group=arn,
            balancer=naming.balancer(scheme_of(listener)),
            groups=attached_groups(naming, settings, listener),
            sources=tuple(map(str, source_networks(listener, network.blocks))),
            client_address=listener.client_address.value,
            health_port=question.port,
            health_path=question.path,
            own_health=listener.health is not None,
        )

    # By port, so that another order in the configuration changes nothing.
    listeners = sorted(settings.ingress, key=lambda listener: listener.port)
    arns = pulumi.Output.all(*(target_groups[listener.name].arn for listener in listeners))
    return arns.apply(lambda known: list(map(planned, listeners, known)))


def _target_group(
    parent: pulumi.Resource, listener: ListenerKeys, settings: Settings, network: NetworkIds, naming: Naming
) -> lb.TargetGroup:
    name, udp = naming.target_group(listener), listener.transport == "udp"
    question = health_question(listener)
    keep_connections = lb.TargetGroupTargetHealthStateArgs(enable_unhealthy_connection_termination=False)
    return lb.TargetGroup(
        naming.logical(f"ingress-{listener.name}"),
        name=name,
        vpc_id=network.vpc,
        target_type="instance",
        protocol=listener.transport.upper(),
        port=listener.target_port,
        deregistration_delay=settings.deregistration_delay,
        # A flow of UDP never ends by itself, and would stay with a node that is gone.
        connection_termination=udp,
        # A node that is about to be drained says "unhealthy" while it serves on. UDP has no such attribute.
        target_health_states=None if udp else [keep_connections],
        preserve_client_ip="true" if listener.client_address is ClientAddress.PRESERVE else "false",
        proxy_protocol_v2=listener.client_address is ClientAddress.PROXY_PROTOCOL,
        health_check=lb.TargetGroupHealthCheckArgs(
            protocol="HTTP" if question.path else "TCP",
            port=str(question.port),
            # Empty and not left out: the provider would keep those of a former HTTP check, and refuse them.
            path=question.path,
            matcher=PASSING_CODES if question.path else "",
            interval=CHECK_SECONDS,
            timeout=CHECK_TIMEOUT_SECONDS,
            healthy_threshold=CHECK_THRESHOLD,
            unhealthy_threshold=CHECK_THRESHOLD,
        ),
        tags=naming.tags(name, listener=listener.name),
        # Its successor has another name and comes first: AWS deletes none that a listener leads to.
        opts=child(parent),
    )
