"""The Network Load Balancers, their listeners, and the groups of nodes behind each listener.

Groups are attached by resources of their own, so a listener that comes or goes changes no group and no launch
template. A group goes on judging its instances by EC2 alone: a load balancer's health check never ends one.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import pulumi
from pulumi_aws import autoscaling, lb

from quorate.components.groups import GroupDependencies
from quorate.components.ingress_firewall import IngressFirewall
from quorate.components.listener_targets import attached_groups
from quorate.components.naming import child
from quorate.contract.zone_types import ZoneId
from quorate.settings.ingress_keys import ListenerKeys
from quorate.settings.ways_in import Scheme, scheme_of, schemes

TLS_POLICY = "ELBSecurityPolicy-TLS13-1-2-2021-06"
"""TLS 1.2 and 1.3. The default of AWS's API takes TLS 1.0 as well."""


class IngressBalancers(pulumi.ComponentResource):
    """One load balancer for each scheme that a listener needs. `output` is the stack's output `ingress`."""

    output: dict[str, Any]

    def __init__(
        self,
        name: str,
        dependencies: GroupDependencies,
        *,
        target_groups: Mapping[str, lb.TargetGroup],
        groups: Mapping[str, autoscaling.Group],
        opts: pulumi.ResourceOptions | None = None,
    ) -> None:
        """`target_groups` are by the listener's name, `groups` by their name on AWS."""
        super().__init__("quorate:components:IngressBalancers", name, None, opts)
        self._dependencies = dependencies
        settings, naming = dependencies.settings, dependencies.naming
        self._firewall = IngressFirewall(
            naming.logical("ingress-firewall"),
            settings=settings,
            network=dependencies.network,
            nodes=dependencies.firewall.nodes,
            naming=naming,
            opts=child(self),
        )
        balancers = {scheme: self._balancer(scheme) for scheme in schemes(settings)}
        for listener in settings.ingress:
            attached = {group: groups[group] for group in attached_groups(naming, settings, listener)}
            self._listener(listener, balancers[scheme_of(listener)], target_groups[listener.name], attached)
        self.output = {
            "dnsName": next(iter(balancers.values())).dns_name,
            "loadBalancers": {
                scheme.value: {
                    "name": naming.balancer(scheme),
                    "arn": balancer.arn,
                    "dnsName": balancer.dns_name,
                    "zoneId": balancer.zone_id,
                    "subnets": self._subnets(scheme),
                    "protected": settings.protect,
                }
                for scheme, balancer in balancers.items()
            },
            "targetGroups": {listener: group.arn for listener, group in target_groups.items()},
            "securityGroup": self._firewall.group.id,
        }
        self.register_outputs({})

    def _subnets(self, scheme: Scheme) -> dict[ZoneId, pulumi.Input[str]]:
        """Returns a subnet of every zone, also of one without targets: none can leave a load balancer."""
        network = self._dependencies.network
        return dict(network.private if scheme is Scheme.INTERNAL else network.public)

    def _balancer(self, scheme: Scheme) -> lb.LoadBalancer:
        settings, naming = self._dependencies.settings, self._dependencies.naming
        name = naming.balancer(scheme)
        return lb.LoadBalancer(
            naming.logical(f"ingress-{scheme}"),
            name=name,
            load_balancer_type="network",
            internal=scheme is Scheme.INTERNAL,
            subnets=list(self._subnets(scheme).values()),
            # One that is made without a security group can never get one.
            security_groups=[self._firewall.group.id],
            enable_cross_zone_load_balancing=settings.cross_zone,
            enable_deletion_protection=settings.protect,
            tags=naming.tags(name),
            opts=pulumi.ResourceOptions(
                parent=self,
                # AWS refuses an internet-facing one in a VPC whose internet gateway is not there yet.
                depends_on=list(self._dependencies.prerequisites),
                # A target group serves one load balancer at a time.
                delete_before_replace=True,
                protect=settings.protect,
            ),
        )

    def _listener(
        self,
        listener: ListenerKeys,
        balancer: lb.LoadBalancer,
        target_group: lb.TargetGroup,
        groups: Mapping[str, autoscaling.Group],
    ) -> None:
        naming = self._dependencies.naming
        attachments = [
            autoscaling.Attachment(
                naming.logical(f"ingress-{listener.name}/{name.removeprefix(f'{naming.cluster}-')}"),
                autoscaling_group_name=group.name,
                lb_target_group_arn=target_group.arn,
                opts=child(self),
            )
            for name, group in groups.items()
        ]
        # Named by its port: one that is renamed would otherwise be made while the former still has the port.
        part = f"ingress-{scheme_of(listener)}-{listener.port}"
        lb.Listener(
            naming.logical(part),
            load_balancer_arn=balancer.arn,
            port=listener.port,
            protocol=listener.protocol.upper(),
            certificate_arn=naming.input(listener.certificate) if listener.certificate else None,
            ssl_policy=TLS_POLICY if listener.certificate else None,
            default_actions=[lb.ListenerDefaultActionArgs(type="forward", target_group_arn=target_group.arn)],
            tags=naming.tags(f"{naming.cluster}-{part}", listener=listener.name),
            opts=pulumi.ResourceOptions(
                parent=self,
                # It opens once its way to the nodes is there, and closes before that goes.
                depends_on=[self._firewall, *attachments],
                # The provider would keep the TLS policy of a listener that no longer speaks TLS.
                replace_on_changes=["protocol"],
                delete_before_replace=True,
            ),
        )
