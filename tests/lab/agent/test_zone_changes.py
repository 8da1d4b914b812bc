"""Managers move to other zones one at a time, and all stay while the new zones launch nothing."""

from __future__ import annotations

import time

import pytest

from ..waiting import eventually
from ..write_stream import steady_writes
from .cluster import AgentCluster, MemberWatch

BOOT_SECONDS = 75.0  # from launch to join, as on AWS
STEADY_SECONDS = 30.0  # how long the steward gets to act while the zone is down


def form(cluster: AgentCluster, spread: tuple[int, ...]) -> None:
    layout = cluster.layout
    layout.pools.clear()
    layout.spread = spread
    layout.write_plan()
    cluster.form()


def move(cluster: AgentCluster, spread: tuple[int, ...], *, boot_seconds: float) -> None:
    """Plan another layout, scale the removed slots to zero, and launch the new ones.

    The new instances launch after `boot_seconds`, to simulate the boot time on AWS.
    """
    layout = cluster.layout
    before = dict(layout.slots())
    layout.spread = spread
    layout.write_plan()
    after = dict(layout.slots())
    for slot in before.keys() - after.keys():
        layout.scale(f"quorate-hand-{slot}", 0)
    time.sleep(boot_seconds)
    groups = layout.aws("autoscaling").describe_auto_scaling_groups()["AutoScalingGroups"]
    emptied = {group["AutoScalingGroupName"] for group in groups}
    for slot in sorted(after.keys() - before.keys()):
        if f"quorate-hand-{slot}" in emptied:
            layout.scale(f"quorate-hand-{slot}", 1)
        else:
            layout.group("manager", slot, [layout.subnets[after[slot]]], 1)


def test_all_managers_move_to_other_zones_without_reducing_the_member_count(
    cluster: AgentCluster,
) -> None:
    """All three zones of a 1-1-1 layout are replaced, and at least three members stay reachable."""
    form(cluster, (1, 1, 1, 0, 0, 0))
    with MemberWatch(cluster) as watch, steady_writes(cluster.lab):
        move(cluster, (0, 0, 0, 1, 1, 1), boot_seconds=3.0)
        eventually(cluster.is_whole)
    assert (watch.fewest, watch.most) == (3, 4)
    assert len(cluster.cluster_ids()) == 1


@pytest.mark.part("membership")
def test_five_managers_move_one_zone_at_a_time_and_then_all_at_once(cluster: AgentCluster) -> None:
    form(cluster, (2, 2, 1, 0, 0, 0))
    with MemberWatch(cluster) as watch:
        for spread in [(0, 2, 1, 2, 0, 0), (0, 0, 1, 2, 2, 0), (2, 2, 0, 0, 0, 1)]:
            move(cluster, spread, boot_seconds=BOOT_SECONDS)
            eventually(cluster.is_whole)
    assert (watch.fewest, watch.most) == (5, 6)
    assert len(cluster.cluster_ids()) == 1


@pytest.mark.part("membership")
def test_a_zone_change_keeps_old_managers_and_can_be_undone_if_new_ones_never_launch(
    cluster: AgentCluster,
) -> None:
    """The steward names the empty slots. Once the old zones are planned again, their groups relaunch."""
    old, new = (2, 2, 1, 0, 0, 0), (0, 0, 0, 2, 2, 1)
    form(cluster, old)
    layout = cluster.layout
    leaving = [slot for slot, _ in layout.slots()]
    with MemberWatch(cluster) as watch:
        layout.spread = new
        layout.write_plan()
        for slot in leaving:
            layout.scale(f"quorate-hand-{slot}", 0)
        eventually(lambda: "it stays a manager until a manager works in" in cluster.said("steward"))
        time.sleep(BOOT_SECONDS)
        layout.spread = old
        layout.write_plan()
        # The steward polls while the plan has the old slots again, and their groups are still at 0.
        eventually(lambda: "set the desired capacity of" in cluster.said("steward"))
        for slot in leaving:
            layout.scale(f"quorate-hand-{slot}", 1)
        eventually(
            lambda: (
                cluster.is_whole()
                and all(
                    list(layout.instances(f"quorate-hand-{slot}").values()) == ["InService"]
                    for slot in leaving
                )
            )
        )
    assert (watch.fewest, watch.most) == (5, 6)


@pytest.mark.part("membership")
def test_five_managers_become_three_and_five_again_while_a_zone_is_down(cluster: AgentCluster) -> None:
    """Quorum holds at every poll, and the layout matches the plan once the zone is back.

    Meanwhile two of three members are reachable. No node is promoted then: if the fourth failed at once, two
    of four would not be a quorum.
    """
    form(cluster, (2, 2, 1))
    lost = cluster.layout.zones[2]
    with MemberWatch(cluster) as watch:
        for spread in [(1, 1, 1), (2, 2, 1)]:
            cluster.lab.switches.zone_down(lost)
            move(cluster, spread, boot_seconds=3.0)
            time.sleep(STEADY_SECONDS)
            cluster.lab.switches.zone_up(lost)
            eventually(cluster.is_whole)
    assert not watch.lost_quorum
    assert watch.fewest >= 2
    assert len(cluster.cluster_ids()) == 1
