"""Tasks that find no room get exactly the nodes that are missing, of the cheapest pool that can cure them."""

from __future__ import annotations

from typing import Any

import pytest

from quorate.contract.pool_scaling import PoolHold

from .played_pools import BOOT_SECONDS, EPOCH, Fleet, PlayedPools


def led_for_a_while(*fleets: Fleet) -> PlayedPools:
    cluster = PlayedPools(*fleets)
    cluster.run(70)
    return cluster


def asked(cluster: PlayedPools) -> list[tuple[str, int | str]]:
    return [(pool, what) for _, pool, what in cluster.calls]


def small_and_big(**small: Any) -> PlayedPools:
    return led_for_a_while(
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
def test_pending_tasks_get_exactly_the_missing_nodes_after_five_to_ten_seconds(
    service: dict[str, Any], nodes: int
) -> None:
    cluster = led_for_a_while()
    cluster.swarm.deploy("shop", **service)
    assert 5 <= cluster.until(lambda: cluster.calls) <= 10
    cluster.run(BOOT_SECONDS + 10)
    assert asked(cluster) == [("web", nodes)] and not cluster.swarm.pending()


def test_a_purchase_is_explained_in_one_line_with_its_numbers() -> None:
    cluster = led_for_a_while()
    cluster.swarm.deploy("shop", 9, cpus=1)
    cluster.until(lambda: cluster.calls)
    assert cluster.scaler.reported[0].wanted == 5
    cluster.run(20)
    assert [(one.about, one.text) for one in cluster.log.decisions] == [
        (
            "pool web",
            "2 -> 5 nodes: 3 for 5 tasks of shop that cannot be scheduled. "
            "A web.large has 2 CPUs, 7.6 GiB and costs 0.1 an hour",
        )
    ]
    (pool,) = cluster.scaler.reported
    assert (pool.nodes, pool.wanted, pool.reason) == (2, 5, "waiting for 3 more nodes")


def test_a_task_that_is_pending_for_a_moment_buys_nothing() -> None:
    cluster = led_for_a_while()
    cluster.swarm.deploy("shop", 9, cpus=1)
    cluster.run(4)
    cluster.swarm.scale("shop", 4)
    cluster.run(60)
    assert not cluster.calls


@pytest.mark.parametrize(("tasks", "bought"), [(5, ("small", 3)), (12, ("small", 6))])
def test_the_pool_is_chosen_whose_nodes_cost_least_together(tasks: int, bought: tuple[str, int]) -> None:
    cluster = small_and_big()
    cluster.swarm.deploy("shop", tasks, cpus=1)
    cluster.run(120)
    assert asked(cluster) == [bought]


def test_one_large_node_is_bought_where_it_costs_less_than_several_small_ones() -> None:
    cluster = small_and_big(price=0.2)
    cluster.swarm.deploy("shop", 12, cpus=1)
    cluster.run(120)
    assert asked(cluster) == [("big", 1)]


def test_two_pending_services_share_the_node_that_only_one_of_them_needs() -> None:
    cluster = small_and_big()
    cluster.swarm.deploy("shop", 4, cpus=1)
    cluster.run(1)
    cluster.swarm.scale("shop", 12)
    cluster.swarm.deploy("database", 1, cpus=2, constraint="node.labels.disk==ssd")
    cluster.run(30)
    assert asked(cluster) == [("big", 1), ("small", 3)], "six tasks of shop go beside the database"
    cluster.until(lambda: not cluster.swarm.pending())


def test_global_services_take_their_share_of_each_new_node() -> None:
    cluster = led_for_a_while()
    cluster.swarm.deploy("logs", None, cpus=0.5)
    cluster.swarm.deploy("shop", 5, cpus=1)
    cluster.run(120)
    assert asked(cluster) == [("web", 5)] and not cluster.swarm.pending()


def test_a_task_that_is_bound_to_a_zone_gets_a_node_there() -> None:
    cluster = led_for_a_while(Fleet(desired=3))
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
def test_what_no_pool_can_cure_buys_nothing_and_is_named(service: dict[str, Any], line: str) -> None:
    cluster = led_for_a_while()
    cluster.swarm.deploy("odd", 2, **service)
    cluster.run(60)
    assert not cluster.calls and cluster.scaler.notes == (f"service odd: 2 tasks pending: {line}",)


def test_a_task_that_waits_although_nodes_have_room_buys_nothing() -> None:
    cluster = led_for_a_while()
    cluster.swarm.deploy("odd", 1, cpus=1).refused = True
    cluster.run(60)
    assert not cluster.calls and "existing nodes have capacity; Swarm reports: no suit" in cluster.said()


def test_a_pool_at_its_max_says_so_and_the_next_pool_takes_the_rest() -> None:
    alone = led_for_a_while(Fleet(most=3))
    alone.swarm.deploy("shop", 9, cpus=1)
    alone.run(200)
    assert asked(alone) == [("web", 3)]
    assert "service shop: 3 tasks pending: pool web would need more than its max of 3" in alone.scaler.notes

    both = small_and_big(most=3)
    both.swarm.deploy("shop", 9, cpus=1)
    both.run(200)
    assert both.sizes()["big"] == 1 and not both.swarm.pending()


def test_nomad_610_nothing_is_bought_twice_while_nodes_boot_or_aws_shows_the_former_size() -> None:
    cluster = led_for_a_while()
    cluster.swarm.deploy("shop", 8, cpus=1)
    cluster.stale_groups = cluster.groups()
    cluster.until(lambda: cluster.calls)
    cluster.run(8)
    cluster.stale_groups = None
    cluster.run(30)
    cluster.swarm.scale("shop", 10)
    cluster.run(300)
    assert asked(cluster) == [("web", 4), ("web", 5)]


def test_a_new_leader_waits_a_minute_and_counts_on_what_the_killed_one_has_bought() -> None:
    cluster = led_for_a_while()
    cluster.swarm.deploy("shop", 8, cpus=1)
    cluster.until(lambda: cluster.calls)
    cluster.elect()
    cluster.swarm.scale("shop", 10)
    cluster.run(58)
    assert asked(cluster) == [("web", 4)] and "the leader was elected less than 60 s ago" in cluster.said()
    cluster.run(5)
    assert asked(cluster) == [("web", 4), ("web", 5)]


def test_a_leader_that_is_cut_off_or_that_aws_does_not_answer_buys_nothing_and_says_so() -> None:
    cluster = led_for_a_while()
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
    ("fault", "within", "words"),
    [
        ({"fault": "no capacity"}, 45, "a launch failed: We currently do not have sufficient capacity"),
        ({"fault": "no join"}, 630, "no new node has joined for 600 s"),
    ],
    ids=["capacity", "broken image"],
)
def test_a_pool_that_does_not_deliver_gives_way_to_the_next_and_is_asked_no_longer(
    fault: dict[str, Any], within: int, words: str
) -> None:
    cluster = small_and_big(**fault)
    cluster.swarm.deploy("shop", 8, cpus=1)
    assert cluster.until(lambda: cluster.sizes()["big"]) <= within
    assert asked(cluster) == [("small", 4), ("big", 1)] and words in cluster.said()
    cluster.run(BOOT_SECONDS + 10)
    assert cluster.sizes() == {"big": 1, "small": 2} and not cluster.swarm.pending()

    cluster.swarm.scale("shop", 13)
    cluster.run(20)
    assert cluster.sizes() == {"big": 2, "small": 2}, "it is the last choice for five minutes"


