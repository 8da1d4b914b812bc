"""A roll of five managers, compared with five replacements that are started directly in Auto Scaling."""

from __future__ import annotations

import json
import tempfile
import time
from collections.abc import Callable
from dataclasses import replace

from lab_swarm import CLUSTER, LabSwarm, use_aws_of
from pairs import Figure, paired
from quorate.operations.cluster.playbook_task import run_task
from quorate_lab.lab import Lab

CONFIG = {
    "quorate:workers": json.dumps([{"name": "general", "min": 1, "max": 2, "instanceTypes": ["t3.small"]}])
}
NEW_IMAGE = "ami-0900d0900d0900d09"
ROUNDS = 3
TIMEOUT_SECONDS = 120.0


def replace_singly(lab: Lab) -> float:
    """Terminate each manager, the leader last, and wait until the cluster is healthy without it."""
    managers = sorted((node.leader, node.instance) for node in LabSwarm(lab).engine.nodes() if node.member)
    scaling, start = lab.aws.client("autoscaling"), time.monotonic()
    for _, instance in managers:
        deadline = time.monotonic() + TIMEOUT_SECONDS
        scaling.terminate_instance_in_auto_scaling_group(
            InstanceId=instance, ShouldDecrementDesiredCapacity=False
        )
        while any(host.instance_id == instance for host in lab.hosts()):
            assert time.monotonic() < deadline, f"{instance} was not replaced"
            time.sleep(0.1)
        lab.wait_healthy()
    return time.monotonic() - start


def roll(lab: Lab) -> float:
    start = time.monotonic()
    result = run_task("roll-managers", cluster=CLUSTER, seconds=TIMEOUT_SECONDS, say=lambda _: None)
    assert result["changed"] and not result["failed"], result["msg"]
    lab.wait_healthy()
    return time.monotonic() - start


def in_new_lab(measure: Callable[[Lab], float]) -> float:
    """Use a new cluster, because a run ends with an election that would delay the next one."""
    with tempfile.TemporaryDirectory(prefix="ql-") as folder:
        lab = Lab(folder)
        try:
            lab.up(CONFIG)
            use_aws_of(lab)
            # A new manager dials each former one in the log. Snapshots keep the log short.
            engine = LabSwarm(lab).engine
            *_, spec = engine.inspect_swarm()
            raft = {**spec.raw["Raft"], "SnapshotInterval": 5, "LogEntriesForSlowFollowers": 5}
            engine.update_swarm(replace(spec, raw={**spec.raw, "Raft": raft}))
            lab.deploy({**CONFIG, "quorate:image": NEW_IMAGE})
            return measure(lab)
        finally:
            lab.down()


def figures() -> list[Figure]:
    name = "Roll of five managers / five single replacements"
    return [paired(name, 1.2, lambda: in_new_lab(roll), lambda: in_new_lab(replace_singly), ROUNDS)]
