"""`quorate down` deletes only its own cluster's data, and only with consent."""

import json
import re
import shlex
from pathlib import Path
from unittest import mock

import pytest

from quorate.cli.lifecycle import down
from quorate.client.request_table import RequestTable
from quorate.contract.file_system import creation_token
from quorate.contract.inventory import LocalMount, MountKind
from quorate.contract.items import CLAIM_ITEM, DISSOLVE_ITEM, INVENTORY_ITEM, PLAN_ITEM
from quorate.errors import Failed, Unknown, UsageError
from quorate.project.lifecycle import teardown
from quorate.project.lifecycle.account import Account
from quorate.suggestions import suggest
from quorate.swarm.cloud.inventory_store import encode
from quorate.swarm.state.inventories import NodeInventory
from quorate_lab.cloud.faults import Fault

from .account_resources import CLUSTER, IMAGE, create_bucket, create_data, create_group, tags

DELETE = ["--delete-data", "--yes"]
ACCOUNT = "--account=123456789012"
slow = pytest.mark.slow


def launch(operator, cluster):
    options = {"TagSpecifications": [{"ResourceType": "instance", "Tags": tags(cluster=cluster)}]}
    options |= {"InstanceType": "t3.small", "Placement": {"AvailabilityZone": "us-east-1a"}}
    return operator.client("ec2").run_instances(ImageId=IMAGE, MinCount=1, MaxCount=1, **options)[
        "Instances"
    ][0]["InstanceId"]


def surviving(operator, data):
    def listed(service, operation, query):
        return list(operator.client(service).get_paginator(operation).paginate().search(query))

    keys = [
        operator.client("kms").describe_key(KeyId=key)["KeyMetadata"]
        for key in listed("kms", "list_keys", "Keys[].KeyId")
    ]
    found = [key["KeyId"] for key in keys if key["KeyState"] == "Enabled"]
    found += listed("ec2", "describe_volumes", "Volumes[?State!='deleting'].VolumeId")
    found += listed("ec2", "describe_snapshots", "Snapshots[].SnapshotId")
    found += listed("s3", "list_buckets", "Buckets[].Name")
    found += listed("ecr", "describe_repositories", "repositories[].repositoryName")
    found += listed("ssm", "describe_parameters", "Parameters[].Name")
    return {kind for kind, name in data.items() if name in found}


@pytest.fixture
def own(operator):
    operator.set_state(cluster=CLUSTER, region="us-east-1")
    return create_data(operator, CLUSTER)


def assert_refused(operator, error, message, argv=DELETE):
    before = operator.writes()
    with pytest.raises(error, match=message):
        down.run(argv)
    assert (operator.writes(), operator.pulumi_calls()) == (before, [])


def test_delete_data_spares_similar_names_and_other_regions(operator, own):
    others = [create_data(operator, name, "b") for name in ("shop", "Shop-trial", "shop-trial-backups")]
    others.append({"bucket": create_bucket(operator, CLUSTER, f"{CLUSTER}-backups-c", "eu-west-1")})
    operator.client("ecr").create_repository(repositoryName=f"{CLUSTER}/by/hand")
    others.append({"repository": f"{CLUSTER}/by/hand"})

    down.run(DELETE)

    assert surviving(operator, own) == set()
    assert [surviving(operator, other) for other in others] == [set(other) for other in others]


def test_down_keeps_and_lists_all_retained_data(operator, own, capsys):
    down.run(["--yes", "--json"])
    assert {item["id"] for item in json.loads(capsys.readouterr().out)["left"]} == set(own.values())
    assert (surviving(operator, own), operator.pulumi_calls()) == (set(own), ["destroy"])


@pytest.mark.parametrize("options", [[], ["--stack=trial"], [f"--cluster={CLUSTER}", "--region=us-east-1"]])
def test_the_command_that_down_prints_deletes_what_is_left(operator, own, options, capsys):
    down.run([*options, "--yes"])
    (printed,) = re.findall("Kept until you run `quorate down (.*)`", capsys.readouterr().out)
    assert surviving(operator, own) == set(own)

    down.run([*shlex.split(printed), "--yes"])

    assert surviving(operator, own) == set()


