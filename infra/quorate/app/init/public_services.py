"""Choose the services that get a route."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from quorate.app.compose.cli import Model
from quorate.app.init import site
from quorate.app.init.decisions import ServiceDecisions, Target
from quorate.app.translate.services import ROUTE_LABELS
from quorate.errors import UsageError

ChoosePublic = Callable[[Mapping[str, int]], str | None]
"""Takes the port of each service that could be public, and returns one of their names or None."""


def choose_public_services(
    services: Mapping[str, Model],
    decided: Mapping[str, ServiceDecisions],
    target: Target,
    choose_public: ChoosePublic,
    route: tuple[str, int] | None,
) -> list[str]:
    """Return the routed services, and set the port of the one that becomes public."""
    public = [
        name for name, service in services.items() if ROUTE_LABELS.intersection(service["deploy"]["labels"])
    ]
    ports = site.http_ports(services)
    if route:
        name, port = route
        require_service(name, services)
        if not target.routes:
            raise UsageError(
                f"--public needs a domain, and cluster {target.cluster} has none. Give it one with --domain"
            )
        decided[name].port = port
        return sorted({*public, *(name for name in services if decided[name].port)})
    if ports and target.routes and not public:
        chosen = site.sole_server(services) or choose_public(ports)
        if chosen:
            decided[chosen].port = ports[chosen]
            return [chosen]
    return public


def require_service(name: str, services: Mapping[str, Model]) -> None:
    if name not in services:
        raise UsageError(f"invalid --public {name!r:.80}: the services are {', '.join(services)}")


def other_candidates(
    services: Mapping[str, Model], decided: Mapping[str, ServiceDecisions], public: list[str]
) -> dict[str, int]:
    if not public:
        return site.candidates(services)
    return site.callers(public[0], services) if decided[public[0]].port else {}
