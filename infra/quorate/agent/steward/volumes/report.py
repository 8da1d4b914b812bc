"""Summarizes the volumes for the leader's report: where they are, who waits, and overdue snapshots."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace

from quorate.agent.steward.volumes.draft import VolumeDraft
from quorate.agent.steward.volumes.view import VolumeView
from quorate.contract.durable_volumes import DurableVolume, Role
from quorate.contract.reports import MAX_NAMES, ReportedVolume, ReportedWarning, shortened_texts
from quorate.contract.volume_options import SNAPSHOT_SECONDS
from quorate.timestamps import format_timestamp

LONG_WAIT_SECONDS = 60.0  # longer than a planned move
RESTART_SECONDS = 30.0  # a refused task is replaced within this time, and its successor continues the wait
LATE_SECONDS = 7200.0  # Data Lifecycle Manager starts up to an hour late, and the snapshot must complete
MAX_SERVICES = 3


@dataclass(frozen=True)
class VolumeStatus:
    """The mover's latest findings. `volumes` is None while they are unknown."""

    volumes: tuple[ReportedVolume, ...] | None = None
    warnings: tuple[ReportedWarning, ...] = ()


@dataclass
class VolumeReporter:
    """Remembers since when each name has been waited for."""

    _waits: dict[str, tuple[ReportedVolume, float]] = field(default_factory=dict)

    def summarize(self, view: VolumeView, draft: VolumeDraft) -> VolumeStatus:
        self._track_waits(view, draft)
        reported = {name: wait for name, (wait, _) in self._waits.items()}
        completed = sorted((s.started, s.volume_id) for s in view.snapshots or () if s.completed)
        latest = {volume_id: started for started, volume_id in completed}
        for volume in draft.registry.volumes:
            if volume.role is Role.ACTIVE:
                known = reported.get(volume.name) or ReportedVolume(volume.name)
                reported[volume.name] = _with_details(view, volume, known, latest)
        volumes = sorted(reported.values(), key=lambda v: (not (v.waiting or v.overdue), v.name))
        warnings = (*draft.warnings, *(w for volume in volumes for w in _warnings(volume, view.utc)))
        return VolumeStatus(tuple(volumes[:MAX_NAMES]), warnings)

    def _track_waits(self, view: VolumeView, draft: VolumeDraft) -> None:
        for name, (_, seen) in list(self._waits.items()):
            served = name in view.claims and name not in draft.waiting
            if served or view.now - seen > RESTART_SECONDS:
                del self._waits[name]
        for name, reason in draft.waiting.items():
            since = self._waits[name][0].waiting_since if name in self._waits else view.utc
            short_name, text = shortened_texts([name, reason])
            wait = ReportedVolume(
                short_name, services=_services(view, name), waiting=text, waiting_since=since
            )
            self._waits[name] = wait, view.now


def waits_long(volume: ReportedVolume, utc: float) -> bool:
    return bool(volume.waiting) and utc - volume.waiting_since >= LONG_WAIT_SECONDS


def _services(view: VolumeView, name: str) -> tuple[str, ...]:
    services = {claim.service for claim in view.claims.get(name, ())} | {view.unscheduled.get(name, "")}
    return tuple(sorted(services - {""})[:MAX_SERVICES])


def _with_details(
    view: VolumeView, volume: DurableVolume, reported: ReportedVolume, latest: Mapping[str, float]
) -> ReportedVolume:
    ebs, response = view.ebs.get(volume.volume_id), view.response(volume)
    last, overdue = None, False
    if view.snapshots is not None:
        last, interval = latest.get(volume.volume_id, 0.0), SNAPSHOT_SECONDS.get(volume.options.snapshots, 0)
        since = last or (ebs.created if ebs else view.utc)
        overdue = volume.ready and 0 < interval < view.utc - since - LATE_SECONDS
    measured = response is not None and 0 <= response.used_bytes <= response.size_bytes > 0
    return replace(
        reported,
        volume_id=volume.volume_id,
        zone=volume.zone,
        size=ebs.size if ebs else volume.options.size,
        instance=volume.holder,
        services=_services(view, volume.name) or reported.services,
        last_snapshot=last,
        overdue=overdue,
        used_percent=100 * response.used_bytes // response.size_bytes if response and measured else None,
    )


def _warnings(volume: ReportedVolume, utc: float) -> Iterator[ReportedWarning]:
    name = volume.name
    if waits_long(volume, utc):
        message = f"{', '.join(volume.services)} is waiting for volume {name}: {volume.waiting}"
        yield ReportedWarning("volume-waiting", name, message)
    if volume.overdue:
        last = f"since {format_timestamp(volume.last_snapshot)}" if volume.last_snapshot else "yet"
        yield ReportedWarning(
            "snapshot-overdue",
            name,
            f"volume {name} has had no snapshot {last}. Run `quorate cluster volume snapshot {name}`, and "
            "check the cluster's Data Lifecycle Manager policies",
        )
