"""Gives each service with scale labels the replicas that its load needs.

Raft protects these writes: each names the version that was looked at, so a leader that was cut off makes
none, and none overwrites a deploy. Without a labelled service it reads the engine's list of services when
one has changed, and asks no node for samples.
"""

from __future__ import annotations

import math
import time
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace

from quorate.agent.steward.autoscale.blockers import reason_to_leave
from quorate.agent.steward.autoscale.collect_samples import SampleCollector
from quorate.agent.steward.autoscale.scaling_report import DecisionLog
from quorate.agent.steward.autoscale.service_load import for_report, rule_of, task_loads, unsampled_signals
from quorate.agent.steward.failures import describe_error
from quorate.contract.samples import TaskSample
from quorate.contract.scaling_reports import ScaledService
from quorate.errors import Failed, Unknown
from quorate.scaling.replica_count import ScaleHistory, decide_replicas
from quorate.scaling.scale_labels import ScaleRule, WrongLabel
from quorate.swarm.docker.client import Engine
from quorate.swarm.docker.local_socket import ServiceEvents
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.snapshot import Node

QUIET_SECONDS = 60.0  # between two looks without an event, for one that was lost
CHANGE_SECONDS = 1.0  # between two looks while services change all the time
RETRY_SECONDS = 5.0  # after the engine has failed
ROUND_SECONDS = 0.3  # between two questions whether a round of samples is complete
MOST_WRITES = 20  # in one look, so that the leader's passes are not held up


@dataclass
class FollowedService:
    """A service with a rule, as the last look found it, and this leader's memory of it.

    `count`: the replicas that were decided last; None before the first decision, and after a write of which
    nobody knows whether it was made.
    """

    service: SwarmService
    rule: ScaleRule
    tasks: Sequence[ServiceTask] = ()
    count: int | None = None
    history: ScaleHistory = field(default_factory=ScaleHistory)


