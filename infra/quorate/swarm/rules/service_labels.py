"""Validate a service's `quorate.*` labels."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.contract.labels import (
    LABEL_DRAIN_RULE,
    LABEL_MOVING,
    LABEL_PIN,
    LABEL_PREFIX,
    LABEL_REDUCED,
    LABEL_SCALE,
    LABEL_ZONE_PIN,
)
from quorate.contract.service_roles import LABEL_AWS_ROLE
from quorate.scaling.scale_labels import InvalidLabel
from quorate.swarm.rules.service_load import rule_of
from quorate.swarm.state.drain_labels import invalid_labels
from quorate.swarm.state.services import SwarmService

VALIDATED_PREFIXES = (LABEL_DRAIN_RULE, LABEL_SCALE, f"{LABEL_PREFIX}volume")
"""Label families that have their own validation. data/warnings.py reports the volume labels."""
_KNOWN = frozenset({LABEL_AWS_ROLE, LABEL_MOVING, LABEL_PIN, LABEL_REDUCED, LABEL_ZONE_PIN})


def label_errors(service: SwarmService) -> Iterator[str]:
    """Describe the service's invalid `quorate.*` labels, except for volume labels."""
    yield from invalid_labels(service.labels)
    try:
        rule_of(service)
    except InvalidLabel as error:
        yield f"invalid {error}"
    for key in sorted(service.labels.keys() - _KNOWN):
        if key.startswith(LABEL_PREFIX) and not key.startswith(VALIDATED_PREFIXES):
            expected = (
                "quorate.aws-role, quorate.drain, quorate.drain.*, quorate.scale.* or quorate.volumes.*"
            )
            yield f"invalid label {key!r:.60}: expected {expected}"
