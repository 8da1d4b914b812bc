"""The policies that let managers, and nobody else, assume the roles of services."""

from __future__ import annotations

from quorate.components.iam.arns import Arns
from quorate.components.iam.statements import PolicyStatement, allow, policy_document
from quorate.contract.cluster_names import TAG_CLUSTER, TAG_PREFIX
from quorate.settings import Settings

SERVICE = "service"
"""The value of a service role's `quorate:role` tag."""


def manager_service_roles(arns: Arns, settings: Settings) -> list[PolicyStatement]:
    """Allow managers to assume this stack's service roles.

    The roles are matched by name and tags, because a list of ARNs would outgrow the managers' policy.
    """
    if not settings.service_roles:
        return []
    tagged = {
        f"aws:ResourceTag/{TAG_CLUSTER}": arns.naming.cluster,
        f"aws:ResourceTag/{TAG_PREFIX}role": SERVICE,
    }
    roles = arns.role(arns.naming.service_role_pattern)
    return [allow("ServiceRoles", ["sts:AssumeRole"], roles, StringEquals=tagged)]


def trust_managers(manager_role_arn: str) -> str:
    """Return the trust policy of a service role."""
    statement = {"Effect": "Allow", "Principal": {"AWS": manager_role_arn}, "Action": "sts:AssumeRole"}
    return policy_document([statement])
