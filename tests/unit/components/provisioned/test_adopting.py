"""Resources whose creation a killed `pulumi up` left pending are found on AWS and added to the state."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import boto3
import pytest

from quorate.errors import Failed
from quorate.project.adopt.created_resources import BUCKET_SETTINGS, CreatedResources
from quorate.project.adopt.interrupted_creates import repair

from ....provisioning.optional_types import with_every_type
from ....provisioning.running_cluster import RunningCluster
from ....provisioning.stack import ProvisionedStack

ROOT = Path(__file__).resolve().parents[4]
URN = "urn:pulumi:prod::quorate::quorate:components:Cluster$aws:ec2/vpc:Vpc::vpc"
OVERWRITTEN = {*BUCKET_SETTINGS, "aws:cloudwatch/logMetricFilter:LogMetricFilter"}
"""Creating one of these again overwrites it, so none needs to be found."""


def test_every_pulumi_resource_is_found_by_its_inputs_after_an_interrupted_create(
    tmp_path: Path, cloud: Any, boto: Callable[[str], Any]
) -> None:
    stack = ProvisionedStack(ROOT, tmp_path / "state.json", cloud)
    stack.up(**with_every_type(boto))
    session = boto3.Session("operator", "secret", region_name="us-east-1")
    created = CreatedResources(lambda service: session.client(service, endpoint_url=cloud.endpoint))
    resources = [
        resource for resource in json.loads(stack.state.read_text())["resources"] if resource["custom"]
    ]
    try:
        assert {resource["type"] for resource in resources} == created.types
        for resource in resources:
            expected = [] if resource["type"] in OVERWRITTEN else [resource["id"]]
            assert created.find(resource["type"], resource["inputs"]) == expected, resource["urn"]
    finally:
        RunningCluster(boto).end()
        stack.destroy()
    assert all(
        created.find(resource["type"], resource["inputs"]) == []
        for resource in resources
        if not resource.get("retain")
    )


def state(*resources: dict[str, Any], pending: str = "creating") -> dict[str, Any]:
    operation = {"type": pending, "resource": {"urn": URN, "type": "vpc", "inputs": {"cidr": "10.0.0.0/16"}}}
    return {"version": 3, "deployment": {"resources": list(resources), "pending_operations": [operation]}}


def test_a_pending_create_that_succeeded_on_aws_is_added_to_the_pulumi_state() -> None:
    repaired = repair(state(), lambda type_, inputs: ["vpc-1"])
    (made,) = repaired.state["deployment"]["resources"]
    assert (made["urn"], made["id"], made["outputs"]["cidr"]) == (URN, "vpc-1", "10.0.0.0/16")
    assert repaired.state["deployment"]["pending_operations"] == []
    assert repaired.found == {URN: "vpc-1"} and not repaired.absent


def test_an_ssm_parameter_adopted_after_an_interrupted_create_stays_write_only():
    given = state()
    given["deployment"]["pending_operations"][0]["resource"]["inputs"] = {"valueWoVersion": 1}
    (made,) = repair(given, lambda type_, inputs: ["/token"]).state["deployment"]["resources"]
    assert made["outputs"]["hasValueWo"] is True


def test_a_pending_component_is_dropped_without_a_lookup() -> None:
    given = state()
    given["deployment"]["pending_operations"][0]["resource"]["type"] = "quorate:components:IngressFirewall"
    given["deployment"]["pending_operations"][0]["resource"]["custom"] = False
    repaired = repair(given, lambda type_, inputs: pytest.fail(f"looked up {type_}"))
    assert repaired.state["deployment"] == {"resources": [], "pending_operations": []}


def test_a_pending_pulumi_create_that_never_reached_aws_is_dropped_from_the_state() -> None:
    repaired = repair(state(), lambda type_, inputs: [])
    assert repaired.state["deployment"] == {"resources": [], "pending_operations": []}
    assert repaired.absent == (URN,)


def test_adopting_an_interrupted_replacement_marks_the_old_resource_for_deletion() -> None:
    old = {"urn": URN, "type": "vpc", "id": "vpc-0"}
    repaired = repair(state(old), lambda type_, inputs: ["vpc-0", "vpc-1"])
    before, after = repaired.state["deployment"]["resources"]
    assert before == {**old, "delete": True} and after["id"] == "vpc-1"


def test_adopting_an_interrupted_create_fails_if_several_resources_match() -> None:
    with pytest.raises(Failed, match="vpc-1, vpc-2"):
        repair(state(), lambda type_, inputs: ["vpc-1", "vpc-2"])


def test_adopting_resources_leaves_pending_updates_and_deletes_to_pulumi_refresh() -> None:
    given = state(pending="updating")
    assert repair(given, lambda type_, inputs: ["vpc-1"]).state == given
