"""Between passes, the leader notices that a drain's tasks have stopped or started."""

import math
from dataclasses import replace
from unittest.mock import Mock

import pytest

from quorate.agent.steward.drain.task_watch import TaskWatch
from quorate.agent.steward.state.actions import MoveService
from quorate.errors import Unknown

from .fake_cluster import DrainCluster


@pytest.fixture
def paused():
    """A snapshot in which w1 is paused for a drain, and no service is moving yet."""
    cluster = DrainCluster(1)
    cluster.ask("drain", "w1")
    cluster.look()
    return cluster.snapshot()


def watch_of(snapshot, done=()):
    tasks = {task.id: task for task in snapshot.workload.tasks}
    watch = TaskWatch(Mock(side_effect=tasks.get))
    watch.follow(snapshot, done)
    return watch, tasks


def moves(snapshot):
    return [MoveService(service.id, ("n-w1",), 1) for service in snapshot.workload.services]


def test_the_watch_finishes_once_when_the_last_moved_task_has_stopped(paused):
    watch, tasks = watch_of(paused, moves(paused))
    first, *others = (task for task in tasks.values() if task.node == "n-w1")
    tasks.update({task.id: replace(task, state="shutdown") for task in others})
    tasks[first.id] = replace(first, wanted="shutdown")
    assert watch.interval == 0.2
    assert others and not watch.has_finished() and watch.interval == 0.05

    del tasks[first.id]
    assert [watch.has_finished(), watch.has_finished(), watch.interval] == [True, False, math.inf]


def test_the_watch_inspects_one_task_at_a_time_while_none_stops(paused):
    watch, _ = watch_of(paused, moves(paused))
    assert not watch.has_finished() and watch.inspect.call_count == 1


@pytest.mark.parametrize(("state", "watched"), [("pause", False), ("drain", True)])
def test_tasks_that_no_update_moves_are_watched_only_on_a_drained_node(paused, state, watched):
    nodes = tuple(replace(node, availability=state) if node.id == "n-w1" else node for node in paused.nodes)
    assert math.isfinite(watch_of(replace(paused, nodes=nodes))[0].interval) == watched


def test_the_watch_finishes_when_the_last_replacement_task_is_running(paused):
    task = next(task for task in paused.workload.tasks if task.service in paused.requests.progress.counts)
    workload = replace(paused.workload, tasks=(replace(task, node="n-w2", state="starting"),))
    watch, tasks = watch_of(replace(paused, workload=workload))
    assert not watch.has_finished()

    tasks[task.id] = task
    assert watch.has_finished()


def test_a_failed_inspection_ends_the_watch_without_an_early_pass(paused):
    watch, _ = watch_of(paused, moves(paused))
    watch.inspect.side_effect = Unknown("timed out")
    assert not watch.has_finished() and watch.interval == math.inf
