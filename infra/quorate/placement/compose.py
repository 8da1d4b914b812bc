"""Convert a Compose service definition into its placement requirements."""

from __future__ import annotations

from collections.abc import Mapping
from decimal import Decimal
from typing import Any

from quorate.placement.inputs import Service


def read_service(name: str, raw: Mapping[str, Any]) -> Service:
    """Return the requirements of a service as `docker stack config` prints it.

    A job has zero replicas, because its tasks run to completion.
    """

    def value(section: Mapping[str, Any], key: str, default: object = 0) -> str:
        return str(section.get(key, default))

    deploy = raw.get("deploy") or {}
    placement = deploy.get("placement") or {}
    resources = deploy.get("resources") or {}
    reserved = resources.get("reservations") or {}
    ports = [port for port in raw.get("ports") or () if isinstance(port, dict) and port.get("published")]
    replicas = {"replicated": int(value(deploy, "replicas", 1)), "global": None}
    return Service(
        id=name,
        name=name,
        replicas=replicas.get(value(deploy, "mode", "replicated"), 0),
        cpus=_nano_cpus(value(reserved, "cpus")),
        memory=int(value(reserved, "memory")),
        constraints=tuple(str(constraint) for constraint in placement.get("constraints") or ()),
        spread=tuple(
            value(entry, "spread") for entry in placement.get("preferences") or () if "spread" in entry
        ),
        host_ports=frozenset(
            (value(port, "protocol", "tcp"), int(value(port, "published")))
            for port in ports
            if port.get("mode") == "host"
        ),
        max_per_node=int(value(placement, "max_replicas_per_node")),
        memory_limit=int(value(resources.get("limits") or {}, "memory")),
    )


def _nano_cpus(cpus: str) -> int:
    try:
        return int(Decimal(cpus) * 10**9)
    except (ArithmeticError, ValueError):
        # `docker stack config` does not validate this value; `docker stack deploy` rejects it later.
        return 0
