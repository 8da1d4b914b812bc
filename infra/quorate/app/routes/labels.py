"""Read routes from service labels. Only values that pass these parsers reach the router's configuration."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace

from quorate.contract.labels import (
    LABEL_AUTH,
    LABEL_COMPRESS,
    LABEL_HOST,
    LABEL_KEEPALIVE,
    LABEL_LOGIN,
    LABEL_PORT,
    LABEL_PROTECTED_HOST,
    LABEL_REDIRECT,
    LABEL_STICKY,
    LABEL_TIMEOUT,
)
from quorate.contract.routed_hosts import routed_hosts
from quorate.deploy.findings import Finding
from quorate.domains import DOMAIN, canonical_name, covers
from quorate.durations import parse_duration
from quorate.swarm.state.services import Raw, job_of_run
from quorate.swarm.state.stacks import LABEL_STACK

DEFAULT_TIMEOUT_SECONDS = 60
MAX_TIMEOUT_SECONDS = 3600
COMPRESSION_LEVELS = ("none", "assets", "all")
"""Each level includes those before it."""
UNMATCHED_LOGIN = "0" * 64
"""A hash that no password has."""
_MAX_HOSTS = 20
_MAX_PATH = 200
_LAST_PORT = 65535
_PATH = re.compile(
    r"(/(?!\.\.?(/|$))"  # a slash that is not followed by the segment . or ..
    r"[A-Za-z0-9._~@+-]+)*"  # and the segment's name
)
"""Any number of segments, such as /api/v1."""


@dataclass(frozen=True, order=True)
class Route:
    """A host name or wildcard, and its destination. `service` is the name in the swarm.

    `path` is empty, or a prefix such as `/api`. `timeout` is in seconds. A pending route is being added by a
    release, so its requests stay with the route that had them until it has a task. A sticky route keeps
    each visitor on one task.

    `redirects` are the other hosts that lead to this one. `login` is the hash of the `user:password` that
    visitors must send, or empty for a public route.
    """

    host: str
    service: str
    port: int
    stack: str
    path: str = ""
    timeout: int = DEFAULT_TIMEOUT_SECONDS
    is_pending: bool = False
    is_sticky: bool = False
    reuses_connections: bool = False
    compress: str = "none"
    redirects: tuple[str, ...] = ()
    login: str = field(default="", repr=False)

    @property
    def claimed_hosts(self) -> tuple[str, ...]:
        """The hosts that no other stack may use."""
        return (self.host, *self.redirects)

    @property
    def address(self) -> str:
        """The route as `quorate.host` spells it."""
        return f"{self.host}{self.path}"

    @property
    def is_wildcard(self) -> bool:
        return self.host.startswith("*.")

    @property
    def request_host(self) -> str:
        """A name that reaches this route."""
        return self.host.replace("*", "quorate-check")

    @property
    def url(self) -> str:
        return f"https://{self.request_host}{self.path}"


def split_address(address: str) -> tuple[str, str]:
    """Return the canonical host and path of `HOST[/PATH]`."""
    host, slash, path = address.strip().partition("/")
    return canonical_name(host), f"{slash}{path}".removesuffix("/")


def parse_hosts(text: str) -> list[str]:
    """Return the canonical `HOST[/PATH]` entries of a comma-separated list, or raise ValueError."""
    addresses = [split_address(address) for address in text.split(",", maxsplit=_MAX_HOSTS)]
    for host, _ in addresses:
        if not host.isascii():
            raise ValueError(
                f"invalid {LABEL_HOST} {host!r:.80}: write international names in Punycode, such as "
                "xn--bcher-kva.example.com"
            )
    if len(addresses) > _MAX_HOSTS or not all(DOMAIN.fullmatch(host) for host, _ in addresses):
        raise ValueError(
            f"invalid {LABEL_HOST} {text!r:.80}: expected up to {_MAX_HOSTS} comma-separated names such as "
            "shop.example.com, example.com/api or *.example.com, without a scheme or port"
        )
    for _, path in addresses:
        if len(path) > _MAX_PATH or not _PATH.fullmatch(path):
            raise ValueError(
                f"invalid path {path!r:.80} in {LABEL_HOST}: expected a prefix such as /api/v1, with up to "
                f"{_MAX_PATH} letters, digits and characters of ._~@+-. It includes every path below it"
            )
    return list(dict.fromkeys(host + path for host, path in addresses))


def parse_redirects(text: str, hosts: Sequence[str]) -> tuple[str, ...]:
    """Return the canonical names that redirect to the first of `hosts`, or raise ValueError."""
    names = [canonical_name(name.strip()) for name in text.split(",", maxsplit=_MAX_HOSTS)]
    if len(names) > _MAX_HOSTS or not all(DOMAIN.fullmatch(name) and "*" not in name for name in names):
        raise ValueError(
            f"invalid {LABEL_REDIRECT} {text!r:.80}: expected up to {_MAX_HOSTS} comma-separated names such "
            "as www.example.com, in Punycode and without a scheme, port, path or wildcard"
        )
    if hosts and hosts[0].startswith("*."):
        raise ValueError(
            f"{LABEL_REDIRECT} cannot lead to the wildcard {hosts[0]}. Put a plain name first in {LABEL_HOST}"
        )
    return tuple(dict.fromkeys(names))


def parse_compression(text: str) -> str:
    if text not in COMPRESSION_LEVELS:
        raise ValueError(f"invalid {LABEL_COMPRESS} {text!r:.40}: expected none, assets or all")
    return text


def parse_timeout(text: str) -> int:
    try:
        return int(parse_duration(text, minimum=1, maximum=MAX_TIMEOUT_SECONDS, whole=True))
    except ValueError as error:
        raise ValueError(f"invalid {LABEL_TIMEOUT} {text!r:.40}: {error}") from None


def timeout_of(labels: Mapping[str, str]) -> int:
    """Return a service's response timeout in seconds. An invalid label does not cost it its routes."""
    with suppress(KeyError, ValueError):
        return parse_timeout(labels[LABEL_TIMEOUT])
    return DEFAULT_TIMEOUT_SECONDS


