"""However a node is drained, it has left the load balancer before: no connection arrives at a closed port."""

from __future__ import annotations

from dataclasses import replace
from typing import Any
from unittest.mock import patch

import pytest

from quorate.agent.steward.drain import move_tasks
from quorate.agent.steward.ingress.read_targets import read_ingress
from quorate.agent.steward.ingress.targets_view import TargetsView
from quorate.agent.steward.reporting.report import compose
from quorate.agent.steward.state.memory import Memory
from quorate.contract.reports import FragileServices, read_report
from quorate.swarm.state.ingress import IngressState
from quorate.swarm.state.snapshot import Requests

from ...scenes import plan_of, whole
from .balancer_model import Target
from .served_cluster import POOL, ServedCluster

KINDS: dict[str, dict[str, Any]] = {
    "global proxy": {},
    "own health": {"own_health": True},
    "replicated proxy": {"own_health": True, "replicas": 3, "workers": 4},
}


def serving_worker(cluster: ServedCluster) -> str:
    return next(name for name in ("w1", "w2") if cluster.listens(f"i-{name}"))


def states(cluster: ServedCluster) -> set[str]:
    return {target.state for target in cluster.balancer.targets.values()}


def awaited(cluster: ServedCluster) -> dict[str, str]:
    report = compose(cluster.snapshot(), cluster.decision, (), FragileServices())
    return dict(read_report(report.to_json()).awaited)


# An operator's drain


def test_the_label_goes_first_then_the_target_and_the_node_is_drained_when_the_delay_is_over() -> None:
    cluster = ServedCluster()
    cluster.ask("drain", "w1")
    cluster.until(lambda: cluster.balancer.state("i-w1") != "healthy")
    assert cluster.balancer.state("i-w1") == "unhealthy.draining", "its health has said no"
    assert cluster.finish().state == "done"
    steps = ["remove the label quorate.ingress from n-w1", "pause n-w1", "deregister i-w1", "drain n-w1"]
    label, pause, deregistration, drain = map(cluster.when, steps)
    assert label < pause < deregistration <= drain - 180
    assert cluster.when("of service s-web away") < deregistration, "other services do not wait"
    assert (cluster.lost, cluster.troubles) == ([], [])


@pytest.mark.parametrize("kind", KINDS)
def test_each_worker_is_drained_and_brought_back_in_turn_and_no_connection_is_lost(kind: str) -> None:
    cluster = ServedCluster(**KINDS[kind])
    for name in ("w1", "w2", "w3"):
        cluster.ask("drain", name)
        assert cluster.finish().state == "done"
        assert cluster.balancer.state(f"i-{name}") is None and not cluster.listens(f"i-{name}")
        cluster.ask("undrain", name)
        assert cluster.finish().state == "done"
        expected = {"unhealthy.draining"} if cluster.replicated else set()
        assert cluster.balancer.state(f"i-{name}") in {"healthy", *expected}
    assert (cluster.lost, cluster.troubles) == ([], [])


def test_with_a_health_check_of_the_operators_own_it_is_deregistration_alone_and_the_steward_says_so() -> (
    None
):
    cluster = ServedCluster(own_health=True)
    (foreseen,) = cluster.check("drain", "w1").notes
    cluster.ask("drain", "w1")
    said = [event.text for event in cluster.finish().events]
    words = "listener http has a custom health check, so only deregistration stops traffic"
    assert words in foreseen and any(words in text for text in said)
    assert cluster.when("deregister i-w1") - cluster.when("remove the label") <= 3


def test_a_health_service_that_does_not_stop_holds_up_the_deregistration_for_less_than_a_minute() -> None:
    cluster = ServedCluster()
    cluster.set_availability("n-w1", "pause")
    cluster.ask("drain", "w1")
    assert cluster.finish().state == "done"
    assert 30 < cluster.when("deregister i-w1") < 60
    assert cluster.lost == []


