"""Crash loops and failed health checks in the report and the event history."""

import pytest

from quorate.agent.journal import Journal
from quorate.agent.steward.reporting.service_warnings import service_warnings
from quorate.agent.steward.reporting.service_watch import ServiceWatch
from quorate.contract.reports import bounded_warnings
from quorate.swarm.state.demand import TaskSummary
from quorate.swarm.state.health_checks import describe_probe, unhealthy_task
from quorate.swarm.state.services import read_task
from quorate.timestamps import format_timestamp

NODE = {"ID": "n", "Spec": {"Availability": "active"}, "Status": {"State": "ready"}}
NODE["Description"] = {"Hostname": "ip-1"}


class WatchedSwarm:
    """One replica, and an engine that keeps `history` tasks."""

    def __init__(self, history=5, policy=None):
        self.template = {"RestartPolicy": policy or {}}
        self.spec = {"Name": "app", "Mode": {"Replicated": {"Replicas": 1}}, "TaskTemplate": self.template}
        self.history, self.tasks, self.events, self.reads, self.now, self.version = history, [], [], 0, 1e6, 1
        self.watch = ServiceWatch(Journal("steward", on_event=self.events.append))
        self.start("running")

    def start(self, state):
        at = format_timestamp(self.now)
        task = {"ID": f"t{self.now:.0f}", "ServiceID": "s", "NodeID": "n", "Slot": 1, "Spec": self.template}
        self.tasks.append(task | {"CreatedAt": at, "DesiredState": state, "Status": {"State": state}})

    def end(self, state="failed", error="task: non-zero exit (137)", successor="running"):
        status = {"State": state, "Err": error, "Timestamp": format_timestamp(self.now)}
        self.tasks[-1] |= {"DesiredState": "shutdown", "Status": status}
        self.start(successor)
        self.tasks = self.tasks[-self.history :]

    def task_history(self, services):
        self.reads += 1
        return [read_task(task) for task in self.tasks]

    def warnings(self, seconds=40):
        self.now += seconds
        service = {"ID": "s", "Spec": self.spec, "Version": {"Index": self.version}}
        demand = TaskSummary(self.tasks[-1:]).demand([NODE], [service])
        found = service_warnings(demand, self.watch.states(self, demand, self.now))
        return {warning.code: warning for warning in found}


@pytest.mark.parametrize("history", [1, 2, 5])
def test_a_crash_loop_is_one_event_and_a_warning_until_a_task_keeps_running(history):
    swarm, seen = WatchedSwarm(history), []
    for _ in range(20):
        seen.append("service-crash-loop" in swarm.warnings())
        swarm.end()
    assert seen == [False] * 3 + [True] * 17
    assert "app is crash-looping" in swarm.warnings(500)["service-crash-loop"].message
    assert not swarm.warnings(700)
    assert [(event.kind, event.action) for event in swarm.events] == [
        ("service", "crash-loop"),
        ("service", "end-crash-loop"),
    ]


def test_service_updates_without_task_history_are_not_reported_as_a_crash_loop():
    swarm = WatchedSwarm(history=1)
    for _ in range(5):
        assert not swarm.warnings()
        swarm.version += 1
        swarm.end("shutdown", "")


def test_crash_loop_detection_makes_no_task_query_for_a_long_running_service():
    swarm = WatchedSwarm()
    assert not swarm.warnings(700) and swarm.reads == 0


def test_a_periodic_service_causes_a_warning_only_after_a_failed_run():
    swarm = WatchedSwarm(policy={"Delay": 3600 * 10**9})
    swarm.end("complete", "", "ready")
    assert not swarm.warnings(3000)
    swarm.end(successor="ready")
    assert "0/1 tasks: task: non-zero exit (137)" in swarm.warnings()["service-below-count"].message


def test_a_health_check_warning_names_the_task_and_its_node():
    swarm = WatchedSwarm()
    swarm.warnings()
    swarm.end(error="task: non-zero exit (137): dockerexec: unhealthy container", successor="ready")
    warnings = swarm.warnings()
    assert unhealthy_task(warnings["health-check-failed"]) == ("t1000000", "ip-1")
    assert unhealthy_task(warnings["service-below-count"]) is None


@pytest.mark.parametrize(
    ("log", "text"),
    [
        ([], "the node no longer has the probe's output"),
        ([(1, "refused\n"), (137, "")], "the last probe exited with 1: refused"),
        (
            [(1, "old"), (0, "fine"), (2, "\x1b[2Jnew\r\nline\u202e")],
            "the last probe exited with 2: [2Jnew line",
        ),
        ([(1, None)], "the last probe exited with 1: (no output)"),
        ([(1, "a" * 4000 + "end")], f"the last probe exited with 1: ...{'a' * 297}end"),
    ],
)
def test_health_check_output_is_reported_as_one_short_printable_line(log, text):
    assert describe_probe([{"ExitCode": code, "Output": output} for code, output in log]) == text


def test_the_report_has_the_whole_explanation_of_a_failed_pull():
    image = f"123456789012.dkr.ecr.us-east-1.amazonaws.com/shop/web:1@sha256:{'ab' * 32}"
    swarm = WatchedSwarm()
    swarm.template["ContainerSpec"] = {"Image": image}
    for _ in range(4):
        swarm.end("rejected", f"No such image: {image}", successor="ready")
        warnings = bounded_warnings(swarm.warnings().values())

    assert [warning.code for warning in warnings] == ["service-below-count", "service-crash-loop"]
    for warning in warnings:
        assert f"node n could not pull {image}" in warning.message
        assert warning.message.endswith("access to the registry")
