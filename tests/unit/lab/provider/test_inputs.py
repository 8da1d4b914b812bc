"""Tests how inputs are checked, named and compared, without a cloud."""

from __future__ import annotations

import importlib
import inspect
import re
from typing import Any

import pytest

from quorate.errors import UsageError
from quorate_lab.provider.provider import LiveResource, Provider
from quorate_lab.provider.row import ResourceType
from quorate_lab.provider.rows import ROWS
from quorate_lab.provider.schema import Shape
from quorate_lab.provider.values import UNKNOWN
from quorate_lab.provider.verified_clients import AwsClients

VPC = "aws:ec2/vpc:Vpc"
ROLE = "aws:iam/role:Role"
GROUP = "aws:ec2/securityGroup:SecurityGroup"
ENDPOINT = "aws:ec2/vpcEndpoint:VpcEndpoint"
SCALING = "aws:autoscaling/group:Group"
TEMPLATE = "aws:ec2/launchTemplate:LaunchTemplate"


@pytest.fixture(scope="module")
def offline_provider() -> Provider:
    """Returns a provider whose every call would fail."""
    return Provider(AwsClients({}, "us-east-1"))


def reasons(provider: Provider, token: str, **inputs: Any) -> dict[str, str]:
    return {failure.property: failure.reason for failure in provider.check(token, "x", {}, inputs).failures}


def test_the_lab_provider_refuses_an_unknown_resource_property_and_names_it(
    offline_provider: Provider,
) -> None:
    found = reasons(offline_provider, VPC, cidrBlock="10.0.0.0/16", instanceTenancy="dedicated")
    assert list(found) == ["instanceTenancy"]
    assert "is not supported" in found["instanceTenancy"]


def test_the_lab_provider_refuses_a_misspelt_property_and_suggests_the_nearest_name(
    offline_provider: Provider,
) -> None:
    assert "did you mean cidrBlock?" in reasons(offline_provider, VPC, cidrBlok="10.0.0.0/16")["cidrBlok"]


def test_the_lab_provider_refuses_an_unknown_nested_property_and_gives_its_path(
    offline_provider: Provider,
) -> None:
    found = reasons(offline_provider, TEMPLATE, blockDeviceMappings=[{"ebs": {"snapshotId": "snap-1"}}])
    assert list(found) == ["blockDeviceMappings[0].ebs.snapshotId"]


def test_the_lab_provider_names_a_missing_required_resource_property(offline_provider: Provider) -> None:
    assert reasons(offline_provider, ROLE) == {"assumeRolePolicy": "is required"}


@pytest.mark.parametrize(
    ("token", "inputs", "wrong"),
    [
        (SCALING, {"minSize": 1.5, "maxSize": 2}, "minSize"),
        (SCALING, {"minSize": "many", "maxSize": 2}, "minSize"),
        (SCALING, {"minSize": 3, "maxSize": 2, "launchTemplate": {"id": "lt-1"}}, "minSize"),
        (SCALING, {"minSize": 0, "maxSize": 2, "tags": {"a": "b"}}, "tags"),
        (VPC, {"enableDnsSupport": "maybe"}, "enableDnsSupport"),
        (VPC, {"tags": ["a"]}, "tags"),
        (ROLE, {"assumeRolePolicy": "{not json"}, "assumeRolePolicy"),
    ],
)
def test_the_lab_provider_refuses_an_invalid_property_value_and_names_the_property(
    offline_provider: Provider, token: str, inputs: dict[str, Any], wrong: str
) -> None:
    assert wrong in reasons(offline_provider, token, **inputs)


def test_the_lab_provider_converts_whole_number_floats_to_integers(offline_provider: Provider) -> None:
    checked = offline_provider.check(
        SCALING, "x", {}, {"minSize": 1.0, "maxSize": 3.0, "launchTemplate": {"id": "lt-1"}}
    )
    assert repr(checked.inputs["maxSize"]) == "3"


def test_the_lab_provider_refuses_an_unknown_resource_type_or_function_and_names_it(
    offline_provider: Provider,
) -> None:
    with pytest.raises(UsageError, match="aws:sqs/queue:Queue"):
        offline_provider.check("aws:sqs/queue:Queue", "x", {}, {})
    with pytest.raises(UsageError, match="getKeyPair"):
        offline_provider.invoke("aws:ec2/getKeyPair:getKeyPair", {})
    with pytest.raises(UsageError, match="allAvailabilityZones"):
        offline_provider.invoke(
            "aws:index/getAvailabilityZones:getAvailabilityZones", {"allAvailabilityZones": True}
        )


