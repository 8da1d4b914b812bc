"""Route host names to services: load balancer, then the node's proxy, then a router, then a task.

The proxy owns host ports, so it cannot be replaced without a gap. The routes are therefore in the router,
which updates start-first. They are derived from the services' labels, and a host belongs to one stack.

A release goes through planning.py, readiness.py, publishing.py, verdict.py and verification.py.
"""

from quorate.app.routes.labels import Route, routes_of
from quorate.app.routes.planning import draft_routes, plan_routes
from quorate.app.routes.publishing import ensure_ingress, publish_routes
from quorate.app.routes.verification import RouteCheck, verify_routes

__all__ = [
    "Route",
    "RouteCheck",
    "draft_routes",
    "ensure_ingress",
    "plan_routes",
    "publish_routes",
    "routes_of",
    "verify_routes",
]
