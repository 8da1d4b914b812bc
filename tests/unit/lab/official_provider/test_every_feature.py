"""The official provider creates, refreshes and destroys a stack with every feature."""

import json
from unittest.mock import patch

import pytest

from quorate.project.adopt.created_resources import BUCKET_SETTINGS, CreatedResources
from quorate.project.adopt.interrupted_creates import repair

from ....provisioning.running_cluster import RunningCluster
from .adapter import STATE
from .configurations import EVERY_FEATURE
from .translate import MISSING_PROPERTIES, pulumi_name

pytestmark = pytest.mark.part("components")
NAT_TYPES = {"aws:ec2/eip:Eip", "aws:ec2/natGateway:NatGateway"}
"""`egress: endpoints` excludes these. The stack of test_changes.py has them."""
VARIABLE_IDS = {
    "aws:autoscaling/attachment:Attachment",
    "aws:acm/certificateValidation:CertificateValidation",
    "aws:route53/record:Record",
}
"""Types with more than one valid ID. The provider must be able to read the one that `adopt` chooses."""
OVERWRITTEN = {*BUCKET_SETTINGS, "aws:cloudwatch/logMetricFilter:LogMetricFilter"}
"""Types that `adopt` leaves to the next update, which writes them again."""


def test_the_official_aws_provider_creates_refreshes_and_destroys_every_feature(account, subtests):
    planned = account.run("preview", EVERY_FEATURE)
    assert set(account.run("up", EVERY_FEATURE)) == set(planned)
    resources, created = account.resources(EVERY_FEATURE), CreatedResources(account.aws)
    with patch.object(RunningCluster, "_complete_launch"):  # The account fixture completes the hooks.
        RunningCluster(account.aws).write(2)

    with subtests.test("the stack has every type"):
        assert created.types - {resource["type"] for resource in resources} == NAT_TYPES
    with subtests.test("the list of missing properties is current"):
        for token, missing in MISSING_PROPERTIES.items():
            schema = account.provider.schema(token)
            assert not missing & {pulumi_name(schema, name) for name in schema}
    with subtests.test("a refresh leaves nothing to change"):
        assert account.run("refresh", EVERY_FEATURE) == []
        assert account.run("preview", EVERY_FEATURE) == []
    with subtests.test("adopt finds the official IDs"):
        named = [resource for resource in resources if resource["type"] not in VARIABLE_IDS | OVERWRITTEN]
        found = {resource["urn"]: created.find(resource["type"], resource["inputs"]) for resource in named}
        assert found == {resource["urn"]: [resource["id"]] for resource in named}
        for resource in resources:
            if resource["type"] in VARIABLE_IDS:
                assert adopt_and_refresh(account.provider, created, resource), resource["urn"]
    with subtests.test("the worker token stays out of the state"):
        (parameter,) = [
            resource for resource in resources if resource["type"] == "aws:ssm/parameter:Parameter"
        ]
        assert "token-2" not in json.dumps(account.resources(EVERY_FEATURE))
        assert "token-2" not in str(adopt_and_refresh(account.provider, created, parameter).outputs)

    account.run("destroy", EVERY_FEATURE)

    left = [
        resource["urn"]
        for resource in resources
        if not resource["retain"] and created.find(resource["type"], resource["inputs"])
    ]
    assert left == []


def adopt_and_refresh(provider, created, resource):
    pending = {"deployment": {"pending_operations": [{"type": "creating", "resource": resource}]}}
    (adopted,) = repair(pending, created.find).state["deployment"]["resources"]
    state = json.dumps([provider.config(adopted["type"], adopted["outputs"]), "", None])
    return provider.read(adopted["type"], adopted["id"], {STATE: state})
