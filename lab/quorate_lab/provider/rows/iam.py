"""The lab's Pulumi resource types for IAM roles, their policies and instance profiles."""

from __future__ import annotations

import json
from typing import Any, ClassVar, Final
from urllib.parse import unquote

from quorate.timestamps import format_timestamp
from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait, in_use, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, tag_list, tag_map
from quorate_lab.provider.schema import Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients, AwsRefused

GONE: Final = ("NoSuchEntity",)


def document(policy: Any) -> str:
    """Return an IAM policy as JSON text. AWS returns it either decoded or URL-encoded."""
    return unquote(policy) if isinstance(policy, str) else json.dumps(policy)


def retag(aws: AwsClients, thing: str, key: dict[str, str], old: Values, new: Values) -> None:
    """Update the tags of an IAM role, managed policy or instance profile to match its new Pulumi inputs."""
    before, after = old.get("tags", {}), new.get("tags", {})
    removed = [name for name in before if name not in after]
    changed = {name: value for name, value in after.items() if before.get(name) != value}
    if removed:
        aws.call("iam", f"untag_{thing}", TagKeys=removed, **key)
    if changed:
        aws.call("iam", f"tag_{thing}", Tags=tag_list(changed), **key)


def attached_to(aws: AwsClients, role: str) -> list[str]:
    """Return the ARNs of a role's managed policies, or an empty list if the role does not exist."""
    response = aws.lookup("iam", "list_attached_role_policies", GONE, RoleName=role)
    return [policy["PolicyArn"] for policy in response["AttachedPolicies"]] if response else []


def _inline_policies(aws: AwsClients, role: str) -> list[str]:
    response = aws.lookup("iam", "list_role_policies", GONE, RoleName=role)
    return list(response["PolicyNames"]) if response else []


