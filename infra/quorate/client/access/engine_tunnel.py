"""Forward a node's Docker Engine to a local socket.

All clients share one SSH connection. Each gets its own `docker system dial-stdio` process on the node, so the
Docker CLI and SDK work as they do with a local engine.
"""

from __future__ import annotations

import atexit
import os
import signal
import socket
import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from boto3.session import Session

from quorate.client.access.find_nodes import RunningNode
from quorate.client.access.heartbeat import send_heartbeats, watch_command
from quorate.client.access.session_manager import LoginError, login_advice
from quorate.client.access.ssh import SshCall, ssh_call
from quorate.errors import Failed, Unknown

READY = "quorate-ready"
OTHER_ENGINES = ("DOCKER_CONTEXT", "DOCKER_TLS", "DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH")
"""Environment variables that would make the Docker CLI use another engine or TLS."""
LONGEST_FOLDER = 78
"""In bytes. macOS limits socket paths to 103, and ssh temporarily appends 17 to its control socket."""
END_SECONDS = 2.0
CLOSING_SECONDS = 0.2
_MAX_REASON_LENGTH = 200
_MAX_LOG_LENGTH = 300
_KEY_REFUSED = (
    "The node has one minute to read the key from its instance metadata, and may be overloaded. Try again"
)


class RemoteCommandError(Unknown):
    """A command on a node failed. `reason` is the last line of its error output, or its exit code."""

    def __init__(self, node: str, reason: str) -> None:
        super().__init__(f"a command on {node} failed: {reason}")
        self.reason = reason


@dataclass(frozen=True)
class EngineTunnel:
    """A node's engine, served at `docker_host`. `first_output` is the output of the first command."""

    running_node: RunningNode
    docker_host: str
    first_output: tuple[str, ...]
    _ssh: subprocess.Popen[str]
    _shared: tuple[str, ...]

    @property
    def node(self) -> str:
        """The node's hostname."""
        return self.running_node.name

    @property
    def environment(self) -> dict[str, str]:
        """This process's environment, modified so that the Docker CLI uses this engine."""
        others = {name: value for name, value in os.environ.items() if name not in OTHER_ENGINES}
        return {**others, "DOCKER_HOST": self.docker_host}

    @property
    def lost(self) -> bool:
        """Whether the connection is closed. An unresponsive node times out after about 20 seconds."""
        return self._ssh.poll() is not None

    def argv(self, command: str, *, terminal: bool = False) -> list[str]:
        """Return the local command line that runs a shell command on the node."""
        options = ("-tt", "-e", "none", "-oLogLevel=ERROR") if terminal else ()
        program, *arguments = self._shared
        return [program, *options, *arguments, command]

    def run(self, command: str, given: bytes) -> bytes:
        """Run a shell command on the node and return its output. Raises RemoteCommandError on failure."""
        done = subprocess.run(self.argv(command), input=given, capture_output=True, check=False)
        if done.returncode:
            errors = done.stderr.decode(errors="replace").strip()
            last_line = errors.rpartition("\n")[2]
            text = last_line[:_MAX_REASON_LENGTH]
            raise RemoteCommandError(self.node, text or f"exit code {done.returncode}")
        return done.stdout

    def ends_soon(self) -> bool:
        """Like `lost`, but wait briefly, because ssh disconnects its clients before it exits."""
        with suppress(subprocess.TimeoutExpired):
            self._ssh.wait(CLOSING_SECONDS)
        return self.lost


@contextmanager
def engine_tunnel(session: Session, node: RunningNode, first_command: str = "true") -> Iterator[EngineTunnel]:
    """Connect to a node, run `first_command`, and forward its engine until the block exits.

    Raises Unknown if the node is unreachable, and Failed if a permission is missing.
    """
    with ssh_call(session, node) as call:
        if len(os.fsencode(call.folder)) > LONGEST_FOLDER:
            raise Failed(
                f"{call.folder.parent}: the path is too long for a socket. Set TMPDIR to a shorter path"
            )
        path = call.folder / "docker.sock"
        with _connection(call, first_command, session.region_name) as (ssh, output), _listening(path, call):
            yield EngineTunnel(node, f"unix://{path}", output, ssh, _shared_ssh(call))


