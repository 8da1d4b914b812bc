"""Reject the deletion of resources that have dependents. AWS does this, but moto does not.

Source of the codes: EC2 API Reference, "Error codes": DependencyViolation, InvalidIPAddress.InUse.
"""

from __future__ import annotations

from itertools import chain

from moto.ec2.exceptions import DependencyViolationError, EC2ClientError
from moto.ec2.models import EC2Backend


def refuse_subnet(backend: EC2Backend, subnet_id: str) -> None:
    """Reject deleting a subnet that has a network interface of an instance, endpoint or NAT gateway."""
    if any(eni.subnet.id == subnet_id for eni in backend.enis.values()):
        raise DependencyViolationError(f"The subnet '{subnet_id}' has dependencies and cannot be deleted.")


def refuse_vpc(backend: EC2Backend, vpc_id: str) -> None:
    """Reject deleting a VPC that has an internet gateway, an endpoint or a non-default security group."""
    attached = any(gateway.vpc and gateway.vpc.id == vpc_id for gateway in backend.internet_gateways.values())
    has_groups = any(not group.is_default for group in backend.groups.get(vpc_id, {}).values())
    endpoints = any(
        endpoint.vpc_id == vpc_id and endpoint.state != "deleted"
        for endpoint in backend.vpc_end_points.values()
    )
    if attached or has_groups or endpoints:
        raise DependencyViolationError(f"The vpc '{vpc_id}' has dependencies and cannot be deleted.")


def refuse_security_group(backend: EC2Backend, group_id: str) -> None:
    """Reject deleting a security group that a network interface uses or another group's rule references."""
    in_use = any(group.id == group_id for eni in backend.enis.values() for group in eni.group_set)
    others = (
        group for groups in backend.groups.values() for group in groups.values() if group.id != group_id
    )
    referenced = any(
        rule.source_group.get("GroupId") == group_id
        for group in others
        for rule in chain(group.ingress_rules, group.egress_rules)
    )
    if in_use or referenced:
        raise DependencyViolationError(f"resource {group_id} has a dependent object")


def refuse_detach(backend: EC2Backend, vpc_id: str) -> None:
    """Reject detaching an internet gateway while its VPC has a mapped public address."""
    for eni in backend.enis.values():
        mapped = eni.public_ip or any(a.eni is not None and a.eni.id == eni.id for a in backend.addresses)
        if eni.subnet.vpc_id == vpc_id and mapped:
            raise DependencyViolationError(
                f"Network {vpc_id} has some mapped public address(es). Please unmap those public "
                "address(es) before detaching the gateway."
            )


def refuse_release(backend: EC2Backend, allocation_id: str) -> None:
    """Reject releasing an Elastic IP address that is in use."""
    for address in backend.addresses:
        if address.allocation_id == allocation_id and address.association_id:
            raise EC2ClientError(
                "InvalidIPAddress.InUse",
                f"The address with allocation id [{allocation_id}] cannot be released because it is in use.",
            )
