"""Request a stack's URLs as a visitor would."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass, field, replace
from functools import cache, partial
from http import HTTPStatus
from typing import Any, Literal

from quorate.app.routes.lab_helper import lab_helper
from quorate.app.routes.labels import Route, routes_of
from quorate.app.routes.stored_logins import UNKNOWN_LOGIN, StoredLogins
from quorate.app.routes.visit import Response, read_response, redirect_fault
from quorate.client.access.leader_calls import LeaderCalls
from quorate.client.background import for_each
from quorate.client.request_table import RequestTable
from quorate.client.waiting import eager_polls
from quorate.cluster.ingress.certificates import balancer_dns_name
from quorate.contract.request_log import ROUTER_SERVICE
from quorate.errors import Unknown
from quorate.suggestions import suggest
from quorate.swarm.state.services import read_service

_RETRY_SECONDS = 15.0
_NEW_INGRESS_SECONDS = 300.0
"""A load balancer takes about three minutes to use new targets."""
_REQUEST_SECONDS = 30
_SHORT_REQUEST_SECONDS = 5


@dataclass(frozen=True)
class RouteCheck:
    """The result of a request. It is `unverified` unless the response came through this cluster's router."""

    url: str
    service: str
    state: Literal["ok", "failed", "unverified"]
    status: int | None = None
    detail: str = ""
    load_balancer: str = ""
    """Set if the URL works only when connecting to this name, because its DNS record is pending."""
    redirect: str = ""
    """Set if the URL redirects to localhost or endlessly, and says which."""

    @property
    def is_warning(self) -> bool:
        """An API may have nothing at `/`, but a 400 there usually applies to every request."""
        return self.state != "ok" or self.status == HTTPStatus.BAD_REQUEST or bool(self.redirect)

    @property
    def message(self) -> str:
        if self.redirect:
            return (
                f"{self.url} {self.redirect}, so visitors cannot use it. Set the application's own address "
                "to this URL, and let it trust X-Forwarded-Proto. See `quorate docs domains redirects`"
            )
        if self.load_balancer:
            return (
                f"{self.url} works through the load balancer ({self.detail}), but DNS does not lead there "
                f"yet. To try it: curl --connect-to ::{self.load_balancer}: {self.url}"
            )
        if self.status is None:
            return f"{self.url} could not be verified from this machine: {self.detail}"
        if self.status == HTTPStatus.BAD_REQUEST:
            return (
                f"{self.url} responds with 400. The application may reject this host name, as Django does "
                f"unless ALLOWED_HOSTS lists it. See {suggest('logs')}"
            )
        if self.status > HTTPStatus.BAD_REQUEST:
            return f"{self.url} responds with {self.status}"
        return self.url

    def to_json(self) -> dict[str, Any]:
        return asdict(self)


@dataclass(frozen=True)
class _Visit:
    """A route, the router that must respond, and the Authorization header if the route has a login."""

    route: Route
    router_id: str
    authorization: str = field(default="", repr=False)


def verify_routes(
    leader: LeaderCalls, stack: str, say: Callable[[str, str], None], table: RequestTable | None = None
) -> list[RouteCheck]:
    """Request `/` of each host until it responds with a status below 500, for a limited time."""
    services = leader.ask(lambda engine: engine.objects("service"))
    live = {name: read_service(raw) for name, raw in services.items()}
    specs = {name: service.spec for name, service in live.items()}
    routes = sorted(route for route in routes_of(specs) if route.stack == stack)
    checks = []
    balancer = cache(partial(_balancer, table))
    logins = StoredLogins(table)
    for route in routes:
        if ROUTER_SERVICE not in live:
            checks.append(_unverified(route, "the router is not installed"))
        elif live[route.service].replicas == 0:
            checks.append(_unverified(route, f"{route.service} is scaled to 0"))
        elif shutil.which("curl") is None:
            checks.append(_unverified(route, "curl is not installed"))
        elif not logins.can_request(route):
            checks.append(_unverified(route, UNKNOWN_LOGIN))
        else:
            age = max(0.0, time.time() - live[ROUTER_SERVICE].created)
            visit = _Visit(route, live[ROUTER_SERVICE].id, logins.authorization(route))
            checks.append(_verify(leader, visit, _NEW_INGRESS_SECONDS - age, say, balancer=balancer))
    return checks


def check_routes_once(routes: Sequence[Route], router_id: str, table: RequestTable) -> list[RouteCheck]:
    """Request all routes at once, with a short timeout. `router_id` is empty without a router."""
    if not router_id:
        return [_unverified(route, "the router is not installed") for route in routes]
    if shutil.which("curl") is None:
        return [_unverified(route, "curl is not installed") for route in routes]
    balancer = cache(partial(_balancer, table))
    logins = StoredLogins(table)
    visits = [_Visit(route, router_id, logins.authorization(route)) for route in routes]

    def check(visit: _Visit) -> RouteCheck:
        if not logins.can_request(visit.route):
            return _unverified(visit.route, UNKNOWN_LOGIN)
        return _request_either_way(visit, balancer, _SHORT_REQUEST_SECONDS)

    return for_each(check, visits)


