"""`deploy` writes scheduled jobs so that they do not run, and refuses those that never would."""

from types import SimpleNamespace

import pytest

from quorate.operations.deploy.plan.schedules import plan_schedules
from quorate.operations.deploy.stack_specs import StackSpecs
from quorate.swarm.state.job_runs import next_run_spec

from ...job_swarm import MIDNIGHT, JobSwarm, job_spec

CURRENT = SimpleNamespace(runs_jobs=True)


def plan(spec, report=CURRENT, swarm=None):
    return plan_schedules(swarm or JobSwarm(), StackSpecs({"report": spec}), report)


def test_a_scheduled_job_is_deployed_without_completions_also_in_a_rollback():
    first = plan(job_spec(completions=1))
    assert first.specs.services == {"report": job_spec()} == plan(job_spec()).specs.services
    assert not first.problems and not first.notes and first.next_runs[0][1].endswith("T03:00:00Z")


@pytest.mark.parametrize("report", [None, SimpleNamespace(runs_jobs=False, leader="ip-10-0-0-1")])
def test_only_a_schedule_is_refused_if_the_leader_cannot_run_jobs(report):
    assert [problem.code for problem in plan(job_spec(), report).problems] == ["schedule-unsupported"]
    unscheduled = plan(job_spec(None, completions=1), report)
    assert not unscheduled.problems and unscheduled.specs.services["report"] == job_spec(None, completions=1)


@pytest.mark.parametrize(
    "spec",
    [
        job_spec("0 3 * *"),
        job_spec() | {"Mode": {"Replicated": {}}},
        job_spec() | {"Labels": {"quorate.job.shedule": "0 3 * * *"}},
        job_spec(None, Labels={"quorate.job.schedule": "0 3 * * *"}),
    ],
)
def test_an_invalid_misspelt_or_misplaced_schedule_is_refused(spec):
    assert [problem.code for problem in plan(spec).problems] == ["invalid-schedule"]


def test_a_restart_policy_on_a_scheduled_job_causes_a_warning():
    spec = job_spec()
    spec["TaskTemplate"]["RestartPolicy"] = {"Condition": "on-failure", "MaxAttempts": 3}
    assert "not retried" in plan(spec).notes[0]


def test_a_job_without_a_schedule_is_not_deployed_during_one_of_its_runs():
    swarm = JobSwarm()
    swarm.deploy(job_spec())
    swarm.create_service(next_run_spec(swarm.service("report"), swarm.services(), MIDNIGHT))
    assert not plan(job_spec(), swarm=swarm).problems
    assert [problem.code for problem in plan(job_spec(None), swarm=swarm).problems] == ["job-running"]
    swarm.end()
    assert not plan(job_spec(None), swarm=swarm).problems
