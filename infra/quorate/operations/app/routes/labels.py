"""Read routes from service labels. Only values that pass these parsers reach the router's configuration."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass

from quorate.contract.labels import LABEL_HOST, LABEL_PORT
from quorate.domains import DOMAIN, canonical_name
from quorate.operations.deploy.findings import Finding
from quorate.swarm.state.services import Raw, job_of_run
from quorate.swarm.state.stacks import LABEL_STACK

_MAX_HOSTS = 20
_LAST_PORT = 65535


@dataclass(frozen=True, order=True)
class Route:
    """A host name and its destination. `service` is the name in the swarm."""

    host: str
    service: str
    port: int
    stack: str

    @property
    def url(self) -> str:
        return f"https://{self.host}"


def parse_hosts(text: str) -> list[str]:
    """Return the canonical names in a comma-separated list, or raise ValueError."""
    hosts = [canonical_name(host.strip()) for host in text.split(",", _MAX_HOSTS)]
    if len(hosts) > _MAX_HOSTS or "*" in "".join(hosts) or not all(map(DOMAIN.fullmatch, hosts)):
        raise ValueError(
            f"invalid {LABEL_HOST} {text!r:.80}: expected up to {_MAX_HOSTS} comma-separated DNS names such "
            "as shop.example.com, without a scheme, port, path or wildcard"
        )
    return list(dict.fromkeys(hosts))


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
                port, stack = parse_port(labels[LABEL_PORT]), labels.get(LABEL_STACK, name)
                routes += [Route(host, name, port, stack) for host in parse_hosts(labels[LABEL_HOST])]
    return routes


def taken_hosts(wanted: Iterable[Route], existing: Sequence[Route]) -> Iterator[Finding]:
    """Report the hosts that belong to another stack."""
    for route in wanted:
        for owner in sorted({other.stack for other in existing if other.host == route.host} - {route.stack}):
            remedy = f"Set another {LABEL_HOST}, or remove it from that stack first"
            yield Finding("host-in-use", route.service, f"{route.host} belongs to the stack {owner}", remedy)
