"""A valid configuration is parsed into the intended settings."""

from __future__ import annotations

import itertools
from ipaddress import IPv4Network
from pathlib import Path
from typing import Any

import pytest
import yaml
from hypothesis import given
from hypothesis import strategies as st

from quorate.settings import Settings
from quorate.settings.network.cidrs import private_subnet, public_subnet
from quorate.settings.parsing import parse
from quorate.settings.problems import SettingsRefused
from quorate.settings.schema.cluster import Egress
from quorate.settings.validation.region import Region, check_zones

ROOT = Path(__file__).resolve().parents[4]
NEEDED = {"quorate:zones": '["use1-az1","use1-az2","use1-az4"]', "quorate:image": "ami-12345678"}
REGION = Region("us-east-1", "aws", "123456789012", {f"use1-az{n}": f"us-east-1{n}" for n in range(1, 7)})


def test_configuration_strings_and_json_are_parsed_into_typed_settings(settings: Any) -> None:
    typed = settings(managersSchedulable="true", egress="endpoints", tags={"owner": "platform"})

    assert typed.managers == 5 and typed.managers_schedulable is True
    assert typed.zones == ("use1-az1", "use1-az2", "use1-az4")
    assert typed.egress is Egress.ENDPOINTS and typed.tags == {"owner": "platform"}
    (pool,) = typed.workers
    assert (pool.name, pool.min, pool.max, pool.first_desired, pool.spot) == ("general", 1, 6, 3, False)


def test_configuration_values_that_are_already_typed_are_accepted() -> None:
    config = {"quorate:managers": 3, "quorate:zones": ["use1-az1", "use1-az2", "use1-az4"]}

    assert parse({**NEEDED, **config}, project="quorate", stack="lab").managers == 3


def test_the_configuration_namespace_is_the_project_name() -> None:
    config = {key.replace("quorate:", "mine:"): value for key, value in NEEDED.items()}

    assert parse({**config, "quorate:managers": "4"}, project="mine", stack="lab").managers == 3
    with pytest.raises(SettingsRefused, match=r"^mine:managers = 4:"):
        parse({**config, "mine:managers": "4"}, project="mine", stack="lab")


@pytest.mark.parametrize(
    ("managers", "spread"), [(1, (1, 0, 0)), (3, (1, 1, 1)), (5, (2, 2, 1)), (7, (3, 2, 2))]
)
def test_without_a_layout_managers_are_spread_evenly_over_the_zones(
    settings: Any, managers: int, spread: Any
) -> None:
    assert settings(managers=managers, survive="none").spread == spread


def test_the_lowest_zone_ids_get_the_most_managers_in_any_listed_order(
    settings: Any,
) -> None:
    for zones in itertools.permutations(("use1-az1", "use1-az2", "use1-az4")):
        placed = settings(zones=list(zones))
        assert dict(zip(zones, placed.spread, strict=True)) == {"use1-az1": 2, "use1-az2": 2, "use1-az4": 1}


def test_an_explicit_layout_follows_the_listed_order_of_the_zones(settings: Any) -> None:
    placed = settings(zones=["use1-az4", "use1-az1", "use1-az2"], layout=[2, 1, 2])

    assert placed.spread == (2, 1, 2)
    ordered = placed.in_order_of_zone_ids()
    assert (ordered.zones, ordered.spread) == (("use1-az1", "use1-az2", "use1-az4"), (1, 2, 2))


@pytest.mark.parametrize("layout", [[2, 2, 2], [1, 2, 2], [1, 1, 1], [2, 2, 3]])
def test_an_explicit_layout_may_have_an_even_size_and_override_the_manager_count(
    settings: Any, layout: list[int]
) -> None:
    assert settings(managers=5, layout=layout).spread == tuple(layout)


def test_an_empty_layout_setting_means_the_default_layout(settings: Any) -> None:
    assert settings(layout="[]").spread == (2, 2, 1)


@pytest.mark.parametrize("goal", ["none", "node"])
def test_one_nat_gateway_is_accepted_unless_the_goal_is_to_survive_a_zone(settings: Any, goal: str) -> None:
    assert settings(egress="single", survive=goal).egress is Egress.SINGLE


@pytest.mark.parametrize(
    "image",
    ["ami-12345678", "ami-0123456789abcdef0", "resolve:ssm:/quorate/image", "resolve:ssm:/quorate/image:3"],
)
def test_the_image_setting_accepts_an_ami_id_or_an_ssm_parameter(settings: Any, image: str) -> None:
    assert settings(image=image).image == image


def test_workers_use_the_manager_image_unless_they_have_their_own(settings: Any) -> None:
    shared = settings(image="ami-12345678")
    assert (shared.image_for("manager"), shared.image_for("worker")) == ("ami-12345678", "ami-12345678")
    separate = settings(image="ami-12345678", workerImage="resolve:ssm:/quorate/images/worker")
    assert separate.image_for("manager") == "ami-12345678"
    assert separate.image_for("worker") == "resolve:ssm:/quorate/images/worker"


@pytest.mark.parametrize(
    "types", [["g4dn.xlarge", "g5.xlarge", "m5.large", "p4d.24xlarge", "u7i-12tb.224xlarge"]]
)
def test_gpu_instance_types_are_not_mistaken_for_graviton(settings: Any, types: list[str]) -> None:
    pools = [{"name": "a", "min": 0, "max": 1, "instanceTypes": types}]

    assert settings(workers=pools).workers[0].instance_types == tuple(types)


