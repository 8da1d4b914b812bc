"""Policy documents of roles and keys: exact ARNs, and exactly the actions that the agent calls.

A worker may read the claim, read the worker token and answer its own pool's hooks. Nothing that it can
read admits a manager: managers are workers that the leader promotes, and no manager token is stored.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

from quorate.components.access_policies import node_sessions, operator_sessions
from quorate.components.arns import Arns
from quorate.components.ingress_policies import manager_ingress, operator_ingress
from quorate.components.policy_grammar import PolicyStatement, allow, policy_document
from quorate.contract.cluster_names import SLOT_PREFIX, TAG_CLUSTER
from quorate.contract.items import (
    ANSWER_ITEM,
    ASKED_ITEMS,
    CHECK_ITEM,
    CLAIM_ITEM,
    EPOCH_ITEM,
    FORECAST_ITEM,
    INVENTORY_ITEM,
    LOOK_ITEMS,
    PLAN_ITEM,
    REPORT_ITEM,
    REQUEST_ITEM,
    ROLL_ITEM,
    SCALING_ITEM,
)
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
    "ec2:DescribeInstances",
    "ec2:DescribeLaunchTemplateVersions",
)
SCALING = (
    "autoscaling:SetDesiredCapacity",
    "autoscaling:SetInstanceHealth",
    "autoscaling:TerminateInstanceInAutoScalingGroup",
)
PULLS = ("ecr:BatchCheckLayerAvailability", "ecr:BatchGetImage", "ecr:GetDownloadUrlForLayer")
OWN_REPORT = f"{NODE_REPORT}${{ec2:SourceInstanceARN}}"
"""The item that names the instance which the role was given to: a node can write no other's."""
IMAGE_PARAMETER = re.compile(r"resolve:ssm:([^:]+)(:.+)?")
"""An image that a parameter names, and a version or label of it."""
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
    """The values that the policies of nodes follow from. `token_key` is the ARN of the worker token's key."""

    arns: Arns
    settings: Settings
    token_key: str


def trust_ec2() -> str:
    """Returns an assume-role document: EC2 hands the role to its instances."""
    statement = {
        "Effect": "Allow",
        "Principal": {"Service": "ec2.amazonaws.com"},
        "Action": "sts:AssumeRole",
    }
    return policy_document([statement])


def key_policy(arns: Arns) -> str:
    """Returns a key's policy: the account's IAM policies and grants decide, so nobody is locked out."""
    account = {"Effect": "Allow", "Principal": {"AWS": arns.account_root}, "Action": "kms:*", "Resource": "*"}
    return policy_document([{"Sid": "AccountDecides", **account}])


def worker_policy(inputs: RoleInputs, pools: Sequence[str]) -> str:
    """Returns the inline policy of the workers of these pools."""
    arns = inputs.arns
    groups = [arns.naming.pool_group(pool) for pool in pools]
    return policy_document(
        [
            *_every_node(inputs),
            _items(arns, "ReadClaim", ["dynamodb:GetItem"], [CLAIM_ITEM]),
            allow("ReadToken", ["ssm:GetParameter"], arns.token_parameter),
            _token_key(arns, "OpenToken", ["kms:Decrypt"], inputs.token_key),
            *([_groups(arns, "Hooks", HOOK_ACTIONS, groups)] if groups else []),
        ]
    )


def manager_policy(inputs: RoleInputs) -> str:
    """Returns the managers' inline policy.

    Groups are named by how the cluster's names begin, not one by one: a slot or a pool that is taken out of
    the program would lose its place in this policy before its group is deleted, while the leader still has
    to complete the hooks of its instances.
    """
    arns, token_key = inputs.arns, inputs.token_key
    written = [CLAIM_ITEM, EPOCH_ITEM, ANSWER_ITEM, FORECAST_ITEM, REPORT_ITEM, SCALING_ITEM, INVENTORY_ITEM]
    slots, pools = arns.naming.slot_group(f"{SLOT_PREFIX}*"), arns.naming.pool_group("*")
    return policy_document(
        [
            *_every_node(inputs),
            _items(
                arns, "ReadItems", ["dynamodb:GetItem"], [PLAN_ITEM, CLAIM_ITEM, EPOCH_ITEM, INVENTORY_ITEM]
            ),
            _items(arns, "ReadLook", ["dynamodb:BatchGetItem"], LOOK_ITEMS),
            _items(arns, "WriteItems", ["dynamodb:PutItem"], written),
            _items(arns, "ReportRoundTrips", ["dynamodb:UpdateItem"], [OWN_REPORT]),
            allow("Token", ["ssm:GetParameter", "ssm:PutParameter"], arns.token_parameter),
            # GenerateDataKey serves accounts whose parameters are of the advanced tier by default
            _token_key(arns, "TokenKey", ["kms:Decrypt", "kms:Encrypt", "kms:GenerateDataKey"], token_key),
            _groups(arns, "Hooks", (*HOOK_ACTIONS, "autoscaling:SetInstanceHealth"), [slots, pools]),
            # managers' groups alone retain instances
            _groups(arns, "EndRetained", ["autoscaling:TerminateInstanceInAutoScalingGroup"], [slots]),
            *_pool_sizing(arns),
            *(_pulls(arns) if inputs.settings.ecr else []),
            *manager_ingress(arns, inputs.settings),
            # None of these can be limited to a resource
            allow("Look", DESCRIBES, "*"),
        ]
    )


