"""`services` with recorded engine responses. tests/lab/cluster/test_inspect.py uses real engines."""

import json
import time
from contextlib import nullcontext
from types import SimpleNamespace

import pytest

from quorate.cli.cluster import services as command
from quorate.client.access import leader_engine
from quorate.contract.labels import LABEL_JOB_NAME, LABEL_JOB_RUN
from quorate.contract.node_list import ListedNode, NodeList
from quorate.contract.reports import FragileServices, ReportedVolume, ReportedWarning
from quorate.errors import UsageError
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import read_task
from quorate.timestamps import format_timestamp

DIGEST = "sha256:" + "ab" * 32
STRANDED = ReportedVolume("data", services=("blog_db",), last_snapshot=1.0, restore_zone="use1-az2")
PIN_LOST = ReportedWarning("pin-instance-gone", "wiki_db", "it is pinned to i-1, which is gone")
NODE = "k3x9q2ab" * 3 + "z"
NODES = NodeList(0.0, (ListedNode(NODE, "ip-10-0-0-7", "i-7"),))


class RecordedSwarm:
    def __init__(self, capsys):
        self.services, self.tasks, self.capsys = {}, [], capsys

    def add(self, name, *tasks, mode=None, image="app:1", policy=None, labels=None, **raw):
        """Each task is a slot, a state, a desired state and an age in seconds."""
        template = {"ContainerSpec": {"Image": image, "Env": ["PASSWORD=hunter2"]}, "RestartPolicy": policy}
        labels = {"com.docker.stack.namespace": name.partition("_")[0], **(labels or {})}
        spec = {"Name": name, "Mode": mode or {"Replicated": {"Replicas": 1}}, "TaskTemplate": template}
        self.services[name] = {"ID": f"id-{name}", "Spec": spec | {"Labels": labels}, **raw}
        for number, (slot, state, wanted, age) in enumerate(tasks):
            at = format_timestamp(time.time() - age)
            self.services[name].setdefault("CreatedAt", at)
            status = {"State": state, "Timestamp": at, "Err": "exit (1)\x1b" * (state == "failed")}
            task = {"ID": f"{name}{number}", "ServiceID": f"id-{name}", "Slot": slot, "NodeID": f"n{slot}"}
            self.tasks.append(
                task | {"Spec": template, "CreatedAt": at, "DesiredState": wanted, "Status": status}
            )

    def run(self, *arguments):
        assert command.run(arguments) == 0
        return [" ".join(line.split()) for line in self.capsys.readouterr().out.splitlines()]


@pytest.fixture
def swarm(monkeypatch, capsys):
    swarm, report = (
        RecordedSwarm(capsys),
        SimpleNamespace(
            volumes=(STRANDED,), fragile=FragileServices(one_zone=("shop_api",)), warnings=[PIN_LOST]
        ),
    )
    session = SimpleNamespace(region_name="us-east-1")
    table = SimpleNamespace(cluster="prod", session=session, report=lambda: report, node_list=lambda: NODES)
    monkeypatch.setattr(command.common, "open_table", lambda _: table)
    monkeypatch.setattr(
        leader_engine, "leader_engine", lambda _: nullcontext(SimpleNamespace(docker_host=""))
    )
    monkeypatch.setattr(StackEngine, "snapshot", lambda *_: nullcontext())
    monkeypatch.setattr(StackEngine, "objects", lambda *_: swarm.services)
    monkeypatch.setattr(StackEngine, "task_history", lambda *_, among: list(map(read_task, swarm.tasks)))
    return swarm


RUNNING = (1, "running", "running", 900)


def test_services_shows_states_replicas_images_ports_runs_and_causes(swarm):
    ports = [
        {"PublishedPort": 30000, "TargetPort": 80},
        {"TargetPort": 53, "Protocol": "udp", "PublishMode": "host"},
    ]
    swarm.add("shop_web", RUNNING, (1, "failed", "shutdown", 5000), Endpoint={"Ports": ports})
    swarm.add("shop_db", *((1, "failed", "shutdown", age) for age in (9, 8, 7)), (1, "ready", "ready", 6))
    swarm.add("shop_migrate", (0, "complete", "complete", 600), mode={"ReplicatedJob": {}})
    hourly = {"Condition": "any", "Delay": 3600 * 10**9}
    swarm.add("ops_report", (1, "complete", "shutdown", 601), (1, "ready", "ready", 600), policy=hourly)
    swarm.add(
        "ops_agent", RUNNING, mode={"Global": {}}, UpdateStatus={"State": "paused", "Message": "paused"}
    )
    assert swarm.run() == [
        "NAME STATE REPLICAS IMAGE PORTS LAST RUN NEXT RUN",
        "ops_agent running 1/1 global app:1 - - -",
        "ops_report waiting 1/1 app:1 - 10 min ago in 50 min",
        "shop_db crash-looping 0/1 app:1 - - -",
        "shop_migrate finished 1/1 job app:1 - 10 min ago -",
        "shop_web running 1/1 app:1 30000->80, *->53/udp (host) - -",
        "",
        "ops_agent: paused",
        r"shop_db: at least 3 consecutive tasks have failed, the last with: exit (1)\x1b",
    ]