class TestNames:
    """A resource without an explicit name gets a generated one, and keeps it."""

    def test_a_generated_resource_name_is_the_logical_name_plus_seven_hex_digits(
        self, offline_provider: Provider
    ) -> None:
        checked = offline_provider.check(GROUP, "nodes", {}, {})
        assert re.fullmatch(r"nodes-[0-9a-f]{7}", checked.inputs["name"])

    def test_a_generated_resource_name_is_stable_between_pulumi_runs(
        self, offline_provider: Provider
    ) -> None:
        first = offline_provider.check(GROUP, "nodes", {}, {}).inputs
        assert offline_provider.check(GROUP, "nodes", first, {}).inputs["name"] == first["name"]

    def test_removing_a_resources_explicit_name_makes_the_lab_provider_generate_one(
        self, offline_provider: Provider
    ) -> None:
        first = offline_provider.check(GROUP, "nodes", {}, {"name": "given"}).inputs
        assert offline_provider.check(GROUP, "nodes", first, {}).inputs["name"] != "given"

    def test_the_lab_provider_generates_the_same_resource_name_from_the_same_seed(
        self, offline_provider: Provider
    ) -> None:
        names = {offline_provider.check(GROUP, "nodes", {}, {}, b"seed").inputs["name"] for _ in range(2)}
        assert len(names) == 1

    def test_a_generated_kms_alias_has_the_required_prefix(self, offline_provider: Provider) -> None:
        checked = offline_provider.check("aws:kms/alias:Alias", "token", {}, {"targetKeyId": "k"})
        assert checked.inputs["name"].startswith("alias/token-")


class TestDiff:
    """A diff reports what changed, whether that forces a replacement, and the order of create and delete."""

    def test_the_lab_provider_finds_no_diff_between_identical_resource_inputs(
        self, offline_provider: Provider
    ) -> None:
        assert (
            offline_provider.diff(VPC, {"cidrBlock": "10.0.0.0/16"}, {"cidrBlock": "10.0.0.0/16"}).changed
            == ()
        )

    def test_the_lab_providers_diff_ignores_set_order_and_json_formatting(
        self, offline_provider: Provider
    ) -> None:
        old = {"subnetIds": ["b", "a"], "policy": '{"a": 1, "b": 2}'}
        assert (
            offline_provider.diff(ENDPOINT, old, {"subnetIds": ["a", "b"], "policy": '{"b":2,"a":1}'}).changed
            == ()
        )

    def test_the_lab_providers_diff_ignores_defaults_of_the_official_provider(
        self, offline_provider: Provider
    ) -> None:
        assert offline_provider.diff(ENDPOINT, {}, {"vpcEndpointType": "Gateway"}).changed == ()
        assert offline_provider.diff(VPC, {}, {"enableDnsSupport": True}).changed == ()

    def test_the_lab_providers_diff_ignores_an_omitted_computed_property(
        self, offline_provider: Provider
    ) -> None:
        old = {"minSize": 1, "maxSize": 3, "desiredCapacity": 2}
        assert offline_provider.diff(SCALING, old, {"minSize": 1, "maxSize": 3}).changed == ()

    def test_the_lab_providers_diff_treats_a_value_unknown_in_a_preview_as_a_change(
        self, offline_provider: Provider
    ) -> None:
        diff = offline_provider.diff(ENDPOINT, {"vpcId": "vpc-1"}, {"vpcId": UNKNOWN})
        assert diff.replaces == ("vpcId",)

    def test_a_resource_that_keeps_its_explicit_name_is_deleted_before_it_is_replaced(
        self, offline_provider: Provider
    ) -> None:
        old = {"name": "given", "description": "one"}
        assert offline_provider.diff(
            GROUP, old, {"name": "given", "description": "two"}
        ).delete_before_replace
        assert not offline_provider.diff(
            GROUP, old, {"name": "other", "description": "one"}
        ).delete_before_replace

    def test_a_resource_with_a_generated_name_is_replaced_before_the_old_one_is_deleted(
        self, offline_provider: Provider
    ) -> None:
        old = offline_provider.check(GROUP, "nodes", {}, {"description": "one"}).inputs
        new = offline_provider.check(GROUP, "nodes", old, {"description": "two"}).inputs
        diff = offline_provider.diff(GROUP, old, new)
        assert diff.replaces == ("description",)
        assert not diff.delete_before_replace

    def test_changing_private_dns_replaces_a_gateway_endpoint_but_not_an_interface_one(
        self, offline_provider: Provider
    ) -> None:
        for kind, replaces in (("Gateway", ("privateDnsEnabled",)), ("Interface", ())):
            old = {"vpcEndpointType": kind, "privateDnsEnabled": False}
            assert (
                offline_provider.diff(ENDPOINT, old, {**old, "privateDnsEnabled": True}).replaces == replaces
            )


