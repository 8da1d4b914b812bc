"""A restore does not repeat a run that the backup does not know."""

import time

import pytest

from ..engine_api import ask
from ..waiting import eventually
from .restoring import running_site

pytestmark = pytest.mark.part("restore")


def test_a_restore_does_not_make_up_a_run_that_started_after_the_backup():
    with running_site(managers=1, workers=1) as site:
        (worker,) = site.hosts("worker")

        def runs():
            return site.lab.exec(worker.name, ["cat", "/var/lib/docker/volumes/ledger/_data/runs"]).stdout

        def names():
            return {service["Spec"]["Name"] for service in ask(site.manager(), "/services")}

        due = (int(time.time()) + 100) // 60 * 60
        schedule = f"--label=quorate.job.schedule={time.gmtime(due).tm_min} * * * *"
        options = ["--mode=replicated-job", "--replicas=0", "--mount=src=ledger,dst=/ledger", schedule]
        site.create_service("hourly", *options, command="echo run >>/ledger/runs")
        site.back_up()
        assert time.time() < due and not runs()
        eventually(runs, pause=2)
        site.lose_managers()

        site.restore("latest", "--yes")

        site.lab.wait_healthy()
        # The steward removes a leftover run only after it has polled the jobs several times.
        labels = ["--label=quorate.job.name=gone", "--label=quorate.job.run=1"]
        site.create_service("gone-run-1", "--replicas=0", *labels)
        eventually(lambda: "gone-run-1" not in names(), pause=2)
        assert (names(), runs()) == ({"db", "hourly"}, "run\n")
