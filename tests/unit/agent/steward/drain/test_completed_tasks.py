"""Drains and rebalances rerun no finished work, and fail promptly when tasks are rejected."""

from dataclasses import replace

import pytest

from quorate.swarm.state.services import ServiceTask
from quorate.swarm.state.task_progress import with_finished_work

from .fake_cluster import DrainCluster, add_service, run_to_end

HOURLY, ON_FAILURE = {"Delay": 3600 * 10**9}, {"Condition": "on-failure"}


def show_tasks(cluster, service, rewrite):
    """Make the engine list `rewrite(tasks)` in place of the service's tasks."""
    observe = cluster.swarm.workload

    def workload():
        found = observe()
        own = rewrite([task for task in found.tasks if task.service == service.id])
        tasks = [replace(task, template=service.spec["TaskTemplate"]) for task in own]
        others = [task for task in found.tasks if task.service != service.id]
        return with_finished_work(replace(found, tasks=(*others, *tasks)))

    cluster.swarm.workload = workload


def finished(task):
    return replace(task, id=f"done-{task.slot}", state="complete", wanted="shutdown")


def waiting(tasks):
    return [*map(finished, tasks), *(replace(task, state="ready", wanted="ready") for task in tasks)]


@pytest.mark.parametrize("names", [(), ("db",)])
@pytest.mark.parametrize(("policy", "rewrite"), [(ON_FAILURE, lambda t: map(finished, t)), (HOURLY, waiting)])
def test_a_rebalance_skips_finished_and_periodic_services(policy, rewrite, names):
    cluster = DrainCluster(1)
    service = add_service(cluster, 2, RestartPolicy=policy)
    service.tasks[1].node = "n-w1"
    show_tasks(cluster, service, rewrite)
    cluster.ask("level", services=names, seconds=60)
    assert (run_to_end(cluster).state, service.version) == ("done", 1)


def test_a_drain_neither_moves_nor_waits_for_a_task_that_awaits_its_next_run():
    cluster = DrainCluster(1)
    service = add_service(cluster, 2, RestartPolicy=HOURLY)
    listed = waiting([ServiceTask(f"t{slot}", service.id, "n-w1", slot) for slot in (1, 2)])
    show_tasks(cluster, service, lambda _: listed)
    cluster.ask("drain", "w1", seconds=20)
    assert (run_to_end(cluster).state, service.version) == ("done", 1)


@pytest.mark.parametrize(
    ("policy", "interrupt", "state"),
    [(ON_FAILURE, False, "failed"), (ON_FAILURE, True, "done"), ({"Condition": "none"}, True, "failed")],
)
def test_a_drain_never_updates_a_service_that_has_a_finished_replica(policy, interrupt, state):
    cluster = DrainCluster(1)
    service = add_service(cluster, 2, RestartPolicy=policy)
    show_tasks(cluster, service, lambda tasks: [task if task.slot == 1 else finished(task) for task in tasks])
    cluster.ask("drain", "w1", seconds=20, interrupt=interrupt)
    answer = run_to_end(cluster)
    assert (answer.state, service.version) == (state, 1)
    assert interrupt or any("would rerun the finished ones" in event.text for event in answer.events)


def test_a_drain_fails_promptly_if_the_replacement_of_a_stopped_task_is_rejected():
    cluster = DrainCluster(1)
    service = add_service(cluster)
    rejected = {"state": "rejected", "wanted": "ready", "error": "No such image: web", "changed": 1005}
    show_tasks(
        cluster, service, lambda tasks: [t if t.node == "n-w1" else replace(t, **rejected) for t in tasks]
    )
    cluster.ask("drain", "w1", interrupt=True)
    answer = run_to_end(cluster)
    assert (answer.code, cluster.now) == ("task-failed", 15.5)
    assert (
        "db cannot start: task db.1" in answer.reason
        and "the node could not pull web. Check" in answer.reason
    )
