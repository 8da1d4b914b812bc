"""Warn before a deploy about data that will exist on one node's disk only."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from quorate.contract.labels import LABEL_DISPOSABLE, LABEL_REPLICATED
from quorate.contract.volume_requests import IMPORT_COMMAND
from quorate.operations.deploy.check.context import Context
from quorate.operations.deploy.findings import Finding
from quorate.swarm.rules.local_data import why_not_pinnable
from quorate.swarm.state.followed_pins import followed_pin
from quorate.swarm.state.services import SwarmService
from quorate.swarm.state.volume_marks import MountClass, invalid_marks, marked_class
from quorate.swarm.state.volumes import local_mounts

RECOMMEND_PINS = "Set `pinVolumes: true`, or an update can restart its task on another node, without the data"


def check_local_data(context: Context) -> Iterator[Finding]:
    # The pinned service that a job follows is reported instead of the job.
    services = [service for service in context.services if not any(followed_pin(service.spec))]
    return local_data_findings(services, recommend_pins=context.plan.pins is None)


def local_data_findings(services: Iterable[SwarmService], *, recommend_pins: bool) -> Iterator[Finding]:
    """Yield a hazard for each service with unreplicated local data, and one for each invalid mark."""
    for service in services:
        for message in invalid_marks(service.labels):
            yield Finding("invalid-label", service.name, f"{service.name}: {message}")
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
            mounts = ", ".join(str(mount) for mount in classes if classes[mount] is kind)
            if mounts:
                cause = (
                    f"{service.name} stores data on one disk only ({mounts}), "
                    f"which is lost if the instance fails"
                )
                yield Finding("local-data", service.name, cause, next_step)
