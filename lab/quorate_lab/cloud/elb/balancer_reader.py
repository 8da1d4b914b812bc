"""Read the load balancers, listeners and targets from moto. The caller must hold the cloud's lock."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from moto.elbv2.models import FakeListener, elbv2_backends

from quorate_lab.cloud.balancer_views import (
    BalancerNode,
    BalancerView,
    HealthCheckView,
    ListenerView,
    TargetView,
)
from quorate_lab.cloud.elb import instance_targets as attribute
from quorate_lab.cloud.elb.alpn import ALPN_POLICIES
from quorate_lab.cloud.elb.balancer_backend import BalancerBackend
from quorate_lab.cloud.elb.instance_targets import InstanceTargetGroup
from quorate_lab.cloud.elb.network_balancer import NetworkBalancer
from quorate_lab.cloud.elb.registrations import UNHEALTHY, UNUSED


def backends_in_use() -> Iterator[BalancerBackend]:
    """Yield the Elastic Load Balancing backend of each region in use."""
    for _account, _region, backend in elbv2_backends.iter_backends():
        assert isinstance(backend, BalancerBackend)
        yield backend


def read_balancers() -> tuple[BalancerView, ...]:
    """Returns all load balancers, in the order of their creation."""
    return tuple(
        _balancer(backend, balancer) for backend in backends_in_use() for balancer in backend.balancers()
    )


def _balancer(backend: BalancerBackend, balancer: NetworkBalancer) -> BalancerView:
    nodes = (
        BalancerNode(
            zone_id=node.subnet.availability_zone_id,
            address=str(node.public_ip or node.private_ip_address),
            private_address=str(node.private_ip_address),
        )
        for node in balancer.nodes.values()
    )
    return BalancerView(
        name=balancer.name,
        dns_name=balancer.dns_name,
        scheme=balancer.scheme,
        security_groups=tuple(balancer.security_groups),
        nodes=tuple(nodes),
        listeners=tuple(_listener(backend, balancer, listener) for listener in balancer.listeners.values()),
    )


def _listener(backend: BalancerBackend, balancer: NetworkBalancer, listener: FakeListener) -> ListenerView:
    group = backend.target_group_of(listener)
    cross_zone = group.attributes[attribute.CROSS_ZONE]
    if cross_zone == attribute.AS_BALANCER:
        cross_zone = balancer.attrs[attribute.CROSS_ZONE]
    return ListenerView(
        port=int(listener.port),
        protocol=listener.protocol,
        target_group=group.arn,
        preserves_address=group.enabled(attribute.PRESERVE),
        proxy_protocol=group.enabled(attribute.PROXY_PROTOCOL),
        cross_zone=cross_zone == "true",
        check=HealthCheckView(
            path=group.health_check_path,
            codes=getattr(group, "matcher", {}).get("HttpCode", ""),
            interval=float(group.health_check_interval_seconds),
            timeout=float(group.health_check_timeout_seconds),
        ),
        targets=tuple(_targets(group)),
        certificate=_certificate(backend, listener.certificate) if listener.certificate else None,
        alpn_protocols=ALPN_POLICIES[listener.alpn_policy[0]] if listener.alpn_policy else (),
    )


def _targets(group: InstanceTargetGroup) -> Iterator[TargetView]:
    now = group.timing.clock()
    for (instance_id, port), registration in group.registrations.items():
        instance: Any = group.ec2_backend.get_instance_by_id(instance_id)
        if instance is None or instance.state != "running" or instance.launched_in.zone_id not in group.zones:
            continue
        state = registration.state(now) or UNUSED
        reset_attribute = {UNHEALTHY: attribute.END_UNHEALTHY, UNUSED: attribute.END_DRAINED}.get(state)
        yield TargetView(
            instance_id=instance_id,
            zone_id=instance.launched_in.zone_id,
            address=instance.private_ip,
            port=port,
            health_port=group.health_port(port),
            state=state,
            registered=registration.registered,
            known=now < registration.known_until,
            trusted=registration.trusted(now),
            ends_connections=reset_attribute is not None and group.enabled(reset_attribute),
        )


def _certificate(backend: BalancerBackend, arn: str) -> bytes | None:
    """Return a listener's key and certificate from ACM, or None for a deleted or IAM certificate."""
    from moto.acm.models import acm_backends

    bundle = acm_backends[backend.account_id][backend.region_name]._certificates.get(arn)
    return bytes(bundle.key + b"\n" + bundle.cert) if bundle else None