def parse_switch(label: str, text: str) -> bool:
    if text not in {"true", "false"}:
        raise ValueError(f'invalid {label} {text!r:.40}: expected "true" or "false"')
    return text == "true"


def parse_port(text: str) -> int:
    if not re.fullmatch(r"[1-9][0-9]{0,4}", text) or int(text) > _LAST_PORT:
        raise ValueError(
            f"invalid {LABEL_PORT} {text!r:.40}: expected the container's HTTP port, from 1 to {_LAST_PORT}"
        )
    return int(text)


def routes_of(specs: Mapping[str, Raw]) -> list[Route]:
    """Return the routes of service specs. Invalid labels are skipped, so that they break no other stack."""
    routes = []
    for name, spec in specs.items():
        labels = spec.get("Labels") or {}
        if re.fullmatch(r"[a-zA-Z0-9_-]{1,63}", name) and not job_of_run(spec):
            with suppress(KeyError, ValueError):
                routes += _service_routes(name, labels)
    return routes


def _service_routes(name: str, labels: Mapping[str, str]) -> list[Route]:
    addresses = parse_hosts(routed_hosts(labels))
    compress = labels.get(LABEL_COMPRESS, "")
    routes = [
        Route(
            host,
            name,
            parse_port(labels[LABEL_PORT]),
            labels.get(LABEL_STACK, name),
            path,
            timeout_of(labels),
            is_sticky=labels.get(LABEL_STICKY) == "true",
            reuses_connections=labels.get(LABEL_KEEPALIVE) == "true",
            compress=compress if compress in COMPRESSION_LEVELS else "none",
            login=_login_of(labels),
        )
        for host, path in map(split_address, addresses)
    ]
    with suppress(KeyError, ValueError):
        routes[0] = replace(routes[0], redirects=parse_redirects(labels[LABEL_REDIRECT], addresses))
    return routes


def _login_of(labels: Mapping[str, str]) -> str:
    """A service that asks for a login and has no valid hash admits no visitor."""
    if not labels.keys() & {LABEL_AUTH, LABEL_LOGIN, LABEL_PROTECTED_HOST}:
        return ""
    login = labels.get(LABEL_LOGIN, "")
    return login if re.fullmatch(r"[0-9A-F]{64}", login) else UNMATCHED_LOGIN


def required_logins(routes: Collection[Route]) -> dict[str, set[str]]:
    """Map each protected address to the hashes that it accepts.

    While a release runs, a login of either version applies to all addresses that reach its service.
    """
    logins: dict[str, set[str]] = {}
    for protected in (route for route in routes if route.login):
        for route in routes:
            if route.service == protected.service:
                logins.setdefault(route.address, set()).add(protected.login)
    return logins


def serving_route(request: Route, routes: Iterable[Route]) -> Route | None:
    """Return the one of `routes` that gets the requests for the address of `request`."""
    matching = [
        route
        for route in routes
        if (route.host == request.host or covers(route.host, request.host))
        and f"{request.path}/".startswith(f"{route.path}/")
    ]
    return max(matching, key=lambda route: (not route.is_wildcard, len(route.path)), default=None)


def taken_hosts(wanted: Iterable[Route], existing: Sequence[Route]) -> Iterator[Finding]:
    """Report the hosts that belong to another stack."""
    for route in wanted:
        for host in route.claimed_hosts:
            label = LABEL_HOST if host == route.host else LABEL_REDIRECT
            owners = {other.stack for other in existing if host in other.claimed_hosts}
            for owner in sorted(owners - {route.stack}):
                remedy = f"Set another {label}, or remove it from that stack first"
                yield Finding("host-in-use", route.service, f"{host} belongs to the stack {owner}", remedy)
