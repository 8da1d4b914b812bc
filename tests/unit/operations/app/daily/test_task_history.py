"""`logs` and `ps SERVICE` tell a leaking release from an earlier one that crashed and was rolled back."""

import re
from unittest.mock import Mock

import pytest

from quorate.errors import Unknown
from quorate.swarm.docker.stack_client import StackEngine

from .....memory_swarm.cluster import IMAGE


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
