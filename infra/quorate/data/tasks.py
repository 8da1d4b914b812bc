"""Open shells in one-off tasks, and give the tasks of a copy a network of their own."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from dataclasses import replace
from functools import partial

from quorate.app.operate.one_off_task import OneOffTask
from quorate.client.access.engine_api import EngineApi
from quorate.client.access.engine_tunnel import engine_tunnel
from quorate.client.access.find_tasks import TaskLogin
from quorate.client.access.leader_calls import LeaderCalls
from quorate.data.connection import TaskConnection
from quorate.data.shell import Shell
from quorate.errors import QuorateError
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.one_off import LABEL_TRANSFER
from quorate.swarm.state.stacks import LABEL_STACK


@contextmanager
def open_shell(task: OneOffTask, network: str, keep_lock: Callable[[], None]) -> Iterator[Shell]:
    """Start the task, also on `network` if one is named, and remove it after the block."""
    spec = task.plan.spec
    networks = list(spec["TaskTemplate"].get("Networks") or ())
    if network:
        networks.append({"Target": network})
    spec = {
        **spec,
        "Labels": {**spec["Labels"], LABEL_TRANSFER: "true"},
        "TaskTemplate": {**spec["TaskTemplate"], "Networks": networks},
    }
    task = replace(task, plan=replace(task.plan, spec=spec))
    with task.started() as (node, container, name):
        connect = partial(engine_tunnel, task.table.session, node)
        with closing(TaskConnection(connect, container, task.say)) as connection:
            task.mark_attached()
            prefix = ("docker", "exec", "--interactive", container)

            def command(argv: Sequence[str]) -> list[str]:
                return connection.argv(*prefix, *argv)

            def address() -> str:
                with closing(EngineApi(connection.tunnel.docker_host)) as api:
                    settings = api.get(f"/containers/{container}/json")["NetworkSettings"]
                return str(settings["Networks"][network]["IPAddress"])

            login = TaskLogin(connection.tunnel, container, name)
            yield Shell(command, address, connection.require, keep_lock, login, connection, prefix)


@contextmanager
def copy_network(leader: LeaderCalls, stack: str) -> Iterator[str]:
    """Yield the name of a temporary network. Requires the stack's lock.

    On the other stack's network, a name such as `db` could resolve to either stack's service.
    """
    name = f"quorate-copy-{hashlib.sha256(stack.encode()).hexdigest()[:12]}"
    spec = {"Name": name, "Driver": "overlay", "Internal": True, "Labels": {LABEL_STACK: stack}}

    def create(engine: StackEngine) -> None:
        if name not in engine.objects("network"):
            engine.create_object("network", spec)

    try:
        leader.ask(create)
        yield name
    finally:
        with suppress(QuorateError):  # The next copy reuses it, and `quorate remove` removes it.
            leader.ask_once(lambda engine: engine.remove_object("network", {"ID": name}))
