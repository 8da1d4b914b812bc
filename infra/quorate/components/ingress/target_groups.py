"""One target group per listener, declared before the plan because the plan contains their ARNs."""

from __future__ import annotations

from collections.abc import Mapping

import pulumi
from pulumi_aws import lb

from quorate.components.naming import Naming, child
from quorate.components.vpc.network_ids import NetworkIds
from quorate.contract.listeners import PlannedListener
from quorate.layout import slots
from quorate.settings import Settings
from quorate.settings.network.load_balancers import health_probe, scheme_of, source_networks, target_pools
from quorate.settings.schema.ingress import ClientAddress, ListenerKeys

# The AWS minimums. A dead node receives connections for interval x threshold + timeout.
CHECK_SECONDS = 5
CHECK_TIMEOUT_SECONDS = 2
CHECK_THRESHOLD = 2
PASSING_CODES = "200-399"


def declare_target_groups(
    parent: pulumi.Resource, settings: Settings, network: NetworkIds, naming: Naming
) -> dict[str, lb.TargetGroup]:
    """Declare the target groups and return them by listener name."""
    return {
        listener.name: _target_group(parent, listener, settings, network, naming)
        for listener in settings.ingress
    }


def attached_groups(naming: Naming, settings: Settings, listener: ListenerKeys) -> tuple[str, ...]:
    """Return the names of the Auto Scaling groups that register their instances as a listener's targets."""
    return _groups(naming, settings, listener, with_managers=settings.attach_managers)


def _groups(
    naming: Naming, settings: Settings, listener: ListenerKeys, *, with_managers: bool
) -> tuple[str, ...]:
    managers = (
        slots(settings.zones, settings.spread) if with_managers and settings.managers_schedulable else ()
    )
    return (
        *(naming.slot_group(slot.name) for slot in managers),
        *(naming.pool_group(pool) for pool in target_pools(settings, listener)),
    )


def planned_listeners(
    target_groups: Mapping[str, lb.TargetGroup], settings: Settings, network: NetworkIds, naming: Naming
) -> pulumi.Output[list[PlannedListener]]:
    """Return the plan's listeners, which resolve once the target groups exist."""

    def planned(listener: ListenerKeys, arn: str) -> PlannedListener:
        question = health_probe(listener)
        return PlannedListener(
            name=listener.name,
            port=listener.port,
            protocol=listener.protocol,
            target=listener.target_port,
            target_group=arn,
            balancer=naming.balancer(scheme_of(listener)),
            groups=_groups(naming, settings, listener, with_managers=True),
            sources=tuple(map(str, source_networks(listener, network.blocks))),
            client_address=listener.client_address.value,
            health_port=question.port,
            health_path=question.path,
            own_health=listener.health is not None,
            http2=listener.http2,
            strict_checks=listener.strict_checks,
            zonal_shift=listener.zonal_shift,
        )

    # Sort by port so that reordering the configuration changes nothing.
    listeners = sorted(settings.ingress, key=lambda listener: listener.port)
    arns = pulumi.Output.all(*(target_groups[listener.name].arn for listener in listeners))
    return arns.apply(lambda known: list(map(planned, listeners, known)))


def _target_group(
    parent: pulumi.Resource, listener: ListenerKeys, settings: Settings, network: NetworkIds, naming: Naming
) -> lb.TargetGroup:
    name = naming.target_group(listener)
    udp = listener.transport == "udp"
    question = health_probe(listener)
    keep_connections = lb.TargetGroupTargetHealthStateArgs(enable_unhealthy_connection_termination=False)
    return lb.TargetGroup(
        naming.logical(f"ingress-{listener.name}"),
        name=name,
        vpc_id=network.vpc,
        target_type="instance",
        protocol=listener.transport.upper(),
        port=listener.target_port,
        deregistration_delay=settings.deregistration_delay,
        # UDP flows never close, so they would stay pinned to a removed node.
        connection_termination=udp,
        # A draining node reports unhealthy but keeps serving. UDP does not support this attribute.
        target_health_states=None if udp else [keep_connections],
        preserve_client_ip="true" if listener.client_address is ClientAddress.PRESERVE else "false",
        proxy_protocol_v2=listener.client_address is ClientAddress.PROXY_PROTOCOL,
        health_check=lb.TargetGroupHealthCheckArgs(
            protocol="HTTP" if question.path else "TCP",
            port=str(question.port),
            # Pass empty strings. If omitted, the provider keeps the old HTTP values and then rejects them.
            path=question.path,
            matcher=PASSING_CODES if question.path else "",
            interval=CHECK_SECONDS,
            timeout=CHECK_TIMEOUT_SECONDS,
            healthy_threshold=CHECK_THRESHOLD,
            unhealthy_threshold=CHECK_THRESHOLD,
        ),
        tags=naming.tags(name, listener=listener.name),
        # Create a replacement first, under a new name: AWS cannot delete a target group that is in use.
        opts=child(parent),
    )