@pytest.mark.parametrize(
    ("image", "short"),
    [
        (f"123.dkr.ecr.us-east-1.amazonaws.com/shop/web:7@{DIGEST}", "shop/web:7"),
        ("library/nginx:1.27", "library/nginx:1.27"),
        (f"localhost:5000/web@{DIGEST}", "web@sha256:abababababab"),
    ],
)
def test_the_table_shortens_an_image_and_json_has_all_of_it_but_no_spec(swarm, image, short):
    swarm.add("web", RUNNING, image=image)
    assert swarm.run()[1].split()[3] == short
    (text,) = swarm.run("--json")
    assert json.loads(text)["schema"] == 1 and json.loads(text)["services"][0]["image"] == image
    assert "hunter2" not in text


def test_services_omits_a_rebalances_extra_replica_and_names_a_single_zone(swarm):
    tasks, moving = [RUNNING, (2, "running", "running", 900)], {"quorate.moving": '{"count": 2}'}
    swarm.add("shop_api", *tasks, mode={"Replicated": {"Replicas": 3}}, labels=moving)
    lines = swarm.run()
    assert lines[1].split()[2] == "2/2" and "A zone outage would stop all tasks of shop_api" in lines[-1]


def test_a_scheduled_job_has_the_state_of_its_latest_run_and_its_runs_are_not_listed(swarm):
    template = {"ReplicatedJob": {"MaxConcurrent": 1, "TotalCompletions": 0}}
    swarm.add("shop_nightly", mode=template, labels={"quorate.job.schedule": "0 3 * * *"})
    for number, state in enumerate(("complete", "failed"), 1):
        labels = {LABEL_JOB_NAME: "shop_nightly", LABEL_JOB_RUN: str(number)}
        task, never = (1, state, "shutdown", 1200 / number), {"Condition": "none"}
        swarm.add(f"shop_nightly-run-{number}", task, labels=labels, policy=never)
    _, row, _, cause = swarm.run("shop_nightly")
    assert row.startswith("shop_nightly failed 0/1 job app:1 - 10 min ago in ") and "exit (1)" in cause
    assert len(swarm.run()) == 4


def test_services_selects_by_service_or_stack_and_rejects_an_unknown_name(swarm):
    assert swarm.run()[0].startswith("prod has no services")
    for name in ("shop_web", "blog_web", "blog_db"):
        swarm.add(name, RUNNING)
    assert [line.split()[0] for line in swarm.run("shop", "blog_db")[1:]] == ["blog_db", "shop_web"]
    with pytest.raises(UsageError, match=r"'shop_wev' \(did you mean 'shop_web'\?\)"):
        swarm.run("shop_wev")


def test_a_service_whose_volumes_zone_is_down_gets_the_restore_command(swarm):
    swarm.add("blog_db", (1, "pending", "running", 90))
    assert "volume restore data --zone use1-az2 --cluster prod --region us-east-1" in swarm.run()[-1]


@pytest.mark.parametrize("options", [(), ("--json",)])
def test_a_service_that_is_pinned_to_a_lost_instance_has_the_stewards_cause(swarm, options):
    swarm.add("wiki_db", (1, "pending", "running", 60))
    swarm.tasks[0]["Status"]["Err"] = "no suitable node"
    text = "\n".join(swarm.run(*options))
    assert PIN_LOST.message in text and "no suitable node" not in text


def test_a_pin_warning_is_not_shown_for_a_service_that_has_started_since(swarm):
    swarm.add("wiki_db", RUNNING)
    assert PIN_LOST.message not in "\n".join(swarm.run())


def test_a_failed_pull_names_the_node_by_its_hostname(swarm):
    swarm.add("wiki_web", (1, "rejected", "ready", 1))
    swarm.tasks[0]["NodeID"] = NODE
    swarm.tasks[0]["Status"]["Err"] = "No such image: app:1"
    assert swarm.run()[-1].startswith("wiki_web: node ip-10-0-0-7 could not pull app:1. Check that")