def _verify(
    leader: LeaderCalls,
    visit: _Visit,
    warm_up_seconds: float,
    report: Callable[[str, str], None],
    *,
    balancer: Callable[[], str],
) -> RouteCheck:
    route = visit.route
    failure = None
    limit = max(_RETRY_SECONDS, warm_up_seconds)
    for attempt, elapsed in enumerate(eager_polls(3.0)):
        leader.keep_locks()
        check = _request_either_way(visit, balancer, _REQUEST_SECONDS)
        if check.state == "ok" or check.load_balancer:
            return check
        if check.state == "failed" and failure is None:
            failure = check
            limit = elapsed + _RETRY_SECONDS
        if elapsed >= limit:
            break
        if attempt == 0:
            report(route.service, f"waiting up to {limit:.0f} s for {route.url}: {check.detail}")
    return failure or check


def _request_either_way(visit: _Visit, balancer: Callable[[], str], seconds: int) -> RouteCheck:
    """Request the route by its name. If that does not reach the router, connect to the load balancer."""
    check = _request(visit, seconds=seconds)
    if check.state != "unverified" or not balancer():
        return check
    # The empty fields of HOST:PORT:NEW_HOST:NEW_PORT match any URL, and keep its port.
    direct = _request(visit, "--connect-to", f"::{balancer()}:", seconds=seconds)
    if direct.state == "ok":
        return replace(direct, state="unverified", load_balancer=balancer())
    return direct if direct.state == "failed" else check


def _balancer(table: RequestTable | None) -> str:
    with suppress(Unknown):
        plan = table.plan() if table else None
        if table and plan:
            for listener in plan.listeners:
                if (listener.protocol, listener.port) == ("tls", 443):
                    return balancer_dns_name(table.session, listener)
    return ""


def _curl(
    url: str, options: Sequence[str], seconds: int, authorization: str = "", cookie: str = ""
) -> subprocess.CompletedProcess[str]:
    command = [*lab_helper(), "curl", "--disable", "--silent", "--show-error", "--connect-timeout", "5"]
    command += ["--max-time", str(seconds), "--dump-header", "-", "--output", os.devnull]
    command += ["--globoff", "--header", "Quorate-Verify: 1", "--header", "@-", *options, url]
    headers = {"Authorization": authorization, "Cookie": cookie}
    lines = "\n".join(f"{name}: {value}" for name, value in headers.items() if value)
    return subprocess.run(command, input=lines, capture_output=True, encoding="latin-1", check=False)


def _request(visit: _Visit, *options: str, seconds: int = _REQUEST_SECONDS) -> RouteCheck:
    route = visit.route
    deadline = time.monotonic() + seconds

    def follow(url: str, cookie: str) -> Response | None:
        if time.monotonic() > deadline:
            return None
        return read_response(_curl(url, options, seconds, visit.authorization, cookie).stdout.split("\n"))

    result = _curl(route.url, options, seconds)
    # DNS may still lead to a former host, which must not get the password.
    if f"quorate-login: {visit.router_id}" in result.stdout.lower():
        result = _curl(route.url, options, seconds, visit.authorization)
    elif route.login and f"quorate-router: {visit.router_id}" in result.stdout.lower():
        return _unverified(route, f"the router does not ask for its login. Run {suggest('deploy')}")
    if f"quorate-login: {visit.router_id}" in result.stdout.lower():
        return _unverified(route, "the router rejects its stored login")
    statuses = re.findall(r"^HTTP/\S+ (\d{3})", result.stdout, re.MULTILINE)
    if f"quorate-router: {visit.router_id}" in result.stdout.lower():
        status = int(statuses[-1])
        failed = status >= HTTPStatus.INTERNAL_SERVER_ERROR
        check = RouteCheck(route.url, route.service, "failed" if failed else "ok", status, f"status {status}")
        response = read_response(result.stdout.split("\n"))
        return replace(check, redirect=redirect_fault(route.url, response, follow))
    if result.returncode or not statuses:
        first_line, _, _ = result.stderr.strip().partition("\n")
        return _unverified(route, f"{first_line:.200}")
    detail = f"status {statuses[-1]} did not come from this application. Check the name's DNS record"
    return _unverified(route, detail)


def _unverified(route: Route, detail: str) -> RouteCheck:
    return RouteCheck(route.url, route.service, "unverified", detail=detail)
