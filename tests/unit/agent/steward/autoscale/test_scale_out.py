"""Unschedulable tasks get exactly the nodes that they need, from the cheapest pool that fits them."""

from __future__ import annotations

from typing import Any

import pytest

from quorate.contract.pool_scaling import PoolHold

from .....sampling import sampled
from .played_pools import BOOT_SECONDS, EPOCH, Fleet, PlayedPools


def warmed_up(*fleets: Fleet) -> PlayedPools:
    cluster = PlayedPools(*fleets)
    cluster.run(70)
    return cluster


def resizes(cluster: PlayedPools) -> list[tuple[str, int | str]]:
    return [(pool, target) for _, pool, target in cluster.calls]


def small_and_big(**small: Any) -> PlayedPools:
    return warmed_up(
        Fleet("big", 0, cpus=8, memory=32, price=0.5, labels={"disk": "ssd"}), Fleet("small", 2, **small)
    )


@pytest.mark.parametrize(
    ("service", "nodes"),
    [
        ({"replicas": 9, "cpus": 1}, 5),
        ({"replicas": 7, "memory": 3}, 4),
        ({"replicas": 5, "host_port": 80}, 5),
        ({"replicas": 12, "most_a_node": 2}, 6),
    ],
    ids=["cpus", "memory", "host port", "max per node"],
)
def test_pending_tasks_get_exactly_the_missing_nodes_within_five_to_ten_seconds(
    service: dict[str, Any], nodes: int
) -> None:
    cluster = warmed_up()
    cluster.swarm.deploy("shop", **service)
    assert 5 <= cluster.until(lambda: cluster.calls) <= 10
    cluster.run(BOOT_SECONDS + 10)
    assert resizes(cluster) == [("web", nodes)] and not cluster.swarm.pending()


def test_a_scale_out_is_logged_in_one_line_with_the_figures_behind_it() -> None:
    cluster = warmed_up()
    cluster.swarm.deploy("shop", 9, cpus=1)
    cluster.until(lambda: cluster.calls)
    assert cluster.scaler.reported[0].wanted == 5
    cluster.run(20)
    assert [(decision.about, decision.text) for decision in cluster.log.decisions] == [
        (
            "pool web",
            "2 -> 5 nodes: 3 for 5 tasks of shop that cannot be scheduled. "
            "A web.large has 2 CPUs, 7.6 GiB and costs 0.1 an hour",
        )
    ]
    (pool,) = cluster.scaler.reported
    assert (pool.nodes, pool.wanted, pool.reason) == (2, 5, "waiting for 3 more nodes")


def test_a_briefly_pending_task_causes_no_scale_out() -> None:
    cluster = warmed_up()
    cluster.swarm.deploy("shop", 9, cpus=1)
    cluster.run(4)
    cluster.swarm.scale("shop", 4)
    cluster.run(60)
    assert not cluster.calls


@pytest.mark.parametrize(("tasks", "bought"), [(5, ("small", 3)), (12, ("small", 6))])
def test_scale_out_chooses_the_pool_with_the_lowest_total_cost(tasks: int, bought: tuple[str, int]) -> None:
    cluster = small_and_big()
    cluster.swarm.deploy("shop", tasks, cpus=1)
    cluster.run(120)
    assert resizes(cluster) == [bought]


def test_one_large_node_is_launched_if_it_costs_less_than_several_small_ones() -> None:
    cluster = small_and_big(price=0.2)
    cluster.swarm.deploy("shop", 12, cpus=1)
    cluster.run(120)
    assert resizes(cluster) == [("big", 1)]


def test_two_pending_services_share_a_new_node_that_only_one_of_them_requires() -> None:
    cluster = small_and_big()
    cluster.swarm.deploy("shop", 4, cpus=1)
    cluster.run(1)
    cluster.swarm.scale("shop", 12)
    cluster.swarm.deploy("database", 1, cpus=2, constraint="node.labels.disk==ssd")
    cluster.run(30)
    assert resizes(cluster) == [("big", 1), ("small", 3)], "six tasks of shop go beside the database"
    cluster.until(lambda: not cluster.swarm.pending())


def test_scale_out_reserves_capacity_for_global_services_on_each_new_node() -> None:
    cluster = warmed_up()
    cluster.swarm.deploy("logs", None, cpus=0.5)
    cluster.swarm.deploy("shop", 5, cpus=1)
    cluster.run(120)
    assert resizes(cluster) == [("web", 5)] and not cluster.swarm.pending()


def test_a_task_constrained_to_a_zone_gets_a_node_in_that_zone() -> None:
    cluster = warmed_up(Fleet(desired=3))
    cluster.swarm.deploy("shop", 3, cpus=1, constraint="node.labels.quorate.zone==b")
    cluster.until(lambda: cluster.calls and not cluster.swarm.pending())
    assert cluster.sizes() == {"web": 5}


