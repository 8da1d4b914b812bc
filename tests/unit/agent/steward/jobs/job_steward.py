"""Runs the real job scheduler against an in-memory swarm."""

from types import SimpleNamespace

from quorate.agent.journal import Journal
from quorate.agent.steward.jobs.scheduler import JobScheduler
from quorate.swarm.docker.job_store import JobStore
from quorate.swarm.state.job_runs import next_run_spec

from ....job_swarm import HOUR, MIDNIGHT


class JobSteward:
    """Polls one swarm. Unless `same_leader`, a new leader without any memory makes each poll."""

    def __init__(self, swarm, same_leader):
        self.swarm, self.same_leader, self.events = swarm, same_leader, []
        self.changed, self.login = True, lambda _job: f"token at {swarm.now - MIDNIGHT:g}"
        self.leader = self.elect()

    def elect(self):
        journal = Journal("steward", quiet=True, on_event=lambda e: self.events.append((e.action, e.reason)))
        events, swarm = SimpleNamespace(wait=lambda _seconds: self.changed), self.swarm
        clocks = (lambda: swarm.now,) * 2
        return JobScheduler(swarm, JobStore(swarm), events, self.read_login, journal, *clocks)

    def read_login(self, job):
        return self.login(job)

    def poll(self, *hours):
        """Poll twice at each of these hours after the first midnight, and return all runs so far."""
        for hour in hours:
            self.swarm.now = MIDNIGHT + hour * HOUR
            for _ in range(2):
                self.leader = self.leader if self.same_leader else self.elect()
                self.leader.step()
        return [name for name, _ in self.swarm.started]

    @property
    def codes(self):
        assert self.leader.failed_jobs == bool(self.leader.warnings)
        return [warning.code for warning in self.leader.warnings]


def request_run(swarm):
    swarm.create_service(next_run_spec(swarm.service("report"), swarm.services(), None))
