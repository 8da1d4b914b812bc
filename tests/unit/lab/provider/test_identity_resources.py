"""The provider's IAM and KMS resource types, checked with boto3."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

from .iam_roles import ROLE, TRUST, allowing, role_of

POLICY = "aws:iam/rolePolicy:RolePolicy"
PROFILE = "aws:iam/instanceProfile:InstanceProfile"
KEY = "aws:kms/key:Key"
ALIAS = "aws:kms/alias:Alias"
GRANT = "aws:kms/grant:Grant"

Boto = Callable[[str], Any]


def test_the_lab_provider_creates_and_updates_an_iam_role_with_its_trust_policy(
    make: Any, boto: Boto
) -> None:
    created = make(
        ROLE, name="boss", description="of all", assumeRolePolicy=json.dumps(TRUST), tags={"a": "1"}
    )

    seen = boto("iam").get_role(RoleName="boss")["Role"]
    assert seen["AssumeRolePolicyDocument"] == TRUST
    assert seen["Description"] == "of all"
    assert created.id == "boss"
    assert created.outputs["arn"] == seen["Arn"]
    assert make.unchanged(ROLE, created)

    narrower = {**TRUST, "Statement": [{**TRUST["Statement"][0], "Effect": "Deny"}]}
    changed = make.update(ROLE, created, name="boss", assumeRolePolicy=json.dumps(narrower), tags={"b": "2"})
    assert boto("iam").get_role(RoleName="boss")["Role"]["AssumeRolePolicyDocument"] == narrower
    assert boto("iam").list_role_tags(RoleName="boss")["Tags"] == [{"Key": "b", "Value": "2"}]

    make.delete(ROLE, changed)
    assert "boss" not in [role["RoleName"] for role in boto("iam").list_roles()["Roles"]]


def test_the_lab_provider_creates_updates_and_deletes_a_roles_inline_policy(make: Any, boto: Boto) -> None:
    role = role_of(make, "inlined")
    created = make(POLICY, name="small", role=role.id, policy=allowing("ssm:GetParameter"))

    def document() -> dict[str, Any]:
        return boto("iam").get_role_policy(RoleName="inlined", PolicyName="small")["PolicyDocument"]

    assert created.id == "inlined:small"
    assert document() == json.loads(allowing("ssm:GetParameter"))
    assert make.unchanged(POLICY, created)
    changed = make.update(POLICY, created, name="small", role=role.id, policy=allowing("ssm:PutParameter"))
    assert document() == json.loads(allowing("ssm:PutParameter"))

    make.delete(POLICY, changed)
    assert boto("iam").list_role_policies(RoleName="inlined")["PolicyNames"] == []


def test_an_instance_profile_has_one_role_and_can_change_it(make: Any, boto: Boto) -> None:
    first, second = role_of(make, "first"), role_of(make, "second")
    created = make(PROFILE, name="carrier", role=first.id, tags={"a": "1"})

    def roles() -> list[str]:
        profile = boto("iam").get_instance_profile(InstanceProfileName="carrier")["InstanceProfile"]
        return [role["RoleName"] for role in profile["Roles"]]

    assert roles() == ["first"]
    assert make.unchanged(PROFILE, created)
    changed = make.update(PROFILE, created, name="carrier", role=second.id, tags={"a": "1"})
    assert roles() == ["second"]

    make.delete(PROFILE, changed)
    assert boto("iam").list_instance_profiles()["InstanceProfiles"] == []


def test_the_lab_provider_creates_a_rotating_kms_key_and_schedules_its_deletion(
    make: Any, boto: Boto
) -> None:
    inputs = {
        "description": "token",
        "enableKeyRotation": True,
        "deletionWindowInDays": 7.0,
        "tags": {"a": "1"},
    }
    created = make(KEY, **inputs)

    seen = boto("kms").describe_key(KeyId=created.id)["KeyMetadata"]
    assert seen["Description"] == "token"
    assert created.outputs["arn"] == seen["Arn"]
    assert created.outputs["keyId"] == created.id
    assert boto("kms").get_key_rotation_status(KeyId=created.id)["KeyRotationEnabled"] is True
    assert make.unchanged(KEY, created)

    policy = json.dumps({"Version": "2012-10-17", "Statement": []})
    changed = make.update(
        KEY, created, description="more", deletionWindowInDays=7, policy=policy, tags={"b": "2"}
    )
    assert boto("kms").describe_key(KeyId=created.id)["KeyMetadata"]["Description"] == "more"
    assert boto("kms").get_key_rotation_status(KeyId=created.id)["KeyRotationEnabled"] is False
    assert json.loads(
        boto("kms").get_key_policy(KeyId=created.id, PolicyName="default")["Policy"]
    ) == json.loads(policy)
    assert boto("kms").list_resource_tags(KeyId=created.id)["Tags"] == [{"TagKey": "b", "TagValue": "2"}]

    make.delete(KEY, changed)
    assert boto("kms").describe_key(KeyId=created.id)["KeyMetadata"]["KeyState"] == "PendingDeletion"


def test_a_kms_key_deletion_window_must_be_seven_to_thirty_days(make: Any) -> None:
    checked = make.provider.check(KEY, "x", {}, {"deletionWindowInDays": 3})
    assert checked.failures[0].reason == "is 3; KMS takes 7 to 30 days"


def test_a_kms_alias_can_be_moved_to_another_key(make: Any, boto: Boto) -> None:
    first, second = make(KEY, description="1"), make(KEY, description="2")
    created = make(ALIAS, name="alias/token", targetKeyId=first.outputs["keyId"])

    def target() -> list[str]:
        aliases = boto("kms").list_aliases()["Aliases"]
        return [alias["TargetKeyId"] for alias in aliases if alias["AliasName"] == "alias/token"]

    assert target() == [first.id]
    assert created.outputs["targetKeyArn"] == first.outputs["arn"]
    assert make.unchanged(ALIAS, created)
    changed = make.update(ALIAS, created, name="alias/token", targetKeyId=second.outputs["arn"])
    assert target() == [second.id]

    make.delete(ALIAS, changed)
    assert target() == []


def test_a_kms_grant_is_created_with_its_principal_and_operations(make: Any, boto: Boto) -> None:
    key, role = make(KEY, description="granted"), role_of(make, "grantee")
    created = make(
        GRANT,
        name="launch",
        keyId=key.id,
        granteePrincipal=role.outputs["arn"],
        operations=["Decrypt", "CreateGrant"],
    )

    (seen,) = boto("kms").list_grants(KeyId=key.id)["Grants"]
    assert (seen["Name"], seen["GranteePrincipal"]) == ("launch", role.outputs["arn"])
    assert set(seen["Operations"]) == {"Decrypt", "CreateGrant"}
    assert created.id == f"{key.id}:{seen['GrantId']}"
    assert make.unchanged(GRANT, created)

    make.delete(GRANT, created)
    assert boto("kms").list_grants(KeyId=key.id)["Grants"] == []
