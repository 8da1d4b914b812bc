"""Images are published to SSM parameters, and a stack boots the version with its label. moto mocks AWS."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import boto3
import pytest
from moto import mock_aws

from quorate.errors import Refused
from quorate.image.amis import ImageRegion
from quorate.image.publish import prune, publish, roll_back
from quorate.image.retention import RetentionRule

from ...sampling import sampled

WORKER = "/quorate/images/worker"
PROD = "quorate-prod"


class Account:
    """An AWS account with worker images and their SSM parameters."""

    def __init__(self, folder: Path) -> None:
        self.region = ImageRegion.of("us-east-1")
        self.ec2 = boto3.client("ec2", region_name="us-east-1")
        self.ssm = boto3.client("ssm", region_name="us-east-1")
        self._folder = folder

    def build(self, name: str) -> str:
        """Makes an image and its manifest, as a build does; returns the image's id."""
        source = self.ec2.run_instances(ImageId="ami-12c6146b", MinCount=1, MaxCount=1)["Instances"][0]
        image = self.ec2.create_image(InstanceId=source["InstanceId"], Name=name)["ImageId"]
        self.ec2.create_tags(Resources=[image], Tags=[{"Key": "quorate:image", "Value": "worker"}])
        self.ec2.terminate_instances(InstanceIds=[source["InstanceId"]])
        manifest = {"schema": 1, "role": "worker", "amis": {"us-east-1": image}}
        (self._folder / name).write_text(json.dumps(manifest))
        return str(image)

    def publish(self, name: str, *stacks: str) -> dict[str, Any]:
        (outcome,) = publish([self._folder / name], lambda _: self.region, stacks=stacks)
        return outcome

    def named(self, stack: str = "") -> str:
        """Returns the image that the parameter names, or the one that instances of `stack` boot."""
        name = f"{WORKER}:stack.{stack}" if stack else WORKER
        return str(self.ssm.get_parameter(Name=name)["Parameter"]["Value"])


@pytest.fixture
def account(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Account]:
    for name in ("ACCESS_KEY_ID", "SECRET_ACCESS_KEY"):
        monkeypatch.setenv(f"AWS_{name}", "testing")
    with mock_aws():
        yield Account(tmp_path)


def test_a_stack_uses_a_new_image_only_once_it_is_published_for_that_stack(account: Account) -> None:
    first, second = account.build("first"), account.build("second")
    assert account.publish("first", PROD)["stacks"] == [PROD]

    assert account.publish("second")["stacks"] == []
    assert (account.named(), account.named(PROD)) == (second, first)

    assert account.publish("second", PROD, "quorate-dev")["stacks"] == [PROD, "quorate-dev"]
    assert account.named(PROD) == account.named("quorate-dev") == second
    again = account.publish("second", PROD)
    assert (again["changed"], again["stacks"]) == (False, [])


def test_rolling_back_one_stacks_image_does_not_affect_other_stacks(account: Account) -> None:
    first, second = account.build("first"), account.build("second")
    account.publish("first", PROD)
    with pytest.raises(Refused, match=f"for {PROD}"):
        roll_back(["worker"], account.region, stack=PROD)
    account.publish("second", PROD, "quorate-dev")

    (outcome,) = roll_back(["worker"], account.region, stack=PROD)

    assert (outcome["image"], outcome["previous"]) == (first, second)
    assert (account.named(PROD), account.named("quorate-dev"), account.named()) == (
        first,
        second,
        second,
    )


@pytest.mark.parametrize("stack", sampled([PROD, ""], every=2))
def test_a_second_rollback_changes_nothing_and_publishing_undoes_it(account: Account, stack: str) -> None:
    good, bad = account.build("good"), account.build("bad")
    account.publish("good", PROD)
    for _ in range(2):
        account.publish("bad", PROD)
        assert account.named(stack) == bad
        for changed in (True, False):
            (outcome,) = roll_back(["worker"], account.region, stack=stack)
            assert (outcome["changed"], outcome["image"], account.named(stack)) == (changed, good, good)


@pytest.mark.slow
def test_a_rollback_by_an_older_release_is_not_undone(account: Account) -> None:
    good, _ = account.build("good"), account.build("bad")
    account.publish("good", PROD)
    account.publish("bad", PROD)
    account.region.give_to_stack(WORKER, 1, PROD, account.region.published(WORKER, PROD))

    roll_back(["worker"], account.region, stack=PROD)

    assert account.named(PROD) == good


def test_an_image_that_a_stack_uses_is_not_pruned(account: Account) -> None:
    images = [account.build(name) for name in ("first", "second", "third", "fourth")]
    account.publish("first", PROD)
    for name in ("second", "third", "fourth"):
        account.publish(name)

    verdicts = prune(account.region, ["worker"], RetentionRule(newest=0, days=0))

    deleted = [verdict.image.id for verdict in verdicts if verdict.stays is None]
    assert deleted == [images[1]], "the third was published before the present one"
