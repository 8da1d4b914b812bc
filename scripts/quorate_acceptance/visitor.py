"""Request the run's site over HTTPS, through its load balancer."""

from __future__ import annotations

import subprocess
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

from quorate_acceptance.run import POLL_SECONDS, Run, StepFailed, report

_CURL_OPTIONS = ("--disable", "--silent", "--show-error", "--fail", "--max-time", "60")
_PAUSE_SECONDS = 0.5


def request(run: Run, path: str, *options: str, retry_seconds: float = 0) -> str:
    """Return the body of a successful response. Unlike `Run.execute`, this can run beside a command."""
    command = [*run.surroundings.curl, *_CURL_OPTIONS, *options, f"{run.url}{path}"]
    deadline = time.monotonic() + retry_seconds
    while True:
        result = subprocess.run(command, env=run.environment, capture_output=True, check=False)
        if result.returncode == 0:
            return result.stdout.decode(errors="replace")
        if time.monotonic() >= deadline:
            raise StepFailed(f"{run.url}{path}: {result.stderr.decode(errors='replace').strip()}")
        time.sleep(POLL_SECONDS)


@contextmanager
def steady_requests(run: Run) -> Iterator[None]:
    """Request the front page throughout the block, and then raise StepFailed if any request has failed."""
    finished = threading.Event()
    failures: list[str] = []

    def visit() -> int:
        count = 0
        while True:
            count += 1
            try:
                request(run, "/")
            except StepFailed as error:
                failures.append(f"{time.strftime('%X')} {error}")
            if finished.wait(_PAUSE_SECONDS):
                return count

    with ThreadPoolExecutor(1) as pool:
        visits = pool.submit(visit)
        try:
            yield
        finally:
            finished.set()
    summary = f"{len(failures)} of {visits.result()} requests failed"
    if failures:
        raise StepFailed(f"{summary}, the first at {failures[0]}")
    report(summary)
