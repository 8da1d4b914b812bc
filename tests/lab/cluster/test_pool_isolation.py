"""In a cluster with two pools and no NAT gateway, a compromised node cannot affect other groups."""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator
from typing import Any
from urllib.request import urlopen

import boto3
import pytest
from botocore.exceptions import ClientError

from quorate_lab.lab import Lab

from ..waiting import eventually
from .conftest import Witness, folder
from .escalations import TABLE, TOKEN, hook, item
from .host_calls import attempt

pytestmark = pytest.mark.part("operations")

SLOT, WEB, SPOT = (f"quorate-lab-{part}" for part in ("manager-use1-az1-1", "worker-web", "worker-spot"))
POOL = {"min": 0, "max": 2, "desired": 1, "instanceTypes": ["t3.small"]}
CONFIG = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:egress": "endpoints",
    "quorate:workers": json.dumps([{"name": "web", **POOL}, {"name": "spot", **POOL, "spot": True}]),
}
STEAL = """
from botocore.utils import InstanceMetadataFetcher
import json
print(json.dumps(InstanceMetadataFetcher(timeout=30, num_attempts=3).retrieve_iam_role_credentials()))
"""


@pytest.fixture(scope="module")
def witness() -> Iterator[Witness]:
    with folder() as directory:
        lab = Lab(directory)
        lab.up(CONFIG)
        yield Witness(lab)


def hosts(witness: Witness) -> dict[str, Any]:
    """Returns the host of each group."""
    by_instance = {host.instance_id: host for host in witness.lab.hosts()}
    return {
        name: by_instance[group["Instances"][0]["InstanceId"]] for name, group in witness.groups().items()
    }


def denials(witness: Witness) -> list[dict[str, Any]]:
    with urlopen(f"{witness.lab.endpoint}/quorate-lab/denials") as response:
        return list(json.load(response)["denials"])


def test_nodes_join_and_leave_through_vpc_endpoints_without_denials(witness: Witness) -> None:
    for workers in (2, 1):
        witness.aws("autoscaling").set_desired_capacity(AutoScalingGroupName=WEB, DesiredCapacity=workers)
        eventually(lambda n=workers: len(witness.nodes()) == len(witness.instances()) == 2 + n)
        witness.lab.wait_healthy()
    eventually(lambda: len(witness.groups()[WEB]["Instances"]) == 1)

    assert denials(witness) == []


@pytest.mark.parametrize(("group", "reached"), [(WEB, {WEB}), (SPOT, {SPOT}), (SLOT, {SLOT, WEB, SPOT})])
def test_a_compromised_worker_cannot_complete_the_lifecycle_hook_of_another_group(
    witness: Witness, group: str, reached: set[str]
) -> None:
    found = hosts(witness)
    attempts = [
        [
            f"{target} {name} {operation}",
            "autoscaling",
            operation,
            {**hook(target, host.instance_id, name), **more},
        ]
        for target, host in found.items()
        for name in ("quorate-launch", "quorate-termination")
        for operation, more in (
            ("complete_lifecycle_action", {"LifecycleActionResult": "ABANDON"}),
            ("record_lifecycle_action_heartbeat", {}),
        )
    ]

    outcome = attempt(witness, found[group], attempts)

    assert outcome == {
        name: "error ValidationError" if name.split()[0] in reached else "denied AccessDenied"
        for name, *_ in attempts
    }


@pytest.mark.parametrize("group", [SLOT, WEB, SPOT])
def test_node_credentials_are_denied_outside_the_vpc(witness: Witness, group: str) -> None:
    host = hosts(witness)[group]
    keys = json.loads(witness.lab.exec(host.name, [sys.executable, "-c", STEAL]).stdout)
    session = boto3.Session(keys["access_key"], keys["secret_key"], keys["token"], "us-east-1")
    attempts: list[list[Any]] = [
        ["claim", "dynamodb", "get_item", {"TableName": TABLE, "Key": item("claim")}],
        ["token", "ssm", "get_parameter", {"Name": TOKEN, "WithDecryption": True}],
        ["hook", "autoscaling", "record_lifecycle_action_heartbeat", hook(group, host.instance_id)],
    ]

    assert [
        name
        for name, outcome_text in attempt(witness, host, attempts).items()
        if outcome_text.startswith("denied")
    ] == []
    for _, service, operation, arguments in attempts:
        with pytest.raises(ClientError, match="explicit deny"):
            getattr(session.client(service, endpoint_url=witness.lab.endpoint), operation)(**arguments)
