"""`deploy` writes scheduled jobs so that they do not run, and refuses those that never would."""

import zoneinfo
from importlib.resources import files

import pytest

from quorate.deploy.plan.schedules import plan_schedules
from quorate.deploy.stack_specs import StackSpecs
from quorate.swarm.state.job_runs import next_run_spec

from ...memory_swarm.cluster import IMAGE
from ..job_swarm import MIDNIGHT, JobSwarm, job_spec


def plan(spec, swarm=None):
    return plan_schedules(swarm or JobSwarm(), StackSpecs({"report": spec}))


def test_a_scheduled_job_is_deployed_without_completions_also_in_a_rollback():
    first = plan(job_spec(completions=1))
    assert first.specs.services == {"report": job_spec()} == plan(job_spec()).specs.services
    assert not first.findings and first.next_runs[0][1].endswith("T03:00:00Z")


def test_a_job_without_a_schedule_is_deployed_as_written():
    unscheduled = plan(job_spec(None, completions=1))
    assert not unscheduled.findings and unscheduled.specs.services["report"] == job_spec(None, completions=1)


@pytest.mark.parametrize(
    "spec",
    [
        job_spec("0 3 * *"),
        job_spec(timeout="soon"),
        job_spec(None, timeout="1m") | {"Mode": {"Replicated": {}}},
        job_spec() | {"Mode": {"Replicated": {}}},
        job_spec() | {"Labels": {"quorate.job.shedule": "0 3 * * *"}},
        job_spec(None, Labels={"quorate.job.schedule": "0 3 * * *"}),
    ],
)
def test_an_invalid_misspelt_or_misplaced_schedule_is_refused(spec):
    assert [problem.code for problem in plan(spec).findings] == ["invalid-schedule"]


def test_a_restart_policy_on_a_scheduled_job_causes_a_warning():
    spec = job_spec()
    spec["TaskTemplate"]["RestartPolicy"] = {"Condition": "on-failure", "MaxAttempts": 3}
    assert "not retried" in plan(spec).findings[0].message


def test_a_job_without_a_schedule_is_not_deployed_during_one_of_its_runs():
    swarm = JobSwarm()
    swarm.deploy(job_spec())
    swarm.create_service(next_run_spec(swarm.service("report"), swarm.services(), MIDNIGHT))
    assert not plan(job_spec(), swarm=swarm).findings
    assert [problem.code for problem in plan(job_spec(None), swarm=swarm).findings] == ["job-running"]
    swarm.end()
    assert not plan(job_spec(None), swarm=swarm).findings


def scaled(times):
    labels = {"quorate.scale.max": "5", "quorate.scale.schedule": f"0 7 * * * UTC min=3; {times} min=2"}
    return job_spec() | {"Mode": {"Replicated": {}}, "Labels": labels}


@pytest.mark.parametrize(
    ("spec", "codes"),
    [
        (job_spec("0 3 * * * Europe/Berlin"), []),
        (job_spec("@daily"), []),
        (job_spec("0 3 * * * utc"), []),
        (job_spec("0 3 * * * US/Eastern"), []),
        (job_spec(timeout="1h"), []),
        (job_spec(None, timeout="1h"), []),
        (job_spec("*/90 * * * *"), ["schedule-step"]),
        (job_spec(None, completions=1, timeout="1h"), ["ignored-setting"]),
        (scaled("@daily UTC"), []),
        (scaled("0 */36 * * * UTC"), ["schedule-step"]),
    ],
)
def test_only_a_schedule_or_timeout_that_misleads_has_a_finding(spec, codes):
    assert [finding.code for finding in plan(spec).findings] == codes


def test_the_machines_own_time_zone_is_a_hazard(tmp_path):
    (tmp_path / "localtime").write_bytes(files("tzdata").joinpath("zoneinfo/UTC").read_bytes())
    zoneinfo.reset_tzpath([tmp_path])
    try:
        (finding,) = plan(job_spec("0 4 * * * localtime")).findings
    finally:
        zoneinfo.reset_tzpath()
    assert (finding.level, finding.code) == ("hazard", "schedule-zone")


@pytest.mark.parametrize(
    ("schedule", "code", "codes", "text"),
    [
        ("* * * * * US/Eastern", 0, [], "its next run is at"),
        ("*/90 * * * *", 1, ["schedule-step"], "the minute '*/90' matches once in every hour"),
        ("0 0 3 * * *", 1, ["invalid-schedule"], "Write the times as '0 3 * * *'"),
    ],
)
def test_deploy_explains_a_schedule_once(cluster, schedule, code, codes, text):
    labels = {"quorate.job.schedule": schedule, "quorate.job.timeout": "10m"}
    job = {"image": IMAGE, "deploy": {"mode": "replicated-job", "labels": labels}}

    result = cluster.deploy(cluster.file({"report": job}), "--json")

    assert result.code == code and text in result.output
    assert [finding["code"] for finding in result.document["findings"]] == codes
