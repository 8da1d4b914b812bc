"""Resources that Packer failed to clean up after a build are deleted. moto mocks AWS."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import boto3
import pytest
from moto import mock_aws

from quorate.client import waiting
from quorate.image import leftovers
from quorate.image.leftovers import remove_leftovers

OURS, OTHERS = "5ce1", "0a7b"
GROUP, KEY = "packer_6f00-group", "packer_6f00"
BEGUN = f"""
==> amazon-ebs.node: Creating temporary keypair: {KEY}
==> amazon-ebs.node: Creating temporary security group for this instance: {GROUP}
==> amazon-ebs.node: Launching a source AWS instance...
"""


@pytest.fixture
def ec2(monkeypatch: pytest.MonkeyPatch) -> Iterator[Any]:
    for name in ("ACCESS_KEY_ID", "SECRET_ACCESS_KEY"):
        monkeypatch.setenv(f"AWS_{name}", "testing")
    monkeypatch.setattr(leftovers, "LISTED_WITHIN", 0.5)
    monkeypatch.setattr(leftovers, "PAUSE", 0.05)
    with mock_aws():
        yield boto3.client("ec2", region_name="us-east-1")


def launch(ec2: Any, build: str) -> str:
    tags = [{"ResourceType": "instance", "Tags": [{"Key": "quorate:build", "Value": build}]}]
    response = ec2.run_instances(ImageId="ami-12c6146b", MinCount=1, MaxCount=1, TagSpecifications=tags)
    return str(response["Instances"][0]["InstanceId"])


def states(ec2: Any) -> dict[str, str]:
    reservations = ec2.describe_instances()["Reservations"]
    return {
        instance["InstanceId"]: instance["State"]["Name"]
        for reservation in reservations
        for instance in reservation["Instances"]
    }


def clear(log: Path, text: str, all_of_it: bool = True) -> list[str]:
    messages: list[str] = []
    log.write_text(text)
    assert remove_leftovers(["us-east-1"], "quorate-worker-x", OURS, log, messages.append) is all_of_it
    return messages


def test_image_build_cleanup_deletes_its_own_resources_and_keeps_other_builds(ec2: Any, tmp_path: Path):
    ours, others = launch(ec2, OURS), launch(ec2, OTHERS)
    for name in (GROUP, "packer_others"):
        ec2.create_security_group(GroupName=name, Description="Temporary group for Packer")
    for name in (KEY, "packer_others"):
        ec2.create_key_pair(KeyName=name)

    messages = clear(tmp_path / "log", BEGUN)

    assert states(ec2) == {ours: "terminated", others: "running"}
    groups = {group["GroupName"] for group in ec2.describe_security_groups()["SecurityGroups"]}
    assert GROUP not in groups and "packer_others" in groups
    assert {pair["KeyName"] for pair in ec2.describe_key_pairs()["KeyPairs"]} == {"packer_others"}
    assert all(any(name in line for line in messages) for name in (ours, GROUP, KEY))


def test_image_build_cleanup_waits_for_an_instance_that_ec2_lists_late(
    ec2: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    launched: list[str] = []

    def sleep(_: float) -> None:
        launched.append(launch(ec2, OURS))

    monkeypatch.setattr(leftovers, "LISTED_WITHIN", 600.0)  # never reached, even on a busy machine
    monkeypatch.setattr(waiting.time, "sleep", sleep)
    clear(tmp_path / "log", BEGUN)
    assert len(launched) == 1 and states(ec2) == {launched[0]: "terminated"}


def test_image_build_cleanup_does_not_wait_for_ec2_if_packer_knew_its_instance(
    ec2: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.setattr(waiting.time, "sleep", lambda _: pytest.fail("it waited"))
    assert clear(tmp_path / "log", BEGUN + "    amazon-ebs.node: Instance ID: i-0123\n") == []
    assert clear(tmp_path / "log", "") == []


def test_build_leftovers_are_listed_for_manual_removal_if_aws_is_unreachable(
    ec2: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.setenv("AWS_ENDPOINT_URL", "http://127.0.0.1:1")
    monkeypatch.setenv("AWS_MAX_ATTEMPTS", "1")
    messages = clear(tmp_path / "log", BEGUN, all_of_it=False)
    left = [line for line in messages if "must be removed manually" in line]
    assert len(left) == 3
    assert f"quorate:build={OURS}" in left[0] and GROUP in left[1] and KEY in left[1]
    assert "AMIs named quorate-worker-x" in left[2]


def test_an_interrupt_skips_the_current_build_cleanup_step_and_names_its_resource(
    ec2: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    def sleep(_: float) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr(leftovers, "LISTED_WITHIN", 600.0)  # never reached, even on a busy machine
    monkeypatch.setattr(waiting.time, "sleep", sleep)
    ec2.create_key_pair(KeyName=KEY)
    messages = clear(tmp_path / "log", BEGUN, all_of_it=False)
    assert any(f"quorate:build={OURS} in us-east-1 may still exist" in line for line in messages)
    assert not ec2.describe_key_pairs()["KeyPairs"]
