"""The `efs` key creates a file system, keeps it across zone changes, and deletes it only on request."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from botocore.exceptions import ClientError

from quorate.contract.file_system import FILE_SYSTEM_ITEM, NO_BACKUPS

from ....existing_vpc import ForeignVpc
from ....provisioning.account import ENGINES, ProjectAccount, new_account
from ....provisioning.running_cluster import delete_hooks
from .storage_network import SMALL, TWO_ZONES, file_systems, groups, mount_targets, rules_about


@pytest.fixture(params=ENGINES)
def account(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[ProjectAccount]:
    with new_account(tmp_path, request.param) as made:
        yield made


def table_item(account):
    key = {"id": {"S": FILE_SYSTEM_ITEM}}
    return account.aws("dynamodb").get_item(TableName="quorate-lab", Key=key)["Item"]


def test_the_efs_setting_creates_an_encrypted_file_system_and_follows_zone_changes(
    account: ProjectAccount,
) -> None:
    # given a stack without the key
    account.warned("up", **TWO_ZONES)
    assert file_systems(account) == []
    before, scaling = groups(account), account.aws("autoscaling")
    (slot,) = scaling.describe_auto_scaling_groups()["AutoScalingGroups"]

    # when the key is set, then the nodes are kept, and only they can reach each zone's mount target
    account.warned("up", **TWO_ZONES, efs=True, efsBackups=False)
    (files,) = file_systems(account)
    assert (files["Encrypted"], files["ThroughputMode"]) == (True, "elastic")
    assert NO_BACKUPS in table_item(account)
    targets, own, nodes = (
        mount_targets(account),
        groups(account)["quorate-lab-efs"],
        before["quorate-lab-nodes"],
    )
    assert sorted(targets) == ["use1-az1", "use1-az2"]
    assert targets["use1-az1"]["SubnetId"] == slot["VPCZoneIdentifier"]
    for target in targets.values():
        found = account.aws("efs").describe_mount_target_security_groups(
            MountTargetId=target["MountTargetId"]
        )
        assert found["SecurityGroups"] == [own]
    assert rules_about(account, own) == {
        (own, "in", "tcp", 2049, 2049, nodes),
        (nodes, "out", "tcp", 2049, 2049, own),
    }
    (after,) = scaling.describe_auto_scaling_groups()["AutoScalingGroups"]
    assert (after["CreatedTime"], after["LaunchTemplate"]) == (slot["CreatedTime"], slot["LaunchTemplate"])

    # and AWS refuses to delete the file system or the subnet while a mount target exists
    with pytest.raises(ClientError, match="FileSystemInUse"):
        account.aws("efs").delete_file_system(FileSystemId=files["FileSystemId"])
    with pytest.raises(ClientError, match="DependencyViolation"):
        account.aws("ec2").delete_subnet(SubnetId=targets["use1-az2"]["SubnetId"])

    # when one zone replaces another, then the file system is kept
    moved = {**SMALL, "zones": ["use1-az1", "use1-az4"]}
    account.warned("up", **moved, efs=True, efsRetain=False)
    assert NO_BACKUPS not in table_item(account)
    assert [file_system["FileSystemId"] for file_system in file_systems(account)] == [files["FileSystemId"]]
    assert sorted(mount_targets(account)) == ["use1-az1", "use1-az4"]
    assert mount_targets(account)["use1-az1"] == targets["use1-az1"]

    # when the key is removed without retention, then all its resources are deleted
    account.warned("up", **moved, efsRetain=False)
    assert (file_systems(account), rules_about(account, own)) == ([], set())
    assert groups(account).keys() == before.keys()


def test_removing_the_efs_setting_from_a_protected_stack_is_refused(account: ProjectAccount) -> None:
    account.warned("up", **TWO_ZONES, efs=True, protect=True)
    (files,) = file_systems(account)

    (line,) = account.refused(**TWO_ZONES, protect=True)

    assert f"efs = false: must stay true with protect; services would lose {files['FileSystemId']}" in line
    # Removing both keys at once is refused too. Pulumi itself would fail only after deleting mount targets.
    assert account.refused(**TWO_ZONES) == [line]
    assert len(mount_targets(account)) == 2


def test_efs_in_an_existing_vpc_needs_dns_hostnames_and_is_detached_again(account: ProjectAccount) -> None:
    vpc = ForeignVpc(account.aws("ec2"))
    vpc.with_nat_gateways()
    keys = {**SMALL, "egress": "per-zone", "network": vpc.network, "efs": True}
    vpc.ec2.modify_vpc_attribute(VpcId=vpc.id, EnableDnsHostnames={"Value": False})
    (line,) = account.refused(**keys)
    assert "must have enableDnsHostnames with efs" in line

    vpc.ec2.modify_vpc_attribute(VpcId=vpc.id, EnableDnsHostnames={"Value": True})
    interfaces = vpc.description()["network_interfaces"]
    account.warned("up", **keys)
    assert {zone: target["SubnetId"] for zone, target in mount_targets(account).items()} == vpc.private

    delete_hooks(account.aws)
    account.warned("destroy")
    assert (mount_targets(account), vpc.description()["network_interfaces"]) == ({}, interfaces)
