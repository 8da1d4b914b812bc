"""The steward runs a job once per due time, whatever happens to leaders, deployments and runs."""

from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import Mock, patch

import pytest

from quorate.agent.restore.jobs import reset_jobs
from quorate.agent.steward.jobs.logins import RunLogins
from quorate.errors import Unknown
from quorate.swarm.docker.job_store import JobStore
from quorate.swarm.state.followed_pins import with_followed_pin
from quorate.swarm.state.pins import Pin, with_pin
from quorate.swarm.state.services import ServiceTask, SwarmService, constraints_of

from ....job_swarm import HOUR, MIDNIGHT, JobSwarm, job_spec
from .job_steward import JobSteward, request_run


@pytest.fixture
def swarm():
    swarm = JobSwarm()
    swarm.deploy(job_spec())
    return swarm


@pytest.fixture(params=[True, False], ids=["one leader", "new leaders"])
def steward(request, swarm):
    steward = JobSteward(swarm, request.param)
    steward.poll(0)
    return steward


@pytest.fixture
def lasting(swarm):
    return JobSteward(swarm, same_leader=True)


def test_a_run_starts_on_the_current_home_of_the_service_that_its_job_follows(swarm, lasting):
    home = Pin("quorate.instance", "i-new")
    swarm.deploy(with_followed_pin(job_spec(), "db", "i-old"))
    swarm.deploy(with_pin({"Name": "db", "TaskTemplate": {"ContainerSpec": {"Image": "db"}}}, home))
    lasting.poll(0, 3)
    assert constraints_of(swarm.service("report-run-1").spec) == [home.constraint]


def test_a_job_runs_once_per_due_time_with_new_credentials_and_keeps_three_runs(swarm, steward):
    assert steward.poll(2.999) == []
    for day in range(5):
        steward.poll(24 * day + 3)
        swarm.end()
        steward.poll(24 * day + 3.5)
    assert swarm.started == [(f"report-run-{n + 1}", f"token at {(24 * n + 3) * HOUR:g}") for n in range(5)]
    assert list(swarm.by_name) == ["report", "report-run-3", "report-run-4", "report-run-5"]
    assert steward.events == steward.codes == []


def test_a_new_job_or_schedule_does_not_run_for_a_time_before_its_deployment(swarm, steward):
    swarm.now = MIDNIGHT + 2.5 * HOUR
    swarm.deploy(job_spec("0 2 * * *"))
    swarm.deploy(job_spec("0 2 * * *", name="new"))
    assert steward.poll(2.6, 4) == steward.events == []


def test_a_job_that_is_removed_and_deployed_again_makes_nothing_up(swarm, steward):
    swarm.remove_service("report")
    swarm.now = MIDNIGHT + 3.1 * HOUR
    swarm.deploy(job_spec())
    assert steward.poll(3.2) == []


def test_a_run_missed_in_an_outage_is_made_up_even_after_a_redeployment(swarm, steward):
    swarm.now = MIDNIGHT + 3.5 * HOUR
    swarm.deploy(job_spec(Env=["VERSION=2"]))
    assert steward.poll(4) == ["report-run-1"]
    assert (steward.events, steward.codes) == ([("run-job", "make-up")], [])


def test_many_missed_due_times_cause_one_make_up_run(swarm, steward):
    swarm.deploy(job_spec("*/10 * * * *"))
    steward.poll(0, 5.1)
    swarm.end()
    assert steward.poll(5.15) == ["report-run-1"]


def test_a_run_more_than_an_hour_late_is_reported_as_missed_until_one_succeeds(swarm, steward):
    assert steward.poll(4.01, 20) == []
    assert (steward.events, steward.codes) == ([("skip-job", "too-late")], ["job-missed"])
    steward.poll(27)
    swarm.end()
    steward.poll(28)
    assert (steward.events[1:], steward.codes) == ([("recover-job", "succeeded")], [])


