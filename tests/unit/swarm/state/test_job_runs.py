"""The spec of a job's run, and how other features treat runs."""

from dataclasses import replace

import pytest

from quorate.swarm.rules.service_labels import label_errors
from quorate.swarm.state import occupancy
from quorate.swarm.state.job_runs import next_run_spec, run_spec, schedule_error, template_spec
from quorate.swarm.state.reruns import rerun_reason
from quorate.swarm.state.service_state import Phase, service_state
from quorate.swarm.state.services import Leaving, SwarmService, fate_on_drain
from quorate.swarm.state.stacks import read_stack

from ...job_swarm import HOUR, MIDNIGHT, JobSwarm, job_spec


def job(**changes):
    return SwarmService("id", 1, job_spec() | changes)


def test_a_run_has_the_task_count_of_its_job_and_never_restarts():
    deployed = job(Mode={"ReplicatedJob": {"MaxConcurrent": 3, "TotalCompletions": 3}})
    template = job(**template_spec(deployed))
    run = SwarmService("run", 1, run_spec(template, 1, MIDNIGHT))
    assert template.spec["Mode"]["ReplicatedJob"]["TotalCompletions"] == 0
    assert (run.replicas, run.restart_condition, run.run_of) == (3, "none", "report")


def test_every_run_mounts_the_volume_named_after_its_job_and_keeps_its_command():
    text = "{{ .Service.Name }}-{{.Task.Slot}}"
    spec = run_spec(job(**job_spec(Mounts=[{"Source": text}], Args=[text])), 7)
    container = spec["TaskTemplate"]["ContainerSpec"]
    assert (container["Mounts"], container["Args"]) == ([{"Source": "report-{{.Task.Slot}}"}], [text])


def test_run_names_fit_swarms_limit_and_avoid_other_services():
    names = {run_spec(job(Name="a" * 62 + last), 10**6)["Name"] for last in "bc"}
    assert [len(name) for name in names] == [63, 63]
    assert next_run_spec(job(), [job(Name="Report-run-1")], MIDNIGHT)["Name"] == "report-run-2"


@pytest.mark.parametrize(
    ("mode", "reason"),
    [
        ({"Replicated": {}}, "it is not a job"),
        ({"GlobalJob": {}}, "it is a global job"),
        ({"ReplicatedJob": {"MaxConcurrent": 2, "TotalCompletions": 9}}, "more completions"),
    ],
)
def test_a_schedule_on_anything_but_a_plain_replicated_job_is_an_invalid_label(mode, reason):
    assert reason in schedule_error(job(Mode=mode))
    assert list(label_errors(job(Mode=mode))) == [schedule_error(job(Mode=mode))]


def test_no_feature_moves_updates_or_stores_a_run():
    raw = {"ID": "run", "Spec": run_spec(job(), 1, MIDNIGHT)}
    run = SwarmService("run", 1, raw["Spec"])
    assert fate_on_drain(run)[0] is Leaving.WAITS and rerun_reason(run, [], run.spec)
    assert not read_stack([raw], [], []).services and occupancy.read_service(raw).replicas == 0
    assert not [*label_errors(run), *label_errors(job())]


def test_a_scheduled_jobs_state_follows_its_latest_run_and_names_the_next():
    swarm = JobSwarm()
    swarm.deploy(job_spec())

    def state():
        found = service_state(swarm.service("report"), swarm.all_tasks, swarm.now, swarm.services())
        return found.phase, found.cause, found.last_run, found.next_run - MIDNIGHT

    def start():
        swarm.create_service(next_run_spec(swarm.service("report"), swarm.services(), swarm.now))

    assert state() == (Phase.WAITING, "", None, 3 * HOUR)
    failed = swarm.now = MIDNIGHT + 3 * HOUR
    start()
    swarm.end("failed", "exit (1)")
    assert state() == (Phase.FAILED, "exit (1)", failed, 27 * HOUR)
    swarm.now += 24 * HOUR
    start()
    assert state() == (Phase.RUNNING, "", failed, 51 * HOUR)
    swarm.end()
    assert state() == (Phase.WAITING, "", swarm.now, 51 * HOUR)


def test_a_run_that_its_node_reports_again_after_a_restore_keeps_its_time():
    swarm = JobSwarm()
    swarm.deploy(job_spec())
    began = swarm.now = MIDNIGHT + 3 * HOUR
    swarm.create_service(next_run_spec(swarm.service("report"), swarm.services(), swarm.now))
    swarm.end()
    tasks = [replace(task, changed=began + HOUR) for task in swarm.all_tasks]

    assert service_state(swarm.service("report"), tasks, began + HOUR, swarm.services()).last_run == began