@pytest.mark.parametrize(
    ("service", "line"),
    [
        ({"memory": 12}, "needs 12 GiB, the largest pool's nodes have 7.6"),
        ({"cpus": 3}, "needs 3 CPUs, the largest pool's nodes have 2"),
        (
            {"constraint": "node.labels.gpu==yes"},
            "no autoscaled pool satisfies its constraint node.labels.gpu==yes",
        ),
        ({"constraint": "node.id==gone"}, "no autoscaled pool satisfies its constraint node.id==gone"),
    ],
)
def test_a_task_that_fits_no_pool_is_reported_and_causes_no_scale_out(
    service: dict[str, Any], line: str
) -> None:
    cluster = warmed_up()
    cluster.swarm.deploy("odd", 2, **service)
    cluster.run(60)
    assert not cluster.calls and cluster.scaler.notes == (f"service odd: 2 tasks pending: {line}",)


def test_a_task_that_is_pending_despite_free_capacity_causes_no_scale_out() -> None:
    cluster = warmed_up()
    cluster.swarm.deploy("odd", 1, cpus=1).refused = True
    cluster.run(60)
    assert not cluster.calls and "existing nodes have capacity; Swarm reports: no suit" in cluster.said()


def test_a_pool_at_its_max_is_reported_and_the_next_pool_takes_the_rest() -> None:
    alone = warmed_up(Fleet(most=3))
    alone.swarm.deploy("shop", 9, cpus=1)
    alone.run(200)
    assert resizes(alone) == [("web", 3)]
    assert "service shop: 3 tasks pending: pool web would need more than its max of 3" in alone.scaler.notes

    both = small_and_big(most=3)
    both.swarm.deploy("shop", 9, cpus=1)
    both.run(200)
    assert both.sizes()["big"] == 1 and not both.swarm.pending()


def test_scale_out_is_not_repeated_while_nodes_boot_or_aws_responses_are_stale() -> None:
    """The scenario comes from the upstream report nomad#610."""
    cluster = warmed_up()
    cluster.swarm.deploy("shop", 8, cpus=1)
    cluster.stale_groups = cluster.groups()
    cluster.until(lambda: cluster.calls)
    cluster.run(8)
    cluster.stale_groups = None
    cluster.run(30)
    cluster.swarm.scale("shop", 10)
    cluster.run(300)
    assert resizes(cluster) == [("web", 4), ("web", 5)]


def test_a_new_leader_delays_scale_out_a_minute_and_counts_launching_instances() -> None:
    cluster = warmed_up()
    cluster.swarm.deploy("shop", 8, cpus=1)
    cluster.until(lambda: cluster.calls)
    cluster.elect()
    cluster.swarm.scale("shop", 10)
    cluster.run(58)
    assert resizes(cluster) == [("web", 4)] and "the leader was elected less than 60 s ago" in cluster.said()
    cluster.run(5)
    assert resizes(cluster) == [("web", 4), ("web", 5)]


def test_a_leader_without_quorum_or_aws_access_reports_why_it_cannot_scale_out() -> None:
    cluster = warmed_up()
    cluster.swarm.deploy("shop", 8, cpus=1)
    cluster.cut_off = True
    cluster.run(30)
    assert "the leader failed to set the desired capacity of q-worker-web to 4" in cluster.said()
    cluster.cut_off, cluster.aws_answers = False, False
    cluster.run(30)
    assert not cluster.calls and not cluster.log.decisions and "AWS is not responding" in cluster.said()
    cluster.aws_answers = True
    assert cluster.until(lambda: cluster.calls) <= 5


@pytest.mark.parametrize(
    ("fault", "within", "expected"),
    sampled(
        [
            ({"fault": "no capacity"}, 45, "a launch failed: We currently do not have sufficient capacity"),
            ({"fault": "no join"}, 630, "no new node has joined for 600 s"),
        ],
        every=2,
    ),
    ids=["capacity", "broken image"],
)
def test_scale_out_falls_back_to_the_next_pool_when_launches_fail(
    fault: dict[str, Any], within: int, expected: str
) -> None:
    cluster = small_and_big(**fault)
    cluster.swarm.deploy("shop", 8, cpus=1)
    assert cluster.until(lambda: cluster.sizes()["big"]) <= within
    assert resizes(cluster) == [("small", 4), ("big", 1)] and expected in cluster.said()
    cluster.run(BOOT_SECONDS + 10)
    assert cluster.sizes() == {"big": 1, "small": 2} and not cluster.swarm.pending()

    cluster.swarm.scale("shop", 13)
    cluster.run(20)
    assert cluster.sizes() == {"big": 2, "small": 2}, "it is the last choice for five minutes"


