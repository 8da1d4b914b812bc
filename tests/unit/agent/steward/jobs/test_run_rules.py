"""Requests that the CLI's own check has let through still never overlap a run."""

from dataclasses import replace

from quorate.agent.steward.jobs.run_rules import Job, next_step
from quorate.swarm.state.job_runs import next_run_spec, runs_of
from quorate.swarm.state.services import ServiceTask

from ....job_swarm import MIDNIGHT, JobSwarm, job_spec


def test_a_request_is_removed_if_the_job_has_started_in_the_meantime():
    swarm = JobSwarm()
    swarm.deploy(job_spec(None))
    service = swarm.service("report")
    swarm.create_service(next_run_spec(service, swarm.services(), None))
    job = Job(service, runs_of("report", swarm.services(), ()))
    assert next_step(job, MIDNIGHT).request == job.runs[0]

    step = next_step(replace(job, tasks=[ServiceTask("deployed", service.id, wanted="complete")]), MIDNIGHT)

    assert (step.request, step.remove) == (None, job.runs)
