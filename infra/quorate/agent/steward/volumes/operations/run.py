"""What the steps of an operation work with, and the steps that several operations share."""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from typing import Any, NoReturn

from quorate.agent.steward.volumes.actions import TakeSnapshot, VolumeAction
from quorate.agent.steward.volumes.creation import MAX_VOLUMES
from quorate.agent.steward.volumes.draft import VolumeDraft
from quorate.agent.steward.volumes.view import VolumeView
from quorate.contract.durable_volumes import TAG_REQUEST, DurableVolume, Phase, Role
from quorate.contract.requests import MAX_EVENTS, ProgressEvent
from quorate.contract.volume_requests import OF_RETIRED, VolumeOperation, VolumeRequest
from quorate.swarm.state.ebs import EbsSnapshot, EbsVolume
from quorate.timestamps import format_timestamp

STEP_SECONDS = 600.0  # the limit for a step whose duration does not depend on the amount of data
FAILING_SECONDS = 120.0  # until a write that keeps failing ends the operation


class Abort(Exception):
    """The operation cannot start or continue. The message includes the next step."""


class Unread(Exception):
    """An input has not been read yet. The message names it."""


@dataclass
class Run:
    """One step of the volume loop, as an operation sees it."""

    view: VolumeView
    draft: VolumeDraft
    operation: VolumeOperation

    @property
    def request(self) -> VolumeRequest:
        return self.operation.request

    @property
    def name(self) -> str:
        return self.request.name

    @property
    def snapshots(self) -> Sequence[EbsSnapshot]:
        if self.view.snapshots is None:
            raise Unread("the snapshots")
        return self.view.snapshots

    @property
    def tagged(self) -> Sequence[EbsVolume]:
        if self.view.tagged is None:
            raise Unread("the cluster's EBS volumes")
        return [ebs for ebs in self.view.tagged if ebs.exists]

    @property
    def active(self) -> DurableVolume:
        volume = self.draft.registry.active(self.name)
        if volume is None:
            raise Abort(f"there is no durable volume {self.name}. Check `quorate cluster volume list`")
        if not volume.ready:
            raise Abort(f"{self.name} has no file system yet. Check `quorate cluster status`")
        return volume

    @property
    def staged(self) -> DurableVolume:
        volume = self.draft.registry.by_key[self.operation.staged]
        if volume.failure:
            raise Abort(f"the new volume cannot be created: {volume.failure}")
        return volume

    def update(self, **changes: Any) -> None:
        self.operation = replace(self.operation, **changes)

    def resolve(self, **choices: Any) -> None:
        """Record the choices that the request has left open."""
        self.update(request=replace(self.request, **choices))

    def effect(self, text: str) -> None:
        self.update(effects=(*self.operation.effects, text))

    def note(self, text: str) -> None:
        self.update(notes=(*self.operation.notes, text))

    def report(self, text: str) -> None:
        event = ProgressEvent(format_timestamp(self.view.utc), self.name or self.view.cluster, text)
        self.update(events=(*self.operation.events, event)[:MAX_EVENTS])

    def lasted(self, *condition: object) -> float:
        return self.draft.lasted("operation", self.request.id, self.operation.step, *condition)

    def write(self, action: VolumeAction, subject: str) -> None:
        """Request a write, and abort if it keeps failing."""
        error = self.view.failure(action)
        if error and self.lasted("failing", subject) >= FAILING_SECONDS:
            raise Abort(f"cannot {subject}: {error}")
        self.draft.do(action)


@dataclass(frozen=True)
class Step:
    """One stage of an operation.

    `advance` returns whether the step is complete. A `final` step is past the point of no return.
    `advice` is the next step after a timeout.
    """

    name: str
    activity: str
    advance: Callable[[Run], bool]
    seconds: float = math.inf
    final: bool = False
    advice: str = "Check `quorate cluster status`"


@dataclass(frozen=True)
class Procedure:
    """The definition of one kind of operation.

    `plan` validates a request and describes its effects. The steps run only if it has any.
    """

    plan: Callable[[Run], None]
    steps: Sequence[Step]


def refuse_zone(run: Run, problem: str) -> NoReturn:
    raise Abort(f"{problem}. Pass --zone with one of {', '.join(run.view.healthy_zones or run.view.zones)}")


def require_room(run: Run, zone: str) -> None:
    """Abort unless another volume can be created in this zone."""
    if zone not in run.view.zones:
        refuse_zone(run, f"the cluster does not use zone {zone!r:.40}")
    if len(run.draft.registry.volumes) >= MAX_VOLUMES:
        raise Abort(f"the cluster has reached its limit of {MAX_VOLUMES} volumes. Delete unused ones")


def start_snapshot(run: Run, volume: DurableVolume) -> EbsSnapshot | None:
    """Return the current step's snapshot once EC2 lists it. A new leader may take a second one."""
    tag = f"{run.request.kind}/{run.request.id}/{run.operation.step}"
    if volume.role is Role.RETIRED:
        tag += f"{OF_RETIRED}{volume.volume_id}"
    taken = [snapshot for snapshot in run.snapshots if snapshot.tags.get(TAG_REQUEST) == tag]
    if not taken:
        run.write(TakeSnapshot(volume.volume_id, volume.name, tag), f"take a snapshot of {volume.volume_id}")
        return None
    # Prefer a completed snapshot, and then one that has not failed.
    best = min(taken, key=lambda snapshot: (not snapshot.completed, snapshot.state == "error", snapshot.id))
    if best.state == "error":
        raise Abort(f"EC2 reports that snapshot {best.id} has failed. Repeat the command")
    run.update(snapshot=best.id)
    return best


def complete_snapshot(run: Run, volume: DurableVolume) -> bool:
    snapshot = start_snapshot(run, volume)
    return snapshot is not None and snapshot.completed


def release(run: Run, volumes: Sequence[DurableVolume]) -> bool:
    """Keep the volumes from all tasks, and return whether they are detached."""
    for volume in volumes:
        run.draft.put(replace(volume, held=True))
        ebs = run.view.ebs.get(volume.volume_id)
        if ebs and ebs.attachment and not volume.holder and not run.view.in_cluster(ebs.attachment.instance):
            raise Abort(f"{ebs.id} is attached to {ebs.attachment.instance}, outside the cluster. Detach it")
    return all(volume.phase is Phase.FREE for volume in volumes)