@dataclass
class ServiceScaler:
    """One leader's scaling of services. `reported`: each of them as its last decision left it."""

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

    @property
    def notes(self) -> tuple[str, ...]:
        """Lines about wrong labels, missing samples and writes that failed."""
        return (*self._notes.values(), *(self.collector.troubles if self._followed else ()))

    @property
    def sampling(self) -> bool:
        """Whether the nodes have been asked for samples, and the decision on them is still to come."""
        return bool(self._followed) and self.collector.busy and self.clock() >= self._retry_at

    def step(self, nodes: Sequence[Node]) -> float:
        """Look, sample and decide as far as that is due; return in how many seconds more of it will be."""
        if self.events.wait(0.0):
            self._look_soon()
        if self.clock() >= self._retry_at:
            try:
                self._follow_load(nodes)
            except (Unknown, Failed) as error:
                self._note("engine", f"service autoscaling is paused: {error}")
                self._look_at = self._retry_at = self.clock() + RETRY_SECONDS
        if not self._followed:
            return math.inf
        sample_in = ROUND_SECONDS if self.collector.busy else self.collector.due_in
        return max(self._retry_at - self.clock(), min(sample_in, self._look_at - self.clock()))

    def _follow_load(self, nodes: Sequence[Node]) -> None:
        changed = self.clock() >= self._look_at
        if changed or (self._followed and self.collector.due):
            self._look()
        services = [one.service for one in self._followed.values()]
        tasks = [task for one in self._followed.values() for task in one.tasks]
        sampled = bool(services) and self.collector.step(nodes, services, tasks)
        self._has_samples = bool(services) and (self._has_samples or sampled)
        # A decision is made on what has changed, or on new samples; a look before a round is for its tasks.
        if changed or sampled:
            if not changed and self._look_at <= self._looked_at + CHANGE_SECONDS:
                self._look()  # a service was written within the last second
            self._writes, samples = 0, dict(self.collector.latest()) if services else {}
            self.reported = tuple(self._scale_each(samples))

    def _scale_each(self, samples: dict[str, TaskSample]) -> Iterator[ScaledService]:
        for key, one in self._followed.items():
            try:
                yield self._scale(one, samples)
            except Unknown:
                # The engine is not responding, so every further write would wait for its timeout.
                raise
            except Exception as error:  # noqa: BLE001 - one service must not stop the others
                self._note(key, f"service {one.service.name} is not scaled: {describe_error(error)}")

    def _look_soon(self) -> None:
        self._look_at = min(self._look_at, self._looked_at + CHANGE_SECONDS)

    def _look(self) -> None:
        """Read the services that have a rule, and their tasks."""
        found: dict[str, FollowedService] = {}
        wrong = {}
        for service in sorted(self.engine.services(), key=lambda service: service.name):
            try:
                rule = rule_of(service)
            except WrongLabel as error:
                wrong[f"label {service.id}"] = f"service {service.name} is not scaled: its {error}"
                continue
            except Exception as error:  # noqa: BLE001 - one service must not stop the others
                wrong[f"label {service.id}"] = (
                    f"service {service.name} is not scaled: {describe_error(error)}"
                )
                continue
            if rule is not None:
                before = self._followed.get(service.id) or FollowedService(service, rule)
                # Recommendations by other labels say nothing about these: the window begins anew.
                history = before.history if before.rule == rule else replace(before.history, recommended=())
                found[service.id] = replace(before, service=service, rule=rule, history=history)
        tasks = defaultdict(list)
        for task in self.engine.tasks(services=found, wanted="running") if found else ():
            tasks[task.service].append(task)
        self._followed = {key: replace(one, tasks=tasks[key]) for key, one in found.items()}
        for about in self._notes.keys() - found.keys() - wrong.keys():
            self._note(about, "")
        for about, text in wrong.items():
            self._note(about, text)
        if self.clock() >= self._look_at:
            self._look_at = self.clock() + QUIET_SECONDS
        self._looked_at = self.clock()

    def _scale(self, one: FollowedService, samples: dict[str, TaskSample]) -> ScaledService:
        """Decide for one service, and write its count where that differs and may be written."""
        service, loads = one.service, task_loads(one.tasks, samples)
        found = service.replicas or 0
        own = found if service.own_count is None else service.own_count
        # A deploy writes the count of its file, so the decision goes on from the last one. Without a signal
        # people choose the count, within the bounds.
        one.count = last = one.count if one.count is not None and one.rule.targets else own
        now, utc = self.clock(), self.log.wall_clock()
        decision = decide_replicas(one.rule, last, loads, one.history, now=now, utc=utc)
        # The window runs on while the service is left alone; only a write counts as a raise.
        one.history = replace(one.history, recommended=decision.history.recommended)
        reason, note = decision.reason, ""
        if self._has_samples and (missing := unsampled_signals(one.rule, loads)):
            note = f"service {service.name}: cannot scale on {missing} because no task has a sample"
        if alone := reason_to_leave(service, one.tasks):
            reason = f"autoscaling is paused because {alone}; {reason}"
        elif decision.replicas == found:
            one.count = found
        elif refusal := self._write(one, decision.replicas):
            note = f"service {service.name} is not yet scaled to {decision.replicas} replicas: {refusal}"
        else:
            if found != last:
                reason = f"another client changed the count from {last} to {found}; {reason}"
            self.log.decided(f"service {service.name}", f"{found} -> {decision.replicas} replicas: {reason}")
            one.count = found = decision.replicas
            one.history = decision.history
        if not alone:
            self._look_at = min(self._look_at, decision.again_at)
        self._note(service.id, note)
        return for_report(service, found, loads, reason)

    def _write(self, one: FollowedService, replicas: int) -> str:
        """Write the count; return why it was not written, or raise Unknown if that is not known."""
        self._writes += 1
        if self._writes > MOST_WRITES:
            self._look_soon()
            return f"queued behind {MOST_WRITES} other services"
        spec = {**one.service.spec, "Mode": {"Replicated": {"Replicas": replicas}}}
        try:
            self.engine.update_service(one.service, spec)
        except Failed as refusal:
            # Mostly somebody else has written since the look. One service must not hold up the others.
            return str(refusal)
        except Unknown:
            one.count = None
            raise
        self._look_soon()
        return ""

    def _note(self, about: str, text: str) -> None:
        """Have this line in the report, and once in the journal; an empty one takes it back."""
        if text:
            self._notes[about] = text
            self.log.journal.warning(text, once=f"scale {about}")
        elif self._notes.pop(about, None):
            self.log.journal.forget(f"scale {about}")
