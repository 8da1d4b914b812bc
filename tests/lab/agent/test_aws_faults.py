"""Failed, empty and late AWS responses, and a token rotation during a join."""

from __future__ import annotations

import time

import pytest
from docker.api.client import APIClient

from quorate.swarm.docker.client import Engine

from ..waiting import eventually
from .cluster import AgentCluster


@pytest.mark.parametrize("seconds", [10, pytest.param(60, marks=pytest.mark.part("membership"))])
def test_nodes_join_once_dynamodb_and_parameter_store_recover(cluster: AgentCluster, seconds: int) -> None:
    """Both fail during the first boot, and exactly one swarm forms afterwards."""
    cluster.fault("error", action="dynamodb:*")
    cluster.fault("error", action="ssm:*", code="AccessDeniedException", status=400)
    cluster.layout.launch()
    eventually(lambda: cluster.said("join").count("trying again") >= 8)
    time.sleep(seconds)
    assert cluster.cluster_ids() == set()
    cluster.end_faults()
    eventually(cluster.is_whole)
    assert len(cluster.cluster_ids()) == 1
    assert "failed:" not in cluster.said("join")


def test_empty_or_failed_aws_responses_do_not_change_a_running_cluster(cluster: AgentCluster) -> None:
    """EC2 and Auto Scaling return empty responses, then errors, and then throttle."""
    before = cluster.form()
    for fault, seconds in ({"kind": "empty"}, 12), ({"kind": "error"}, 6), ({"kind": "throttle"}, 6):
        for action in ("ec2:*", "autoscaling:*"):
            cluster.fault(action=action, **fault)
        time.sleep(seconds)
        cluster.end_faults()
    after = cluster.nodes()
    assert {n.id: (n.role, n.availability, dict(n.labels)) for n in after} == {
        n.id: (n.role, n.availability, dict(n.labels)) for n in before
    }
    assert "demote" not in cluster.said("steward") and "remove" not in cluster.said("steward")


def test_a_rotated_join_token_is_published_and_a_booting_worker_joins_with_it(cluster: AgentCluster) -> None:
    """The worker token of a healthy cluster is rotated while a worker boots."""
    cluster.form()
    layout = cluster.layout
    host = eventually(cluster.leading_host)
    cluster.fault("latency", action="ssm:GetParameter", seconds=1.5)
    layout.pools["general"] = 4
    layout.scale("quorate-hand-worker-general", 4)
    api = APIClient(base_url=host.docker_host, version="auto")
    swarm = api.inspect_swarm()
    api.update_swarm(swarm["Version"]["Index"], swarm_spec=swarm["Spec"], rotate_worker_token=True)
    rotated = Engine(host.docker_host).swarm()[1]
    eventually(lambda: layout.token() == rotated)
    cluster.end_faults()
    eventually(cluster.is_whole)
    assert rotated not in cluster.said("join") + cluster.said("steward")
