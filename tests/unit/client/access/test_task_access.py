"""Choosing a task for `exec` and `forward`, and their invalid input."""

import socket
import sys
from contextlib import nullcontext
from unittest.mock import Mock

import pytest

from quorate.cli.cluster import common
from quorate.cli.cluster import main as cluster_command
from quorate.client.access import find_tasks
from quorate.client.access.find_nodes import RunningNode
from quorate.client.access.find_tasks import ServiceTasks, TaskLogin, choose_tasks
from quorate.client.access.port_forward import listen
from quorate.errors import Failed, Unknown, UsageError
from quorate.swarm.state.services import ServiceTask, SwarmService

TASKS = (
    ServiceTask("stopping0", "s", "n1", 1, wanted="shutdown"),
    ServiceTask("starting0", "s", "n1", 1, "starting"),
    ServiceTask("onadeadnode", "s", "n3", 2),
    ServiceTask("fourth000", "s", "n1", 4),
    ServiceTask("third0000", "s", "n2", 3),
    ServiceTask("failed000", "s", "n2", 5, "failed"),
)
FOUND = ServiceTasks(
    SwarmService("s", 1, {"Name": "web"}),
    TASKS,
    {f"n{n}": RunningNode(f"i-{n}", f"ip-{n}", f"10.0.0.{n}", "") for n in (1, 2, 3)},
    frozenset({"n1", "n2"}),
    {task.id: "container" for task in TASKS},
)


@pytest.mark.parametrize(
    ("task", "node", "expected"),
    [
        (None, None, "third0000"),
        ("1", None, "starting0"),
        *((name, None, "fourth000") for name in ("4", "web.4", "web.4.fourth0@ip-1", "fourth000")),
        *((None, name, "fourth000") for name in ("n1", "i-1", "ip-1", "10.0.0.1")),
    ],
)
def test_a_healthy_task_is_preferred_and_any_of_its_names_selects_it(task, node, expected):
    assert choose_tasks(FOUND, task, node)[0].id == expected


@pytest.mark.parametrize(("task", "node"), [("2", None), ("5", None), ("", None), ("f", None), ("3", "ip-1")])
def test_a_selection_without_a_running_task_lists_the_choices(task, node):
    with pytest.raises(UsageError, match=r"Choose from web\.3\.third00 on ip-2, "):
        choose_tasks(FOUND, task, node)


def test_forward_avoids_a_busy_local_port_unless_the_user_chose_it():
    with socket.create_server(("127.0.0.1", 0)) as busy:
        port = busy.getsockname()[1]
        with listen(None, port) as listener:
            assert listener.getsockname()[0] == "127.0.0.1" and listener.getsockname()[1] != port
        with pytest.raises(Failed, match=f"local port {port} is already in use"):
            listen(port, 80)


@pytest.mark.parametrize(
    ("argv", "message"),
    [
        *(
            (["forward", "web", ports], "LOCAL:PORT")
            for ports in ("0", "65536", "0.0.0.0:80:80", "80/udp", "")
        ),
        (["exec", "web", "ls", "-l"], "Put the command after `--`"),
        (["logs", "web", "--tail", "many"], "or `all`"),
        (["logs", "web", "--since", "yesterday"], "expected a duration"),
    ],
)
def test_invalid_arguments_are_refused_before_any_login(argv, message):
    with pytest.raises(UsageError, match=message):
        cluster_command.run(argv)


@pytest.fixture
def run_exec(monkeypatch, tmp_path):
    """Run `exec` with a local shell as the node, and a `docker` that prints its arguments and exits 7."""
    (tmp_path / "docker").write_text('#!/bin/sh\nprintf "%s\\n" "$@"; exit 7\n')
    (tmp_path / "docker").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(common, "open_table", lambda _: None)

    def run(*words, lost=False):
        tunnel = Mock(argv=lambda command, terminal: ["/bin/sh", "-c", command], ends_soon=lambda: lost)
        monkeypatch.setattr(
            find_tasks, "task_login", lambda *_: nullcontext(TaskLogin(tunnel, "c1", "web.1"))
        )
        return cluster_command.run(["exec", "web", "--", *words])

    return run


@pytest.mark.parametrize(("stdin", "stdout"), [(True, True), (True, False), (False, True), (None, True)])
def test_exec_passes_on_words_and_exit_code_with_a_tty_only_between_terminals(
    run_exec, monkeypatch, capfd, stdin, stdout
):
    options = ["--tty"] if stdin and stdout else []
    monkeypatch.setattr(sys, "stdin", None if stdin is None else Mock(isatty=lambda: stdin))
    monkeypatch.setattr(sys.stdout, "isatty", lambda: stdout)
    words = ["echo", "a b", "$HOME", "it's", "", "--", "*"]
    assert run_exec(*words) == 7
    assert capfd.readouterr().out.splitlines() == ["exec", "--interactive", *options, "c1", *words]


def test_exec_reports_a_lost_connection_instead_of_an_exit_code(run_exec):
    with pytest.raises(Unknown, match="output is incomplete"):
        run_exec("true", lost=True)
