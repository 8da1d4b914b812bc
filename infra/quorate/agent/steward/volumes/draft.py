"""The decision that the volume rules build during one step."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace

from quorate.agent.steward.failures import skipped
from quorate.agent.steward.volumes.actions import VolumeAction
from quorate.agent.steward.volumes.claims import Claim
from quorate.agent.steward.volumes.view import VolumeView
from quorate.agent.timers import DEFAULT_TIMERS, Timers
from quorate.contract.durable_volumes import (
    BLANK,
    READY,
    TAG_STATE,
    DurableVolume,
    Phase,
    Role,
)
from quorate.contract.reports import ReportedWarning
from quorate.contract.volume_options import VolumeOptions
from quorate.swarm.state.ebs import EbsVolume

MIN_POLL_SECONDS = 0.1
MAX_POLL_SECONDS = 5.0
POLL_SHARE = 0.05  # polling prolongs a wait by at most this share
_KEY_CHARACTERS = 32


@dataclass(frozen=True)
class VolumeEvent:
    """An entry for the log and the event history, written once the registry is stored."""

    action: str
    name: str
    reason: str
    message: str


@dataclass
class VolumeDraft:
    """The next registry, and the writes that may follow once it is stored.

    `started` has the previous step's timers; `since` has those that this step keeps running.
    """

    view: VolumeView
    started: Mapping[object, float] = field(default_factory=dict)
    timers: Timers = DEFAULT_TIMERS

    def __post_init__(self) -> None:
        self.registry = self.view.registry
        utc_milliseconds = int(self.view.utc * 1000)
        self.revision = max(self.registry.revision + 1, utc_milliseconds)
        """The revision under which a changed registry is stored."""
        self.since: dict[object, float] = {}
        self.actions: list[VolumeAction] = []
        self.events: list[VolumeEvent] = []
        self.warnings: list[ReportedWarning] = []
        self.refusals: dict[str, dict[str, str]] = {}
        """Why a Mount must fail, by instance and volume name."""
        self.waiting: dict[str, str] = {}
        """Why a task does not have its volume, by volume name."""
        self.stopped_services: dict[str, str] = {}
        """The service that an operation keeps stopped, by volume name."""
        self.watched_zones: dict[str, float] = {}
        self.awaited_instances: dict[str, float] = {}
        """With `watched_zones`: the seconds between two reads of what the rules wait for."""

    def volume(self, key: str) -> DurableVolume | None:
        return self.registry.by_key.get(key)

    def put(self, volume: DurableVolume) -> DurableVolume:
        self.registry = self.registry.with_volume(volume)
        return volume

    def add(self, name: str, zone: str, options: VolumeOptions) -> DurableVolume:
        """Record a blank volume for a name that has no data."""
        return self.put(DurableVolume(self._new_key(name), name, zone, options, serial=self.revision))

    def stage(
        self,
        name: str,
        zone: str,
        options: VolumeOptions,
        *,
        snapshot: str = "",
        source: str = "",
        prepare_on: str = "",
    ) -> DurableVolume:
        """Record a volume that is created from a snapshot or filled by an import. No task gets it yet."""
        staged = DurableVolume(self._new_key(name), name, zone, options, Role.STAGED)
        return self.put(replace(staged, snapshot=snapshot, source=source, prepare_on=prepare_on))

    def register(self, found: EbsVolume) -> DurableVolume:
        """Record an existing volume. It is retired unless its tags say that it is the current one."""
        state = found.tags.get(TAG_STATE)
        active = state in {READY, BLANK} and self.registry.active(found.name) is None
        role = Role.ACTIVE if active else Role.RETIRED
        volume = DurableVolume(found.id, found.name, found.zone, found.options, role, found.id)
        ready = state != BLANK
        volume = replace(volume, ready=ready, serial=found.serial, snapshot=found.snapshot if ready else "")
        attachment = found.attachment
        in_use = attachment is not None and attachment.state in {"attaching", "attached"}
        if active and volume.ready and attachment and in_use and self.view.in_cluster(attachment.instance):
            # Without a grant, the node would kill the container that uses it.
            volume = replace(volume, holder=attachment.instance, device=attachment.device)
            return self.enter(volume, Phase.USE)
        return self.put(volume)

    def activate(self, key: str) -> None:
        """Give a ready, staged volume to the tasks, and retire the volume that it replaces."""
        volume = self.volume(key)
        assert volume is not None and volume.ready
        replaced = self.registry.active(volume.name)
        if replaced and replaced.key != key:
            self.retire(replaced.key)
        highest_serial = max(other.serial for other in self.registry.named(volume.name))
        serial = max(self.revision, highest_serial + 1)
        self.put(replace(volume, role=Role.ACTIVE, serial=serial, held=False, prepare_on=""))
        self.event("activated", volume, f"{volume.volume_id} in {volume.zone} is now the current volume")

    def retire(self, key: str) -> None:
        """Take a volume away from the tasks for good. Its holder kills the container that uses it."""
        volume = self.volume(key)
        if volume is None or volume.role is Role.RETIRED:
            return
        volume = self.put(replace(volume, role=Role.RETIRED, held=False, prepare_on=""))
        if volume.phase not in {Phase.FREE, Phase.DETACH}:
            self.enter(volume, Phase.RELEASE)
        self.event("retired", volume, f"{volume.volume_id or 'its new volume'} is retired")

    def force(self, key: str, reason: str = "operator", cause: str = "an operator requested it") -> None:
        """Detach a volume without its holder's release. For a running writer, this is a power cut."""
        volume = self.volume(key)
        if volume and volume.holder and not volume.forced:
            self.enter(replace(volume, forced=True), Phase.DETACH)
            self.event("forced", volume, f"forcing the detach from {volume.holder}: {cause}", reason)

    def enter(self, volume: DurableVolume, phase: Phase) -> DurableVolume:
        """Start a phase with a new generation, so that no earlier response counts."""
        return self.put(replace(volume, phase=phase, generation=self.revision))

    def do(self, action: VolumeAction) -> None:
        """Request a write. Rules request it in every step until they see its effect."""
        if action not in self.actions:
            self.actions.append(action)

    def event(self, action: str, volume: DurableVolume, message: str, reason: str = "") -> None:
        self.events.append(VolumeEvent(action, volume.name, reason, f"volume {volume.name}: {message}"))

    def warn(self, code: str, name: str, message: str) -> None:
        self.warnings.append(ReportedWarning(code, name, f"volume {name}: {message}"))

    def refuse(self, claim: Claim, reason: str) -> None:
        """Fail the task's Mount, because waiting cannot help."""
        self.refusals.setdefault(claim.instance, {})[claim.name] = reason
        self.waiting[claim.name] = reason

    def lasted(self, *condition: object) -> float:
        """Return for how many seconds consecutive steps have reported this condition."""
        if condition not in self.since:
            self.since[condition] = self.started.get(condition, self.view.now)
        return self.view.now - self.since[condition]

    def watch(self, volume: DurableVolume) -> None:
        """Describe the volume again soon."""
        self._poll(self.watched_zones, volume.zone, volume, "ec2")

    def await_response(self, volume: DurableVolume) -> None:
        """Read the holder's response again soon."""
        self._poll(self.awaited_instances, volume.holder, volume, "node")

    @contextmanager
    def isolated(self, subject: str) -> Iterator[None]:
        """Contain any exception in the block: discard what it decided, and warn about `subject`."""
        registry = self.registry
        actions = len(self.actions)
        events = len(self.events)
        try:
            yield
        except Exception as error:  # noqa: BLE001 - one volume must not stop the others
            self.registry = registry
            del self.actions[actions:], self.events[events:]
            self.warnings.append(skipped(subject, error))

    def _poll(self, intervals: dict[str, float], subject: str, volume: DurableVolume, source: str) -> None:
        waited = self.lasted(source, volume.key, volume.phase, volume.generation)
        seconds = min(MAX_POLL_SECONDS, max(MIN_POLL_SECONDS, waited * POLL_SHARE))
        intervals[subject] = min(seconds, intervals.get(subject, seconds))

    def _new_key(self, name: str) -> str:
        unique = f"{self.view.cluster}/{name}/{self.revision}/{len(self.registry.volumes)}"
        return hashlib.sha256(unique.encode()).hexdigest()[:_KEY_CHARACTERS]
