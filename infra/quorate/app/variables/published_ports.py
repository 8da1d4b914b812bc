"""Find the service that a local address reaches on a laptop, by the port that it publishes."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from quorate.app.compose.cli import Model

LOOPBACK = re.compile(r"localhost|127\.0\.0\.1|\[::1\]", re.IGNORECASE)
_ADDRESS = re.compile(rf"(?<![\w.-])(?:{LOOPBACK.pattern}):([0-9]{{1,5}})(?![\w@])", re.IGNORECASE)


@dataclass(frozen=True)
class Destination:
    """A local address as it is written, and the service and container port behind it."""

    address: str
    service: str
    port: int


def destinations(value: str, services: Mapping[str, Model]) -> Iterator[Destination]:
    for found in _ADDRESS.finditer(value):
        for name, service in services.items():
            for port in service.get("ports") or ():
                if str(port.get("published")) == found[1]:
                    yield Destination(found[0], name, int(port["target"]))
