"""Read and validate the services in a Compose file, without requiring Docker."""

from __future__ import annotations

import re
from collections.abc import Mapping
from decimal import Decimal
from typing import Any

from quorate.cli.planner.files import read_text
from quorate.cli.planner.inputs.arguments import shortened
from quorate.cli.planner.packages import enable
from quorate.errors import UsageError
from quorate.placement import Service
from quorate.placement.compose import read_service

NUMBER = r"(\d{1,18}(?:\.\d{1,18})?|\.\d{1,18})"
UNITS = ("", "k", "m", "g", "t")
"""Memory units are always powers of 1024, as in RAMInBytes of docker/go-units."""
MODES = ("replicated", "global", "replicated-job", "global-job")
INTEGER = (r"\d{1,9}", "an integer")
FORMATS = {
    "name": (r"[\w.-]{1,63}", "a name"),
    "mode": ("|".join(MODES), "a mode"),
    "replicas": INTEGER,
    "max_replicas_per_node": INTEGER,
    "cpus": (NUMBER, "a number of CPUs"),
    "memory": (rf"(?i){NUMBER} ?([kmgt]?)i?b?", "a memory size such as 512M"),
    "constraints": (r"[^$=]+[=!]=[^$]+", "a constraint"),
    "spread": (r"(?s).*", "a label"),  # Preferences do not affect the pool size.
    "ports.mode": ("host|ingress", "host or ingress"),
    "protocol": ("tcp|udp|sctp", "a protocol"),
    "published": INTEGER,
}
"""The pattern for each Compose key, and its description in error messages."""


def read_services(name: str) -> list[Service]:
    """Return the file's services. Raise UsageError if the file is invalid."""
    enable("yaml", "reading a compose file")
    import yaml

    content, where = read_text(name, "the compose file"), "its services"
    services = []
    try:
        for called, raw in yaml.safe_load(content)["services"].items():
            where = f"service {shortened(str(called))}"
            services.append(_service(_normalize("name", called), raw))
    except UsageError as error:
        raise UsageError(f"{name[:80]!r}, {where}: {error}") from None
    except (yaml.YAMLError, AttributeError, LookupError, RecursionError, TypeError, ValueError):
        raise UsageError(
            f"{name[:80]!r}: {where} cannot be read. Run `docker stack config` for details"
        ) from None
    return services


def _service(name: str, raw: Mapping[str, Any]) -> Service:
    resources = (raw.get("deploy") or {}).get("resources") or {}
    if "extends" in raw or set(resources.get("reservations") or {}) - {"cpus", "memory"}:
        raise UsageError("`extends`, and reservations other than cpus and memory, cannot be counted")
    return read_service(name, raw, _normalize)


def _normalize(key: str, value: object) -> str:
    # YAML aliases let a small file expand to an arbitrarily large collection, so never format one.
    written = "a list or map" if isinstance(value, list | dict) else str(value)
    pattern, expected = FORMATS[key]
    match = re.fullmatch(pattern, written)
    if not match:
        hint = (
            ". Pass the output of `docker stack config`, which fills in variables" if "$" in written else ""
        )
        raise UsageError(f"invalid value {shortened(written)}: expected {expected}{hint}")
    if key == "memory":
        return str(int(Decimal(match[1]) * 1024 ** UNITS.index(match[2].lower())))
    return written
