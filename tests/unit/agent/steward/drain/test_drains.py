"""Drains never reduce a service's running tasks, on a simulated swarm with Swarm's known pitfalls."""

from __future__ import annotations

from collections import Counter
from copy import deepcopy
from dataclasses import replace
from unittest.mock import patch

import pytest

from quorate.agent.steward.decide import decide
from quorate.agent.steward.drain import move_tasks
from quorate.agent.steward.state.actions import (
    RestoreService,
    WriteForecast,
)
from quorate.agent.steward.state.memory import Memory
from quorate.contract.requests import Request
from quorate.swarm.state import start_first

from .....sampling import sampled
from .fake_cluster import WORKERS, DrainCluster, forecast


@pytest.mark.parametrize("seed", sampled(range(20), every=5))
def test_a_drain_empties_its_nodes_without_reducing_running_tasks(seed: int) -> None:
    cluster = DrainCluster(seed)
    leaving = [f"w{number}" for number in cluster.swarm.random.sample(range(1, WORKERS + 1), 1 + seed % 2)]
    cluster.ask("drain", *leaving)
    assert cluster.finish().state == "done"
    assert [cluster.swarm.tasks_on(f"n-{name}") for name in leaving] == [0] * len(leaving)
    cluster.ask("undrain", *leaving)
    assert cluster.finish().state == "done"
    assert set(cluster.swarm.available.values()) == {"active"}


@pytest.mark.parametrize("seed", sampled(range(20), every=5))
def test_a_new_leader_resumes_a_drain_in_progress(seed: int) -> None:
    cluster = DrainCluster(seed)
    cluster.ask("drain", "w1")
    for _ in range(3 + seed):
        if cluster.swarm.random.random() < 0.3:
            cluster.memory = Memory()
        cluster.look()
        assert not cluster.short()
    assert cluster.finish().state == "done"
    assert cluster.swarm.tasks_on("n-w1") == 0


@pytest.mark.parametrize("passes", sampled(range(0, 16, 2), every=3))
def test_a_cancelled_drain_reactivates_nodes_that_are_not_yet_drained(passes: int) -> None:
    cluster = DrainCluster(passes)
    cluster.ask("drain", "w1", "w2")
    for _ in range(1 + passes):
        cluster.look()
    assert cluster.request is not None
    before = cluster.answer
    cluster.request = replace(cluster.request, cancel=True)
    answer = cluster.finish()
    assert answer.state == "cancelled" or (before and before.finished)
    assert "pause" not in cluster.swarm.available.values()


def test_a_drain_that_times_out_fails_and_reactivates_its_nodes() -> None:
    cluster = DrainCluster(1)
    held = cluster.swarm.services["s-web0"]
    held.spec["Labels"] = {"quorate.drain": "hold"}
    cluster.wanted["s-web0"] = deepcopy(held.spec)
    cluster.ask("drain", "w1", "w2", "w3", seconds=30.0)
    answer = cluster.finish()
    assert (answer.state, answer.code) == ("failed", "timed-out")
    assert "30 s" in answer.reason and "web0." in answer.reason
    assert any("waiting for web0" in event.text for event in answer.events)
    assert set(cluster.swarm.available.values()) == {"active"}


def test_a_drain_whose_replacement_task_fails_stops_and_reactivates_the_node() -> None:
    cluster = DrainCluster(1)
    service = cluster.swarm.services["s-web3"]  # which moves two tasks at a time
    service.tasks = [replace(task, node="n-w1") for task in service.tasks]
    service.crashes, count = True, service.replicas
    cluster.ask("drain", "w1")
    while not (cluster.answer and cluster.answer.finished):
        cluster.look()
        assert service.running() >= count - 2
        assert cluster.now < 60
    assert (cluster.answer.state, cluster.answer.code) == ("failed", "task-failed")
    assert "web3" in cluster.answer.reason
    assert set(cluster.swarm.available.values()) == {"active"}
    assert service.spec == cluster.wanted["s-web3"]


