"""Implement Elastic Load Balancing actions with AWS's validation.

Source of the errors: Elastic Load Balancing API Reference, version 2015-12-01.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from typing import Any

from moto.acm.models import acm_backends
from moto.ec2.exceptions import EC2ClientError
from moto.ec2.models.subnets import Subnet
from moto.elbv2.exceptions import (
    DuplicateListenerError,
    DuplicateLoadBalancerName,
    ELBClientError,
    InvalidConfigurationRequest,
    LoadBalancerNotFoundError,
    SubnetNotFoundError,
    TargetGroupNotFoundError,
    TooManyTagsError,
    ValidationError,
)
from moto.elbv2.models import (
    AvailabilityZone,
    ELBv2Backend,
    FakeAction,
    FakeHealthStatus,
    FakeListener,
    FakeLoadBalancer,
    FakeTargetGroup,
)

from quorate_lab.cloud.elb.alpn import ALPN_POLICIES
from quorate_lab.cloud.elb.instance_targets import InstanceTargetGroup
from quorate_lab.cloud.elb.network_balancer import INTERNET_FACING, PROTECTION, NetworkBalancer
from quorate_lab.cloud.elb.zonal_shift import check_zonal_shift

MAX_TAGS = 50
_NAME = re.compile(r"(?!internal-)[A-Za-z0-9]([A-Za-z0-9-]{0,30}[A-Za-z0-9])?")
_TARGET_PROTOCOLS = {
    "TCP": ("TCP", "TCP_UDP"),
    "TLS": ("TCP",),
    "UDP": ("UDP", "TCP_UDP"),
    "TCP_UDP": ("TCP_UDP",),
}
"""The protocols of the target groups that a listener of each protocol may forward to."""


class BalancerBackend(ELBv2Backend):
    """The load balancers of one region. Supports only Network Load Balancers with instance targets."""

    def balancers(self) -> list[NetworkBalancer]:
        return [
            balancer for balancer in self.load_balancers.values() if isinstance(balancer, NetworkBalancer)
        ]

    def balancer(self, arn: str) -> NetworkBalancer:
        """Returns a load balancer. Raises AWS's LoadBalancerNotFound."""
        balancer = self.load_balancers.get(arn)
        if not isinstance(balancer, NetworkBalancer):
            raise LoadBalancerNotFoundError
        return balancer

    def target_group(self, arn: str) -> InstanceTargetGroup:
        """Returns a target group. Raises AWS's TargetGroupNotFound."""
        group = self.target_groups.get(arn)
        if not isinstance(group, InstanceTargetGroup):
            raise TargetGroupNotFoundError
        return group

    def target_group_of(self, listener: FakeListener) -> InstanceTargetGroup:
        return self._forwarded_to([action.data for action in listener.default_actions])

    # load balancers

    def create_load_balancer(  # noqa: PLR0917 (moto's signature)
        self,
        name: str,
        security_groups: list[str],
        subnet_ids: list[str],
        subnet_mappings: list[dict[str, str]] | None = None,
        scheme: str = INTERNET_FACING,
        loadbalancer_type: str | None = None,
        ip_address_type: str = "ipv4",
        tags: list[dict[str, str]] | None = None,
    ) -> FakeLoadBalancer:
        """Create a load balancer. Repeating the call with the same settings returns the existing one."""
        if loadbalancer_type != "network" or ip_address_type != "ipv4":
            raise ValidationError("the lab has load balancers of the type network, with IPv4 only")
        if not _NAME.fullmatch(name):
            raise ValidationError(
                f"The load balancer name '{name}' must have at most 32 letters, digits and hyphens, and "
                "must not begin with 'internal-', nor begin or end with a hyphen"
            )
        scheme = scheme or INTERNET_FACING
        subnets = self._subnets(subnet_ids, subnet_mappings or [])
        self._check_place(scheme, subnets[0].vpc_id, security_groups)
        settings = (scheme, {subnet.id for subnet in subnets}, set(security_groups))
        for other in self.balancers():
            if other.name == name:
                if (other.scheme, set(other.nodes), set(other.security_groups)) != settings:
                    raise DuplicateLoadBalancerName
                return other
        balancer = NetworkBalancer(  # type: ignore[abstract]  # as moto's own: no CloudFormation
            self.ec2_backend, name, scheme, subnets, security_groups
        )
        self.load_balancers[balancer.arn] = balancer
        self.tagging_service.tag_resource(balancer.arn, tags)
        return balancer

    def _subnets(self, subnet_ids: Sequence[str], mappings: Sequence[dict[str, Any]]) -> list[Subnet]:
        requested_ids = [*subnet_ids, *(mapping["SubnetId"] for mapping in mappings)]
        if not requested_ids:
            raise ValidationError("At least one subnet must be specified")
        try:
            subnets = [self.ec2_backend.get_subnet(subnet_id) for subnet_id in requested_ids]
        except EC2ClientError:
            raise SubnetNotFoundError from None
        if len({subnet.vpc_id for subnet in subnets}) > 1:
            raise InvalidConfigurationRequest("All subnets must belong to the same VPC")
        if len({subnet.availability_zone for subnet in subnets}) < len(subnets):
            raise InvalidConfigurationRequest(
                "A load balancer cannot be attached to multiple subnets in the same Availability Zone"
            )
        return subnets

    def _check_place(self, scheme: str, vpc_id: str, security_groups: Iterable[str]) -> None:
        gateways = self.ec2_backend.internet_gateways.values()
        if scheme == INTERNET_FACING and not any(
            gateway.vpc and gateway.vpc.id == vpc_id for gateway in gateways
        ):
            raise ELBClientError("InvalidSubnet", f"VPC {vpc_id} has no internet gateway")
        for group_id in security_groups:
            group = self.ec2_backend.get_security_group_from_id(group_id)
            if group is None or group.vpc_id != vpc_id:
                raise ELBClientError("InvalidSecurityGroup", f"Security group '{group_id}' does not exist")

    def set_security_groups(self, arn: str, sec_groups: list[str]) -> None:
        balancer = self.balancer(arn)
        if not balancer.security_groups or not sec_groups:
            raise InvalidConfigurationRequest(
                "A Network Load Balancer has security groups from its creation on, or never"
            )
        self._check_place(balancer.scheme, balancer.vpc_id, sec_groups)
        balancer.take_security_groups(sec_groups)

    def set_subnets(
        self, arn: str, subnets: list[str], subnet_mappings: list[dict[str, Any]]
    ) -> list[AvailabilityZone]:
        balancer = self.balancer(arn)
        new_subnets = self._subnets(subnets, subnet_mappings)
        if new_subnets[0].vpc_id != balancer.vpc_id:
            raise InvalidConfigurationRequest("All subnets must belong to the same VPC")
        balancer.occupy(new_subnets)
        self._link()
        return balancer.availability_zones

    def modify_load_balancer_attributes(self, arn: str, attrs: dict[str, Any]) -> dict[str, Any]:
        balancer = self.balancer(arn)
        for group in map(self.target_group_of, balancer.listeners.values()):
            check_zonal_shift(balancer.attrs | attrs, group.protocol, group.attributes)
        return super().modify_load_balancer_attributes(arn, attrs)

    def delete_load_balancer(self, arn: str) -> None:
        if arn not in self.load_balancers:
            return
        balancer = self.balancer(arn)
        if balancer.attrs[PROTECTION] == "true":
            raise ELBClientError(
                "OperationNotPermitted",
                f"Load balancer '{arn}' cannot be deleted because deletion protection is enabled",
            )
        balancer.occupy([])
        del self.load_balancers[arn]
        self._link()

    # target groups

    def create_target_group(self, name: str, **kwargs: Any) -> FakeTargetGroup:
        """Create a target group, or return the existing one with the same name, protocol, port and VPC."""
        protocol = kwargs["protocol"]
        if kwargs["target_type"] != "instance" or protocol not in ("TCP", "UDP", "TCP_UDP"):
            raise ValidationError("the lab has target groups of instances, with TCP, UDP or TCP_UDP only")
        if (kwargs["healthcheck_protocol"] or "TCP") == "TCP":
            if kwargs["healthcheck_path"] or kwargs["matcher"]:
                raise InvalidConfigurationRequest("Health checks by TCP have neither a path nor a matcher")
        elif kwargs["healthcheck_protocol"] != "HTTP":
            raise ValidationError("the lab has health checks by TCP and HTTP only")
        else:
            kwargs["matcher"] = kwargs["matcher"] or {"HttpCode": "200-399"}
        settings = (name, protocol, kwargs["port"], kwargs["vpc_id"])
        for other in self.target_groups.values():
            if (other.name, other.protocol, other.port, other.vpc_id) == settings:
                return other
        return super().create_target_group(name, **kwargs)

    def modify_target_group(self, arn: str, *args: Any, **kwargs: Any) -> FakeTargetGroup:
        group = self.target_group(arn)
        super().modify_target_group(arn, *args, **kwargs)
        group.complete_health_check()
        return group

    def modify_target_group_attributes(self, target_group_arn: str, attributes: dict[str, Any]) -> None:
        group = self.target_group(target_group_arn)
        for arn in group.load_balancer_arns:
            check_zonal_shift(self.balancer(arn).attrs, group.protocol, group.attributes | attributes)
        group.modify(attributes)

    def delete_target_group(self, target_group_arn: str) -> Any:
        """Delete a target group that no listener uses. Succeeds if it is already deleted."""
        known = target_group_arn in self.target_groups
        return super().delete_target_group(target_group_arn) if known else None

    def describe_target_health(
        self, target_group_arn: str, targets: list[dict[str, Any]]
    ) -> list[FakeHealthStatus]:
        group = self.target_group(target_group_arn)
        return [group.health_for(target, self.ec2_backend) for target in targets or group.listed()]

    # listeners

    def create_listener(  # noqa: PLR0917 (moto's signature)
        self,
        load_balancer_arn: str,
        protocol: str,
        port: str,
        ssl_policy: str,
        certificate: str | None,
        actions: list[dict[str, Any]],
        alpn_policy: list[str] | None = None,
        tags: list[dict[str, str]] | None = None,
    ) -> FakeListener:
        """Create a listener. Repeating the call with the same settings returns the existing one."""
        balancer = self.balancer(load_balancer_arn)
        group = self._check_listener(balancer, protocol, certificate, actions)
        _check_alpn_policy(protocol, alpn_policy)
        if other := _listener_on(balancer, port):
            existing = (other.protocol, other.certificate, self.target_group_of(other), other.alpn_policy)
            if existing != (protocol, certificate, group, alpn_policy or []):
                raise DuplicateListenerError
            return other
        policy: Any = ssl_policy if protocol == "TLS" else None
        listener = super().create_listener(
            load_balancer_arn, protocol, port, policy, certificate, actions, alpn_policy, tags
        )
        self._link()
        return listener

    def modify_listener(  # noqa: PLR0917 (moto's signature)
        self,
        arn: str,
        port: str | None = None,
        protocol: str | None = None,
        ssl_policy: str | None = None,
        certificates: list[dict[str, Any]] | None = None,
        actions: list[dict[str, Any]] | None = None,
        alpn_policy: list[str] | None = None,
    ) -> FakeListener:
        """Change only the given settings. Switching from TLS removes the certificate and both policies."""
        listener: Any = self.describe_listeners(None, [arn])[0]
        balancer = self.balancer(listener.load_balancer_arn)
        protocol = protocol or listener.protocol
        port = port or listener.port
        actions = actions or [action.data for action in listener.default_actions]
        present = listener.certificate if protocol == "TLS" else None
        certificate = certificates[0]["CertificateArn"] if certificates else present
        self._check_listener(balancer, protocol, certificate, actions)
        _check_alpn_policy(protocol, alpn_policy)
        if _listener_on(balancer, port) not in (None, listener):
            raise DuplicateListenerError
        listener.port = port
        listener.protocol = protocol
        listener.certificate, listener.certificates = certificate, [certificate] if certificate else []
        listener.ssl_policy = ssl_policy or listener.ssl_policy if protocol == "TLS" else None
        listener.alpn_policy = alpn_policy or listener.alpn_policy if protocol == "TLS" else []
        listener.default_actions = listener._default_rule[0].actions = [
            FakeAction(action) for action in actions
        ]
        self._link()
        return self.describe_listeners(None, [arn])[0]

    def delete_listener(self, listener_arn: str) -> FakeListener:
        listener = super().delete_listener(listener_arn)
        self._link()
        return listener

    def _check_listener(
        self, balancer: NetworkBalancer, protocol: str, certificate: str | None, actions: list[dict[str, Any]]
    ) -> InstanceTargetGroup:
        """Validate a listener's settings as AWS does, and return its target group."""
        if protocol not in _TARGET_PROTOCOLS:
            raise ValidationError(f"Listener protocol '{protocol}' must be one of {list(_TARGET_PROTOCOLS)}")
        if (protocol == "TLS") != (certificate is not None):
            raise ValidationError("A certificate must be specified for TLS listeners, and for no others")
        if certificate is not None and not self._certificate_exists(certificate):
            raise ELBClientError("CertificateNotFound", f"Certificate '{certificate}' not found")
        in_acm = acm_backends[self.account_id][self.region_name]._certificates.get(certificate or "")
        if in_acm and in_acm.status != "ISSUED":
            raise ELBClientError("UnsupportedCertificate", f"Certificate '{certificate}' is not issued")
        group = self._forwarded_to(actions)
        if group.protocol not in _TARGET_PROTOCOLS[protocol]:
            raise ELBClientError(
                "IncompatibleProtocols",
                f"The listener and the associated target group '{group.arn}' have incompatible protocols",
            )
        if group.vpc_id != balancer.vpc_id:
            raise InvalidConfigurationRequest(f"The target group '{group.arn}' is in a different VPC")
        if set(group.load_balancer_arns) - {balancer.arn}:
            raise ELBClientError(
                "TargetGroupAssociationLimit",
                f"The target group '{group.arn}' cannot be associated with more than one load balancer",
            )
        check_zonal_shift(balancer.attrs, group.protocol, group.attributes)
        return group

    def _forwarded_to(self, actions: Sequence[dict[str, Any]]) -> InstanceTargetGroup:
        arns = [arn for action in actions for arn in self._get_target_group_arns_from(action)]
        if len(arns) != 1 or [action["Type"] for action in actions] != ["forward"]:
            raise ELBClientError("InvalidLoadBalancerAction", "A listener must forward to one target group")
        return self.target_group(arns[0])

    def _link(self) -> None:
        """Update each target group's load balancer and zones. moto never removes an old association."""
        users = {
            self.target_group_of(listener).arn: balancer
            for balancer in self.balancers()
            for listener in balancer.listeners.values()
        }
        for arn in self.target_groups:
            group = self.target_group(arn)
            balancer = users.get(arn)
            group.load_balancer_arns = [balancer.arn] if balancer else []
            group.serve_zones(balancer.zone_ids if balancer else ())

    # tags

    def add_tags(self, resource_arns: list[str], tags: list[dict[str, str]]) -> None:
        """Tag a load balancing resource, up to AWS's limit on tags. moto allows only ten."""
        for arn, present in self.describe_tags(resource_arns).items():
            if len(present.keys() | {tag["Key"] for tag in tags}) > MAX_TAGS:
                raise TooManyTagsError
            self.tagging_service.tag_resource(arn, tags)

    def describe_tags(self, resource_arns: list[str]) -> dict[str, dict[str, str]]:
        for arn in resource_arns:
            self._get_resource_by_arn(arn)
        return super().describe_tags(resource_arns)


def _check_alpn_policy(protocol: str, names: Sequence[str] | None) -> None:
    if not names:
        return
    if protocol != "TLS":
        raise ValidationError(f"An ALPN policy cannot be specified for {protocol} listeners")
    if len(names) > 1:
        raise ValidationError("Only one ALPN policy can be specified")
    if names[0] not in ALPN_POLICIES:
        raise ELBClientError("ALPNPolicyNotFound", f"The ALPN policy '{names[0]}' is not supported")


def _listener_on(balancer: NetworkBalancer, port: str | int) -> FakeListener | None:
    """Return the listener on a port, regardless of protocol: TCP and UDP listeners cannot share a port."""
    return next(
        (listener for listener in balancer.listeners.values() if int(listener.port) == int(port)), None
    )
