"""The lab's Pulumi resource types for KMS keys, aliases and grants."""

from __future__ import annotations

from typing import Any, ClassVar, Final

from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait, pick
from quorate_lab.provider.rows.ec2 import CLIENT_TOKEN_TAG, PAGE, TAGS
from quorate_lab.provider.schema import CheckFailure, Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

GONE: Final = ("NotFoundException",)


def _tag_list(tags: dict[str, str]) -> list[dict[str, str]]:
    return [{"TagKey": key, "TagValue": value} for key, value in tags.items()]


def _tags(aws: AwsClients, id_: str) -> dict[str, str]:
    tags = aws.call("kms", "list_resource_tags", KeyId=id_)["Tags"]
    return {tag["TagKey"]: tag["TagValue"] for tag in tags}


class Key(ResourceType):
    token = "aws:kms/key:Key"
    page = PAGE + "kms_key"
    properties: ClassVar = {
        "description": Property(Shape.TEXT, computed=True),
        "enableKeyRotation": Property(Shape.FLAG, default=False),
        "deletionWindowInDays": Property(Shape.WHOLE),
        "policy": Property(Shape.JSON, computed=True),
        "tags": TAGS,
    }
    outputs = frozenset({"arn", "keyId", "keyUsage", "isEnabled", "multiRegion"})

    def check(self, inputs: Values) -> list[CheckFailure]:
        days = inputs.get("deletionWindowInDays", 30)
        if isinstance(days, int) and not 7 <= days <= 30:
            return [CheckFailure("deletionWindowInDays", f"is {days}; KMS takes 7 to 30 days")]
        return []

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        tags = inputs.get("tags", {}) | ({CLIENT_TOKEN_TAG: client_token} if client_token else {})
        key = aws.call(
            "kms",
            "create_key",
            Tags=_tag_list(tags),
            **pick(inputs, Description="description", Policy="policy"),
        )["KeyMetadata"]
        return Created(key["KeyId"], self._outputs(key), finished=not inputs.get("enableKeyRotation"))

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        if inputs.get("enableKeyRotation"):
            aws.call("kms", "enable_key_rotation", KeyId=id_)
        return {}

    @staticmethod
    def _outputs(key: dict[str, Any]) -> Values:
        return {
            "arn": key["Arn"],
            "keyId": key["KeyId"],
            "keyUsage": key.get("KeyUsage", "ENCRYPT_DECRYPT"),
            "isEnabled": key["Enabled"],
            "multiRegion": key.get("MultiRegion", False),
        }

    def _seen(self, aws: AwsClients, id_: str) -> dict[str, Any] | None:
        response = aws.lookup("kms", "describe_key", GONE, KeyId=id_)
        key = response["KeyMetadata"] if response else None
        return key if key and key["KeyState"] != "PendingDeletion" else None

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        key = self._seen(aws, id_)
        if key is None:
            return None
        tags = _tags(aws, id_)
        tags.pop(CLIENT_TOKEN_TAG, None)
        return self._outputs(key) | {
            "description": key.get("Description"),
            "enableKeyRotation": aws.call("kms", "get_key_rotation_status", KeyId=id_)["KeyRotationEnabled"],
            "policy": aws.call("kms", "get_key_policy", KeyId=id_, PolicyName="default")["Policy"],
            "tags": tags,
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        if "description" in change.names:
            aws.call(
                "kms", "update_key_description", KeyId=id_, Description=change.new.get("description", "")
            )
        if "enableKeyRotation" in change.names:
            operation = (
                "enable_key_rotation" if change.new.get("enableKeyRotation") else "disable_key_rotation"
            )
            aws.call("kms", operation, KeyId=id_)
        if "policy" in change.names:
            aws.call("kms", "put_key_policy", KeyId=id_, PolicyName="default", Policy=change.new["policy"])
        before = change.old.get("tags", {})
        after = change.new.get("tags", {})
        removed = [name for name in before if name not in after]
        if removed:
            aws.call("kms", "untag_resource", KeyId=id_, TagKeys=removed)
        if after != before:
            aws.call("kms", "tag_resource", KeyId=id_, Tags=_tag_list(after))
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        if self._seen(aws, id_):
            days = inputs.get("deletionWindowInDays", 30)
            aws.lookup("kms", "schedule_key_deletion", GONE, KeyId=id_, PendingWindowInDays=days)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        keys = [key["KeyId"] for key in aws.call("kms", "list_keys")["Keys"]]
        return [
            id_
            for id_ in keys
            if self._seen(aws, id_) and _tags(aws, id_).get(CLIENT_TOKEN_TAG) == client_token
        ]


class Alias(ResourceType):
    token = "aws:kms/alias:Alias"
    page = PAGE + "kms_alias"
    properties: ClassVar = {
        "name": Property(Shape.TEXT, computed=True, replaces="aws_kms_alias schema: name is ForceNew"),
        "targetKeyId": Property(Shape.TEXT, required=True),
    }
    outputs = frozenset({"arn", "targetKeyArn"})
    name_property = "name"

    def check(self, inputs: Values) -> list[CheckFailure]:
        name = inputs.get("name")
        if isinstance(name, str) and not name.startswith("alias/"):
            return [CheckFailure("name", f'is "{name}"; an alias begins with alias/')]
        return []

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        aws.call("kms", "create_alias", AliasName=inputs["name"], TargetKeyId=inputs["targetKeyId"])
        return Created(
            inputs["name"], self._outputs(aws, inputs["name"], inputs["targetKeyId"]), finished=True
        )

    def fresh(self, new: Values, changed: list[str]) -> set[str]:
        return {"targetKeyArn"}

    @staticmethod
    def _outputs(aws: AwsClients, name: str, target: str) -> Values:
        key = target if target.startswith("arn:") else aws.arn("kms", f"key/{target}")
        return {"arn": aws.arn("kms", name), "targetKeyArn": key}

    def _seen(self, aws: AwsClients, name: str) -> dict[str, Any] | None:
        aliases = aws.call("kms", "list_aliases")["Aliases"]
        return next((alias for alias in aliases if alias["AliasName"] == name), None)

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        alias = self._seen(aws, id_)
        if alias is None:
            return None
        target = alias.get("TargetKeyId", "")
        configured = inputs.get("targetKeyId", "")
        # The program may refer to the key by ID or ARN, but AWS always returns the ID.
        reported = configured if configured.rpartition("/")[2] == target else target
        return self._outputs(aws, id_, reported) | {"name": id_, "targetKeyId": reported}

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        aws.call("kms", "update_alias", AliasName=id_, TargetKeyId=change.new["targetKeyId"])
        return self._outputs(aws, id_, change.new["targetKeyId"])

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("kms", "delete_alias", GONE, AliasName=id_)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        return [inputs["name"]] if self.read(aws, inputs["name"], inputs) else []


class Grant(ResourceType):
    token = "aws:kms/grant:Grant"
    page = PAGE + "kms_grant"
    properties: ClassVar = {
        "name": Property(Shape.TEXT, computed=True, replaces="aws_kms_grant schema: name is ForceNew"),
        "keyId": Property(Shape.TEXT, required=True, replaces="aws_kms_grant schema: key_id is ForceNew"),
        "granteePrincipal": Property(
            Shape.TEXT, required=True, replaces="aws_kms_grant schema: grantee_principal is ForceNew"
        ),
        "operations": Property(
            Shape.TEXT_SET, required=True, replaces="aws_kms_grant schema: operations is ForceNew"
        ),
    }
    outputs = frozenset({"grantId"})
    name_property = "name"

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        response = aws.call(
            "kms",
            "create_grant",
            **pick(
                inputs,
                Name="name",
                KeyId="keyId",
                GranteePrincipal="granteePrincipal",
                Operations="operations",
            ),
        )
        return Created(
            f"{inputs['keyId']}:{response['GrantId']}", {"grantId": response["GrantId"]}, finished=True
        )

    @staticmethod
    def _grants(aws: AwsClients, key: str) -> list[dict[str, Any]]:
        response = aws.lookup("kms", "list_grants", GONE, KeyId=key)
        return list(response["Grants"]) if response else []

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        key, _, grant_id = id_.rpartition(":")
        grant = next((entry for entry in self._grants(aws, key) if entry["GrantId"] == grant_id), None)
        if grant is None:
            return None
        return {
            "grantId": grant_id,
            "name": grant.get("Name"),
            "keyId": key,
            "granteePrincipal": grant["GranteePrincipal"],
            "operations": grant["Operations"],
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        return {}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        key, _, grant_id = id_.rpartition(":")
        if any(entry["GrantId"] == grant_id for entry in self._grants(aws, key)):
            aws.lookup("kms", "revoke_grant", GONE, KeyId=key, GrantId=grant_id)

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        grants = self._grants(aws, inputs["keyId"])
        return [
            f"{inputs['keyId']}:{entry['GrantId']}" for entry in grants if entry.get("Name") == inputs["name"]
        ]
