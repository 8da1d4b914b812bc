"""Format whether an application is serving, and its routes' recent requests."""

from __future__ import annotations

import math
import sys
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from quorate.app.operate.recent_requests import PERIOD_SECONDS, RouteRequests
from quorate.cli import output
from quorate.cli.cluster.render.phrases import some
from quorate.cli.cluster.render.target_health import RUNBOOK
from quorate.cli.command import printable
from quorate.cli.terminal import GREEN, RED, YELLOW, paint
from quorate.client.access.find_tasks import task_name
from quorate.contract.request_log import ABANDONED_AFTER_SECONDS
from quorate.plurals import counted
from quorate.suggestions import suggest

if TYPE_CHECKING:
    from quorate.app.application import Application
    from quorate.app.operate.avoided_tasks import AvoidedTask
    from quorate.app.operate.serving import RouteState, Serving, Verdict


def serving_lines(application: Application, serving: Serving, advice: Sequence[str] = ()) -> Iterator[str]:
    """Yield the verdict, the services that are down, the `advice` for them, avoided tasks, and routes."""
    headline, style = _headlines(application.stack)[serving.verdict]
    if serving.reason:
        headline += f": {serving.reason}"
    elif serving.verdict == "stopped":
        headline += f". To start it, run {suggest('start')}"
    if serving.down:
        names = [application.short_name(down.service) for down in serving.down]
        outage = f"{some(names)} {'is' if len(names) == 1 else 'are'} down"
        if serving.verdict == "serving":
            headline += f", but {outage}"
        else:
            headline = f"{outage}. {headline}"
        style = RED
    elif serving.avoided and serving.verdict == "serving":
        headline += f", but its routers avoid {counted(len(serving.avoided), 'task')}"
        style = YELLOW
    headline = printable(headline)
    yield paint(headline, style, sys.stdout) if style else headline
    causes = [f"{application.short_name(down.service)}: {down.cause}" for down in serving.down]
    avoided = [_describe_avoided(application, task) for task in serving.avoided]
    for line in (*causes, *advice, *avoided):
        yield printable(f"  {line}")
    rows = []
    for route in serving.routes:
        facts = [_response(route), *_counts(route.requests, is_complete=not serving.requests_error)]
        rows.append(("", route.requests.address, "; ".join(facts)))
    yield from output.table(rows)
    if serving.requests_error:
        yield printable(f"  cannot count all requests, or list all avoided tasks: {serving.requests_error}")


def _describe_avoided(application: Application, task: AvoidedTask) -> str:
    service = application.short_name(task.service)
    place = f"{task.node} in {task.zone}" if task.zone else task.node
    reasons = " and ".join(reason.replace("-", " ") for reason in task.reasons)
    step = f"See `{RUNBOOK}`"
    if "packet-loss" not in task.reasons:
        step = f"See {suggest('logs', task.service)}, or run {suggest('restart', task.service)}"
    name = task_name(service, task.slot, task.id)
    return f"{name} on {place}: avoided by {counted(task.routers, 'router')} ({reasons}). {step}"


def _counts(count: RouteRequests, *, is_complete: bool) -> Iterator[str]:
    if count.total or is_complete:
        yield describe_requests(count)
    if count.not_found:
        yield f"{count.not_found} got 404"
    if count.abandoned:
        wait = f"{ABANDONED_AFTER_SECONDS} s or more without a response"
        yield f"{counted(count.abandoned, 'client')} left after {wait}"
    if count.median_ms is not None:
        yield f"median {count.median_ms} ms, p95 {count.p95_ms} ms"


def describe_requests(count: RouteRequests) -> str:
    period = "minute" if count.seconds >= PERIOD_SECONDS else f"{max(1, math.ceil(count.seconds))} s"
    if not count.total:
        return f"no request {'answered' if count.abandoned else 'logged'} in the last {period}"
    return f"{count.failed} of {counted(count.total, 'request')} failed in the last {period}"


def _response(route: RouteState) -> str:
    check = route.check
    if not (route.ready or route.responds):
        return "has no ready container"
    if check.redirect:
        return check.redirect
    if check.load_balancer:
        return f"responds with {check.status} at the load balancer, but not through its DNS name"
    if check.status is None:
        return f"cannot be verified from this machine ({check.detail})"
    return f"responds with {check.status}"


def _headlines(stack: str) -> dict[Verdict, tuple[str, int | None]]:
    return {
        "serving": (f"{stack} is serving", GREEN),
        "degraded": (f"{stack} is serving, but requests have failed. See {suggest('logs')}", YELLOW),
        "failing": (f"{stack} is failing requests. See {suggest('ps')} and {suggest('logs')}", RED),
        "not-serving": (f"{stack} is not serving. See {suggest('ps')} and {suggest('logs')}", RED),
        "stopped": (f"{stack} is stopped", YELLOW),
        "not-deployed": (f"{stack} is not deployed. Run {suggest('deploy')}", YELLOW),
        "no-routes": (f"{stack} has no routes to check. {suggest('ps')} lists its services", None),
        "unknown": (f"Whether {stack} is serving is unknown", YELLOW),
    }
