"""Load balancer listeners, as stored in the plan."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

DEREGISTRATION_SECONDS = 180
"""The default time for which a deregistering target keeps its connections."""
HEALTH_PATH = "/health"
"""The path of the load balancer's health check."""


@dataclass(frozen=True, kw_only=True)
class PlannedListener:
    """A load balancer port and its target group.

    `protocol` is tcp, tls or udp, and `target` is the node port. `target_group` is an ARN, `balancer` the
    load balancer's name, and `groups` the Auto Scaling groups that supply targets. `sources` are the allowed
    client networks. `client_address` is preserve, proxy-protocol or none.

    `health_path` is empty for a TCP check. `own_health` marks a custom check, which node labels do not
    affect.
    """

    name: str
    port: int
    protocol: str
    target: int
    target_group: str
    balancer: str
    groups: tuple[str, ...]
    sources: tuple[str, ...]
    client_address: str
    health_port: int
    health_path: str
    own_health: bool


def read_listener(raw: Mapping[str, Any]) -> PlannedListener:
    """Parse a listener from the plan. Raises KeyError, TypeError or ValueError if it is invalid."""
    return PlannedListener(
        name=raw["name"],
        port=int(raw["port"]),
        protocol=raw["protocol"],
        target=int(raw["target"]),
        target_group=raw["target_group"],
        balancer=raw["balancer"],
        groups=tuple(raw["groups"]),
        sources=tuple(raw["sources"]),
        client_address=raw["client_address"],
        health_port=int(raw["health_port"]),
        health_path=raw["health_path"],
        own_health=bool(raw["own_health"]),
    )
