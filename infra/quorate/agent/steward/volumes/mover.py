"""One step of the volume loop: read, decide, store, and only then act."""

from __future__ import annotations

import math
from dataclasses import dataclass, field, replace

from quorate.agent.journal import Journal
from quorate.agent.steward.failures import skipped
from quorate.agent.steward.state.poll_gaps import MAX_GAP_SECONDS
from quorate.agent.steward.volumes.apply import FIRST_RETRY_SECONDS, Superseded, VolumeApplier
from quorate.agent.steward.volumes.creation import rebuild
from quorate.agent.steward.volumes.draft import MIN_POLL_SECONDS, VolumeDraft
from quorate.agent.steward.volumes.grants import grants_of
from quorate.agent.steward.volumes.observe import SERVICES_SECONDS, VolumeObserver
from quorate.agent.steward.volumes.report import VolumeReporter, VolumeStatus
from quorate.agent.steward.volumes.rules import decide_volumes
from quorate.agent.steward.volumes.view import VolumeView
from quorate.agent.timers import DEFAULT_TIMERS, Timers
from quorate.contract.durable_volumes import VolumeRegistry
from quorate.contract.events import EventKind
from quorate.contract.reports import ReportedWarning
from quorate.swarm.state.snapshot import Snapshot

TASKS_SECONDS = 1.0  # Swarm sends no events for tasks
ALERT_SECONDS = 3.0  # tasks are polled faster for this long after a service, node or task has changed
MAX_FAILED_SECONDS = 10.0
NO_REGISTRY = VolumeRegistry(0)
_IN_HISTORY = frozenset(
    {"volume-waiting", "volume-lost", "volume-full", "volume-damaged", "snapshot-overdue", "snapshot-policy"}
)


@dataclass
class Mover:
    """The volume rules' state during one term of leadership. Only `status` may be read by another thread."""

    observer: VolumeObserver
    applier: VolumeApplier
    journal: Journal
    timers: Timers = DEFAULT_TIMERS
    status: VolumeStatus = field(default_factory=VolumeStatus)
    _reporter: VolumeReporter = field(default_factory=VolumeReporter)
    _registry: VolumeRegistry | None = None
    _synced_at: float = -math.inf
    _owned: bool = False
    """Whether this leader has written the registry since it last read it."""
    _last: VolumeDraft | None = None
    _alert_until: float = -math.inf
    _failed_seconds: float = 0.0

    def step(self, snapshot: Snapshot) -> float:
        """Advance all volumes, and return the seconds until the next step. Never raises."""
        try:
            pause = self._step(snapshot)
        except Exception as error:  # noqa: BLE001 - the next step starts again from the table
            if isinstance(error, Superseded):
                self.resync()
            self._failed_seconds = min(MAX_FAILED_SECONDS, max(FIRST_RETRY_SECONDS, 2 * self._failed_seconds))
            # The first failures are usually a version conflict, or an epoch that has not started yet.
            if self._failed_seconds > TASKS_SECONDS:
                warning = skipped("durable volumes", error)
                self.journal.warning(warning.message, once="volumes")
                self.status = replace(self.status, warnings=tuple({*self.status.warnings, warning}))
            return self._failed_seconds
        self.journal.forget("volumes")
        self._failed_seconds = 0.0
        return pause

    def resync(self) -> None:
        """Read the table again, because another leader may have written it."""
        self._registry = None
        self.applier.forget()

    def _step(self, snapshot: Snapshot) -> float:
        registry = self._load(snapshot)
        changed = self.observer.services_changed
        view = replace(self.observer.read(snapshot, registry, self._last), outcomes=self.applier.outcomes)
        last = self._last
        if last and view.now - last.view.now > MAX_GAP_SECONDS:
            last = None
        if changed or (last and _swarm_state(last.view) != _swarm_state(view)):
            self._alert_until = view.now + ALERT_SECONDS
        draft = VolumeDraft(view, last.since if last else {}, self.timers)
        if registry is NO_REGISTRY:
            rebuild(draft, self.observer.ebs.tagged_volumes(view.cluster), self.observer.table.read_request())
        else:
            decide_volumes(view, draft)
        self.status = self._summarize(view, draft)
        self._last = draft

        registry = self._store(snapshot, draft)
        if registry.volumes or draft.refusals or self.applier.has_published:
            self.applier.publish(snapshot, grants_of(registry, draft.refusals), registry.revision, view.utc)
        acted = self.applier.run(snapshot, draft.actions)
        stored = registry is not view.registry
        if acted or stored:
            return 0.0
        return self._pause(view, draft)

    def _load(self, snapshot: Snapshot) -> VolumeRegistry:
        """Return the registry. The main loop reads it too, which reveals any other writer at no cost."""
        known = self._registry
        polled = snapshot.volumes
        polled_revision = polled.revision if polled else None
        poll_is_newer = snapshot.now > self._synced_at
        if known and poll_is_newer and polled_revision != known.revision:
            self.resync()
        if self._registry is None:
            now = self.observer.clock()
            current = polled if poll_is_newer else None
            self._registry = current or self.observer.table.read_registry() or NO_REGISTRY
            self._synced_at = now
            self._owned = False
        return self._registry

    def _store(self, snapshot: Snapshot, draft: VolumeDraft) -> VolumeRegistry:
        """Store the draft, and return the stored registry.

        A registry that was only read is written once unchanged. Any late write of an earlier leader then
        fails, so no action can rest on a record that has been replaced.
        """
        before = draft.view.registry
        has_work = bool(before.volumes or draft.refusals or draft.actions)
        is_idle = before is not NO_REGISTRY and not has_work
        if draft.registry == before and (self._owned or is_idle):
            return before
        registry = replace(draft.registry, revision=draft.revision)
        self._registry = None  # If the write fails, it is unknown which revision the table has.
        try:
            self.applier.store(snapshot, registry, before.revision)
        finally:
            self._synced_at = self.observer.clock()
        self._registry = registry
        self._owned = True
        for event in draft.events:
            self.journal.info(event.message, code=event.reason or None)
            self.journal.event(EventKind.VOLUME, event.action, event.name, event.reason, event.message)
        return registry

    def _summarize(self, view: VolumeView, draft: VolumeDraft) -> VolumeStatus:
        for source, error in (self.observer.problems | self.observer.snapshots.problems).items():
            draft.warnings.append(
                ReportedWarning("volumes-unknown", source, f"cannot read {source}: {error}")
            )
        status = self._reporter.summarize(view, draft)
        known = {(warning.code, warning.subject) for warning in self.status.warnings}
        for warning in status.warnings:
            if (warning.code, warning.subject) not in known:
                self.journal.warning(warning.message, code=warning.code)
                if warning.code in _IN_HISTORY:
                    self.journal.event(
                        EventKind.VOLUME, "warning", warning.subject, warning.code, warning.message
                    )
        return status

    def _pause(self, view: VolumeView, draft: VolumeDraft) -> float:
        if not (self.observer.has_durable_services or view.registry.volumes or view.operating):
            return SERVICES_SECONDS
        tasks = MIN_POLL_SECONDS if view.now < self._alert_until else TASKS_SECONDS
        polls = (*draft.watched_zones.values(), *draft.awaited_instances.values(), self.applier.next_retry)
        return max(0.0, min(tasks, *polls))


def _swarm_state(view: VolumeView) -> object:
    return view.tasks, [(node.id, node.state, node.availability) for node in view.nodes]
