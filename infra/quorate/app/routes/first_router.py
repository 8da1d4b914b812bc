"""Recognize a router of version 0.4.0, which stays until a route changes or `quorate up` updates it."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace

from quorate.app.routes.ingress_specs import LABEL_DIGEST, ROUTER
from quorate.app.routes.labels import Route
from quorate.deploy.stack_specs import container_of
from quorate.swarm.docker.stack_client import StackEngine
from quorate.swarm.state.stacks import StackState


def has_first_config(engine: StackEngine, state: StackState, routes: Sequence[Route]) -> bool:
    """Return whether the router has exactly these routes, in that version's configuration."""
    *_, routes_config = container_of(state.specs[ROUTER])["Configs"]
    name = routes_config["ConfigName"]
    text = "".join(
        config.data.decode() for config in engine.configs(LABEL_DIGEST, ROUTER) if config.name == name
    )
    _frontend, *backends = text.split("\nbackend ")
    configured = set()
    for backend in backends:
        # Each server's address is tasks.SERVICE[.NETWORK]:PORT.
        for service, port in re.findall(r" tasks\.([\w-]+)\S*:(\d+)", backend):
            host = backend.split()[0]
            configured.add(Route(host, service, int(port), stack=""))
    return "default_backend others" in text and configured == {replace(route, stack="") for route in routes}
