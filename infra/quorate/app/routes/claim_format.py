"""Store the routes of a release in progress, and read those that any version has stored."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import asdict, fields, replace
from typing import Any

from quorate.app.routes.labels import Route, required_logins


def claim_fields(new: Collection[Route], old: Collection[Route]) -> dict[str, Any]:
    """Return the JSON fields for a stack's present routes and those that it is about to get."""
    served = {route.address for route in old if not route.is_pending}
    routes = sorted({replace(route, is_pending=route.address not in served) for route in (*old, *new)})
    # Nothing stops a CLI up to 0.6.0, which would route an address without its login if it saw it.
    protected = required_logins(routes)
    public = [route for route in routes if route.address not in protected]
    return {
        "all_routes": [asdict(route) for route in public],
        "protected_routes": [asdict(route) for route in routes if route.address in protected],
    }


def claimed_routes(claim: Mapping[str, Any]) -> list[Route]:
    if "all_routes" not in claim:  # Version 0.4.0 wrote it, and a restore can bring it back.
        return [Route(*values) for values in claim["routes"]]
    known = {field.name for field in fields(Route)}
    routes = []
    for entry in (*claim["all_routes"], *claim.get("protected_routes", ())):
        values = {key: value for key, value in entry.items() if key in known}
        values["redirects"] = tuple(values.get("redirects", ()))
        routes.append(Route(**values))
    return routes
