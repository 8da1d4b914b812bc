"""Summarizes the volumes for the leader's report: where they are, who waits, and what is at risk."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from quorate.agent.steward.volumes.draft import VolumeDraft
from quorate.agent.steward.volumes.view import VolumeView
from quorate.contract.codec import without_control_characters
from quorate.contract.durable_volumes import DurableVolume, Role
from quorate.contract.metrics import VOLUME_FULL_PERCENT
from quorate.contract.reports import MAX_NAMES, ReportedVolume, ReportedWarning, shortened_texts
from quorate.contract.volume_grants import MountStatus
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
        warnings = list(draft.warnings)
        for volume in draft.registry.volumes:
            if volume.role is Role.ACTIVE:
                known = reported.get(volume.name) or ReportedVolume(volume.name)
                reported[volume.name] = _with_details(view, volume, known)
                warnings += _file_system_warnings(view, volume)
        # Volumes with a problem come first, because the report truncates the list.
        volumes = sorted(reported.values(), key=lambda volume: (not _has_trouble(volume), volume.name))
        warnings += (warning for volume in volumes for warning in _warnings(volume, view.utc))
        return VolumeStatus(tuple(volumes[:MAX_NAMES]), (*warnings, *_policy_warnings(view)))

    def _track_waits(self, view: VolumeView, draft: VolumeDraft) -> None:
        for name, (_, seen) in list(self._waits.items()):
            served = name in view.claims and name not in draft.waiting
            if served or view.now - seen > RESTART_SECONDS:
                del self._waits[name]
        for name, reason in draft.waiting.items():
            since = view.utc
            if name in self._waits:
                earlier, _ = self._waits[name]
                since = earlier.waiting_since
            short_name, text = shortened_texts([name, reason])
            stopped = draft.stopped_services.get(name)
            services = (stopped,) if stopped else _services(view, name)
            wait = ReportedVolume(short_name, services=services, waiting=text, waiting_since=since)
            self._waits[name] = wait, view.now


def waits_long(volume: ReportedVolume, utc: float) -> bool:
    return bool(volume.waiting) and utc - volume.waiting_since >= LONG_WAIT_SECONDS


def _services(view: VolumeView, name: str) -> tuple[str, ...]:
    services = {claim.service for claim in view.claims.get(name, ())}
    if unscheduled := view.unscheduled.get(name):
        services.add(unscheduled)
    return tuple(sorted(services)[:MAX_SERVICES])


def _has_trouble(volume: ReportedVolume) -> bool:
    is_full = (volume.used_percent or 0) > VOLUME_FULL_PERCENT
    return bool(volume.waiting) or volume.overdue or volume.policy_failing or volume.damaged or is_full


def _with_details(view: VolumeView, volume: DurableVolume, reported: ReportedVolume) -> ReportedVolume:
    ebs = view.ebs.get(volume.volume_id)
    usage = _usage(view.response(volume))
    last = None  # The report has None if the snapshots are unknown, and 0 if there are none.
    overdue = False
    if view.history is not None:
        snapshot = view.last_snapshots.get(volume.volume_id)
        interval = SNAPSHOT_SECONDS.get(volume.options.snapshots, 0)
        last = snapshot.started if snapshot else 0.0
        created = ebs.created if ebs else view.utc
        unprotected_since = last or created
        age = view.utc - unprotected_since
        is_late = interval > 0 and age - LATE_SECONDS > interval
        # A damaged volume has no schedule, and its own warning.
        overdue = volume.ready and not volume.damaged and is_late
    is_awaited = bool(reported.waiting)
    is_stranded = is_awaited and volume.ready and not volume.held and view.is_zone_down(volume.zone)
    return replace(
        reported,
        restore_zone=view.healthy_zones[0] if is_stranded and view.healthy_zones else "",
        volume_id=volume.volume_id,
        zone=volume.zone,
        size=ebs.size if ebs else volume.options.size,
        instance=volume.holder,
        services=_services(view, volume.name) or reported.services,
        last_snapshot=last,
        overdue=overdue,
        used_percent=max(usage.values(), default=None),
        damaged=volume.damaged,
        policy_failing=bool(view.policy_errors.get(volume.options.snapshots)),
    )


def _usage(response: MountStatus | None) -> dict[str, int]:
    """Return the used percentage of each resource of a mounted file system."""
    if response is None or response.size_bytes <= 0:
        return {}
    if not 0 <= response.used_bytes <= response.size_bytes:
        return {}
    space = 100 * response.used_bytes // response.size_bytes
    return {"space": space, "inodes": min(100, response.inode_percent)}


def _file_system_warnings(view: VolumeView, volume: DurableVolume) -> Iterator[ReportedWarning]:
    name = volume.name
    response = view.response(volume)
    usage = _usage(response)
    resource = max(usage, key=lambda resource: usage[resource], default="")
    percent = usage.get(resource, 0)
    if percent > VOLUME_FULL_PERCENT:
        message = (
            f"volume {name} has used {percent}% of its {resource}. Delete files, or raise `size` above "
            f"{volume.options.size} in its driver_opts and deploy"
        )
        yield ReportedWarning("volume-full", name, message)
    if not volume.damaged:
        return
    if response and response.size_bytes:  # A node reports the size only while the volume is mounted.
        services = _services(view, name)
        service = services[0] if services else "SERVICE"
        state = "is read-only after a file system error"
        remedy = f"To check it, run `quorate cluster restart {service}`"
    elif response and response.damaged:
        device = f"/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_{volume.volume_id.replace('-', '')}"
        state = "has a damaged file system"
        remedy = (
            f"Run `quorate cluster volume restore {name}`. To repair it instead, take a snapshot, keep its "
            f"service deployed, and run `sudo e2fsck -f {device}` in `quorate cluster shell {volume.holder}`"
        )
    else:
        state = "had file system errors when it was last used"
        remedy = "Start its service to check it"
    yield ReportedWarning(
        "volume-damaged", name, f"volume {name} {state}, and its snapshots are paused. {remedy}"
    )


def _policy_warnings(view: VolumeView) -> Iterator[ReportedWarning]:
    for schedule, error in view.policy_errors.items():
        if error:
            message = (
                f"no {schedule} snapshots are taken: {without_control_characters(error)}. Correct the cause, "
                "and run `pulumi up --refresh`"
            )
            yield ReportedWarning("snapshot-policy", schedule, message)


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
