"""`logs` and `ps SERVICE` tell a leaking release from an earlier one that crashed and was rolled back."""

import re
from unittest.mock import Mock

import pytest

from quorate.app.operate.one_off_task import OneOffTask
from quorate.contract.node_list import ListedNode, NodeList
from quorate.errors import Failed, Unknown
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.services import ServiceTask

from ....memory_swarm.cluster import IMAGE


def web(script):
    return {"web": {"image": IMAGE, "command": ["sh", "-c", script], "mem_limit": "48m", "restart": "always"}}


@pytest.fixture
def inspect(monkeypatch):
    monkeypatch.setattr(
        StackEngine, "task_container", mock := Mock(return_value={"State": {"OOMKilled": True}})
    )
    return mock


@pytest.fixture
def leaking(shop):
    shop.given(web("echo ready; sleep 300; exit 137"))
    shop.sleep(330)
    return shop


def test_a_kill_is_not_attributed_to_the_release_that_was_rolled_back(shop, inspect):
    shop.given(web("sleep 9999"))
    assert shop.release(web("echo cannot load libfoo; exit 1")).code == 1
    shop.given(web("sleep 300; exit 137"))
    current = shop.succeed("history", "--json").document["current"]
    shop.sleep(330)

    logs = shop.succeed("logs", "web", "--raw")

    assert set(logs.stdout.splitlines()) == {"cannot load libfoo"}
    assert "task of revision 2 exited with code 1\n" in logs.stderr
    assert f"task of revision {current} killed: out of memory (limit 48 MiB)\n" in logs.stderr
    assert logs.stderr.count(f"task of revision {current} created") == 2
    row = rf"web\.1\.\w+ +running +{current} +use1-az\d +\d+ s +- +-/48 MiB +killed: out of memory"
    assert re.search(row, shop.succeed("ps", "web").stdout)
    assert "TASK" not in shop.succeed("ps").stdout


def test_only_the_node_can_confirm_a_memory_kill(leaking, inspect):
    for response in ({"State": {"OOMKilled": False}}, {}, Unknown("no response")):
        inspect.side_effect = [response]
        marks = leaking.succeed("logs").stderr
        assert "exited with code 137" in marks and "killed" not in marks
    assert "cannot tell whether" in marks


def test_marks_keep_to_the_shown_period_and_are_not_counted_as_lines(leaking):
    result = leaking.succeed("logs", "--tail=2", "--json")

    assert [line["text"] for line in result.document["lines"]] == ["ready", "ready"]
    assert "exited" in result.stderr
    for option in ("--tail=0", "--tail=1", "--since=1s"):
        assert "exited" not in leaking.succeed("logs", option).stderr


def test_following_marks_each_new_start_and_end_once(leaking, inspect):
    end = leaking.swarm.now + 300

    def interrupt(*_):
        if leaking.swarm.now > end:
            raise KeyboardInterrupt

    leaking.on_sleep.append(interrupt)
    result = leaking.run("logs", "--follow", "--tail=0", "--raw")

    assert result.stdout == "ready\n"
    assert re.findall(r"--- task of revision 1 (\w+)", result.stderr) == ["killed", "created"]


def test_a_task_keeps_its_revision_through_a_release_of_another_service(shop):
    shop.given(web("sleep 9999"))
    shop.given(web("sleep 9999") | {"worker": {"image": IMAGE}})

    tasks = shop.succeed("ps", "web", "worker", "--json").document["tasks"]

    assert [(task["revision"], task["last_exit"]) for task in tasks] == [(1, None), (2, None)]


def test_the_last_exit_keeps_its_time_when_a_node_reports_its_tasks_again(shop):
    def last_exit():
        (task,) = shop.succeed("ps", "web", "--json").document["tasks"]
        return task["last_exit"]["at"]

    shop.given(web("sleep 300; exit 1"))
    shop.sleep(500)
    exited = last_exit()

    for task in shop.swarm.tasks:
        task.changed = shop.swarm.now

    assert last_exit() == pytest.approx(exited, abs=1)


def test_the_json_of_ps_explains_a_failed_pull_with_the_nodes_hostname(shop):
    shop.given(web("sleep 300; exit 1"))
    hostnames = {key: node["Description"]["Hostname"] for key, node in shop.swarm.nodes.items()}
    shop.swarm.full_disks.update(hostnames)
    shop.sleep(330)

    output = shop.succeed("ps", "--json").output

    assert any(f"node {name} could not pull" in output for name in hostnames.values()), output


def test_run_explains_a_failed_pull_with_the_nodes_hostname(monkeypatch):
    node = ListedNode("n" * 25, "ip-10-0-0-7")
    rejected = ServiceTask("t", "s", node.id, state="rejected", error="No such image: app:1")
    monkeypatch.setattr(OneOffTask, "_start", lambda _: rejected)
    table = Mock(node_list=lambda: NodeList(0.0, (node,)))
    task = OneOffTask(table=table, leader=Mock(), plan=Mock(), say=print)

    with pytest.raises(Failed, match="node ip-10-0-0-7 could not pull app:1"), task.started():
        pass
