"""Find the services that a listener sends HTTP/2 to, and that may not accept it."""

from __future__ import annotations

from quorate.contract.listeners import PlannedListener
from quorate.contract.published_ports import SwarmIngress


def http2_warnings(listener: PlannedListener, swarm: SwarmIngress, proxy: str) -> list[str]:
    """Warn about each of the listener's services except `proxy`, which is known to accept HTTP/2."""
    return [
        f"{port.service} is not Quorate's proxy. Unless it accepts cleartext HTTP/2, browsers cannot use "
        "it: remove `http2` from the listener"
        for port in swarm.published
        if listener.http2 and port.serves(listener) and port.service != proxy
    ]
