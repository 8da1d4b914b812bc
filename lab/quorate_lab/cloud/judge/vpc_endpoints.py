"""Find the VPC endpoint that a call of an instance goes through. The caller must hold the cloud's lock.

Sources: "Gateway endpoints" and "Access an AWS service using an interface VPC endpoint" (PrivateLink).
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from moto.ec2.models import ec2_backends

from quorate_lab.cloud.calls import Call
from quorate_lab.cloud.moto_backends import ACCOUNT

_ENDPOINT_NAMES = {"cloudwatch": "monitoring", "ecr": "ecr.api"}
"""Services whose endpoint name differs from their IAM action prefix."""


@dataclass(frozen=True)
class StoredEndpoint:
    """A VPC endpoint, with its policy as JSON."""

    id: str
    vpc_id: str
    policy: str


def endpoint_of(call: Call, instance_id: str) -> StoredEndpoint | None:
    """Return the VPC endpoint that this instance's call goes through, or None if it uses the internet.

    A call from the hosts' network is assumed to come from the subnet of the instance that signed it.
    """
    if not call.from_vpc:
        return None
    backend: Any = ec2_backends[ACCOUNT][call.region]
    name = f"com.amazonaws.{call.region}.{_ENDPOINT_NAMES.get(call.service, call.service)}"
    endpoints = [
        endpoint
        for endpoint in backend.vpc_end_points.values()
        if endpoint.service_name == name and endpoint.state == "available"
    ]
    instance = backend.get_instance_by_id(instance_id) if endpoints else None
    for endpoint in endpoints:
        if (
            instance is not None
            and endpoint.vpc_id == instance.vpc_id
            and _serves(backend, endpoint, instance)
        ):
            return StoredEndpoint(endpoint.id, endpoint.vpc_id, endpoint.policy_document)
    return None


def _serves(backend: Any, endpoint: Any, instance: Any) -> bool:
    if endpoint.vpc_endpoint_type != "Gateway":
        # Without private DNS, the service's name resolves to its public addresses.
        return bool(endpoint.private_dns_enabled and endpoint.subnet_ids)
    tables = [table for table in backend.route_tables.values() if table.vpc_id == instance.vpc_id]
    associated = [
        t for t in tables if any(link.get("SubnetId") == instance.subnet_id for link in t.associations)
    ]
    used = associated or [table for table in tables if table.main_association_id]
    return any(table.id in (endpoint.route_table_ids or ()) for table in used)
