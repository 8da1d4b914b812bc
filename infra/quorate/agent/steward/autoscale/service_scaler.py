"""Adjust the replica count of each service with scale labels to match its load.

Each update goes through Raft with the version that was read, so a partitioned leader cannot write and a
concurrent deploy is never overwritten. If no service has scale labels, the scaler only watches the service
list, also for `restore_counts.py`, and collects no samples.
"""

from __future__ import annotations

import math
import time
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace

from quorate.agent.steward import apply
from quorate.agent.steward.autoscale.blockers import reason_to_leave
from quorate.agent.steward.autoscale.collect_samples import SampleCollector
from quorate.agent.steward.autoscale.restore_counts import CountRestorer
from quorate.agent.steward.autoscale.scaling_report import DecisionLog
from quorate.agent.steward.failures import describe_error
from quorate.contract.samples import TaskSample
from quorate.contract.scaling_reports import ScaledService
from quorate.errors import Failed, Unknown
from quorate.plurals import counted
from quorate.scaling.replica_count import ScaleHistory, decide_replicas
from quorate.scaling.scale_labels import InvalidLabel, ScaleRule
from quorate.swarm.docker.client import Engine
from quorate.swarm.docker.local_socket import ServiceEvents
from quorate.swarm.docker.pending_tasks import is_stranded
from quorate.swarm.rules.service_load import for_report, rule_of, task_loads, unsampled_signals
from quorate.swarm.state.reduced_count import intended_count
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.snapshot import Node

QUIET_SECONDS = 60.0  # fallback poll interval, in case an event is lost
CHANGE_SECONDS = 1.0  # minimum poll interval while services keep changing
RETRY_SECONDS = 5.0  # delay after an engine error
ROUND_SECONDS = 0.3  # poll interval while samples are being collected
_SETTLE_SECONDS = 3.0  # for the scheduler to place the tasks that fit, after a service update
MAX_WRITES = 20  # per step, to avoid delaying reconciliation


@dataclass
class FollowedService:
    """An autoscaled service and its scaling history.

    `count` is the last chosen replica count. It is None before the first decision, and after an update whose
    outcome is unknown.
    """

    service: SwarmService
    rule: ScaleRule
    tasks: Sequence[ServiceTask] = ()
    count: int | None = None
    history: ScaleHistory = field(default_factory=ScaleHistory)


