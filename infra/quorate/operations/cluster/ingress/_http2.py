"""Find the services that a listener sends HTTP/2 to, and that may not accept it."""

from __future__ import annotations

from dataclasses import replace

from quorate.contract.listeners import PlannedListener
from quorate.contract.plan import Plan
from quorate.contract.published_ports import SwarmIngress


def with_planned_http2(swarm: SwarmIngress, plan: Plan | None) -> SwarmIngress:
    """Restore the listeners' `http2`, which a leader with an older image leaves out of its report."""
    if plan is None:
        return swarm
    ports = {listener.port for listener in plan.listeners if listener.http2}
    listeners = (replace(listener, http2=listener.port in ports) for listener in swarm.listeners)
    return replace(swarm, listeners=tuple(listeners))


def http2_warnings(listener: PlannedListener, swarm: SwarmIngress, proxy: str) -> list[str]:
    """Warn about each of the listener's services except `proxy`, which is known to accept HTTP/2."""
    return [
        f"{port.service} is not Quorate's proxy. Unless it accepts cleartext HTTP/2, browsers cannot use "
        "it: remove `http2` from the listener"
        for port in swarm.published
        if listener.http2 and port.serves(listener) and port.service != proxy
    ]
