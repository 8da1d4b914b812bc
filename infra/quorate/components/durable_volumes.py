"""What durable volumes need from the stack: a key, snapshot policies and the managers' permissions.

The leader creates the volumes, so Pulumi never deletes one. Their key outlives the stack too, and has no
alias that a later stack could collide with.
"""

from __future__ import annotations

import re
from typing import Any

import pulumi
from pulumi_aws import dlm, iam, kms

from quorate.components.iam.arns import Arns
from quorate.components.iam.policies import key_policy
from quorate.components.iam.volume_policies import (
    manager_volume_policy,
    snapshot_policy,
    snapshot_trust_policy,
)
from quorate.components.naming import child, named_child
from quorate.contract.cluster_names import fit_role_name
from quorate.contract.durable_volumes import (
    TAG_SNAPSHOTS,
    DurableVolumesConfig,
    retention_seconds,
    schedule_tag,
)
from quorate.contract.volume_options import DAILY, HOURLY, SNAPSHOT_SECONDS
from quorate.settings import Settings
from quorate.settings.schema.cluster import Egress
from quorate.settings.schema.durable_volumes import DurableVolumesKeys

AFTER_DESTROY = (
    "Volumes, snapshots and their KMS key remain after pulumi destroy, and are billed until you delete them"
)
# With an interval, the first snapshot is taken at some time within 24 hours.
_CREATE_RULES: dict[str, dlm.LifecyclePolicyPolicyDetailsScheduleCreateRuleArgsDict] = {
    DAILY: {"interval": 24, "interval_unit": "HOURS"},
    HOURLY: {"cron_expression": "cron(0 * * * ? *)"},
}
_POLICY_TAG_KEY = re.compile(r"[a-zA-Z0-9+,\-./:;<=_]+")
"""Data Lifecycle Manager accepts fewer tag keys than other services (its API reference, TagResource)."""


class DurableVolumes(pulumi.ComponentResource):
    """`config` is for the plan, and `exports` is the `durableVolumes` stack output."""

    config: pulumi.Output[DurableVolumesConfig]
    exports: dict[str, Any]

    def __init__(
        self,
        name: str,
        *,
        keys: DurableVolumesKeys,
        settings: Settings,
        arns: Arns,
        manager_role: pulumi.Input[Any],
        opts: pulumi.ResourceOptions | None = None,
    ) -> None:
        super().__init__("quorate:components:DurableVolumes", name, None, opts)
        self._name = name
        self._arns = arns
        naming = arns.naming
        role, role_policy = self._snapshot_role(settings.permissions_boundary)
        policies = {
            schedule: self._snapshot_policy(schedule, keys.retention_days, role, role_policy).id
            for schedule in _CREATE_RULES
        }
        key = naming.input(keys.key) if keys.key else self._key(role.unique_id)
        full = f"{naming.cluster}-durable-volumes"
        document = manager_volume_policy(arns)
        policy = iam.Policy(name, name=full, policy=document, tags=naming.tags(full), opts=named_child(self))
        access = iam.RolePolicyAttachment(name, role=manager_role, policy_arn=policy.arn, opts=child(self))
        tags = {tag: naming.input(value) for tag, value in naming.own_tags.items()}
        reachable = {} if settings.egress is Egress.ENDPOINTS else policies
        # The leader learns about the feature only once it has the permissions.
        self.config = pulumi.Output.all(key, tags, reachable, access.id).apply(
            lambda known: DurableVolumesConfig(
                known[0],
                tuple(sorted(known[1].items())),
                tuple(sorted(known[2].items())),
                keys.retention_days,
            )
        )
        self.exports = {"key": key, "snapshotPolicies": policies, "afterDestroy": AFTER_DESTROY}
        self.register_outputs({})

    def _key(self, unique_id: pulumi.Output[str]) -> pulumi.Output[str]:
        naming = self._arns.naming
        full = f"{naming.cluster}-data"
        return kms.Key(
            self._name,
            description=f"Do not delete while durable volumes or snapshots of {naming.cluster} exist",
            enable_key_rotation=True,
            policy=key_policy(self._arns),
            # The ID distinguishes this key from those that destroyed stacks left behind.
            tags={**naming.tags(full), "Name": pulumi.Output.concat(full, "-", unique_id)},
            opts=pulumi.ResourceOptions(parent=self, retain_on_delete=True),
        ).arn

    def _snapshot_role(self, boundary: str) -> tuple[iam.Role, iam.RolePolicy]:
        naming = self._arns.naming
        full = fit_role_name(f"{naming.cluster}-snapshots")
        role = iam.Role(
            self._name,
            name=full,
            description=f"The scheduled snapshots of {naming.cluster}",
            assume_role_policy=snapshot_trust_policy(self._arns),
            force_detach_policies=True,
            permissions_boundary=naming.input(boundary) if boundary else None,
            tags=naming.tags(full),
            opts=named_child(self),
        )
        document = snapshot_policy(self._arns)
        return role, iam.RolePolicy(
            self._name, name=full, role=role.name, policy=document, opts=named_child(self)
        )

    def _snapshot_policy(
        self, schedule: str, days: int, role: iam.Role, role_policy: iam.RolePolicy
    ) -> dlm.LifecyclePolicy:
        naming = self._arns.naming
        tags = naming.tags(f"{naming.cluster}-{schedule}")
        days = retention_seconds(days, schedule) // SNAPSHOT_SECONDS[DAILY]
        return dlm.LifecyclePolicy(
            f"{self._name}-{schedule}",
            description=f"The {schedule} snapshots of {naming.cluster}",
            execution_role_arn=role.arn,
            state="ENABLED",
            policy_details={
                "resource_types": ["VOLUME"],
                "target_tags": {TAG_SNAPSHOTS: schedule_tag(naming.cluster, schedule)},
                "schedules": [
                    {
                        "name": schedule,
                        "copy_tags": True,  # The tags identify a snapshot's volume and cluster.
                        "create_rule": _CREATE_RULES[schedule],
                        # Snapshots stop expiring when a retired or deleted volume loses its schedule tag.
                        "retain_rule": {"interval": days, "interval_unit": "DAYS"},
                    }
                ],
            },
            tags={key: value for key, value in tags.items() if _POLICY_TAG_KEY.fullmatch(key)},
            opts=pulumi.ResourceOptions(
                parent=self,
                depends_on=[role_policy],
                # An older hourly policy has an interval, and is already running. The provider would send its
                # start time together with the cron expression, which the API does not allow.
                ignore_changes=["policyDetails.schedules[0].createRule"],
            ),
        )
