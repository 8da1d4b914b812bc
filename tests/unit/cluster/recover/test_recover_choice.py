"""Which manager `cluster recover` keeps, and which reports count as proof of success."""

import time
from dataclasses import replace
from functools import partial
from unittest.mock import Mock

import pytest

from quorate.cluster.recover import recovery
from quorate.cluster.recover.choose import Outage, RecoverFailed, plan_recovery
from quorate.contract.recovery import RecoverRequest, SurvivorPhase, SurvivorReport
from quorate.contract.reports import Report, ReportedManager
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.snapshot import Instance

NOW = 1_800_000_000.0
REQUEST = RecoverRequest("old", "i-0", 2, 50, ())


def report(count, age, unreachable=(), now=NOW):
    """Manager 0 is the leader."""
    managers = (
        ReportedManager(f"ip-10-0-0-{n}", "", "", n not in unreachable, f"i-{n}") for n in range(count)
    )
    return Report(now - age, "swarm", "ip-10-0-0-0", 1, 3, "zone", {"az": count}, tuple(managers))


def instances(*states):
    return {f"i-{n}": Instance(f"i-{n}", state, f"10.0.0.{n}") for n, state in enumerate(states)}


def forcing(at):
    return {"i-0": SurvivorReport(at, 2, 50, "old", SurvivorPhase.FORCING)}


def refusal(outage):
    with pytest.raises(RecoverFailed) as raised:
        plan_recovery(outage)
    return raised.value


@pytest.mark.parametrize(
    ("logs", "survivor"),
    [([(7, 100), (6, 900)], "i-0"), ([(7, 101), (7, 100)], "i-0"), ([(0, 0), (1, 1)], "i-1")],
)
def test_quorum_recovery_picks_the_newest_raft_log_by_term_and_then_by_index(logs, survivor):
    survivors = {f"i-{n}": SurvivorReport(NOW, *log) for n, log in enumerate(logs)}
    plan = plan_recovery(Outage(NOW, report(5, 900), instances("running", "running"), survivors))
    assert plan.survivor == survivor


@pytest.mark.parametrize("state", ["stopping", "stopped"])
@pytest.mark.parametrize(
    ("stopped", "running", "code"),
    [
        (SurvivorReport(NOW - 300, 7, 90_000), (2, 400), "newer-log"),
        (SurvivorReport(NOW - 300, 7, 90_000), (0, 0), "no-survivor"),
        (SurvivorReport(NOW - 300, 3, 1), (2, 400), "newer-log"),
        (SurvivorReport(NOW - 86_400, 1, 5), (2, 400), "newer-log"),
        (None, (2, 400), "newer-log"),
    ],
    ids=["behind", "empty", "later-term", "earlier-outage", "never-reported"],
)
def test_quorum_recovery_keeps_a_stopped_manager_whose_raft_log_may_be_newer(state, stopped, running, code):
    survivors = {"i-1": SurvivorReport(NOW, *running)} | ({"i-0": stopped} if stopped else {})
    error = refusal(Outage(NOW, report(5, 900), instances(state, "running"), survivors))
    assert error.code == code
    assert f"i-0 ({state})" in str(error)


def test_quorum_recovery_terminates_a_stopped_manager_whose_raft_log_is_not_newer():
    survivors = {"i-0": SurvivorReport(NOW - 300, 2, 400), "i-1": SurvivorReport(NOW, 2, 400)}
    plan = plan_recovery(Outage(NOW, report(5, 900), instances("stopped", "running"), survivors))
    assert (plan.survivor, plan.terminate) == ("i-1", ("i-0",))


@pytest.mark.parametrize("state", ["running", "stopped"])
@pytest.mark.parametrize("count", [3, 5])
def test_quorum_recovery_does_not_count_a_manager_demoted_to_a_worker_as_a_member(state, count):
    """It reported in an earlier outage, and its instance still has the manager tag."""
    existing = instances("running") | {"i-kept": Instance("i-kept", state, "10.0.0.99")}
    survivors = {"i-0": SurvivorReport(NOW, 2, 400), "i-kept": SurvivorReport(NOW - 86_400, 1, 5)}
    plan = plan_recovery(Outage(NOW, report(count, 900), existing, survivors))
    assert (plan.survivor, plan.terminate) == ("i-0", ())


