"""Start `supervisor` on a task's node, and follow its load through reconnections."""

from __future__ import annotations

import base64
import json
import secrets
import subprocess
from collections import deque
from collections.abc import Callable, Sequence
from contextlib import closing, suppress
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path

from quorate.client.waiting import polls
from quorate.data import supervisor
from quorate.data.connection import TaskConnection
from quorate.data.processes import Processes, Result
from quorate.errors import Failed, Unknown
from quorate.swarm.state.deployments import LOCK_SECONDS

_PYTHON = ("/usr/bin/python3", "-I", "-S", "-c")
_PROGRAM = Path(supervisor.__file__).read_text()
_READ_ENDPOINT = ("sed", "-n", "s/^AWS_ENDPOINT_URL=//p", "/etc/quorate/environment")
# It holds the socket only while it does not wait for the client, whose connection may be dead.
_RELAY = """
import socket, sys
poll = sys.stdin.buffer.read()
supervisor = socket.socket(socket.AF_UNIX)
supervisor.connect(sys.argv[1])
supervisor.sendall(poll + b"\\n")
sys.stdout.buffer.write(supervisor.makefile("rb").read())
"""
_SSH_FAILURE = 255
_SIGNED_PARTS = 8
_KEPT_ERROR_LINES = 40
_STOP_SECONDS = 10


@dataclass(frozen=True)
class Input:
    """The input of a load: a few bytes, or the digests of parts in the bucket."""

    given: bytes = field(default=b"", repr=False)
    parts: Sequence[str] = ()
    sign: Callable[[str], str] = str
    on_fed: Callable[[int], None] = lambda _: None
    """Takes the number of parts that the command has received."""


@dataclass(frozen=True)
class Node:
    """A task's node. `tick` keeps the lock, and restores the connection."""

    connection: TaskConnection
    tick: Callable[[], None]

    @cached_property
    def aws_endpoint(self) -> str:
        """The endpoint that the node is configured with, or an empty string for AWS's own."""
        return self._ask(_READ_ENDPOINT, {}).text

    def require_download(self, url: str, digest: str) -> None:
        result = self._ask([*_PYTHON, _PROGRAM], {"probe": {"url": url, "digest": digest}})
        if result.status:
            raise Failed(self._cannot_download(result.reason))

    def load(
        self,
        argv: Sequence[str],
        source: Input,
        on_error_line: Callable[[str], None],
        meanwhile: Callable[[], None],
    ) -> Result:
        socket = f"/tmp/quorate-load-{secrets.token_hex(16)}/socket"  # noqa: S108 - a new, private directory
        relay = [*_PYTHON, _RELAY, socket]
        request = {
            "socket": socket,
            "argv": argv,
            "given": base64.b64encode(source.given).decode(),
            "parts": source.parts,
            "container": self.connection.container,
            "seconds": LOCK_SECONDS,
        }
        try:
            started = self._ask([*_PYTHON, _PROGRAM], request)
            if started.status:
                raise Failed(f"cannot start the load on {self.connection.tunnel.node}: {started.reason}")
            return self._follow(relay, source, on_error_line, meanwhile)
        finally:
            with suppress(subprocess.TimeoutExpired):  # Without polls, it also stops by itself.
                stop = self.connection.argv(*relay)
                subprocess.run(stop, input=b"{}", capture_output=True, timeout=_STOP_SECONDS, check=False)

    def _follow(
        self,
        relay: Sequence[str],
        source: Input,
        on_error_line: Callable[[str], None],
        meanwhile: Callable[[], None],
    ) -> Result:
        errors: deque[str] = deque(maxlen=_KEPT_ERROR_LINES)
        seen = 0
        fed = 0
        while True:
            # Each poll signs again, because a URL expires with the credentials that signed it.
            urls = {digest: source.sign(digest) for digest in source.parts[fed : fed + _SIGNED_PARTS]}
            response = self._ask(relay, {"seen": seen, "urls": urls})
            try:
                state = json.loads(response.output)
            except ValueError:
                raise Unknown(
                    f"the load on {self.connection.tunnel.node} has stopped, as it does after "
                    f"{LOCK_SECONDS:g} s without this command. Repeat the command"
                ) from None
            seen += len(state["lines"])
            fed = state["fed"]
            source.on_fed(fed)
            for line in filter(None, state["lines"]):
                errors.append(line)
                on_error_line(line)
            if "failure" in state:
                raise Failed(f"{self._cannot_download(state['failure'])}. Repeat the command")
            if "status" in state:
                return Result(state["status"], base64.b64decode(state["output"]), "\n".join(errors))
            meanwhile()

    def _ask(self, argv: Sequence[str], request: object) -> Result:
        """Run a command that is safe to repeat, until it ends with its connection intact."""
        while True:
            self.tick()
            with closing(Processes(self.tick)) as processes:
                process = processes.start(self.connection.argv(*argv), [json.dumps(request).encode()])
                result = processes.wait(process)
            # ssh disconnects its clients before it exits.
            cuts = (self.connection.has_cut_command() for _ in polls(0.1, _STOP_SECONDS))
            if result.status != _SSH_FAILURE or not any(cuts):
                return result
            if self.connection.is_abandoned:
                self.connection.require()

    def _cannot_download(self, cause: str) -> str:
        return f"{self.connection.tunnel.node} cannot download from S3: {cause}"
