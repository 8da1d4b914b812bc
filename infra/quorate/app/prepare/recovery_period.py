"""Give a service with data the time to recover from a crash.

Compose only labels an unhealthy container, but Swarm stops it. A database whose recovery outlasts its health
check would begin that recovery again and again. The first check that passes ends the start period.
A release that needs no recovery gives up sooner; see `deploy.follow._slow_starts`.
"""

from __future__ import annotations

from quorate.app.routes.readiness import DOCKER_INTERVAL, own_check
from quorate.contract.labels import LABEL_PORT
from quorate.deploy.stack_specs import container_of, with_container
from quorate.deploy.written_data import written_data
from quorate.scaling.scale_labels import scale_labels
from quorate.swarm.state.services import Raw

_PERIOD_NANOSECONDS = 600 * 10**9


def needs_recovery_period(spec: Raw) -> bool:
    """Return whether the default applies to a spec from the files, if it or its image has a health check."""
    check = _check_of(spec)
    if check.get("StartPeriod") or check.get("Test") == ["NONE"]:
        return False
    # A bad release of a site must fail quickly, and the autoscaler ignores a task in its start period.
    if LABEL_PORT in spec["Labels"] or scale_labels(spec["Labels"]):
        return False
    return bool(written_data(spec))


def with_recovery_period(spec: Raw, image: Raw | None) -> Raw:
    """Lengthen the start period, and keep the frequency of checks. `image` is None if it is unknown."""
    check = _check_of(spec)
    timing = merged_check(spec, image)
    if not own_check(check, image) or timing.get("StartPeriod", 0) >= _PERIOD_NANOSECONDS:
        return spec
    check = {**check, "StartPeriod": _PERIOD_NANOSECONDS}
    if not timing.get("StartPeriod") and not timing.get("StartInterval"):
        # Otherwise, Engine 25 and later would switch to their own interval throughout the period.
        check["StartInterval"] = timing.get("Interval") or DOCKER_INTERVAL
    return with_container(spec, {"Healthcheck": check})


def merged_check(spec: Raw, image: Raw | None) -> Raw:
    """Return the health check that the engine uses, which takes each missing setting from the image."""
    own = {key: value for key, value in _check_of(spec).items() if value}
    return {**((image or {}).get("Healthcheck") or {}), **own}


def would_delay_autoscaling(spec: Raw, live: Raw) -> bool:
    """Return whether a service becomes autoscaled while its tasks have this default."""
    becomes_autoscaled = bool(scale_labels(spec["Labels"])) and not scale_labels(live["Labels"])
    has_period = _check_of(live).get("StartPeriod") == _PERIOD_NANOSECONDS
    return becomes_autoscaled and has_period and not _check_of(spec).get("StartPeriod")


def _check_of(spec: Raw) -> Raw:
    return container_of(spec).get("Healthcheck") or {}
