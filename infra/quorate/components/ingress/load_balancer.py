"""Network Load Balancers, listeners and target group attachments.

Attachments are separate resources, so changing listeners does not modify groups or launch templates. Groups
use only EC2 health checks, so a failed load balancer check never terminates an instance.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import pulumi
from pulumi_aws import autoscaling, lb

from quorate.components.compute.auto_scaling import GroupDependencies
from quorate.components.ingress.domains import declare_alias, declare_certificate
from quorate.components.ingress.security_groups import IngressFirewall
from quorate.components.ingress.target_groups import attached_groups
from quorate.components.naming import child
from quorate.components.vpc.network import Network
from quorate.contract.zone_types import ZoneId
from quorate.settings.changes.ingress import loses_subnet
from quorate.settings.network.load_balancers import Scheme, has_zonal_shift, scheme_of, schemes
from quorate.settings.schema.ingress import ListenerKeys


class IngressBalancers(pulumi.ComponentResource):
    """One load balancer per required scheme. `output` is the `ingress` stack output."""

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
        """`target_groups` is keyed by listener name, and `groups` by AWS name."""
        super().__init__("quorate:components:IngressBalancers", name, None, opts)
        self._dependencies = dependencies
        settings = dependencies.settings
        naming = dependencies.naming
        self._firewall = IngressFirewall(
            naming.logical("ingress-firewall"),
            settings=settings,
            network=dependencies.network,
            nodes=dependencies.firewall.nodes,
            naming=naming,
            opts=child(self),
        )
        balancers = {scheme: self._balancer(scheme) for scheme in schemes(settings)}
        requested = {
            listener.all_domains: listener for listener in settings.ingress if listener.requests_certificate
        }
        self._certificates = {
            names: declare_certificate(self, listener, naming) for names, listener in requested.items()
        }
        aliases = {single.domain: single for listener in settings.ingress for single in listener.per_domain()}
        for listener in aliases.values():
            declare_alias(self, listener, balancers[scheme_of(listener)], naming)
        for listener in settings.ingress:
            attached = {group: groups[group] for group in attached_groups(naming, settings, listener)}
            self._listener(listener, balancers[scheme_of(listener)], target_groups[listener.name], attached)
        self.exports = {
            "dnsName": next(iter(balancers.values())).dns_name,
            "loadBalancers": {
                scheme.value: {
                    "name": naming.balancer(scheme),
                    "arn": balancer.arn,
                    "dnsName": balancer.dns_name,
                    "zoneId": balancer.zone_id,
                    "subnets": self._subnets(scheme),
                    "protected": settings.protect,
                    **self._alpn_output(scheme),
                }
                for scheme, balancer in balancers.items()
            },
            "targetGroups": {listener: group.arn for listener, group in target_groups.items()},
            "certificates": {
                it.name: self._certificate(it) for it in settings.ingress if it.protocol == "tls"
            },
            "securityGroup": self._firewall.group.id,
            "attachManagers": settings.attach_managers,
        }
        self.register_outputs({})

    def _subnets(self, scheme: Scheme) -> dict[ZoneId, pulumi.Input[str]]:
        """Return a subnet for every zone, even without targets, because subnets cannot be removed later."""
        network = self._dependencies.network
        return dict(network.private if scheme is Scheme.INTERNAL else network.public)

    def _balancer(self, scheme: Scheme) -> lb.LoadBalancer:
        settings = self._dependencies.settings
        naming = self._dependencies.naming
        name = naming.balancer(scheme)
        replaced = loses_subnet(settings, self._dependencies.deployed.ingress, scheme)
        return lb.LoadBalancer(
            naming.logical(f"ingress-{scheme}"),
            name=name,
            load_balancer_type="network",
            internal=scheme is Scheme.INTERNAL,
            subnets=list(self._subnets(scheme).values()),
            # Security groups cannot be added to a load balancer that was created without one.
            security_groups=[self._firewall.group.id],
            enable_cross_zone_load_balancing=settings.cross_zone,
            # The provider's default is false, so the inputs of an older stack stay as they are.
            enable_zonal_shift=has_zonal_shift(settings, scheme) or None,
            enable_deletion_protection=settings.protect,
            tags=naming.tags(name),
            opts=pulumi.ResourceOptions(
                parent=self,
                # An internet-facing load balancer requires the internet gateway to exist.
                depends_on=[item for item in self._dependencies.prerequisites if isinstance(item, Network)],
                # The provider misses a removed subnet if a new one is unknown, or if their number grows.
                replace_on_changes=["subnets"] if replaced else None,
                # A target group serves one load balancer at a time.
                delete_before_replace=True,
                protect=settings.protect,
            ),
        )

    def _certificate(self, listener: ListenerKeys) -> pulumi.Input[str] | None:
        if listener.requests_certificate:
            return self._certificates[listener.all_domains]
        return self._dependencies.naming.input(listener.certificate) if listener.certificate else None

    def _alpn_policy(self, listener: ListenerKeys) -> str | None:
        """Return the listener's ALPN policy, or None if it has never had one.

        AWS keeps a policy that an update omits, so a listener that has lost `http2` needs the policy "None".
        """
        if listener.http2:
            return "HTTP2Preferred"
        if listener.protocol == "tls" and self._dependencies.deployed.ingress.has_alpn_policy(listener.port):
            return "None"
        return None

    def _alpn_output(self, scheme: Scheme) -> dict[str, list[int]]:
        """Record the listeners that have an ALPN policy, so that later updates keep declaring one."""
        ports = [
            listener.port
            for listener in self._dependencies.settings.ingress
            if scheme_of(listener) is scheme and self._alpn_policy(listener)
        ]
        return {"alpnPorts": sorted(ports)} if ports else {}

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
        # Name it by port. Otherwise, a renamed listener would be created while the old one holds the port.
        part = f"ingress-{scheme_of(listener)}-{listener.port}"
        lb.Listener(
            naming.logical(part),
            load_balancer_arn=balancer.arn,
            port=listener.port,
            protocol=listener.protocol.upper(),
            certificate_arn=self._certificate(listener),
            ssl_policy=self._dependencies.settings.tls_policy if listener.protocol == "tls" else None,
            alpn_policy=self._alpn_policy(listener),
            default_actions=[lb.ListenerDefaultActionArgs(type="forward", target_group_arn=target_group.arn)],
            tags=naming.tags(f"{naming.cluster}-{part}", listener=listener.name),
            opts=pulumi.ResourceOptions(
                parent=self,
                # Accept connections only while the rules and attachments exist.
                depends_on=[self._firewall, *attachments],
                # An in-place update from TLS to TCP would keep the TLS policy.
                replace_on_changes=["protocol"],
                delete_before_replace=True,
            ),
        )