def test_a_named_cluster_needs_its_region_and_must_have_been_destroyed(operator, own):
    named = [*DELETE, ACCOUNT, f"--cluster={CLUSTER}"]
    for options in ([], ["--region="], ["--region=us-east-1", "--stack=trial"]):
        assert_refused(operator, UsageError, "both --cluster and --region", [*named, *options])
    operator.create_table(CLUSTER)
    assert_refused(operator, Failed, "still exists", [*named, "--region=us-east-1"])


@pytest.mark.parametrize("consent", [DELETE, ["--yes"]])
def test_a_name_without_data_is_not_reported_as_removed(operator, own, consent, capsys):
    message = r"nothing to delete for cluster shop-trail in account \d+, region us-east-1"
    assert_refused(
        operator, Failed, message, [*consent, ACCOUNT, "--cluster=shop-trail", "--region=us-east-1"]
    )
    assert "removed" not in capsys.readouterr().out


def test_a_named_cluster_with_a_file_system_is_told_of_its_backups(operator, capsys):
    operator.client("efs").create_file_system(
        CreationToken=creation_token(CLUSTER), Tags=tags(data_of=CLUSTER)
    )
    down.run([*DELETE, ACCOUNT, f"--cluster={CLUSTER}", "--region=us-east-1"])
    assert "backup vault aws/efs/automatic-backup-vault (billed" in capsys.readouterr().out


@pytest.mark.parametrize("kind", ["volume", pytest.param("snapshot", marks=slow)])
def test_data_that_is_adopted_during_the_removal_keeps_its_key(operator, own, kind, monkeypatch, capsys):
    def adopt(*_):
        operator.client("ec2").create_tags(Resources=[own[kind]], Tags=tags(data_of="successor"))

    monkeypatch.setattr(teardown, "destroy", adopt)
    down.run(DELETE)
    assert surviving(operator, own) == {kind, "key", "variable"}
    assert f"{own[kind]} uses it" in capsys.readouterr().out


@slow
def test_the_key_of_a_volume_that_this_cluster_adopted_is_kept_and_listed(operator, own, capsys):
    old = create_data(operator, "old")
    operator.client("ec2").create_tags(Resources=[old["volume"], old["snapshot"]], Tags=tags(data_of=CLUSTER))
    down.run([*DELETE, "--json"])
    assert surviving(operator, old) == set(old) - {"volume", "snapshot"}
    assert [item["id"] for item in json.loads(capsys.readouterr().out)["left"]] == [old["key"]]


@slow
def test_a_volume_on_another_instance_is_kept_with_its_key(operator, own):
    operator.client("ec2").attach_volume(
        VolumeId=own["volume"], InstanceId=launch(operator, "other"), Device="/dev/sdf"
    )
    down.run(DELETE)
    assert surviving(operator, own) == {"volume", "key", "variable"}


@slow
def test_the_key_backups_and_images_of_a_restored_cluster_are_kept(operator, own):
    create_group(operator, "next", "next-manager", 1)
    operator.create_table("next")
    RequestTable("next", "us-east-1").write(PLAN_ITEM, document=json.dumps({"key": own["key"]}))
    statement = {"Effect": "Allow", "Action": "s3:ListBucket", "Resource": f"arn:aws:s3:::{own['bucket']}"}
    iam, policy = operator.client("iam"), json.dumps({"Version": "2012-10-17", "Statement": [statement]})
    iam.create_role(RoleName="next-manager", AssumeRolePolicyDocument="{}")
    iam.put_role_policy(RoleName="next-manager", PolicyName="next-backups", PolicyDocument=policy)
    down.run(DELETE)
    assert surviving(operator, own) == {"key", "bucket", "backup key", "repository", "variable"}


