"""A restore neither repeats a run of a job, nor makes an old one look new."""

import time
from contextlib import closing

import pytest

from quorate.cluster.status.service_overview import service_overview
from quorate.swarm.docker.stack_client import StackEngine

from ..engine_api import ask
from ..waiting import eventually
from .restoring import running_site

pytestmark = pytest.mark.part("data")


def test_a_restore_does_not_make_up_a_run_that_started_after_the_backup():
    with running_site(managers=1, workers=1) as site:
        (worker,) = site.hosts("worker")

        def runs():
            return site.lab.exec(worker.name, ["cat", "/var/lib/docker/volumes/ledger/_data/runs"]).stdout

        def names():
            return {service["Spec"]["Name"] for service in ask(site.manager(), "/services")}

        def last_run():
            with closing(StackEngine(site.manager(), 30)) as engine:
                (row,) = service_overview(engine, ["dump"], time.time())
            return row.last_run

        def reported():
            return ask(site.manager(), "/tasks", service=["dump-run-1"])[0]["Status"]["Timestamp"]

        site.create_service("dump", "--mode=replicated-job", "--replicas=0", command="true")
        labels = ["--label=quorate.job.name=dump", "--label=quorate.job.run=1"]
        site.create_service("dump-run-1", "--restart-condition=none", *labels, command="true")
        dumped = eventually(last_run)
        first_report = reported()
        site.create_service("late", "--constraint=node.labels.late==yes")
        due = (int(time.time()) + 100) // 60 * 60
        schedule = f"--label=quorate.job.schedule={time.gmtime(due).tm_min} * * * *"
        options = ["--mode=replicated-job", "--replicas=0", "--mount=src=ledger,dst=/ledger", schedule]
        site.create_service("hourly", *options, command="echo run >>/ledger/runs")
        site.back_up()
        assert time.time() < due and not runs()
        eventually(runs, pause=2)
        site.lose_managers()

        restored = site.restore("latest", "--yes")

        site.lab.wait_healthy()
        # The steward removes a leftover run only after it has polled the jobs several times.
        labels = ["--label=quorate.job.name=gone", "--label=quorate.job.run=1"]
        site.create_service("gone-run-1", "--replicas=0", *labels)
        eventually(lambda: "gone-run-1" not in names(), pause=2)
        assert (names(), runs()) == ({"db", "dump", "dump-run-1", "hourly", "late"}, "run\n")
        assert reported() != first_report and last_run() == dumped
        # A service that had no node during the restore can be rolled back, and starts once it has one.
        late = ask(site.manager(), "/services/late")
        assert restored["warnings"] == [] and late["PreviousSpec"]["Mode"] == late["Spec"]["Mode"]
        node = site.tasks("db", 1)[1]["NodeID"]
        site.docker(site.manager(), "node", "update", "--label-add=late=yes", node)
        site.tasks("late", 1)
