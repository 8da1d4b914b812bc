"""Boots with faulty metadata, clocks or user data, or with stale addresses in the claim."""

from __future__ import annotations

import json

import pytest

from quorate_lab.hosts.states import HostState

from ..waiting import eventually
from .cluster import AgentCluster
from .manual_layout import CLUSTER


@pytest.fixture
def three(cluster: AgentCluster) -> AgentCluster:
    """Plans one manager in each zone and no workers yet."""
    cluster.layout.spread = (1, 1, 1)
    cluster.layout.pools = {"general": 0}
    cluster.layout.write_plan()
    return cluster


def test_temporary_metadata_failures_only_delay_a_boot(three: AgentCluster) -> None:
    """Managers and workers get repeated 401, 404 and 5xx responses and dropped connections."""
    three.layout.pools["general"] = 2
    three.layout.write_plan()
    faults = (
        {"kind": "error", "status": 401, "action": "metadata:GET *", "times": 6},
        {"kind": "error", "status": 404, "action": "metadata:GET */user-data", "times": 6},
        {"kind": "error", "status": 503, "action": "metadata:PUT *", "times": 6},
        {"kind": "error", "status": 500, "action": "metadata:GET */instance-id", "times": 6},
        {"kind": "cut", "action": "metadata:*", "times": 6},
        {"kind": "error", "status": 404, "action": "metadata:GET *security-credentials*", "times": 6},
        {"kind": "latency", "seconds": 5, "action": "metadata:GET */local-ipv4", "times": 3},
    )
    for fault in faults:
        three.fault(**fault)
    three.layout.launch()
    eventually(three.is_whole)
    assert three.faults() == []  # each fault has fired as often as configured
    assert len(three.cluster_ids()) == 1
    assert "failed: " not in three.said("join")
    assert "Traceback" not in three.said("join") + three.said("steward")


def test_hosts_with_clock_skew_log_the_cause_and_join_once_it_is_corrected(
    three: AgentCluster,
) -> None:
    """One booting manager is an hour ahead and one an hour behind, so AWS rejects their signatures."""
    layout = three.layout
    three.fault("error", action="dynamodb:*")
    layout.launch()
    eventually(lambda: [_was_refused(three, host) for host in three.managers()] == [True] * 3)
    ahead, behind, right = three.managers()
    three.lab.switches.host_clock(ahead.name, 3600)
    three.lab.switches.host_clock(behind.name, -3600)
    three.end_faults()
    for host, message in ((ahead, "Signature not yet current"), (behind, "Signature expired")):
        eventually(lambda host=host, message=message: message in three.log(host.instance_id, "join"))  # type: ignore[misc]
    eventually(lambda: len([node for node in three.nodes() if node.reachable]) == 1)
    assert "swarm created" in three.log(right.instance_id, "join")
    assert len(three.nodes()) == 1

    for host in (ahead, behind):
        three.lab.switches.host_clock(host.name, 0)
    eventually(three.is_whole)
    assert len(three.cluster_ids()) == 1
    assert three.said("join").count("swarm created") == 1


@pytest.mark.part("membership")
def test_stale_addresses_in_the_claim_are_rewritten_and_a_waiting_node_joins(three: AgentCluster) -> None:
    """A worker boots while the claim of a healthy cluster lists managers that no longer exist."""
    layout = three.layout
    three.form()
    right = eventually(lambda: _names_all(three))
    three.fault("error", action="dynamodb:PutItem")  # the steward cannot fix it yet
    stale = {"L": [{"S": f"10.20.0.{number}:2377"} for number in (240, 241, 242)]}
    layout.aws("dynamodb").put_item(TableName=CLUSTER, Item=right | {"addresses": stale})
    layout.pools["general"] = 1
    layout.write_plan()
    layout.scale(f"{CLUSTER}-worker-general", 1)
    eventually(lambda: "waiting for a leader" in three.said("join"))
    three.end_faults()
    eventually(three.is_whole)
    eventually(lambda: _names_all(three) == right)
    assert "failed: " not in three.said("join")


def test_invalid_user_data_abandons_the_launch_lifecycle_hook(three: AgentCluster) -> None:
    layout = three.layout
    body = json.dumps(layout.user_data("worker", "general") | {"table": 17000}).encode()
    name = layout.group("worker", "general", list(layout.subnets.values()), 1, body)
    eventually(lambda: "launch hook abandoned: user-data: " in three.said("join"))
    assert "table" in three.said("join")
    eventually(lambda: _ended(three, name))


def _was_refused(cluster: AgentCluster, host: HostState) -> bool:
    return "fault on demand" in cluster.log(host.instance_id, "join")


def _names_all(cluster: AgentCluster) -> dict[str, object] | None:
    """Returns the claim if it has the addresses of all members."""
    claim = cluster.layout.item("claim") or {}
    named = {address["S"] for address in claim.get("addresses", {}).get("L", [])}
    return claim if named == {f"{node.address}:2377" for node in cluster.members()} else None


def _ended(cluster: AgentCluster, group: str) -> bool:
    response = cluster.layout.aws("autoscaling").describe_scaling_activities(AutoScalingGroupName=group)
    return any("Terminating" in activity["Description"] for activity in response["Activities"])
