"""Turn routes into the router's configuration: a map of addresses, and their backends."""

from __future__ import annotations

import base64
import hashlib
import json
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import astuple, dataclass
from functools import cache
from itertools import groupby
from pathlib import Path

from jinja2 import Template

from quorate.app.routes.labels import COMPRESSION_LEVELS, MAX_TIMEOUT_SECONDS, Route, required_logins
from quorate.contract.request_log import LOG_FORMAT
from quorate.deploy.edge_network import EDGE_NETWORK
from quorate.domains import covers

OUTER_TIMEOUT_SECONDS = MAX_TIMEOUT_SECONDS + 60
"""The timeout of each hop before the last one, so that the route's own timeout decides."""
MAP_FILE = "routes.map"
_ASSET_TYPES = (
    "text/css",
    "text/javascript",
    "application/javascript",
    "application/x-javascript",
    "image/svg+xml",
)
_COMPRESSED_TYPES = {
    "none": (),
    "assets": _ASSET_TYPES,
    "all": (*_ASSET_TYPES, "text/html", "application/json"),
}


@dataclass(frozen=True)
class _Backend:
    """The tasks behind one or more addresses. `cookie` names the cookie of a sticky route.

    Addresses share a backend where they can, because each has its own health checks and connection counts.
    """

    destinations: tuple[tuple[str, int], ...]
    timeout: int
    cookie: str
    reuses_connections: bool
    compressed_types: tuple[str, ...]
    logins: tuple[str, ...]
    login_key: str
    """The key of the hashes in `logins`, in Base64."""

    @property
    def name(self) -> str:
        """The request log reads the service from this name."""
        service, _ = self.destinations[0]
        return f"{service}:{_short_hash(json.dumps(astuple(self)))}"


@dataclass(frozen=True)
class _Redirect:
    """A backend without tasks, which sends visitors to a service's `host`."""

    service: str
    host: str

    @property
    def name(self) -> str:
        return f"{self.service}:to:{self.host}"


@dataclass(frozen=True)
class _Rule:
    """An address, and its backend if it has one. Of the rules that match a request, the lowest `rank` wins.

    An optional rule is skipped while its backend has no task.
    """

    address: str
    rank: int
    backend: _Backend | _Redirect | None = None
    is_optional: bool = False

    @property
    def prefix(self) -> str:
        """The start of each matching address. Its slash keeps /api from matching /apix."""
        return f"{self.address}/"

    @property
    def is_wildcard(self) -> bool:
        return self.address.startswith("*.")

    @property
    def value(self) -> str:
        """The rule as the router holds it in `req.rule`."""
        return f"{self.rank}/{self.backend.name}" if self.backend else str(self.rank)


@cache
def _template() -> Template:
    text = Path(__file__).with_name("router.cfg.j2").read_text()
    template: Template = Template(text, trim_blocks=True, lstrip_blocks=True)
    return template


def router_config(routes: Iterable[Route], *, strict_checks: bool = False) -> str:
    rules = list(_rules(routes))
    backends = dict.fromkeys(rule.backend for rule in rules)
    return _template().render(
        optional_rules=[rule for rule in rules if rule.is_optional],
        backends=[backend for backend in backends if isinstance(backend, _Backend)],
        redirects=[backend for backend in backends if isinstance(backend, _Redirect)],
        network=EDGE_NETWORK,
        map_path=f"/etc/haproxy/{MAP_FILE}",
        log_format=LOG_FORMAT,
        outer_timeout=OUTER_TIMEOUT_SECONDS,
        strict_checks=strict_checks,
    )


def backends_by_service(routes: Iterable[Route]) -> dict[str, list[str]]:
    """Return the names of each service's backends in `router_config`."""
    names: dict[str, list[str]] = {}
    for backend in dict.fromkeys(rule.backend for rule in _rules(routes)):
        if isinstance(backend, _Backend):
            service, _ = backend.destinations[0]
            names.setdefault(service, []).extend([backend.name, f"{backend.name}:get"])
    return names


def route_map(routes: Iterable[Route]) -> str:
    """Return the map in which the router finds a request's longest prefix, however many routes there are."""
    entries = [f"{rule.prefix} {rule.value}\n" for rule in _rules(routes) if not rule.is_optional]
    return "".join(["# prefix rank/backend\n", *entries])  # Docker refuses an empty config.


def _most_specific_first(route: Route) -> tuple[bool, str, int, str]:
    """Sort exact hosts before wildcards, and each host's longer paths before its shorter ones."""
    return route.is_wildcard, route.host, -len(route.path), route.path


def _rules(routes: Iterable[Route]) -> Iterator[_Rule]:
    routes = sorted(routes, key=_most_specific_first)
    yield from _redirect_rules(routes)
    logins = required_logins(routes)
    pending = {route.address for route in routes if route.is_pending}
    served = [route for route in routes if route.address not in pending]
    groups = [list(group) for _, group in groupby(routes, lambda route: route.address)]
    last_of_host = {group[0].host: group for group in groups}
    for rank, group in enumerate(groups, 1):
        route = group[0]
        backend = _Backend(
            destinations=tuple(sorted({(member.service, member.port) for member in group})),
            timeout=max(member.timeout for member in group),
            cookie=_cookie_name(group),
            reuses_connections=all(member.reuses_connections for member in group),
            compressed_types=_compressed_types(group),
            logins=tuple(sorted(logins.get(route.address, ()))),
            login_key=base64.b64encode(route.stack.encode()).decode(),
        )
        is_optional = route.address in pending and any(_overlaps(other, route) for other in served)
        yield _Rule(route.address, rank, backend, is_optional)
        lacks_root_route = bool(route.path) and group is last_of_host[route.host]
        if lacks_root_route and any(other.host == route.host for other in served):
            # The host's other paths must not reach a wildcard, which can belong to another stack.
            yield _Rule(route.host, rank)


def _redirect_rules(routes: Sequence[Route]) -> Iterator[_Rule]:
    """While a release runs, a host that either version serves is not redirected, so no redirect can loop."""
    taken = {route.host for route in routes}
    for route in sorted(routes, key=lambda route: (route.is_pending, route)):
        for host in route.redirects:
            if host not in taken:
                taken.add(host)
                yield _Rule(host, rank=0, backend=_Redirect(route.service, route.host))


def _compressed_types(routes: Sequence[Route]) -> tuple[str, ...]:
    """While a release runs, compress only the types that both versions ask for."""
    return _COMPRESSED_TYPES[min((route.compress for route in routes), key=COMPRESSION_LEVELS.index)]


def _cookie_name(routes: Sequence[Route]) -> str:
    """Name the cookie after the service, so that services on one host do not overwrite each other's."""
    services = [route.service for route in routes if route.is_sticky]
    if not services:
        return ""
    return f"quorate-{_short_hash(min(services))}"


def _short_hash(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:8]


def _overlaps(served: Route, new: Route) -> bool:
    """Return whether a new route takes requests away from one that is being served."""
    if served.host == new.host:
        return new.path.startswith(f"{served.path}/")
    return covers(served.host, new.host)