def test_the_delay_does_not_count_against_the_operators_time() -> None:
    cluster = ServedCluster(delay=600)
    cluster.ask("drain", "w1", seconds=30.0)
    assert (cluster.finish().state, cluster.lost) == ("done", [])


@pytest.mark.parametrize("seconds", [1, 2, 5, 15, 100, 185])
def test_a_cancelled_drain_leaves_nothing_behind_also_under_another_leader(seconds: int) -> None:
    cluster = ServedCluster()
    labels = dict(cluster.labels["n-w1"])
    cluster.ask("drain", "w1")
    cluster.run(seconds)
    cluster.cancel()
    cluster.memory = Memory()
    assert cluster.finish().state == "cancelled"
    cluster.run(200)
    assert (cluster.labels["n-w1"], cluster.balancer.state("i-w1"), cluster.lost) == (labels, "healthy", [])


def test_a_drain_goes_on_in_order_though_every_pass_is_a_new_leaders() -> None:
    cluster = ServedCluster()
    cluster.ask("drain", "w1", "w2")
    while cluster.requests and cluster.requests.open:
        cluster.memory = Memory()
        cluster.step()
    assert (cluster.finish().state, cluster.lost, set(cluster.balancer.targets)) == ("done", [], {"i-w3"})


@pytest.mark.parametrize("seconds", [0, 1, 20])
def test_no_node_is_drained_or_brought_back_while_aws_is_silent_about_targets(seconds: int) -> None:
    cluster = ServedCluster()
    cluster.ask("drain", "w1")
    cluster.run(seconds)
    cluster.balancer.answers = False
    cluster.run(400)
    assert cluster.swarm.available["n-w1"] != "drain"
    assert ("quorate.ingress" in cluster.labels["n-w1"]) == (seconds == 0)
    cluster.balancer.answers = True
    assert (cluster.finish().state, cluster.lost) == ("done", [])


def test_while_the_table_does_not_answer_a_node_that_has_left_stays_out() -> None:
    cluster = ServedCluster()
    cluster.ask("drain", "w1")
    cluster.step()
    cluster.requests = None
    cluster.run(30)
    assert "quorate.ingress" not in cluster.labels["n-w1"]


def test_a_target_group_that_somebody_has_deleted_holds_up_no_drain() -> None:
    cluster = ServedCluster()
    cluster.balancer.exists = False
    cluster.ask("drain", "w1")
    assert cluster.finish().state == "done" and cluster.now < 30
    assert "targets of http: its target group does not exist" in cluster.troubles[0]


def test_the_last_healthy_target_is_drained_only_with_interrupt() -> None:
    cluster = ServedCluster()
    cluster.broken = {"i-w2", "i-w3"}
    cluster.run(20)
    assert "listeners: http; no healthy target would be left" in cluster.check("drain", "w1").refused
    cluster.ask("drain", "w1")
    assert cluster.finish().state == "refused"
    cluster.ask("drain", "w1", interrupt=True)
    assert cluster.finish().state == "done"


def test_an_old_target_stays_until_the_new_one_is_healthy() -> None:
    cluster = ServedCluster(workers=1)
    cluster.launch("w2")
    cluster.run(20)
    cluster.ask("drain", "w1")
    cluster.until(lambda: "quorate.ingress" not in cluster.labels["n-w1"])
    assert cluster.balancer.state("i-w2") == "healthy"
    assert (cluster.finish().state, cluster.lost) == ("done", [])


def test_an_undrain_whose_node_does_not_become_healthy_fails_and_says_why() -> None:
    cluster = ServedCluster()
    cluster.set_availability("n-w1", "drain")
    cluster.run(200)
    cluster.broken = {"i-w1"}
    cluster.ask("undrain", "w1", seconds=300.0)
    answer = cluster.finish()
    assert (
        answer.state == "failed"
        and "w1: it is active; listener http reports it as unhealthy" in answer.reason
    )


# Instances that AWS ends


