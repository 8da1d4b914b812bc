"""Data Lifecycle Manager policies: the provider's row, and their runs."""

import json

import pytest
import requests

from quorate.errors import Failed

POLICY = "aws:dlm/lifecyclePolicy:LifecyclePolicy"
ACTIONS = ["ec2:Describe*", "ec2:CreateSnapshot", "ec2:CreateTags", "ec2:DeleteSnapshot"]


def document(**statement):
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **statement}]})


def policy_inputs(role, hours=24, retain=None, **more):
    schedule = {
        "name": "daily",
        "copyTags": True,
        "createRule": {"interval": hours, "intervalUnit": "HOURS", "times": "03:00"},
        "retainRule": retain or {"interval": 14, "intervalUnit": "DAYS"},
    }
    details = {"resourceTypes": ["VOLUME"], "targetTags": {"snapshots": "daily"}, "schedules": [schedule]}
    return {"description": "daily", "executionRoleArn": role, "policyDetails": details, **more}


@pytest.fixture(scope="module")
def role(make):
    trust = document(Principal={"Service": "dlm.amazonaws.com"}, Action="sts:AssumeRole")
    return make("aws:iam/role:Role", name="snapshots", assumeRolePolicy=trust).outputs["arn"]


def test_the_lab_provider_validates_and_manages_a_data_lifecycle_manager_policy(make, role):
    with_cron = policy_inputs(role)
    with_cron["policyDetails"]["schedules"][0]["createRule"] = {
        "cronExpression": "cron(0 * * * ? *)",
        "times": "03:00",
    }
    for invalid in (
        policy_inputs(role, hours=5),
        policy_inputs(role, description="cluster: daily"),
        policy_inputs(role, tags={"Cost Center": "1"}),
        with_cron,
    ):
        with pytest.raises(Failed, match="InvalidRequestException"):
            make(POLICY, **invalid)
    policy = make(POLICY, **policy_inputs(role, tags={"a": "1"}))
    assert make.unchanged(POLICY, policy)
    assert make.provider.find(POLICY, policy.inputs, "token") == [policy.id]

    policy = make.update(POLICY, policy, **policy_inputs(role, hours=1, retain={"count": 3}, tags={"b": "2"}))

    assert make.unchanged(POLICY, policy)
    make.delete(POLICY, policy)
    assert make.provider.read(POLICY, policy.id, policy.inputs) is None


def test_data_lifecycle_manager_uses_its_role_to_take_and_expire_ebs_snapshots(make, role, cloud, boto):
    def run(**request):
        return requests.post(f"{cloud.endpoint}/quorate-lab/dlm", json=request, timeout=30).json()

    ec2 = boto("ec2")
    cloud.ebs.change({"delays": {"create": 0, "between_snapshots": 0}})
    for schedule in ("daily", "none"):
        tags = [{"ResourceType": "volume", "Tags": [{"Key": "snapshots", "Value": schedule}]}]
        ec2.create_volume(AvailabilityZoneId="use1-az1", Size=1, TagSpecifications=tags)
    ec2.describe_volumes()
    policy = make(POLICY, **policy_inputs(role))

    assert "lacks a statement that allows ec2:DescribeVolumes" in run()["errors"][0]
    dlm = boto("dlm")
    assert dlm.get_lifecycle_policy(PolicyId=policy.id)["Policy"]["State"] == "ERROR"
    dlm.update_lifecycle_policy(PolicyId=policy.id, State="ENABLED")
    allowed = document(Action=ACTIONS, Resource="*")
    boto("iam").put_role_policy(RoleName="snapshots", PolicyName="snapshots", PolicyDocument=allowed)
    (old,) = run(hours_ago=15 * 24)["created"]
    result = run()
    make.delete(POLICY, policy)

    kept = ec2.describe_snapshots(Filters=[{"Name": "tag:snapshots", "Values": ["*"]}])["Snapshots"]
    assert result == {
        "created": [snapshot["SnapshotId"] for snapshot in kept],
        "deleted": [old],
        "errors": [],
    }
