"""Preview `--renew-relays`. A check copies no image, so it cannot know whether Docker Hub's is newer."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from enum import StrEnum

from quorate.contract.databases import LABEL_DATABASE
from quorate.contract.repositories import is_default_haproxy
from quorate.deploy.plan.preview import DeployPreview, ServiceChange
from quorate.swarm.state.services import Raw
from quorate.swarm.state.stacks import StackState

_DUE = "due for renewal, which closes its connections if Docker Hub has a newer HAProxy"


class RelayState(StrEnum):
    DUE = "due"
    SKIPPED = "skipped"
    """It runs the user's own image."""


def relay_states(before: StackState, wanted: Mapping[str, Raw]) -> dict[str, RelayState]:
    """Return the state of each running relay that the release keeps."""
    kept = {name for name, spec in wanted.items() if LABEL_DATABASE in spec["Labels"]}
    states = {}
    for relay in before.services:
        if relay.name in kept and LABEL_DATABASE in relay.labels:
            is_ours = is_default_haproxy(relay.proven_image, is_relay=True)
            states[relay.name] = RelayState.DUE if is_ours else RelayState.SKIPPED
    return states


def with_due_relays(preview: DeployPreview, states: Mapping[str, RelayState]) -> DeployPreview:
    changes = []
    for change in preview.changes:
        is_due = states.get(change.service) is RelayState.DUE
        changes.append(ServiceChange(change.service, "update", (*change.details, _DUE)) if is_due else change)
    return replace(preview, changes=tuple(changes))
