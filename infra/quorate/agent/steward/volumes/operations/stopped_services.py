"""Keeps track of the services that an operation has stopped.

A service's replica count is stored in a label, in the update that stops it. It therefore starts again even
if the operation's record is lost, or if the swarm is restored from a backup that was taken meanwhile.
"""

from __future__ import annotations

import re
from dataclasses import replace

from quorate.agent.steward.pins.write_rules import may_run_again
from quorate.agent.steward.volumes.actions import UpdateService
from quorate.agent.steward.volumes.draft import VolumeDraft
from quorate.contract.labels import LABEL_STOPPED
from quorate.contract.volume_options import DRIVER, VOLUME_NAME
from quorate.swarm.state.durable_mounts import durable_mounts, other_volume_mounts, volume_names
from quorate.swarm.state.reduced_count import counted_spec
from quorate.swarm.state.services import Raw, SwarmService
from quorate.swarm.state.volume_zone import with_volume_zone

# The replica count and the volume's name, such as 1/db_data.
_LABEL = re.compile(rf"(?P<replicas>[1-9][0-9]{{0,8}})/(?P<name>{VOLUME_NAME.pattern})")


def stopped_spec(service: SwarmService, replicas: int, name: str) -> Raw:
    """Return the spec without tasks, and with the label that stores `replicas` and the volume's name."""
    spec = counted_spec(service, 0)
    labels = spec.get("Labels") or {}
    return {**spec, "Labels": {**labels, LABEL_STOPPED: f"{replicas}/{name}"}}


def started_spec(draft: VolumeDraft, service: SwarmService, replicas: int, name: str) -> Raw:
    """Return the spec that runs `replicas` tasks in the zone where the volume is now."""
    spec = _without_label(counted_spec(service, replicas))
    volume = draft.registry.active(name)
    names = volume_names(replace(service, spec=spec), durable_mounts(service.template))
    return with_volume_zone(spec, volume.zone) if volume and name in names else spec


def watch_stopped_services(draft: VolumeDraft) -> None:
    """Count each stopped service as waiting for its volume, and start it if no operation accounts for it."""
    operation = draft.registry.operation
    for service in draft.view.services:
        with draft.isolated(f"service {service.name}"):
            if operation and not operation.finished and service.id in operation.stopped:
                request = operation.request
                reason = (
                    f"`quorate cluster {request.subject}` has stopped the service. Repeat that command to "
                    "follow it, or run `quorate cluster volume cancel`"
                )
                _wait(draft, service, request.name, reason)
            elif label := _LABEL.fullmatch(service.labels.get(LABEL_STOPPED, "")):
                _start(draft, service, int(label["replicas"]), label["name"])


def _start(draft: VolumeDraft, service: SwarmService, replicas: int, name: str) -> None:
    if service.replicas != 0:  # A user has set the count since.
        tasks = [task for task in draft.view.tasks if task.service == service.id]
        if not (service.touched or may_run_again(service, tasks)):
            draft.do(UpdateService(service, _without_label(service.spec)))
    elif draft.registry.active(name) and name in volume_names(service, other_volume_mounts(service.template)):
        # Starting it on the local volume would make the imported copy outdated.
        remedy = f"Deploy the service with `driver: {DRIVER}`, and remove the local volume from its node"
        _wait(draft, service, name, f"its import was cut short after the copy. {remedy}")
    else:
        action = UpdateService(service, started_spec(draft, service, replicas, name))
        draft.do(action)
        error = draft.view.failure(action)
        _wait(draft, service, name, f"cannot start the service: {error}" if error else "starting the service")


def _wait(draft: VolumeDraft, service: SwarmService, name: str, reason: str) -> None:
    if service.replicas == 0:
        draft.waiting[name] = reason
        draft.stopped_services[name] = service.name


def _without_label(spec: Raw) -> Raw:
    labels = spec.get("Labels") or {}
    return {**spec, "Labels": {key: value for key, value in labels.items() if key != LABEL_STOPPED}}
