"""Keep a restore from repeating the runs of jobs.

The lost cluster may have run a job at any due time after the backup, so none of those is made up.
"""

from __future__ import annotations

from collections.abc import Sequence

from quorate.contract.job_records import JobRecord
from quorate.swarm.docker.job_store import JobStore
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.job_runs import runs_of, schedule_of
from quorate.swarm.state.services import SwarmService


def reset_jobs(engine: StackEngine, services: Sequence[SwarmService], now: float) -> None:
    """Remove the runs that were active in the backup, and resume each schedule at the Unix time `now`."""
    if runs := [service for service in services if service.run_of]:
        tasks = engine.tasks(services=[run.id for run in runs])
        for name in {run.run_of for run in runs}:
            for run in runs_of(name, runs, tasks):
                if not run.ended:
                    engine.remove_service(run.service.id)
    if scheduled := [(job, schedule) for job in services if (schedule := schedule_of(job))]:
        store = JobStore(engine)
        records = store.load()
        for job, schedule in scheduled:
            reported = records[job.name].reported if job.name in records else 0.0
            store.save(job, JobRecord(job.name, schedule.text, handled=now, reported=reported))