@slow
def test_a_failure_of_any_lookup_changes_nothing(operator, own):
    before = operator.cloud.calls()
    down.run([*DELETE, "--check"])
    actions = [key[1] for key, count in operator.cloud.calls().items() if count != before.get(key)]
    assert len(actions) > 12
    for action in actions:
        operator.cloud.faults.add(Fault("error", action, code="Unexpected", status=400))
        assert_refused(operator, Unknown, "Unexpected")
        operator.cloud.faults.clear()
    assert surviving(operator, own) == set(own)


@slow
def test_an_interrupted_deletion_continues_and_deletes_keys_last(operator, own):
    for action in ("ec2:DeleteV*", "ec2:DeleteS*", "s3:DeleteBucket", "ecr:Del*", "ssm:Del*", "kms:Sched*"):
        operator.cloud.faults.add(Fault("error", action, code="Unexpected", status=400, times=1))
        with pytest.raises(Unknown):
            down.run(DELETE)
        assert {"key", "backup key"} <= surviving(operator, own)
    assert down.run(DELETE) == down.run(DELETE) == 0
    assert (surviving(operator, own), operator.pulumi_calls()) == (set(), ["destroy"])


def test_delete_data_needs_the_exact_name(operator, own, monkeypatch):
    assert_refused(operator, Failed, "Pass --yes", [])
    answers = ["y\n", "", "SHOP-TRIAL\n"]
    monkeypatch.setattr("sys.stdin", mock.Mock(**{"readline.side_effect": [*answers, f"{CLUSTER}\n"]}))
    for _ in answers:
        assert_refused(operator, Failed, "not confirmed", ["--delete-data"])
    down.run(["--delete-data"])
    assert surviving(operator, own) == set()


def test_down_refuses_a_protected_stack_and_one_that_does_not_own_the_cluster(operator):
    assert_refused(operator, Failed, "does not exist in file://")
    operator.set_state(cluster="renamed")
    assert_refused(operator, Failed, "created with cluster renamed")
    operator.set_state(region="eu-west-1")
    assert_refused(operator, Failed, "created with region eu-west-1")
    operator.set_state(arn="arn:aws:iam::210987654321:role/manager")
    assert_refused(operator, Failed, "account 210987654321")
    operator.set_state({"type": "aws:ec2/vpc:Vpc", "protect": True})
    assert_refused(operator, Failed, "is protected")
    operator.set_state(cluster=CLUSTER)
    file = Path("Pulumi.trial.yaml")
    file.write_text(file.read_text().replace("quorate:protect: false", "quorate:protekt: false"))
    assert_refused(operator, Failed, "is protected")
    operator.create_table(CLUSTER)
    assert_refused(operator, Failed, "not in this stack's state")


@slow
def test_no_data_is_deleted_while_a_node_runs(operator, own, monkeypatch):
    monkeypatch.setattr(teardown, "_TERMINATION_SECONDS", 0)
    with pytest.raises(Failed, match=launch(operator, CLUSTER)):
        down.run(DELETE)
    assert surviving(operator, own) == set(own)


def test_down_names_local_volumes_silent_nodes_and_the_file_system(operator, capsys):
    operator.set_state(
        operator.create_table(CLUSTER), {"type": "aws:efs/fileSystem:FileSystem", "id": "fs-1"}
    )
    known, silent = launch(operator, CLUSTER), launch(operator, CLUSTER)
    inventories = encode({known: NodeInventory((LocalMount(MountKind.VOLUME, "shop_db"),))})
    RequestTable(CLUSTER, "us-east-1").write(INVENTORY_ITEM, document=inventories)
    assert_refused(operator, Failed, "Pass --yes", [])
    output = capsys.readouterr().out
    assert (
        f"volume shop_db on {known}" in output and f"any volumes on {silent}" in output and "fs-1" in output
    )


