"""Store the routes of a release in progress, in a form that version 0.4.0 can still read."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import asdict, fields, replace
from typing import Any

from quorate.operations.app.routes.labels import Route


def claim_fields(new: Collection[Route], old: Collection[Route]) -> dict[str, Any]:
    """Return the JSON fields for a stack's present routes and those that it is about to get."""
    served = {route.address for route in old}
    routes = sorted({replace(route, is_pending=route.address not in served) for route in (*old, *new)})
    plain = [route for route in routes if not route.path and not route.is_wildcard]
    return {
        "routes": [(route.host, route.service, route.port, route.stack) for route in plain],
        "all_routes": [asdict(route) for route in routes],
    }


def claimed_routes(claim: Mapping[str, Any]) -> list[Route]:
    if "all_routes" not in claim:
        return [Route(*values) for values in claim["routes"]]
    known = {field.name for field in fields(Route)}
    routes = []
    for entry in claim["all_routes"]:
        values = {key: value for key, value in entry.items() if key in known}
        routes.append(Route(**values))
    return routes
