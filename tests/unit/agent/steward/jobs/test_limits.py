"""No job blocks its schedule forever, and none stops running without an alarm."""

from dataclasses import replace

import pytest

from quorate.swarm.rules.service_labels import label_errors
from quorate.swarm.state.job_runs import RunPhase, runs_of
from quorate.swarm.state.services import ServiceTask

from ....job_swarm import HOUR, MIDNIGHT, JobSwarm, job_spec
from .job_steward import JobSteward, request_run


@pytest.fixture(params=[True, False], ids=["one leader", "new leaders"])
def steward(request):
    return JobSteward(JobSwarm(), request.param)


def start(steward, spec, **task):
    """Deploy the job, let its first run start at 03:00, and change that run's tasks."""
    swarm = steward.swarm
    swarm.deploy(spec)
    steward.poll(0, 3)
    swarm.all_tasks = [replace(each, **task) for each in swarm.all_tasks]
    return swarm


def last_run(swarm):
    return runs_of("report", swarm.services(), swarm.all_tasks)[-1]


def test_a_run_that_gets_no_node_is_withdrawn_and_the_corrected_job_runs(steward):
    swarm = start(steward, job_spec(), node="", state="pending", error="no suitable node")
    steward.poll(3.99)
    assert steward.codes == ["job-not-started"]

    steward.poll(4.01)

    assert steward.events == [("stop-job", "not-started"), ("fail-job", "task-failed")]
    assert steward.codes == ["job-failed"] and "no suitable node" in steward.leader.warnings[0].message
    swarm.deploy(job_spec(Env=["CORRECTED=1"]))
    assert steward.poll(9, 27) == ["report-run-1", "report-run-2"]


def test_a_run_that_never_gets_its_image_is_withdrawn(steward):
    start(steward, job_spec(), state="preparing")
    steward.poll(4.01)
    assert steward.events == [("stop-job", "not-started")]


@pytest.mark.parametrize("state", ["starting", "running"])
def test_a_run_whose_container_has_started_has_no_limit_by_default(steward, state):
    swarm = start(steward, job_spec(), state=state)
    steward.poll(26)
    assert last_run(swarm).service.replicas == 1 and steward.events == []


def test_a_task_that_waited_for_another_task_of_its_run_gets_a_full_hour(steward):
    swarm = start(steward, job_spec() | {"Mode": {"ReplicatedJob": {"MaxConcurrent": 2}}})
    swarm.all_tasks[1] = replace(swarm.all_tasks[1], node="", state="pending")
    steward.poll(8)
    swarm.end()
    steward.poll(8.9)
    assert steward.events == []
    steward.poll(9.1)
    assert last_run(swarm).phase is RunPhase.FAILED


def test_a_run_that_exceeds_its_timeout_is_stopped_once_and_fails(steward):
    swarm = start(steward, job_spec(timeout="30m"))
    steward.poll(3.49)
    assert steward.events == []

    steward.poll(3.51, 3.52)
    assert steward.events == [("stop-job", "timeout")] and not last_run(swarm).ended
    swarm.end()
    steward.poll(3.53)

    assert steward.codes == ["job-failed"]
    assert "did not finish within its quorate.job.timeout of 30m" in steward.leader.warnings[0].message
    assert not [error for service in swarm.services() for error in label_errors(service)]
    assert steward.poll(27) == ["report-run-1", "report-run-2"]


def test_a_stopped_run_fails_although_its_task_exits_with_0(steward):
    swarm = start(steward, job_spec(timeout="30m"))
    steward.poll(4)
    swarm.all_tasks = [replace(task, state="complete") for task in swarm.all_tasks]
    assert last_run(swarm).phase is RunPhase.FAILED


def test_no_run_starts_while_a_stopped_one_may_still_be_running(steward):
    start(steward, job_spec(timeout="30m"))
    assert steward.poll(4, 27) == ["report-run-1"] and steward.codes == ["job-missed"]


def test_a_run_that_finished_in_time_succeeds_however_late_the_steward_polls(steward):
    swarm = start(steward, job_spec(timeout="30m"))
    swarm.end()
    steward.poll(9)
    assert last_run(swarm).phase is RunPhase.SUCCEEDED and steward.events == []


def test_a_timeout_that_is_deployed_later_stops_the_active_run(steward):
    swarm = start(steward, job_spec())
    swarm.deploy(job_spec(timeout="1h"))
    steward.poll(5)
    assert steward.events == [("stop-job", "timeout")]


def test_a_requested_run_of_a_job_without_a_schedule_has_the_timeout(steward):
    steward.swarm.deploy(job_spec(None, timeout="90"))
    request_run(steward.swarm)
    steward.poll(0, 0.1)
    assert steward.events[-1] == ("stop-job", "timeout")


@pytest.mark.parametrize("task", [{"node": "node"}, {"state": "pending"}], ids=["hangs", "has no node"])
def test_a_task_that_docker_started_for_a_scheduled_job_has_the_same_limits(steward, task):
    swarm = steward.swarm
    swarm.deploy(job_spec(completions=1, timeout="2h"))
    own = ServiceTask("own", swarm.service("report").id, wanted="complete", created=MIDNIGHT, **task)
    swarm.all_tasks.append(own)

    steward.poll(0, 2.1, 2.2)

    assert [action for action, _ in steward.events] == ["stop-job"] and steward.codes == ["job-missed"]
    assert swarm.service("report").spec == job_spec(timeout="2h")
    swarm.end()
    assert steward.poll(3) == ["report-run-1"]