@contextmanager
def _connection(
    call: SshCall, first_command: str, region: str
) -> Iterator[tuple[subprocess.Popen[str], tuple[str, ...]]]:
    """Open the shared SSH connection, and yield it with the output of the first command."""
    # The command exits when this process does, even if it is killed, which closes the connection.
    command = f"{first_command} 2>&1; echo {READY}; {watch_command()}"
    log_path = call.folder / "ssh.log"
    with log_path.open("w") as log:
        ssh = subprocess.Popen(
            call.argv(["-T", "-M", "-S", str(call.folder / "ssh")], command),
            env=call.environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=log,
            text=True,
            errors="replace",
            start_new_session=True,  # The Docker CLI may still need the connection after Ctrl-C.
        )
    assert ssh.stdin is not None and ssh.stdout is not None
    abandoned = threading.Event()

    @atexit.register
    def abandon() -> None:
        """A daemon thread runs no `finally` at exit, and ssh would continue its handshake."""
        abandoned.set()
        _disconnect(ssh)

    with ssh:
        try:
            output = []
            while line := ssh.stdout.readline():
                if line.strip() == READY:
                    break
                output.append(line.strip())
            if abandoned.is_set():
                threading.Event().wait()  # The process is exiting. An error would start the next login.
            if not line:
                logged = " ".join(log_path.read_text(errors="replace").split())
                reason = logged[-_MAX_LOG_LENGTH:].rstrip(".") or "no error message"
                advice = _KEY_REFUSED if "(publickey)" in reason else login_advice(region)
                raise LoginError(f"ssh to {call.node.name} failed: {reason}. {advice}")
            with send_heartbeats(ssh.stdin):
                yield ssh, tuple(output)
        finally:
            atexit.unregister(abandon)
            _disconnect(ssh)


def _disconnect(ssh: subprocess.Popen[str]) -> None:
    # Let ssh disconnect cleanly, which ends the login even if TerminateSession fails.
    ssh.terminate()
    with suppress(subprocess.TimeoutExpired):
        ssh.wait(END_SECONDS)
    with suppress(ProcessLookupError, PermissionError):
        os.killpg(ssh.pid, signal.SIGKILL)


def _shared_ssh(call: SshCall) -> tuple[str, ...]:
    """Return the ssh arguments that run a command over the shared connection."""
    # Prevent ssh from falling back to a new connection: the session token is single-use.
    shared = ["-F", "/dev/null", "-S", str(call.folder / "ssh"), "-oProxyCommand=false"]
    return ("ssh", *shared, "--", call.node.instance)


@contextmanager
def _listening(path: Path, call: SshCall) -> Iterator[None]:
    """Listen on a new socket, and connect each client to `dial-stdio` on the node."""
    argv = [*_shared_ssh(call), "docker system dial-stdio"]
    dials: list[subprocess.Popen[bytes]] = []
    ending = threading.Event()

    def accept() -> None:
        while True:
            client, _ = listener.accept()
            with client, suppress(OSError):  # If the process cannot start, disconnect the client.
                if ending.is_set():
                    return
                dials[:] = [dial for dial in dials if dial.poll() is None]
                stream = client.fileno()
                dial = subprocess.Popen(
                    argv, stdin=stream, stdout=stream, stderr=subprocess.DEVNULL, start_new_session=True
                )
                dials.append(dial)

    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(str(path))
        listener.listen()
        thread = threading.Thread(target=accept, name=f"engine of {call.node.name}", daemon=True)
        thread.start()
        try:
            yield
        finally:
            ending.set()
            with socket.socket(socket.AF_UNIX) as last:  # the only portable way to wake accept()
                last.connect(str(path))
                thread.join()
            for dial in dials:
                dial.kill()
                dial.wait()
