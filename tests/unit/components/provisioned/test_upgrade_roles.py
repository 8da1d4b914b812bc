"""`up` gives each pool its own role on a stack with a shared role, and deletes the shared one."""

from __future__ import annotations

from pathlib import Path

import pytest

from quorate_lab.cloud import Cloud

from ....provisioning.node_calls import SESSION, NodeCalls
from ....provisioning.stack import ProvisionedStack
from ....recorded_stacks import provision

ROOT = Path(__file__).resolve().parents[4]
POOL = "quorate-lab-worker-general"
IDLE_ENDPOINTS = [f"endpoints-{name}" for name in ("ec2messages", "ecr-api", "ecr-dkr", "kms", "logs", "sqs")]


@pytest.mark.parametrize(
    ("egress", "deleted"),
    [("endpoints", IDLE_ENDPOINTS), pytest.param("per-zone", [], marks=pytest.mark.part("components"))],
    ids=["endpoints", "per-zone"],
)
def test_an_upgrade_deletes_the_shared_role_and_gives_new_workers_the_pool_role(
    tmp_path: Path, egress: str, deleted: list[str]
) -> None:
    state = tmp_path / "state.json"
    with Cloud() as cloud:
        calls, today = NodeCalls(cloud), ProvisionedStack(ROOT, state, cloud)
        config = provision(f"87ab50c-{egress}", state, cloud.endpoint, cloud.nonce)
        (old,) = calls.waiting(POOL)

        changed = today.up(**config)

        assert changed.keys() == {"create", "update", "delete"}
        assert [name for name in changed["delete"] if not name.startswith("identity-worker")] == deleted
        assert changed["delete"].count("identity-worker") == 3
        keys = {"aws_access_key_id": "witness", "aws_secret_access_key": "witness"}
        scaling = SESSION.client("autoscaling", cloud.region, endpoint_url=cloud.endpoint, **keys)
        scaling.set_desired_capacity(AutoScalingGroupName=POOL, DesiredCapacity=2)
        (new,) = set(calls.waiting(POOL, 2)) - {old}
        roles = {instance.id: instance.role_name for instance in cloud.instances()}
        assert roles[new] == POOL
        hook = {"AutoScalingGroupName": POOL, "InstanceId": new, "LifecycleHookName": "quorate-launch"}
        token = {"Name": "/quorate-lab/worker-token", "WithDecryption": True}
        assert not calls.denial(new, "dynamodb.get_item", TableName="quorate-lab", Key={"id": {"S": "claim"}})
        assert not calls.denial(new, "ssm.get_parameter", **token)
        assert bool(calls.denial(new, "ssm.get_parameter", inside=False, **token)) == (egress == "endpoints")
        assert not calls.denial(
            new, "autoscaling.complete_lifecycle_action", **hook, LifecycleActionResult="CONTINUE"
        )
        assert today.preview(**config) == {}
