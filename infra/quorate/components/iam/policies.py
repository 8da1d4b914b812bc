"""Least-privilege policies for roles and keys.

A worker can read the claim and the worker token, and complete its own pool's hooks. None of this lets it
become a manager: the leader promotes nodes, and no manager token is stored.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

from quorate.components.iam.access_policies import node_sessions, operator_sessions
from quorate.components.iam.arns import Arns
from quorate.components.iam.backup_policies import (
    BackupBucket,
    manager_recovery,
    operator_backups,
    worker_recovery,
)
from quorate.components.iam.deploy_policies import PULLS, deny_variables, operator_deployments
from quorate.components.iam.ingress_policies import manager_ingress, operator_ingress
from quorate.components.iam.log_policies import node_logs, operator_logs
from quorate.components.iam.monitoring_policies import manager_monitoring, operator_monitoring
from quorate.components.iam.service_role_policies import manager_service_roles
from quorate.components.iam.statements import (
    PolicyStatement,
    allow,
    allow_items,
    compact,
    merge_describes,
    merge_items,
    policy_document,
)
from quorate.components.iam.volume_policies import manager_volume_items, node_volume_items, operator_volumes
from quorate.contract.cluster_names import SLOT_PREFIX, TAG_CLUSTER
from quorate.contract.events import EVENTS_PREFIX
from quorate.contract.items import (
    ANSWER_ITEM,
    CHECK_ITEM,
    CLAIM_ITEM,
    EPOCH_ITEM,
    FORECAST_ITEM,
    INVENTORY_ITEM,
    PLAN_ITEM,
    POLLED_ITEMS,
    REPORT_ITEM,
    REQUEST_ITEM,
    REQUEST_ITEMS,
    ROLL_ITEM,
    SCALING_ITEM,
)
from quorate.contract.node_list import NODE_LIST_ITEM
from quorate.contract.node_reports import NODE_REPORT
from quorate.contract.pool_scaling import hold_item
from quorate.settings import Settings

HOOK_ACTIONS = ("autoscaling:CompleteLifecycleAction", "autoscaling:RecordLifecycleActionHeartbeat")
DESCRIBES = (
    "autoscaling:DescribeAutoScalingGroups",
    "ec2:DescribeAvailabilityZones",
    "ec2:DescribeInstances",
    "ec2:DescribeSpotInstanceRequests",
)
OPERATOR_DESCRIBES = (
    "autoscaling:DescribeAutoScalingGroups",
    "autoscaling:DescribeScalingActivities",
    "autoscaling:DescribeWarmPool",
    "ec2:DescribeAvailabilityZones",
    "ec2:DescribeImages",
    "ec2:DescribeInstances",
    "ec2:DescribeLaunchTemplateVersions",
)
SCALING = (
    "autoscaling:SetDesiredCapacity",
    "autoscaling:SetInstanceHealth",
    "autoscaling:TerminateInstanceInAutoScalingGroup",
)
OWN_REPORT = f"{NODE_REPORT}${{ec2:SourceInstanceARN}}"
"""The calling instance's report item. A node cannot write another node's report."""
IMAGE_PARAMETER = re.compile(r"resolve:ssm:([^:]+)(:.+)?")
"""Matches an SSM image reference with an optional version or label."""
# https://docs.aws.amazon.com/autoscaling/ec2/userguide/key-policy-requirements-EBS-encryption.html
AUTO_SCALING_GRANT = (
    "Encrypt",
    "Decrypt",
    "ReEncryptFrom",
    "ReEncryptTo",
    "GenerateDataKey",
    "GenerateDataKeyWithoutPlaintext",
    "DescribeKey",
    "CreateGrant",
)


@dataclass(frozen=True, slots=True)
class RoleInputs:
    """Inputs for node policies. `token_key` is the ARN of the key that encrypts the worker token."""

    arns: Arns
    settings: Settings
    token_key: str


def trust_ec2() -> str:
    """Return the trust policy that lets EC2 assume a role."""
    statement = {
        "Effect": "Allow",
        "Principal": {"Service": "ec2.amazonaws.com"},
        "Action": "sts:AssumeRole",
    }
    return policy_document([statement])


def key_policy(arns: Arns) -> str:
    """Return a key policy that delegates to IAM policies and grants, which prevents a lockout."""
    account = {"Effect": "Allow", "Principal": {"AWS": arns.account_root}, "Action": "kms:*", "Resource": "*"}
    return policy_document([{"Sid": "AccountDecides", **account}])


def worker_policy(inputs: RoleInputs, pool: str) -> str:
    """Return the inline policy of a pool's workers."""
    arns = inputs.arns
    return policy_document(
        [
            *_every_node(inputs),
            _items(arns, "ReadClaim", ["dynamodb:GetItem"], [CLAIM_ITEM]),
            *worker_recovery(arns),
            *node_logs(arns, inputs.settings, "worker"),
            allow("ReadToken", ["ssm:GetParameter"], arns.token_parameter),
            _token_key(arns, "OpenToken", ["kms:Decrypt"], inputs.token_key),
            _groups(arns, "Hooks", HOOK_ACTIONS, [arns.naming.pool_group(pool)]),
            deny_variables(),
        ]
    )


