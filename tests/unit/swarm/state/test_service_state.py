"""The state of a service, from task histories as SwarmKit writes them."""

from dataclasses import replace

import pytest

from quorate.swarm.state.service_state import EVICTED, RECOVERY_SECONDS, Phase, service_state
from quorate.swarm.state.services import ServiceTask, SwarmService, read_task

REPLICATED, GLOBAL = {"Replicated": {"Replicas": 1}}, {"Global": {}}
JOB, GLOBAL_JOB = {"ReplicatedJob": {"TotalCompletions": 1}}, {"GlobalJob": {}}
HOURLY, NEVER, ON_FAILURE = {"Delay": 3600 * 10**9}, {"Condition": "none"}, {"Condition": "on-failure"}
EXIT_1 = "task: non-zero exit (1)"


def make_service(mode=REPLICATED, policy=None, **fields):
    template = {"ContainerSpec": {"Image": "app:2"}, "RestartPolicy": policy or {}}
    return SwarmService("s", 1, {"Name": "app", "Mode": mode, "TaskTemplate": template}, **fields)


def history(service, text, step=45, **fields):
    """Build one slot's tasks, oldest first, from `state/desired state` pairs."""
    tasks = []
    for index, pair in enumerate(text.split()):
        state, _, wanted = pair.partition("/")
        error = {"failed": EXIT_1, "rejected": "No such image", "pending": "no suitable node"}.get(state, "")
        values = {"node": "n1", "slot": 1, "error": error, "template": service.template} | fields
        times = {"created": index * step, "changed": (index + 1) * step}
        tasks.append(
            ServiceTask(f"t{index}", "s", state=state, wanted=wanted or "shutdown", **values, **times)
        )
    return tasks


@pytest.mark.parametrize(
    ("mode", "policy", "tasks", "phase", "reruns"),
    [
        (REPLICATED, None, "", Phase.STARTING, False),
        (REPLICATED, None, "preparing/running", Phase.STARTING, False),
        (REPLICATED, None, "pending/running", Phase.UNSCHEDULABLE, False),
        (REPLICATED, None, "failed running/running", Phase.RUNNING, False),
        (REPLICATED, None, "running/running rejected ready/ready", Phase.RUNNING, False),
        (REPLICATED, None, "failed ready/ready", Phase.FAILING, False),
        (REPLICATED, None, "rejected/ready", Phase.FAILING, False),
        (REPLICATED, None, "complete ready/ready", Phase.FAILING, False),
        (REPLICATED, None, "running/shutdown ready/ready", Phase.STARTING, False),
        (REPLICATED, None, "failed failed failed running/running", Phase.CRASH_LOOPING, False),
        (REPLICATED, {"Delay": 59 * 10**9}, "complete " * 3 + "ready/ready", Phase.CRASH_LOOPING, False),
        (REPLICATED, {"Delay": 60 * 10**9}, "complete " * 3 + "ready/ready", Phase.WAITING, True),
        (REPLICATED, HOURLY, "complete/running", Phase.WAITING, True),
        (REPLICATED, HOURLY, "ready/ready", Phase.WAITING, True),
        (REPLICATED, HOURLY, "complete orphaned/ready", Phase.WAITING, True),
        (REPLICATED, HOURLY, "complete orphaned ready/ready", Phase.WAITING, True),
        (REPLICATED, HOURLY, "complete running/running", Phase.RUNNING, False),
        (REPLICATED, HOURLY, "complete failed ready/ready", Phase.FAILING, False),
        (REPLICATED, HOURLY, "failed failed failed complete ready/ready", Phase.WAITING, True),
        (REPLICATED, HOURLY, "running/shutdown ready/ready", Phase.STARTING, False),
        (REPLICATED, ON_FAILURE, "failed complete", Phase.FINISHED, True),
        (REPLICATED, ON_FAILURE, "complete/running", Phase.FINISHED, True),
        (REPLICATED, ON_FAILURE, "complete running/running", Phase.RUNNING, False),
        (REPLICATED, NEVER, "complete", Phase.FINISHED, True),
        (REPLICATED, NEVER, "complete failed", Phase.FAILED, True),
        (REPLICATED, NEVER, "shutdown", Phase.FAILED, True),
        (REPLICATED, {"MaxAttempts": 2}, "failed failed failed", Phase.FAILED, True),
        ({"Replicated": {"Replicas": 0}}, NEVER, "complete/remove", Phase.IDLE, False),
        (GLOBAL, None, "", Phase.IDLE, False),
        (GLOBAL, None, "failed shutdown", Phase.IDLE, False),
        (GLOBAL, None, "rejected preparing/ready", Phase.FAILING, False),
        (GLOBAL, NEVER, "complete", Phase.FINISHED, True),
        (GLOBAL, NEVER, "failed", Phase.FAILED, True),
        (GLOBAL, HOURLY, "complete ready/ready", Phase.WAITING, True),
        (JOB, None, "running/complete", Phase.RUNNING, True),
        (JOB, HOURLY, "complete/complete", Phase.FINISHED, True),
        (JOB, NEVER, "failed", Phase.FAILED, True),
        (GLOBAL_JOB, None, "failed ready/ready", Phase.FAILING, True),
        (GLOBAL_JOB, None, "complete/complete", Phase.FINISHED, True),
    ],
)
def test_a_services_health_phase_is_derived_from_its_task_history(mode, policy, tasks, phase, reruns):
    service = make_service(mode, policy)
    state = service_state(service, reversed(history(service, tasks)), now=200)
    assert state.phase == phase
    assert service.is_job or any(slot.ended for slot in state.slots) == reruns
    assert bool(state.cause) != state.healthy


