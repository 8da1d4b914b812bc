"""Repairing managers that died silently interrupts writes only for the elections after a leader's death."""

import time
from functools import partial
from itertools import cycle, islice

import pytest

from quorate.swarm.docker.client import Engine
from quorate_lab.hosts.engines import IMAGE_ENGINE

from ..waiting import eventually
from ..write_stream import (
    MAX_GAP_SECONDS,
    SMALL_BYTES,
    log_indexes,
    steady_writes,
    write,
)
from .silent_deaths import (
    CLOSE_SECONDS,
    form_managers,
    instance_of,
    kill_silently,
    launches_suspended,
)


def followers_of_a_zone(cluster, wait):
    """Kill every manager in the largest zone that does not have the leader."""
    members, zone = cluster.members(), cluster.leader().labels["quorate.zone"]
    zones = [node.labels["quorate.zone"] for node in members if node.labels["quorate.zone"] != zone]
    victims = [node for node in members if node.labels["quorate.zone"] == max(zones, key=zones.count)]
    kill_silently(cluster, [instance_of(node) for node in victims])
    return victims


def follower_demoted_by_an_operator(cluster, wait):
    """The removal comes at once, before Swarm or the steward has noticed the death."""
    victim = next(node for node in cluster.members() if not node.leader)
    engine = Engine(cluster.leading_host().docker_host)
    kill_silently(cluster, [instance_of(victim)])

    def demote():
        engine.update_node(next(node for node in engine.nodes() if node.id == victim.id), role="worker")
        return True

    wait(demote)
    return [victim]


def leader(cluster, wait):
    """The followers' send buffers fill with the writes that they forward."""
    victim = cluster.leader()
    kill_silently(cluster, [instance_of(victim)])
    return [victim]


def successor_after_its_promotion(cluster, wait):
    """A manager dies, and its successor dies as soon as it is a Raft member."""
    members = cluster.members()
    first, known = next(node for node in members if not node.leader), {node.id for node in members}
    engine = Engine(cluster.leading_host().docker_host, timeout=3)
    kill_silently(cluster, [instance_of(first)])
    cluster.terminate(instance_of(first))
    successor = wait(lambda: next((n for n in engine.nodes() if n.id not in known and n.reachability), None))
    kill_silently(cluster, [instance_of(successor)])
    return [successor]


DEATHS = (followers_of_a_zone, follower_demoted_by_an_operator, leader, successor_after_its_promotion)


def repair_under_writes(cluster, deaths):
    elected = 0.0
    with steady_writes(cluster.lab, leader_fails=True) as writes:

        def wait(condition):
            found = eventually(lambda: writes.longest_gap(since=elected) >= MAX_GAP_SECONDS or condition())
            gap = writes.longest_gap(since=elected)
            assert gap < MAX_GAP_SECONDS, f"no write succeeded for {MAX_GAP_SECONDS:.0f} s"
            return found

        def wait_for_election():
            """Return when writes resumed. `steady_writes` checks this gap against the number of elections."""
            killed = time.monotonic()
            eventually(lambda: writes.resumed_after(killed))
            return time.monotonic()

        def remove(victim):
            cluster.terminate(instance_of(victim))
            wait(lambda: victim.id not in {node.id for node in cluster.nodes_now()})
            closed = time.monotonic() + CLOSE_SECONDS + 1
            wait(lambda: writes.resumed_after(closed))

        def wait_for_logs():
            """A repair ends when the successor holds the log. Until then, it is not a working voter."""
            newest = max(log_indexes(cluster.lab))
            wait(lambda: min(log_indexes(cluster.lab)) > newest)

        for number, death in enumerate(deaths, 1):
            wait_for_logs()
            began = time.monotonic()
            victims = death(cluster, wait)
            with launches_suspended(cluster, victims):
                if death is leader:
                    elected = wait_for_election()
                for victim in victims:
                    remove(victim)
            wait(cluster.is_whole)
            # A frozen follower causes no gap, but forwards no write.
            for host in cluster.managers():
                wait(partial(write, host.docker_host, SMALL_BYTES))
            print(f"run {number}, {death.__name__}: longest gap {writes.longest_gap(since=began):.1f} s")
    log = cluster.said("watchdog")
    assert "is frozen" not in log
    assert "ERROR" not in log
    assert log.count("closed a stalled connection") >= len(deaths)
    assert "marking it unhealthy" not in cluster.said("steward")


@pytest.mark.every_engine
def test_swarm_writes_continue_when_a_manager_that_lost_power_is_removed(cluster):
    form_managers(cluster, (1, 1, 1))
    repair_under_writes(cluster, [followers_of_a_zone])


@pytest.mark.part("membership")
@pytest.mark.timeout(3000)
@pytest.mark.parametrize("spread", [(1, 1, 1), (2, 2, 1)], ids=["three", "five"])
def test_swarm_writes_continue_through_twenty_manager_power_failures(cluster, spread):
    form_managers(cluster, spread)
    repair_under_writes(cluster, list(islice(cycle(DEATHS), 20)))
    assert {node.engine[: len(IMAGE_ENGINE)] for node in cluster.nodes()} == {IMAGE_ENGINE}