def manager_policy(inputs: RoleInputs) -> str:
    """Return the managers' inline policy.

    Groups are matched by prefix. With an explicit list, a removed slot or pool would leave the policy while
    the leader still had to complete its instances' hooks.
    """
    arns = inputs.arns
    token_key = inputs.token_key
    written = [CLAIM_ITEM, EPOCH_ITEM, ANSWER_ITEM, FORECAST_ITEM, REPORT_ITEM, SCALING_ITEM, INVENTORY_ITEM]
    slots = arns.naming.slot_group(f"{SLOT_PREFIX}*")
    pools = arns.naming.pool_group("*")
    statements = [
        *_every_node(inputs),
        _items(arns, "ReadItems", ["dynamodb:GetItem"], [PLAN_ITEM, CLAIM_ITEM, EPOCH_ITEM, INVENTORY_ITEM]),
        _items(arns, "ReadLook", ["dynamodb:BatchGetItem"], POLLED_ITEMS),
        _items(arns, "WriteItems", ["dynamodb:PutItem"], [*written, NODE_LIST_ITEM]),
        _items(arns, "Events", ["dynamodb:GetItem", "dynamodb:PutItem"], [f"{EVENTS_PREFIX}*"]),
        *node_logs(arns, inputs.settings, "manager"),
        _items(arns, "ReportRoundTrips", ["dynamodb:UpdateItem"], [OWN_REPORT]),
        allow("Token", ["ssm:GetParameter", "ssm:PutParameter"], arns.token_parameter),
        # GenerateDataKey is needed in accounts that default to advanced-tier parameters.
        _token_key(arns, "TokenKey", ["kms:Decrypt", "kms:Encrypt", "kms:GenerateDataKey"], token_key),
        _groups(arns, "Hooks", (*HOOK_ACTIONS, "autoscaling:SetInstanceHealth"), [slots, pools]),
        # Only manager groups retain instances.
        _groups(arns, "EndRetained", ["autoscaling:TerminateInstanceInAutoScalingGroup"], [slots]),
        *_pool_sizing(arns),
        *manager_recovery(arns),
        *manager_volume_items(arns, inputs.settings),
        *(_pulls(arns) if inputs.settings.ecr else []),
        *manager_ingress(arns, inputs.settings),
        *manager_monitoring(arns, inputs.settings),
        *manager_service_roles(arns, inputs.settings),
        deny_variables(),
        # These actions do not support resource-level permissions.
        allow("Look", DESCRIBES, "*"),
    ]
    return policy_document(merge_describes(merge_items(statements, arns.table)))