def test_quorum_recovery_counts_a_manager_promoted_since_the_last_status_report():
    existing = instances("running") | {"i-new": Instance("i-new", "stopped", "10.0.0.99")}
    survivors = {"i-0": SurvivorReport(NOW, 2, 400), "i-new": SurvivorReport(NOW - 300, 2, 401)}
    assert refusal(Outage(NOW, report(5, 900), existing, survivors)).code == "newer-log"


def test_quorum_recovery_never_continues_from_a_manager_with_an_empty_raft_log():
    error = refusal(Outage(NOW, report(3, 900), instances("running"), {"i-0": SurvivorReport(NOW, 0, 0)}))
    assert error.code == "no-survivor"
    assert "cluster restore" in str(error)


def test_quorum_recovery_ignores_a_manager_report_older_than_the_last_leader_report():
    survivors = {"i-0": SurvivorReport(NOW, 2, 400), "i-1": SurvivorReport(NOW - 60, 2, 300)}
    error = refusal(Outage(NOW, report(5, 30), instances("running", "running"), survivors))
    assert error.code == "manager-unreachable"


@pytest.mark.parametrize(
    ("count", "unreachable", "voters"),
    [(2, (), "i-1"), (4, (2, 3), "i-2 i-3"), (5, (1, 3, 4), "i-1 i-3 i-4")],
)
def test_recovery_refuses_a_frozen_swarm_and_names_the_managers_to_terminate(count, unreachable, voters):
    frozen = replace(report(count, 5, unreachable), writable=False)
    outage = Outage(NOW, frozen, instances(*["running"] * count), {})

    error = refusal(outage)

    assert error.code == "swarm-frozen"
    assert f"--instance-ids {voters}`" in str(error)
    left = {name: instance for name, instance in outage.instances.items() if name not in voters.split()}
    reports = {name: SurvivorReport(NOW, 2, 9 if name == "i-0" else 8) for name in left}
    assert plan_recovery(Outage(NOW, frozen, left, reports)).survivor == "i-0"


@pytest.mark.parametrize(
    ("forced_ago", "last", "running", "code"),
    [
        (86_400, report(3, 20), 1, "manager-unreachable"),
        (600, report(3, 20), 1, "manager-unreachable"),
        (80, report(3, 20), 1, "manager-unreachable"),
        (600, report(3, 200), 3, "quorum-can-return"),
        (600, replace(report(2, 5), writable=False), 2, "swarm-frozen"),
        (86_400, report(3, 20), 3, "leader-exists"),
    ],
)
def test_a_leftover_quorum_recovery_request_is_not_resumed_in_a_later_outage(forced_ago, last, running, code):
    outage = Outage(NOW, last, instances(*["running"] * running), forcing(NOW - forced_ago), REQUEST)
    assert refusal(outage).code == code


@pytest.fixture
def resumed(monkeypatch):
    """A command that resumes a recovery. The cluster was healthy 20 seconds ago."""
    now = time.time()
    table = Mock(caller=lambda: "arn:aws:iam::1:user/ops")
    table.report.return_value = report(3, 20, now=now)
    table.node_reports.return_value = {}
    command = recovery.Recovery(table, print)
    survivor = forcing(now - 600)["i-0"]
    table.read_item = lambda item, _: REQUEST if item == "request#recover" else survivor
    command._managers = lambda: instances("running", "running", "running")
    monkeypatch.setattr(recovery, "Backoff", partial(Backoff, sleep=lambda _: None))
    return command, table, command.plan(Deadline(0))


@pytest.mark.parametrize("change", [{}, {"at": time.time() + 3600, "writable": False}], ids=["old", "frozen"])
def test_an_old_or_frozen_status_report_does_not_prove_that_recovery_succeeded(resumed, change):
    command, table, plan = resumed
    first = table.report()
    table.report.side_effect = [first, first, replace(first, **change)]
    with pytest.raises(RecoverFailed) as raised:
        command.run(plan, Deadline(0))
    assert raised.value.code == "timed-out"


def test_a_new_healthy_status_report_closes_the_quorum_recovery_request(resumed):
    command, table, plan = resumed
    table.report.return_value = report(3, 0, now=time.time())
    command.run(plan, Deadline(0))
    table.swap.assert_called_once_with("request#recover", REQUEST.to_json(), None)