def operator_policy(arns: Arns, settings: Settings) -> str:
    """Returns a policy for an operator's role: the calls of `scripts/cluster` and of Ansible's inventory.

    A roll reads the parameter that holds the workers' image, if one does.
    """
    parameter = IMAGE_PARAMETER.fullmatch(settings.image_for("worker"))
    image = [allow("ReadImage", ["ssm:GetParameters"], arns.parameter(parameter[1]))] if parameter else []
    return policy_document(
        [
            _items(
                arns,
                "ReadAnswers",
                ["dynamodb:BatchGetItem", "dynamodb:GetItem"],
                [*ASKED_ITEMS, ANSWER_ITEM, FORECAST_ITEM, REPORT_ITEM, ROLL_ITEM, f"{NODE_REPORT}*"],
            ),
            _items(arns, "Ask", ["dynamodb:PutItem"], [*ASKED_ITEMS, ROLL_ITEM]),
            _items(arns, "Withdraw", ["dynamodb:DeleteItem"], [REQUEST_ITEM, CHECK_ITEM, ROLL_ITEM]),
            _groups(arns, "Scale", SCALING, [arns.naming.pool_group("*")]),
            _items(arns, "Hold", ["dynamodb:GetItem", "dynamodb:PutItem"], [hold_item("*")]),
            *operator_ingress(settings),
            *image,
            *operator_sessions(arns, settings),
            # none of these can be limited to a resource
            allow("Look", OPERATOR_DESCRIBES, "*"),
        ]
    )


def _every_node(inputs: RoleInputs) -> list[PolicyStatement]:
    """Returns what managers and the workers of every pool may do alike."""
    return [
        _items(inputs.arns, "ReportFailure", ["dynamodb:PutItem"], [OWN_REPORT]),
        *node_sessions(inputs.settings),
    ]


def _pool_sizing(arns: Arns) -> list[PolicyStatement]:
    """Allow the leader to scale and rebalance pools. AWS enforces each group's minimum and maximum."""
    sizing = ["autoscaling:SetDesiredCapacity", "autoscaling:TerminateInstanceInAutoScalingGroup"]
    return [
        _groups(arns, "SizePools", sizing, [arns.naming.pool_group("*")]),
        _items(arns, "ReadHolds", ["dynamodb:BatchGetItem"], [hold_item("*"), ROLL_ITEM]),
        # It cannot be limited to a resource
        allow("SeeLaunches", ["autoscaling:DescribeScalingActivities"], "*"),
    ]


def _pulls(arns: Arns) -> list[PolicyStatement]:
    """Allows a login to ECR. Its token carries the rights of whoever asked for it, so workers need none."""
    return [
        allow("EcrLogin", ["ecr:GetAuthorizationToken"], "*"),
        allow("EcrPull", PULLS, f"{arns.regional('ecr')}:repository/*"),
    ]


def _items(arns: Arns, sid: str, actions: Sequence[str], keys: Sequence[str]) -> PolicyStatement:
    """Allows `actions` on the table's items of these ids.

    `Null` is there because ForAllValues also holds where a request names no key at all.
    """
    condition = {
        "ForAllValues:StringLike": {"dynamodb:LeadingKeys": list(keys)},
        "Null": {"dynamodb:LeadingKeys": "false"},
    }
    return {**allow(sid, actions, arns.table), "Condition": condition}


def _token_key(arns: Arns, sid: str, actions: Sequence[str], token_key: str) -> PolicyStatement:
    """Allows `actions` with the key on the token's text alone, which SSM names in the encryption context."""
    condition = {"StringEquals": {"kms:EncryptionContext:PARAMETER_ARN": arns.token_parameter}}
    return {**allow(sid, actions, token_key), "Condition": condition}


def _groups(arns: Arns, sid: str, actions: Sequence[str], names: Sequence[str]) -> PolicyStatement:
    """Allows `actions` on the groups of these names, or patterns of names, that have the cluster's tag.

    A name does not tell whose group it is: those of a cluster `prod-worker-eu` begin like pools of `prod`.
    """
    tagged = {f"autoscaling:ResourceTag/{TAG_CLUSTER}": arns.naming.cluster}
    return allow(sid, actions, [arns.group(name) for name in names], StringEquals=tagged)