def test_a_paused_node_stays_paused_while_the_table_is_unavailable() -> None:
    cluster = DrainCluster(3)
    cluster.ask("drain", "w1")
    cluster.look()
    without_table = replace(cluster.snapshot(), requests=None)
    assert decide(without_table, cluster.memory).actions == ()


@pytest.mark.parametrize(
    ("kind", "nodes", "reason"),
    [
        ("drain", ("w9",), "node: 'w9'; no such node. Available nodes: a1, b1, c1, w1"),
        ("drain", ("w1", "w2", "w3", "w4"), "no other node is active"),
        ("drain", (), "no node was specified"),
        ("polish", ("w1",), "this steward supports drain, undrain, level"),
    ],
)
def test_an_invalid_drain_request_is_refused_with_a_reason_and_changes_nothing(
    kind: str, nodes: tuple[str, ...], reason: str
) -> None:
    cluster = DrainCluster(1)
    cluster.ask(kind, *nodes)
    answer = cluster.finish()
    assert answer.state == "refused" and reason in answer.reason
    assert set(cluster.swarm.available.values()) == {"active"}


def test_a_drain_dry_run_reports_the_outcome_for_every_service_on_the_nodes() -> None:
    cluster = DrainCluster(2)
    for name, change in {
        "web0": {"Labels": {"quorate.drain": "hold"}},
        "web1": {"Mode": {"Replicated": {"Replicas": 1}}},
        "web2": {"TaskTemplate": {"Placement": {"Constraints": ["node.id==n-w1"]}}},
    }.items():
        cluster.swarm.services[f"s-{name}"].spec.update(change)
    for service in cluster.swarm.services.values():
        service.tasks = service.tasks[:1]
        service.tasks[0].node = "n-w1"
    found = forecast(cluster, "w1")
    assert {service.service: (service.tasks, service.fate) for service in found.services} == {
        "web0": (1, "waits"),
        "web1": (1, "interrupted"),
        "web2": (1, "nowhere"),
        "web3": (1, "moves"),
    }
    assert found.code == "no-capacity" and "node.id==n-w1 (3 nodes)" in found.refused
    assert forecast(cluster, "w1", force=True).code == "needs-interrupt"
    assert not forecast(cluster, "w1", force=True, interrupt=True).refused


@pytest.mark.parametrize(("template", "fate"), [("{{.Task.Slot}}", "interrupted"), ("{{.Task.ID}}", "moves")])
def test_a_drain_can_start_a_task_first_with_a_task_id_template_but_not_task_slot(
    template: str, fate: str
) -> None:
    cluster = DrainCluster(2)
    service = cluster.swarm.services["s-web0"]
    service.spec["TaskTemplate"]["ContainerSpec"]["Env"] = [f"NAME={template}"]
    service.tasks[0].node = "n-w1"
    assert {service.service: service.fate for service in forecast(cluster, "w1").services}["web0"] == fate


@pytest.mark.parametrize("workers", [(), ("w1",)])
def test_an_undrain_accepts_the_managers_that_a_drain_accepted(workers):
    cluster = DrainCluster(1)
    cluster.ask("drain", "a1", *workers)
    assert cluster.finish().state == "done"

    cluster.check = Request("a check", "undrain", ("a1", *workers))
    (action,) = decide(cluster.snapshot(), cluster.memory).actions
    assert (action.forecast.refused, action.forecast.changes) == ("", workers)
    cluster.check = None
    cluster.ask("undrain", "a1", *workers)
    response = cluster.finish()

    assert (response.state, response.changed) == ("done", bool(workers))
    assert response.nodes == tuple(f"n-{name}" for name in workers)
    assert [event.about for event in response.events if "stays drained" in event.text] == ["a1"]
    assert set(cluster.swarm.available.values()) == {"active"}


