"""Decide whether an application is serving. Only a response to a request from this machine proves that."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal

from quorate.app.operate.avoided_tasks import AvoidedTask
from quorate.app.operate.recent_requests import RouteRequests
from quorate.app.routes.verification import RouteCheck

Verdict = Literal[
    "serving", "degraded", "failing", "not-serving", "stopped", "not-deployed", "no-routes", "unknown"
]


@dataclass(frozen=True)
class RouteState:
    """A route's response to one request, its recent requests, and its service's ready replicas."""

    check: RouteCheck
    requests: RouteRequests
    ready: int

    @property
    def responds(self) -> bool:
        return not self.check.is_warning

    @property
    def is_broken(self) -> bool:
        if self.responds:
            return False
        return not self.ready or self.check.state == "failed" or bool(self.check.redirect)

    @property
    def is_down(self) -> bool:
        """An error at the route's own URL is not an outage while its other pages work."""
        has_successes = self.requests.total > self.requests.failed
        return self.is_broken and not (self.ready and has_successes)


@dataclass(frozen=True)
class DownService:
    """A service that should run continuously, and has no ready task. `service` is the name in the swarm."""

    service: str
    cause: str


@dataclass(frozen=True)
class Serving:
    """An application's state. `reason` explains the verdict, and `requests_error` any unread router."""

    verdict: Verdict
    reason: str = ""
    routes: Sequence[RouteState] = ()
    requests_error: str = ""
    down: Sequence[DownService] = ()
    avoided: Sequence[AvoidedTask] = ()


def serving_verdict(routes: Sequence[RouteState]) -> Verdict:
    if all(route.is_down for route in routes):
        return "not-serving"
    has_failures = any(route.is_broken or route.requests.failed for route in routes)
    if all(route.responds for route in routes):
        return "degraded" if has_failures else "serving"
    return "failing" if has_failures else "unknown"
