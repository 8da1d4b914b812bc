"""The lab's Pulumi resource types for DynamoDB tables and items."""

from __future__ import annotations

import json
from typing import Any, ClassVar, Final

from quorate_lab.provider.row import Created, InputChange, ResourceType, Wait, pick
from quorate_lab.provider.rows.ec2 import PAGE, TAGS, tag_list, tag_map
from quorate_lab.provider.schema import CheckFailure, Property, Shape
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients

GONE: Final = ("ResourceNotFoundException",)


class Table(ResourceType):
    token = "aws:dynamodb/table:Table"
    page = PAGE + "dynamodb_table"
    properties: ClassVar = {
        "name": Property(Shape.TEXT, computed=True, replaces="aws_dynamodb_table schema: name is ForceNew"),
        "billingMode": Property(Shape.TEXT, default="PROVISIONED"),
        "hashKey": Property(
            Shape.TEXT, computed=True, replaces="aws_dynamodb_table schema: hash_key is ForceNew"
        ),
        "attributes": Property(
            Shape.BLOCK_SET,
            computed=True,
            fields={
                "name": Property(Shape.TEXT, required=True),
                "type": Property(Shape.TEXT, required=True),
            },
        ),
        "pointInTimeRecovery": Property(
            Shape.BLOCK, computed=True, fields={"enabled": Property(Shape.FLAG, required=True)}
        ),
        "deletionProtectionEnabled": Property(Shape.FLAG, default=False),
        "ttl": Property(
            Shape.BLOCK,
            computed=True,
            fields={
                "attributeName": Property(Shape.TEXT, computed=True),
                "enabled": Property(Shape.FLAG, computed=True),
            },
        ),
        "tags": TAGS,
    }
    outputs = frozenset({"arn"})
    name_property = "name"
    create_seconds = 1800.0

    def check(self, inputs: Values) -> list[CheckFailure]:
        if inputs.get("billingMode", "PROVISIONED") not in ("PAY_PER_REQUEST",):
            return [
                CheckFailure(
                    "billingMode", "the lab's tables are PAY_PER_REQUEST; capacities are not consumed"
                )
            ]
        return []

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        table = aws.call(
            "dynamodb",
            "create_table",
            AttributeDefinitions=self._attributes(inputs),
            KeySchema=[{"AttributeName": inputs["hashKey"], "KeyType": "HASH"}],
            DeletionProtectionEnabled=inputs.get("deletionProtectionEnabled", False),
            Tags=tag_list(inputs.get("tags", {})),
            **pick(inputs, TableName="name", BillingMode="billingMode"),
        )["TableDescription"]
        ready = table["TableStatus"] == "ACTIVE" and not self._recovery(inputs) and not inputs.get("ttl")
        return Created(
            table["TableName"], {"arn": table["TableArn"], "_status": table["TableStatus"]}, finished=ready
        )

    @staticmethod
    def _attributes(inputs: Values) -> list[dict[str, str]]:
        return [
            {"AttributeName": a["name"], "AttributeType": a["type"]} for a in inputs.get("attributes", [])
        ]

    @staticmethod
    def _recovery(inputs: Values) -> bool:
        return bool(inputs.get("pointInTimeRecovery", {}).get("enabled"))

    def finish_create(self, aws: AwsClients, id_: str, inputs: Values, outputs: Values, wait: Wait) -> Values:
        if outputs.get("_status") != "ACTIVE":
            self._until_active(aws, id_, wait)
        if self._recovery(inputs):
            self._set_recovery(aws, id_, True)
        if inputs.get("ttl"):
            self._set_ttl(aws, id_, inputs["ttl"])
        return {}

    def _until_active(self, aws: AwsClients, id_: str, wait: Wait) -> None:
        wait.until(lambda: (self._seen(aws, id_) or {}).get("TableStatus") == "ACTIVE", f"table {id_} active")

    @staticmethod
    def _set_recovery(aws: AwsClients, id_: str, enabled: bool) -> None:
        specification = {"PointInTimeRecoveryEnabled": enabled}
        aws.call(
            "dynamodb",
            "update_continuous_backups",
            TableName=id_,
            PointInTimeRecoverySpecification=specification,
        )

    @staticmethod
    def _set_ttl(aws: AwsClients, id_: str, ttl: Values) -> None:
        specification = {"AttributeName": ttl["attributeName"], "Enabled": ttl["enabled"]}
        aws.call("dynamodb", "update_time_to_live", TableName=id_, TimeToLiveSpecification=specification)

    def _seen(self, aws: AwsClients, id_: str) -> dict[str, Any] | None:
        response = aws.lookup("dynamodb", "describe_table", GONE, TableName=id_)
        return response["Table"] if response else None

    @staticmethod
    def _tags(aws: AwsClients, arn: str) -> dict[str, str]:
        return tag_map(aws.call("dynamodb", "list_tags_of_resource", ResourceArn=arn)["Tags"])

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        table = self._seen(aws, id_)
        if table is None:
            return None
        backups = aws.call("dynamodb", "describe_continuous_backups", TableName=id_)[
            "ContinuousBackupsDescription"
        ]
        recovery = (
            backups.get("PointInTimeRecoveryDescription", {}).get("PointInTimeRecoveryStatus") == "ENABLED"
        )
        ttl = aws.call("dynamodb", "describe_time_to_live", TableName=id_)["TimeToLiveDescription"]
        return {
            "arn": table["TableArn"],
            "name": table["TableName"],
            "billingMode": table.get("BillingModeSummary", {}).get("BillingMode", "PROVISIONED"),
            "hashKey": next(key["AttributeName"] for key in table["KeySchema"] if key["KeyType"] == "HASH"),
            "attributes": [
                {"name": attribute["AttributeName"], "type": attribute["AttributeType"]}
                for attribute in table["AttributeDefinitions"]
            ],
            "pointInTimeRecovery": {"enabled": recovery},
            "deletionProtectionEnabled": table.get("DeletionProtectionEnabled", False),
            "ttl": {
                "attributeName": ttl.get("AttributeName", ""),
                "enabled": ttl.get("TimeToLiveStatus") in {"ENABLING", "ENABLED"},
            },
            "tags": self._tags(aws, table["TableArn"]),
        }

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        changes: dict[str, Any] = {}
        if "billingMode" in change.names:
            changes["BillingMode"] = change.new["billingMode"]
        if "attributes" in change.names:
            changes["AttributeDefinitions"] = self._attributes(change.new)
        if "deletionProtectionEnabled" in change.names:
            changes["DeletionProtectionEnabled"] = change.new.get("deletionProtectionEnabled", False)
        if changes:
            aws.call("dynamodb", "update_table", TableName=id_, **changes)
            self._until_active(aws, id_, wait)
        if "pointInTimeRecovery" in change.names:
            self._set_recovery(aws, id_, self._recovery(change.new))
        if "ttl" in change.names and change.new.get("ttl"):
            self._set_ttl(aws, id_, change.new["ttl"])
        if "tags" in change.names:
            self._retag(aws, id_, change.old.get("tags", {}), change.new.get("tags", {}))
        return {}

    def _retag(self, aws: AwsClients, id_: str, before: dict[str, str], after: dict[str, str]) -> None:
        arn = aws.arn("dynamodb", f"table/{id_}")
        removed = [name for name in before if name not in after]
        if removed:
            aws.call("dynamodb", "untag_resource", ResourceArn=arn, TagKeys=removed)
        if after:
            aws.call("dynamodb", "tag_resource", ResourceArn=arn, Tags=tag_list(after))

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("dynamodb", "delete_table", GONE, TableName=id_)
        wait.until(lambda: self._seen(aws, id_) is None, f"table {id_} deleted")

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        table = self._seen(aws, inputs["name"])
        if table and self._tags(aws, table["TableArn"]) == inputs.get("tags", {}):
            return [table["TableName"]]
        return []


