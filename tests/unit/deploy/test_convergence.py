"""A deploy ends when every service has converged or failed. The inputs use the engine's format."""

from __future__ import annotations

import pytest

from quorate.deploy.follow.convergence import Convergence, ServiceProgress, has_converged
from quorate.swarm.state.stacks import StackState, read_stack

from .engine_objects import NODES, crashes, service, task


class Scenario:
    """Tracks these services from the moment they are written."""

    def __init__(self, *services: dict, before: StackState | None = None) -> None:
        self.services = services
        names = [service["ID"] for service in services]
        self.convergence = Convergence(names, before or StackState(), read_stack(services, [], NODES))

    def at(self, seconds: float, *tasks: dict, services: list[dict] | None = None) -> ServiceProgress:
        """Return the progress of the last service by name, given that the engine lists these tasks."""
        stack = read_stack(self.services if services is None else services, tasks, NODES)
        return self.convergence.look(stack, seconds)[-1]


def test_a_deployed_service_converges_after_the_same_tasks_run_for_five_seconds() -> None:
    scenario = Scenario(web := service())
    polls = [(0, "a"), (4, "a"), (5, "b"), (9, "b"), (10, "b")]
    assert [scenario.at(at, task(name, web)).state for at, name in polls] == ["converging"] * 4 + [
        "converged"
    ]


def test_deploy_waits_for_the_update_monitor_period_if_it_is_longer_than_usual() -> None:
    web = service()
    web["Spec"]["UpdateConfig"] = {"Monitor": 60 * 10**9}
    scenario = Scenario(web)
    assert [scenario.at(at, task("a", web)).state for at in (0, 59, 60)] == ["converging"] * 2 + ["converged"]


@pytest.mark.parametrize(
    "tasks",
    [
        [task("former spec", service(image="old"))],
        [task("new", service()), task("former spec, beside it", service(image="old"))],
        [task("on a node that is down", service(), DesiredState="shutdown")],
        [task("not healthy yet", service(), "starting")],
    ],
    ids=lambda tasks: tasks[-1]["ID"],
)
def test_deploy_counts_only_running_tasks_of_the_current_service_spec_as_ready(tasks: list[dict]) -> None:
    scenario = Scenario(service())
    assert [scenario.at(at, *tasks).state for at in (0, 100)] == ["converging"] * 2


def test_a_task_that_keeps_running_after_a_constraint_change_counts_as_ready() -> None:
    scenario = Scenario(service(Placement={"Constraints": ["node.role==worker"]}))
    assert [scenario.at(at, task("a", service())).state for at in (0, 5)][-1] == "converged"


def test_three_crashes_of_one_replica_fail_a_deploy_even_if_swarm_prunes_the_tasks() -> None:
    scenario = Scenario(web := service())
    progress = [scenario.at(at, crash) for at, crash in enumerate(crashes(web, 3))]
    assert [poll.state for poll in progress] == ["converging", "converging", "failed"]
    assert vars(progress[-1].task) == {
        "id": "t2",
        "name": "web.1",
        "node": "ip-1",
        "error": "task: non-zero exit (3)",
    }


def test_one_crash_of_each_replica_does_not_fail_a_deploy() -> None:
    scenario = Scenario(web := service(replicas=3))
    assert (
        scenario.at(0, *(task(f"t{slot}", web, "failed", slot) for slot in (1, 2, 3))).state == "converging"
    )


def test_deploy_ignores_task_crashes_from_before_it_started() -> None:
    web = service()
    scenario = Scenario(web, before=read_stack([web], crashes(web, 3), NODES))
    assert scenario.at(0, *crashes(web, 4)).state == "converging"


def test_deploy_gives_a_failed_service_another_attempt_when_another_one_converges() -> None:
    scenario = Scenario(db := service("db"), web := service())
    assert scenario.at(0, task("d", db), *crashes(web, 3)).state == "failed"
    assert scenario.at(5, task("d", db), *crashes(web, 3)).state == "converging"
    assert scenario.at(9, task("d", db), *crashes(web, 4)).state == "failed"


@pytest.mark.parametrize(
    ("policy", "state", "count"),
    [
        ({"Condition": "none"}, "failed", 1),
        ({"MaxAttempts": 1}, "failed", 2),
    ],
)
def test_a_deploy_fails_at_once_if_swarm_will_not_restart_a_failed_task(
    policy: dict, state: str, count: int
) -> None:
    scenario = Scenario(web := service(RestartPolicy=policy))
    ended = [task(f"t{number}", web, state) for number in range(count)]
    assert [scenario.at(0, *ended[:-1]).state, scenario.at(1, *ended).state] == ["converging", "failed"]


def test_deploy_lets_a_task_stay_unschedulable_for_thirty_seconds() -> None:
    scenario = Scenario(web := service())
    waiting = task("a", web, "pending", error="no suitable node")
    assert [scenario.at(at, waiting).state for at in (10, 39, 40)] == ["converging", "converging", "failed"]
    assert scenario.at(41, waiting).task.error == "no suitable node"


@pytest.mark.parametrize(
    ("now", "reason"),
    [
        ([service(update="paused")], "paused"),
        ([service(update="rollback_completed", image="old")], "rolling back the update"),
    ],
)
def test_a_paused_or_rolled_back_update_fails_the_deploy_and_names_the_task(
    now: list[dict], reason: str
) -> None:
    scenario = Scenario(web := service())
    found = scenario.at(0, task("old", service(image="old")), *crashes(web, 1), services=now)
    assert (found.state, found.task.id) == ("failed", "t0")
    assert reason in found.reason


