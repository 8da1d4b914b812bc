"""Unneeded nodes are drained and terminated without disrupting tasks or zone balance."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from dataclasses import replace

import pytest

from quorate.contract.pool_scaling import PoolHold
from quorate.contract.requests import Request
from quorate.swarm.state.snapshot import Requests

from .....sampling import sampled
from .played_pools import EPOCH, Fleet, PlayedPools


def half_empty(*fleets: Fleet, tasks: int = 4) -> PlayedPools:
    """Return a cluster whose leader has just finished its warm-up. Its six nodes fit twelve tasks."""
    cluster = PlayedPools(*fleets or (Fleet(desired=6),))
    cluster.swarm.deploy("shop", tasks, cpus=1)
    cluster.run(60)
    return cluster


def marked(cluster: PlayedPools) -> list[str]:
    return [node.id for node in cluster.swarm.nodes.values() if "quorate.unneeded" in node.labels]


def in_mid_drain(availability: str = "pause") -> PlayedPools:
    cluster = PlayedPools(Fleet(desired=6, unneeded=90))
    cluster.swarm.deploy("shop", 6, cpus=1)
    cluster.until(lambda: cluster.workers(availability))
    return cluster


def is_unchanged(cluster: PlayedPools, nodes: int = 6) -> bool:
    """Return whether every node is active and no trace of a drain remains."""
    moving = [app for app in cluster.swarm.apps.values() if "quorate.moving" in app.spec["Labels"]]
    return len(cluster.workers()) == nodes and not (marked(cluster) or moving or cluster.calls)


def test_scale_in_starts_after_ten_minutes_and_keeps_capacity_for_a_zone_loss() -> None:
    cluster = half_empty()
    cluster.run(590)
    assert is_unchanged(cluster) and "3 nodes unneeded, the first for 5" in cluster.said()

    def assert_balanced() -> None:
        zones = Counter(dict.fromkeys("abc", 0)) + Counter(machine.zone for machine in cluster.staying())
        assert max(zones.values()) - min(zones[zone] for zone in "abc") <= 1
        assert not cluster.swarm.pending() or marked(cluster)

    cluster.run(700, assert_balanced)
    assert cluster.sizes() == {"web": 3} and cluster.swarm.stopped == 0
    assert (
        "with one node fewer, losing " in cluster.said() and "tasks of shop unschedulable" in cluster.said()
    )
    assert "6 -> 5 nodes: terminating drained node i-" in cluster.said()
    cluster.lose_zone("a")
    cluster.run(1)
    assert not cluster.swarm.pending()


@pytest.mark.slow
def test_scale_in_removes_nodes_in_an_order_that_always_tolerates_a_zone_loss() -> None:
    """Two of eight nodes are unneeded. With only the first removed, losing zone c leaves a task pending."""
    cluster = PlayedPools(Fleet(zone_headroom=True), seed=88)
    cluster.swarm.deploy("s0", 3, cpus=1, most_a_node=1)
    cluster.swarm.deploy("s1", 3, cpus=0.5)
    cluster.swarm.deploy("s2", 3, cpus=1, most_a_node=1)
    cluster.run(2400)
    assert [call[2] for call in cluster.calls if isinstance(call[2], int)] == [8]
    assert cluster.sizes() == {"web": 6} and not marked(cluster) and cluster.swarm.stopped == 0


def test_scale_in_drains_and_removes_a_node_before_its_instance_terminates() -> None:
    """The scenario comes from the upstream report osparc#5827."""
    cluster = half_empty()
    cluster.swarm.deploy("logs", None)  # even an idle node holds overlay network addresses
    states: dict[str, list[str]] = {node.id: [] for node in cluster.workers()}

    def watch() -> None:
        for name, seen in states.items():
            node, machine = cluster.swarm.nodes.get(name), cluster.machines.get(name)
            state = f"{node.availability if node else 'removed'}, {machine.lifecycle if machine else 'ended'}"
            seen.extend([state] * (state not in seen))

    cluster.run(800, watch)
    for *_, instance in cluster.calls:
        assert [state for state in states[str(instance)] if not state.startswith("pause")] == [
            "active, InService",
            "drain, InService",
            "drain, Terminating:Wait",
            "removed, Terminating:Wait",
            "removed, ended",
        ]
    assert len(cluster.calls) == 3


