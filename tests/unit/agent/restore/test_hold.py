"""A restore returns stateful tasks to their data, and holds them there until they have run steadily."""

from dataclasses import replace
from unittest.mock import Mock

import pytest

from quorate.agent.restore.steadiness import HOLD_SECONDS, STARTUP_SECONDS, STEADY_SECONDS, Steadiness
from quorate.contract.labels import LABEL_DISPOSABLE, LABEL_INSTANCE
from quorate.errors import Unknown
from quorate.swarm.state.pins import Pin, with_pin
from quorate.swarm.state.services import ServiceTask, constraints_of

from .held_services import restore, spec, start
from .scheduler import RestoreScheduler


def pinned(node):
    return with_pin(spec("db", "rows"), Pin(LABEL_INSTANCE, f"i-{node}"))


@pytest.fixture
def swarm():
    return RestoreScheduler("a", "b", "c")


def test_a_restore_keeps_a_task_on_its_node_while_it_waits_for_a_dependency(swarm):
    swarm.add(spec("app", "uploads"), "b")
    swarm.add(spec("cache"), "a")
    swarm.fails_until["app"] = 50

    assert restore(swarm) == []

    runs = [task.node for task in swarm.runs if task.service == "app"]
    assert len(runs) > 5
    assert set(runs) == {"b"}
    assert swarm.now >= 50 + STEADY_SECONDS
    assert [service.spec for service in swarm.services()] == [spec("app", "uploads"), spec("cache")]


@pytest.mark.parametrize("homes", ["cb", "cbc", "bbc"])
@pytest.mark.parametrize("failing", [0, 50])
def test_after_a_restore_each_replica_runs_on_the_node_that_has_its_volume(swarm, homes, failing):
    original = spec("db", "db{{.Task.Slot}}", len(homes))
    swarm.add(original, *homes)
    swarm.fails_until["db"] = failing

    assert restore(swarm) == []

    assert swarm.placement("db") == list(homes)
    assert "a" not in {task.node for task in swarm.runs}
    assert swarm.read_service("db").spec == original
    assert {node.availability for node in swarm.nodes() if node.id != "manager"} == {"active"}


def test_after_a_restore_a_replica_whose_node_is_lost_starts_on_a_free_node(swarm):
    swarm.add(spec("db", "rows", 2), "b", "c")
    hold = start(swarm, "ab")
    assert swarm.placement("db") == ["b", "a"]
    assert hold.warnings == {"db has tasks that could not return to their node and its local data"}


def test_a_restored_task_that_keeps_failing_stays_constrained_to_its_node_and_warns(swarm):
    swarm.add(spec("app", "uploads"), "b")
    swarm.fails_until["app"] = float("inf")

    (warning,) = restore(swarm)

    assert "`docker service update --constraint-rm node.id==b app`" in warning
    assert HOLD_SECONDS <= swarm.now < HOLD_SECONDS + 10
    swarm.sleep(60)
    assert {task.node for task in swarm.runs} == {"b"}


def test_a_restore_warns_about_a_task_that_moves_away_from_its_local_data(swarm):
    swarm.add(spec("app", "uploads"), "b")
    hold = start(swarm)
    while not hold.await_steady_tasks():
        pass
    hold.release_stateful_tasks()
    swarm.fails_until["app"] = float("inf")
    swarm.sleep(1)

    hold.check_placement()

    assert hold.warnings == {"app has tasks that could not return to their node and its local data"}


def test_a_restore_runs_neither_a_running_nor_a_completed_task_twice(swarm):
    swarm.add(spec("db", "rows"), "b")
    swarm.add(spec("migrate", "state"), "c")
    swarm.completes.add("migrate")
    assert restore(swarm) == []
    assert [task.service for task in swarm.runs] == ["db", "migrate"]