@pytest.mark.parametrize("drain_seconds", [60, 900])
@pytest.mark.parametrize("kind", KINDS)
def test_a_node_that_auto_scaling_ends_serves_until_its_target_is_gone(kind: str, drain_seconds: int) -> None:
    cluster = ServedCluster(**KINDS[kind], drain_seconds=drain_seconds)
    name = serving_worker(cluster)
    cluster.terminate(name)
    cluster.run(60)
    assert cluster.scene.hosts[name].lifecycle == "Terminating"
    assert "quorate.ingress" not in cluster.labels[f"n-{name}"]
    assert all(task.node != f"n-{name}" for task in cluster.swarm.services["s-web"].tasks)
    cluster.until(lambda: cluster.scene.hosts[name].ec2 == "terminated", 160)
    assert cluster.lost == [] and not any(line.startswith("register") for _, line in cluster.done)


def test_a_node_that_aws_ends_waits_for_no_other_target() -> None:
    cluster = ServedCluster(workers=1)
    cluster.launch("w2")
    cluster.run(20)
    cluster.terminate("w1")
    cluster.until(lambda: "quorate.ingress" not in cluster.labels["n-w1"], 16)


@pytest.mark.parametrize("replicas", [0, 3])
def test_an_interrupted_spot_node_gets_no_connection_and_is_empty_within_its_two_minutes(
    replicas: int,
) -> None:
    cluster = ServedCluster(4 if replicas else 3, replicas=replicas, spot=True)
    for target in list(cluster.balancer.targets):
        if not cluster.listens(target):
            cluster.broken.add(target)
            cluster.balancer.targets[target] = Target("unhealthy.draining", 0.0)
    name = serving_worker(cluster)
    cluster.set_host(name, interrupted=True)
    cluster.until(lambda: cluster.balancer.state(f"i-{name}") != "healthy")
    assert all(task.node != f"n-{name}" for task in cluster.swarm.services["s-web"].tasks), "side by side"
    while cluster.now < 115:
        cluster.step()
        assert not replicas or cluster.swarm.services["s-proxy"].running() >= replicas
    assert cluster.swarm.available[f"n-{name}"] == "drain"
    assert f"i-{name}" not in cluster.balancer.receivers() and cluster.lost == []


# Managers that are targets


def test_a_leader_that_is_a_target_drains_itself_in_order() -> None:
    cluster = ServedCluster(0, managers=True)
    for kind in ("drain", "undrain"):
        cluster.ask(kind, "a1")
        assert cluster.finish().state == "done"
    assert (cluster.lost, states(cluster)) == ([], {"healthy"})


def test_a_manager_that_aws_ends_leaves_the_load_balancer_while_it_keeps_its_vote() -> None:
    cluster = ServedCluster(0, managers=True)
    cluster.terminate("b1")
    cluster.run(300)
    assert "quorate.ingress" not in cluster.labels["n-b1"] and cluster.balancer.state("i-b1") is None
    assert (cluster.swarm.available["n-b1"], cluster.lost) == ("pause", [])


def test_managers_that_are_to_take_no_tasks_any_more_are_drained_when_their_targets_are_gone() -> None:
    cluster = ServedCluster(managers=True)
    cluster.scene = replace(cluster.scene, schedulable=False)
    cluster.listener = replace(cluster.listener, groups=(POOL,))
    cluster.until(lambda: all(cluster.swarm.available[f"n-{name}"] == "drain" for name in ("a1", "b1", "c1")))
    assert set(cluster.balancer.targets) == {"i-w1", "i-w2", "i-w3"}
    assert [line for line in cluster.lost if "web is short" not in line] == []


# The place follows from the label


def test_a_new_node_gets_its_label_when_its_proxy_runs_and_is_reported_until_it_is_healthy() -> None:
    cluster = ServedCluster()
    cluster.launch("w4")
    cluster.until(lambda: "quorate.ingress" in cluster.labels["n-w4"], 15)
    assert cluster.listens("i-w4")
    assert awaited(cluster) == {"i-w4": "listener http has not checked it yet"}
    cluster.until(lambda: not awaited(cluster))
    assert (cluster.now, states(cluster)) == (180, {"healthy"}), "nobody has deregistered it meanwhile"


