"""A stack with a company's tags, key and outside policies is created, restored from and destroyed."""

import json

import pytest

from quorate.client.aws.tagging import stack_tags
from quorate.client.request_table import RequestTable

from ....github_tokens import GITHUB
from ....provisioning.account import new_account
from ....provisioning.optional_types import managed_policy
from ....provisioning.running_cluster import delete_hooks
from .storage_network import TWO_ZONES

BASE = TWO_ZONES | {"egress": "public", "tags": {"team": "shop"}}


@pytest.fixture
def account(tmp_path):
    with new_account(tmp_path, "in process") as made:
        yield made


def test_commands_find_the_tags_and_outside_policies_do_not_block_destroy(account, monkeypatch):
    roles = {"github": GITHUB, "flowLogs": "cloudwatch", "durableVolumes": True, "serviceRoles": {"app": {}}}
    account.warned("up", **BASE, **roles, ecr=True)
    monkeypatch.setenv("AWS_ENDPOINT_URL", account.cloud.endpoint)
    monkeypatch.setenv("AWS_ACCESS_KEY_ID", "witness")
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "witness")
    assert stack_tags(RequestTable("quorate-lab", "us-east-1")) == {"team": "shop"}

    iam = account.aws("iam")
    outside = managed_policy(account.aws, "outside", "ssm:Get*")
    document = iam.get_policy_version(PolicyArn=outside, VersionId="v1")["PolicyVersion"]["Document"]
    assert len(own_roles(iam)) >= 5
    for role in own_roles(iam):
        iam.attach_role_policy(RoleName=role, PolicyArn=outside)
        iam.put_role_policy(RoleName=role, PolicyName="outside", PolicyDocument=json.dumps(document))

    delete_hooks(account.aws)
    account.warned("destroy")

    assert own_roles(iam) == []
    assert iam.get_policy(PolicyArn=outside)["Policy"]["AttachmentCount"] == 0


def own_roles(iam):
    return [
        role["RoleName"] for role in iam.list_roles()["Roles"] if role["RoleName"].startswith("quorate-lab")
    ]


def test_a_database_ships_its_log_and_keeps_its_key(account):
    key, other = (account.aws("kms").create_key()["KeyMetadata"]["Arn"] for _ in range(2))
    plain = {"version": 17}
    keyed = plain | {"kmsKey": key}
    copy = keyed | {"restore": {"from": "db"}}

    def instances():
        return account.aws("rds").describe_db_instances()["DBInstances"]

    def refusal(**databases):
        return " ".join(account.refused(**BASE, logs=True, databases=databases))

    account.warned("up", **BASE, logs={"databases": True, "retention": "7d"}, databases={"db": keyed})

    (first,) = instances()
    (group,) = account.aws("logs").describe_log_groups(logGroupNamePrefix="/aws/rds")["logGroups"]
    assert first["EnabledCloudwatchLogsExports"] == ["postgresql"]
    assert group["logGroupName"] == f"/aws/rds/instance/{first['DBInstanceIdentifier']}/postgresql"
    assert group["retentionInDays"] == 7
    assert f"must be {key}" in refusal(db=plain | {"kmsKey": other})
    assert f"must be {key}" in refusal(db=keyed, copy=copy | {"kmsKey": other})
    assert "a key in us-east-1" in refusal(db=keyed, new=plain | {"kmsKey": key.replace("east", "west")})

    warnings = account.warned("up", **BASE, logs={"databases": False}, databases={"db": plain, "copy": copy})

    assert any("deletes the log group of database db" in line for line in warnings)
    assert first["DbiResourceId"] in [instance["DbiResourceId"] for instance in instances()]
    assert [instance["KmsKeyId"] for instance in instances()] == [key, key]
    assert not any(instance.get("EnabledCloudwatchLogsExports") for instance in instances())


def test_another_key_replaces_no_database_even_without_the_refusal(account, monkeypatch):
    monkeypatch.setattr("quorate.settings.changes.databases._mismatches", lambda *_: ())
    keys = [account.aws("kms").create_key()["KeyMetadata"]["Arn"] for _ in range(2)]

    for key in keys:
        account.warned("up", **BASE, databases={"db": {"version": 17, "kmsKey": key}})

    (instance,) = account.aws("rds").describe_db_instances()["DBInstances"]
    assert instance["KmsKeyId"] == keys[0]
