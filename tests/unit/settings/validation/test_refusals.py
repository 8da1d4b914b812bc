"""Every invalid value gets a one-line error with the key, the value, the limit and the reason."""

from __future__ import annotations

from typing import Any

import pytest

POOL: dict[str, Any] = {"name": "a", "min": 1, "max": 4, "desired": 2, "instanceTypes": ["t3.small"]}


def pool(**changes: Any) -> dict[str, Any]:
    return {"workers": [{key: v for key, v in {**POOL, **changes}.items() if v is not None}]}


# The keys, the start of the error, and text from the limit or the reason that it must contain.
CASES: dict[str, tuple[dict[str, Any], str, str]] = {
    "an even count": ({"managers": 4}, "managers = 4", "odd: 1, 3, 5 or 7"),
    "no managers": ({"managers": 0}, "managers = 0", "odd: 1, 3, 5 or 7"),
    "more managers than Docker recommends": ({"managers": 9}, "managers = 9", "Docker recommends at most 7"),
    "managers below zero": ({"managers": -3}, "managers = -3", "odd"),
    "a count in words": ({"managers": "five"}, "managers = five", "odd"),
    "half a manager": ({"managers": 2.5}, "managers = 2.5", "odd"),
    "managers that are true": ({"workers": [{**POOL, "min": True}]}, "workers[0].min = true", "integer"),
    "an unknown goal": ({"survive": "zones"}, "survive = zones", "none, node, zone, zone+node, 2-zones"),
    "zones left out": ({"zones": None}, "zones = (not set)", "zone IDs"),
    "no zones": ({"zones": []}, "zones = []", "1 to 7"),
    "zones without brackets": ({"zones": "use1-az1,use1-az2"}, "zones = use1-az1,use1-az2", "list"),
    "a zone's name": ({"zones": ["us-east-1a"]}, "zones[0] = us-east-1a", "differ between accounts"),
    "a local zone": ({"zones": ["usw2-lax1-az1"]}, "zones[0] =", "zone IDs"),
    "a zone twice": ({"zones": ["use1-az1", "use1-az1", "use1-az2"]}, "zones =", "unique zone IDs"),
    "a zone that is a number": ({"zones": [1, "use1-az1", "use1-az2"]}, "zones[0] = 1", "zone IDs"),
    "a layout below zero": ({"layout": [3, -1, 3]}, "layout[1] = -1", "managers per zone"),
    "a layout of too many": ({"layout": [3, 3, 3]}, "layout = [3, 3, 3]", "1 to 7 in total"),
    "a layout of nobody": ({"layout": [0, 0, 0]}, "layout = [0, 0, 0]", "1 to 7 in total"),
    "a layout for two zones": ({"layout": [1, 2]}, "layout = [1, 2]", "3 numbers"),
    "a layout that breaks the goal": ({"layout": [3, 1, 1]}, "layout = [3, 1, 1]", "must meet survive: zone"),
    "an even layout that breaks it": ({"layout": [2, 1, 1]}, "layout = [2, 1, 1]", "2 of 4 managers"),
    "two zones": ({"zones": ["use1-az1", "use1-az2"]}, "survive = zone", "5 managers over 2 zones"),
    "two zones lost of three": ({"survive": "2-zones"}, "survive = 2-zones", "5 managers over 3 zones"),
    "a zone and a node": ({"survive": "zone+node"}, "survive = zone+node", "alternatives:"),
    "one manager for a node goal": ({"managers": 1, "survive": "node"}, "survive = node", "0 of 1 managers"),
    "access by ssh": ({"access": "ssh"}, "access = ssh", "session-manager, none"),
    "a session log by its name": ({"sessionLog": "/ssm/sessions"}, "sessionLog = /ssm", "log group ARN"),
    "a session log of all": ({"sessionLog": "arn:aws:s3:::*"}, "sessionLog = arn", "log group ARN"),
    "a session key by its alias": ({"sessionKey": "alias/ssm"}, "sessionKey = alias/ssm", "an alias"),
    "a session log without sessions": (
        {"access": "none", "sessionLog": "arn:aws:s3:::logs"},
        "sessionLog = arn:aws:s3:::logs",
        "omitted with access: none",
    ),
    "a cluster's name with a dot": ({"cluster": "prod.eu"}, "cluster = prod.eu", "start with a letter"),
    "a cluster's name of AWS's own": ({"cluster": "aws-prod"}, "cluster = aws-prod", "not start with aws"),
    "exposure accepted perhaps": ({"acceptExposure": "perhaps"}, "acceptExposure = perhaps", "or false"),
    "protected perhaps": ({"protect": "perhaps"}, "protect = perhaps", "or false"),
    "a pool's zone by its name": (pool(zones=["us-east-1a"]), "workers[0].zones[0] = us-east-1a", "zone IDs"),
    "a pool's zone twice": (pool(zones=["use1-az1"] * 2), "workers[0].zones =", "unique zone IDs"),
    "a pool elsewhere": (pool(zones=["use1-az5"]), "workers[0].zones[0] = use1-az5", "stack's zones"),
    "schedulable perhaps": ({"managersSchedulable": "perhaps"}, "managersSchedulable = perhaps", "or false"),
    "a network with host bits": ({"vpcCidr": "10.20.0.1/16"}, "vpcCidr = 10.20.0.1/16", "no host bits"),
    "no network": ({"vpcCidr": "here"}, "vpcCidr = here", "IPv4 network"),
    "a network of IPv6": ({"vpcCidr": "fd00::/48"}, "vpcCidr = fd00::/48", "IPv4 network"),
    "a VPC too small": ({"vpcCidr": "10.20.0.0/23"}, "vpcCidr = 10.20.0.0/23", "/16 to a /22"),
    "a VPC too large": ({"vpcCidr": "10.0.0.0/15"}, "vpcCidr = 10.0.0.0/15", "larger VPCs"),
    "a public VPC": ({"vpcCidr": "8.8.0.0/16"}, "vpcCidr = 8.8.0.0/16", "must be within"),
    "an overlay too small": ({"overlayCidr": "10.128.0.0/21"}, "overlayCidr = 10.128.0.0/21", "/8 to a /20"),
    "a public overlay": ({"overlayCidr": "11.0.0.0/16"}, "overlayCidr = 11.0.0.0/16", "must be within"),
    "an overlay over the VPC": ({"overlayCidr": "10.0.0.0/8"}, "overlayCidr =", "vpcCidr 10.20.0.0/16"),
    "an overlay within the VPC": ({"overlayCidr": "10.20.16.0/20"}, "overlayCidr =", "vpcCidr 10.20.0.0/16"),
    "a VPC on docker0": ({"vpcCidr": "172.17.0.0/16"}, "vpcCidr = 172.17.0.0/16", "docker0"),
    "a part of docker0": ({"vpcCidr": "172.17.240.0/20"}, "vpcCidr = 172.17.240.0/20", "docker0"),
    "a VPC on the gateway bridge": ({"vpcCidr": "172.18.0.0/16"}, "vpcCidr =", "docker_gwbridge"),
    "an overlay on both": ({"overlayCidr": "172.16.0.0/12"}, "overlayCidr =", "docker0 and docker_gw"),
    "too few addresses": ({"vpcCidr": "10.20.0.0/22", **pool(max=150)}, "vpcCidr =", "155 addresses"),
    "an unknown way out": ({"egress": "nat"}, "egress = nat", "per-zone, single, endpoints"),
    "one way out for a zone goal": ({"egress": "single"}, "egress = single", "survive: zone"),
    "a drain of no time": ({"drainSeconds": 0}, "drainSeconds = 0", "from 60 to 86400"),
    "a drain of two days": ({"drainSeconds": 172800}, "drainSeconds = 172800", "at most 25 hours"),
    "a drain in minutes": ({"drainSeconds": "15m"}, "drainSeconds = 15m", "integer"),
    "an image by name": ({"image": "debian-12"}, "image = debian-12", "ami-…"),
    "an image id too short": ({"image": "ami-12"}, "image = ami-12", "ami-…"),
    "no image": ({"image": None}, "image = (not set)", "ami-…"),
    "a worker image by name": ({"workerImage": "debian-12"}, "workerImage = debian-12", "ami-…"),
    "no instance type": ({"managerInstanceType": "small"}, "managerInstanceType = small", "t3.small"),
    "pools that are no list": ({"workers": {}}, "workers = {}", "list of at most 20 pools"),
    "a pool that is a name": ({"workers": ["general"]}, "workers[0] = general", "pools"),
    "a pool without a name": (pool(name=None), "workers[0].name = (not set)", "1 to 32"),
    "a pool's name in capitals": (pool(name="General"), "workers[0].name = General", "lowercase"),
    "a pool's name with a dot": (pool(name="a.b"), "workers[0].name = a.b", "lowercase"),
    "a pool's name too long": (pool(name="a" * 33), "workers[0].name =", "1 to 32"),
    "min above max": (pool(min=5, desired=None), "workers[0].min = 5", "at most max, which is 4"),
    "desired below min": (pool(desired=0), "workers[0].desired = 0", "1 to 4"),
    "desired above max": (pool(desired=5), "workers[0].desired = 5", "1 to 4"),
    "min below zero": (pool(min=-1), "workers[0].min = -1", "non-negative integer"),
    "a pool without types": (pool(instanceTypes=[]), "workers[0].instanceTypes = []", "1 to 40"),
    "a type twice": (pool(instanceTypes=["t3.small"] * 2), "workers[0].instanceTypes =", "unique"),
    "a type that is none": (pool(instanceTypes=["x"]), "workers[0].instanceTypes[0] = x", "instance types"),
    "a Graviton type": (
        pool(instanceTypes=["m7g.large"]), "workers[0].instanceTypes[0] = m7g.large", "x86_64",
    ),
    "spot instances that stand by": (pool(spot=True, warm=1), "workers[0].warm = 1", "Spot Instances"),
    "images for nobody": (pool(warmImages=["nginx"]), 'workers[0].warmImages = ["nginx"]', "warm is 0"),
    "an image with a space": (pool(warm=1, warmImages=["a b"]), "workers[0].warmImages[0] = a b", "public"),
    "spot perhaps": (pool(spot="some"), "workers[0].spot = some", "true or false"),
    "a label of Quorate's": (pool(labels={"quorate.zone": "x"}), "workers[0].labels =", "quorate."),
    "a label of Docker's": (pool(labels={"com.docker.x": "x"}), "workers[0].labels =", "com.docker."),
    "a label that is a list": (pool(labels={"disks": [4]}), "workers[0].labels.disks = [4]", "strings"),
    "an AWS tag": ({"tags": {"AWS:x": "y"}}, "tags =", "prefixes aws:"),
    "a tag of Quorate's": ({"tags": {"quorate:role": "y"}}, "tags =", "quorate:"),
    "the tag Name": ({"tags": {"Name": "y"}}, "tags =", "reserved"),
    "a tag's value too long": ({"tags": {"x": "y" * 257}}, "tags =", "256"),
    "a tag of two lines": ({"tags": {"x": "y\nz"}}, "tags =", "letters, digits, spaces"),
    "too many tags": ({"tags": {f"t{n}": "" for n in range(41)}}, "tags =", "at most 40"),
    "tags that are no object": ({"tags": "a=b"}, "tags = a=b", "a map"),
}  # fmt: skip