def protect_all(cluster: PlayedPools) -> None:
    for machine in cluster.staying():
        machine.protected = True


@pytest.mark.parametrize(
    ("forbid", "expected"),
    sampled(
        [
            (lambda cluster: setattr(cluster.fleets["web"], "least", 6), "it is at its min of 6"),
            (
                lambda cluster: setattr(cluster.fleets["web"], "suspended", frozenset({"Terminate"})),
                "Terminate process of",
            ),
            (protect_all, "all its instances are protected from scale-in"),
            (lambda cluster: cluster.holds.update(web=PoolHold("ana", EPOCH + 9000)), "it is held by ana"),
        ],
        every=2,
    ),
    ids=["min", "suspended", "protected", "held"],
)
def test_scale_in_does_not_drain_a_node_that_auto_scaling_cannot_terminate(
    forbid: Callable[[PlayedPools], None], expected: str
) -> None:
    """The scenario comes from the upstream report nomad#911."""
    cluster = half_empty(Fleet(desired=6, unneeded=30))
    forbid(cluster)
    cluster.run(90, lambda: is_unchanged(cluster) or pytest.fail("a drain has begun"))
    assert expected in cluster.said()

    late = in_mid_drain()
    forbid(late)
    late.until(lambda: is_unchanged(late), 30)


def test_a_stuck_drain_blocks_neither_scale_out_nor_scale_in() -> None:
    """The scenario comes from the upstream report nomad#672."""
    cluster = PlayedPools(Fleet("batch", 1, autoscale=False), Fleet(desired=6, unneeded=10))
    held = {"quorate.drain": "hold"}
    cluster.swarm.deploy("job", 1, constraint="node.labels.quorate.pool==batch", labels=held)
    cluster.swarm.deploy("shop", 4, cpus=1, constraint="node.labels.quorate.pool==web")
    cluster.run(5)
    (terminating,) = cluster.staying("batch")
    terminating.lifecycle = "Terminating:Wait"
    cluster.until(lambda: cluster.sizes()["web"] == 3, 100)
    cluster.swarm.scale("shop", 8)
    cluster.until(lambda: cluster.sizes()["web"] == 4, 15)
    assert cluster.swarm.nodes[terminating.id].availability == "pause", "it was draining all the time"


@pytest.mark.slow
def test_scale_in_and_scale_out_do_not_delay_each_other() -> None:
    """The scenario comes from the upstream report nomad#272."""
    cluster = PlayedPools(Fleet("gpu", 0, labels={"gpu": "yes"}, price=3), Fleet(desired=6))
    cluster.swarm.deploy("shop", 4, cpus=1, constraint="node.labels.gpu!=yes")
    cluster.run(630)
    cluster.swarm.deploy("train", 1, constraint="node.labels.gpu==yes")
    cluster.until(lambda: cluster.sizes() == {"gpu": 1, "web": 3}, 80)
    cluster.swarm.scale("shop", 8)
    assert cluster.until(lambda: cluster.sizes()["web"] == 4) <= 10


@pytest.mark.slow
def test_a_brief_load_spike_restarts_the_scale_in_timer() -> None:
    cluster = half_empty()
    cluster.run(500)
    cluster.swarm.scale("shop", 8)
    cluster.run(20)
    cluster.swarm.scale("shop", 4)
    assert cluster.until(lambda: marked(cluster)) >= 600