def test_the_zones_setting_accepts_zones_of_the_stacks_region(settings: Any) -> None:
    check_zones(settings(), REGION, "quorate")


def test_zones_outside_the_region_are_refused_with_the_available_zones(settings: Any) -> None:
    elsewhere = Region("eu-central-1", "aws", "1", {"euc1-az1": "eu-central-1c", "euc1-az2": "eu-central-1a"})

    with pytest.raises(SettingsRefused) as caught:
        check_zones(settings(), elsewhere, "quorate")

    lines = str(caught.value).splitlines()
    assert len(lines) == 3
    assert all("must be a zone of eu-central-1, which has euc1-az1, euc1-az2;" in line for line in lines)


# These accept `true` or a structure, so Pulumi.yaml cannot give them a type.
SWITCHES = ("durableVolumes", "backup", "logs", "monitoring")


def test_pulumi_yaml_declares_its_keys_with_the_same_default_as_the_code() -> None:
    declared = yaml.safe_load((ROOT / "Pulumi.yaml").read_text())["config"]
    defaults = parse(NEEDED, project="quorate", stack="lab").model_dump(mode="json", by_alias=True)
    required = {"zones", "image"}

    defaults = {key: defaults[key] for key in declared}
    assert {key for key, about in declared.items() if "default" not in about} == required
    assert {key: about["default"] for key, about in declared.items() if key not in required} == {
        key: {} if value is None else value for key, value in defaults.items() if key not in required
    } | dict.fromkeys(declared.keys() & SWITCHES, False)
    assert all(about["description"] for about in declared.values())


def test_passing_pulumi_yamls_defaults_gives_the_same_settings_as_omitting_the_keys() -> None:
    declared = yaml.safe_load((ROOT / "Pulumi.yaml").read_text())["config"]
    defaults = {f"quorate:{key}": about["default"] for key, about in declared.items() if "default" in about}

    assert parse(defaults | NEEDED, project="quorate", stack="lab") == parse(
        NEEDED, project="quorate", stack="lab"
    )


def test_pulumi_yaml_declares_the_same_types_as_the_settings() -> None:
    declared = yaml.safe_load((ROOT / "Pulumi.yaml").read_text())["config"]
    dumped = parse(NEEDED, project="quorate", stack="lab").model_dump(mode="json", by_alias=True)

    named = {
        bool: "boolean",
        int: "integer",
        str: "string",
        list: "array",
        dict: "object",
        type(None): "object",
    }
    assert {key: about.get("type") for key, about in declared.items()} == {
        key: None if key in SWITCHES else named[type(value)]
        for key, value in dumped.items()
        if key in declared
    }


@pytest.mark.parametrize("name", ["lab", "aws-example"])
def test_the_pulumi_stack_files_in_the_repository_are_valid(name: str) -> None:
    config = yaml.safe_load((ROOT / f"Pulumi.{name}.yaml").read_text())["config"]

    assert parse(config, project="quorate", stack=name).spread == (2, 2, 1)


NETWORKS = st.builds(
    lambda prefix, number: list(IPv4Network("10.0.0.0/8").subnets(new_prefix=prefix))[
        number % 2 ** (prefix - 8)
    ],
    st.integers(16, 22),
    st.integers(0, 2**14),
)
ZONE_IDS = st.integers(1, 7).map(lambda number: f"apne1-az{number}")


@given(vpc=NETWORKS, zones=st.sets(ZONE_IDS, min_size=2))
def test_subnets_are_disjoint_inside_the_vpc_and_have_at_least_eleven_addresses(
    vpc: IPv4Network, zones: set[str]
) -> None:
    cut = [subnet(vpc, zone) for zone in zones for subnet in (private_subnet, public_subnet)]

    assert all(network.subnet_of(vpc) for network in cut)
    assert all(network.num_addresses - 5 >= 11 for network in cut)
    taken = [address for network in cut for address in (int(network[0]), int(network[-1]))]
    ends = sorted(zip(taken[::2], taken[1::2], strict=True))
    assert all(last < first for (_, last), (first, _) in itertools.pairwise(ends))


@given(
    raw=st.dictionaries(
        st.sampled_from(sorted(Settings.model_json_schema()["properties"])), st.text(max_size=20)
    )
)
def test_any_string_as_a_setting_parses_or_gives_one_error_line_per_problem(raw: dict[str, str]) -> None:
    config = {**NEEDED, **{f"quorate:{key}": value for key, value in raw.items()}}

    try:
        assert isinstance(parse(config, project="quorate", stack="lab"), Settings)
    except SettingsRefused as refused:
        assert len(str(refused).splitlines()) == len(refused.problems)


JSON = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats() | st.text(max_size=5),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(st.text(max_size=8), inner, max_size=3),
    max_leaves=8,
)


@given(raw=st.dictionaries(st.sampled_from(sorted(Settings.model_json_schema()["properties"])), JSON))
def test_any_json_as_a_setting_parses_or_gives_one_error_line_per_problem(raw: dict[str, Any]) -> None:
    config = {**NEEDED, **{f"quorate:{key}": value for key, value in raw.items()}}

    try:
        assert isinstance(parse(config, project="quorate", stack="lab"), Settings)
    except SettingsRefused as refused:
        assert len(str(refused).splitlines()) == len(refused.problems)
