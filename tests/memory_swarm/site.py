"""HTTPS for an in-memory repository: a listener, a certificate, and visitors of the running routers."""

import base64
import json
from itertools import count
from types import SimpleNamespace

from quorate.app.build.pull_access import PullAccess
from quorate.app.operate import pause
from quorate.app.prepare import task_defaults
from quorate.app.release import command as release
from quorate.app.routes import inside, planning, publishing
from quorate.app.routes.ingress_specs import ROUTER
from quorate.app.routes.labels import required_logins
from quorate.app.routes.stored_logins import login_hash
from quorate.app.routes.verification import RouteCheck
from quorate.contract.items import PLAN_ITEM
from quorate.contract.listeners import PlannedListener
from quorate.contract.plan import Plan

from .cluster import service
from .containers import HANGS

HOST = "shop.example.com"
BUILT = "built.example.com/shop"
"""Images of this name count as built by the repository."""
HTTPS = PlannedListener(
    name="https",
    port=443,
    protocol="tls",
    target=80,
    target_group="",
    balancer="",
    groups=(),
    sources=(),
    client_address="preserve",
    health_port=8404,
    health_path="/health",
    own_health=False,
)


def routed(version="1", script="serve 200", *, host=None, port=8000, deploy=None, **keys):
    labels = {"quorate.port": str(port), **({"quorate.host": host} if host else {})}
    return service(version, script, deploy={"labels": labels, **(deploy or {})}, **keys)


class Site:
    """Unless `is_reachable`, the deploying machine cannot resolve the site's names."""

    def __init__(self, shop, patch):
        self.shop, self.is_reachable, self._routes = shop, True, {}
        names = dict.fromkeys(("launch_hook", "termination_hook", "token_parameter", "token_key"), "name")
        plan = Plan(
            cluster="memory", survive="none", zones=(), slots=(), pools=(), listeners=(HTTPS,), **names
        )
        shop.table.write(PLAN_ITEM, document=json.dumps(plan.to_json()))
        router_service, tokens = publishing.router_service, count()

        def remember(image, routes, **options):
            router = router_service(image, routes, **options)
            self._routes[router.config_name("router.cfg")] = set(routes)
            return router

        def built(draft):
            return {name: name for name, keys in draft.services.items() if keys["image"].startswith(BUILT)}

        patch.setattr(publishing, "router_service", remember)
        patch.setattr(planning, "certificate_domains", lambda *_: ("*.example.com",))
        patch.setattr(inside.InsideClient, "_log_in", lambda *_: SimpleNamespace())
        patch.setattr(inside, "_send", self._send)
        patch.setattr(release, "verify_routes", self._request_from_outside)
        patch.setattr(pause, "verify_routes", self._request_from_outside)
        patch.setattr(task_defaults, "image_sources", built)
        patch.setattr(PullAccess, "login", lambda *_: f"token-{next(tokens)}")  # ECR never repeats a token.
        patch.setattr(PullAccess, "is_built", lambda _, image: image.startswith(BUILT))

    def responses(self, address=HOST):
        """Return each (status, version) that a visitor could get now, from any router and task."""
        swarm, found = self.shop.swarm, set()
        for routes in self._routers():
            own = [route for route in routes if route.address == address]
            answers = {
                (status, task.env.get("VERSION"))
                for route in own
                for task in swarm.in_dns(route.service)
                if (status := swarm.response(task, route.port))  # A refused connection is retried.
            }
            found |= answers or {(503 if own else 404, None)}
        return found or {(503, None)}

    def destinations(self, stack="shop"):
        routes = (route for routes in self._routers() for route in routes if route.stack == stack)
        return sorted({f"{route.address} {route.service}:{route.port}" for route in routes})

    def watch(self, address=HOST):
        """Send a request after each engine call and each step of the swarm. Return the set of failed ones."""
        failures = set()

        def visit(*_):
            failures.update(response for response in self.responses(address) if response[0] != 200)

        self.shop.after_call.append(visit)
        self.shop.swarm.on_step.append(visit)
        return failures

    def _routers(self):
        names = (
            entry["ConfigName"] for t in self.shop.swarm.in_dns(ROUTER) for entry in t.container["Configs"]
        )
        return [self._routes[name] for name in names if name in self._routes]

    def admits(self, credentials, address=HOST):
        """Return whether any router lets a visitor in who sends this `user:password`."""
        for routes in self._routers():
            own = [route for route in routes if route.address == address]
            logins = required_logins(routes).get(address)
            if own and (not logins or login_hash(own[0].stack, credentials) in logins):
                return True
        return False

    def _send(self, _node, _port, routes, _seconds):
        """The router's 401 lacks the header that the node's program waits for."""
        statuses = []
        for route, authorization in routes.items():
            credentials = base64.b64decode(authorization.removeprefix("Basic ")).decode()
            is_admitted = self.admits(credentials, route.address) or not self._routers()
            statuses.append(self._status(route) if is_admitted else inside.NO_RESPONSE)
        return statuses

    def _status(self, route):
        """The command gets the best response, which is the most misleading one."""
        status, version = min(self.responses(route.address), key=lambda response: response[0])
        return inside.NO_RESPONSE if status == HANGS or (status, version) == (404, None) else status

    def _request_from_outside(self, _leader, stack, *_, **__):
        routes = sorted({route for routes in self._routers() for route in routes if route.stack == stack})
        if not self.is_reachable:
            return [
                RouteCheck(route.url, route.service, "unverified", detail="no such host") for route in routes
            ]
        return [RouteCheck(route.url, route.service, "ok", self._status(route)) for route in routes]
