"""The IAM permissions of each node, with two clusters in one account.

One cluster's name starts like a pool of the other. `prod` uses endpoints, and its neighbour a NAT gateway.
"""

from __future__ import annotations

import json
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import pytest

from ....provisioning.node_calls import SESSION, NodeCalls
from ....provisioning.optional_types import managed_policy
from ....provisioning.stack import ProvisionedStack
from .small_stack import POOL, ROOT, SMALL

PROD, NEIGHBOUR = "prod", "prod-worker-eu"
SLOT, WEB, SPOT = (f"{PROD}-{part}" for part in ("manager-use1-az1-1", "worker-web", "worker-spot"))
OTHER_SLOT, OTHER_WEB = (f"{NEIGHBOUR}-{part}" for part in ("manager-use1-az1-1", "worker-web"))
CLUSTER_OF = {SLOT: PROD, WEB: PROD, SPOT: PROD, OTHER_SLOT: NEIGHBOUR, OTHER_WEB: NEIGHBOUR}

Boto = Callable[[str], Any]


@dataclass
class Account:
    """The stack of `prod` with its settings and outputs, and the one instance of each group."""

    stack: ProvisionedStack
    config: dict[str, str]
    outputs: dict[str, Any]
    calls: NodeCalls
    nodes: dict[str, str]


@pytest.fixture(scope="module")
def account(tmp_path_factory: pytest.TempPathFactory, cloud: Any, boto: Boto) -> Account:
    extra_policy = managed_policy(boto, "further", "ec2:DescribeVpcs", "ec2:DescribeSubnets")
    needed = ("autoscaling:*", "dynamodb:*", "kms:*", "ssm:*", "ec2:DescribeInstances", "ec2:DescribeVpcs")
    pools = [
        {"name": "web", **POOL, "workerPolicies": [extra_policy]},
        {"name": "spot", **POOL, "spot": True},
    ]
    config = SMALL | {
        "quorate__cluster": PROD,
        "quorate__egress": "endpoints",
        "quorate__workers": json.dumps(pools),
        "quorate__permissionsBoundary": managed_policy(boto, "boundary", *needed),
        "quorate__flowLogs": "cloudwatch",
    }
    folder = tmp_path_factory.mktemp("rights")
    stack = ProvisionedStack(ROOT, folder / "prod.json", cloud)
    outputs = stack.run(**config).up()
    ProvisionedStack(ROOT, folder / "neighbour.json", cloud).up(
        **SMALL,
        quorate__cluster=NEIGHBOUR,
        quorate__workers=json.dumps([{"name": "web", **POOL}]),
        quorate__managerPolicies=json.dumps([extra_policy]),
    )
    calls = NodeCalls(cloud)
    return Account(
        stack, config, dict(outputs), calls, {group: calls.waiting(group)[0] for group in CLUSTER_OF}
    )


def on_a_node(group: str, instance: str) -> dict[str, dict[str, Any]]:
    """Return the lifecycle and health calls for an instance, with harmless arguments."""
    hook = {"AutoScalingGroupName": group, "InstanceId": instance, "LifecycleHookName": "quorate-termination"}
    return {
        "autoscaling.complete_lifecycle_action": {**hook, "LifecycleActionResult": "CONTINUE"},
        "autoscaling.record_lifecycle_action_heartbeat": hook,
        "autoscaling.set_instance_health": {"InstanceId": instance, "HealthStatus": "Healthy"},
    }


def on_a_cluster(cluster: str) -> dict[str, dict[str, Any]]:
    """Returns the calls by which a node finds its swarm."""
    return {
        "dynamodb.get_item": {"TableName": cluster, "Key": {"id": {"S": "claim"}}},
        "ssm.get_parameter": {"Name": f"/{cluster}/worker-token", "WithDecryption": True},
    }


