"""Interpolate and validate the Compose values that sizing reads."""

from __future__ import annotations

import os
import re
from decimal import Decimal

from quorate.cli.planner.inputs.arguments import shortened
from quorate.errors import UsageError
from quorate.placement.filters import CONSTRAINT, attribute
from quorate.placement.inputs import NodeInfo

NUMBER = r"(\d{1,18}(?:\.\d{1,18})?|\.\d{1,18})"
UNITS = ("", "k", "m", "g", "t")
"""Memory units are always powers of 1024, as in RAMInBytes of docker/go-units."""
MODES = ("replicated", "global", "replicated-job", "global-job")
INTEGER = (r"\d{1,9}", "an integer")
FORMATS = {
    "name": (r"[\w.-]{1,63}", "a name"),
    "mode": ("|".join(MODES), f"one of {', '.join(MODES)}"),
    "replicas": INTEGER,
    "max_replicas_per_node": INTEGER,
    "cpus": (NUMBER, "a number of CPUs"),
    "memory": (rf"(?i){NUMBER} ?([kmgt]?)i?b?", "a memory size such as 512M"),
    "constraints": (r"[^$=]+[=!]=\s*[^$=\s][^$=]*", "a constraint such as node.role==worker"),
    "spread": (r"(?s).*", "a label"),  # Preferences do not affect the pool size.
    "ports.mode": ("host|ingress", "host or ingress"),
    "protocol": ("tcp|udp|sctp", "a protocol"),
    "published": INTEGER,
}
"""The pattern for each Compose key, and its description in error messages."""
MIN_MEMORY = 4 * 2**20
MIN_CPUS = Decimal("0.001")
"""Swarm rejects a smaller reservation or limit, unless it is zero."""
MAX_LENGTH = 1000
VARIABLE = re.compile(r"\$(?:(\$)|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?:(:?[-?])([^}]*))?\})?", re.ASCII)


def interpolate(text: str) -> str:
    """Substitute environment variables as `docker stack deploy` does, but reject an unset one."""
    if len(text) > MAX_LENGTH:
        raise UsageError(f"{shortened(text)} has more than {MAX_LENGTH:,} characters")
    return VARIABLE.sub(_substitute, text)


def _substitute(match: re.Match[str]) -> str:
    escaped, bare, braced, operator, argument = match.groups("")
    name = bare or braced
    if escaped:
        return "$"
    if not name or "${" in argument:
        raise UsageError(
            f"invalid interpolation {shortened(match.string)}: expected $NAME, ${{NAME}}, "
            "${NAME:-default} or ${NAME:?message}, without nesting"
        )
    value = os.environ.get(name)
    if value is not None and (value or not operator.startswith(":")):
        return value
    if operator.endswith("-"):
        return argument
    message = f" ({shortened(argument)})" if argument else ""
    raise UsageError(f"variable {name} has no value{message}: export it, or write ${{{name}:-default}}")


def normalize(key: str, text: str) -> str:
    """Return the value as `docker stack config` prints it. Raise UsageError if it is invalid."""
    pattern, expected = FORMATS[key]
    match = re.fullmatch(pattern, text, re.ASCII)
    if not match or not text.strip().isprintable():
        raise UsageError(f"invalid value {shortened(text)}: expected {expected}")
    if key == "memory":
        return str(_memory_bytes(text, match[1], match[2]))
    if key == "cpus" and 0 < Decimal(text) < MIN_CPUS:
        raise UsageError(f"{shortened(text)} is less than the {MIN_CPUS} CPUs that Swarm requires: raise it")
    if key == "constraints" and not _has_known_attribute(text):
        raise UsageError(
            f"{shortened(text)} matches no node: use node.role, node.labels.KEY, engine.labels.KEY, "
            "node.platform.os, node.platform.arch, node.hostname, node.id or node.ip"
        )
    return text


def _memory_bytes(text: str, number: str, unit: str) -> int:
    amount = Decimal(number) * 1024 ** UNITS.index(unit.lower())
    if 0 < amount < MIN_MEMORY:
        larger = f"{number}M" if Decimal(number) * 2**20 >= MIN_MEMORY else f"{number}G"
        remedy = "raise it" if unit else f"it is in bytes, so add a unit, as in {larger}"
        raise UsageError(f"{shortened(text)} is less than the 4 MiB that Swarm requires: {remedy}")
    return int(amount)


def _has_known_attribute(constraint: str) -> bool:
    match = CONSTRAINT.fullmatch(constraint)
    key = match["key"].lower() if match else ""
    return key == "node.ip" or attribute(NodeInfo(""), key) is not None