@pytest.mark.parametrize("wanted", ["running", "shutdown"], ids=["slow", "node down"])
def test_a_due_time_is_skipped_while_the_previous_run_may_be_running(swarm, steward, wanted):
    steward.poll(3)
    swarm.all_tasks = [replace(task, wanted=wanted) for task in swarm.all_tasks]
    assert steward.poll(27) == ["report-run-1"]
    assert steward.events == [("skip-job", "overlap")]
    assert "service rm report-run-1" in steward.leader.warnings[0].message
    swarm.end()
    assert steward.poll(27.1) == ["report-run-1"] and steward.codes == []


def test_a_due_time_is_skipped_while_docker_runs_the_job_itself(swarm, steward):
    swarm.all_tasks.append(ServiceTask("own", swarm.service("report").id, wanted="complete"))
    assert steward.poll(3) == []


@pytest.mark.parametrize(
    ("state", "error", "cause"),
    [("failed", "exit (7)", "exit (7)"), ("orphaned", "", "node was lost"), ("shutdown", "", "was stopped")],
)
def test_a_failed_run_is_reported_once_and_not_retried(swarm, steward, state, error, cause):
    steward.poll(3)
    swarm.end(state, error)
    assert steward.poll(3.1, 3.2) == ["report-run-1"]
    assert (steward.events, steward.codes) == ([("fail-job", "task-failed")], ["job-failed"])
    assert cause in steward.leader.warnings[0].message


def test_a_run_that_finds_no_node_for_ten_minutes_is_reported(swarm, steward):
    steward.poll(3)
    swarm.all_tasks = [replace(swarm.all_tasks[0], state="pending", node="", error="no suitable node")]
    steward.poll(3.1)
    assert steward.codes == []
    steward.poll(3.2)
    assert steward.codes == ["job-not-started"] and "no suitable node" in steward.leader.warnings[0].message


def test_a_run_that_a_user_removes_is_not_started_again(swarm, steward):
    steward.poll(3)
    swarm.remove_service("report-run-1")
    assert steward.poll(3.1) == ["report-run-1"]


def test_a_leader_that_fails_between_the_run_and_its_record_causes_no_second_run(swarm, steward):
    with patch.object(swarm, "label_config", side_effect=Unknown("no leader")):
        steward.poll(3)
    swarm.end()
    assert steward.poll(3.1) == ["report-run-1"] and steward.events == []


def test_a_deposed_leader_with_stale_reads_cannot_start_a_second_run(swarm, steward):
    services, configs = swarm.services(), list(swarm._configs.values())
    steward.poll(3)
    with patch.multiple(swarm, services=lambda label=None: services, configs=lambda *_: configs):
        steward.elect().step()
    assert len(swarm.started) == 1


def test_a_run_waits_for_ecr_and_is_reported_meanwhile(swarm, lasting):
    working, lasting.login = lasting.login, Mock(side_effect=Unknown("ecr is unreachable"))
    assert lasting.poll(0, 3, 3.01) == [] and lasting.codes == ["job-not-started"]
    lasting.login = working
    assert lasting.poll(3.02) == ["report-run-1"] and lasting.codes == []


def test_a_requested_run_starts_once_and_a_due_time_does_not_overlap_it(swarm, steward):
    swarm.now = MIDNIGHT + 3 * HOUR
    request_run(swarm)
    assert steward.poll(3) == ["report-run-1"]
    assert steward.events == [("run-job", "requested"), ("skip-job", "overlap")]


def test_an_expired_request_is_removed_without_running(swarm, steward):
    request_run(swarm)
    assert steward.poll(0.02) == [] and list(swarm.by_name) == ["report"]


def test_a_job_without_a_schedule_runs_on_request_and_raises_no_alarm(swarm, steward):
    swarm.deploy(job_spec(None, completions=1))
    request_run(swarm)
    steward.poll(0)
    swarm.end("failed", "exit (1)")
    assert steward.poll(3) == ["report-run-1"] and steward.codes == [] and not swarm._configs


