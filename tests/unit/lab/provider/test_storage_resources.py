"""The provider's DynamoDB and SSM resource types, checked with boto3."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

import pytest

from quorate.errors import Failed

TABLE = "aws:dynamodb/table:Table"
ITEM = "aws:dynamodb/tableItem:TableItem"
PARAMETER = "aws:ssm/parameter:Parameter"

Boto = Callable[[str], Any]


def table_of(make: Any, name: str, **more: Any) -> Any:
    return make(
        TABLE,
        name=name,
        billingMode="PAY_PER_REQUEST",
        hashKey="id",
        attributes=[{"name": "id", "type": "S"}],
        **more,
    )


def test_a_dynamodb_table_is_created_with_its_key_recovery_and_deletion_protection(
    make: Any, boto: Boto
) -> None:
    created = table_of(
        make,
        "cluster",
        pointInTimeRecovery={"enabled": True},
        deletionProtectionEnabled=True,
        tags={"a": "1"},
    )

    def seen() -> dict[str, Any]:
        return boto("dynamodb").describe_table(TableName="cluster")["Table"]

    backups = boto("dynamodb").describe_continuous_backups(TableName="cluster")[
        "ContinuousBackupsDescription"
    ]
    assert seen()["KeySchema"] == [{"AttributeName": "id", "KeyType": "HASH"}]
    assert seen()["BillingModeSummary"]["BillingMode"] == "PAY_PER_REQUEST"
    assert seen()["DeletionProtectionEnabled"] is True
    assert backups["PointInTimeRecoveryDescription"]["PointInTimeRecoveryStatus"] == "ENABLED"
    assert created.outputs["arn"] == seen()["TableArn"]
    assert make.unchanged(TABLE, created)

    open_ = make.update(
        TABLE, created, **{**created.inputs, "deletionProtectionEnabled": False, "tags": {"b": "2"}}
    )
    assert seen()["DeletionProtectionEnabled"] is False
    tags = boto("dynamodb").list_tags_of_resource(ResourceArn=seen()["TableArn"])["Tags"]
    assert tags == [{"Key": "b", "Value": "2"}]

    make.delete(TABLE, open_)
    assert "cluster" not in boto("dynamodb").list_tables()["TableNames"]


def test_the_lab_provider_does_not_delete_a_protected_dynamodb_table(make: Any) -> None:
    created = table_of(make, "guarded", deletionProtectionEnabled=True)
    with pytest.raises(Exception, match="DeletionProtectionEnabled"):
        make.provider.delete(TABLE, created.id, created.inputs)


def test_updating_a_dynamodb_item_resource_keeps_attributes_set_by_other_writers(
    make: Any, boto: Boto
) -> None:
    table = table_of(make, "items")
    inputs = {"tableName": table.id, "hashKey": "id"}
    item = {"id": {"S": "plan"}, "document": {"S": "one"}, "old": {"N": "1"}}
    created = make(ITEM, **inputs, item=json.dumps(item))

    def seen() -> Any:
        return boto("dynamodb").get_item(TableName="items", Key={"id": {"S": "plan"}}).get("Item")

    assert seen() == item
    assert created.id == "items|id|plan"
    assert make.unchanged(ITEM, created)
    with pytest.raises(Exception, match="ConditionalCheckFailed"):
        make(ITEM, **inputs, item=json.dumps(item))

    boto("dynamodb").update_item(
        TableName="items",
        Key={"id": {"S": "plan"}},
        UpdateExpression="SET note = :note",
        ExpressionAttributeValues={":note": {"S": "theirs"}},
    )
    changed = make.update(
        ITEM, created, **inputs, item=json.dumps({"id": {"S": "plan"}, "document": {"S": "two"}})
    )
    assert seen() == {"id": {"S": "plan"}, "document": {"S": "two"}, "note": {"S": "theirs"}}

    make.delete(ITEM, changed)
    assert seen() is None


def test_changing_the_key_of_a_dynamodb_item_resource_deletes_the_old_item(make: Any, boto: Boto) -> None:
    table = table_of(make, "moving")
    inputs = {"tableName": table.id, "hashKey": "id"}
    created = make(ITEM, **inputs, item=json.dumps({"id": {"S": "a"}, "n": {"N": "1"}}))

    moved = make.update(ITEM, created, **inputs, item=json.dumps({"id": {"S": "b"}, "n": {"N": "1"}}))

    assert boto("dynamodb").scan(TableName="moving")["Items"] == [{"id": {"S": "b"}, "n": {"N": "1"}}]
    assert moved.id == "moving|id|b"


class TestParameter:
    SECRET = "the-only-copy"

    def make(self, make: Any, name: str) -> Any:
        key = make("aws:kms/key:Key", description=name)
        return make(
            PARAMETER,
            name=name,
            description="token",
            type="SecureString",
            keyId=key.outputs["arn"],
            valueWo=self.SECRET,
            valueWoVersion=1,
            tags={"a": "1"},
        )

    def test_the_lab_provider_encrypts_an_ssm_parameter_with_the_given_kms_key(
        self, make: Any, boto: Boto
    ) -> None:
        created = self.make(make, "/cluster/token")

        seen = boto("ssm").get_parameter(Name="/cluster/token", WithDecryption=True)["Parameter"]
        about = boto("ssm").describe_parameters()["Parameters"][0]
        assert (seen["Type"], seen["Value"]) == ("SecureString", self.SECRET)
        assert about["KeyId"] == created.inputs["keyId"]
        assert created.outputs["arn"] == seen["ARN"]
        assert make.unchanged(PARAMETER, created)

        make.delete(PARAMETER, created)
        assert boto("ssm").describe_parameters()["Parameters"] == []

    def test_an_ssm_parameters_value_is_never_stored_in_pulumi_state_even_after_a_read(
        self, make: Any
    ) -> None:
        created = self.make(make, "/kept/nowhere")
        read = make.provider.read(PARAMETER, created.id, created.inputs)

        assert self.SECRET not in repr(created)
        assert self.SECRET not in repr(read)

    def test_a_write_only_ssm_parameter_is_rewritten_only_if_its_value_version_changes(
        self, make: Any, boto: Boto
    ) -> None:
        created = self.make(make, "/written/anew")
        boto("ssm").put_parameter(
            Name="/written/anew",
            Value="the steward's",
            Type="SecureString",
            KeyId=created.inputs["keyId"],
            Overwrite=True,
        )

        def value() -> str:
            return boto("ssm").get_parameter(Name="/written/anew", WithDecryption=True)["Parameter"]["Value"]

        tagged = make.update(PARAMETER, created, **{**created.inputs, "valueWo": "x", "tags": {"b": "2"}})
        assert value() == "the steward's"
        rewritten = make.update(
            PARAMETER, tagged, **{**tagged.inputs, "valueWo": "second", "valueWoVersion": 2}
        )
        assert value() == "second"
        assert "second" not in repr(rewritten)

    def test_changing_an_ssm_parameter_other_than_its_tags_needs_a_new_value_version(
        self, make: Any, boto: Boto
    ) -> None:
        created = self.make(make, "/described")
        other = make("aws:kms/key:Key", description="other")

        for change in ({"description": "other"}, {"keyId": other.outputs["arn"]}):
            with pytest.raises(Failed, match=r"ssm put-parameter: ValidationException.*length"):
                make.update(PARAMETER, created, **{**created.inputs, "valueWo": "x", **change})

        seen = boto("ssm").get_parameter(Name="/described", WithDecryption=True)["Parameter"]
        assert (seen["Value"], seen["Version"]) == (self.SECRET, 1)

    def test_the_lab_provider_requires_a_kms_key_for_a_secure_string_parameter(self, make: Any) -> None:
        inputs = {"type": "SecureString", "valueWo": "x", "valueWoVersion": 1}
        assert make.provider.check(PARAMETER, "x", {}, inputs).failures[0].property == "keyId"

    def test_an_ssm_parameter_with_an_ordinary_value_follows_that_value(self, make: Any, boto: Boto) -> None:
        created = make(PARAMETER, name="/shop/hostname", type="String", value="first")
        assert make.unchanged(PARAMETER, created)

        make.update(PARAMETER, created, **{**created.inputs, "value": "second"})

        assert boto("ssm").get_parameter(Name="/shop/hostname")["Parameter"]["Value"] == "second"
        assert make.provider.read(PARAMETER, created.id, created.inputs).inputs["value"] == "second"

    @pytest.mark.parametrize("values", [{}, {"value": "hidden", "valueWo": "hidden", "valueWoVersion": 1}])
    def test_an_ssm_parameter_needs_exactly_one_value(self, make: Any, values: dict[str, Any]) -> None:
        checked = make.provider.check(PARAMETER, "x", {}, {"type": "String", **values})
        assert checked.failures[0].property == "value"
        assert "hidden" not in repr(checked.failures)
