"""The resources, permissions and validation of the `logs` key."""

import json

import pytest

from quorate.settings.parsing import parse
from quorate.settings.problems import SettingsRefused

from ..settings.schema.base_config import BASE

GROUP = "aws:cloudwatch/logGroup:LogGroup"
APPEND = ["logs:CreateLogStream", "logs:PutLogEvents"]


def grants(stack):
    return {
        policy.inputs["name"]: (
            statement["Action"],
            sorted(arn.rpartition("/")[2] for arn in statement["Resource"]),
        )
        for policy in stack.of("aws:iam/rolePolicy:RolePolicy")
        for statement in json.loads(policy.inputs["policy"])["Statement"]
        if "logs:" in str(statement["Action"])
    }


def test_a_stack_without_the_logs_setting_has_no_log_groups_or_log_permissions(deploy):
    stack = deploy()
    assert not stack.of(GROUP) and not grants(stack)


def test_nodes_may_only_append_logs_and_workers_not_to_the_manager_log_group(deploy):
    stack = deploy(logs={"retention": "7d"})

    assert [group.inputs["retentionInDays"] for group in stack.of(GROUP)] == [7] * 3
    assert grants(stack)["quorate-lab-manager"] == (APPEND, ["containers:*", "manager:*"])
    assert grants(stack)["quorate-lab-worker-general"] == (APPEND, ["containers:*", "worker:*"])


@pytest.mark.parametrize(
    ("value", "key"),
    [
        ("cloudwatch", "logs"),
        ('{"retention": "10d", "containers": false}', "logs.retention"),
        ('{"retention": 30, "containers": false}', "logs.retention"),
        ("true", "logs.containers"),
    ],
)
def test_an_invalid_logs_setting_or_a_second_log_driver_is_rejected(value, key):
    config = BASE | {"quorate:logs": value, "quorate:engine": '{"logDriver": "local"}'}
    with pytest.raises(SettingsRefused) as refusal:
        parse(config, project="shop", stack="prod")
    assert [problem.key for problem in refusal.value.problems] == [key]