@pytest.mark.parametrize(("volume", "runs"), [(None, []), ("rows", ["b"])])
def test_a_restore_runs_a_periodic_service_early_only_to_keep_it_with_its_data(swarm, volume, runs):
    report = spec("report", volume)
    report["TaskTemplate"]["RestartPolicy"] = {"Delay": 3600 * 10**9}
    swarm.add(report, "b", state="ready", wanted="ready")
    restore(swarm)
    assert [task.node for task in swarm.runs] == runs


@pytest.mark.parametrize(
    "service", [spec("db"), spec("db", ""), spec("db", "cache", **{LABEL_DISPOSABLE: "true"}), pinned("b")]
)
def test_a_service_that_cannot_lose_data_by_moving_does_not_delay_the_restore(swarm, service):
    swarm.add(service, "b")
    assert restore(swarm) == []
    assert (swarm.now, swarm.read_service("db").spec) == (0, service)


def test_in_a_restore_a_pin_overrides_where_a_worker_says_the_task_ran(swarm):
    swarm.add(pinned("b"), "b")

    (warning,) = restore(swarm, reported={"c": ["db.1"]})

    (task,) = swarm.runs
    assert (task.node, task.template) == ("b", pinned("b")["TaskTemplate"])
    assert "i-c" in warning


def test_a_restored_service_that_is_pinned_to_a_lost_instance_stays_stopped(swarm):
    swarm.add(pinned("c"), "c")

    (warning,) = restore(swarm, "ab")

    assert "`quorate cluster unpin db`" in warning
    assert (swarm.runs, swarm.read_service("db").spec) == ([], pinned("c"))


def add_waiting_service(swarm):
    """Add a service whose only node takes no tasks during the restore, like a manager that joins later."""
    swarm.update_node(swarm.read_node("c"), availability="drain")
    waiting = spec("web", replicas=2)
    waiting["TaskTemplate"]["Placement"] = {"Constraints": ["node.id==c"]}
    swarm.add(waiting, "c", "c")


def test_a_service_that_waits_for_a_node_needs_no_warning_and_starts_when_it_has_one(swarm):
    add_waiting_service(swarm)

    assert restore(swarm) == []

    service = swarm.read_service("web")
    assert service.former_spec == service.spec, "a rollback would scale it down"
    swarm.update_node(swarm.read_node("c"), availability="active")
    assert swarm.placement("web") == ["c", "c"]


def test_pending_tasks_that_cannot_be_recreated_get_a_command_and_do_not_fail_the_restore(swarm):
    add_waiting_service(swarm)
    swarm.remove_task = Mock(side_effect=Unknown("timed out"))

    (warning,) = restore(swarm)

    assert "`docker service update --force web`" in warning


def test_a_restored_service_that_is_pinned_to_a_drained_node_stays_stopped(swarm):
    swarm.update_node(swarm.read_node("c"), availability="drain")
    swarm.add(pinned("c"), "")

    warnings = restore(swarm)

    assert any("undrain i-c" in warning for warning in warnings)
    assert (swarm.runs, swarm.read_node("c").availability) == ([], "drain")
    assert constraints_of(swarm.read_service("db").spec) == constraints_of(pinned("c"))


def test_a_restore_times_task_stability_only_once_the_other_services_have_started():
    app, cache = ServiceTask("t1", "app", "a"), ServiceTask("t2", "cache", "b", state="starting")
    waiting, started = Steadiness(0), Steadiness(0)
    for now in (0, STEADY_SECONDS, STARTUP_SECONDS):
        assert "app" in waiting.unsteady([app, cache], now)
    assert waiting.unsteady([app, cache], STARTUP_SECONDS + STEADY_SECONDS) == {"cache"}
    assert started.unsteady([app, replace(cache, state="running")], 0)
    assert not started.unsteady([app, replace(cache, state="running")], STEADY_SECONDS)


@pytest.mark.parametrize("volume", [None, "data"])
def test_a_rollback_after_a_restore_does_not_scale_a_running_service_down(swarm, volume):
    swarm.add(spec("web", volume, replicas=2), "a", "b")

    restore(swarm)

    service = swarm.read_service("web")
    assert service.former_spec == service.spec == spec("web", volume, replicas=2)
