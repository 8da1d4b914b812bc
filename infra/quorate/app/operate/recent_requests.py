"""Count each route's recent requests, from the end of the routers' logs."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass
from http import HTTPStatus
from typing import TYPE_CHECKING

from quorate.client.access.engine_api import EngineApi, NotFound, filter_query
from quorate.client.logs.lines import NANOSECONDS, LogLine
from quorate.client.logs.task_logs import first_request, stream_lines
from quorate.contract.request_log import (
    AVOIDED_SECONDS,
    ROUTER_SERVICE,
    LoggedRequest,
    read_abandoned_request,
    read_answered_request,
    read_avoided_tasks,
)
from quorate.domains import covers
from quorate.errors import Unknown
from quorate.plurals import counted
from quorate.swarm.retry import Deadline
from quorate.swarm.state.services import Raw, read_task, unix_time

if TYPE_CHECKING:
    from quorate.app.routes.labels import Route

PERIOD_SECONDS = 60
_LINES_PER_ROUTER = 500
_SILENCE_SECONDS = 3.0
_LOG_SECONDS = 5.0


@dataclass(frozen=True)
class RouteRequests:
    """The requests to one address in the last `seconds`. `service` is the name in the swarm.

    `not_found` counts the 404s in `total`. The `abandoned` requests are in no other field.
    """

    address: str
    service: str
    total: int
    failed: int
    seconds: float
    median_ms: int | None = None
    p95_ms: int | None = None
    not_found: int = 0
    abandoned: int = 0


@dataclass(frozen=True)
class RecentRequests:
    """All applications' requests of the last `seconds`. `error` says why some or all are missing."""

    requests: Sequence[LoggedRequest] = ()
    seconds: float = PERIOD_SECONDS
    error: str = ""
    abandoned: Sequence[LoggedRequest] = ()
    avoided: Sequence[Mapping[tuple[str, str], str]] = ()
    """The result of `read_avoided_tasks` for each router's last seconds."""

    def by_route(self, routes: Sequence[Route]) -> list[RouteRequests]:
        """Return one count for each route, in their order."""
        answered = _group_by_route(self.requests, routes)
        abandoned = _group_by_route(self.abandoned, routes)
        return [_count(route, answered[route], len(abandoned[route]), self.seconds) for route in routes]

    def failing_routes(self, specs: Mapping[str, Raw]) -> list[RouteRequests]:
        """Return the counts of these services' routes that have a failed request."""
        if not any(request.has_failed and request.service in specs for request in self.requests):
            return []
        from quorate.app.routes.labels import routes_of  # noqa: PLC0415 - it would slow every `ps`

        return [count for count in self.by_route(routes_of(specs)) if count.failed]


def read_recent_requests(docker_host: str) -> RecentRequests:
    """Read the running routers' logs in two round trips. A failure becomes the result's `error`."""
    with closing(EngineApi(docker_host)) as api:
        api.send_ahead(("/info", {}), ("/tasks", filter_query(service=[ROUTER_SERVICE])))
        try:
            now = unix_time(api.get("/info")["SystemTime"])
            tasks = [read_task(raw) for raw in api.get("/tasks", service=[ROUTER_SERVICE])]
        except NotFound:
            tasks = []
        except Unknown as error:
            return RecentRequests(error=str(error))
        paths = [f"/tasks/{task.id}" for task in tasks if task.state == "running" and task.stays]
        if not paths:
            return RecentRequests(error="no router is running")
        return _read_logs(api, paths, int(now * NANOSECONDS))


def _read_logs(api: EngineApi, paths: Sequence[str], now_ns: int) -> RecentRequests:
    since_ns = now_ns - PERIOD_SECONDS * NANOSECONDS
    api.send_ahead(*(first_request(path, _LINES_PER_ROUTER, since_ns) for path in paths))
    logs: list[list[LogLine]] = []
    error = ""
    for path in paths:
        try:
            logs.append(_read_log(api, path, since_ns))
        except Unknown:
            api.discard_sent()
    if unread := len(paths) - len(logs):
        error = f"{unread} of {counted(len(paths), 'router')} did not respond"
    # Count only the period that every log covers.
    starts = [log[-_LINES_PER_ROUTER].at_ns for log in logs if len(log) > _LINES_PER_ROUTER]
    start_ns = max([since_ns, *starts])
    lines = [line for log in logs for line in log if line.at_ns >= start_ns]
    end_ns = max([now_ns, *(line.at_ns for line in lines)])
    seconds = min(round((end_ns - start_ns) / NANOSECONDS, 3), PERIOD_SECONDS)
    requests = [request for line in lines if (request := read_answered_request(line.text))]
    abandoned = [request for line in lines if (request := read_abandoned_request(line.text))]
    recent_ns = now_ns - AVOIDED_SECONDS * NANOSECONDS
    avoided = [read_avoided_tasks(line.text for line in log if line.at_ns >= recent_ns) for log in logs]
    return RecentRequests(requests, seconds, error, abandoned, avoided)


def _read_log(api: EngineApi, path: str, since_ns: int) -> list[LogLine]:
    """A node that loses packets can send its log slowly without ever falling silent."""
    deadline = Deadline(_LOG_SECONDS)
    lines = []
    # As in `first_request`, one extra line shows whether the log has more.
    for line in stream_lines(api, path, _LINES_PER_ROUTER + 1, since_ns, _SILENCE_SECONDS):
        if deadline.passed:
            raise Unknown(f"the log took more than {_LOG_SECONDS:g} s")
        lines.append(line)
    return lines


def _count(route: Route, requests: Sequence[LoggedRequest], abandoned: int, seconds: float) -> RouteRequests:
    # A WebSocket is logged with the lifetime of its connection.
    durations = sorted(
        request.duration_ms for request in requests if request.status != HTTPStatus.SWITCHING_PROTOCOLS
    )

    def percentile(percent: int) -> int | None:
        return durations[math.ceil(len(durations) * percent / 100) - 1] if durations else None

    return RouteRequests(
        route.address,
        route.service,
        total=len(requests),
        failed=sum(request.has_failed for request in requests),
        seconds=seconds,
        median_ms=percentile(50),
        p95_ms=percentile(95),
        not_found=sum(request.status == HTTPStatus.NOT_FOUND for request in requests),
        abandoned=abandoned,
    )


def _group_by_route(
    requests: Iterable[LoggedRequest], routes: Sequence[Route]
) -> dict[Route, list[LoggedRequest]]:
    by_service = defaultdict(list)
    for route in sorted(routes, key=lambda route: (route.is_wildcard, -len(route.path))):
        by_service[route.service].append(route)
    matched: dict[Route, list[LoggedRequest]] = {route: [] for route in routes}
    for request in requests:
        if match := _first_match(request, by_service[request.service]):
            matched[match].append(request)
    return matched


def _first_match(request: LoggedRequest, routes: Iterable[Route]) -> Route | None:
    for route in routes:
        if covers(route.host, request.host) and f"{request.path}/".startswith(f"{route.path}/"):
            return route
    return None
