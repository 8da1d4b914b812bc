"""Open shells in one-off tasks, and give the tasks of a copy a network of their own."""

from __future__ import annotations

import hashlib
import shlex
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from dataclasses import replace

from quorate.errors import QuorateError, Unknown
from quorate.operations.app.daily.one_off_task import OneOffTask
from quorate.operations.app.transfer.shell import Shell
from quorate.operations.cluster.access.engine_api import EngineApi
from quorate.operations.deploy.leader_calls import LeaderCalls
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
    with replace(task, plan=replace(task.plan, spec=spec)).login() as login:

        def command(argv: Sequence[str]) -> list[str]:
            return login.tunnel.argv(shlex.join(["docker", "exec", "--interactive", login.container, *argv]))

        def address() -> str:
            with closing(EngineApi(login.tunnel.docker_host)) as api:
                container = api.get(f"/containers/{login.container}/json")
            return str(container["NetworkSettings"]["Networks"][network]["IPAddress"])

        def require_connection() -> None:
            if login.tunnel.ends_soon():
                raise Unknown(f"the connection to {login.tunnel.node} was lost")

        yield Shell(command, address, require_connection, keep_lock, login)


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
