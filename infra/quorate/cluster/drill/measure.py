"""Turn samples of the swarm into a drill's result. This module performs no I/O."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, field

from quorate.cluster.drill.cut import head_start
from quorate.cluster.drill.prediction import Prediction, ServiceEffect
from quorate.cluster.drill.request_rules import SentRequest, unrecovered_urls
from quorate.cluster.drill.survey import Survey
from quorate.contract.drills import RECOVERY_SECONDS
from quorate.swarm.rules.drill_result import (
    ELECTION_SECONDS,
    LEADER,
    NO_LEADER,
    PREDICTION_SECONDS,
    DrillResult,
    has_leader,
)
from quorate.swarm.state.services import ServiceTask, SwarmService
from quorate.swarm.state.snapshot import Node


@dataclass(frozen=True)
class Sample:
    """The swarm at `at` seconds after the cut started. `tasks` are those of the predicted services."""

    at: float
    nodes: Sequence[Node]
    services: Sequence[SwarmService]
    tasks: Sequence[ServiceTask]


@dataclass
class Measurement:
    """The first time at which each milestone was seen. `report` receives a line for each.

    `counts` has each service's running tasks outside the zone at the end of the cut, by service ID.
    """

    survey: Survey
    prediction: Prediction
    seconds: float
    report: Callable[[str], None]
    counts: Counter[str] = field(default_factory=Counter)
    leader_at: float | None = None
    full_count_at: float | None = None
    recovered_at: float | None = None
    _seen_down: set[str] = field(default_factory=set)

    def add(self, sample: Sample) -> None:
        if sample.at < self.seconds:
            self._add_during_cut(sample)
        elif self.recovered_at is None and self._is_recovered(sample):
            self.recovered_at = sample.at
            self.report(f"recovered {sample.at - self.seconds:.1f} s after the cut ended")

    def result(
        self,
        outcomes: Sequence[SentRequest | tuple[float, bool]],
        instances: Collection[str],
        unchecked: Sequence[str] = (),
    ) -> DrillResult:
        """Compare the drill with its prediction.

        `outcomes` are the requests, and `instances` those that remain.
        `unchecked` describes what could not be measured, which never counts as a match.
        """
        requests = [SentRequest(*outcome) for outcome in outcomes]
        failures = [request.at for request in requests if request.failed]
        unrecovered = () if self.recovered_at is None else unrecovered_urls(requests, self.recovered_at)
        # Requests can fail again when the first nodes return, because Swarm then stops their tasks.
        first_return = self.seconds
        if self.prediction.first_back:
            first_return -= head_start(self.seconds)
        last_failure = max((at for at in failures if at < first_return), default=None)
        recovery_seconds = None if self.recovered_at is None else self.recovered_at - self.seconds
        return DrillResult(
            lost=f"zone {self.prediction.zone}",
            predicted=LEADER,
            seen=NO_LEADER if self.leader_at is None else LEADER,
            seconds_to_leader=_rounded(self.leader_at),
            seconds_to_full_count=_rounded(self.full_count_at),
            failed_requests=len(failures),
            requests=len(outcomes),
            seconds_to_recovery=_rounded(recovery_seconds),
            seconds_to_last_failure=_rounded(last_failure),
            outage_seconds=self.seconds,
            differences=(*self._differences(last_failure, instances), *unrecovered, *unchecked),
        )

    def _add_during_cut(self, sample: Sample) -> None:
        cut = self.survey.cut_nodes.keys()
        if not has_leader(sample.nodes, cut):
            return
        if self.leader_at is None:
            self.leader_at = sample.at
            leader = next(node.hostname_or_id for node in sample.nodes if node.leader and node.id not in cut)
            self.report(f"{leader} is the leader after {sample.at:.1f} s")
        down = {node.id for node in sample.nodes if node.down} & cut
        newly_down = down - self._seen_down
        all_seen_down = (down | self._seen_down) == cut
        if newly_down and all_seen_down:
            self.report(f"the zone's nodes are down after {sample.at:.1f} s")
        self._seen_down |= down
        self.counts = _running([task for task in sample.tasks if task.node not in cut])
        if self.full_count_at is None and self._reaches(sample, self.counts, lambda effect: effect.remaining):
            self.full_count_at = sample.at
            self.report(f"all services have their predicted counts after {sample.at:.1f} s")

    def _is_recovered(self, sample: Sample) -> bool:
        # Only managers are listed as reachable, and each of them must be.
        back = {node.id for node in sample.nodes if node.ready and node.reachable == node.member}
        nodes_are_back = back >= self.survey.cut_nodes.keys() and has_leader(sample.nodes, frozenset())
        return nodes_are_back and self._reaches(sample, _running(sample.tasks), lambda effect: effect.running)

    def _reaches(self, sample: Sample, counts: Counter[str], wanted: Callable[[ServiceEffect], int]) -> bool:
        """Compare the counts, allowing for a service that has been scaled in or removed since."""
        limits = {service.id: service.replicas for service in sample.services}
        for effect in self.prediction.services:
            required = wanted(effect)
            # A removed service needs no tasks. One without a replica count has the limit None.
            limit = limits.get(effect.id, 0)
            if limit is not None:
                required = min(required, limit)
            if counts[effect.id] < required:
                return False
        return True

    def _differences(self, last_failure: float | None, instances: Collection[str]) -> Iterator[str]:
        for subject, at, limit in (
            ("the election", self.leader_at, ELECTION_SECONDS),
            ("rescheduling", self.full_count_at, PREDICTION_SECONDS),
            ("the request failures", None if self.prediction.down else last_failure, PREDICTION_SECONDS),
        ):
            if at is not None and at > limit:
                yield f"{subject} took {at:.0f} s, predicted at most {limit:.0f} s"
        # A new leader marks nodes as down only after a grace period.
        missed = [
            node.hostname_or_id for key, node in self.survey.cut_nodes.items() if key not in self._seen_down
        ]
        if missed and self.leader_at is not None and self.seconds >= PREDICTION_SECONDS:
            yield f"Swarm never listed {', '.join(missed)} as down"
        if self.recovered_at is None:
            yield f"the cluster did not recover within {RECOVERY_SECONDS} s"
        before = {instance for group in self.survey.groups for instance in group.ids}
        if lost := sorted(before - set(instances)):
            yield f"the cluster lost {', '.join(map(self.survey.name_of, lost))}"


def _running(tasks: Sequence[ServiceTask]) -> Counter[str]:
    return Counter(task.service for task in tasks if task.state == task.wanted == "running")


def _rounded(seconds: float | None) -> float | None:
    return None if seconds is None else round(seconds, 1)
