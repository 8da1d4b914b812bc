"""Turn routes into the router's configuration: a list of rules, of which the first match wins."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby
from pathlib import Path

from jinja2 import Template

from quorate.contract.request_log import LOG_FORMAT
from quorate.domains import covers
from quorate.operations.app.routes.labels import MAX_TIMEOUT_SECONDS, Route
from quorate.operations.deploy.edge_network import EDGE_NETWORK

OUTER_TIMEOUT_SECONDS = MAX_TIMEOUT_SECONDS + 60
"""The timeout of each hop before the last one, so that the route's own timeout decides."""
_NO_BACKEND = "none"


@dataclass(frozen=True)
class _Rule:
    """A condition on a request, and the backend that gets the request if it holds.

    An optional rule is skipped while its backend has no task. `cookie` names the cookie of a sticky route.
    """

    condition: str
    backend: str = _NO_BACKEND
    destinations: Sequence[tuple[str, int]] = ()
    timeout: int = 0
    is_optional: bool = False
    cookie: str = ""


def router_config(routes: Iterable[Route]) -> str:
    text = Path(__file__).with_name("router.cfg.j2").read_text()
    ordered = sorted(routes, key=_most_specific_first)
    template: Template = Template(text, trim_blocks=True, lstrip_blocks=True)
    return template.render(
        rules=list(_rules(ordered)),
        network=EDGE_NETWORK,
        no_backend=_NO_BACKEND,
        log_format=LOG_FORMAT,
        outer_timeout=OUTER_TIMEOUT_SECONDS,
    )


def _most_specific_first(route: Route) -> tuple[bool, str, int, str]:
    """Sort exact hosts before wildcards, and each host's longer paths before its shorter ones."""
    return route.is_wildcard, route.host, -len(route.path), route.path


def _rules(routes: Sequence[Route]) -> Iterator[_Rule]:
    pending = {route.address for route in routes if route.is_pending}
    served = [route for route in routes if route.address not in pending]
    groups = [list(group) for _, group in groupby(routes, lambda route: route.address)]
    last_of_host = {group[0].host: group for group in groups}
    for number, group in enumerate(groups, 1):
        route = group[0]
        destinations = sorted({(member.service, member.port) for member in group})
        first_service, _ = destinations[0]
        yield _Rule(
            _condition(route.host, route.path),
            f"{first_service}:{number}",
            destinations,
            max(member.timeout for member in group),
            is_optional=route.address in pending and any(_overlaps(other, route) for other in served),
            cookie=_cookie_name(group),
        )
        lacks_root_route = bool(route.path) and group is last_of_host[route.host]
        if lacks_root_route and any(other.host == route.host for other in served):
            # The host's other paths must not reach a wildcard, which can belong to another stack.
            yield _Rule(_condition(route.host, path=""))


def _cookie_name(routes: Sequence[Route]) -> str:
    """Name the cookie after the service, so that services on one host do not overwrite each other's."""
    services = [route.service for route in routes if route.is_sticky]
    if not services:
        return ""
    return f"quorate-{hashlib.sha256(min(services).encode()).hexdigest()[:8]}"


def _overlaps(served: Route, new: Route) -> bool:
    """Return whether a new route takes requests away from one that is being served."""
    if served.host == new.host:
        return new.path.startswith(f"{served.path}/")
    return covers(served.host, new.host)


def _condition(host: str, path: str) -> str:
    variable = "req.parent" if host.startswith("*.") else "txn.host"
    # In HAProxy, `-m str` matches a whole string and `-m beg` its start. Adjacent conditions must all hold.
    condition = f"{{ var({variable}) -m str {host.removeprefix('*.')} }}"
    return f"{condition} {{ var(req.path) -m beg {path}/ }}" if path else condition
