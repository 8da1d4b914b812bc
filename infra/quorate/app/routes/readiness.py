"""Make a routed task prove that it serves before Swarm counts it as healthy.

Swarm keeps a task out of DNS and virtual IPs, and keeps its predecessor running, until it is healthy. The
health check is probe.sh, run by the node's static BusyBox, so it needs nothing from the image. It passes if:

1. the service's own check passes, if it has one;
2. the port accepts connections at the address that the router uses;
3. each route answers as `ProbeTerms` requires. Servers such as Gunicorn listen before they have loaded.

From then on it only runs the service's own check, or else connects, so that it neither fills the log nor
stops tasks while a database is down.
"""

from __future__ import annotations

from pathlib import Path

from quorate.app.routes.ingress_specs import ROUTER
from quorate.app.routes.labels import Route, routes_of
from quorate.contract.labels import LABEL_PORT
from quorate.deploy.probe_terms import ProbeTerms
from quorate.deploy.stack_specs import container_of, mounts_of, with_container
from quorate.swarm.state.services import Raw

PROBE_SOURCE = "/usr/bin/busybox"
PROBE_TARGET = "/.quorate/busybox"
_READY_MARK = "/dev/shm/.quorate-ready"  # noqa: S108 - in the container, where any user may write it
_SECOND = 10**9
_TIMING = {"Interval": 2 * _SECOND, "Timeout": 30 * _SECOND, "Retries": 45}
"""For a service without a check of its own."""
DOCKER_INTERVAL = 30 * _SECOND
_MIN_START_INTERVAL = _SECOND // 4
_MAX_START_INTERVAL = 2 * _SECOND
_CHECKS_PER_START_PERIOD = 60
_MIN_START_PERIOD = 10 * _SECOND


def probed_address(route: Route) -> str:
    """Return the host and the path of the request that tests a route."""
    return f"{route.request_host}{route.path or '/'}"


def own_check(check: Raw, image: Raw | None) -> list[str]:
    """Return the command of a service's `Healthcheck`, or else of its image's, or an empty list."""
    image = image or {}
    image_check = image.get("Healthcheck") or {}
    match check.get("Test") or image_check.get("Test"):
        case ["CMD", *command]:
            return command
        case ["CMD-SHELL", *script]:
            shell = image.get("Shell") or ("/bin/sh", "-c")
            return [*shell, *script]
    return []


def with_probe(spec: Raw, image: Raw | None) -> Raw:
    """Wrap a service's health check in the probe. `image` is its image's configuration, if that is known."""
    check = container_of(spec).get("Healthcheck") or {}
    routes = routes_of({spec["Name"]: spec})
    own = own_check(check, image)
    router = f"tasks.{ROUTER}" if routes else ""
    addresses = " ".join(map(probed_address, routes)) or "localhost/"
    arguments = [ProbeTerms().argument, router, spec["Labels"][LABEL_PORT], addresses, _READY_MARK, *own]
    # The argument after the script becomes its $0, through which it runs BusyBox's commands.
    test = ["CMD", PROBE_TARGET, "sh", "-c", packed_script("probe.sh"), PROBE_TARGET, *arguments]
    mount = {"Type": "bind", "Source": PROBE_SOURCE, "Target": PROBE_TARGET, "ReadOnly": True}
    # The engine takes each setting that is missing here from the image.
    timing = check if own else {**_TIMING, **check}
    return with_container(
        spec, {"Healthcheck": {**timing, "Test": test}, "Mounts": [*mounts_of(spec), mount]}
    )


def with_first_probe(spec: Raw, live: Raw) -> Raw:
    """Give a spec the health check that version 0.4.0 added to a service without one, if `live` has it."""
    check = container_of(spec).get("Healthcheck") or {}
    test = (container_of(live).get("Healthcheck") or {}).get("Test") or ()
    if PROBE_TARGET not in test or own_check(check, image=None):
        return spec
    own_timing = {} if check.get("Test") else check
    return with_container(spec, {"Healthcheck": {**_TIMING, **own_timing, "Test": test}})


def with_early_checks(spec: Raw, image: Raw | None) -> Raw:
    """Run the health check often while a task starts. Engines before 25 ignore the start interval."""
    check = container_of(spec).get("Healthcheck") or {}
    if image is None or not own_check(check, image):
        return spec  # An unknown image may have a longer start period.
    timing = {**(image.get("Healthcheck") or {}), **check}
    regular_interval = timing.get("Interval") or DOCKER_INTERVAL
    period = timing.get("StartPeriod") or max(regular_interval, _MIN_START_PERIOD)
    # A check can be expensive, so a task that may take long is checked less often.
    spread = max(_MIN_START_INTERVAL, period // _CHECKS_PER_START_PERIOD)
    interval = timing.get("StartInterval") or min(spread, _MAX_START_INTERVAL)
    return with_container(spec, {"Healthcheck": {**check, "StartPeriod": period, "StartInterval": interval}})


def packed_script(name: str) -> str:
    """Read a script of this package without its comments and indentation, because each task has a copy."""
    lines = map(str.strip, Path(__file__).with_name(name).read_text().splitlines())
    return "\n".join(line for line in lines if line and not line.startswith("#"))