@pytest.mark.parametrize("group", CLUSTER_OF)
def test_workers_may_complete_only_their_pools_hooks_and_managers_their_clusters(
    account: Account, group: str
) -> None:
    allowed = {
        (target, name)
        for target, instance in account.nodes.items()
        for name, arguments in on_a_node(target, instance).items()
        if not account.calls.denial(account.nodes[group], name, **arguments)
    }

    *hooks, health = on_a_node("", "")
    if group in (SLOT, OTHER_SLOT):
        own = [target for target, cluster in CLUSTER_OF.items() if cluster == CLUSTER_OF[group]]
        assert allowed == {(target, name) for target in own for name in (*hooks, health)}
    else:
        assert allowed == {(group, name) for name in hooks}


@pytest.mark.parametrize("group", CLUSTER_OF)
def test_iam_lets_no_node_write_anothers_report_or_terminate_one_it_does_not_manage(
    account: Account, group: str
) -> None:
    denial, caller = account.calls.denial, account.nodes[group]

    for target, instance in account.nodes.items():
        report = {"id": {"S": f"report#arn:aws:ec2:us-east-1:123456789012:instance/{instance}"}}
        denied = denial(caller, "dynamodb.put_item", TableName=CLUSTER_OF[target], Item=report)
        assert bool(denied) == (target != group), target
        # Managers terminate workers of their own cluster; test_autoscale_permissions.py covers that.
        manages = group in {SLOT, OTHER_SLOT} and CLUSTER_OF[target] == CLUSTER_OF[group]
        if target != group and not manages:
            ending = {"InstanceId": instance, "ShouldDecrementDesiredCapacity": False}
            assert denial(caller, "autoscaling.terminate_instance_in_auto_scaling_group", **ending), target


@pytest.mark.parametrize("group", CLUSTER_OF)
def test_a_node_may_read_only_its_own_clusters_claim_and_join_token(account: Account, group: str) -> None:
    allowed = {
        (cluster, name)
        for cluster in (PROD, NEIGHBOUR)
        for name, arguments in on_a_cluster(cluster).items()
        if not account.calls.denial(account.nodes[group], name, **arguments)
    }

    assert allowed == {(CLUSTER_OF[group], name) for name in on_a_cluster("")}


def test_an_operator_cannot_scale_another_cluster_with_a_similar_group_name(
    account: Account, cloud: Any, boto: Boto
) -> None:
    iam = boto("iam")
    iam.create_user(UserName="operator")
    iam.put_user_policy(
        UserName="operator", PolicyName="prod", PolicyDocument=account.outputs["operatorPolicy"]
    )
    key = iam.create_access_key(UserName="operator")["AccessKey"]
    scaling = SESSION.client(
        "autoscaling",
        cloud.region,
        endpoint_url=cloud.endpoint,
        aws_access_key_id=key["AccessKeyId"],
        aws_secret_access_key=key["SecretAccessKey"],
    )

    scaling.set_desired_capacity(AutoScalingGroupName=WEB, DesiredCapacity=1)
    for group in (OTHER_SLOT, OTHER_WEB):
        with pytest.raises(scaling.exceptions.ClientError, match="AccessDenied"):
            scaling.set_desired_capacity(AutoScalingGroupName=group, DesiredCapacity=1)


@pytest.mark.parametrize("group", CLUSTER_OF)
def test_with_endpoints_node_credentials_are_denied_outside_the_vpc(account: Account, group: str) -> None:
    """Behind a NAT gateway they work anywhere, as the threat model states."""
    node = account.nodes[group]
    usual = {**on_a_cluster(CLUSTER_OF[group]), **on_a_node(group, node), "ec2.describe_instances": {}}
    inside = {name: usual[name] for name in usual if not account.calls.denial(node, name, **usual[name])}

    outside = [account.calls.denial(node, name, inside=False, **inside[name]) for name in inside]

    assert len(inside) >= 4
    assert {"OutsideOfVpc denies it" in message for message in outside} == {CLUSTER_OF[group] == PROD}
    assert {bool(message) for message in outside} == {CLUSTER_OF[group] == PROD}


def test_extra_iam_policies_apply_only_to_their_role_and_within_its_boundary(account: Account) -> None:
    def allowed(name: str) -> set[str]:
        return {group for group, node in account.nodes.items() if not account.calls.denial(node, name)}

    assert allowed("ec2.describe_vpcs") == {WEB, OTHER_SLOT}
    assert allowed("ec2.describe_subnets") == {OTHER_SLOT}
    assert "no permissions boundary allows" in account.calls.denial(
        account.nodes[WEB], "ec2.describe_subnets"
    )