@pytest.mark.parametrize("availability", ["pause", "drain"])
def test_a_draining_node_that_is_needed_again_is_reactivated_instead_of_replaced(availability: str) -> None:
    cluster = in_mid_drain(availability)
    cluster.swarm.scale("shop", 12)
    cluster.run(30)
    assert is_unchanged(cluster) and not cluster.swarm.pending()
    assert "cancelled the removal" in cluster.said() and "it is needed again" in cluster.said()


@pytest.mark.parametrize("availability", sampled(["pause", "drain"], every=2))
def test_a_new_leader_cancels_the_scale_in_drain_of_its_predecessor(
    availability: str,
) -> None:
    cluster = in_mid_drain(availability)
    cluster.elect()
    cluster.run(20)
    assert is_unchanged(cluster)
    assert cluster.until(lambda: cluster.calls) >= 40 + 90 and cluster.swarm.stopped == 0


def test_a_leader_that_is_partitioned_during_a_scale_in_terminates_no_instance() -> None:
    cluster = in_mid_drain("drain")
    cluster.cut_off = True
    cluster.run(60)
    assert not cluster.calls


def test_an_instance_is_terminated_once_although_aws_still_lists_it_in_service() -> None:
    cluster = in_mid_drain("drain")
    cluster.stale_groups = cluster.groups()
    cluster.until(lambda: cluster.calls)
    ((*_, instance),) = cluster.calls
    cluster.run(8, lambda: cluster.swarm.nodes[str(instance)].availability == "drain" or pytest.fail("back"))
    assert [call[2] for call in cluster.calls].count(instance) == 1


@pytest.mark.slow
def test_a_roll_halts_scale_in_only_in_its_own_pool() -> None:
    cluster = PlayedPools(Fleet("rolled", 3, unneeded=30), Fleet(desired=6, least=3, unneeded=30))
    cluster.swarm.deploy(
        "job", 1, constraint="node.labels.quorate.pool==rolled", labels={"quorate.drain": "hold"}
    )
    cluster.run(5)
    cluster.roll = Request("r", "roll", ("rolled",), by="ana", at="noon")
    cluster.requests = Requests(Request("d", "drain", (cluster.swarm.apps["job"].tasks[0].node.id,)))
    cluster.run(150)
    assert cluster.requests.open and cluster.sizes() == {"rolled": 3, "web": 3}
    cluster.requests = Requests()
    cluster.run(100)
    assert (
        cluster.sizes()["rolled"] == 3
        and "the roll of rolled by ana has been in progress since noon" in cluster.said()
    )


@pytest.mark.slow
def test_failed_scale_in_drains_back_off_and_resume_once_they_can_succeed() -> None:
    cluster = half_empty(Fleet(desired=6, unneeded=30), tasks=6)
    cluster.swarm.apps["shop"].refused = True
    cluster.run(1900)
    assert cluster.said().count("draining it") == 2 and "after a failed drain" in cluster.said()
    cluster.swarm.apps["shop"].refused = False
    cluster.until(lambda: cluster.calls, 600)
    assert not cluster.memory.pools.scale_in_retry


def silence_three(cluster: PlayedPools) -> None:
    cluster.mark_unhealthy = lambda instance: None  # type: ignore[method-assign]
    cluster.silence(cluster.workers()[:3])


@pytest.mark.parametrize(
    ("trouble", "expected"),
    [
        (lambda cluster: cluster.lose_zone("c"), "zone c is unavailable"),
        (silence_three, "3 of 8 workers are not ready"),
    ],
    ids=["zone", "silent"],
)
def test_scale_in_pauses_during_an_outage_and_reports_the_reason(
    trouble: Callable[[PlayedPools], None], expected: str
) -> None:
    cluster = half_empty(Fleet(desired=8, unneeded=60), tasks=2)
    cluster.run(30)
    trouble(cluster)
    cluster.run(200)
    assert is_unchanged(cluster, 8) and f"scale-in is paused: {expected}" in cluster.scaler.notes


