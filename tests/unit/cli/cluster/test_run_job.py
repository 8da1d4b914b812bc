"""`quorate cluster run` against an in-memory swarm. Each poll first makes the next move of a script."""

import json
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from quorate.cli.cluster import common, run_job
from quorate.client.access import leader_calls
from quorate.client.logs.lines import LogLine
from quorate.client.logs.task_logs import TaskLogs
from quorate.cluster import run_job as request_run
from quorate.errors import Failed, Unknown, UsageError
from quorate.swarm.state.job_runs import next_run_spec, run_spec
from quorate.swarm.state.services import ServiceTask

from ...job_swarm import MIDNIGHT, JobSwarm, job_spec


@pytest.fixture
def swarm(monkeypatch):
    swarm = JobSwarm()
    swarm.deploy(job_spec(name="shop_report"))
    swarm.moves = []

    def polls(_interval, _timeout):
        for number, move in enumerate(swarm.moves):
            move(swarm)
            yield 40.0 * number

    def ask(call):
        try:
            return call(swarm)
        except Unknown:
            return call(swarm)

    def read_logs(_host, tasks):
        return TaskLogs([LogLine(0, task.id, task.state, "stdout") for task in tasks])

    monkeypatch.setattr(common, "open_table", lambda _: SimpleNamespace())
    monkeypatch.setattr(leader_calls, "LeaderCalls", lambda *_: Mock(ask=ask))
    monkeypatch.setattr(request_run, "polls", polls)
    monkeypatch.setattr(request_run, "OutputPoller", lambda: SimpleNamespace(poll=read_logs))
    return swarm


def start(swarm):
    swarm.write_service(swarm.service("shop_report-run-1"), run_spec(swarm.service("shop_report"), 1), "")


def idle(_swarm):
    pass


def test_run_prints_only_the_jobs_output_on_standard_output(swarm, capsys):
    swarm.moves = [idle, start, JobSwarm.end]
    assert run_job.run(["shop_report"]) == 0
    assert capsys.readouterr().out == "running\ncomplete\n"


def test_run_fails_with_the_jobs_exit_code_in_its_json(swarm, capsys):
    swarm.moves = [start, lambda swarm: swarm.end("failed", "task: non-zero exit (7)")]
    with pytest.raises(Failed, match="shop_report-run-1 failed"):
        run_job.run(["shop_report", "--json"])
    document = json.loads(capsys.readouterr().out)
    assert (document["schema"], document["state"], document["exit_code"]) == (1, "failed", 7)


def test_run_check_names_the_run_and_changes_nothing(swarm, capsys):
    assert run_job.run(["shop_report", "--check"]) == 0
    assert "shop_report-run-1" in capsys.readouterr().out and list(swarm.by_name) == ["shop_report"]


def test_run_refuses_while_a_run_or_the_deployed_job_is_running(swarm):
    swarm.all_tasks.append(ServiceTask("own", swarm.service("shop_report").id, wanted="complete"))
    with pytest.raises(Failed, match="because it was deployed"):
        run_job.run(["shop_report"])
    swarm.end()
    swarm.create_service(next_run_spec(swarm.service("shop_report"), [], MIDNIGHT))
    with pytest.raises(Failed, match="already running as shop_report-run-1"):
        run_job.run(["shop_report"])


def test_run_refuses_if_the_steward_starts_a_run_between_its_read_and_write(swarm):
    services = swarm.services()
    swarm.create_service(next_run_spec(swarm.service("shop_report"), [], MIDNIGHT))
    swarm.services = lambda: services
    with pytest.raises(Failed, match="already running"):
        run_job.run(["shop_report"])


def test_run_follows_its_own_request_after_a_lost_response(swarm):
    def create_without_response(spec):
        swarm.write_service(None, spec, "")
        raise Unknown("no response")

    swarm.create_service, swarm.moves = create_without_response, [start, JobSwarm.end]
    assert run_job.run(["shop_report"]) == 0 and len(swarm.started) == 1


def test_run_withdraws_a_request_that_no_steward_starts(swarm):
    swarm.moves = [idle] * 3
    with pytest.raises(Unknown, match="withdrawn"):
        run_job.run(["shop_report"])
    assert list(swarm.by_name) == ["shop_report"]


@pytest.mark.parametrize("error", [Failed, KeyboardInterrupt], ids=["timeout", "Ctrl-C"])
def test_a_run_continues_after_a_timeout_or_an_interruption(swarm, error):
    swarm.moves = [start, Mock(side_effect=None if error is Failed else error)]
    with pytest.raises(error, match=r"The run continues.*service rm shop_report-run-1"):
        run_job.run(["shop_report"])
    assert swarm.all_tasks[0].alive


def test_run_refuses_an_unknown_name_and_a_service(swarm):
    swarm.deploy(job_spec(None, name="web") | {"Mode": {"Replicated": {}}})
    with pytest.raises(UsageError, match="did you mean 'shop_report'"):
        run_job.run(["report"])
    with pytest.raises(Failed, match="not a job"):
        run_job.run(["web"])
