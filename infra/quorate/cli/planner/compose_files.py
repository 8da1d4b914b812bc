"""Reads what the services of a compose file ask of their nodes, as `docker stack deploy` takes it."""

from __future__ import annotations

import re
from collections.abc import Mapping
from decimal import Decimal
from typing import Any

from quorate.cli.planner.arguments import shortened
from quorate.cli.planner.files import read_text
from quorate.cli.planner.packages import enable
from quorate.errors import UsageError
from quorate.placement import Service

NUMBER = r"(\d{1,18}(?:\.\d{1,18})?|\.\d{1,18})"
UNITS = ("", "k", "m", "g", "t")
"""Powers of 1024, however they are spelt: RAMInBytes of docker/go-units."""
MODES = ("replicated", "global", "replicated-job", "global-job")


def read_services(name: str) -> list[Service]:
    """Returns the file's services, a job without replicas; raises UsageError."""
    enable("yaml", "reading a compose file")
    import yaml  # type: ignore[import-untyped]

    content, where = read_text(name, "the compose file"), "its services"
    services = []
    try:
        for called, raw in yaml.safe_load(content)["services"].items():
            where = f"service {shortened(str(called))}"
            services.append(_service(_match(called, r"[\w.-]{1,63}", "a name")[0], raw))
    except UsageError as error:
        raise UsageError(f"{name[:80]!r}, {where}: {error}") from None
    except (yaml.YAMLError, AttributeError, LookupError, RecursionError, TypeError, ValueError):
        raise UsageError(
            f"{name[:80]!r}: {where} cannot be read. Run `docker stack config` for details"
        ) from None
    return services


def _service(name: str, raw: Mapping[str, Any]) -> Service:
    deploy = raw.get("deploy") or {}
    placement = deploy.get("placement") or {}
    reserved = (deploy.get("resources") or {}).get("reservations") or {}
    if "extends" in raw or set(reserved) - {"cpus", "memory"}:
        raise UsageError("`extends`, and reservations other than cpus and memory, cannot be counted")
    mode = _match(deploy.get("mode", MODES[0]), "|".join(MODES), "a mode")[0]
    memory = _match(reserved.get("memory", 0), rf"(?i){NUMBER} ?([kmgt]?)i?b?", "memory, as 512M,")
    ports = [port for port in raw.get("ports") or () if isinstance(port, dict) and port.get("published")]
    return Service(
        id=name,
        name=name,
        replicas={"replicated": _count(deploy.get("replicas", 1)), "global": None}.get(mode, 0),
        cpus=int(Decimal(_match(reserved.get("cpus", 0), NUMBER, "a number of CPUs")[0]) * 10**9),
        memory=int(Decimal(memory[1]) * 1024 ** UNITS.index(memory[2].lower())),
        constraints=tuple(
            _match(one, r"[^$=]+[=!]=[^$]+", "a constraint")[0] for one in placement.get("constraints") or ()
        ),
        host_ports=frozenset(
            (_match(port.get("protocol", "tcp"), "tcp|udp|sctp", "a protocol")[0], _count(port["published"]))
            for port in ports
            if _match(port.get("mode", "ingress"), "host|ingress", "host or ingress")[0] == "host"
        ),
        max_per_node=_count(placement.get("max_replicas_per_node", 0)),
    )


def _count(value: object) -> int:
    return int(_match(value, r"\d{1,9}", "a whole number")[0])


def _match(value: object, pattern: str, what: str) -> re.Match[str]:
    # by YAML's aliases a short file may hold a list of any length
    written = "a list or map" if isinstance(value, list | dict) else str(value)
    if found := re.fullmatch(pattern, written):
        return found
    hint = ". Give what `docker stack config` prints, which fills in variables" if "$" in written else ""
    raise UsageError(f"invalid value {shortened(written)}: expected {what}{hint}")
