"""No update cuts existing nodes off from the destination of their containers' logs."""

import pytest

from ....lab.waiting import eventually
from ....provisioning.account import new_account

WEB = {"name": "web", "min": 0, "max": 3, "desired": 2, "instanceTypes": ["t3.small"]}
KEYS = {"managers": 1, "survive": "none", "zones": ["use1-az1"], "workers": [WEB], "protect": False}
AWSLOGS = {"engine": {"logDriver": "awslogs", "logOptions": {"awslogs-group": "swarm"}}}


@pytest.fixture
def account(tmp_path):
    with new_account(tmp_path, "in process") as account:
        yield account


def three_instances(account, excluding=()):
    def running():
        ids = {instance.id for instance in account.cloud.instances() if instance.running}
        return ids if len(ids) == 3 and not ids & set(excluding) else None

    return eventually(running)


def replace(account, instances):
    scaling = account.aws("autoscaling")
    for group in scaling.describe_auto_scaling_groups()["AutoScalingGroups"]:
        name = {"AutoScalingGroupName": group["AutoScalingGroupName"]}
        for instance in group["Instances"]:
            if instance["InstanceId"] in instances and instance["LifecycleState"] == "Pending:Wait":
                scaling.complete_lifecycle_action(
                    **name,
                    InstanceId=instance["InstanceId"],
                    LifecycleHookName="quorate-launch",
                    LifecycleActionResult="CONTINUE",
                )
        for hook in scaling.describe_lifecycle_hooks(**name)["LifecycleHooks"]:
            if hook["LifecycleTransition"].endswith("TERMINATING"):
                scaling.delete_lifecycle_hook(**name, LifecycleHookName=hook["LifecycleHookName"])
    account.aws("ec2").terminate_instances(InstanceIds=list(instances))
    three_instances(account, excluding=instances)


def test_logs_can_be_removed_only_after_the_last_node_that_ships_container_logs(account):
    account.warned("up", **KEYS, logs=True)
    old = three_instances(account)

    (line,) = account.refused(**KEYS)
    assert "containers: false" in line and all(instance in line for instance in old)

    account.warned("up", **KEYS, logs={"containers": False})
    last = next(instance.id for instance in account.cloud.instances() if instance.group.endswith("web"))
    replace(account, old - {last})
    (line,) = account.refused(**KEYS)
    assert f"tasks on {last} could not stop" in line

    replace(account, {last})
    assert account.warned(**KEYS, logs=False) == [
        "this update deletes the cluster's log groups with all their events"
    ]


def test_logs_that_no_node_has_used_yet_can_be_removed_at_once(account):
    account.warned("up", **KEYS)
    three_instances(account)
    account.warned("up", **KEYS, logs=True)

    (line,) = account.refused(**KEYS)
    assert line.startswith("quorate:logs = (not set): must be false")
    assert account.warned(**KEYS, logs=False) == [
        "this update deletes the cluster's log groups with all their events"
    ]


def test_awslogs_nodes_keep_their_endpoint_and_policies_until_they_are_replaced(account):
    document = (
        '{"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "logs:*", "Resource": "*"}}'
    )
    policy = account.aws("iam").create_policy(PolicyName="logs", PolicyDocument=document)["Policy"]["Arn"]
    keys = KEYS | {"egress": "endpoints", "workers": [WEB | {"workerPolicies": [policy]}]}

    (group,) = account.refused(**KEYS, **AWSLOGS)
    assert "existing log group" in group

    account.aws("logs").create_log_group(logGroupName="swarm")
    assert account.warned("up", **keys, **AWSLOGS) == []
    old, bare = three_instances(account), keys | {"workers": [WEB]}
    (line,) = account.refused(**keys)
    assert line.startswith("quorate:endpoints = []: must include logs")
    (line,) = account.refused(**bare, **AWSLOGS)
    assert line.startswith("quorate:workers[0].workerPolicies = []: must keep its policy")
    assert any("must keep its policy" in line for line in account.warned(**bare, **AWSLOGS, preflight="warn"))

    # From here on, only the instances have the driver.
    (warning,) = account.warned("up", **keys, endpoints=["logs"])
    assert "keep their awslogs settings" in warning
    endpoint, policies = account.refused(**bare)
    assert "must include logs" in endpoint and "must keep its policy" in policies

    replace(account, old)
    assert account.warned(**bare) == []