@slow
def test_without_a_leader_only_the_clusters_closing_groups_lose_their_hook(operator):
    operator.create_table(CLUSTER)
    groups = [(CLUSTER, "closing", 0), (CLUSTER, "open", 1), ("shop", "foreign", 0)]
    for group in groups:
        create_group(operator, *group)
    teardown.destroy(
        Account(RequestTable(CLUSTER, "us-east-1")), mock.Mock(apply=lambda _, meanwhile, **__: meanwhile())
    )
    describe = operator.client("autoscaling").describe_lifecycle_hooks
    assert [len(describe(AutoScalingGroupName=name)["LifecycleHooks"]) for _, name, _ in groups] == [0, 1, 1]


def test_a_failed_destroy_withdraws_the_consent_to_dissolve_the_swarm(operator):
    operator.set_state(operator.create_table(CLUSTER))
    table, consents = RequestTable(CLUSTER, "us-east-1"), []
    table.write(CLAIM_ITEM, cluster_id="swarm")

    def fail(*_, **__):
        consents.append(table.get(DISSOLVE_ITEM)["cluster_id"]["S"])
        raise Failed("passphrase must be set")

    with pytest.raises(Failed, match="passphrase"):
        teardown.destroy(Account(table), mock.Mock(apply=fail))
    assert consents == ["swarm"] and not table.get(DISSOLVE_ITEM)


def test_data_that_was_not_listed_for_deletion_is_kept(operator, own, monkeypatch):
    ec2 = operator.client("ec2")
    ec2.create_tags(Resources=[own["volume"]], Tags=tags(data_of="successor"))

    def meanwhile(*_):
        ec2.create_tags(Resources=[own["volume"]], Tags=tags(data_of=CLUSTER))

    monkeypatch.setattr(teardown, "destroy", meanwhile)
    with pytest.raises(Failed, match=f"volume {own['volume']}"):
        down.run(DELETE)
    assert surviving(operator, own) == set(own)


@slow
def test_a_bucket_that_stays_keeps_its_key(operator, own):
    operator.client("s3").put_bucket_tagging(Bucket=own["bucket"], Tagging={"TagSet": tags(Name="archive")})
    down.run(DELETE)
    assert surviving(operator, own) == {"bucket", "backup key", "variable"}


@slow
@pytest.mark.parametrize("how", ["adopted", "attached"])
def test_variables_stay_with_a_volume_that_uses_the_users_own_key(operator, how):
    operator.set_state(cluster=CLUSTER, region="us-east-1")
    ec2, key = (
        operator.client("ec2"),
        operator.client("kms").create_key()["KeyMetadata"]["Arn"],
    )  # durableVolumes.key
    volume = ec2.create_volume(AvailabilityZone="us-east-1a", Size=1, Encrypted=True, KmsKeyId=key)[
        "VolumeId"
    ]
    snapshot = ec2.create_snapshot(VolumeId=volume)["SnapshotId"]
    ec2.create_tags(Resources=[volume, snapshot], Tags=tags(data_of=CLUSTER, cluster=CLUSTER, volume="db"))
    operator.client("ssm").put_parameter(
        Name=(name := f"/quorate/{CLUSTER}/variables/shop/PW"), Value="v", Type="String"
    )
    if how == "adopted":
        ec2.create_tags(Resources=[volume], Tags=tags(data_of="successor"))
    else:
        ec2.attach_volume(VolumeId=volume, InstanceId=launch(operator, "other"), Device="/dev/sdf")
    down.run(DELETE)
    assert surviving(operator, {"volume": volume, "variable": name}) == {"volume", "variable"}


@pytest.mark.parametrize("options", [[], [ACCOUNT, f"--cluster={CLUSTER}", "--region=us-east-1"]])
def test_a_check_deletes_nothing_even_with_yes(operator, own, options):
    before = operator.writes()
    down.run([*DELETE, *options, "--check"])
    assert (operator.writes(), operator.pulumi_calls()) == (before, [])


def test_the_commands_that_down_suggests_select_its_stack(operator, own, capsys):
    down.run(["--stack=trial", "--check"])

    assert "`quorate down --delete-data --stack trial`" in capsys.readouterr().out
    assert suggest("up --no-deploy") == "`quorate up --no-deploy --stack trial`"
