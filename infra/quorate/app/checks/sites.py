"""The routed services, against which a local address is compared."""

from __future__ import annotations

from dataclasses import dataclass

from quorate.app.compose.cli import Model
from quorate.contract.labels import LABEL_HOST, LABEL_PORT


@dataclass(frozen=True)
class Site:
    """A routed service, its address in the cluster, and its ports on a laptop."""

    service: str
    url: str
    ports: frozenset[int]


def has_route(service: Model) -> bool:
    return not {LABEL_HOST, LABEL_PORT}.isdisjoint(service.get("deploy", {}).get("labels", {}))


def service_ports(service: Model) -> frozenset[int]:
    mapped = [port.get(key) for port in service.get("ports") or () for key in ("published", "target")]
    return frozenset(int(port) for port in (*mapped, *(service.get("expose") or ())) if str(port).isdecimal())
