"""No job blocks its schedule forever, and none stops running without an alarm."""

from dataclasses import replace

import pytest

from quorate.swarm.rules.service_labels import label_errors
from quorate.swarm.state.job_runs import RunPhase, runs_of
from quorate.swarm.state.services import ServiceTask

from ....job_swarm import HOUR, MIDNIGHT, JobSwarm, job_spec
from .test_scheduler import Steward, request_run


@pytest.fixture(params=[True, False], ids=["one leader", "new leaders"])
def steward(request):
    return Steward(JobSwarm(), request.param)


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


def test_a_corrected_job_waits_at_most_an_hour_for_a_run_with_the_old_settings(steward):
    swarm = start(steward, job_spec("* 3,4 * * *", timeout="5s"), node="", state="pending")
    swarm.deploy(job_spec("* 3,4 * * *", Env=["CORRECTED=1"]))
    assert steward.poll(3.1, 3.9) == ["report-run-1"]
    assert steward.poll(4.01, 4.02) == ["report-run-1", "report-run-2"]
