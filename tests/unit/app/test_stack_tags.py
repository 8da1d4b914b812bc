"""The parameters and repositories that commands create get the stack's tags, if the role may tag."""

import json

import boto3
import pytest
from botocore.exceptions import ClientError
from moto import mock_aws

from quorate.client.aws.tagging import create_repository
from quorate.contract.items import PLAN_ITEM
from quorate.contract.plan import Plan

from ...memory_swarm.cluster import service

TEAM = {"team": "shop"}
IDENTITY = {"quorate:cluster": "memory"}
VARIABLES = "/quorate/memory/variables"


@pytest.fixture
def tagged(shop):
    hooks = {"launch_hook": "", "termination_hook": "", "token_parameter": "", "token_key": None}
    plan = Plan(cluster="memory", survive="none", zones=(), slots=(), pools=(), **hooks)
    shop.table.write(PLAN_ITEM, document=json.dumps(plan.to_json()), tags=json.dumps(TEAM))
    shop.write({"web": service(environment={"MODE": "${MODE}"})})
    return shop


def tags_by_parameter(ssm):
    names = [entry["Name"] for entry in ssm.describe_parameters()["Parameters"]]
    return {
        name.removeprefix(f"{VARIABLES}/"): as_dict(
            ssm.list_tags_for_resource(ResourceType="Parameter", ResourceId=name)["TagList"]
        )
        for name in names
    }


def as_dict(tags):
    return {tag["Key"]: tag["Value"] for tag in tags}


def deny_tags(client, keys, code="AccessDeniedException"):
    def refuse(params, **_):
        if as_dict(params.get("Tags") or params.get("tags", [])).keys() & keys:
            raise ClientError({"Error": {"Code": code}}, "Create")

    client.meta.events.register("provide-client-params", refuse)


def stored_mode(shop):
    return shop.ssm.get_parameter(Name=f"{VARIABLES}/shop/MODE", WithDecryption=True)["Parameter"]["Value"]


def test_a_variable_is_tagged_at_creation_and_can_be_overwritten(tagged):
    tagged.succeed("variables", "set", "MODE=first")
    tagged.succeed("variables", "set", "MODE=second")

    assert tags_by_parameter(tagged.ssm) == {"shop/0-project": TEAM, "shop/MODE": TEAM}
    assert stored_mode(tagged) == "second"


def test_a_role_that_may_not_tag_is_warned_only_when_it_creates_a_variable(tagged):
    deny_tags(tagged.ssm, TEAM)

    assert "ssm:AddTagsToResource" in tagged.succeed("variables", "set", "MODE=first").output
    assert "warning" not in tagged.succeed("variables", "set", "MODE=second").output
    assert stored_mode(tagged) == "second"


def test_a_data_record_is_tagged_at_creation(tagged):
    volumes = {"data": {"driver_opts": {"type": "nfs", "o": "addr=files", "device": ":/"}}}

    tagged.given({"web": service(volumes=["data:/data"])}, volumes=volumes)

    assert tags_by_parameter(tagged.ssm) == {"_data/shop": TEAM}


def test_another_error_creates_no_untagged_parameter(tagged):
    deny_tags(tagged.ssm, TEAM, "InternalServerError")

    assert tagged.run("variables", "set", "MODE=first").code == 3
    assert tags_by_parameter(tagged.ssm) == {}


@pytest.mark.parametrize(("denied", "expected"), [({}, TEAM | IDENTITY), (TEAM, IDENTITY), (IDENTITY, {})])
def test_a_repository_is_scanned_and_gets_the_tags_that_are_permitted(denied, expected):
    warnings = []
    with mock_aws():
        ecr = boto3.client("ecr", "us-east-1")
        deny_tags(ecr, denied)

        for _ in range(2):
            create_repository(ecr, "memory/shop/web", IDENTITY, TEAM, warnings.append)

        (repository,) = ecr.describe_repositories()["repositories"]
        assert (
            as_dict(ecr.list_tags_for_resource(resourceArn=repository["repositoryArn"])["tags"]) == expected
        )
    assert repository["imageScanningConfiguration"] == {"scanOnPush": True}
    assert len(warnings) == (1 if denied else 0)
