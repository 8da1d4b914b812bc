"""The checks of `quorate cluster verify` and their results."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum

from quorate.client.aws.errors import is_denied, is_denied_by_organization
from quorate.errors import EXIT_FAILURE, EXIT_SUCCESS, EXIT_UNKNOWN, QuorateError, Unknown
from quorate.suggestions import suggest

NETWORK_CHECKS = (
    "overlay",
    "encryption",
    "mtu",
    "virtual-ip",
    "mesh",
    "dns",
    "egress",
    "isolation",
    "service-role",
)
NODE_CHECKS = ("probes", *NETWORK_CHECKS, "registry", "logs", "efs", "database", "volume")
"""The checks that need a login to the nodes. Each of them implies `probes`."""
CHECKS = ("cluster", *NODE_CHECKS, "ingress", "metrics", "backup")
CLEANUP = "cleanup"

_SHOWN_PROBLEMS = 3


class Status(StrEnum):
    OK = "ok"
    SKIPPED = "skipped"
    UNKNOWN = "unknown"
    FAILED = "failed"


@dataclass(frozen=True)
class NodeProblem:
    """A failure on a node, or on the path from it to `peer`. `error` is an errno name or a fixed code."""

    node: str
    error: str
    detail: str = ""
    peer: str = ""

    def __str__(self) -> str:
        place = f"{self.node} to {self.peer}" if self.peer else self.node
        return f"{place}: {self.detail or self.error}"


@dataclass(frozen=True)
class CheckResult:
    """The outcome of a check. `code` is a fixed reason code, and is empty for a pass."""

    name: str
    status: Status
    message: str
    code: str = ""
    fix: str = ""
    problems: tuple[NodeProblem, ...] = ()
    aws_error: str = ""
    seconds: float = 0.0


def select_checks(only: Iterable[str], skip: Iterable[str]) -> frozenset[str]:
    """Return the checks of `only`, or all, without `skip`. Skipping `probes` skips all that need it."""
    left_out = set(skip)
    if "probes" in left_out:
        left_out.update(NODE_CHECKS)
    checks = frozenset(only or CHECKS) - left_out
    return checks if checks.isdisjoint(NODE_CHECKS) else checks | {"probes"}


def passed(name: str, message: str) -> CheckResult:
    return CheckResult(name, Status.OK, message)


def skipped(name: str, code: str, reason: str) -> CheckResult:
    return CheckResult(name, Status.SKIPPED, reason, code)


def failed(name: str, code: str, message: str, fix: str, problems: Sequence[NodeProblem] = ()) -> CheckResult:
    """Return a failure whose message ends with the first of `problems`."""
    if problems:
        more = len(problems) - _SHOWN_PROBLEMS
        shown = [str(problem) for problem in problems[:_SHOWN_PROBLEMS]]
        if more > 0:
            shown.append(f"and {more} more")
        message = f"{message} ({'; '.join(shown)})"
    return CheckResult(name, Status.FAILED, message, code, fix, tuple(problems))


def run_check(name: str, check: Callable[[], CheckResult]) -> CheckResult:
    """Time a check, and convert its error to a result."""
    began = time.monotonic()
    try:
        result = check()
    except QuorateError as error:
        result = result_of_error(name, error)
    return replace(result, seconds=round(time.monotonic() - began, 1))


def result_of_error(name: str, error: QuorateError) -> CheckResult:
    """Convert an error. A call that the operator may not make says nothing about the cluster."""
    if is_denied(error):
        fix = "Run `pulumi up`, and attach the current operatorPolicy output to your IAM identity"
        if is_denied_by_organization(error):
            fix = "Ask for a change of the service control policy, then run the command again"
        return CheckResult(name, Status.UNKNOWN, str(error), "denied", fix, aws_error=error.aws_code)
    fix = f"Check {suggest('cluster status')}, then run the command again"
    if isinstance(error, Unknown):
        return CheckResult(name, Status.UNKNOWN, str(error), "no-response", fix, aws_error=error.aws_code)
    return CheckResult(name, Status.FAILED, str(error), "error", fix, aws_error=error.aws_code)


def without_empty_success(results: Sequence[CheckResult], named: Collection[str]) -> list[CheckResult]:
    """Turn a skip into an unknown result where exit code 0 would claim more than the run has checked.

    That applies to a check that was only postponed, and to a run in which every check of `named`, or of
    all checks if there are none, was skipped.
    """
    wanted = [result for result in results if result.name in (named or CHECKS)]
    all_skipped = all(result.status is Status.SKIPPED for result in wanted)
    is_empty = exit_code(results) == EXIT_SUCCESS and all_skipped

    def judged(result: CheckResult) -> CheckResult:
        if result.status is Status.SKIPPED and result.code == "busy":
            return replace(result, status=Status.UNKNOWN, fix="Run the command again when that has finished")
        if is_empty and result in wanted:
            return replace(result, status=Status.UNKNOWN, fix="No selected check could run. Select others")
        return result

    return list(map(judged, results))


def exit_code(results: Iterable[CheckResult]) -> int:
    statuses = {result.status for result in results}
    if Status.FAILED in statuses:
        return EXIT_FAILURE
    return EXIT_UNKNOWN if Status.UNKNOWN in statuses else EXIT_SUCCESS
