"""Accepted and refused instance types, disks, security groups, placement groups and image keys."""

from __future__ import annotations

from typing import Any

import pytest

from quorate.settings.problems import SettingsRefused
from quorate.settings.validation.region import Region, check_image_keys

KEY = "arn:aws:kms:us-east-1:123456789012:key/1234abcd-12ab-34cd-56ef-1234567890ab"
GROUPS = [f"sg-0123456{digit}" for digit in range(5)]
ONE_ZONE = {"zones": ["use1-az1"], "survive": "node", "managerPlacementGroup": "true"}


def pool(**keys: Any) -> dict[str, Any]:
    return {"workers": [{"name": "a", "min": 0, "max": 1, "instanceTypes": ["t3.small"], **keys}]}


# The keys, the start of the error, and text that the error must contain.
CASES: list[tuple[dict[str, Any], str, str]] = [
    ({"disk": "100"}, "disk = 100", "an object {gib,"),
    ({"disk": {"size": 50}}, "disk.size = 50", "keys are gib, type, iops, throughput"),
    ({"disk": {"gib": 7}}, "disk.gib = 7", "from 8 to 16384"),
    ({"disk": {"gib": 16385}}, "disk.gib = 16385", "from 8 to 16384"),
    ({"disk": {"type": "st1"}}, "disk.type = st1", "gp3, gp2, io1, io2"),
    ({"disk": {"iops": True}}, "disk.iops = true", "integer"),
    ({"disk": {"iops": 2999}}, "disk.iops = 2999", "3000 to 15000 for 30 GiB of gp3"),
    ({"disk": {"iops": 15001}}, "disk.iops = 15001", "500 per GiB"),
    ({"disk": {"gib": 999, "iops": 80001}}, "disk.iops = 80001", "3000 to 80000"),
    ({"disk": {"type": "gp2", "iops": 3000}}, "disk.iops = 3000", "omitted with type gp2"),
    ({"disk": {"type": "io2"}}, "disk.iops = null", "100 to 15000"),
    ({"disk": {"type": "io1", "iops": 1501}}, "disk.iops = 1501", "100 to 1500"),
    ({"disk": {"throughput": 124}}, "disk.throughput = 124", "125 to 1000"),
    ({"disk": {"throughput": 751}}, "disk.throughput = 751", "set iops to 3004"),
    ({"disk": {"type": "gp2", "throughput": 125}}, "disk.throughput = 125", "only gp3"),
    (pool(disk={"gb": 50}), "workers[0].disk.gb = 50", "did you mean gib"),
    (pool(disk={"iops": 1}), "workers[0].disk.iops = 1", "3000 to 15000"),
    (pool(securityGroups=["database"]), "workers[0].securityGroups[0] = database", "sg-0123"),
    (pool(securityGroups=GROUPS), "workers[0].securityGroups =", "at most 4"),
    (pool(securityGroups=GROUPS[:1] * 2), "workers[0].securityGroups =", "unique"),
    ({"imageKeys": ["alias/images"]}, "imageKeys[0] = alias/images", "describe-key"),
    ({"imageKeys": [KEY, KEY]}, "imageKeys =", "unique"),
    ({"managerInstanceTypes": ["t3.small"] * 2}, "managerInstanceTypes =", "unique"),
    ({"managerInstanceTypes": ["t3.small", "t4g.small"]}, "managerInstanceTypes[1] = t4g.small", "Graviton"),
    (
        {"managerInstanceType": "m5.large", "managerInstanceTypes": ["m6i.large"]},
        "managerInstanceType = m5.large", "only the list is used",
    ),
    ({"managerPlacementGroup": "spread"}, "managerPlacementGroup = spread", "true or false"),
    ({**ONE_ZONE, "managers": 7}, "managerPlacementGroup = true", "7 instances per zone"),
]  # fmt: skip


@pytest.mark.parametrize(("keys", "start", "because"), CASES, ids=[start for _, start, _ in CASES])
def test_an_instance_or_disk_setting_that_aws_cannot_launch_is_refused_in_one_line(
    lines: Any, keys: dict[str, Any], start: str, because: str
) -> None:
    (line,) = lines(**keys)

    assert line.startswith(f"quorate:{start}") and because in line


@pytest.mark.parametrize(
    "name", ["t4g.small", "m7g.large", "c6gn.xlarge", "r8gd.large", "a1.large", "im4gn.large", "g5g.xlarge"]
)
def test_all_instance_types_of_a_cluster_must_have_one_architecture(
    lines: Any, settings: Any, name: str
) -> None:
    assert settings(managerInstanceTypes=[name], **pool(instanceTypes=[name])).manager_types == (name,)

    (line,) = lines(managerInstanceType=name, **pool(instanceTypes=["t3.small"]))

    assert line.startswith("quorate:workers[0].instanceTypes[0] = t3.small: must have arm64")


@pytest.mark.parametrize(
    "disk",
    [
        {"gib": 8, "iops": 4000, "throughput": 1000},
        {"throughput": 750},
        {"gib": 160, "iops": 80000},
        {"type": "gp2", "gib": 16384},
        {"type": "io1", "iops": 1500},
        {"type": "io2", "gib": 128, "iops": 64000},
    ],
    ids=str,
)
def test_a_disk_at_the_ebs_limits_is_accepted(settings: Any, disk: dict[str, Any]) -> None:
    assert settings(disk=disk).disk.model_dump(exclude_unset=True) == disk


def test_five_managers_of_one_zone_fit_into_the_placement_group(settings: Any) -> None:
    assert settings(**ONE_ZONE).manager_placement_group


def test_an_amis_kms_key_may_be_in_another_account_but_not_in_another_region(settings: Any) -> None:
    given = settings(imageKeys=[KEY.replace("1234567", "7654321", 1), KEY.replace("us-east-1", "eu-west-1")])

    with pytest.raises(SettingsRefused, match=r"^quorate:imageKeys\[1\] = .*must be a key in us-east-1; .*$"):
        check_image_keys(given, Region("us-east-1", "aws", "123456789012", {}), "quorate")
