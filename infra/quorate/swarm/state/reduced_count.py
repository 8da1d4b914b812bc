"""The label that stores a service's replica count while it is scaled in by its pending tasks.

The label is written together with the lower count, so an interrupted client cannot lose the original one.
"""

from __future__ import annotations

import re
from typing import Any

from quorate.contract.labels import LABEL_REDUCED
from quorate.swarm.state.services import SwarmService


def reduced_spec(service: SwarmService, replicas: int) -> dict[str, Any]:
    """Return the spec with fewer replicas, and with the label that stores the current count."""
    labels = {**service.labels, LABEL_REDUCED: f"{replicas}/{intended_count(service)}"}
    return {**counted_spec(service, replicas), "Labels": labels}


def intended_count(service: SwarmService) -> int | None:
    """Return the replica count without a temporary reduction, or None if the service is not replicated.

    The label does not apply once another client has changed the count.
    """
    found = re.fullmatch(r"([0-9]{1,9})/([0-9]{1,9})", service.labels.get(LABEL_REDUCED, ""))
    return int(found[2]) if found and int(found[1]) == service.replicas else service.replicas


def counted_spec(service: SwarmService, replicas: int | None) -> dict[str, Any]:
    """Return the spec with this replica count, unless it is None, and without the label."""
    spec = dict(service.spec)
    if LABEL_REDUCED in service.labels:
        spec["Labels"] = {key: value for key, value in service.labels.items() if key != LABEL_REDUCED}
    return spec if replicas is None else spec | {"Mode": {"Replicated": {"Replicas": replicas}}}


def unreduced_spec(service: SwarmService) -> dict[str, Any]:
    """Return the spec as it was before any temporary reduction."""
    return counted_spec(service, intended_count(service) if LABEL_REDUCED in service.labels else None)