def test_the_only_pool_is_asked_on_until_aws_has_capacity_again() -> None:
    cluster = led_for_a_while(Fleet(fault="no capacity"))
    cluster.swarm.deploy("shop", 8, cpus=1)
    cluster.run(900)
    assert "4 tasks pending: pool web cannot add nodes: a launch failed" in cluster.said()
    cluster.fleets["web"].fault = ""
    cluster.run(BOOT_SECONDS + 30)
    assert asked(cluster) == [("web", 4)] and not cluster.swarm.pending()


def test_a_pool_whose_launches_are_suspended_is_passed_over() -> None:
    cluster = small_and_big(suspended=frozenset({"Launch"}))
    cluster.swarm.deploy("shop", 8, cpus=1)
    cluster.run(20)
    assert asked(cluster) == [("big", 1)]


def test_osparc_6141_a_node_that_never_got_its_labels_ends_and_another_takes_its_tasks() -> None:
    cluster = led_for_a_while(Fleet(fault="no label"))
    cluster.swarm.deploy("shop", 6, cpus=1)
    cluster.run(BOOT_SECONDS + 20)
    (stuck,) = (node.id for node in cluster.workers("drain"))
    cluster.fleets["web"].fault = ""
    assert 400 < cluster.until(lambda: stuck not in cluster.machines) < 600
    cluster.until(lambda: not cluster.swarm.pending(), 200)
    assert cluster.sizes() == {"web": 3}