def operator_policy(
    arns: Arns, settings: Settings, bucket: BackupBucket | None = None, *, deploys: bool = True
) -> str:
    """Return the policy for `quorate cluster`, the application commands and the Ansible inventory.

    `roll` also reads the image parameters, if there are any. `deploys` adds the application commands.
    """
    matches = (IMAGE_PARAMETER.fullmatch(settings.image_for(role)) for role in ("manager", "worker"))
    parameters = sorted({arns.image_parameter(match[1]) for match in matches if match})
    image = [allow("ReadImage", ["ssm:GetParameters"], parameters)] if parameters else []
    statements = [
        _items(
            arns,
            "ReadAnswers",
            ["dynamodb:BatchGetItem", "dynamodb:GetItem"],
            [
                *REQUEST_ITEMS,
                ANSWER_ITEM,
                FORECAST_ITEM,
                INVENTORY_ITEM,
                PLAN_ITEM,
                REPORT_ITEM,
                ROLL_ITEM,
                f"{NODE_REPORT}*",
            ],
        ),
        _items(arns, "Ask", ["dynamodb:PutItem"], [*REQUEST_ITEMS, ROLL_ITEM]),
        _items(arns, "Withdraw", ["dynamodb:DeleteItem"], [REQUEST_ITEM, CHECK_ITEM, ROLL_ITEM]),
        _groups(arns, "Scale", SCALING, [arns.naming.pool_group("*")]),
        _items(arns, "Hold", ["dynamodb:GetItem", "dynamodb:PutItem"], [hold_item("*")]),
        *operator_ingress(settings),
        *operator_backups(arns, bucket),
        *operator_logs(arns, settings),
        *operator_monitoring(arns, settings),
        *operator_volumes(arns, settings),
        *(operator_deployments(arns, settings) if deploys else []),
        *(_efs_backups(settings) if deploys else []),
        *image,
        *operator_sessions(arns, settings),
        # These actions do not support resource-level permissions.
        allow("Look", OPERATOR_DESCRIBES, "*"),
    ]
    return policy_document(compact(merge_items(statements, arns.table)))


def _efs_backups(settings: Settings) -> list[PolicyStatement]:
    """Allow `quorate data` to list backups. The action does not support resource-level permissions."""
    return [allow("SeeEfsBackups", ["backup:ListRecoveryPointsByResource"], "*")] if settings.efs else []


def _every_node(inputs: RoleInputs) -> list[PolicyStatement]:
    """Return the statements shared by managers and workers."""
    return [
        _items(inputs.arns, "ReportFailure", ["dynamodb:PutItem"], [OWN_REPORT]),
        *node_sessions(inputs.settings),
        *node_volume_items(inputs.arns, inputs.settings),
    ]


def _pool_sizing(arns: Arns) -> list[PolicyStatement]:
    """Allow the leader to scale and rebalance pools. AWS enforces each group's minimum and maximum."""
    sizing = ["autoscaling:SetDesiredCapacity", "autoscaling:TerminateInstanceInAutoScalingGroup"]
    return [
        _groups(arns, "SizePools", sizing, [arns.naming.pool_group("*")]),
        _items(arns, "ReadHolds", ["dynamodb:BatchGetItem"], [hold_item("*"), ROLL_ITEM]),
        # This action does not support resource-level permissions.
        allow("SeeLaunches", ["autoscaling:DescribeScalingActivities"], "*"),
    ]


def _pulls(arns: Arns) -> list[PolicyStatement]:
    """Allow ECR pulls. The login token carries the manager's permissions, so workers need none."""
    return [
        allow("EcrLogin", ["ecr:GetAuthorizationToken"], "*"),
        allow("EcrPull", PULLS, f"{arns.regional('ecr')}:repository/*"),
    ]


def _items(arns: Arns, sid: str, actions: Sequence[str], keys: Sequence[str]) -> PolicyStatement:
    return allow_items(sid, actions, arns.table, keys)


def _token_key(arns: Arns, sid: str, actions: Sequence[str], token_key: str) -> PolicyStatement:
    """Allow `actions` on the key, only with the token parameter's encryption context."""
    condition = {"StringEquals": {"kms:EncryptionContext:PARAMETER_ARN": arns.token_parameter}}
    return {**allow(sid, actions, token_key), "Condition": condition}


def _groups(arns: Arns, sid: str, actions: Sequence[str], names: Sequence[str]) -> PolicyStatement:
    """Allow `actions` on groups that match `names` and have the cluster's tag.

    Names are ambiguous: the groups of a cluster `prod-worker-eu` look like pools of `prod`.
    """
    tagged = {f"autoscaling:ResourceTag/{TAG_CLUSTER}": arns.naming.cluster}
    return allow(sid, actions, [arns.group(name) for name in names], StringEquals=tagged)