def test_the_drain_refusal_for_a_single_replica_offers_a_label_that_works():
    cluster = DrainCluster(2)
    service = cluster.swarm.services["s-web0"]
    service.spec["Mode"] = {"Replicated": {"Replicas": 1}}
    service.tasks = service.tasks[:1]
    service.tasks[0].node = "n-w1"
    assert "quorate.drain.order=start-first" in forecast(cluster, "w1").refused

    service.spec["Labels"] = {"quorate.drain.order": "start-first"}
    assert not forecast(cluster, "w1").refused

    service.spec["Labels"] = {}
    service.spec["TaskTemplate"]["ContainerSpec"]["Env"] = ["NAME={{.Task.Slot}}"]
    assert forecast(cluster, "w1").refused.endswith("Pass --interrupt to allow that")


def test_drain_and_undrain_results_report_whether_anything_changed() -> None:
    cluster = DrainCluster(6)
    for kind, changed_anything in (("undrain", False), ("drain", True), ("drain", False), ("undrain", True)):
        cluster.check = Request("a check", kind, ("w1",))
        (action,) = decide(cluster.snapshot(), cluster.memory).actions
        assert isinstance(action, WriteForecast)
        assert action.forecast.changes == (("w1",) if changed_anything else ())
        cluster.check = None
        cluster.ask(kind, "w1")
        assert cluster.finish().changed is changed_anything


def test_a_drain_dry_run_is_served_while_another_drain_is_in_progress() -> None:
    cluster = DrainCluster(4)
    cluster.ask("drain", "w1")
    cluster.look()
    cluster.check = Request("a check", "drain", ("w2",))
    answers = [
        action
        for action in decide(cluster.snapshot(), cluster.memory).actions
        if isinstance(action, WriteForecast)
    ]
    assert [answer.forecast.request for answer in answers] == ["a check"]


def test_draining_a_service_that_fits_on_no_other_node_requires_force() -> None:
    cluster = DrainCluster(5)
    pinned = cluster.swarm.services["s-web0"]
    pinned.spec["TaskTemplate"] = {"Placement": {"Constraints": ["node.id==n-w1"]}}
    pinned.tasks = [replace(task, node="n-w1") for task in pinned.tasks]
    cluster.ask("drain", "w1")
    cluster.look()
    assert cluster.answer and (cluster.answer.state, cluster.answer.code) == ("refused", "no-capacity")
    cluster.now += 1
    cluster.ask("drain", "w1", force=True)
    while not cluster.answer.finished or cluster.answer.request != cluster.request.id:
        cluster.look()
        assert set(cluster.short()) <= {"s-web0"}
    assert (cluster.answer.state, cluster.swarm.tasks_on("n-w1")) == ("done", 0)


def crowded(seed: int) -> DrainCluster:
    """Return a cluster whose tasks all run on two workers, after the other two were drained and undrained."""
    cluster = DrainCluster(seed)
    for node in ("n-w1", "n-w2"):
        cluster.swarm.write_node(node, "drain")
    for _ in range(10):
        cluster.swarm.tick()
    for node in ("n-w1", "n-w2"):
        cluster.swarm.write_node(node, "active")
    return cluster


def unevenness(cluster: DrainCluster) -> int:
    """Return the largest difference in one service's task count between two workers."""
    loads = [Counter(task.node for task in service.tasks) for service in cluster.swarm.services.values()]
    return max(
        max(load[node] for node in cluster.swarm.available)
        - min(load[node] for node in cluster.swarm.available)
        for load in loads
    )


@pytest.mark.parametrize("seed", sampled(range(10), every=5))
def test_a_rebalance_spreads_every_service_without_reducing_running_tasks(seed: int) -> None:
    cluster = crowded(seed)
    before = unevenness(cluster)
    cluster.ask("level", seconds=1000.0)
    answer = cluster.finish(1000)
    assert (answer.state, answer.reason) == ("done", "")
    assert unevenness(cluster) <= 1 < before


@pytest.mark.parametrize("passes", sampled(range(1, 20, 3), every=3))
def test_a_new_leader_removes_the_extra_replica_of_a_cancelled_rebalance(passes: int) -> None:
    cluster = crowded(passes)
    cluster.ask("level")
    for _ in range(passes):
        cluster.look()
    assert cluster.request is not None
    cluster.request, cluster.memory = replace(cluster.request, cancel=True), Memory()
    cluster.finish()


