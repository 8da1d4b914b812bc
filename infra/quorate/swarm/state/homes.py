"""Homes: where each pinned service's data is. A home outlives the service's spec, and the service itself."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from fnmatch import fnmatchcase

from quorate.contract.numbers import finite
from quorate.swarm.state.pins import Pin
from quorate.swarm.state.services import ServiceTask, SwarmService

TEMPLATE = re.compile(r"\{\{.*?\}\}")


@dataclass(frozen=True)
class Home:
    """The place of a service's data: `place` is the value of the node label that its pin requires.

    `mounts`: the names of its volumes and bind mounts, as in its spec.
    `released`: an operator has given up the data, so the place of the next task becomes the home.
    `consent_until`: an operator has agreed to delete the data, if a termination begins before this Unix time.
    """

    service: str
    place: str
    mounts: tuple[str, ...] = ()
    released: bool = False
    consent_until: float = 0.0

    def pin(self, label: str) -> Pin | None:
        return None if self.released else Pin(label, self.place)

    def has_mount(self, name: str) -> bool:
        return any(is_mount(name, source) for source in self.mounts)

    def to_json(self) -> str:
        return json.dumps(asdict(self), separators=(",", ":"))


@dataclass(frozen=True)
class PinState:
    """Homes by service name, and the services that have a home, a pin or local mounts, with their tasks."""

    homes: Mapping[str, Home] = field(default_factory=dict)
    services: Mapping[str, SwarmService] = field(default_factory=dict)
    tasks: Mapping[str, tuple[ServiceTask, ...]] = field(default_factory=dict)


def read_home(document: str) -> Home:
    """Parse a home. Raises ValueError."""
    try:
        raw = json.loads(document)
    except RecursionError:
        raise ValueError("invalid home: nested too deeply") from None
    match raw:
        case {
            "service": str(service),
            "place": str(place),
            "mounts": list(mounts),
            "released": bool(released),
            "consent_until": int(until) | float(until),
        } if re.fullmatch(r"[\w.-]+", place, re.ASCII):
            return Home(service, place, tuple(map(str, mounts)), released, finite(until))
    raise ValueError("invalid home: a field is missing or has the wrong type")


def is_mount(name: str, source: str) -> bool:
    """Return whether a mount on a node can be the result of a spec's source, such as `db{{.Task.Slot}}`."""
    return name == source or ("{{" in source and fnmatchcase(name, TEMPLATE.sub("*", source)))
