"""The permissions of the weekly patch workflow: an operator's, and those to build, publish and prune images.

Packer's Amazon plugin gives its instance, volume, security group and temporary AMI the build's tags as it
creates them. The role cannot pass a role to that instance.
"""

from __future__ import annotations

import json
from typing import Any

from quorate.components.iam.arns import Arns
from quorate.components.iam.backup_policies import BackupBucket
from quorate.components.iam.database_policies import describe_databases
from quorate.components.iam.deploy_policies import haproxy_renewal
from quorate.components.iam.policies import IMAGE_PARAMETER, operator_policy
from quorate.components.iam.statements import PolicyStatement, allow, compact, fit_role, merge_describes
from quorate.contract.cluster_names import TAG_BUILT_FOR, TAG_CLUSTER, TAG_PREFIX
from quorate.contract.durable_volumes import TAG_DATA_OF
from quorate.settings import Settings

_BUILD_TAG = f"{TAG_PREFIX}build"
_ROLES = ("manager", "worker")
_DESCRIBED = "ImageAttribute InstanceStatus InstanceTypeOfferings KeyPairs LaunchTemplates Regions"
_DESCRIBED += " SecurityGroups Snapshots Subnets Volumes Vpcs"


def patch_policies(arns: Arns, settings: Settings, bucket: BackupBucket | None) -> list[PolicyStatement]:
    """Return the statements of the role's inline policy."""
    statements = merge_describes(
        [
            *json.loads(operator_policy(arns, settings, bucket, deploys=False))["Statement"],
            *describe_databases(arns, settings),
            *_builder(arns),
            *_images(arns, settings),
            *_restrictions(arns),
            *_publishing(arns, settings),
            allow("Describe", [f"ec2:Describe{name}" for name in _DESCRIBED.split()], "*"),
        ]
    )
    if settings.github and settings.github.renew_haproxy:
        # With their Sids, the statements of the largest stack would exceed IAM's limit for a role.
        return compact([*statements, *haproxy_renewal(arns)])
    return fit_role(statements)


def _owned(arns: Arns) -> dict[str, Any]:
    """Return the condition for the resources of this cluster's builds."""
    return {"StringEquals": {f"aws:ResourceTag/{TAG_BUILT_FOR}": arns.naming.cluster}}


def _restrictions(arns: Arns) -> list[PolicyStatement]:
    """A request changes one attribute, and launch permissions have no condition key, so name the others."""
    other_attribute = {f"ec2:Attribute/{name}": "true" for name in ("Description", "ImdsSupport")}
    sizes = {"ec2:InstanceType": [f"*.{size}" for size in ("micro", "small", "medium", "large", "xlarge")]}
    instances = f"{arns.regional('ec2')}:instance/*"
    denied = [
        allow("NoSharing", ["ec2:ModifyImageAttribute"], "*", Null=other_attribute),
        allow("SmallBuilders", ["ec2:RunInstances"], instances, StringNotLike=sizes),
    ]
    return [{**statement, "Effect": "Deny"} for statement in denied]


def _builder(arns: Arns) -> list[PolicyStatement]:
    def ec2(*kinds: str) -> list[str]:
        return [f"{arns.regional('ec2')}:{kind}/*" for kind in kinds]

    creating = ["ec2:CreateSecurityGroup", "ec2:RunInstances"]
    using = [
        "ec2:AuthorizeSecurityGroupIngress",
        "ec2:CreateImage",
        "ec2:DeleteSecurityGroup",
        "ec2:DeleteVolume",
        "ec2:ModifyInstanceAttribute",
        "ec2:ModifyInstanceMetadataOptions",
        "ec2:RunInstances",
        "ec2:StopInstances",
        "ec2:TerminateInstances",
    ]
    own = ec2("instance", "security-group", "volume")
    key = f"{arns.regional('ec2')}:key-pair/packer_*"
    inputs = [*ec2("network-interface", "subnet", "vpc"), _any_owner(arns, "image")]
    tagged_by = ["CopyImage", "CreateImage", "CreateKeyPair", "CreateSecurityGroup", "RunInstances"]
    return [
        allow("CreateBuilder", creating, own, Null={f"aws:RequestTag/{_BUILD_TAG}": "false"}),
        allow("BuilderInputs", creating, inputs),
        allow("BuilderKey", ["ec2:CreateKeyPair", "ec2:DeleteKeyPair", "ec2:RunInstances"], key),
        allow("UseBuilder", using, own, **_owned(arns)),
        allow("TagAtCreation", ["ec2:CreateTags"], "*", StringEquals={"ec2:CreateAction": tagged_by}),
    ]


def _images(arns: Arns, settings: Settings) -> list[PolicyStatement]:
    images = _any_owner(arns, "image")
    snapshots = _any_owner(arns, "snapshot")
    managing = ["ec2:CreateTags", "ec2:DeleteSnapshot", "ec2:DeregisterImage", "ec2:ModifyImageAttribute"]
    # The snapshots of an encrypted copy have no tags until Packer adds them. Whatever the role can tag, it
    # can also delete, so exclude the snapshots of real volumes: a copy has this placeholder as its volume.
    copied = {"ec2:ParentVolume": f"arn:{arns.region.partition}:ec2:*:*:volume/vol-ffffffff"}
    encrypted = {"ec2:Encrypted": "true"}
    untagged = {f"aws:ResourceTag/{tag}": "true" for tag in ("Name", TAG_CLUSTER, TAG_DATA_OF)}
    key_uses = ["kms:CreateGrant", "kms:Decrypt", "kms:DescribeKey", "kms:GenerateDataKey*", "kms:ReEncrypt*"]
    keys = allow("ImageKeys", key_uses, settings.image_keys, StringLike={"kms:ViaService": "ec2.*"})
    return [
        allow("CreateImages", ["ec2:CopyImage", "ec2:CreateImage"], [images, snapshots]),
        allow("TagCopies", ["ec2:CreateTags"], snapshots, ArnLike=copied, Bool=encrypted, Null=untagged),
        allow("ManageImages", managing, [images, snapshots], **_owned(arns)),
        *([keys] if settings.image_keys else []),
    ]


def _publishing(arns: Arns, settings: Settings) -> list[PolicyStatement]:
    """Allow writing the cluster's image parameters. `prune` reads those of both roles."""
    matches = (IMAGE_PARAMETER.fullmatch(settings.image_for(role)) for role in _ROLES)
    names = [match[1] for match in matches if match]
    own = {arns.image_parameter(name) for name in names}
    siblings = {
        arns.image_parameter(f"{name.rpartition('/')[0]}/{role}") for name in names for role in _ROLES
    }
    readable = sorted(own | siblings)
    if len(readable) > len(_ROLES):
        # There is no room for every name. `check_own_images` has confirmed that they are in this folder.
        readable = [arns.parameter(f"{arns.image_folder}*")]
    tagging = ["ssm:AddTagsToResource"] if settings.tags else []
    statements = [
        allow("ReadVersions", ["ssm:GetParameter", "ssm:GetParameterHistory"], readable),
        allow("Publish", [*tagging, "ssm:LabelParameterVersion", "ssm:PutParameter"], sorted(own)),
    ]
    return statements if own else []


def _any_owner(arns: Arns, kind: str) -> str:
    """Match any account, because the ARN of an image or snapshot usually has none."""
    return f"arn:{arns.region.partition}:ec2:{arns.region.name}:*:{kind}/*"