def test_when_a_zone_is_lost_under_load_nodes_are_bought_in_the_others() -> None:
    cluster = led_for_a_while(Fleet(desired=6))
    cluster.swarm.deploy("shop", 12, cpus=1)
    cluster.run(5)
    cluster.lose_zone("b")
    cluster.run(BOOT_SECONDS + 20)
    assert asked(cluster) == [("web", 8)] and not cluster.swarm.pending()
    assert "scale-in is paused: zone b is unavailable" in cluster.scaler.notes


def test_with_zone_headroom_a_lost_zone_leaves_no_task_waiting_and_buys_nothing() -> None:
    cluster = led_for_a_while(Fleet(desired=3, zone_headroom=True))
    cluster.swarm.deploy("shop", 8, cpus=1)
    cluster.run(1200)
    assert cluster.sizes() == {"web": 6} and "because losing " in cluster.log.decisions[0].text
    cluster.lose_zone("c")
    cluster.run(1)
    assert not cluster.swarm.pending()
    cluster.run(1200)
    assert cluster.sizes() == {"web": 6}


def test_with_headroom_the_largest_task_fits_once_more_and_that_room_is_not_given_back() -> None:
    cluster = led_for_a_while(Fleet(headroom=True, zones=("a",)))
    cluster.swarm.deploy("shop", 3, cpus=0.25)
    cluster.swarm.deploy("search", 2, cpus=1.5)
    cluster.run(1500)
    assert asked(cluster) == [("web", 3)] and "another task of search (1.5 CPUs" in cluster.said()
    assert "with one node fewer, there would be no headroom for the largest task" in cluster.said()
    cluster.swarm.scale("search", 3)
    cluster.run(1)
    assert not cluster.swarm.pending()


def test_a_deploy_in_mid_scale_that_lowers_reservations_gets_the_room_that_its_old_tasks_still_take() -> None:
    cluster = led_for_a_while()
    cluster.swarm.deploy("shop", 3, cpus=2)
    cluster.until(lambda: cluster.calls)
    cluster.swarm.deploy("shop", 3, cpus=1)
    cluster.until(lambda: all(task.node and task.cpus == 1 for task in cluster.swarm.apps["shop"].tasks), 300)
    assert cluster.sizes()["web"] <= 4


def test_a_pool_without_autoscale_and_one_that_an_operator_holds_get_nothing() -> None:
    cluster = led_for_a_while(Fleet("fixed", price=0.01, autoscale=False), Fleet())
    cluster.holds["web"] = PoolHold("arn:ana", EPOCH + cluster.now + 300)
    cluster.swarm.deploy("shop", 10, cpus=1)
    cluster.run(290)
    assert not cluster.calls and "2 tasks pending: pool web is held by arn:ana until 2027-" in cluster.said()
    cluster.run(30)
    assert asked(cluster) == [("web", 3)]


def test_an_instance_that_somebody_has_put_on_standby_hides_no_launch() -> None:
    cluster = led_for_a_while(Fleet(desired=3, fault="no capacity"))
    cluster.silence(cluster.workers()[:1])
    cluster.staying()[0].lifecycle, cluster.fleets["web"].desired = "Standby", 2
    cluster.swarm.deploy("shop", 6, cpus=1)
    cluster.run(25)
    assert asked(cluster) == [("web", 3)]
