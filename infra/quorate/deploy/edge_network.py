"""The network that connects the router to the routed services of all stacks."""

from __future__ import annotations

from dataclasses import replace

from quorate.deploy.stack_specs import StackSpecs
from quorate.swarm.state.services import Raw

EDGE_NETWORK = "quorate-edge"


def without_edge_aliases(specs: StackSpecs) -> StackSpecs:
    """Remove the short names that the Docker CLI adds, or `web` could resolve to another stack's service."""
    return replace(specs, services={name: _without_aliases(spec) for name, spec in specs.services.items()})


def _without_aliases(spec: Raw) -> Raw:
    networks = [
        {"Target": EDGE_NETWORK} if network["Target"] == EDGE_NETWORK else network
        for network in spec["TaskTemplate"].get("Networks") or ()
    ]
    if not networks:
        return spec
    return {**spec, "TaskTemplate": {**spec["TaskTemplate"], "Networks": networks}}
