"""Read the account state for policy evaluation from moto. The caller must hold the cloud's lock."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from moto.autoscaling.models import autoscaling_backends
from moto.dynamodb.models import dynamodb_backends
from moto.ec2.models import ec2_backends
from moto.elbv2.models import elbv2_backends
from moto.iam.models import iam_backends
from moto.kms.models import kms_backends
from moto.ssm.models import ssm_backends

from quorate_lab.cloud.moto_backends import ACCOUNT, PARTITION
from quorate_lab.cloud.principals import Principal


@dataclass(frozen=True)
class StoredGroup:
    """An Auto Scaling group with its tags."""

    arn: str
    tags: Mapping[str, str]


@dataclass(frozen=True)
class StoredKey:
    """A customer managed KMS key, with its policy as JSON."""

    arn: str
    policy: str


@dataclass(frozen=True)
class StoredParameter:
    """An SSM parameter. `key_id` is None unless it is encrypted with a customer managed key."""

    name: str
    secure: bool
    key_id: str | None


@dataclass(frozen=True)
class StoredRole:
    """An IAM role or user. `documents` holds its inline and attached policies.

    `boundary` is its permissions boundary document: None if it has no boundary, or empty if the boundary
    policy does not exist. Only a role has a `trust` policy.
    """

    arn: str
    documents: tuple[str, ...]
    boundary: str | None = None
    trust: str = ""
    tags: Mapping[str, str] = field(default_factory=dict)


class AccountState:
    """Reads the account's current resources for policy evaluation.

    Every method returns None or an empty collection for a resource that does not exist.
    """

    id = ACCOUNT
    partition = PARTITION

    def __init__(self, session_starter: Callable[[str], Principal] = lambda _: Principal("")) -> None:
        self._session_starter = session_starter

    def session_owner(self, session_id: str) -> str:
        """Return the `aws:userid` that started a Session Manager session. The lab uses ARNs as these IDs."""
        principal = self._session_starter(session_id)
        if principal.is_role:
            return self.role_session_arn(principal)
        user = self.user(principal.access_key_id)
        return user.arn if user else self.id

    def role_session_arn(self, principal: Principal) -> str:
        """Return the ARN of an instance's or an assumed role's session."""
        return f"arn:{self.partition}:sts::{self.id}:assumed-role/{principal.name}"

    def role(self, name: str) -> StoredRole | None:
        """Return an IAM role with all its policies, or None if it does not exist."""
        for role in iam_backends[ACCOUNT][PARTITION].roles.values():
            if role.name == name:
                managed = [_document(policy) for policy in role.managed_policies.values()]
                tags = {tag["Key"]: tag["Value"] for tag in role.tags}
                documents = (*role.policies.values(), *managed)
                return StoredRole(
                    role.arn, documents, _boundary(role), role.assume_role_policy_document, tags
                )
        return None

    def role_by_arn(self, arn: str) -> StoredRole | None:
        """Return the IAM role with exactly this ARN, or None if it does not exist."""
        role = self.role(arn.rpartition("/")[2])
        return role if role is not None and role.arn == arn else None

    def user(self, access_key_id: str) -> StoredRole | None:
        """Returns the IAM user to whom an access key belongs, with all the user's policies."""
        for user in iam_backends[ACCOUNT][PARTITION].users.values():
            if any(key.access_key_id == access_key_id for key in user.access_keys):
                managed = [_document(policy) for policy in user.managed_policies.values()]
                return StoredRole(user.arn, (*user.policies.values(), *managed))
        return None

    def instance_tags(self, region: str, instance_id: str) -> dict[str, str]:
        """Return the tags of an instance."""
        return self.ec2_tags(region, instance_id)

    def ec2_tags(self, region: str, resource_id: str) -> dict[str, str]:
        """Return the tags of an instance, volume or snapshot."""
        return dict(ec2_backends[ACCOUNT][region].tags.get(resource_id, {}))

    def disk_key(self, region: str, disk_id: str) -> str | None:
        """Return the KMS key of a volume or snapshot."""
        backend = ec2_backends[ACCOUNT][region]
        disk = backend.volumes.get(disk_id) or backend.snapshots.get(disk_id)
        return disk.kms_key_id if disk else None

    def snapshot_origin(self, region: str, snapshot_id: str) -> tuple[str, bool] | None:
        """Return the ID of a snapshot's volume, and whether the snapshot is encrypted."""
        snapshot = ec2_backends[ACCOUNT][region].snapshots.get(snapshot_id)
        return (snapshot.volume.id, bool(snapshot.encrypted)) if snapshot else None

    def attached_instance(self, region: str, volume_id: str) -> str | None:
        """Return the ID of the instance that a volume is attached to."""
        volume = ec2_backends[ACCOUNT][region].volumes.get(volume_id)
        return volume.attachment.instance_id if volume and volume.attachment else None

    def target_group_tags(self, region: str, arn: str) -> dict[str, str]:
        """Returns the tags of a target group."""
        backend = elbv2_backends[ACCOUNT][region]
        return backend.describe_tags([arn])[arn] if arn in backend.target_groups else {}

    def hash_key(self, region: str, table: str) -> str | None:
        """Returns the name of a DynamoDB table's partition key."""
        stored = dynamodb_backends[ACCOUNT][region].tables.get(table)
        return str(stored.hash_key_attr) if stored else None

    def parameter(self, region: str, name: str) -> StoredParameter | None:
        """Return the newest version of an SSM parameter, or None if it does not exist."""
        versions = dict.get(ssm_backends[ACCOUNT][region]._parameters, name)
        return _parameter(versions[-1]) if versions else None

    def parameters_below(self, region: str, path: str) -> tuple[StoredParameter, ...]:
        """Returns the newest versions of all SSM parameters under a path."""
        parameters = ssm_backends[ACCOUNT][region]._parameters
        prefix = path.rstrip("/") + "/"
        return tuple(_parameter(v[-1]) for name, v in parameters.items() if v and name.startswith(prefix))

    def key(self, region: str, key_id: str) -> StoredKey | None:
        """Return a customer managed KMS key by its ID, ARN or alias."""
        backend = kms_backends[ACCOUNT][region]
        try:
            stored = backend.keys.get(backend.any_id_to_key_id(key_id))
        except (KeyError, AttributeError):
            return None
        return StoredKey(stored.arn, stored.policy) if stored else None

    def group(self, region: str, name: str) -> StoredGroup | None:
        """Return an Auto Scaling group with its tags, or None if it does not exist."""
        group = dict.get(autoscaling_backends[ACCOUNT][region].autoscaling_groups, name)
        return _group(group) if group else None

    def group_of(self, region: str, instance_id: str) -> StoredGroup | None:
        """Returns the Auto Scaling group that an instance belongs to."""
        backend: Any = autoscaling_backends[ACCOUNT][region]
        for group in backend.groups():
            if any(member.instance_id == instance_id for member in group.members_and_warm):
                return _group(group)
        return None


def _group(group: Any) -> StoredGroup:
    return StoredGroup(str(group.arn), {tag["Key"]: tag.get("Value", "") for tag in group.tags})


def _boundary(role: Any) -> str | None:
    if not role.permissions_boundary_arn:
        return None
    policy = iam_backends[ACCOUNT][PARTITION].managed_policies.get(role.permissions_boundary_arn)
    return _document(policy) if policy else ""


def _document(policy: Any) -> str:
    """Returns the document of a managed policy's default version."""
    return next(str(v.document) for v in policy.versions if v.version_id == policy.default_version_id)


def _parameter(parameter: Any) -> StoredParameter:
    key_id = parameter.keyid if parameter.keyid and not parameter.keyid.startswith("alias/aws/") else None
    return StoredParameter(parameter.name, parameter.parameter_type == "SecureString", key_id)