@pytest.mark.parametrize(("keys", "start", "because"), CASES.values(), ids=CASES.keys())
def test_an_invalid_setting_is_refused_with_key_value_limit_and_reason(
    lines: Any, keys: dict[str, Any], start: str, because: str
) -> None:
    (line,) = lines(**keys)

    assert line.startswith(f"quorate:{start}")
    assert because in line
    assert line.count(": ") >= 1 and "; " in line


def test_a_duplicate_pool_name_is_reported_at_the_second_pool(lines: Any) -> None:
    (line,) = lines(workers=[POOL, {**POOL, "name": "b"}, POOL])

    assert line.startswith("quorate:workers[2].name = a:") and "workers[0] already uses" in line


def test_more_than_twenty_pools_are_refused(lines: Any) -> None:
    (line,) = lines(workers=[{**POOL, "name": f"pool-{n}"} for n in range(21)])

    assert "at most 20 pools" in line


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        ("mangers", "managers"),
        ("Zones", "zones"),
        ("zone", "zones"),
        ("survives", "survive"),
        ("vpcCIDR", "vpcCidr"),
        ("vpc_cidr", "vpcCidr"),
        ("overlay", "overlayCidr"),
        ("manager_instance_type", "managerInstanceType"),
        ("worker", "workers"),
        ("tag", "tags"),
    ],
)
def test_an_unknown_configuration_key_gets_a_spelling_suggestion(lines: Any, typed: str, meant: str) -> None:
    (line,) = lines(**{typed: "1"})

    assert line.startswith(f"quorate:{typed} = 1: unknown key (did you mean {meant}?);")


