"""Keep the routes that require a login in the stack's data record, which outlives their services."""

from __future__ import annotations

from quorate.app.deployed.record import Specs, StackData
from quorate.app.routes.kept_logins import unrouted_logins
from quorate.app.routes.labels import UNMATCHED_LOGIN, Route, routes_of, split_address
from quorate.swarm.data.record import RecordedRoute


def recorded_routes(data: StackData, running: Specs) -> list[Route]:
    """The record has no hash, so these logins admit no visitor."""
    routes = []
    for entry in data.routes(running):
        host, path = split_address(entry.address)
        login = UNMATCHED_LOGIN if entry.has_login else ""
        routes.append(Route(host, entry.service, port=0, stack=data.stack, path=path, login=login))
    return routes


def record_logins(data: StackData, before: Specs, after: Specs) -> None:
    """Call this once a release has changed the services to `after`, and before they are all removed."""
    releases = [routes for routes in (routes_of(before), routes_of(after)) if routes]
    if not data.is_read and not any(route.login for release in releases for route in release):
        return  # Most stacks have no login, and need no request.
    routes = recorded_routes(data, before)
    for release in releases:
        routes = [*release, *unrouted_logins(routes, release)]
    entries = [RecordedRoute(route.service, route.address, bool(route.login)) for route in sorted(routes)]
    data.record_routes(before, entries if any(entry.has_login for entry in entries) else ())
