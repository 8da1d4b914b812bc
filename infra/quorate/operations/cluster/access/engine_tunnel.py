"""Brings a node's engine to a socket on this machine.

One ssh connection carries everything. Each client of the socket gets a `docker system dial-stdio` of its
own on the node, so that the docker CLI and Docker's Python library work as on a local engine.
"""

from __future__ import annotations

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

from quorate.errors import Failed, Unknown
from quorate.operations.cluster.access.find_nodes import RunningNode
from quorate.operations.cluster.access.ssh import SshCall, ssh_call

READY = "quorate-ready"
OTHER_ENGINES = ("DOCKER_CONTEXT", "DOCKER_TLS", "DOCKER_TLS_VERIFY", "DOCKER_CERT_PATH")
"""Variables by which the docker CLI would speak to another engine, or TLS to this one."""
LONGEST_FOLDER = 78
"""Bytes: a socket's path holds 103 on macOS, and ssh adds 17 to its control socket's name for a moment."""
END_SECONDS = 2.0
CLOSING_SECONDS = 0.2


@dataclass(frozen=True)
class EngineTunnel:
    """A node's engine at `docker_host`. `first_output` is what the node said to the first command."""

    running_node: RunningNode
    docker_host: str
    first_output: tuple[str, ...]
    _ssh: subprocess.Popen[str]
    _shared: tuple[str, ...]

    @property
    def node(self) -> str:
        """The node's host name."""
        return self.running_node.name

    @property
    def environment(self) -> dict[str, str]:
        """This process's variables, with those by which the docker CLI speaks to this engine alone."""
        others = {name: value for name, value in os.environ.items() if name not in OTHER_ENGINES}
        return {**others, "DOCKER_HOST": self.docker_host}

    @property
    def lost(self) -> bool:
        """Whether the connection has ended; a silent node is given up after some 20 seconds."""
        return self._ssh.poll() is not None

    def run(self, command: str, given: bytes) -> bytes:
        """Runs a command in the node's shell with this input; returns its output, or raises Unknown."""
        done = subprocess.run([*self._shared, command], input=given, capture_output=True, check=False)
        if done.returncode:
            said = done.stderr.decode(errors="replace").strip().rpartition("\n")[2][:200]
            raise Unknown(f"a command on {self.node} failed: {said or f'exit code {done.returncode}'}")
        return done.stdout

    def ends_soon(self) -> bool:
        """Tells the same after a client has failed: ssh closes its clients' connections before it ends."""
        with suppress(subprocess.TimeoutExpired):
            self._ssh.wait(CLOSING_SECONDS)
        return self.lost


@contextmanager
def engine_tunnel(session: Session, node: RunningNode, first_command: str = "true") -> Iterator[EngineTunnel]:
    """Logs in to a node, runs `first_command` in its shell, and serves its engine until the block ends.

    Raises Unknown where the node cannot be reached, and Failed where a right is missing.
    """
    with ssh_call(session, node) as call:
        if len(os.fsencode(call.folder)) > LONGEST_FOLDER:
            raise Failed(
                f"{call.folder.parent}: the path is too long for a socket. Set TMPDIR to a shorter path"
            )
        path = call.folder / "docker.sock"
        with _connection(call, first_command) as (ssh, said), _listening(path, call):
            yield EngineTunnel(node, f"unix://{path}", said, ssh, _shared_ssh(call))


@contextmanager
def _connection(call: SshCall, first_command: str) -> Iterator[tuple[subprocess.Popen[str], tuple[str, ...]]]:
    """Holds the ssh connection that all others share; yields it with the lines of the first command."""
    # `cat` ends with this process, however that ends, and the connection with it.
    command = f"{first_command} 2>&1; echo {READY}; exec cat"
    complaints = call.folder / "ssh.log"
    with complaints.open("w") as log:
        ssh = subprocess.Popen(
            call.argv(["-T", "-M", "-S", str(call.folder / "ssh")], command),
            env=call.environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=log,
            text=True,
            errors="replace",
            start_new_session=True,  # Ctrl-C is for the docker CLI, which may have more to say to the engine
        )
    assert ssh.stdin is not None and ssh.stdout is not None
    with ssh:
        try:
            said = []
            while (line := ssh.stdout.readline()) and line.strip() != READY:
                said.append(line.strip())
            if not line:
                why = " ".join(complaints.read_text(errors="replace").split())[-300:] or "no error message"
                raise Unknown(f"ssh to {call.node.name} failed: {why}")
            yield ssh, tuple(said)
        finally:
            # In order, ssh says goodbye to sshd; the SSM agent then ends the session.
            ssh.terminate()
            with suppress(subprocess.TimeoutExpired):
                ssh.wait(END_SECONDS)
            with suppress(ProcessLookupError, PermissionError):
                os.killpg(ssh.pid, signal.SIGKILL)


def _shared_ssh(call: SshCall) -> tuple[str, ...]:
    """Returns the words before a command that is to run by the connection which is there."""
    # Without the shared connection ssh would make one of its own: the session's token is used up.
    shared = ["-F", "/dev/null", "-T", "-S", str(call.folder / "ssh"), "-oProxyCommand=false"]
    return ("ssh", *shared, "--", call.node.instance)


@contextmanager
def _listening(path: Path, call: SshCall) -> Iterator[None]:
    """Joins each client of a new socket to a `dial-stdio` on the node."""
    argv = [*_shared_ssh(call), "docker system dial-stdio"]
    dials: list[subprocess.Popen[bytes]] = []
    ending = threading.Event()

    def accept() -> None:
        while True:
            client, _ = listener.accept()
            with client, suppress(OSError):  # a client that gets no process sees its connection end
                if ending.is_set():
                    return
                dials[:] = [one for one in dials if one.poll() is None]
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
            with socket.socket(socket.AF_UNIX) as last:  # only a client wakes accept() on every system
                last.connect(str(path))
                thread.join()
            for dial in dials:
                dial.kill()
                dial.wait()
