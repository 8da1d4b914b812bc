"""Managers move to other zones: one comes and one goes, and while no new zone gives an instance all stay."""

from __future__ import annotations

import time

import pytest

from ..waiting import eventually
from ..write_stream import steady_writes
from .cluster import Cluster, MemberWatch

BOOT_SECONDS = 75.0  # from launch to join, as on AWS
STEADY_SECONDS = 30.0  # for which the steward may do whatever it wants to while the zone is away


def form(cluster: Cluster, spread: tuple[int, ...]) -> None:
    layout = cluster.layout
    layout.pools.clear()
    layout.spread = spread
    layout.write_plan()
    cluster.form()


def move(cluster: Cluster, spread: tuple[int, ...], *, boot_seconds: float) -> None:
    """Plan another spread, empty the groups of the slots that leave, and launch those that come.

    Their instances come so much later: what a boot takes on AWS.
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


def test_all_managers_move_to_other_zones_and_the_goal_never_needs_more_than_there_are(
    cluster: Cluster,
) -> None:
    """Given 1-1-1, when all three zones are exchanged, there are never fewer than three that answer."""
    form(cluster, (1, 1, 1, 0, 0, 0))
    with MemberWatch(cluster) as watch, steady_writes(cluster.lab):
        move(cluster, (0, 0, 0, 1, 1, 1), boot_seconds=3.0)
        eventually(cluster.is_whole)
    assert (watch.fewest, watch.most) == (3, 4)
    assert len(cluster.cluster_ids()) == 1


@pytest.mark.part("replacements")
def test_five_managers_move_one_zone_after_the_other_and_then_all_at_once(cluster: Cluster) -> None:
    form(cluster, (2, 2, 1, 0, 0, 0))
    with MemberWatch(cluster) as watch:
        for spread in [(0, 2, 1, 2, 0, 0), (0, 0, 1, 2, 2, 0), (2, 2, 0, 0, 0, 1)]:
            move(cluster, spread, boot_seconds=BOOT_SECONDS)
            eventually(cluster.is_whole)
    assert (watch.fewest, watch.most) == (5, 6)
    assert len(cluster.cluster_ids()) == 1


@pytest.mark.part("replacements")
def test_while_new_zones_give_no_instance_the_old_managers_stay_and_the_way_back_is_open(
    cluster: Cluster,
) -> None:
    """The steward names the empty slots; with the old zones in the plan again their groups launch anew."""
    old, new = (2, 2, 1, 0, 0, 0), (0, 0, 0, 2, 2, 1)
    form(cluster, old)
    layout = cluster.layout
    leaving = [slot for slot, _ in layout.slots()]
    with MemberWatch(cluster) as watch:
        layout.spread = new
        layout.write_plan()
        for slot in leaving:
            layout.scale(f"quorate-hand-{slot}", 0)
        eventually(lambda: "it stays a manager until a manager joins in" in cluster.said("steward"))
        time.sleep(BOOT_SECONDS)
        layout.spread = old
        layout.write_plan()
        # The steward looks while the plan has the old slots again, and their groups are still at 0.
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


@pytest.mark.part("replacements")
def test_five_managers_become_three_and_five_again_while_a_zone_is_down(cluster: Cluster) -> None:
    """The quorum holds at every look, and once the zone is back all is as planned.

    Of three members two answer meanwhile. Nobody is promoted then: were the fourth to fail at once, two of
    four would be no quorum.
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
