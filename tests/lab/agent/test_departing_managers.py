"""Faults during a replacement, a shrink and a restart end with the planned layout, without an operator."""

import time

import pytest

from ..waiting import eventually
from ..write_stream import log_indexes, steady_writes
from .cluster import MemberWatch
from .manual_layout import CLUSTER
from .silent_deaths import instance_of, launches_suspended

SILENCE_SECONDS = 10.0
"""Several of the steward's polls, each of which could demote the silent manager."""
OUTAGE_SECONDS = 35.0
"""Longer than the gap that `steady_writes` tolerates."""


def form(cluster, spread):
    layout = cluster.layout
    layout.pools.clear()
    layout.spread = spread
    layout.retains = True
    layout.write_plan()
    cluster.form()
    # A manager that loses power before it has stored the log never votes again. See limits.md.
    newest = max(log_indexes(cluster.lab))
    eventually(lambda: min(log_indexes(cluster.lab)) >= newest)


def zone_of(node):
    return node.labels["quorate.zone"]


def member(cluster, node):
    return next((other for other in cluster.nodes_now() if other.id == node.id and other.member), None)


def has_planned_layout(cluster):
    """Return whether the swarm is healthy, and no group has an instance other than its manager."""
    groups = [cluster.layout.instances(f"{CLUSTER}-{slot}") for slot, _ in cluster.layout.slots()]
    return cluster.is_whole() and all(list(group.values()) == ["InService"] for group in groups)


def test_a_departing_manager_that_rebooted_keeps_the_quorum_when_another_zone_fails(cluster):
    form(cluster, (1, 1, 1))
    departing, other = (node for node in cluster.members() if not node.leader)
    switches = cluster.lab.switches

    with steady_writes(cluster.lab, manager_returns=True) as writes:
        with launches_suspended(cluster, [departing]):
            cluster.layout.aws("autoscaling").terminate_instance_in_auto_scaling_group(
                InstanceId=instance_of(departing), ShouldDecrementDesiredCapacity=False
            )
            eventually(lambda: f"{instance_of(departing)} is pending termination" in cluster.said("steward"))
            switches.host_kill(instance_of(departing))
            eventually(lambda: not (node := member(cluster, departing)) or not node.reachable)
            time.sleep(SILENCE_SECONDS)
            assert member(cluster, departing), "the silent manager was demoted"
            switches.host_start(instance_of(departing))
            eventually(lambda: (node := member(cluster, departing)) and node.reachable and node.ready)

            switches.zone_down(zone_of(other))
            time.sleep(OUTAGE_SECONDS)
            late_in_outage = time.monotonic()
            eventually(lambda: writes.resumed_after(late_in_outage))
            switches.zone_up(zone_of(other))
        eventually(lambda: has_planned_layout(cluster))

    assert not member(cluster, departing)


@pytest.mark.part("membership")
def test_five_managers_shrink_to_three_while_one_that_stays_has_died(cluster):
    form(cluster, (2, 2, 1))
    layout = cluster.layout
    before = dict(layout.slots())
    dead = next(node for node in cluster.members() if zone_of(node) == layout.zones[2])

    with MemberWatch(cluster) as watch, steady_writes(cluster.lab, leader_fails=True):
        with launches_suspended(cluster, [dead]):
            cluster.terminate(instance_of(dead))
            eventually(lambda: not member(cluster, dead))
            layout.spread = (1, 1, 1)
            layout.write_plan()
            for slot in before.keys() - dict(layout.slots()).keys():
                layout.scale(f"{CLUSTER}-{slot}", 0)
            eventually(lambda: f"until a manager works in {cluster.slot_of(dead)}" in cluster.said("steward"))
        eventually(lambda: has_planned_layout(cluster))

    assert watch.lost_quorum == []
    assert watch.fewest == 3


@pytest.mark.part("membership")
def test_the_swarm_recovers_when_only_two_of_three_stopped_managers_start_again(cluster):
    layout = cluster.layout
    layout.termination_seconds = 30
    form(cluster, (1, 1, 1))
    swarm = cluster.cluster_ids()
    managers = [instance_of(node) for node in cluster.members()]
    groups = [f"{CLUSTER}-{slot}" for slot, _ in layout.slots()]
    ec2 = layout.aws("ec2")
    ec2.stop_instances(InstanceIds=managers)
    eventually(lambda: all("Terminating:Retained" in layout.instances(group).values() for group in groups))

    ec2.start_instances(InstanceIds=managers[:2])
    cluster.leader()

    with steady_writes(cluster.lab, leader_fails=True):
        eventually(lambda: has_planned_layout(cluster))
    assert cluster.cluster_ids() == swarm
    assert not set(managers) & {instance_of(node) for node in cluster.nodes()}