@dataclass
class ServiceScaler:
    """Scales services for one leadership term. `reported` has the latest result for each service."""

    engine: Engine
    events: ServiceEvents
    collector: SampleCollector
    log: DecisionLog
    clock: Callable[[], float] = time.monotonic
    reported: tuple[ScaledService, ...] = ()
    _followed: dict[str, FollowedService] = field(default_factory=dict)
    _notes: dict[str, str] = field(default_factory=dict)
    _looked_at: float = -math.inf
    _look_at: float = -math.inf
    _retry_at: float = -math.inf
    _writes: int = 0
    _has_samples: bool = False

    def __post_init__(self) -> None:
        self._restorer = CountRestorer(self.engine, self.log.journal)

    @property
    def notes(self) -> tuple[str, ...]:
        """Warnings about invalid labels, missing samples and failed updates."""
        sampling_errors = self.collector.troubles if self._followed else ()
        return (*self._notes.values(), *sampling_errors)

    @property
    def sampling(self) -> bool:
        """Whether samples have been requested and not yet evaluated."""
        return bool(self._followed) and self.collector.busy and self.clock() >= self._retry_at

    def step(self, nodes: Sequence[Node]) -> float:
        """Poll, sample and scale as needed. Return the seconds until the next step is due."""
        if self.events.wait(0.0):
            self._poll_soon()
        if self.clock() >= self._retry_at:
            try:
                self._follow_load(nodes)
            except (Unknown, Failed) as error:
                self._note("engine", f"service autoscaling is paused: {error}")
                self._look_at = self._retry_at = self.clock() + RETRY_SECONDS
        if not self._followed:
            return math.inf
        sample_in = ROUND_SECONDS if self.collector.busy else self.collector.due_in
        retry_in = self._retry_at - self.clock()
        poll_in = self._look_at - self.clock()
        return max(retry_in, min(sample_in, poll_in))

    def _follow_load(self, nodes: Sequence[Node]) -> None:
        changed = self.clock() >= self._look_at
        if changed or (self._followed and self.collector.due):
            self._poll()
        services = [followed.service for followed in self._followed.values()]
        tasks = [task for followed in self._followed.values() for task in followed.tasks]
        sampled = bool(services) and self.collector.step(nodes, services, tasks)
        self._has_samples = bool(services) and (self._has_samples or sampled)
        # Decide only on a change or on new samples. The poll before a round just refreshes the tasks.
        if changed or sampled:
            if not changed and self._look_at <= self._looked_at + CHANGE_SECONDS:
                self._poll()  # a service was updated within the last second
            samples = dict(self.collector.latest()) if services else {}
            self._writes = 0
            self.reported = tuple(self._scale_each(samples))

    def _scale_each(self, samples: dict[str, TaskSample]) -> Iterator[ScaledService]:
        for key, followed in self._followed.items():
            try:
                yield self._scale(followed, samples)
            except Unknown:
                # The engine is not responding, so every further write would wait for its timeout.
                raise
            except Exception as error:  # noqa: BLE001 - one service must not stop the others
                self._note(key, f"service {followed.service.name} is not scaled: {describe_error(error)}")

    def _poll_soon(self) -> None:
        self._look_at = min(self._look_at, self._looked_at + CHANGE_SECONDS)

    def _poll(self) -> None:
        """Read the services that have a rule, and their tasks. Restore any service that was left reduced."""
        services = sorted(self.engine.services(), key=lambda service: service.name)
        restore_at = self._restorer.step(services, self.clock())
        scaled: dict[str, FollowedService] = {}
        errors = {}
        for service in services:
            try:
                rule = rule_of(service)
            except InvalidLabel as error:
                errors[f"label {service.id}"] = f"service {service.name} is not scaled: its {error}"
                continue
            except Exception as error:  # noqa: BLE001 - one service must not stop the others
                errors[f"label {service.id}"] = (
                    f"service {service.name} is not scaled: {describe_error(error)}"
                )
                continue
            if rule is not None:
                before = self._followed.get(service.id) or FollowedService(service, rule)
                # Changing the labels invalidates earlier recommendations, so restart the window.
                history = before.history if before.rule == rule else replace(before.history, recommended=())
                scaled[service.id] = replace(before, service=service, rule=rule, history=history)
        tasks = defaultdict(list)
        if scaled:
            for task in self.engine.tasks(services=scaled, wanted="running"):
                tasks[task.service].append(task)
        self._followed = {key: replace(followed, tasks=tasks[key]) for key, followed in scaled.items()}
        for subject in self._notes.keys() - scaled.keys() - errors.keys():
            self._note(subject, "")
        for subject, text in errors.items():
            self._note(subject, text)
        if self.clock() >= self._look_at:
            self._look_at = self.clock() + QUIET_SECONDS
        self._look_at = min(self._look_at, restore_at)
        self._looked_at = self.clock()

    def _scale(self, followed: FollowedService, samples: dict[str, TaskSample]) -> ScaledService:
        """Choose the service's replica count, and apply it unless the update is blocked."""
        service = followed.service
        loads = task_loads(followed.tasks, samples)
        current = service.replicas or 0
        intended = service.own_count
        if intended is None:
            intended = intended_count(service) or 0
        now = self.clock()
        utc = self.log.wall_clock()
        # A deploy resets the count to the value in its file, so continue from the last decision. Without a
        # load target, users choose the count within the limits.
        if followed.count is None or not followed.rule.targets:
            followed.count = intended
        last = followed.count
        decision = decide_replicas(followed.rule, last, loads, followed.history, now=now, utc=utc)
        # The window advances while scaling is paused, but only an applied update counts as a scale-up.
        followed.history = replace(followed.history, recommended=decision.history.recommended)
        reason = decision.reason
        note = ""
        missing = unsampled_signals(followed.rule, loads) if self._has_samples else ""
        if missing:
            note = f"service {service.name}: cannot scale on {missing} because no task has a sample"
        if blocker := reason_to_leave(service, followed.tasks):
            reason = f"autoscaling is paused because {blocker}; {reason}"
        elif decision.replicas == current:
            followed.count = current
            note = self._recreate_stranded(followed) or note
        elif refusal := self._write(followed, decision.replicas):
            note = (
                f"service {service.name} is not yet scaled to "
                f"{counted(decision.replicas, 'replica')}: {refusal}"
            )
        else:
            if current != last:
                reason = f"another client changed the count from {last} to {current}; {reason}"
            self.log.decided(
                f"service {service.name}", f"{current} -> {counted(decision.replicas, 'replica')}: {reason}"
            )
            current = decision.replicas
            followed.count = current
            followed.history = decision.history
        if not blocker:
            self._look_at = min(self._look_at, decision.again_at)
        self._note(service.id, note)
        return for_report(service, current, loads, reason)

    def _write(self, followed: FollowedService, replicas: int) -> str:
        """Set the replica count and return any error message. Raise Unknown if the outcome is unknown."""
        self._writes += 1
        if self._writes > MAX_WRITES:
            self._poll_soon()
            return f"queued behind {MAX_WRITES} other services"
        spec = {**followed.service.spec, "Mode": {"Replicated": {"Replicas": replicas}}}
        try:
            apply.update_service(self.engine, followed.service, spec)
        except Failed as refusal:
            # Usually a version conflict. One service must not block the others.
            return str(refusal)
        except Unknown:
            followed.count = None
            raise
        self._poll_soon()
        return ""

    def _recreate_stranded(self, followed: FollowedService) -> str:
        """Recreate the tasks that were pending during the last update, and return any warning.

        A check before the update is not enough, because a node can fail between the check and the write.
        """
        service = followed.service
        if not any(is_stranded(task, service) for task in followed.tasks):
            return ""
        if self.log.wall_clock() - service.updated < _SETTLE_SECONDS or self._writes >= MAX_WRITES:
            self._poll_soon()
            return ""
        try:
            if self._restorer.recreate_pending_tasks(service, self.clock()):
                self._writes += 2
                self._poll_soon()
        except Failed as refusal:
            return f"service {service.name}: cannot recreate its pending tasks: {refusal}"
        return ""

    def _note(self, subject: str, text: str) -> None:
        """Add a warning to the report and log it once. An empty string clears it."""
        if text:
            self._notes[subject] = text
            self.log.journal.warning(text, once=f"scale {subject}")
        elif self._notes.pop(subject, None):
            self.log.journal.forget(f"scale {subject}")