@pytest.mark.parametrize("now", [[], [service(image="theirs")]])
def test_a_concurrent_update_or_removal_by_another_client_fails_the_deploy(now: list[dict]) -> None:
    scenario = Scenario(service())
    found = [scenario.at(at, task("a", service(image="theirs")), services=now) for at in (0, 100)][-1]
    assert (found.state, found.reason[:14]) == ("failed", "another client")


def test_a_job_converges_when_the_tasks_of_its_current_run_complete() -> None:
    job = {**service(), "JobStatus": {"JobIteration": {"Index": 2}}}
    job["Spec"]["Mode"] = {"ReplicatedJob": {"MaxConcurrent": 1, "TotalCompletions": 1}}
    scenario = Scenario(job)
    previous, current = (task(f"t{run}", job, "complete", JobIteration={"Index": run}) for run in (1, 2))
    assert [scenario.at(at, previous).state for at in (0, 10)] == ["converging"] * 2
    assert [scenario.at(at, previous, current).state for at in (20, 30)][-1] == "converged"


def test_a_global_service_converges_once_it_has_a_running_task_on_each_assigned_node() -> None:
    logs = service()
    logs["Spec"]["Mode"] = {"Global": {}}
    scenario = Scenario(logs)
    found = scenario.at(0, task("a", logs, slot=0), task("b", logs, "preparing", slot=0, NodeID="n2"))
    assert (found.ready, found.wanted) == (1, 2)


def test_deploy_does_not_report_a_crash_looping_stack_as_healthy_between_crashes() -> None:
    web, previous = service(), service(image="old")
    histories = [crashes(previous, 1), crashes(web, 1)]
    found = [has_converged(read_stack([web], [*history, task("a", web)], NODES)) for history in histories]
    assert found == [True, False]


def test_rejected_tasks_fail_a_deploy_only_after_the_wait_for_a_registry_login() -> None:
    scenario = Scenario(web := service())
    rejected = [task(f"t{number}", web, "rejected") for number in range(4)]
    paused = [service(update="paused")]
    assert [scenario.at(at, *rejected[:3], services=paused).state for at in (0, 14, 15)] == [
        "converging",
        "converging",
        "failed",
    ]
    assert scenario.at(60, *rejected[:3], task("pulls", web, "preparing")).state == "converging"
    assert scenario.at(61, *rejected).state == "failed"


@pytest.mark.parametrize("condition", ["none", "on-failure", "any"])
@pytest.mark.parametrize("redeploy", [False, True])
def test_deploy_treats_exit_code_0_as_completion_unless_the_task_restarts(condition, redeploy):
    once = service(RestartPolicy={"Condition": condition})
    done = task("done", once, "complete")
    scenario = Scenario(once, before=read_stack([once], [done] * redeploy, NODES))
    assert [scenario.at(at, done).state for at in (0, 5)][-1] == (
        "converging" if condition == "any" else "converged"
    )


@pytest.mark.parametrize(("image", "state"), [("new", "converged"), ("old", "failed")])
def test_an_update_paused_by_a_clean_exit_fails_only_if_it_skipped_a_replica(image, state):
    policy = {"Condition": "none"}
    once = service(replicas=2, update="paused", RestartPolicy=policy)
    once["UpdateStatus"]["Message"] = "update paused due to failure or early termination of task t1"
    tasks = (
        task("t1", once, "complete"),
        task("t2", service(image=image, RestartPolicy=policy), "complete", 2),
    )
    scenario = Scenario(once)
    assert [scenario.at(at, *tasks).state for at in (0, 5)][-1] == state


def test_redeploying_a_failed_run_once_service_does_not_wait_for_the_timeout():
    once = service(RestartPolicy={"Condition": "none"})
    scenario = Scenario(once, before=read_stack([once], crashes(once, 1), NODES))
    assert [scenario.at(at, *crashes(once, 1)).state for at in (0, 5)] == ["converging", "failed"]


def test_deploy_lets_a_task_stay_pending_while_a_pool_grows():
    stack = read_stack([web := service()], [task("a", web, "pending", error="no suitable node")], NODES)
    convergence = Convergence(["web"], StackState(), stack, ["web"])
    assert [convergence.look(stack, at)[0].state for at in (0, 600)] == ["converging"] * 2


@pytest.mark.parametrize(("delay", "state"), [(59, "converging"), (60, "converged")])
def test_a_periodic_service_that_awaits_its_next_run_has_converged(delay, state):
    report = service(RestartPolicy={"Delay": delay * 10**9})
    tasks = task("done", report, "complete"), task("next", report, "ready", DesiredState="ready")
    scenario = Scenario(report)
    assert [scenario.at(at, *tasks).state for at in (0, 5)] == ["converging", state]
    assert has_converged(read_stack([report], tasks, NODES)) == (state == "converged")


@pytest.mark.parametrize("state", ["complete", "failed"])
def test_deploy_does_not_wait_for_an_old_run_of_a_global_service_on_a_drained_node(state):
    old, new = (service(image=image, RestartPolicy={"Condition": "none"}) for image in ("old", "new"))
    new["Spec"]["Mode"] = {"Global": {}}
    tasks = task("earlier", old, state, slot=0, NodeID="drained"), task("done", new, "complete", slot=0)
    scenario = Scenario(new)
    assert [scenario.at(at, *tasks).state for at in (0, 5)] == ["converging", "converged"]