@pytest.mark.parametrize("timeout", ["0", "soon", "-1", "1.5", "400d"])
def test_an_invalid_timeout_is_reported_and_stops_nothing(steward, timeout):
    swarm = start(steward, job_spec(timeout=timeout))
    steward.poll(20)
    (error,) = label_errors(swarm.service("report"))
    assert "expected a duration from 1s to 366d" in error and steward.events == []


@pytest.mark.parametrize(
    "spec",
    [job_spec("0 3 * * * Mars/Olympus"), job_spec() | {"Mode": {"GlobalJob": {}}}],
    ids=["zone", "mode"],
)
def test_a_schedule_that_cannot_be_read_raises_the_alarm_until_it_is_removed(steward, spec):
    steward.swarm.deploy(spec)
    assert steward.poll(0, 3) == [] and steward.codes == ["job-unscheduled"]
    steward.swarm.now += HOUR
    steward.swarm.remove_service("report")
    steward.poll(4)
    assert steward.codes == []


UNPLACED = {"node": "", "state": "pending", "error": "no suitable node"}


def hourly_job(*constraints, memory=0, **container):
    spec = job_spec("0 3,4 * * *", **container)
    spec["TaskTemplate"] |= {
        "Placement": {"Constraints": list(constraints)},
        "Resources": {"Reservations": {"MemoryBytes": memory}},
    }
    return spec


def redeploy(swarm, spec):
    swarm.now += 60
    swarm.deploy(spec)


@pytest.mark.parametrize(
    "mistake",
    [
        hourly_job("node.labels.absent==true"),
        hourly_job(memory=2**50),
        hourly_job(Mounts=[{"Source": "data", "VolumeOptions": {"DriverConfig": {"Name": "absent"}}}]),
        hourly_job() | {"EndpointSpec": {"Ports": [{"PublishedPort": 80, "PublishMode": "host"}]}},
    ],
    ids=["constraint", "reservation", "volume driver", "port"],
)
@pytest.mark.parametrize("polls", [[3.1], []], ids=["at once", "at the due time"])
def test_a_run_without_a_node_gives_way_to_the_corrected_job(steward, mistake, polls):
    swarm = start(steward, mistake, **UNPLACED)
    redeploy(swarm, hourly_job())

    assert steward.poll(*polls) == ["report-run-1"]
    assert steward.poll(4) == ["report-run-1", "report-run-2"]
    assert steward.events == [("stop-job", "superseded"), ("fail-job", "task-failed")]


def test_a_run_keeps_waiting_for_a_node_if_a_deployment_changes_nothing_that_it_needs(steward):
    swarm = start(steward, hourly_job("node.role==worker"), **UNPLACED)
    redeploy(swarm, hourly_job("node.role==worker", Image="shop:2", Env=["VERSION=2"]))
    steward.poll(3.5)
    assert steward.events == []


def test_a_run_that_differs_from_an_unchanged_job_keeps_waiting(steward):
    swarm = start(steward, hourly_job(), **UNPLACED)
    run = last_run(swarm).service
    swarm.by_name[run.name] = replace(run, spec={**run.spec, "TaskTemplate": {}})
    steward.poll(3.5)
    assert steward.events == []


@pytest.mark.parametrize("state", ["preparing", "running", "complete"])
def test_a_deployment_does_not_withdraw_a_run_of_which_any_task_has_had_a_node(steward, state):
    two_tasks = {"Mode": {"ReplicatedJob": {"MaxConcurrent": 2}}}
    swarm = start(steward, hourly_job("node.role==worker") | two_tasks, state=state)
    swarm.all_tasks[1] = replace(swarm.all_tasks[1], **UNPLACED)
    redeploy(swarm, hourly_job() | two_tasks)
    steward.poll(3.5)
    assert steward.events == []


def test_a_deployment_does_not_withdraw_a_run_that_swarm_has_yet_to_place(steward):
    swarm = start(steward, hourly_job("node.role==worker"), node="", state="pending")
    redeploy(swarm, hourly_job())
    steward.poll(3.02)
    assert steward.events == []


def test_the_timeout_stops_a_task_of_dockers_that_fails_and_restarts_forever(steward):
    swarm = steward.swarm
    swarm.deploy(job_spec(completions=1, timeout="30m"))
    # Swarm keeps only the latest attempts.
    late = MIDNIGHT + HOUR - 9
    failed = ServiceTask("old", swarm.service("report").id, "node", 0, "failed", created=late, changed=late)
    swarm.all_tasks += [failed, replace(failed, id="new", state="ready", wanted="ready")]

    steward.poll(1)

    assert steward.events == [("stop-job", "timeout")]


def test_a_task_that_docker_starts_long_after_the_deployment_gets_a_full_hour(steward):
    swarm = steward.swarm
    swarm.deploy(job_spec(completions=1))
    job = swarm.service("report")
    swarm.all_tasks.append(ServiceTask("own", job.id, "node", state="preparing", created=MIDNIGHT + 2 * HOUR))
    steward.poll(2.1)
    assert steward.events == []
