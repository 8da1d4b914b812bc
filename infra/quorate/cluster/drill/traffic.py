"""Send steady requests during a drill, from this machine or through a command, and record which fail."""

from __future__ import annotations

import json
import math
import os
import shlex
import signal
import subprocess
import sys
import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from threading import Thread
from typing import IO, Self
from urllib.parse import urlsplit

from boto3.session import Session

from quorate.client.aws.session import CALLS
from quorate.client.follow_request import RequestFailed
from quorate.cluster.drill import request_sender
from quorate.cluster.drill.refusals import DrillCode
from quorate.cluster.ingress.load_balancers import read_balancers
from quorate.contract.plan import Plan

_FIRST_ROUND_SECONDS = 60.0  # includes the start of the command


@dataclass(frozen=True)
class Outcome:
    """A finished request. `sent_at` is monotonic time, and `problem` is empty if it succeeded."""

    url: str
    sent_at: float
    problem: str


def choose_urls(session: Session, plan: Plan, given: Sequence[str], via: Sequence[str]) -> list[str]:
    """Return the given URLs, or else one for each TCP listener that accepts a connection now.

    Raises RequestFailed if a given URL fails. Only its host is shown, because the rest may contain a token.
    """
    urls = list(dict.fromkeys(given)) or _listener_urls(session, plan, via)
    with Traffic(urls, via, seconds=0.0) as traffic:
        traffic.wait(_FIRST_ROUND_SECONDS)
    if len(traffic.outcomes) < len(urls):
        raise RequestFailed(
            f"`{traffic.command}` sent no requests: {traffic.last_error or 'no output'}. Check --via",
            DrillCode.URL,
        )
    failed = next((outcome for outcome in traffic.outcomes if outcome.problem), None)
    if given and failed:
        raise RequestFailed(
            f"the --url on {urlsplit(failed.url).hostname} already fails: {failed.problem}. Pass one that "
            "responds with a status below 400",
            DrillCode.URL,
        )
    return sorted(outcome.url for outcome in traffic.outcomes if not outcome.problem)


def _listener_urls(session: Session, plan: Plan, via: Sequence[str]) -> list[str]:
    # The lab's load balancers do not exist for this machine.
    endpoint = session.client("elbv2", config=CALLS).meta.endpoint_url
    is_lab = urlsplit(endpoint).hostname == "127.0.0.1"
    listeners = [listener for listener in plan.listeners if listener.protocol != "udp"]
    if not via:
        listeners = [listener for listener in listeners if "0.0.0.0/0" in listener.sources and not is_lab]
    balancers = read_balancers(session, listeners).balancers
    return [
        f"tcp://{balancers[listener.balancer].dns_name}:{listener.port}"
        for listener in listeners
        if listener.balancer in balancers
    ]


class Traffic:
    """Requests each URL twice a second during a `with` block, for at most `seconds`.

    `via` is a command that runs its arguments on the sending machine. The URLs are on no command line.
    """

    def __init__(self, urls: Sequence[str], via: Sequence[str], seconds: float) -> None:
        self._urls = list(urls)
        python = "python3" if via else sys.executable
        self._argv = [*via, python, "-I", "-"]
        self._rounds = 1 + math.ceil(seconds / request_sender.INTERVAL_SECONDS)
        self._sender: subprocess.Popen[bytes] | None = None
        self._reader: Thread | None = None
        self.command = shlex.join(self._argv)
        self.outcomes: list[Outcome] = []
        self.last_error = ""

    def __enter__(self) -> Self:
        if not self._urls:
            return self
        script = f"{Path(request_sender.__file__).read_text()}\nsend_all({self._urls!r}, {self._rounds})\n"
        try:
            sender = subprocess.Popen(
                self._argv,
                bufsize=0,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )
        except OSError as error:
            self.last_error = str(error.strerror)
            return self
        self._sender = sender
        assert sender.stdin is not None
        self._reader = Thread(target=self._read, args=(sender.stdout,), daemon=True)
        self._reader.start()
        with suppress(OSError), sender.stdin:
            sender.stdin.write(script.encode())
        return self

    def __exit__(self, *_: object) -> None:
        if self._sender is not None:
            with suppress(ProcessLookupError, PermissionError):
                os.killpg(self._sender.pid, signal.SIGKILL)
            self._sender.wait()
            self.wait(1.0)

    @property
    def has_stopped(self) -> bool:
        """Whether there are URLs, but nothing sends requests any longer."""
        is_sending = self._reader is not None and self._reader.is_alive()
        return bool(self._urls) and not is_sending

    def wait(self, seconds: float) -> None:
        """Wait until the last request has finished."""
        if self._reader is not None:
            self._reader.join(seconds)

    def _read(self, output: IO[bytes]) -> None:
        with output:
            for line in output:
                try:
                    target, seconds, problem = json.loads(line)
                    self.outcomes.append(
                        Outcome(self._urls[target], time.monotonic() - seconds, str(problem))
                    )
                except (ValueError, TypeError, IndexError):
                    self.last_error = line.decode(errors="replace").strip()[:200]