def test_a_service_counts_as_crash_looping_until_a_task_has_run_for_ten_minutes():
    service = make_service()
    tasks = history(service, "failed failed failed running/running", step=500)
    state = service_state(service, tasks, now=1500 + RECOVERY_SECONDS)
    assert state.cause == f"at least 3 consecutive tasks have failed, the last with: {EXIT_1}"
    assert (state.task.id, state.ready) == ("t2", 1)
    assert service_state(service, tasks, now=1510 + RECOVERY_SECONDS).phase is Phase.RUNNING


@pytest.mark.parametrize(
    "fields", [{"step": 700}, {"error": EVICTED}, {"template": {"ContainerSpec": {"Image": "app:1"}}}]
)
def test_rare_failures_evictions_and_tasks_of_earlier_specs_are_not_a_crash_loop(fields):
    service = make_service()
    tasks = history(service, "rejected rejected rejected running/running", **fields)
    assert service_state(service, tasks, now=tasks[-1].created).phase is Phase.RUNNING


def test_the_state_of_a_periodic_service_includes_its_last_and_next_run():
    service = make_service(policy=HOURLY)
    state = service_state(service, history(service, "complete ready/ready"))
    assert (state.last_run, state.next_run) == (0, 3645)


@pytest.mark.parametrize(
    ("mode", "policy", "text"),
    [(REPLICATED, HOURLY, "complete ready/ready"), (REPLICATED, NEVER, "complete"), (JOB, NEVER, "complete")],
)
def test_a_task_that_its_node_reports_again_is_not_a_new_run(mode, policy, text):
    service = make_service(mode, policy)
    tasks = [replace(task, created=task.created + 1) for task in history(service, text)]
    reported_again = [replace(task, changed=9000) for task in tasks]
    assert service_state(service, reported_again).last_run == service_state(service, tasks).last_run < 9000


@pytest.mark.parametrize(
    ("exited", "replaced", "reported", "began"),
    [(45, 2000, 2010, 0), (45, 5000, 45, 0), (3645, 5000, 3645, 3600), (3645, 5000, 5010, 3600)],
    ids=["first run, rejoined", "first run", "delayed run", "delayed run, rejoined"],
)
def test_a_waiting_task_that_is_lost_with_its_node_is_not_a_new_run(exited, replaced, reported, began):
    service = make_service(policy=HOURLY)
    ran, waiting = history(service, "complete ready/ready", step=exited)
    # Swarm deletes the task that waited on a removed node, and creates another.
    later = [replace(ran, changed=reported), replace(waiting, created=replaced)]
    assert service_state(service, later).last_run == service_state(service, [ran, waiting]).last_run == began