@pytest.mark.slow
def test_the_only_pool_keeps_its_raised_size_until_aws_has_capacity_again() -> None:
    cluster = warmed_up(Fleet(fault="no capacity"))
    cluster.swarm.deploy("shop", 8, cpus=1)
    cluster.run(900)
    assert "4 tasks pending: pool web cannot add nodes: a launch failed" in cluster.said()
    cluster.fleets["web"].fault = ""
    cluster.run(BOOT_SECONDS + 30)
    assert resizes(cluster) == [("web", 4)] and not cluster.swarm.pending()


def test_scale_out_skips_a_pool_whose_launches_are_suspended() -> None:
    cluster = small_and_big(suspended=frozenset({"Launch"}))
    cluster.swarm.deploy("shop", 8, cpus=1)
    cluster.run(20)
    assert resizes(cluster) == [("big", 1)]


@pytest.mark.slow
def test_a_new_node_that_never_gets_its_labels_is_replaced() -> None:
    """The scenario comes from the upstream report osparc#6141."""
    cluster = warmed_up(Fleet(fault="no label"))
    cluster.swarm.deploy("shop", 6, cpus=1)
    cluster.run(BOOT_SECONDS + 20)
    (stuck,) = (node.id for node in cluster.workers("drain"))
    cluster.fleets["web"].fault = ""
    assert 400 < cluster.until(lambda: stuck not in cluster.machines) < 600
    cluster.until(lambda: not cluster.swarm.pending(), 200)
    assert cluster.sizes() == {"web": 3}


def test_losing_a_zone_under_load_launches_nodes_in_the_other_zones() -> None:
    cluster = warmed_up(Fleet(desired=6))
    cluster.swarm.deploy("shop", 12, cpus=1)
    cluster.run(5)
    cluster.lose_zone("b")
    cluster.run(BOOT_SECONDS + 20)
    assert resizes(cluster) == [("web", 8)] and not cluster.swarm.pending()
    assert "scale-in is paused: zone b is unavailable" in cluster.scaler.notes


@pytest.mark.slow
def test_with_zone_headroom_a_lost_zone_causes_no_pending_task_or_scale_out() -> None:
    cluster = warmed_up(Fleet(desired=3, zone_headroom=True))
    cluster.swarm.deploy("shop", 8, cpus=1)
    cluster.run(1200)
    assert cluster.sizes() == {"web": 6} and "because losing " in cluster.log.decisions[0].text
    cluster.lose_zone("c")
    cluster.run(1)
    assert not cluster.swarm.pending()
    cluster.run(1200)
    assert cluster.sizes() == {"web": 6}


def test_headroom_keeps_spare_capacity_for_one_more_of_the_largest_task() -> None:
    cluster = warmed_up(Fleet(headroom=True, zones=("a",)))
    cluster.swarm.deploy("shop", 3, cpus=0.25)
    cluster.swarm.deploy("search", 2, cpus=1.5)
    cluster.run(1500)
    assert resizes(cluster) == [("web", 3)] and "another task of search (1.5 CPUs" in cluster.said()
    assert "with one node fewer, there would be no headroom for the largest task" in cluster.said()
    cluster.swarm.scale("search", 3)
    cluster.run(1)
    assert not cluster.swarm.pending()


def test_a_deploy_that_lowers_reservations_during_a_scale_out_still_converges() -> None:
    cluster = warmed_up()
    cluster.swarm.deploy("shop", 3, cpus=2)
    cluster.until(lambda: cluster.calls)
    cluster.swarm.deploy("shop", 3, cpus=1)
    cluster.until(lambda: all(task.node and task.cpus == 1 for task in cluster.swarm.apps["shop"].tasks), 300)
    assert cluster.sizes()["web"] <= 4


def test_fixed_pools_and_pools_whose_autoscaling_is_paused_do_not_scale_out() -> None:
    cluster = warmed_up(Fleet("fixed", price=0.01, autoscale=False), Fleet())
    cluster.holds["web"] = PoolHold("arn:ana", EPOCH + cluster.now + 300)
    cluster.swarm.deploy("shop", 10, cpus=1)
    cluster.run(290)
    assert not cluster.calls and "2 tasks pending: pool web is held by arn:ana until 2027-" in cluster.said()
    cluster.run(30)
    assert resizes(cluster) == [("web", 3)]


def test_an_instance_on_standby_does_not_prevent_a_scale_out() -> None:
    cluster = warmed_up(Fleet(desired=3, fault="no capacity"))
    cluster.silence(cluster.workers()[:1])
    cluster.staying()[0].lifecycle, cluster.fleets["web"].desired = "Standby", 2
    cluster.swarm.deploy("shop", 6, cpus=1)
    cluster.run(25)
    assert resizes(cluster) == [("web", 3)]