def test_pulumi_up_removes_a_rule_that_was_added_to_the_default_security_group(
    account: Account, boto: Boto
) -> None:
    def default() -> Any:
        where = {"vpc-id": account.outputs["vpc"], "group-name": "default"}
        filters = [{"Name": name, "Values": [value]} for name, value in where.items()]
        return boto("ec2").describe_security_groups(Filters=filters)["SecurityGroups"][0]

    assert default()["IpPermissions"] == default()["IpPermissionsEgress"] == []
    ssh = {"IpProtocol": "tcp", "FromPort": 22, "ToPort": 22, "IpRanges": [{"CidrIp": "0.0.0.0/0"}]}
    boto("ec2").authorize_security_group_ingress(GroupId=default()["GroupId"], IpPermissions=[ssh])

    account.stack.run(**account.config).refresh()

    assert account.stack.up(**account.config) == {"update": ["network-default"]}
    assert default()["IpPermissions"] == []


def test_flow_logs_reach_their_log_group_via_a_role_with_the_permissions_boundary(
    account: Account, boto: Boto
) -> None:
    (flow,) = boto("ec2").describe_flow_logs()["FlowLogs"]
    (group,) = boto("logs").describe_log_groups()["logGroups"]
    role = boto("iam").get_role(RoleName=flow["DeliverLogsPermissionArn"].rpartition("/")[2])["Role"]

    assert (flow["ResourceId"], flow["TrafficType"]) == (account.outputs["vpc"], "ALL")
    assert flow["DeliverLogsStatus"] == "SUCCESS"
    assert flow["LogDestination"].endswith(f":log-group:{group['logGroupName']}")
    assert group["retentionInDays"] == 90
    assert (
        role["PermissionsBoundary"]["PermissionsBoundaryArn"]
        == account.config["quorate__permissionsBoundary"]
    )


@pytest.mark.part("components")
def test_iam_egress_and_flow_log_settings_can_be_changed_and_changed_back(
    account: Account, boto: Boto
) -> None:
    web, calls = account.nodes[WEB], account.calls
    boto("s3").create_bucket(Bucket="flows")
    config = {
        key: value for key, value in account.config.items() if key != "quorate__permissionsBoundary"
    } | {
        "quorate__egress": "per-zone",
        "quorate__workers": json.dumps([{"name": "web", **POOL}, {"name": "spot", **POOL, "spot": True}]),
        "quorate__flowLogs": "s3",
        "quorate__flowLogsBucket": "flows",
        "quorate__egressRules": json.dumps([{"to": "10.30.0.0/16", "port": 5432}]),
    }

    try:
        assert account.stack.up(**config)["replace"] == ["flow-logs"]

        assert not calls.denial(
            web, "ssm.get_parameter", inside=False, **on_a_cluster(PROD)["ssm.get_parameter"]
        )
        assert "no identity-based policy" in calls.denial(web, "ec2.describe_vpcs")
        assert "PermissionsBoundary" not in boto("iam").get_role(RoleName=WEB)["Role"]
        ours = [{"Name": "vpc-id", "Values": [account.outputs["vpc"]]}]
        endpoints = boto("ec2").describe_vpc_endpoints(Filters=ours)["VpcEndpoints"]
        policies = [endpoint["PolicyDocument"] for endpoint in endpoints if endpoint["State"] == "available"]
        assert len(policies) == 2 and not any("Condition" in policy for policy in policies)
        assert [flow_log["LogDestination"] for flow_log in boto("ec2").describe_flow_logs()["FlowLogs"]] == [
            "arn:aws:s3:::flows"
        ]
        assert boto("logs").describe_log_groups()["logGroups"] == []
        assert account.stack.preview(**config) == {}
    finally:
        account.stack.up(**account.config)
    assert calls.denial(web, "ec2.describe_vpcs", inside=False) and not calls.denial(web, "ec2.describe_vpcs")
