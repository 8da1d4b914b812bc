"""Forward connections from a loopback port to a port of a task, over the login to its node."""

from __future__ import annotations

import errno
import selectors
import shlex
import socket
import subprocess
import threading
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import NoReturn

from quorate.client.access.engine_api import EngineApi
from quorate.client.access.find_tasks import TaskLogin
from quorate.errors import Failed, Unknown
from quorate.swarm import port_relay
from quorate.swarm.volume_copy import PYTHON

LOOPBACK = "127.0.0.1"
_MAX_REASON_LENGTH = 200
_MAX_CONNECTIONS = 60
"""Each takes one of the 64 sessions that a node's sshd allows on a login. Further clients wait."""


def listen(local_port: int | None, port: int) -> socket.socket:
    """Listen on loopback, by default on the task's `port` or, if that is unavailable, on any free one.

    Raises Failed if `local_port` is unavailable.
    """
    try:
        return socket.create_server((LOOPBACK, port if local_port is None else local_port))
    except OSError as error:
        if local_port is None:
            return listen(0, port)
        if error.errno == errno.EADDRINUSE:
            reason = "is already in use"
        elif error.errno == errno.EACCES:
            reason = "needs root privileges"
        else:
            reason = f"cannot be opened ({error.strerror})"
        raise Failed(
            f"local port {local_port} {reason}. Choose another, or any free one with 0:{port}"
        ) from None


def forward(listener: socket.socket, login: TaskLogin, port: int, warn: Callable[[str], None]) -> NoReturn:
    """Serve clients until the task stops (Failed) or the connection to its node is lost (Unknown)."""
    argv = login.tunnel.argv(_relay_command(login, port))
    sessions = threading.Semaphore(_MAX_CONNECTIONS)

    def relay(client: socket.socket) -> None:
        with client, sessions:
            client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            stream = client.fileno()
            done = subprocess.run(
                argv, stdin=stream, stdout=stream, stderr=subprocess.PIPE, start_new_session=True, check=False
            )
            if done.returncode == 1:
                errors = done.stderr.decode(errors="replace").strip()
                last_line = errors.rpartition("\n")[2]
                reason = last_line[:_MAX_REASON_LENGTH]
                warn(f"cannot connect to port {port} of {login.description}: {reason}")

    with _watch(login) as stopped, selectors.DefaultSelector() as selector:
        selector.register(stopped, selectors.EVENT_READ)
        selector.register(listener, selectors.EVENT_READ)
        while True:
            readable = [key.fileobj for key, _ in selector.select()]
            if readable != [listener]:
                break  # The task or the login has ended.
            client, _ = listener.accept()
            threading.Thread(target=relay, args=(client,), daemon=True).start()
    if login.tunnel.ends_soon():
        raise Unknown(f"the connection to {login.tunnel.node} was lost. Run the command again")
    raise Failed(f"{login.description} has stopped. Run the command again to forward to another task")


@contextmanager
def _watch(login: TaskLogin) -> Iterator[socket.socket]:
    """Yield a socket that becomes readable when the container exits or the login ends.

    Unlike `docker wait` on the node, this leaves no process behind.
    """
    stopped, signal = socket.socketpair()

    def wait() -> None:
        api = EngineApi(login.tunnel.docker_host)
        path = f"/containers/{login.container}/wait"
        no_timeout = None
        request = api.stream(path, {}, no_timeout, method="POST")
        # Leaving the block closes `signal`, which makes `stopped` readable.
        with signal, suppress(Unknown), closing(api), request as response:
            response.read()

    threading.Thread(target=wait, daemon=True).start()
    with stopped:
        yield stopped


def _relay_command(login: TaskLogin, port: int) -> str:
    with closing(EngineApi(login.tunnel.docker_host)) as api:
        container = api.get(f"/containers/{login.container}/json")
    if not container["State"]["Running"]:
        raise Failed(f"{login.description} is not running. Run the command again")
    # Some servers listen only on one of the task's own addresses.
    networks = (container["NetworkSettings"].get("Networks") or {}).values()
    addresses = [LOOPBACK, "::1"]
    addresses += [network["IPAddress"] for network in networks if network.get("IPAddress")]
    source = Path(port_relay.__file__).read_text()
    pid = str(container["State"]["Pid"])
    return shlex.join(["sudo", "-n", PYTHON, "-I", "-S", "-c", source, pid, str(port), *addresses])
