"""Exactly one swarm forms when join or the steward is killed at any step, or the claim's owner dies."""

from __future__ import annotations

import os
import signal
import time

import pytest

from quorate_lab.hosts.states import HostState

from ..waiting import PATIENCE, eventually
from .cluster import AgentCluster, BackgroundLoop

STEPS = ("claimed swarm initialization", "swarm created", "is ready to be joined", "joined swarm")
"""Log messages that mark a step of join, after which it is killed."""
TRIES = 5


@pytest.mark.parametrize(
    "step",
    [*(pytest.param(step, marks=pytest.mark.part("membership")) for step in STEPS[:-1]), STEPS[-1]],
)
def test_one_swarm_forms_if_every_managers_join_process_is_killed_after_any_step(
    cluster: AgentCluster, step: str
) -> None:
    """Five managers boot at once, and each join is killed once after this step."""
    cluster.layout.pools.clear()
    for action in ("ssm:PutParameter", "autoscaling:CompleteLifecycleAction"):
        cluster.fault("latency", action=action, seconds=1.0)  # leaves time for a kill during the last steps
    killed: set[str] = set()

    def reap() -> None:
        for host in cluster.managers():
            if host.instance_id in killed or step not in cluster.log(host.instance_id, "join"):
                continue
            if cluster.kill(host, "join"):
                killed.add(host.instance_id)

    with BackgroundLoop(reap, 0.05):
        cluster.form()
    assert killed
    assert len(cluster.cluster_ids()) == 1
    assert len(cluster.nodes()) == 5


def test_another_manager_takes_over_the_claim_of_a_terminated_owner(cluster: AgentCluster) -> None:
    """The owner cannot publish its swarm, its instance is terminated, and its claim expires."""
    layout = cluster.layout
    layout.pools.clear()
    cluster.fault("error", action="ssm:PutParameter")
    layout.launch()
    eventually(lambda: "swarm created" in cluster.said("join"))
    claim = layout.item("claim")
    assert claim is not None and claim["state"]["S"] == "CREATING"
    owner = claim["owner"]["S"]
    cluster.terminate(owner)
    eventually(lambda: owner not in {host.instance_id for host in cluster.lab.hosts()})
    cluster.end_faults()
    layout.aws("dynamodb").put_item(TableName="quorate-hand", Item=claim | {"expiry": {"N": "1"}})

    eventually(cluster.is_whole)
    assert len(cluster.cluster_ids()) == 1
    assert f"took over the claim of {owner}" in cluster.said("join")
    assert owner not in {node.labels["quorate.instance"] for node in cluster.nodes()}


@pytest.mark.part("membership")
def test_a_swarm_init_interrupted_by_a_power_cut_is_discarded_and_repeated(cluster: AgentCluster) -> None:
    """The first manager's engine dies between writing its certificate and its first committed write.

    It restarts as the leader of a swarm that no node can join, because its CA has no key.
    """
    cluster.layout.pools.clear()
    for _ in range(TRIES):
        founder = _cut_the_founders_power(cluster)
        cluster.lab.switches.host_start(founder.instance_id)
        eventually(cluster.is_whole)
        assert len(cluster.cluster_ids()) == 1
        if "after an interrupted init" in cluster.log(founder.instance_id, "join"):
            return
        cluster.reset()  # the first write was already committed; the window is a fraction of a second
    raise AssertionError(f"the power was cut too late {TRIES} times")


def _cut_the_founders_power(cluster: AgentCluster) -> HostState:
    """Boot five managers, and cut the power of the first one as soon as it has a certificate."""
    hold = cluster.fault("error", action="dynamodb:PutItem")
    cluster.layout.launch()
    eventually(lambda: [_tries_again(cluster, host) for host in cluster.managers()] == [True] * 5)
    hosts = {cluster.certificate(host): host for host in cluster.managers()}
    engines = {path: cluster.processes(host, "dockerd") for path, host in hosts.items()}
    cluster.end_fault(hold)
    end = time.monotonic() + PATIENCE
    while not (begun := [path for path in hosts if path.exists()]):
        assert time.monotonic() < end, "nobody has begun to make a swarm"
    for engine in engines[begun[0]]:
        os.kill(engine, signal.SIGKILL)
    founder = hosts[begun[0]]
    cluster.lab.switches.host_kill(founder.instance_id)
    return founder


def _tries_again(cluster: AgentCluster, host: HostState) -> bool:
    return "trying again" in cluster.log(host.instance_id, "join")


@pytest.mark.part("membership")
def test_an_expired_claim_is_not_taken_over_while_its_owner_is_running(cluster: AgentCluster) -> None:
    """The owner cannot publish before its claim expires, and continues once AWS recovers."""
    layout = cluster.layout
    layout.pools.clear()
    cluster.fault("error", action="ssm:PutParameter")
    layout.launch()
    eventually(lambda: "swarm created" in cluster.said("join"))
    claim = layout.item("claim")
    assert claim is not None
    layout.aws("dynamodb").put_item(TableName="quorate-hand", Item=claim | {"expiry": {"N": "1"}})
    time.sleep(6)
    cluster.end_faults()

    eventually(cluster.is_whole)
    assert len(cluster.cluster_ids()) == 1
    assert "took over" not in cluster.said("join")
    assert cluster.said("join").count("swarm created") == 1, "what it had made was sound"
    assert claim["owner"]["S"] in {node.labels["quorate.instance"] for node in cluster.nodes()}


@pytest.mark.every_engine
def test_a_cluster_forms_although_its_stewards_are_killed_repeatedly(cluster: AgentCluster) -> None:
    """Every steward is killed every two seconds while five managers boot."""
    kills = 0

    def reap() -> None:
        nonlocal kills
        for host in cluster.managers() if kills < 15 else ():
            kills += cluster.kill(host, "steward")

    with BackgroundLoop(reap, 2.0):
        cluster.form()
    assert len(cluster.cluster_ids()) == 1
