"""`pulumi up` on the stack of a released version replaces nothing, and its nodes can still read it."""

from __future__ import annotations

import json
from base64 import b64decode
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from quorate_lab.cloud import Cloud

from .... import recorded_stacks
from .conftest import Stack
from .living_cluster import LivingCluster
from .node_calls import SESSION

ROOT = Path(__file__).resolve().parents[4]
SLOTS = [f"manager-use1-az{number}" for number in ("1-1", "1-2", "2-1", "2-2", "4-1")]
HOOKS = [f"{group}-{hook}" for group in (*SLOTS, "worker-general") for hook in ("launch", "termination")]
CREATED_SINCE_SHARED_ROLE = 3 * ["identity-worker-general"]
"""A pool's role, with its policy and its profile."""
UPDATED_SINCE_SHARED_ROLE = ["identity-manager", "identity-worker", *2 * ["worker-general"]]
"""The roles' policies; a pool's launch template and its group."""
GATEWAY_ROUTES = [f"network-{to}-use1-az{number}" for to in ("dynamodb", "s3") for number in (1, 2, 4)]
SAMPLES = ["firewall-samples-in", "firewall-samples-out"]
CHANGED = {
    "create": sorted([*HOOKS, *CREATED_SINCE_SHARED_ROLE, "network-default", *GATEWAY_ROUTES, *SAMPLES]),
    "update": sorted(
        [*SLOTS, "rendezvous-table", "network-dynamodb", "network-s3", *UPDATED_SINCE_SHARED_ROLE]
    ),
}
"""Changes since 87ab50c: hooks as resources, retained managers, node reports."""
CHANGED_SINCE_299A3EC = {}


@pytest.mark.parametrize(("release", "expected"), [("87ab50c", CHANGED), ("299a3ec", CHANGED_SINCE_299A3EC)])
def test_an_upgrade_makes_only_the_documented_changes(release, expected, tmp_path):
    with Cloud() as cloud:
        keys = {"aws_access_key_id": "witness", "aws_secret_access_key": "witness"}
        boto = partial(SESSION.client, region_name=cloud.region, endpoint_url=cloud.endpoint, **keys)
        stack = Stack(ROOT, tmp_path / "state.json", cloud)
        config = recorded_stacks.provision(release, stack.state, cloud.endpoint, cloud.nonce)
        assert stack.preview(**config) == expected
        LivingCluster(boto).write(1)
        stack.run().refresh()
        nodes, documents = instances(boto), node_documents(boto)

        assert stack.up(**config) == expected

        assert stack.preview(**config) == {}
        assert instances(boto) == nodes
        # Running nodes keep the released agent, which must find the documents that it knows.
        assert node_documents(boto) == documents
        unprotected = [] if config else ["identity-token", "identity-volumes", "rendezvous-table"]
        protecting = stack.preview(**config | {"quorate:protect": "true"})
        assert protecting == ({"update": unprotected} if unprotected else {})


def node_documents(boto):
    """Return the plan, and the user data of each launch template."""
    ec2 = boto("ec2")
    plan = boto("dynamodb").get_item(TableName="quorate-lab", Key={"id": {"S": "plan"}})["Item"]
    documents = {"plan": json.loads(plan["document"]["S"])}
    for template in ec2.describe_launch_templates()["LaunchTemplates"]:
        name = template["LaunchTemplateName"]
        latest = ec2.describe_launch_template_versions(LaunchTemplateName=name, Versions=["$Latest"])
        documents[name] = b64decode(latest["LaunchTemplateVersions"][0]["LaunchTemplateData"]["UserData"])
    return documents


def instances(boto: Callable[[str], Any]) -> dict[str, str]:
    """Returns the lifecycle state of each instance of the groups."""
    answer = boto("autoscaling").describe_auto_scaling_instances()["AutoScalingInstances"]
    return {one["InstanceId"]: one["LifecycleState"] for one in answer}
