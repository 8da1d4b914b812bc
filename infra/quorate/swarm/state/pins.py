"""Pins: placement constraints that keep a service's task with its data.

A pin requires one node label to have one value, such as an instance for a local volume or a zone for a block
device. The label `quorate.pin` records what was added, so that it can be told from the user's own placement.
Any client can overwrite a spec, so the place itself is stored separately: see `homes.py`.
"""

from __future__ import annotations

import json
import re
from dataclasses import dataclass
from typing import Any

from quorate.contract.labels import LABEL_INSTANCE, LABEL_PIN
from quorate.swarm.state.services import START_FIRST, Raw, constraints_of

ONE_NODE = re.compile(rf"\s*node\.(id|hostname|labels\.{re.escape(LABEL_INSTANCE)})\s*==", re.IGNORECASE)
"""Matches a constraint that only one node can satisfy."""


@dataclass(frozen=True)
class Pin:
    """The node label that a service's node must have."""

    label: str
    value: str

    @property
    def constraint(self) -> str:
        return f"node.labels.{self.label}=={self.value}"

    def matches(self, constraint: str) -> bool:
        return constraint.replace(" ", "") == self.constraint


def pin_of(spec: Raw) -> Pin | None:
    """Return the pin that is in effect in a service spec."""
    pin, _ = _read_record(spec)
    return pin if pin and any(map(pin.matches, constraints_of(spec))) else None


def pinned_instance(spec: Raw) -> str:
    """Return the instance to which a service spec is pinned, or an empty string."""
    pin = pin_of(spec)
    return pin.value if pin and pin.label == LABEL_INSTANCE else ""


def with_pin(spec: Raw, pin: Pin | None) -> Raw:
    """Return the spec with this pin in place of any other. None removes the pin.

    A pin also allows only one task per node, so that `docker service scale` cannot start a second writer on
    the same data. A start-first update could never finish under that limit.
    """
    labels = spec.get("Labels") or {}
    if pin is None and LABEL_PIN not in labels:
        return spec
    former, limited = _read_record(spec)
    labels = {key: value for key, value in labels.items() if key != LABEL_PIN}
    template = spec.get("TaskTemplate") or {}
    placement: dict[str, Any] = dict(template.get("Placement") or {})
    constraints = list(placement.pop("Constraints", None) or ())
    if ours := [
        index for index, constraint in enumerate(constraints) if former and former.matches(constraint)
    ]:
        del constraints[ours[-1]]  # The user may have the same constraint.
    if limited and placement.get("MaxReplicas") == 1:
        del placement["MaxReplicas"]
    if pin is not None:
        constraints.append(pin.constraint)
        limit = not placement.get("MaxReplicas") and not starts_first(spec)
        placement |= {"MaxReplicas": 1} if limit else {}
        record = {"label": pin.label, "value": pin.value, "limit": limit}
        labels[LABEL_PIN] = json.dumps(record, separators=(",", ":"))
    placement |= {"Constraints": constraints} if constraints else {}
    return {**spec, "Labels": labels, "TaskTemplate": {**template, "Placement": placement}}


def with_respelled_pin(spec: Raw, pin: Pin) -> Raw:
    """Return a pinned spec whose constraints differ only in spaces, so that Swarm replaces a pending task."""
    other = {pin.constraint: pin.constraint.replace("==", " == ")}
    constraints = [
        other.get(constraint, pin.constraint) if pin.matches(constraint) else constraint
        for constraint in constraints_of(spec)
    ]
    template = spec["TaskTemplate"]
    placement = {**template["Placement"], "Constraints": constraints}
    return {**spec, "TaskTemplate": {**template, "Placement": placement}}


def with_pin_as_in(spec: Raw, pin: Pin | None, live: Raw) -> Raw:
    """Like `with_pin`, but spell the pin as `live` does, so that an unchanged placement stays identical."""
    pinned = with_pin(spec, pin)
    if pin is None or pin_of(live) != pin or pin.constraint in constraints_of(live):
        return pinned
    return with_respelled_pin(pinned, pin)


def has_pin(spec: Raw, pin: Pin | None) -> bool:
    """Return whether `with_pin` would change nothing but the order and spelling of the constraints."""

    def essence(reference: Raw) -> object:
        placement = (reference.get("TaskTemplate") or {}).get("Placement") or {}
        constraints = sorted(constraint.replace(" ", "") for constraint in constraints_of(reference))
        return reference.get("Labels"), constraints, placement.get("MaxReplicas")

    return essence(spec) == essence(with_pin(spec, pin))


def starts_first(spec: Raw) -> bool:
    """Return whether an update or a rollback starts the new task before it stops the old one."""
    return any(
        (spec.get(key) or {}).get("Order") == START_FIRST for key in ("UpdateConfig", "RollbackConfig")
    )


def _read_record(spec: Raw) -> tuple[Pin | None, bool]:
    """Return the recorded pin, and whether it added the task limit. A user may have edited the label."""
    try:
        record = json.loads((spec.get("Labels") or {}).get(LABEL_PIN, "null"))
    except (ValueError, RecursionError):
        return None, False
    match record:
        case {"label": str(label), "value": str(value), "limit": bool(limit)}:
            return Pin(label, value), limit
    return None, False
