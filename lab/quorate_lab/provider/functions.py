"""Implement the data sources (provider functions) of the lab's Pulumi provider."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any, Final

from quorate.errors import UsageError
from quorate_lab.provider import (
    account_functions,
    dns_functions,
    group_functions,
    storage_functions,
    vpc_functions,
)
from quorate_lab.provider.rows.logs import LogGroup
from quorate_lab.provider.values import Values
from quorate_lab.provider.verified_clients import AwsClients, AwsRefused


def _availability_zones(aws: AwsClients, arguments: Values) -> Values:
    filters = [{"Name": entry["name"], "Values": entry["values"]} for entry in arguments.get("filters") or ()]
    zones: list[dict[str, Any]] = aws.call("ec2", "describe_availability_zones", Filters=filters)[
        "AvailabilityZones"
    ]
    state = arguments.get("state")
    if state:
        zones = [zone for zone in zones if zone["State"] == state]
    zones = sorted(zones, key=lambda zone: zone["ZoneName"])
    return {
        "id": aws.region,
        "names": [zone["ZoneName"] for zone in zones],
        "zoneIds": [zone["ZoneId"] for zone in zones],
        "groupNames": sorted({zone.get("GroupName", aws.region) for zone in zones}),
        "region": aws.region,
        **({"state": state} if state else {}),
    }


def _caller_identity(aws: AwsClients, arguments: Values) -> Values:
    caller = aws.call("sts", "get_caller_identity")
    return {
        "id": caller["Account"],
        "accountId": caller["Account"],
        "arn": caller["Arn"],
        "userId": caller["UserId"],
    }


def _partition(aws: AwsClients, arguments: Values) -> Values:
    suffix = {"aws": "amazonaws.com", "aws-cn": "amazonaws.com.cn"}.get(aws.partition, "amazonaws.com")
    return {
        "id": aws.partition,
        "partition": aws.partition,
        "dnsSuffix": suffix,
        "reverseDnsPrefix": ".".join(reversed(suffix.split("."))),
    }


def _parameter(aws: AwsClients, arguments: Values) -> Values:
    name = arguments["name"]
    secret = arguments.get("withDecryption") or False
    parameter = aws.call("ssm", "get_parameter", Name=name, WithDecryption=secret)["Parameter"]
    return {
        "id": name,
        "arn": parameter["ARN"],
        "name": name,
        "region": aws.region,
        "type": parameter["Type"],
        "value": parameter["Value"],
        "insecureValue": parameter["Value"] if parameter["Type"] != "SecureString" else "",
        "version": parameter["Version"],
        "withDecryption": secret,
    }


def _table(aws: AwsClients, arguments: Values) -> Values:
    name = arguments["name"]
    table = aws.call("dynamodb", "describe_table", TableName=name)["Table"]
    is_protected = table.get("DeletionProtectionEnabled", False)
    return {"id": name, "name": name, "deletionProtectionEnabled": is_protected}


def _table_item(aws: AwsClients, arguments: Values) -> Values:
    table = arguments["tableName"]
    key = arguments["key"]
    response = aws.call("dynamodb", "get_item", TableName=table, Key=json.loads(key), ConsistentRead=True)
    if "Item" not in response:
        raise AwsRefused(f"reading DynamoDB Table Item ({table})", "NotFound", "couldn't find resource")
    return {"id": table, "tableName": table, "key": key, "item": json.dumps(response["Item"])}


def _log_group(aws: AwsClients, arguments: Values) -> Values:
    group = LogGroup().read(aws, arguments["name"], {})
    if group is None:
        raise AwsRefused(f"reading CloudWatch Logs Log Group ({arguments['name']})", "Query", "empty result")
    return {"id": group["name"], **group}


_Function = tuple[Callable[[AwsClients, Values], Values], frozenset[str]]

FUNCTIONS: Final[dict[str, _Function]] = {
    "aws:index/getAvailabilityZones:getAvailabilityZones": (
        _availability_zones,
        frozenset({"state", "filters"}),
    ),
    "aws:index/getCallerIdentity:getCallerIdentity": (_caller_identity, frozenset()),
    "aws:index/getPartition:getPartition": (_partition, frozenset()),
    "aws:cloudwatch/getLogGroup:getLogGroup": (_log_group, frozenset({"name"})),
    "aws:dynamodb/getTable:getTable": (_table, frozenset({"name"})),
    "aws:dynamodb/getTableItem:getTableItem": (_table_item, frozenset({"tableName", "key"})),
    "aws:ssm/getParameter:getParameter": (_parameter, frozenset({"name", "withDecryption"})),
    **account_functions.FUNCTIONS,
    **dns_functions.FUNCTIONS,
    **group_functions.FUNCTIONS,
    **storage_functions.FUNCTIONS,
    **vpc_functions.FUNCTIONS,
}


def invoke(aws: AwsClients, token: str, arguments: Values) -> Values:
    """Call a Pulumi data source (provider function) by its type token, and return its result.

    Raises UsageError for an unsupported function or argument.
    """
    if token not in FUNCTIONS:
        known = ", ".join(name.rpartition(":")[2] for name in FUNCTIONS)
        raise UsageError(f"the lab does not support the function {token}; supported: {known}")
    function, supported = FUNCTIONS[token]
    unknown = sorted(name for name, value in arguments.items() if value is not None and name not in supported)
    if unknown:
        raise UsageError(
            f"{token.rpartition(':')[2]}: the lab does not support the argument {', '.join(unknown)}"
        )
    return function(aws, arguments)
