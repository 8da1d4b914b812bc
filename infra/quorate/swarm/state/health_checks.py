"""Recognize failed health checks, and prepare a probe's output for display.

The output may contain secrets, so it never leaves its node except through an operator's own SSH session. The
leader's report names only the task and the node.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence

from quorate.contract.reports import ReportedWarning
from quorate.swarm.state.services import Raw

UNHEALTHY = "unhealthy container"
"""Part of the error of a task that Swarm stopped because its health check failed."""
HEALTH_CHECK_FAILED = "health-check-failed"
MAX_OUTPUT_CHARACTERS = 300
MAX_PROBES = 3  # read per command, because each one takes an SSH session
_LOCATION = re.compile(r"task (\w+) on (\S+) failed its health check$")


def health_check_warning(service: str, task_id: str, hostname: str) -> ReportedWarning:
    message = f"service {service}: task {task_id} on {hostname} failed its health check"
    return ReportedWarning(HEALTH_CHECK_FAILED, service, message)


def unhealthy_task(warning: ReportedWarning) -> tuple[str, str] | None:
    """Return the task ID and hostname of a `health_check_warning`, or None for any other warning."""
    found = _LOCATION.search(warning.message) if warning.code == HEALTH_CHECK_FAILED else None
    return (found[1], found[2]) if found else None


def describe_probe(log: Sequence[Raw], mask: Callable[[str], str] = str) -> str:
    """Describe the last failed probe on one printable line, keeping the end of long output.

    `mask` hides secrets before the output is shortened, which could cut one in two.
    """
    failed = [probe for probe in log if probe.get("ExitCode")]
    if not failed:
        return "the node no longer has the probe's output"
    # A probe that was killed along with its container has no output.
    probe = next((probe for probe in reversed(failed) if str(probe.get("Output") or "").strip()), failed[-1])
    output = "".join(char if char.isprintable() else " " for char in mask(str(probe.get("Output") or "")))
    output = " ".join(output.split())
    if len(output) > MAX_OUTPUT_CHARACTERS:
        output = f"...{output[-MAX_OUTPUT_CHARACTERS:]}"
    return f"the last probe exited with {probe['ExitCode']!s:.12}: {output or '(no output)'}"