class TableItem(ResourceType):
    token = "aws:dynamodb/tableItem:TableItem"
    page = PAGE + "dynamodb_table_item"
    properties: ClassVar = {
        "tableName": Property(
            Shape.TEXT,
            required=True,
            replaces="aws_dynamodb_table_item schema: table_name is ForceNew",
        ),
        "hashKey": Property(
            Shape.TEXT, required=True, replaces="aws_dynamodb_table_item schema: hash_key is ForceNew"
        ),
        "item": Property(Shape.JSON, required=True),
    }

    def check(self, inputs: Values) -> list[CheckFailure]:
        hash_key = inputs.get("hashKey")
        item = inputs.get("item")
        if isinstance(hash_key, str) and isinstance(item, str) and hash_key not in self._item(inputs):
            return [CheckFailure("item", f"has no attribute {hash_key}, the table's hash key")]
        return []

    @staticmethod
    def _item(inputs: Values) -> dict[str, dict[str, Any]]:
        try:
            return dict(json.loads(inputs["item"]))
        except ValueError:
            return {}

    def _key(self, inputs: Values) -> dict[str, Any]:
        return {inputs["hashKey"]: self._item(inputs)[inputs["hashKey"]]}

    def _id(self, inputs: Values) -> str:
        value = self._item(inputs)[inputs["hashKey"]]
        return "|".join((inputs["tableName"], inputs["hashKey"], *map(str, value.values())))

    def make(self, aws: AwsClients, inputs: Values, client_token: str | None) -> Created:
        aws.call(
            "dynamodb",
            "put_item",
            TableName=inputs["tableName"],
            Item=self._item(inputs),
            ConditionExpression="attribute_not_exists(#key)",
            ExpressionAttributeNames={"#key": inputs["hashKey"]},
        )
        return Created(self._id(inputs), finished=True)

    def _seen(self, aws: AwsClients, inputs: Values) -> dict[str, Any] | None:
        table = inputs["tableName"]
        response = aws.lookup(
            "dynamodb", "get_item", GONE, TableName=table, Key=self._key(inputs), ConsistentRead=True
        )
        return response.get("Item") if response else None

    def read(self, aws: AwsClients, id_: str, inputs: Values) -> Values | None:
        item = self._seen(aws, inputs)
        if item is None:
            return None
        return {"tableName": inputs["tableName"], "hashKey": inputs["hashKey"], "item": json.dumps(item)}

    def update(self, aws: AwsClients, id_: str, change: InputChange, wait: Wait) -> Values:
        # Update attributes individually, as the official provider does, to keep those written by others.
        hash_key = change.new["hashKey"]
        before = self._item(change.old)
        after = self._item(change.new)
        updates: dict[str, Any] = {
            name: {"Action": "PUT", "Value": value} for name, value in after.items() if name != hash_key
        }
        updates |= {name: {"Action": "DELETE"} for name in before if name != hash_key and name not in after}
        table = change.new["tableName"]
        aws.call(
            "dynamodb", "update_item", TableName=table, Key=self._key(change.new), AttributeUpdates=updates
        )
        if self._key(change.old) != self._key(change.new):
            aws.call("dynamodb", "delete_item", TableName=table, Key=self._key(change.old))
        return {"id": self._id(change.new)}

    def delete(self, aws: AwsClients, id_: str, inputs: Values, wait: Wait) -> None:
        aws.lookup("dynamodb", "delete_item", GONE, TableName=inputs["tableName"], Key=self._key(inputs))

    def find(self, aws: AwsClients, inputs: Values, client_token: str) -> list[str]:
        return [self._id(inputs)] if self._seen(aws, inputs) == self._item(inputs) else []
