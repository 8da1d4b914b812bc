"""Helpers for building IAM policy documents."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from typing import Any

PolicyStatement = dict[str, Any]
ROLE_LIMIT = 10_240
"""The characters, without whitespace, that a role's inline policies share."""
OWN_INSTANCE = "${ec2:SourceInstanceARN}"
READS = ("dynamodb:BatchGetItem", "dynamodb:GetItem")


def allow(
    sid: str, actions: Sequence[str], resource: str | Sequence[str], **conditions: Mapping[str, Any]
) -> PolicyStatement:
    """Return an Allow statement. Each keyword in `conditions` is a condition operator."""
    resources = resource if isinstance(resource, str) else list(resource)
    statement = {"Sid": sid, "Effect": "Allow", "Action": list(actions), "Resource": resources}
    return {**statement, "Condition": conditions} if conditions else statement


def allow_items(sid: str, actions: Sequence[str], table: str, keys: Sequence[str]) -> PolicyStatement:
    """Allow `actions` on the table items with these keys.

    The `Null` condition is required because `ForAllValues` also matches requests without a key.
    """
    condition = {
        "ForAllValues:StringLike": {"dynamodb:LeadingKeys": list(keys)},
        "Null": {"dynamodb:LeadingKeys": "false"},
    }
    return {**allow(sid, actions, table), "Condition": condition}


def merge_items(statements: Sequence[PolicyStatement], table: str) -> list[PolicyStatement]:
    """Merge the `allow_items` statements into one per action, which saves space in a policy."""
    keys: dict[str, set[str]] = {}
    for statement in statements:
        for action in statement["Action"] if statement["Resource"] == table else ():
            allowed = statement["Condition"]["ForAllValues:StringLike"]["dynamodb:LeadingKeys"]
            keys.setdefault(action, set()).update(allowed)
    return [
        *(allow_items(action.partition(":")[2], [action], table, sorted(keys[action])) for action in keys),
        *(statement for statement in statements if statement["Resource"] != table),
    ]


def merge_describes(statements: Sequence[PolicyStatement]) -> list[PolicyStatement]:
    """Merge the statements that only allow Describe actions on `*`, which saves space in a policy."""
    describes = [
        statement
        for statement in statements
        if statement["Resource"] == "*"
        and "Condition" not in statement
        and all(":Describe" in action for action in statement["Action"])
    ]
    actions = sorted({action for statement in describes for action in statement["Action"]})
    return [
        *(statement for statement in statements if statement not in describes),
        allow("Look", actions, "*"),
    ]


def compact(statements: Sequence[PolicyStatement]) -> list[PolicyStatement]:
    """Drop the Sids and merge the statements that differ only in their actions, which saves space."""
    actions: dict[str, list[str]] = {}
    for statement in statements:
        scope = {key: value for key, value in statement.items() if key not in ("Sid", "Action")}
        actions.setdefault(json.dumps(scope, sort_keys=True), []).extend(statement["Action"])
    return [{**json.loads(scope), "Action": sorted(set(names))} for scope, names in actions.items()]


def fit_role(statements: Sequence[PolicyStatement]) -> list[PolicyStatement]:
    """Return the statements of a role's only policy, compacted if IAM would otherwise reject them."""
    size = len("".join(policy_document(statements).split()))
    return list(statements) if size <= ROLE_LIMIT else compact(statements)


def service_trust_policy(service: str, account: str, source: str) -> str:
    """Let an AWS service assume a role, but only for this account's resources with the ARN `source`."""
    trust = {
        "Effect": "Allow",
        "Principal": {"Service": f"{service}.amazonaws.com"},
        "Action": "sts:AssumeRole",
        "Condition": {"StringEquals": {"aws:SourceAccount": account}, "ArnLike": {"aws:SourceArn": source}},
    }
    return policy_document([trust])


def policy_document(statements: Sequence[PolicyStatement]) -> str:
    """Serialize a policy deterministically."""
    return json.dumps({"Version": "2012-10-17", "Statement": list(statements)}, sort_keys=True)
