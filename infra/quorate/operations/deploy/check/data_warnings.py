"""Warn before a deploy about data that will exist on one node's disk only."""

from __future__ import annotations

from collections.abc import Iterable

from quorate.contract.labels import LABEL_DISPOSABLE, LABEL_REPLICATED
from quorate.contract.volume_requests import IMPORT_COMMAND
from quorate.swarm.rules.local_data import why_not_pinnable
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.volume_marks import MountClass, invalid_marks, marked_class
from quorate.swarm.state.volumes import local_mounts

RECOMMEND_PINS = "Set `pinVolumes: true`, or an update can restart its task on another node, without the data"


def data_warnings(specs: Iterable[Raw], *, recommend_pins: bool = False) -> tuple[str, ...]:
    """Return one warning for each service with unreplicated local data, and one for each invalid mark."""
    warnings = []
    for service in (SwarmService("", 0, spec) for spec in specs):
        warnings += [f"{service.name}: {message}" for message in invalid_marks(service.labels)]
        classes = {mount: marked_class(mount, service.spec) for mount in local_mounts(service.spec)}
        advice = {
            MountClass.DATA: f"Use a durable volume (`{IMPORT_COMMAND}` converts a named one) or shared "
            f"storage, or label it {LABEL_DISPOSABLE} or {LABEL_REPLICATED}"
        }
        if service.replicas == 1:
            advice[MountClass.REPLICATED] = "It is marked as replicated but has only one replica"
        if recommend_pins and not why_not_pinnable(service):
            advice = {kind: f"{text}. {RECOMMEND_PINS}" for kind, text in advice.items()}
        for kind, next_step in advice.items():
            if mounts := ", ".join(str(mount) for mount, found in classes.items() if found is kind):
                warnings.append(
                    f"{service.name} stores data on one disk only ({mounts}), "
                    f"which is lost if the instance fails. {next_step}"
                )
    return tuple(warnings)
