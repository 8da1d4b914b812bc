"""Preserve the replica counts of autoscaled services during a deployment.

The steward restores a count that a deployment resets, but not during an update. Until then, the new image
would have to serve the full load with the count from the Compose file.
"""

from __future__ import annotations

from collections.abc import Mapping

from quorate.scaling.scale_labels import InvalidLabel, read_rule, scale_labels
from quorate.swarm.state.services import Raw


def present_counts(
    labels: Mapping[str, Mapping[str, str]], living: Mapping[str, Raw], utc: float
) -> dict[str, int]:
    """Return the replica count of each existing service that remains scaled by load or schedule.

    `labels` has each service's new labels, and `living` its current spec. Counts are clamped to the limits
    that the labels set at the Unix time `utc`.
    """
    counts = {}
    for name, service_labels in labels.items():
        mode = living.get(name, {}).get("Mode") or {}
        present = mode.get("Replicated")
        if present is None or not scale_labels(service_labels):
            continue
        try:
            rule = read_rule(scale_labels(service_labels))
        except InvalidLabel:
            # The steward does not scale a service with an invalid label, so it would not restore the count.
            counts[name] = present.get("Replicas", 0)
            continue
        if rule.targets or rule.schedule:
            bounds = rule.bounds_at(utc)
            counts[name] = min(max(present.get("Replicas", 0), bounds.minimum), bounds.maximum)
    return counts
