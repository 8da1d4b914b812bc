"""Validate a service's `quorate.*` labels."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.contract.labels import (
    LABEL_APP_PREFIX,
    LABEL_ASSETS,
    LABEL_AUTH,
    LABEL_COMPRESS,
    LABEL_DRAIN_RULE,
    LABEL_FINISH_REQUESTS,
    LABEL_HOST,
    LABEL_JOB_DUE,
    LABEL_JOB_NAME,
    LABEL_JOB_RUN,
    LABEL_JOB_SCHEDULE,
    LABEL_JOB_STOPPED,
    LABEL_JOB_TIMEOUT,
    LABEL_KEEPALIVE,
    LABEL_MAINTENANCE,
    LABEL_MOVING,
    LABEL_PIN,
    LABEL_PORT,
    LABEL_PREFIX,
    LABEL_REDIRECT,
    LABEL_REDUCED,
    LABEL_SCALE,
    LABEL_STICKY,
    LABEL_STOPPED,
    LABEL_TIMEOUT,
    LABEL_ZONE_PIN,
    MAINTENANCE_INTERRUPT,
)
from quorate.contract.service_roles import LABEL_AWS_ROLE
from quorate.scaling.scale_labels import InvalidLabel
from quorate.swarm.rules.service_load import rule_of
from quorate.swarm.state.drain_labels import invalid_labels
from quorate.swarm.state.job_runs import schedule_error, timeout_error
from quorate.swarm.state.services import SwarmService

VALIDATED_PREFIXES = (LABEL_DRAIN_RULE, LABEL_SCALE, f"{LABEL_PREFIX}volume")
"""Label families that have their own validation. data/warnings.py reports the volume labels."""
_JOB_LABELS = frozenset(
    {LABEL_JOB_SCHEDULE, LABEL_JOB_TIMEOUT, LABEL_JOB_NAME, LABEL_JOB_RUN, LABEL_JOB_DUE, LABEL_JOB_STOPPED}
)
_STEWARD_LABELS = frozenset({LABEL_MOVING, LABEL_PIN, LABEL_REDUCED, LABEL_STOPPED, LABEL_ZONE_PIN})
_ROUTE_LABELS = frozenset(
    {
        LABEL_AUTH,
        LABEL_COMPRESS,
        LABEL_FINISH_REQUESTS,
        LABEL_HOST,
        LABEL_KEEPALIVE,
        LABEL_PORT,
        LABEL_REDIRECT,
        LABEL_STICKY,
        LABEL_TIMEOUT,
    }
)
_KNOWN = _JOB_LABELS | _STEWARD_LABELS | _ROUTE_LABELS | {LABEL_ASSETS, LABEL_AWS_ROLE, LABEL_MAINTENANCE}
_EXPECTED = (
    "quorate.assets, quorate.auth, quorate.aws-role, quorate.compress, quorate.drain, quorate.drain.*, "
    "quorate.finish-requests, quorate.host, quorate.job.schedule, quorate.job.timeout, quorate.keepalive, "
    "quorate.maintenance, quorate.port, quorate.redirect, quorate.scale.*, quorate.sticky, quorate.timeout "
    "or quorate.volumes.*"
)


def label_errors(service: SwarmService) -> Iterator[str]:
    """Describe the service's invalid `quorate.*` labels, except for volume labels."""
    yield from invalid_labels(service.labels)
    yield from filter(None, [schedule_error(service), timeout_error(service)])
    if (value := service.labels.get(LABEL_MAINTENANCE, MAINTENANCE_INTERRUPT)) != MAINTENANCE_INTERRUPT:
        yield f"invalid label {LABEL_MAINTENANCE}={value!r:.40}: expected {MAINTENANCE_INTERRUPT}"
    try:
        rule_of(service)
    except InvalidLabel as error:
        yield f"invalid {error}"
    for key in sorted(service.labels.keys() - _KNOWN):
        if key.startswith(LABEL_PREFIX) and not key.startswith((*VALIDATED_PREFIXES, LABEL_APP_PREFIX)):
            yield f"invalid label {key!r:.60}: expected {_EXPECTED}"