@pytest.mark.parametrize(
    ("typed", "meant"), [("lable", "labels"), ("instance_types", "instanceTypes"), ("minimum", "min")]
)
def test_an_unknown_pool_key_gets_a_suggestion_from_the_pool_keys(lines: Any, typed: str, meant: str) -> None:
    (line,) = lines(workers=[{**POOL, typed: "1"}])

    assert line.startswith(f"quorate:workers[0].{typed} = 1: unknown key (did you mean {meant}?);")


def test_several_invalid_settings_get_one_error_line_each(lines: Any) -> None:
    given = lines(managers=4, zones=["here"], egress="nat", mangers=3)

    keys = [line.split(" = ")[0].removeprefix("quorate:") for line in given]
    assert sorted(keys) == ["egress", "managers", "mangers", "zones[0]"]


def test_an_invalid_multiline_setting_is_shown_truncated_on_one_line(lines: Any) -> None:
    (line,) = lines(egress="a\nb" * 200)

    assert len(line) < 400


@pytest.mark.parametrize("goal", ["zone", "zone+node", "2-zones"])
def test_a_single_nat_gateway_is_refused_if_the_goal_is_to_survive_a_zone_outage(
    lines: Any, goal: str
) -> None:
    zones = [f"use1-az{n}" for n in range(1, 6)]

    (line,) = lines(egress="single", survive=goal, managers=5, zones=zones)

    assert line.startswith("quorate:egress = single:")


@pytest.mark.parametrize("stack", ["dev.eu", "x" * 50, "a b", "ä"])
def test_a_stack_name_that_is_invalid_in_aws_names_is_refused(lines: Any, stack: str) -> None:
    (line,) = lines(stack=stack)

    assert line.startswith("quorate:stack =") and "named after it" in line


def test_valid_alternative_layouts_are_suggested_closest_first(lines: Any) -> None:
    (line,) = lines(zones=["use1-az1", "use1-az2"])

    offered = line.split("alternatives: ")[1].split(", ")
    assert offered[0] == "5 managers over 3 zones as 2-2-1"
    for offer in offered:
        spread = [int(count) for count in offer.rsplit(" ", 1)[1].split("-")]
        assert sum(spread) <= 7 and sum(spread) - max(spread) > sum(spread) / 2
