"""Partitioned zones that keep running: only one side leads, and no action happens twice."""

from __future__ import annotations

import pytest

from ..waiting import eventually
from ..write_stream import steady_writes
from .conftest import CHANGES, ZONES, OutageWitness


def test_a_partitioned_leader_is_succeeded_and_a_lost_worker_is_replaced_once(
    five: OutageWitness,
):
    clusters = five.cluster_ids()
    old = eventually(five.led)
    cut = five.zone_of(old)
    with steady_writes(five.lab, leader_fails=True):
        five.lab.switches.zone_cut(cut)
        new = eventually(lambda: five.led(cut))
    assert new != old

    pool = "quorate-lab-worker-general"
    before = {instance["InstanceId"] for instance in five.groups()[pool]["Instances"]}
    victim = next(h for h in five.lab.hosts() if h.role == "worker" and h.zone != cut)
    five.aws("ec2").terminate_instances(InstanceIds=[victim.instance_id])

    def replaced() -> set[str]:
        listed = five.groups()[pool]["Instances"]
        serving = {i["InstanceId"] for i in listed if i["LifecycleState"] == "InService"}
        return serving if len(serving) == 3 and victim.instance_id not in serving else set()

    after = eventually(replaced)
    eventually(lambda: five.leaderless(*(zone for zone in ZONES if zone != cut)))
    assert five.changes_refused(five.lab.host(old).docker_host, "a node") == {"a node"}
    assert five.changes_refused(five.lab.host(new).docker_host, "a node") == set()

    with steady_writes(five.lab, manager_returns=True):
        five.lab.switches.zone_up(cut)
        five.wait_recovered()
    assert five.cluster_ids() == clusters
    assert len(five.nodes()) == 8, "a ghost of the lost worker, or a worker too many"
    assert len(after - before) == 1
    eventually(lambda: replaced() == after)
    labels = [node["Spec"]["Labels"]["quorate.instance"] for node in five.nodes()]
    assert len(set(labels)) == 8
    eventually(lambda: five.lab.status().healthy)


@pytest.mark.part("membership")
def test_the_minority_side_of_a_partition_refuses_changes_and_the_majority_works(five: OutageWitness):
    before = five.shape()
    leader = eventually(five.led)
    cut = next(zone for zone in ZONES if zone != five.zone_of(leader))
    inside = [host for host in five.lab.hosts() if host.zone == cut]
    with steady_writes(five.lab):
        five.lab.switches.zone_cut(cut)
        eventually(lambda: five.leaderless(*(zone for zone in ZONES if zone != cut)))
        eventually(lambda: five.led(cut) == leader)
    assert {host.state for host in five.lab.hosts() if host.zone == cut} == {"cut off"}
    assert sum(host.role == "manager" for host in inside) == 2
    assert five.changes_refused(inside[0].docker_host) == set(CHANGES)
    assert five.changes_refused(five.lab.host(leader).docker_host) == set()

    def reaches(address: str, port: int) -> bool:
        script = f"timeout 3 bash -c '</dev/tcp/{address}/{port}'"
        return five.lab.exec(inside[0].name, ["sh", "-c", script]).returncode == 0

    assert reaches(inside[1].address, 7946), "inside of the zone everything goes on"
    assert not reaches(leader, 2377)
    assert not reaches("169.254.171.1", 4615), "AWS is behind the cut"

    five.lab.switches.zone_up(cut)
    five.regains(before)