@pytest.mark.parametrize("text", ["rejected/ready", "rejected rejected rejected ready/ready"])
def test_a_failed_pull_names_the_node_and_tells_whether_another_has_the_image(text):
    service = make_service({"Replicated": {"Replicas": 2}})
    failing = history(service, text, error="No such image: app:2")
    running = history(service, "running/running", slot=2, node="n2")
    assert "node n1 could not pull app:2. Check that the image" in service_state(service, failing, 200).cause
    assert "app:2, which another node has" in service_state(service, failing + running, 200).cause


def test_a_service_has_its_worst_replicas_state_and_an_update_reruns_finished_ones():
    service = make_service({"Replicated": {"Replicas": 2}}, ON_FAILURE)
    state = service_state(service, history(service, "complete") + history(service, "pending/running", slot=2))
    assert (state.phase, state.cause) == (Phase.UNSCHEDULABLE, "no suitable node")
    assert (state.ready, state.desired, state.has_finished_work) == (1, 2, True)


def test_a_jobs_state_depends_only_on_its_current_run():
    service = make_service(JOB, iteration=7)
    assert service_state(service, history(service, "complete/complete", iteration=6)).phase is Phase.STARTING
    assert service_state(service, history(service, "complete/complete", iteration=7)).phase is Phase.FINISHED


def test_task_timestamps_with_nanoseconds_are_parsed():
    status = {"Timestamp": "1970-01-01T00:00:02.500000789Z"}
    task = read_task({"ID": "t", "CreatedAt": "1970-01-01T00:00:01Z", "Status": status})
    assert (task.created, task.changed) == (1, 2.5)


@pytest.mark.parametrize(
    ("tasks", "step", "now", "stuck"),
    [
        ("rejected rejected/ready", 1, 5, False),
        ("rejected rejected/ready", 1, 11, True),
        ("rejected rejected preparing/running", 1, 600, False),
        ("rejected rejected preparing/running", 30, 61, True),
        ("rejected rejected rejected rejected/ready", 1, 4, True),
        ("rejected rejected rejected shutdown rejected/ready", 30, 151, False),
        ("failed failed failed failed ready/ready", 30, 151, False),
    ],
)
def test_a_replica_counts_as_unable_to_start_after_repeated_task_rejections(tasks, step, now, stuck):
    service = make_service()
    (slot,) = service_state(service, history(service, tasks, step)).slots
    assert slot.cannot_start(now) == stuck


@pytest.mark.parametrize(
    ("policy", "tasks", "finished"),
    [
        (HOURLY, "complete running/running", True),
        (HOURLY, "running/running", False),
        (NEVER, "failed", True),
        ({"MaxAttempts": 1}, "failed failed", False),
    ],
)
def test_a_service_has_finished_work_only_if_a_run_completed_or_it_never_restarts(policy, tasks, finished):
    service = make_service(policy=policy)
    assert service_state(service, history(service, tasks)).has_finished_work == finished


@pytest.mark.parametrize(
    ("policy", "kept", "removed", "phase"),
    [
        (None, "running/running", "shutdown", Phase.RUNNING),
        (None, "running/running", "failed failed failed running/remove", Phase.RUNNING),
        (NEVER, "running/running", "shutdown", Phase.RUNNING),
        (ON_FAILURE, "running/running", "complete", Phase.RUNNING),
        (NEVER, "complete", "shutdown shutdown", Phase.FINISHED),
        (ON_FAILURE, "complete", "failed failed", Phase.FINISHED),
    ],
)
def test_a_services_state_ignores_the_task_history_of_a_removed_replica(policy, kept, removed, phase):
    service = make_service(policy=policy)
    tasks = history(service, removed) + history(service, kept, slot=2)
    state = service_state(service, tasks, now=200)
    assert (state.phase, [slot.name for slot in state.slots]) == (phase, ["2"])
    assert state.has_finished_work == (phase is Phase.FINISHED)


def test_a_task_that_has_not_started_is_not_called_ready():
    service = make_service()
    state = service_state(service, history(service, "running/shutdown ready/ready"))
    assert state.cause == "a task is waiting to start"
