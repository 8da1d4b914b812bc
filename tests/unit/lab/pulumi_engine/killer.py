"""Runs a stack in processes of its own and kills them with SIGKILL at a chosen step.

Reads lines of JSON {"do": "up" | "destroy", "state": path, "config": {...}, "kill": step or null} and replies
to each with {"killed": bool, "steps": the number of steps, "error": one line or null}. There is a step before
and after each AWS call and each write of the state.
"""

from __future__ import annotations

import json
import os
import signal
import sys
import threading
from pathlib import Path
from typing import Any

import botocore.client
import botocore.endpoint
import pulumi_aws  # noqa: F401 (imported once, for all the children)

import quorate_lab.pulumi_engine.monitor
import quorate_lab.pulumi_engine.program  # noqa: F401
from quorate.errors import QuorateError
from quorate_lab.aws_services import AWS_SERVICES
from quorate_lab.provider.verified_clients import AwsClients
from quorate_lab.pulumi_engine import Run, state_store
from shared_methods import shared

botocore.client.ClientCreator._create_methods = shared


class Steps:
    """Counts steps across all threads and kills the process at the chosen step."""

    def __init__(self, kill: int | None) -> None:
        self.kill = kill
        self.taken = 0
        self._lock = threading.Lock()

    def __call__(self) -> None:
        with self._lock:
            self.taken += 1
            if self.taken == self.kill:
                os.kill(os.getpid(), signal.SIGKILL)

    def around(self, owner: Any, name: str) -> None:
        """Counts a step before and after each call of a function."""
        inner = getattr(owner, name)

        def stepping(*arguments: Any, **named: Any) -> Any:
            self()
            result = inner(*arguments, **named)
            self()
            return result

        setattr(owner, name, stepping)


def child(request: dict[str, Any], arguments: list[str], reply_fd: int) -> None:
    """Run the stack, and write the number of steps to `reply_fd` unless the process is killed."""
    project, endpoint, nonce = arguments
    steps = Steps(request["kill"])
    steps.around(botocore.endpoint.Endpoint, "make_request")
    steps.around(state_store, "_write")
    state = Path(request["state"])
    run = Run(Path(project), "lab", request["config"], state_path=state, endpoint=endpoint, nonce=nonce)
    error = None
    try:
        run.up() if request["do"] == "up" else run.destroy()
    except QuorateError as failed:
        error = str(failed)
    os.write(reply_fd, json.dumps({"killed": False, "steps": steps.taken, "error": error}).encode())
    os._exit(0)


def warm(project: str, endpoint: str, nonce: str) -> None:
    """Load the service models and pulumi_aws's types once, so that forked children need not."""
    aws = AwsClients(dict.fromkeys(AWS_SERVICES, endpoint), "us-east-1")
    for service in AWS_SERVICES:
        aws.client(service)
    nowhere = Path("/nonexistent/state.json")  # a preview writes none
    Run(Path(project), "lab", state_path=nowhere, endpoint=endpoint, nonce=nonce).preview()


def main() -> None:
    """Serve requests until the input ends."""
    warm(*sys.argv[1:])
    for line in sys.stdin:
        request = json.loads(line)
        reading, writing = os.pipe()
        pid = os.fork()
        if pid == 0:
            os.close(reading)
            child(request, sys.argv[1:], writing)
        os.close(writing)
        with os.fdopen(reading) as pipe:
            reply = pipe.read() or json.dumps({"killed": True, "steps": request["kill"], "error": None})
        os.waitpid(pid, 0)
        sys.stdout.write(reply + "\n")
        sys.stdout.flush()


if __name__ == "__main__":
    main()
