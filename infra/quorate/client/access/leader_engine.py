"""Find the current leader and open a tunnel to its engine.

The leader's report may be a minute old, so it only determines which manager to query first.
"""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

from quorate.client.access.engine_tunnel import EngineTunnel, engine_tunnel
from quorate.client.access.find_nodes import managers_leader_first
from quorate.client.access.session_manager import LoginError
from quorate.client.access.ssh import require_ssh
from quorate.client.request_table import RequestTable
from quorate.client.waiting import polls
from quorate.errors import Failed, Unknown
from quorate.suggestions import suggest

__all__ = ["EngineTunnel", "leader_engine", "require_docker"]

PATIENCE = 30.0
"""How long to retry the managers, in seconds. An election takes 10 to 20."""
PAUSE_SECONDS = 2.0
LEADER_QUERY = "timeout 25 docker node ls --filter role=manager --format '{{.ManagerStatus}} {{.Hostname}}'"
"""An engine without a leader returns an error after 20 seconds, but a hung engine never responds."""


def require_docker() -> None:
    """Raise Failed unless this machine has the Docker CLI."""
    if shutil.which("docker") is None:
        raise Failed(
            "docker is not on PATH. Install the Docker CLI (a local engine is not required): "
            "https://docs.docker.com/engine/install/"
        )


@contextmanager
def leader_engine(table: RequestTable, patience: float = PATIENCE) -> Iterator[EngineTunnel]:
    """Yield a tunnel to the current leader's engine. Call this again after the leader changes.

    All managers are retried for `patience` seconds. Raises Unknown if there is no leader, the login fails or
    AWS does not respond, and Failed if a program or permission is missing.
    """
    require_ssh()
    with ExitStack() as stack:
        for _ in polls(PAUSE_SECONDS, patience):
            tunnel_or_problem = _try_managers(table, stack)
            if not isinstance(tunnel_or_problem, str | LoginError):
                yield tunnel_or_problem
                return
    if isinstance(tunnel_or_problem, LoginError):
        raise tunnel_or_problem
    raise Unknown(
        f"cluster {table.cluster}: could not reach a leader in {patience:.0f} s ({tunnel_or_problem}). "
        f"{suggest('cluster shell NODE')} and {suggest('cluster docker --node NODE')} work without a leader"
    )


def _try_managers(table: RequestTable, stack: ExitStack) -> EngineTunnel | LoginError | str:
    """Return a tunnel to the leader that closes with `stack`, or else what the last manager reported.

    Return a LoginError if every login failed, or that to the manager that the others follow.
    """
    waiting = managers_leader_first(table)
    problem = ""
    leaders: list[str] = []
    failed_logins: dict[str, Unknown] = {}
    while waiting:
        node = waiting.pop(0)
        with ExitStack() as attempt:
            try:
                tunnel = attempt.enter_context(engine_tunnel(table.session, node, LEADER_QUERY))
            except Unknown as error:
                failed_logins[node.name] = error
                continue
            leaders = [line.split()[-1] for line in tunnel.first_output if line.startswith("Leader ")]
            if leaders == [node.name]:
                stack.push(attempt.pop_all())
                return tunnel
        text = " ".join(tunnel.first_output)[:300] or "nothing"
        problem = f"{node.name} follows {leaders[0]}" if leaders else f"{node.name} reports: {text}"
        # Next, try the leader that this manager has named.
        waiting.sort(key=lambda other: other.name not in leaders)
    for name, failure in failed_logins.items():
        if name in leaders:
            return LoginError(f"cluster {table.cluster}: could not log in to the leader: {failure}")
        if not problem:
            return LoginError(f"cluster {table.cluster}: could not log in to any manager: {failure}")
    if failed_logins:
        problem += f"; a login failed: {next(iter(failed_logins.values()))}"
    return problem