def test_scale_in_leaves_a_node_alone_once_an_operator_drains_it() -> None:
    cluster = in_mid_drain()
    (node,) = marked(cluster)
    cluster.requests = Requests(Request("r", "drain", (node,)))
    cluster.run(300)
    assert cluster.swarm.nodes[node].availability == "drain" and node not in marked(cluster)


def test_scale_in_keeps_a_node_whose_drain_causes_downtime_and_names_the_service() -> None:
    cluster = PlayedPools(Fleet(desired=4, zones=("a",)))
    cluster.swarm.deploy("mail", 1, order="stop-first")
    cluster.run(750)
    assert [len(node.tasks) for node in cluster.workers()] == [1] and cluster.swarm.stopped == 0
    assert "1 node cannot be drained without downtime: mail, because it has one replica" in cluster.said()


@pytest.mark.slow
def test_scale_in_waits_for_a_deploy_without_restarting_its_timer() -> None:
    cluster = half_empty(tasks=6)
    cluster.swarm.apps["shop"].update = "updating"
    cluster.run(700)
    assert is_unchanged(cluster)
    cluster.swarm.apps["shop"].update = "completed"
    cluster.until(lambda: cluster.calls, 40)


@pytest.mark.slow
def test_scale_in_is_cancelled_without_downtime_if_moved_tasks_do_not_start() -> None:
    cluster = half_empty(Fleet(desired=6, unneeded=30), tasks=6)
    cluster.swarm.apps["shop"].refused = True
    cluster.until(lambda: marked(cluster))
    cluster.until(lambda: is_unchanged(cluster), 140)
    assert cluster.swarm.stopped == 0 and ": timed out after 120 s" in cluster.said()


@pytest.mark.slow
def test_the_most_expensive_pool_scales_in_first_and_a_fixed_pool_never_does() -> None:
    one_zone = Fleet(zones=("a",))
    fleets = (
        replace(one_zone, name="dear", price=0.3),
        one_zone,
        replace(one_zone, name="fixed", autoscale=False),
    )
    cluster = half_empty(*fleets, tasks=6)
    cluster.run(750)
    assert cluster.sizes() == {"dear": 0, "web": 1, "fixed": 2}


def test_disabling_autoscale_during_a_drain_reactivates_the_node() -> None:
    cluster = in_mid_drain("drain")
    cluster.fleets["web"].autoscale = False
    cluster.until(lambda: is_unchanged(cluster), 10)
    assert not cluster.scaler.reported


def test_scale_in_waits_for_deregistration_and_keeps_the_last_healthy_target() -> None:
    cluster = PlayedPools(Fleet(zones=("a",), unneeded=30))
    first, second = cluster.workers()
    cluster.passes_check = lambda node: node is first
    cluster.until(lambda: marked(cluster) == [second.id] and "quorate.ingress" not in second.labels)
    assert cluster.until(lambda: second.availability == "drain") >= 179, "longer than drainSeconds"
    cluster.run(100)
    assert cluster.workers() == [first] and not marked(cluster) and cluster.sizes() == {"web": 1}
    assert "listener http, because it has no other healthy target" in cluster.said()


@pytest.mark.slow
def test_scale_in_moves_a_service_off_many_nodes_in_turn_without_downtime() -> None:
    cluster = PlayedPools(Fleet(desired=9, zones=("a",), unneeded=30))
    cluster.swarm.deploy("shop", 9)
    assert cluster.until(lambda: cluster.sizes() == {"web": 1}) < 150
    assert cluster.swarm.stopped == 0 and "cancelled the removal" not in cluster.said()


def test_scale_in_does_not_force_a_drain_when_deploys_keep_reverting_its_moves() -> None:
    cluster = half_empty(Fleet(desired=6, unneeded=30), tasks=6)
    cluster.run(60, lambda: cluster.swarm.deploy("shop", 6, cpus=1))
    assert cluster.swarm.stopped == 0 and not cluster.calls
    assert "another client's updates to shop keep reverting its move" in cluster.said()