def test_a_node_between_its_launch_hook_and_its_service_is_not_taken_for_one_that_goes() -> None:
    cluster = ServedCluster()
    cluster.launch("w4", "Pending:Wait")
    cluster.run(20)
    cluster.set_host("w4", lifecycle="Pending:Proceed")
    cluster.run(20)
    assert cluster.labels["n-w4"]["quorate.ingress"] == "in" and "i-w4" in awaited(cluster)


def test_nobody_waits_for_a_new_target_where_nothing_is_deployed_or_only_some_nodes_serve() -> None:
    empty = ServedCluster()
    empty.broken = {"i-w1", "i-w2", "i-w3", "i-w4"}
    empty.run(20)
    empty.launch("w4")
    empty.run(20)
    assert awaited(empty) == {}
    some = ServedCluster(own_health=True, replicas=2)
    some.run(20)
    assert "unhealthy.draining" in states(some) and awaited(some) == {}


def test_targets_follow_what_people_do_by_hand_and_a_strangers_is_left_alone() -> None:
    cluster = ServedCluster()
    cluster.balancer.register_target("", "i-stranger")
    cluster.set_availability("n-w1", "drain")
    cluster.balancer.deregister("i-w2")
    del cluster.labels["n-w3"]["quorate.ingress"]
    cluster.run(220)
    assert [cluster.balancer.state(f"i-w{number}") for number in (1, 2, 3)] == [None, "healthy", "healthy"]
    assert "i-stranger" in cluster.balancer.targets
    cluster.set_availability("n-w1", "active")
    cluster.until(lambda: cluster.balancer.state("i-w1") == "healthy", 220)


def test_a_node_that_is_down_keeps_its_place_for_its_return() -> None:
    cluster = ServedCluster()
    cluster.set_host("w2", state="down")
    cluster.broken = {"i-w2"}
    cluster.run(60)
    assert cluster.done == []


def test_the_steward_says_which_ports_are_published_and_which_nodes_are_to_be_targets() -> None:
    cluster = ServedCluster()
    cluster.set_availability("n-w2", "drain")
    cluster.run(3)
    found = cluster.check("ports").ingress
    assert found is not None and found.labelled == {"http": ("i-w1", "i-w3")}
    assert [(one.service, one.port) for one in found.published] == [("proxy", 80), ("health", 8404)]


def test_while_all_is_well_the_steward_does_nothing_and_looks_no_sooner() -> None:
    cluster = ServedCluster()
    cluster.run(60)
    assert (cluster.done, cluster.decision.look_again) == ([], 15.0)


def test_without_listeners_neither_aws_nor_the_engine_is_asked() -> None:
    nobody: Any = None
    found = read_ingress(nobody, nobody, plan_of(whole()), (), requests=Requests(), complain=nobody)
    assert found == IngressState()


MUTANTS = {
    "does not wait for the target": (TargetsView, "reason_to_serve_on", lambda *_: None),
    "does not take the node out": (TargetsView, "is_in", lambda *_: False),
    "moves the proxy with the others": (move_tasks, "serves_on_its_node", lambda *_: False),
}


@pytest.mark.parametrize("mutant", MUTANTS)
def test_the_witness_catches_a_steward_that(mutant: str) -> None:
    cluster = ServedCluster(**KINDS["replicated proxy"])
    name = serving_worker(cluster)
    cluster.ask("drain", name)
    with patch.object(*MUTANTS[mutant]):
        cluster.finish()
    assert cluster.lost[0].endswith(f"at i-{name}")


def test_without_the_health_answer_a_spot_node_would_lose_connections() -> None:
    cluster = ServedCluster(spot=True)
    cluster.set_host("w1", interrupted=True)
    with patch.object(TargetsView, "awaits_failed_check", lambda *_: False):
        cluster.run(120)
    assert cluster.lost
