"""The constraint that keeps a service's tasks in the zone of its durable volumes.

The label `quorate.zone-pin` records the added constraint, so that it can be told from the user's own. It
is independent of a pin, because a service can also have local data.
"""

from __future__ import annotations

from typing import Any

from quorate.contract.labels import LABEL_ZONE, LABEL_ZONE_PIN
from quorate.placement.filters import CONSTRAINT, satisfies
from quorate.placement.inputs import NodeInfo
from quorate.swarm.state.pins import Pin
from quorate.swarm.state.services import Raw, constraints_of

_ZONE_KEY = f"node.labels.{LABEL_ZONE}"


def required_zone(spec: Raw) -> str:
    """Return the zone that the constraints require, or an empty string."""
    matches = map(CONSTRAINT.fullmatch, reversed(constraints_of(spec)))
    return next((m["value"].lower() for m in matches if m and (m["key"], m["sign"]) == (_ZONE_KEY, "==")), "")


def excluding_constraints(spec: Raw, zone: str) -> list[str]:
    """Return the user's zone constraints that no node in this zone meets."""
    node = NodeInfo("", labels={LABEL_ZONE: zone})
    return [
        constraint
        for constraint in constraints_of(with_volume_zone(spec, ""))
        if (match := CONSTRAINT.fullmatch(constraint))
        and match["key"] == _ZONE_KEY
        and not satisfies(node, constraint)
    ]


def with_volume_zone(spec: Raw, zone: str) -> Raw:
    """Return the spec with this zone's constraint in place of any earlier one. An empty zone removes it.

    Nothing is added if the user's constraints already require the zone.
    """
    labels = dict(spec.get("Labels") or {})
    constraints = constraints_of(spec)
    former = labels.pop(LABEL_ZONE_PIN, None)
    if former == zone and any(map(Pin(LABEL_ZONE, zone).matches, constraints)) and zone:
        return spec
    if ours := [
        index for index, text in enumerate(constraints) if Pin(LABEL_ZONE, former or "").matches(text)
    ]:
        del constraints[ours[-1]]
    if zone and not any(map(Pin(LABEL_ZONE, zone).matches, constraints)):
        constraints.append(Pin(LABEL_ZONE, zone).constraint)
        labels[LABEL_ZONE_PIN] = zone
    elif former is None:
        return spec
    template = spec.get("TaskTemplate") or {}
    placement: dict[str, Any] = {**(template.get("Placement") or {}), "Constraints": constraints}
    if not constraints:
        del placement["Constraints"]
    return {**spec, "Labels": labels, "TaskTemplate": {**template, "Placement": placement}}
