"""IAM and KMS: the roles of managers, worker pools and services, and the cluster's two keys."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any

import pulumi
from pulumi_aws import iam, kms

from quorate.components.iam import policies
from quorate.components.iam.arns import Arns
from quorate.components.iam.perimeter import vpc_only_policy
from quorate.components.iam.policies import RoleInputs
from quorate.components.iam.service_role_policies import SERVICE, trust_managers
from quorate.components.iam.statements import policy_document
from quorate.components.naming import Naming, child, named_child
from quorate.contract.service_roles import PlannedRole
from quorate.settings import Settings
from quorate.settings.schema.service_roles import ServiceRoleKeys
from quorate.settings.validation.region import Region

DELETION_WINDOW_DAYS = 7
PROTECTED_DELETION_WINDOW_DAYS = 30  # the KMS maximum


@dataclass(frozen=True)
class VpcOnly:
    """The VPC that roles are restricted to, and the components that contain its endpoints."""

    vpc: pulumi.Output[str]
    endpoints: Sequence[pulumi.Resource]


@dataclass(frozen=True)
class _Role:
    """A declared role, with the names and tags that its policies and profile share."""

    resource: iam.Role
    logical: str
    full: str
    tags: dict[str, pulumi.Input[str]]


class Identity(pulumi.ComponentResource):
    """IAM roles and instance profiles, and the KMS keys for the worker token and volumes."""

    manager_role: iam.Role
    token_key: kms.Key
    volume_key: kms.Key
    manager_profile: iam.InstanceProfile
    pool_profiles: dict[str, iam.InstanceProfile]
    """The instance profile of each pool."""
    service_roles: dict[str, iam.Role]
    planned_roles: pulumi.Output[list[PlannedRole]]
    """The service roles for the plan. It resolves once they have their policies."""

    def __init__(
        self,
        name: str,
        *,
        settings: Settings,
        region: Region,
        naming: Naming,
        opts: pulumi.ResourceOptions | None = None,
    ) -> None:
        """Declare only the managers' role, which holds the cluster's name in every region."""
        super().__init__("quorate:components:Identity", name, None, opts)
        self._name = name
        self._naming = naming
        self._arns = Arns(naming, region)
        self._settings = settings
        self._keys_stay = settings.protect
        self._manager = self._node_role("manager")
        self.manager_role = self._manager.resource

    def declare_keys_and_roles(self, only_from: VpcOnly | None) -> None:
        """Declare the rest. With `only_from`, role credentials only work through that VPC's endpoints."""
        settings = self._settings
        naming = self._naming
        self._only_from = only_from
        self.token_key = self._key("token", "The worker token")
        self.volume_key = self._key("volumes", "The nodes' volumes")
        self._grant_to_auto_scaling("volumes", "auto-scaling", self.volume_key.key_id)
        for key in settings.image_keys:
            self._grant_to_auto_scaling(f"image-{key.rpartition('/')[2]}", "images", naming.input(key))
        self.manager_profile = self._profile(
            self._manager, policies.manager_policy, settings.manager_policies
        )
        self.pool_profiles = {
            pool.name: self._profile(
                self._node_role("worker", pool.name),
                partial(policies.worker_policy, pool=pool.name),
                pool.worker_policies,
            )
            for pool in settings.workers
        }
        self.service_roles = {}
        planned: list[Any] = [self._service_role(*entry) for entry in sorted(settings.service_roles.items())]
        self.planned_roles = pulumi.Output.from_input(planned)
        self.register_outputs({})

    def _grant_to_auto_scaling(self, part: str, purpose: str, key: pulumi.Input[str]) -> None:
        # KMS deduplicates identical grants. The name separates clusters that share a key.
        kms.Grant(
            f"{self._name}-{part}",
            name=f"{self._naming.cluster}-{purpose}",
            key_id=key,
            grantee_principal=self._arns.auto_scaling_role,
            operations=list(policies.AUTO_SCALING_GRANT),
            opts=named_child(self),
        )

    def _key(self, part: str, description: str) -> kms.Key:
        full = f"{self._naming.cluster}-{part}"
        days = PROTECTED_DELETION_WINDOW_DAYS if self._keys_stay else DELETION_WINDOW_DAYS
        key = kms.Key(
            f"{self._name}-{part}",
            description=f"{description} of {self._naming.cluster}",
            enable_key_rotation=True,
            deletion_window_in_days=days,
            policy=policies.key_policy(self._arns),
            tags=self._naming.tags(full),
            opts=pulumi.ResourceOptions(parent=self, protect=self._keys_stay),
        )
        kms.Alias(
            f"{self._name}-{part}", name=f"alias/{full}", target_key_id=key.key_id, opts=named_child(self)
        )
        return key

    def _node_role(self, role: str, pool: str = "") -> _Role:
        """Declare the role of the managers or of a pool. `role` is manager or worker."""
        naming = self._naming
        full = naming.pool_role(pool) if pool else naming.role(role)
        return self._role(
            "-".join(filter(None, (self._name, role, pool))),
            full,
            description=f"The {role}s of {naming.cluster}{f' in the pool {pool}' if pool else ''}",
            trust=policies.trust_ec2(),
            tags=naming.tags(full, role=role, **({"pool": pool} if pool else {})),
        )

    def _profile(
        self, role: _Role, policy: Callable[[RoleInputs], str], attached: Sequence[str]
    ) -> iam.InstanceProfile:
        """Declare a node role's policies and profile. `attached` lists managed policy ARNs."""
        inline = self.token_key.arn.apply(lambda key: policy(RoleInputs(self._arns, self._settings, key)))
        self._policies(role, inline, attached)
        return iam.InstanceProfile(
            role.logical, name=role.full, role=role.resource.name, tags=role.tags, opts=named_child(self)
        )

    def _service_role(self, name: str, keys: ServiceRoleKeys) -> pulumi.Output[PlannedRole]:
        full = self._naming.service_role(name)
        statements = pulumi.Output.from_input(self._with_outputs(keys.inline_statements))
        role = self._role(
            f"{self._name}-{SERVICE}-{name}",
            full,
            description=f"The services of {self._naming.cluster} with the role {name}",
            # The name comes from a resource, because IAM rejects a principal that does not exist yet.
            trust=self.manager_profile.role.apply(
                lambda manager: trust_managers(self._arns.role(f"{manager}"))
            ),
            tags=self._naming.tags(full, role=SERVICE),
        )
        inline = statements.apply(policy_document) if keys.statements else None
        role_policies = self._policies(role, inline, keys.policies)
        self.service_roles[name] = role.resource
        ready = pulumi.Output.all(role.resource.arn, *(policy.id for policy in role_policies))
        return ready.apply(lambda known: PlannedRole(name, known[0]))

    def _with_outputs(self, value: Any) -> Any:
        """Return a JSON value in which each string that was passed as an Output is that Output again."""
        if isinstance(value, dict):
            return {key: self._with_outputs(item) for key, item in value.items()}
        if isinstance(value, list):
            return [self._with_outputs(item) for item in value]
        return self._naming.input(value) if isinstance(value, str) else value

    def _role(
        self,
        logical: str,
        full: str,
        *,
        description: str,
        trust: pulumi.Input[str],
        tags: dict[str, pulumi.Input[str]],
    ) -> _Role:
        """Declare a role within the permissions boundary."""
        boundary = self._settings.permissions_boundary
        role = iam.Role(
            logical,
            name=full,
            description=description,
            assume_role_policy=trust,
            force_detach_policies=True,
            permissions_boundary=self._naming.input(boundary) if boundary else None,
            tags=tags,
            opts=named_child(self),
        )
        return _Role(role, logical, full, tags)

    def _policies(
        self, owner: _Role, inline: pulumi.Input[str] | None, attached: Sequence[str]
    ) -> list[pulumi.CustomResource]:
        """Declare a role's policies, including the VPC restriction."""
        naming = self._naming
        role = owner.resource
        logical = owner.logical
        full = owner.full
        declared: list[pulumi.CustomResource] = []
        if inline is not None:
            declared.append(
                iam.RolePolicy(logical, name=full, role=role.name, policy=inline, opts=named_child(self))
            )
        if self._only_from is not None:
            # As a separate policy, it is created after the endpoints and deleted before them.
            options = pulumi.ResourceOptions(
                parent=self, delete_before_replace=True, depends_on=list(self._only_from.endpoints)
            )
            document = self._only_from.vpc.apply(vpc_only_policy)
            vpc_only = iam.RolePolicy(
                f"{logical}/vpc-only", name=f"{full}-vpc-only", role=role.name, policy=document, opts=options
            )
            declared.append(vpc_only)
        for arn in attached:
            # IAM ARNs contain ::, which is the separator in Pulumi URNs.
            part = arn.partition("::")[2].replace(":policy", "")
            attachment = iam.RolePolicyAttachment(
                f"{logical}/{part}", role=role.name, policy_arn=naming.input(arn), opts=child(self)
            )
            declared.append(attachment)
        return declared
