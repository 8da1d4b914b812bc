"""Choosing a task for `exec` and `forward`, and their invalid input."""

import socket

import pytest

from quorate.cli.cluster import main as cluster_command
from quorate.errors import Failed, UsageError
from quorate.operations.cluster.access.find_nodes import RunningNode
from quorate.operations.cluster.access.find_tasks import ServiceTasks, choose_tasks
from quorate.operations.cluster.access.port_forward import listen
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