def test_a_replica_count_that_another_client_sets_during_a_rebalance_is_kept() -> None:
    cluster = crowded(3)
    cluster.ask("level")
    web = max(cluster.swarm.services.values(), key=lambda service: service.replicas)
    while "quorate.moving" not in web.spec["Labels"]:
        cluster.look()
    for spec in (web.spec, cluster.wanted[web.id]):
        spec["Mode"] = {"Replicated": {"Replicas": 12}}
    cluster.swarm.tick()
    while not cluster.answer or not cluster.answer.finished:
        cluster.look()
    assert any("another client scaled it to 12" in event.text for event in cluster.answer.events)
    assert cluster.answer.code == "unbalanced"
    assert web.spec == cluster.wanted[web.id]


def test_a_rebalance_dry_run_reports_how_many_tasks_would_move() -> None:
    cluster = crowded(4)
    cluster.check = Request("a check", "level", services=("web0",))
    (action,) = decide(cluster.snapshot(), cluster.memory).actions
    assert isinstance(action, WriteForecast)
    tasks = cluster.swarm.services["s-web0"].replicas
    assert [(service.service, service.tasks) for service in action.forecast.services] == [
        ("web0", tasks // 2)
    ]


MUTANTS = {
    "writes while a task is being replaced": (
        move_tasks.Moves,
        "_abort_if_stuck",
        lambda moves, service: moves._draft.do(RestoreService(service.id)) or [],
    ),
    "replaces tasks by stopping them first": (start_first, "replacement_order", lambda service: "stop-first"),
    "leaves its constraint on the service": (move_tasks, "_leaves", lambda service, nodes: True),
    "drains at once": (move_tasks.Moves, "_reasons_to_wait", lambda moves, node: []),
}


@pytest.mark.slow
@pytest.mark.parametrize("mutant", MUTANTS)
def test_the_drain_tests_detect_each_deliberately_broken_steward(mutant: str) -> None:
    """Each mutation must make a service lose a task or keep a modified spec."""

    def passes(seed: int) -> bool:
        cluster = DrainCluster(seed)
        cluster.ask("drain", "w1", "w2")
        try:
            for _ in range(seed):
                cluster.look()
            if seed % 2 and cluster.request:
                cluster.request = replace(cluster.request, cancel=True)
            return cluster.finish().state in {"done", "cancelled"}
        except (AssertionError, pytest.fail.Exception):
            return False

    assert all(passes(seed) for seed in range(1, 9))
    with patch.object(*MUTANTS[mutant]):
        assert not all(passes(seed) for seed in range(1, 9))


# Instances that AWS terminates


def leave(cluster: DrainCluster, *names: str, seconds: float = 105.0, **state: object) -> None:
    """Run passes until these workers are empty. No service may lose a task meanwhile."""
    cluster.instances |= {name: dict(state) for name in names}
    end = cluster.now + seconds
    while any(cluster.swarm.tasks_on(f"n-{name}") for name in names):
        cluster.look()
        assert not cluster.short(), f"at {cluster.now} s"
        assert cluster.now < end, f"not empty after {seconds} s"


def hold(cluster: DrainCluster, name: str) -> None:
    """Put a task on this worker whose service is labelled `quorate.drain=hold`."""
    held = cluster.swarm.services["s-web0"]
    held.spec["Labels"] = {"quorate.drain": "hold"}
    held.tasks[0].node = f"n-{name}"


@pytest.mark.parametrize("seed", sampled(range(10), every=5))
@pytest.mark.parametrize("lifecycle", ["InService", "Terminating", "Terminating:Wait"])
def test_an_interrupted_spot_instance_is_drained_in_time_without_downtime(seed: int, lifecycle: str) -> None:
    """The service is so large that moving its tasks one at a time would take too long."""
    cluster = DrainCluster(seed)
    cluster.scene = replace(cluster.scene, spot=True)
    cluster.swarm.create("large", 200, {"Parallelism": 1, "Order": "stop-first"})
    cluster.wanted["s-large"] = deepcopy(cluster.swarm.services["s-large"].spec)
    leave(cluster, "w2", seconds=20.0, interrupted=True, lifecycle=lifecycle)


def test_a_stale_drain_deadline_label_is_ignored_on_a_spot_interruption() -> None:
    cluster = DrainCluster(5)
    cluster.scene = replace(cluster.scene, spot=True)
    cluster.labels["n-w2"] = {"quorate.drain-until": "5"}
    leave(cluster, "w2", seconds=20.0, interrupted=True)


@pytest.mark.slow
def test_tasks_that_cannot_move_stop_last_but_before_the_spot_interruption_deadline() -> None:
    cluster = DrainCluster(6)
    cluster.scene = replace(cluster.scene, spot=True)
    hold(cluster, "w1")
    cluster.instances["w1"] = {"interrupted": True}
    while cluster.now < 109.0:
        cluster.look()
        assert not cluster.short()
    left = {
        service.id
        for service in cluster.swarm.services.values()
        for task in service.tasks
        if task.node == "n-w1"
    }
    assert left == {"s-web0"}, "the others have moved"
    while cluster.now < 112.0:
        cluster.look()
        assert set(cluster.short()) <= {"s-web0"}
    assert cluster.swarm.tasks_on("n-w1") == 0


@pytest.mark.slow
def test_a_new_leader_keeps_the_original_spot_interruption_deadline() -> None:
    cluster = DrainCluster(7)
    cluster.scene = replace(cluster.scene, spot=True)
    hold(cluster, "w1")
    cluster.instances["w1"] = {"interrupted": True}
    while cluster.now < 112.0:
        if cluster.now in {40.0, 80.0}:
            cluster.memory = Memory()
            # The new leader cannot read spot requests at first.
            cluster.scene = replace(cluster.scene, spot_known=False)
        elif cluster.now in {45.0, 85.0}:
            cluster.scene = replace(cluster.scene, spot_known=True)
        cluster.look()
        assert cluster.swarm.available["n-w1"] != "active" or cluster.now < 1.0
    assert cluster.swarm.tasks_on("n-w1") == 0


@pytest.mark.parametrize("seed", sampled(range(10), every=5))
def test_tasks_of_workers_that_terminate_together_move_only_to_remaining_workers(seed: int) -> None:
    cluster = DrainCluster(seed)
    before = {task.id for service in cluster.swarm.services.values() for task in service.tasks}
    to_move = cluster.swarm.tasks_on("n-w1") + cluster.swarm.tasks_on("n-w3")
    leave(cluster, "w1", "w3", lifecycle="Terminating:Wait")
    after = {task.id for service in cluster.swarm.services.values() for task in service.tasks}
    assert len(after - before) == to_move and max(int(task[1:]) for task in after) == len(before) + to_move
    while len(cluster.ended) < 2:
        cluster.look()
        assert not cluster.short()
    assert sorted(cluster.ended) == ["i-w1", "i-w3"]


def test_a_terminating_instance_is_force_drained_after_the_configured_timeout() -> None:
    cluster = DrainCluster(8)
    cluster.scene = replace(cluster.scene, drain_seconds=60)
    hold(cluster, "w1")
    cluster.instances["w1"] = {"lifecycle": "Terminating:Wait"}
    while cluster.now < 60.0:
        cluster.look()
        assert not cluster.short() and cluster.swarm.available["n-w1"] != "drain"
    for _ in range(3):
        cluster.look()
    assert cluster.swarm.available["n-w1"] == "drain"


@pytest.mark.parametrize("seed", sampled(range(10), every=5))
def test_a_spot_interruption_during_a_rebalance_preserves_every_replica_count(seed: int) -> None:
    cluster = crowded(seed)
    cluster.scene = replace(cluster.scene, spot=True)
    cluster.ask("level", seconds=1000.0)
    for _ in range(2 + seed):
        cluster.look()
    leave(cluster, "w3", interrupted=True)
    assert cluster.finish(1000).state == "done"
