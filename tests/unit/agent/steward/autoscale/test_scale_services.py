"""The leader scales services safely through leader changes, node failures and concurrent updates."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from dataclasses import replace
from typing import Any

import pytest

from quorate.agent.steward.autoscale import service_scaler as scale_services
from quorate.agent.steward.autoscale.service_scaler import MAX_WRITES
from quorate.contract.samples import TaskSample
from quorate.swarm.rules.service_load import task_loads
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.start_first import moved_spec, replacing_spec, restored_spec, widened_spec

from .....sampling import sampled
from .played_services import TEMPLATE, PlayedServices, service


@pytest.fixture
def swarm(monkeypatch: pytest.MonkeyPatch) -> PlayedServices:
    """Return six replicas whose load has been on target for a full window."""
    swarm = PlayedServices(monkeypatch, service(replicas=6))
    assert swarm.run(400, demand=3.6) == 6
    return swarm


def with_spec(service: SwarmService, **keys: Any) -> SwarmService:
    return replace(service, spec={**service.spec, **keys})


def test_a_scaling_decision_is_logged_in_one_line_with_the_figures_behind_it(swarm: PlayedServices) -> None:
    swarm.run(6)  # to the end of a sample
    assert swarm.run(20, demand=5.4) == 9
    assert swarm.said == ["scale service web: 6 -> 9 replicas: cpu is 90% (target 60%) on 6 tasks: needs 9"]
    swarm.run(60)
    (web,) = swarm.scaler.reported
    assert (web.replicas, web.running, web.load, web.labels["cpu"]) == (9, 9, {"cpu": 5.4}, "60%")
    assert web.reason == "cpu is 60% (target 60%) on 9 tasks: within 10%"


def test_without_scale_labels_services_are_listed_once_a_minute_and_not_sampled(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    swarm = PlayedServices(monkeypatch, service(min="", max="", cpu=""))
    assert swarm.run(600, demand=5) == 1
    assert (swarm.calls, swarm.scaler.reported, swarm.scaler.notes) == (["services"] * 10, (), ())


def test_a_service_whose_scale_labels_are_removed_keeps_its_replica_count(swarm: PlayedServices) -> None:
    swarm.change(service(min="", max="", cpu="").spec, replicas=3)
    assert swarm.run(60, demand=9) == 3
    assert (swarm.scaler.reported, swarm.scaler.notes) == ((), ())


ON_CONTAINERS = {**TEMPLATE, "ContainerSpec": {"Labels": {"quorate.scale.max": "9"}}}


@pytest.mark.parametrize(
    ("wrong", "expected"),
    [
        (service(cpu="70"), "cpu is '70': expected a percentage from 1% to 1000%"),
        (service(min="40"), "max is '30': expected at least quorate.scale.min (40)"),
        (service(memory="80%"), "memory is '80%': a percentage requires a memory limit or reservation"),
        (with_spec(service(), Mode={"Global": {}}), "cpu is '60%': global services and jobs"),
        (
            with_spec(service(), Labels={}, TaskTemplate=ON_CONTAINERS),
            "max is '9': it is set on the containers",
        ),
    ],
)
def test_an_invalid_scale_label_is_logged_once_and_skips_only_its_own_service(
    monkeypatch: pytest.MonkeyPatch, wrong: SwarmService, expected: str
) -> None:
    swarm = PlayedServices(monkeypatch, wrong, service("api"))
    swarm.run(120, demand=3)
    assert {name for _, name, _ in swarm.writes} == {"api"}
    (note,) = swarm.scaler.notes
    assert note.startswith(f"service web is not scaled: its label quorate.scale.{expected}")
    assert swarm.said.count(note) == 1
    swarm.change({**service().spec, "TaskTemplate": wrong.template})
    assert swarm.run(120) > 1 and swarm.scaler.notes == ()


@pytest.mark.parametrize(
    "state", ["updating", "paused", "rollback_started", "rollback_paused", "rollback_completed"]
)
def test_a_service_is_not_scaled_while_its_update_or_rollback_is_active(
    swarm: PlayedServices, state: str
) -> None:
    swarm.change(update=state)
    assert swarm.run(120, demand=5.4) == 6
    assert swarm.reason.startswith("autoscaling is paused because ") and swarm.reason.endswith("needs 9")
    swarm.change(update="completed")
    assert swarm.run(2) == 9


def test_scaling_waits_for_an_update_that_has_no_update_status_yet(
    swarm: PlayedServices,
) -> None:
    newer = {**TEMPLATE, "ContainerSpec": {"Image": "web:2"}}
    swarm.change(with_spec(swarm.services["web"], TaskTemplate=newer).spec, replicas=2)
    assert swarm.run(3) == 2 and "an update is in progress" in swarm.reason


@pytest.mark.parametrize(
    ("take", "expected"),
    [
        (lambda web: moved_spec(web, ["n1"], 1), "being moved"),
        (widened_spec, "being rebalanced"),
        (replacing_spec, "renew registry credentials"),
    ],
)
def test_a_service_is_not_scaled_during_a_drain_rebalance_or_ecr_login_renewal(
    swarm: PlayedServices, take: Callable[[SwarmService], Any], expected: str
) -> None:
    swarm.change(take(swarm.services["web"]))
    swarm.run(120, demand=5.4)
    assert swarm.writes == [] and expected in swarm.reason
    swarm.change(restored_spec(swarm.services["web"]))
    assert swarm.run(2) > 6


def test_the_autoscaler_ignores_the_temporary_extra_replica_of_a_rebalance(swarm: PlayedServices) -> None:
    swarm.change(widened_spec(swarm.services["web"]))
    swarm.elect()
    swarm.run(10)
    swarm.change(restored_spec(swarm.services["web"]))
    assert swarm.run(60) == 6 and swarm.writes == []


def test_a_service_is_not_scaled_while_one_of_its_replicas_has_two_tasks(swarm: PlayedServices) -> None:
    swarm.start_beside(1)
    assert swarm.run(60, demand=5.4) == 6 and "a task is being replaced" in swarm.reason
    swarm.end([-1])
    assert swarm.run(16) == 9


@pytest.mark.parametrize("deployed", [0, 2, 20])
def test_the_autoscaler_restores_a_replica_count_that_a_deploy_resets(
    swarm: PlayedServices, deployed: int
) -> None:
    swarm.change(replicas=deployed)
    assert swarm.run(1) == 6
    assert (
        f"{deployed} -> 6 replicas: another client changed the count from 6 to {deployed}" in swarm.said[-1]
    )
    assert swarm.run(400) == 6 and len(swarm.writes) == 1


def test_scaling_pauses_during_a_deploy_and_resumes_from_its_last_decision(
    swarm: PlayedServices,
) -> None:
    while swarm.run(1, demand=12) == 6:
        pass
    decided = swarm.replicas
    swarm.change(replicas=2, update="updating")
    assert swarm.run(60) == 2
    swarm.change(update="completed")
    assert 6 < decided <= swarm.run(1)
    assert 18 <= swarm.run(200) <= 22


def test_the_autoscaler_does_not_undo_a_deploy_that_lowers_the_max_replicas(swarm: PlayedServices) -> None:
    swarm.change(service(max="4").spec, replicas=1)
    assert swarm.run(1) == 4 and swarm.said[-1].endswith("max is 4")


def test_the_autoscaler_never_overwrites_an_update_made_after_its_poll(swarm: PlayedServices) -> None:
    swarm.demand = lambda _: 6.0
    while not (swarm.scaler.collector.busy and swarm.now > 415):
        swarm.run(1)
    before = len(swarm.writes)
    swarm.services["web"] = replace(service(replicas=3, max="3"), version=99)  # its event is yet to arrive
    assert swarm.run(60) == 3 and len(swarm.writes) == before


def test_a_new_leader_scales_a_service_in_only_after_a_full_scale_in_window(swarm: PlayedServices) -> None:
    assert swarm.run(280, demand=0.5) == 6
    swarm.elect()
    assert swarm.run(299) == 6
    assert swarm.run(17) == 1


def test_a_new_leader_scales_a_service_out_immediately(swarm: PlayedServices) -> None:
    swarm.run(6)
    swarm.cut = True
    swarm.run(60, demand=5.4)
    swarm.cut = False
    swarm.elect()
    swarm.run(3)
    assert swarm.replicas == 9


def test_a_partitioned_leader_records_no_scaling_decision_and_reverts_no_later_one(
    swarm: PlayedServices,
) -> None:
    swarm.cut = True
    assert swarm.run(60, demand=5.4) == 6
    assert not swarm.scaler.log.decisions and "service autoscaling is paused" in swarm.scaler.notes[0]
    swarm.cut = False
    swarm.change(replicas=10)
    assert swarm.run(60) == 10 and swarm.scaler.notes == ()


def test_a_service_without_load_samples_keeps_its_replica_count_and_is_reported(
    swarm: PlayedServices,
) -> None:
    swarm.says = dict.fromkeys(range(1, 7))
    assert swarm.run(900, demand=0) == 6
    note = "service web: cannot scale on cpu because no task has a sample"
    assert note in swarm.scaler.notes and swarm.said == [note]
    assert any("timed out" in note for note in swarm.scaler.notes)


@pytest.mark.parametrize("answer", sampled([None, "NaN", "+Inf", "-1", "1e300", "2.5", "many"], every=3))
def test_missing_or_invalid_load_samples_prevent_scale_out_and_limit_scale_in(
    swarm: PlayedServices, answer: str | None
) -> None:
    swarm.says = {1: answer, 2: answer}
    assert swarm.run(400) == 6
    assert swarm.run(400, demand=0.1) == 3
    assert "2 without a sample assumed on target" in swarm.reason


def test_false_load_samples_cannot_scale_a_service_beyond_its_min_and_max(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    reserved = {**TEMPLATE, "Resources": {"Reservations": {"NanoCPUs": 10**8}}}
    swarm = PlayedServices(
        monkeypatch, with_spec(service(replicas=2, min="2", max="12"), TaskTemplate=reserved)
    )
    swarm.says = {1: "2000"}
    swarm.run(300)
    swarm.says = {1: "0"}
    swarm.run(400)
    assert [count for _, _, count in swarm.writes] == [4, 8, 12, 2]


def test_losing_a_zone_under_load_does_not_change_the_replica_count(swarm: PlayedServices) -> None:
    swarm.says = {5: None, 6: None}
    swarm.run(20)
    swarm.room = 4  # Swarm has marked the nodes down, and the others are full
    assert swarm.run(600) == 6
    swarm.room, swarm.says = 1000, {}
    assert swarm.run(600) == 6 and swarm.writes == []


def test_pending_tasks_do_not_push_replicas_to_max_and_are_removed_when_load_drops(
    swarm: PlayedServices,
) -> None:
    swarm.room = 6
    assert swarm.run(900, demand=50) == 10
    assert swarm.run(330, demand=1) == 2


@pytest.mark.parametrize(("first", "second", "count"), [(4.8, 6.0, 10), (6.0, 4.8, 8)])
def test_pending_tasks_start_although_the_replica_count_changed_while_they_waited(
    swarm, first, second, count
):
    swarm.room = 6
    swarm.run(60, demand=first)
    swarm.change(service(replicas=swarm.replicas, max=str(count)).spec)
    assert swarm.run(60, demand=second) == count
    swarm.room = 1000
    swarm.run(10)
    assert [task.state for task in swarm.scaler.engine.tasks(["web"], "running")] == ["running"] * count


def strand_two_tasks(swarm: PlayedServices) -> None:
    """Lose two nodes, update the service while their tasks wait, and replace the nodes."""
    swarm.room = 4
    swarm.run(2)
    swarm.change()
    swarm.room = 1000


def states(swarm: PlayedServices) -> list[str]:
    return [task.state for task in swarm.scaler.engine.tasks(["web"], "running")]


@pytest.mark.parametrize("error", ["no suitable node", ""])
@pytest.mark.parametrize("election", [False, True], ids=["same-leader", "new-leader"])
def test_tasks_that_were_pending_during_any_update_are_recreated_once(swarm, error, election):
    swarm.scheduler_error = error
    spec = swarm.services["web"].spec
    strand_two_tasks(swarm)
    if election:
        swarm.elect()
    swarm.run(12)
    assert states(swarm) == ["running"] * 6
    assert swarm.services["web"].spec == spec
    assert swarm.said == ["service web: recreated its pending tasks, which Swarm no longer scheduled"]
    assert [count for _, _, count in swarm.writes] == [4, 6]


def test_recreated_tasks_that_still_do_not_fit_are_left_pending(swarm: PlayedServices) -> None:
    strand_two_tasks(swarm)
    swarm.room = 4
    swarm.run(600, demand=2.4)
    assert [count for _, _, count in swarm.writes] == [4, 6]


def test_pending_tasks_are_not_recreated_until_the_scheduler_has_seen_the_update(swarm):
    strand_two_tasks(swarm)
    swarm.run(2)
    assert swarm.writes == []


def test_pending_tasks_are_not_recreated_while_an_update_is_paused(swarm: PlayedServices) -> None:
    strand_two_tasks(swarm)
    swarm.change(update="paused")
    swarm.run(60)
    assert swarm.writes == []


def test_a_pending_task_beside_a_running_one_causes_no_update(swarm: PlayedServices) -> None:
    swarm.start_beside(1)
    beside = swarm._tasks["web", -1]
    beside.task = replace(beside.task, state="pending", node="", error="no suitable node")
    swarm.change()
    swarm.run(60)
    assert swarm.writes == [], "any update would stop the running task"


def test_pending_tasks_are_not_recreated_while_the_service_is_rebalanced(swarm: PlayedServices) -> None:
    swarm.room = 6
    swarm.change(widened_spec(swarm.services["web"]))
    swarm.run(2)
    swarm.change()
    swarm.run(60)
    assert swarm.writes == []


def test_a_pending_task_that_has_a_node_is_not_recreated(swarm: PlayedServices) -> None:
    played = swarm._tasks["web", 1]
    played.task, played.born = replace(played.task, state="pending"), swarm.now + 60
    swarm.change()
    swarm.run(30)
    assert swarm.writes == [], "Swarm could remove a running task instead"


def test_pending_tasks_are_not_recreated_if_that_would_rerun_a_finished_task(monkeypatch):
    template = {**TEMPLATE, "RestartPolicy": {"Condition": "on-failure"}}
    swarm = PlayedServices(monkeypatch, with_spec(service(replicas=6, cpu=""), TaskTemplate=template))
    swarm.run(10)
    strand_two_tasks(swarm)
    finished = replace(swarm._tasks["web", 1].task, state="complete", wanted="shutdown")

    def list_tasks(services, wanted=""):
        others = [task for task in swarm._list_tasks(services, wanted) if task.slot != finished.slot]
        return others if wanted else [finished, *others]

    monkeypatch.setattr(swarm.scaler.engine, "tasks", list_tasks)
    swarm.run(60)
    assert swarm.writes == []
    assert swarm.said == [
        "service web: cannot recreate its pending tasks: it has finished a task, and an update would rerun it"
    ]


def test_pending_tasks_of_many_services_are_recreated_over_several_polls(monkeypatch):
    swarm = PlayedServices(monkeypatch, *(service(f"api{n}", cpu="") for n in range(MAX_WRITES)), service())
    swarm.room = 0
    swarm.run(2)
    swarm.services = {key: replace(found, updated=swarm.now) for key, found in swarm.services.items()}
    swarm.change()
    swarm.run(10)
    assert list(Counter(at for at, _, _ in swarm.writes).values()) == [MAX_WRITES, MAX_WRITES, 2]


def test_the_autoscaler_spreads_updates_to_many_services_over_several_polls(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    others = [service(f"api{n}", min="2") for n in range(2 * MAX_WRITES)]
    swarm = PlayedServices(monkeypatch, service(min="2"), *others)
    assert swarm.run(3) == 2
    assert [at for at, _, _ in swarm.writes] == [1] * MAX_WRITES + [2] * MAX_WRITES + [3]


def test_task_load_is_relative_to_its_limit_or_reservation_and_ignores_startup() -> None:
    template = {
        "ContainerSpec": {"Healthcheck": {"StartPeriod": 60 * 10**9}},
        "Resources": {
            "Limits": {"NanoCPUs": 2 * 10**9},
            "Reservations": {"NanoCPUs": 10**9, "MemoryBytes": 400},
        },
    }
    tasks = [ServiceTask(name, "web", "n1", template=template) for name in "ab"]
    tasks.append(ServiceTask("stops", "web", "n1", wanted="shutdown", template=template))
    young, grown = task_loads(tasks, {"a": TaskSample(age=59), "b": TaskSample(0.5, 300, 7, age=60)})
    assert young.young and not grown.young
    assert grown.samples == {"cpu": 0.25, "memory": 0.75, "metric": 7}


@pytest.mark.parametrize("step", ["rule_of", "reason_to_leave"])
def test_an_exception_while_scaling_one_service_does_not_affect_the_others(monkeypatch, step):
    original = getattr(scale_services, step)

    def crash_on_one(service, *arguments):
        if service.name == "odd":
            raise KeyError("secret")
        return original(service, *arguments)

    monkeypatch.setattr(scale_services, step, crash_on_one)
    swarm = PlayedServices(monkeypatch, service(replicas=6), service("odd"))
    assert swarm.run(60, demand=5.4) == 9
    (note,) = swarm.scaler.notes
    assert note.startswith("service odd is not scaled: unexpected KeyError") and "secret" not in note
