"""The constraint that runs a job or migration on the home of the pinned service whose data it mounts.

Such a service has no pin of its own, because the steward would update it, which would run it again. A label
records the added constraint, so that it can be told from the user's own.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from quorate.contract.labels import LABEL_INSTANCE
from quorate.swarm.state.pins import Pin, pin_of
from quorate.swarm.state.services import Raw, SwarmService, constraints_of

LABEL_FOLLOWS_PIN = "quorate-follows-pin"
"""`SERVICE INSTANCE`. It is outside `quorate.`, where an older steward would report it as invalid."""


def followed_pin(spec: Raw) -> tuple[str, str]:
    """Return the pinned service that a spec follows and its instance, or empty strings."""
    owner, _, instance = (spec.get("Labels") or {}).get(LABEL_FOLLOWS_PIN, "").partition(" ")
    return owner, instance


def with_followed_pin(spec: Raw, owner: str = "", instance: str = "") -> Raw:
    """Return the spec constrained to the `instance` of `owner`, in place of any earlier one, or to none."""
    labels = dict(spec.get("Labels") or {})
    constraints = constraints_of(spec)
    if labels.pop(LABEL_FOLLOWS_PIN, None) is None and not instance:
        return spec
    if (former := Pin(LABEL_INSTANCE, followed_pin(spec)[1]).constraint) in constraints:
        constraints.remove(former)
    if instance:
        constraints.append(Pin(LABEL_INSTANCE, instance).constraint)
        labels[LABEL_FOLLOWS_PIN] = f"{owner} {instance}"
    template = spec["TaskTemplate"]
    placement = {
        key: value for key, value in (template.get("Placement") or {}).items() if key != "Constraints"
    }
    placement |= {"Constraints": constraints} if constraints else {}
    return {**spec, "Labels": labels, "TaskTemplate": {**template, "Placement": placement}}


def at_current_home(job: SwarmService, services: Iterable[SwarmService]) -> SwarmService:
    """Return a job for its next run. The service that it follows may have moved since the deployment."""
    owner, _ = followed_pin(job.spec)
    pin = next((pin_of(service.spec) for service in services if service.name == owner), None)
    return replace(job, spec=with_followed_pin(job.spec, owner, pin.value)) if pin else job