class TestPreviewOutputs:
    """A preview knows the outputs that follow from the inputs, and leaves the others unknown."""

    def test_the_preview_of_a_new_resource_has_its_inputs_and_unknown_outputs(
        self, offline_provider: Provider
    ) -> None:
        outputs = offline_provider.preview_outputs(VPC, {"cidrBlock": "10.0.0.0/16"}, None)
        assert outputs["cidrBlock"] == "10.0.0.0/16"
        assert outputs["arn"] is UNKNOWN

    def test_the_preview_of_a_changed_launch_template_has_an_unknown_version(
        self, offline_provider: Provider
    ) -> None:
        old = LiveResource("lt-1", {"name": "t", "imageId": "ami-1"}, {"latestVersion": 1, "arn": "arn:x"})
        outputs = offline_provider.preview_outputs(TEMPLATE, {"name": "t", "imageId": "ami-2"}, old)
        assert outputs["latestVersion"] is UNKNOWN
        assert outputs["arn"] == "arn:x"

    def test_the_preview_of_a_launch_template_tag_change_keeps_the_templates_version(
        self, offline_provider: Provider
    ) -> None:
        old = LiveResource("lt-1", {"name": "t", "imageId": "ami-1"}, {"latestVersion": 1})
        outputs = offline_provider.preview_outputs(
            TEMPLATE, {"name": "t", "imageId": "ami-1", "tags": {"a": "b"}}, old
        )
        assert outputs["latestVersion"] == 1


class TestReplaceRules:
    """Each replacement rule cites the official provider, and agrees with pulumi_aws's documentation."""

    @pytest.mark.parametrize("row", ROWS.values(), ids=ROWS)
    def test_every_lab_provider_rule_that_forces_a_replacement_cites_its_source(
        self, row: ResourceType
    ) -> None:
        assert row.page.startswith(
            "https://registry.terraform.io/providers/hashicorp/aws/latest/docs/resources/"
        )
        for name, wanted in row.properties.items():
            if wanted.replaces is not None:
                snake = re.sub(r"(?<!^)(?=[A-Z])", "_", name).lower()
                assert snake in wanted.replaces
                assert row.page.rpartition("/")[2].replace("ingress", "*").replace(
                    "egress", "*"
                ) in wanted.replaces or ("the page" in wanted.replaces)

    @pytest.mark.parametrize("row", ROWS.values(), ids=ROWS)
    def test_properties_documented_as_forcing_a_new_resource_cause_a_replacement(
        self, row: ResourceType, offline_provider: Provider
    ) -> None:
        for name, text in documented(row).items():
            if name in row.properties and re.search(
                r"forces? (a )?new|will (trigger|force)", text, re.IGNORECASE
            ):
                is_set = row.properties[name].kind is Shape.TEXT_SET
                old, new = ({name: value} for value in ((["a"], []) if is_set else (False, True)))
                assert row.properties[name].replaces or row.forces_new(old, new, [name]) == {name}


def documented(row: ResourceType) -> dict[str, str]:
    """Returns the Args class's own text for each property, by Pulumi name."""
    module, _, name = row.token.removeprefix("aws:").partition(":")
    cls = getattr(importlib.import_module(f"pulumi_aws.{module.partition('/')[0]}"), name)
    text = inspect.getdoc(getattr(importlib.import_module(cls.__module__), f"{name}Args").__init__) or ""
    parts = re.split(r":param pulumi\.Input\[.*?\] (\w+): ", text)
    return {camel(snake): body for snake, body in zip(parts[1::2], parts[2::2], strict=True)}


def camel(snake: str) -> str:
    head, *rest = snake.split("_")
    return head + "".join(part.capitalize() for part in rest)
