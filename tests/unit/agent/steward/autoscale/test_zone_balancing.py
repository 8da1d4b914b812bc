"""Pools rebalance after a zone outage: the successor joins first, and no data is deleted."""

from collections import Counter
from dataclasses import replace

import pytest

from quorate.agent.steward.requests.check_termination import check_termination
from quorate.agent.steward.state.decision import Draft
from quorate.agent.steward.state.view import ClusterView
from quorate.contract.requests import Request

from .....sampling import sampled
from .played_pools import ZONES, Fleet, PlayedPools


def after_outage(**fleet):
    """Return a pool of six that was launched while zone c was unavailable."""
    cluster = PlayedPools(Fleet(desired=6, least=6, zones=("a", "b"), **{"autoscale": False, **fleet}))
    cluster.fleets["web"].zones = ZONES
    cluster.swarm.deploy("shop", 6, cpus=1)
    cluster.run(5)
    return cluster


def zones(cluster):
    return "".join(sorted(machine.zone for machine in cluster.staying()))


def assert_stable(cluster):
    assert cluster.sizes() == {"web": 6} and len(cluster.workers()) == 6
    assert not [node for node in cluster.workers() if "quorate.unneeded" in node.labels]
    assert cluster.swarm.stopped == 0 and not cluster.deleted


@pytest.mark.parametrize("autoscale", sampled([False, True], every=2))
def test_zone_balancing_drains_a_node_only_once_its_successor_is_ready(autoscale):
    cluster = after_outage(autoscale=autoscale)
    cluster.run(600, lambda: len(cluster.workers()) >= 6 or pytest.fail("capacity fell"))
    assert zones(cluster) == "aabbcc" and len(cluster.calls) == 4
    assert_stable(cluster)


def test_zone_balancing_drains_first_if_the_pool_is_at_its_max_and_its_tasks_fit():
    cluster = after_outage(most=6)
    cluster.swarm.scale("shop", 12)
    cluster.run(200)
    assert not cluster.calls and "do not fit on other nodes" in cluster.warnings
    cluster.swarm.scale("shop", 6)
    cluster.run(700)
    assert zones(cluster) == "aabbcc"
    assert_stable(cluster)


def test_zone_balancing_keeps_nodes_with_data_or_protection_and_status_says_why():
    cluster = after_outage()
    for machine in cluster.staying():
        if machine.zone == "a":
            cluster.swarm.nodes[machine.id].volumes["db"] = ""
        else:
            machine.protected = True
    cluster.run(300)
    assert (
        not cluster.calls
        and "pool web is not balanced across its zones (a: 3, b: 3, c: 0)" in cluster.warnings
    )


@pytest.mark.parametrize("moment", sampled(["launch", "pause", "drain"], every=3))
def test_a_new_leader_finishes_the_zone_balancing_that_its_predecessor_began(moment):
    cluster = after_outage()
    cluster.until(lambda: cluster.calls)
    (node,) = (node for node in cluster.workers() if "quorate.unneeded" in node.labels)
    cluster.until(lambda: moment in {"launch", node.availability})
    cluster.elect()
    cluster.run(600)
    assert zones(cluster) == "aabbcc"
    assert_stable(cluster)


@pytest.mark.parametrize("trouble", sampled(["data", "stuck drain"], every=2))
def test_failed_zone_balancing_restores_the_pool_size(trouble):
    cluster = after_outage()
    cluster.until(lambda: cluster.calls)
    (node,) = (node for node in cluster.workers() if "quorate.unneeded" in node.labels)
    if trouble == "data":
        node.volumes["late"] = ""
    else:
        cluster.swarm.apps["shop"].refused = True
    cluster.run(500)
    assert node in cluster.workers() and node.id in cluster.warnings
    assert_stable(cluster)


@pytest.mark.slow
@pytest.mark.parametrize("fault", ["no capacity", "no join"])
def test_zone_balancing_removes_no_node_if_its_successor_never_joins(fault):
    cluster = after_outage(fault=fault)
    before = cluster.workers()
    cluster.until(lambda: len(cluster.calls) == 2)
    cluster.run(100)
    assert cluster.workers() == before and "no successor joined" in cluster.warnings
    assert_stable(cluster)


@pytest.mark.slow
def test_zone_balancing_backs_off_while_auto_scaling_avoids_the_empty_zone():
    cluster = after_outage()
    cluster.zones_down.add("c")
    cluster.run(1800)
    assert Counter(call[2] for call in cluster.calls)[7] == 2 and "emptiest zone" in cluster.warnings
    assert_stable(cluster)


@pytest.mark.parametrize("down", sampled([False, True], every=2))
def test_zone_balancing_moves_nodes_out_of_a_zone_that_was_removed_from_the_pool(down):
    cluster = PlayedPools(Fleet(desired=6, autoscale=False))
    cluster.run(5)
    if down:
        cluster.lose_zone("c")
    cluster.fleets["web"].zones = ("a", "b")
    cluster.run(600)
    assert zones(cluster) == "aaabbb"
    assert_stable(cluster)


def test_zones_are_not_rebalanced_during_an_outage_or_a_roll():
    outage, roll = after_outage(), after_outage()
    outage.lose_zone("c")
    roll.roll = Request("r", "roll", ("web",))
    for cluster in (outage, roll):
        cluster.run(300)
        assert not cluster.calls


def test_a_pool_size_that_an_operator_sets_during_zone_balancing_is_kept():
    cluster = after_outage()
    cluster.until(lambda: cluster.calls)
    cluster.fleets["web"].desired = 9
    cluster.run(400)
    assert zones(cluster) == "aaabbbccc" and len(cluster.calls) == 1


def test_a_down_node_in_a_removed_zone_stays_if_an_operator_drained_it():
    cluster = PlayedPools(Fleet(desired=6, autoscale=False))
    cluster.run(5)
    drained = next(machine for machine in cluster.staying() if machine.zone == "c")
    cluster.swarm.nodes[drained.id].availability = "drain"
    cluster.lose_zone("c")
    cluster.fleets["web"].zones = ("a", "b")
    cluster.run(100)
    assert [machine for machine in cluster.staying() if machine.zone == "c"] == [drained]
    assert f"quorate cluster undrain {drained.id}" in cluster.warnings


def check_roll(cluster):
    instances = tuple(node.id for node in cluster.workers())
    snapshot = replace(cluster.snapshot(), occupancy=cluster.demand().occupancy)
    cluster.collector.step(snapshot, instances, 1)
    view = ClusterView(cluster.collector.attach(snapshot), snapshot.plan, snapshot.groups)
    request = Request("r", "roll", instances, count=1)
    return check_termination(view, request, Draft(cluster.now, cluster.memory))


def test_a_roll_is_refused_while_zone_balancing_has_raised_the_pool_size():
    cluster = after_outage()
    assert not check_roll(cluster).refused
    cluster.until(lambda: cluster.calls)
    found = check_roll(cluster)
    assert found.code == "rebalancing" and "scale web=6" in found.refused
    cluster.until(lambda: cluster.fleets["web"].desired == 6)
    assert not check_roll(cluster).refused
