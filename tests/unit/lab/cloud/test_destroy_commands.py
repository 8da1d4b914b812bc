"""The commands in the stack output `destroy`, run in a shell as an operator would run them."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

from quorate.components.naming import Naming
from quorate.settings.destroy_commands import destroy_commands
from quorate.settings.parsing import parse_arguments

from .conftest import TERMINATING, Aws

CLI = Path(__file__).with_name("aws_cli.py")
RETAIN = {"InstanceLifecyclePolicy": {"RetentionTriggers": {"TerminateHookAbandon": "retain"}}}


@pytest.fixture
def shell(aws: Aws, tmp_path: Path):
    """Runs a line of the output in a shell that has `aws`."""
    program = tmp_path / "aws"
    program.write_text(f'#!/bin/sh\nexec "{sys.executable}" "{CLI}" "$@"\n')
    program.chmod(0o755)
    environment = {
        **os.environ,
        "PATH": f"{tmp_path}:{os.environ['PATH']}",
        "LAB_ENDPOINT": aws.cloud.endpoint,
    }

    def run(line: str) -> None:
        done = subprocess.run(
            ["sh", "-c", line], env=environment, capture_output=True, text=True, check=False
        )
        assert (done.returncode, done.stderr) == (0, "")

    return run


def lines(*, pools: bool) -> list[str]:
    workers = [{"name": "general", "min": 1, "max": 3, "instance_types": ["t3.small"]}] if pools else []
    keys = {"zones": ["use1-az1"], "survive": "node", "image": "ami-12345678", "workers": workers}
    settings = parse_arguments(keys, "quorate-unit")
    text = destroy_commands(Naming("quorate-unit"), "us-east-1", "123456789012", settings, "quorate")
    return [line for line in text.splitlines() if not line.startswith("#")]


def test_the_destroy_commands_for_a_stack_without_pools_ask_the_swarm_to_dissolve(aws: Aws, shell) -> None:
    dynamodb = aws.client("dynamodb")
    dynamodb.create_table(
        TableName="quorate-unit",
        BillingMode="PAY_PER_REQUEST",
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
    )
    claim = {"id": {"S": "claim"}, "state": {"S": "READY"}, "cluster_id": {"S": "swarm-1"}}
    dynamodb.put_item(TableName="quorate-unit", Item=claim)

    shell(lines(pools=False)[0])

    written = dynamodb.get_item(TableName="quorate-unit", Key={"id": {"S": "dissolve"}})["Item"]
    assert written == {"id": {"S": "dissolve"}, "cluster_id": {"S": "swarm-1"}}
    assert lines(pools=False)[1:] == lines(pools=True)


def test_without_a_leader_the_destroy_commands_terminate_only_blocking_instances(aws: Aws, shell) -> None:
    tag = {"Key": "quorate:cluster", "Value": "quorate-unit", "PropagateAtLaunch": True}
    subnets = aws.network("use1-az1")[1]
    for name in ("retained", "waiting", "living"):
        aws.group(name, hooks={"quorate-termination": TERMINATING}, subnets=subnets, Tags=[tag], **RETAIN)
        aws.wait_for_states(["InService"], name)
    (retained,) = aws.states("retained")
    aws.asg.update_auto_scaling_group(AutoScalingGroupName="retained", MaxSize=0, DesiredCapacity=0)
    aws.wait_for_states(["Terminating:Wait"], "retained")
    aws.complete(retained, "quorate-termination", "ABANDON", "retained")
    aws.asg.update_auto_scaling_group(AutoScalingGroupName="waiting", MaxSize=0, DesiredCapacity=0)
    aws.wait_for_states(["Terminating:Wait"], "waiting")
    aws.wait_for_states(["Terminating:Retained"], "retained")

    shell(lines(pools=True)[0])

    aws.wait_for_states([], "retained")
    aws.wait_for_states([], "waiting")
    aws.wait_for_states(["InService"], "living")
    assert aws.asg.describe_lifecycle_hooks(AutoScalingGroupName="living")["LifecycleHooks"]
    for name in ("retained", "waiting"):
        aws.asg.delete_auto_scaling_group(AutoScalingGroupName=name)