class Role(ResourceType):
    token = "aws:iam/role:Role"
    page = PAGE + "iam_role"
    properties: ClassVar = {
        "name": Property(Shape.TEXT, computed=True, replaces="aws_iam_role schema: name is ForceNew"),
        "description": Property(Shape.TEXT),
        "assumeRolePolicy": Property(Shape.JSON, required=True),
        "forceDetachPolicies": Property(Shape.FLAG, default=False),
        "maxSessionDuration": Property(Shape.WHOLE, default=3600),
        "permissionsBoundary": Property(Shape.TEXT),
        "tags": TAGS,
    }
    outputs = frozenset({"arn", "uniqueId", "createDate"})
    name_property = "name"
    regional = False

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        role = aws.call(
            "iam",
            "create_role",
            Tags=tag_list(inputs.get("tags", {})),
            **pick(
                inputs,
                RoleName="name",
                Description="description",
                AssumeRolePolicyDocument="assumeRolePolicy",
                MaxSessionDuration="maxSessionDuration",
                PermissionsBoundary="permissionsBoundary",
            ),
        )["Role"]
        return Created(role["RoleName"], self._outputs(role), finished=True)

    @staticmethod
    def _outputs(role: dict[str, Any]) -> Values:
        created = format_timestamp(role["CreateDate"])
        return {"arn": role["Arn"], "uniqueId": role["RoleId"], "createDate": created}

    def _seen(self, aws: AwsClients, name: str) -> dict[str, Any] | None:
        response = aws.lookup("iam", "get_role", GONE, RoleName=name)
        return response["Role"] if response else None

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        role = self._seen(aws, id_)
        if role is None:
            return None
        return self._outputs(role) | {
            "name": role["RoleName"],
            "description": role.get("Description"),
            "assumeRolePolicy": document(role["AssumeRolePolicyDocument"]),
            "forceDetachPolicies": inputs.get("forceDetachPolicies", False),
            "maxSessionDuration": role["MaxSessionDuration"],
            "permissionsBoundary": role.get("PermissionsBoundary", {}).get("PermissionsBoundaryArn", ""),
            "tags": tag_map(role.get("Tags")),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        if "assumeRolePolicy" in change.names:
            aws.call(
                "iam",
                "update_assume_role_policy",
                RoleName=id_,
                PolicyDocument=change.new["assumeRolePolicy"],
            )
        if "description" in change.names:
            aws.call(
                "iam", "update_role_description", RoleName=id_, Description=change.new.get("description", "")
            )
        if "maxSessionDuration" in change.names:
            seconds = change.new.get("maxSessionDuration", 3600)
            description = pick(change.new, Description="description")
            aws.call("iam", "update_role", RoleName=id_, MaxSessionDuration=seconds, **description)
        if "permissionsBoundary" in change.names:
            if boundary := change.new.get("permissionsBoundary"):
                aws.call("iam", "put_role_permissions_boundary", RoleName=id_, PermissionsBoundary=boundary)
            else:
                aws.call("iam", "delete_role_permissions_boundary", RoleName=id_)
        retag(aws, "role", {"RoleName": id_}, change.old, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        if inputs.get("forceDetachPolicies"):
            for arn in attached_to(aws, id_):
                aws.call("iam", "detach_role_policy", RoleName=id_, PolicyArn=arn)
            for name in _inline_policies(aws, id_):
                aws.call("iam", "delete_role_policy", RoleName=id_, PolicyName=name)
        profiles = aws.lookup("iam", "list_instance_profiles_for_role", GONE, RoleName=id_) or {
            "InstanceProfiles": []
        }
        dependents = [
            *_inline_policies(aws, id_),
            *attached_to(aws, id_),
            *(profile["InstanceProfileName"] for profile in profiles["InstanceProfiles"]),
        ]
        if dependents:
            raise in_use(f"role {id_}", ", ".join(dependents), "Delete these first (DeleteConflict)")
        aws.lookup("iam", "delete_role", GONE, RoleName=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        role = self._seen(aws, inputs["name"])
        return [role["RoleName"]] if role and tag_map(role.get("Tags")) == inputs.get("tags", {}) else []


class RolePolicy(ResourceType):
    token = "aws:iam/rolePolicy:RolePolicy"
    page = PAGE + "iam_role_policy"
    properties: ClassVar = {
        "name": Property(Shape.TEXT, computed=True, replaces="aws_iam_role_policy schema: name is ForceNew"),
        "role": Property(Shape.TEXT, required=True, replaces="aws_iam_role_policy schema: role is ForceNew"),
        "policy": Property(Shape.JSON, required=True),
    }
    name_property = "name"
    regional = False

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        self._put(aws, inputs)
        return Created(f"{inputs['role']}:{inputs['name']}", finished=True)

    @staticmethod
    def _put(aws: AwsClients, inputs: Values) -> None:
        aws.call(
            "iam",
            "put_role_policy",
            **pick(inputs, RoleName="role", PolicyName="name", PolicyDocument="policy"),
        )

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        role, _, name = id_.partition(":")
        response = aws.lookup("iam", "get_role_policy", GONE, RoleName=role, PolicyName=name)
        return (
            None
            if response is None
            else {"name": name, "role": role, "policy": document(response["PolicyDocument"])}
        )

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        self._put(aws, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        role, _, name = id_.partition(":")
        aws.lookup("iam", "delete_role_policy", GONE, RoleName=role, PolicyName=name)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        id_ = f"{inputs['role']}:{inputs['name']}"
        return [id_] if self.read(aws, id_, inputs) else []


class RolePolicyAttachment(ResourceType):
    token = "aws:iam/rolePolicyAttachment:RolePolicyAttachment"
    page = PAGE + "iam_role_policy_attachment"
    properties: ClassVar = {
        "role": Property(
            Shape.TEXT, required=True, replaces="aws_iam_role_policy_attachment schema: role is ForceNew"
        ),
        "policyArn": Property(
            Shape.TEXT,
            required=True,
            replaces="aws_iam_role_policy_attachment schema: policy_arn is ForceNew",
        ),
    }
    regional = False

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        aws.call("iam", "attach_role_policy", RoleName=inputs["role"], PolicyArn=inputs["policyArn"])
        return Created(f"{inputs['role']}/{inputs['policyArn']}", finished=True)

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        role, _, arn = id_.partition("/")
        return {"role": role, "policyArn": arn} if arn in attached_to(aws, role) else None

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        return {}  # Every change replaces the attachment.

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        role, _, arn = id_.partition("/")
        aws.lookup("iam", "detach_role_policy", GONE, RoleName=role, PolicyArn=arn)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        id_ = f"{inputs['role']}/{inputs['policyArn']}"
        return [id_] if self.read(aws, id_, inputs) else []


class InstanceProfile(ResourceType):
    token = "aws:iam/instanceProfile:InstanceProfile"
    page = PAGE + "iam_instance_profile"
    properties: ClassVar = {
        "name": Property(
            Shape.TEXT, computed=True, replaces="aws_iam_instance_profile schema: name is ForceNew"
        ),
        "role": Property(Shape.TEXT),
        "tags": TAGS,
    }
    outputs = frozenset({"arn", "uniqueId", "createDate"})
    name_property = "name"
    regional = False

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        tags = tag_list(inputs.get("tags", {}))
        response = aws.call("iam", "create_instance_profile", InstanceProfileName=inputs["name"], Tags=tags)
        profile = response["InstanceProfile"]
        return Created(profile["InstanceProfileName"], self._outputs(profile), finished="role" not in inputs)

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        if "role" in inputs:
            try:
                self._add(aws, id_, inputs["role"])
            except AwsRefused:
                if self._role(self._seen(aws, id_)) != inputs["role"]:
                    raise
        return {}

    @staticmethod
    def _add(aws: AwsClients, id_: str, role: str) -> None:
        aws.call("iam", "add_role_to_instance_profile", InstanceProfileName=id_, RoleName=role)

    @staticmethod
    def _remove(aws: AwsClients, id_: str, role: str) -> None:
        aws.lookup("iam", "remove_role_from_instance_profile", GONE, InstanceProfileName=id_, RoleName=role)

    @staticmethod
    def _outputs(profile: dict[str, Any]) -> Values:
        created = format_timestamp(profile["CreateDate"])
        return {"arn": profile["Arn"], "uniqueId": profile["InstanceProfileId"], "createDate": created}

    def _seen(self, aws: AwsClients, name: str) -> dict[str, Any] | None:
        response = aws.lookup("iam", "get_instance_profile", GONE, InstanceProfileName=name)
        return response["InstanceProfile"] if response else None

    @staticmethod
    def _role(profile: dict[str, Any] | None) -> str:
        roles = profile["Roles"] if profile else []
        return str(roles[0]["RoleName"]) if roles else ""

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        profile = self._seen(aws, id_)
        if profile is None:
            return None
        return self._outputs(profile) | {
            "name": profile["InstanceProfileName"],
            "role": self._role(profile),
            "tags": tag_map(profile.get("Tags")),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        if "role" in change.names:
            current_role = self._role(self._seen(aws, id_))
            if current_role and current_role != change.new.get("role"):
                self._remove(aws, id_, current_role)
            if change.new.get("role") and current_role != change.new["role"]:
                self._add(aws, id_, change.new["role"])
        retag(aws, "instance_profile", {"InstanceProfileName": id_}, change.old, change.new)
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        current_role = self._role(self._seen(aws, id_))
        if current_role:
            self._remove(aws, id_, current_role)
        aws.lookup("iam", "delete_instance_profile", GONE, InstanceProfileName=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        profile = self._seen(aws, inputs["name"])
        matches = profile and tag_map(profile.get("Tags")) == inputs.get("tags", {})
        return [inputs["name"]] if matches else []
