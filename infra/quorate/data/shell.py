"""Run commands in a task, and pipe one task's command into another's.

If a callback raises, or this process dies, the command in the task sees only the end of its input, and may
run until the task is removed. So commit its work with a separate command.
"""

from __future__ import annotations

import secrets
from collections.abc import Callable, Iterable, Sequence
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

from quorate.app.routes.readiness import PROBE_TARGET
from quorate.client.access.find_tasks import TaskLogin
from quorate.data.connection import TaskConnection
from quorate.data.processes import Processes, Result
from quorate.errors import Failed
from quorate.swarm.retry import Deadline

__all__ = ["BUSYBOX", "Result", "Shell", "pipe"]

BUSYBOX = PROBE_TARGET
"""Every one-off task has its node's BusyBox at this path."""
_PORTS = range(20_000, 32_000)
_CONNECT_SECONDS = 30
_EXIT_SECONDS = 5.0
# `nc` listens on all of a task's networks, so the sender starts with a token, which both sides read first.
# `nc -e` gives its program the socket as both input and output. Descriptor 3 keeps the original output.
_NETCAT = 'read -r QUORATE_TOKEN && export QUORATE_TOKEN && exec "$0" nc "$@" 3>&1'
_OTHER_CLIENT = "another client connected to the transfer's port"
_RECEIVE = f"""
read -r -t {_CONNECT_SECONDS} -n 100 token && [ "$token" = "$QUORATE_TOKEN" ] && exec "$@" >&3 3>&-
echo "{_OTHER_CLIENT}" >&2
exit 1
"""
_SEND = 'echo "$QUORATE_TOKEN"; exec "$@" </dev/null 3>&-'
_DOWNLOAD = '"$@" </dev/null; status=$?; printf %s "$0"; read -r _; exit "$status"'
_AWAIT_RECEIVER = f"""
for _ in $("$0" seq {_CONNECT_SECONDS * 10}); do
    "$0" netstat -ltn 2>/dev/null | "$0" grep -q ":$1 " && exit
    "$0" usleep 100000
done
exit 1
"""


@dataclass(frozen=True)
class Shell:
    """Runs commands in one task, without its entrypoint."""

    command: Callable[[Sequence[str]], Sequence[str]]
    """Returns the local command line that runs a command in the task."""
    address: Callable[[], str]
    """Returns the address at which the other tasks of a copy reach this one."""
    require_connection: Callable[[], None] = lambda: None
    keep_lock: Callable[[], None] = lambda: None
    login: TaskLogin | None = None
    """The task's container and the first connection to its node."""
    connection: TaskConnection | None = None
    prefix: Sequence[str] = ()
    """The words that precede a command on the node."""
    deliver: Callable[..., Result] | None = None
    """Carries out `load`."""

    def run(
        self,
        argv: Sequence[str],
        *,
        stdin: Iterable[bytes] = (),
        stdout: Callable[[bytes], object] | None = None,
        on_error_line: Callable[[str], None] | None = None,
        meanwhile: Callable[[], None] | None = None,
    ) -> Result:
        """Run a command to its end. Raises Unknown if the connection is lost.

        `meanwhile` is called about once a second. It may run other commands, and raise to stop waiting.
        """
        self.keep_lock()
        with closing(Processes(self.keep_lock, meanwhile)) as processes:
            result = processes.wait(processes.start(self.command(argv), stdin, stdout, on_error_line))
        if result.status:
            self.require_connection()
        return result

    def load(
        self,
        argv: Sequence[str],
        *,
        stdin: Iterable[bytes],
        path: Path | None,
        on_error_line: Callable[[str], None],
        meanwhile: Callable[[], None] = lambda: None,
    ) -> Result:
        """Like `run`, for a command that may outlast its connection.

        Input that is read from `path` goes through the cluster's bucket, and without one needs an unbroken
        connection. Any other input must be small, and is never stored.
        """
        if self.deliver and self.connection:
            return self.deliver(self, argv, stdin, path, on_error_line=on_error_line, meanwhile=meanwhile)
        return self.run(argv, stdin=stdin, on_error_line=on_error_line, meanwhile=meanwhile)

    def download(self, argv: Sequence[str], write: Callable[[bytes], object]) -> Result:
        """Run a command in a container, and pass on all of its output, however slow the connection is.

        Two seconds after a command's exit, Docker drops its unread output, and still reports success. So a
        marker follows the output, and the command exits only when that has arrived.
        """
        marker = secrets.token_hex().encode()
        tail = b""

        def receive(chunk: bytes) -> None:
            nonlocal tail
            received = tail + chunk
            write(received[: -len(marker)])
            tail = received[-len(marker) :]
            if tail == marker:
                process.close_input()

        self.keep_lock()
        command = self.command([BUSYBOX, "sh", "-c", _DOWNLOAD, marker.decode(), *argv])
        with closing(Processes(self.keep_lock)) as processes:
            process = processes.start(command, stdin=None, stdout=receive)
            result = processes.wait(process)
        if result.status:
            self.require_connection()
        elif tail != marker:
            raise Failed("the end of the task's output has not arrived. Repeat the command")
        return result


def pipe(
    source: Shell,
    source_argv: Sequence[str],
    target: Shell,
    target_argv: Sequence[str],
    *,
    on_error_line: Callable[[str], None] | None = None,
    meanwhile: Callable[[], None] | None = None,
) -> tuple[Result, Result]:
    """Send one command's output to another's input, inside the cluster, and return both results.

    The data is whole only if both have succeeded. `on_error_line` gets the target's lines. BusyBox starts
    both commands, and prefers its own applets to programs of the same name.
    """
    port = str(secrets.choice(_PORTS))
    token = f"{secrets.token_hex()}\n".encode()
    netcat = [BUSYBOX, "sh", "-c", _NETCAT, BUSYBOX]
    receive = [*netcat, "-l", "-p", port, "-e", BUSYBOX, "sh", "-c", _RECEIVE, "sh", *target_argv]
    send = [*netcat, target.address(), port, "-e", BUSYBOX, "sh", "-c", _SEND, "sh", *source_argv]
    with closing(Processes(target.keep_lock, source.require_connection, meanwhile)) as processes:
        receiver = processes.start(target.command(receive), [token], on_error_line=on_error_line)
        probe = processes.start(target.command([BUSYBOX, "sh", "-c", _AWAIT_RECEIVER, BUSYBOX, port]))
        if processes.wait(probe).status:
            receiver.kill()
            target.require_connection()
            raise Failed(f"the task that receives the copy does not listen: {receiver.result().reason}")
        sender = processes.start(source.command(send), [token])
        while sender.is_running and receiver.is_running:
            processes.poll()
        ended, other = (receiver, sender) if sender.is_running else (sender, receiver)
        if ended.result().status:
            # The other side never learns of a failure to connect, or of a lost node.
            deadline = Deadline(_EXIT_SECONDS)
            while other.is_running and not deadline.passed:
                processes.poll()
            if other.is_running:
                other.kill()
        sent = processes.wait(sender)
        received = processes.wait(receiver)
    if sent.status or received.status:
        source.require_connection()
        target.require_connection()
    if _OTHER_CLIENT in received.errors:
        raise Failed(f"{_OTHER_CLIENT}. Repeat the command")
    return sent, received