@pytest.mark.parametrize("hour", [2, 3], ids=["only a record", "with a run"])
def test_a_removed_job_is_cleaned_up_only_after_stack_rm_has_had_time_to(swarm, lasting, hour):
    runs = lasting.poll(0, hour)
    swarm.remove_service("report")
    lasting.poll(3.1, 3.101)
    assert list(swarm.by_name) == runs and swarm._configs
    lasting.changed = False
    lasting.poll(3.11)
    assert not swarm.by_name and not swarm._configs


def test_an_active_run_continues_while_a_deployment_recreates_its_job(swarm, lasting):
    lasting.poll(0, 3)
    for hour in (3.1, 3.2):
        swarm.remove_service("report")
        lasting.poll(hour)
        swarm.deploy(job_spec())
        lasting.poll(hour + 0.01)
    assert sorted(swarm.by_name) == ["report", "report-run-1"]


@pytest.mark.parametrize("job", ["report", "gone"])
@pytest.mark.parametrize("number", ["nightly", "", "1"])
def test_a_users_service_with_the_labels_of_a_run_is_left_alone(swarm, lasting, job, number):
    labels = {"quorate.job.name": job, "quorate.job.run": number}
    swarm.deploy({"Name": "mine", "Labels": labels, "Mode": {"Replicated": {"Replicas": 0}}})
    assert lasting.poll(0, 1, 2) == [] and "mine" in swarm.by_name


def test_a_malformed_record_is_replaced_and_repeats_no_run(swarm, steward):
    steward.poll(3)
    swarm.end()
    (config,) = swarm._configs.values()
    swarm.label_config(config, {"quorate.job.record": "{"})
    assert steward.poll(3.1) == ["report-run-1"]
    assert JobStore(swarm).load()["report"].handled == MIDNIGHT + 3 * HOUR


@pytest.mark.parametrize("backup_hour", [2.5, 3])
def test_a_restore_repeats_no_run_that_the_lost_cluster_may_have_made(swarm, steward, backup_hour):
    before = steward.poll(backup_hour)
    reset_jobs(swarm, swarm.services(), MIDNIGHT + 3.5 * HOUR)
    assert steward.poll(3.6) == before and list(swarm.by_name) == ["report"]
    assert len(steward.poll(27)) == len(before) + 1


def test_an_idle_scheduler_polls_once_a_minute_and_wakes_up_at_the_due_time(swarm, lasting):
    lasting.changed = False
    lasting.poll(2.99)
    reads = swarm.reads
    lasting.poll(2.991, 2.999)
    assert swarm.reads == reads and lasting.leader.next_step == pytest.approx(3.6, abs=0.01)
    assert lasting.poll(3) == ["report-run-1"]


def test_a_cluster_without_jobs_never_lists_all_services_for_the_scheduler(swarm, lasting):
    swarm.remove_service("report")
    with patch.object(swarm, "services", wraps=swarm.services) as services:
        lasting.poll(0)
    assert all(call.kwargs["label"] for call in services.call_args_list) and lasting.codes == []


def test_a_run_gets_an_ecr_token_only_for_the_accounts_registry():
    host = "1.dkr.ecr.us-east-1.amazonaws.com"
    logins = RunLogins(Mock(registry_login=lambda _: SimpleNamespace(header="new")), "10.0.0.1", Mock())
    own, other = (SwarmService("s", 1, job_spec(Image=f"{name}/shop")) for name in (host, "ghcr.io"))
    with patch("quorate.agent.steward.jobs.logins.stored_login", return_value="stored"):
        with pytest.raises(Unknown, match="plan"):
            logins.header(own)
        assert logins.header(other) == "stored"
        logins.registry = host
        assert (logins.header(own), logins.header(other)) == ("new", "stored")
