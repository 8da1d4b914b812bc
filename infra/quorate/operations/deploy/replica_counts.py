"""Finds the services that keep their present count in a deploy, as it is the steward's. Pure.

The steward restores a count that a deploy has reset, but writes nothing while an update runs. A new image
would meet the whole load with the count of its file.
"""

from __future__ import annotations

from collections.abc import Mapping

from quorate.scaling.scale_labels import WrongLabel, read_rule, scale_labels
from quorate.swarm.state.services import Raw


def present_counts(
    labels: Mapping[str, Mapping[str, str]], living: Mapping[str, Raw], utc: float
) -> dict[str, int]:
    """Returns by name the count of each service that exists and goes on following its load or a schedule.

    `labels`: by name, those that each service is about to get; the count is within their bounds
    at `utc`, in seconds since 1970. `living`: the present specs by name.
    """
    counts = {}
    for name, own in labels.items():
        present = (living.get(name, {}).get("Mode") or {}).get("Replicated")
        if present is None or not scale_labels(own):
            continue
        try:
            rule = read_rule(scale_labels(own))
        except WrongLabel:
            # The steward will name the label and leave the service as it is, so nothing would raise it again.
            counts[name] = present.get("Replicas", 0)
            continue
        if rule.targets or rule.schedule:
            bounds = rule.bounds_at(utc)
            counts[name] = min(max(present.get("Replicas", 0), bounds.minimum), bounds.maximum)
    return counts
