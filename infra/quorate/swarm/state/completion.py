"""Keep work that was cut short from counting as complete. This module performs no I/O.

Unlike Docker Compose, Swarm stops an unhealthy container. If the process then exits with code 0, as many do
on SIGTERM, Swarm reports the task as complete, and no manager can tell that from a success.
"""

from __future__ import annotations

from quorate.swarm.state.services import Raw

_DISABLED = ["NONE"]


def has_own_health_check(template: Raw) -> bool:
    """Return whether a `TaskTemplate` sets a probe. Without one, it inherits its image's."""
    test = ((template.get("ContainerSpec") or {}).get("Healthcheck") or {}).get("Test")
    return bool(test) and test != _DISABLED


def run_to_completion(template: Raw) -> Raw:
    """Disable the image's health check. Make a service's own check kill the task, which then always fails."""
    if not (container := template.get("ContainerSpec")):
        return template
    own = has_own_health_check(template)
    settings = {"StopSignal": "SIGKILL"} if own else {"Healthcheck": {"Test": _DISABLED}}
    return {**template, "ContainerSpec": {**container, **settings}}


def fail_when_stopped(template: Raw) -> Raw:
    """Make a stop from outside, such as a node's shutdown, fail the task, unless it has its own signal."""
    container = template.get("ContainerSpec")
    if not container or container.get("StopSignal"):
        return template
    return {**template, "ContainerSpec": {**container, "StopSignal": "SIGKILL"}}
