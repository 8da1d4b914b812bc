"""Removing a permission breaks what needs it, the lab names the denial, and restoring it recovers."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from urllib.request import urlopen

import pytest

from quorate.errors import Failed
from quorate_lab.lab import Lab

from ..waiting import eventually
from .conftest import Witness, folder

POOL = "quorate-lab-worker-general"
SMALL = {
    "quorate:managers": "1",
    "quorate:survive": "none",
    "quorate:workers": json.dumps([{"name": "general", "min": 0, "max": 3, "instanceTypes": ["t3.small"]}]),
}


@pytest.fixture(scope="module")
def small() -> Iterator[Witness]:
    """Starts one manager and a pool without workers."""
    with folder() as directory:
        lab = Lab(directory)
        lab.up(SMALL)
        yield Witness(lab)


@contextmanager
def without(small: Witness, role: str, action: str) -> Iterator[None]:
    """Remove the action from the role's inline policy until the block ends."""
    iam = small.aws("iam")
    name = {"RoleName": f"quorate-lab-{role}", "PolicyName": f"quorate-lab-{role}"}
    original = iam.get_role_policy(**name)["PolicyDocument"]
    allowed = [
        {**statement, "Action": [other for other in statement["Action"] if other != action]}
        for statement in original["Statement"]
    ]
    assert allowed != original["Statement"], f"the policy has no {action}"
    reduced = {**original, "Statement": [statement for statement in allowed if statement["Action"]]}
    iam.put_role_policy(**name, PolicyDocument=json.dumps(reduced))
    try:
        yield
    finally:
        iam.put_role_policy(**name, PolicyDocument=json.dumps(original))


def denials(small: Witness, role: str = "") -> list[dict[str, Any]]:
    with urlopen(f"{small.lab.endpoint}/quorate-lab/denials") as response:
        found = json.load(response)["denials"]
    return [denial for denial in found if denial["principal"].startswith(f"quorate-lab-{role}")]


def active(small: Witness) -> int:
    return sum(n["Spec"]["Role"] == "worker" and n["Spec"]["Availability"] == "active" for n in small.nodes())


def set_workers(small: Witness, workers: int) -> None:
    small.aws("autoscaling").set_desired_capacity(AutoScalingGroupName=POOL, DesiredCapacity=workers)


def await_denial(small: Witness, role: str, action: str) -> str:
    """Wait until a node with this role is denied the action, and return the lab's reason."""
    eventually(lambda: any(denial["action"] == action for denial in denials(small, role)))
    logged = (small.lab.names.logs / "daemon.log").read_text()
    assert f"denied: quorate-lab-{role}/" in logged
    lacking = f"role quorate-lab-{role} lacks a statement that allows {action}"
    assert lacking in logged
    assert lacking in "\n".join(denial["reason"] for denial in denials(small, role))
    return lacking


def test_nodes_join_and_leave_without_denials_under_the_default_permissions(small: Witness) -> None:
    set_workers(small, 1)
    eventually(lambda: active(small) == 1)
    set_workers(small, 0)
    eventually(lambda: len(small.nodes()) == 1 and len(small.instances()) == 1)
    assert denials(small) == []


@pytest.mark.parametrize(
    ("role", "action"),
    [
        ("worker-general", "ssm:GetParameter"),
        pytest.param("worker-general", "kms:Decrypt", marks=pytest.mark.part("membership")),
        pytest.param(
            "manager", "autoscaling:DescribeAutoScalingGroups", marks=pytest.mark.part("membership")
        ),
    ],
)
def test_a_missing_iam_permission_blocks_a_new_worker_and_the_lab_names_it(
    small: Witness, role: str, action: str
) -> None:
    eventually(lambda: small.lab.status().healthy)
    with without(small, role, action):
        # Launching a worker causes a denial, which the lab names.
        set_workers(small, 1)
        lacking = await_denial(small, role, action)
        # The worker does not become active.
        with pytest.raises(Failed, match="0 of 1 worker ready and active") as failed:
            small.lab.wait_healthy(3)
        assert lacking in str(failed.value)
        assert active(small) == 0
    # Once the permission is restored, the worker becomes active by itself.
    try:
        eventually(lambda: active(small) == 1)
    finally:
        set_workers(small, 0)
        eventually(lambda: len(small.nodes()) == 1)


def test_an_instance_is_not_terminated_while_iam_denies_the_leaders_epoch_write(small: Witness) -> None:
    set_workers(small, 1)
    eventually(lambda: active(small) == 1)
    with without(small, "manager", "dynamodb:PutItem"):
        set_workers(small, 0)
        await_denial(small, "manager", "dynamodb:PutItem")
        (terminating,) = small.groups()[POOL]["Instances"]
        assert terminating["LifecycleState"] == "Terminating:Wait"
    eventually(lambda: not small.groups()[POOL]["Instances"])
    eventually(lambda: small.lab.status().healthy)
