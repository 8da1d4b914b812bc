"""The steps of a drill. The record is written before any node is armed, and outlasts the cut."""

from __future__ import annotations

import secrets
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

from quorate.client.access.find_nodes import RunningNode, running_nodes
from quorate.client.follow_request import RequestFailed
from quorate.client.request_table import RequestTable
from quorate.client.waiting import polls
from quorate.cluster.drill import record
from quorate.cluster.drill.cut import LEAD_SECONDS, ZoneCut
from quorate.cluster.drill.measure import Measurement, Sample
from quorate.cluster.drill.prediction import Prediction, predict
from quorate.cluster.drill.refusals import DrillCode, require_safe
from quorate.cluster.drill.request_rules import SentRequest, has_recovered, unmeasured_urls
from quorate.cluster.drill.request_sender import TIMEOUT_SECONDS
from quorate.cluster.drill.survey import read_survey
from quorate.cluster.drill.traffic import Traffic
from quorate.cluster.drill.vantage import POLL_TIMEOUT_SECONDS, Vantage
from quorate.cluster.pools.group_states import group_states
from quorate.contract.drills import RECOVERY_SECONDS, Drill
from quorate.errors import QuorateError, Unknown
from quorate.swarm.rules.drill_result import DrillResult
from quorate.timestamps import format_timestamp

PREPARE_SECONDS = 120.0  # the record's lifetime until the cut is scheduled
POLL_SECONDS = 1.0
_CLOSE_SECONDS = 2.0  # The sessions to the zone end this long before the cut.


@dataclass
class DrillRun:
    """One drill that the operator has confirmed. `report` receives progress lines."""

    table: RequestTable
    vantage: Vantage
    confirmed: Prediction
    seconds: float
    urls: Sequence[str]
    via: Sequence[str]
    report: Callable[[str], None]
    end: float | None = None
    """The Unix time at which the cut ends, or None while no node can be cut off."""

    def run(self) -> tuple[DrillResult, Measurement]:
        """Run the drill. Raises a QuorateError only before the cut; later problems are part of the result."""
        nodes = self._nodes()
        drill = Drill(secrets.token_hex(8), self.confirmed.zone, 0.0, self.table.caller())
        with ZoneCut(self.table.session, nodes) as cut:
            self.report(f"logging in to {', '.join(node.name for node in nodes)}")
            problems = cut.connect() or cut.check(self.seconds)
            _require_none(problems, "Nothing was cut off")
            try:
                measurement = self._prepare(drill)
                began = self._arm(cut, drill, measurement.prediction.first_back)
            except BaseException:
                self._cancel(cut, drill)
                raise
        result = self._observe(measurement, began)
        if measurement.recovered_at is not None:
            self._clean_up(nodes, drill)
        return result, measurement

    def _observe(self, measurement: Measurement, began: float) -> DrillResult:
        """Follow the cut that starts at the monotonic time `began`, and the recovery after it."""
        # The cluster and then the URLs each get RECOVERY_SECONDS to recover. The rest is a margin.
        max_seconds = LEAD_SECONDS + self.seconds + 3 * RECOVERY_SECONDS
        with Traffic(self.urls, self.via, max_seconds) as traffic:
            time.sleep(max(0.0, began - time.monotonic()))
            self.report(f"zone {self.confirmed.zone} is cut off until {format_timestamp(self.end)}")
            self._measure(measurement, began)
            requests = self._await_urls(traffic, measurement.recovered_at, began)
            if traffic.has_stopped:
                unchecked = [f"the requests stopped early: {traffic.last_error or 'their process exited'}"]
            else:
                unchecked = list(unmeasured_urls(requests, self.urls, time.monotonic() - began))
        groups = measurement.survey.groups
        try:
            groups = group_states(self.table.cluster, self.table.session)
        except Unknown as error:
            unchecked.append(f"cannot check whether an instance was lost: {error}")
        instances = [instance for group in groups for instance in group.ids]
        return measurement.result(requests, instances, unchecked)

    def _await_urls(self, traffic: Traffic, recovered_at: float | None, began: float) -> list[SentRequest]:
        """Wait until every URL responds steadily again, and return the requests up to then."""
        if self.urls and recovered_at is not None:
            self.report("waiting until every URL responds")
        for _ in polls(POLL_SECONDS, RECOVERY_SECONDS):
            # Newer requests would look better than they are, because those that hang have no result yet.
            settled = time.monotonic() - TIMEOUT_SECONDS - POLL_SECONDS
            requests = [
                SentRequest(sent.sent_at - began, bool(sent.problem), sent.url)
                for sent in traffic.outcomes
                if sent.sent_at < settled
            ]
            if recovered_at is None or traffic.has_stopped:
                break
            if all(has_recovered(requests, url, recovered_at) for url in self.urls):
                break
        return requests

    def _nodes(self) -> list[RunningNode]:
        nodes = [node for node in running_nodes(self.table) if node.instance in self.confirmed.instances]
        if len(nodes) != len(self.confirmed.instances):
            raise _changed()
        return nodes

    def _prepare(self, drill: Drill) -> Measurement:
        """Pause the steward, and check the cluster again, because the confirmation may have taken long."""
        now = self.vantage.now()
        record.write_record(self.vantage, replace(drill, until=now + PREPARE_SECONDS), now)
        self.report("waiting for the leader to pause replacements and pool scaling")
        record.await_leader(self.table, drill)
        survey = read_survey(self.table, self.vantage, drill.zone)
        require_safe(survey, drill.id)
        prediction = predict(survey)
        if prediction.adds_risk_to(self.confirmed):
            raise _changed()
        return Measurement(survey, prediction, self.seconds, self.report)

    def _arm(self, cut: ZoneCut, drill: Drill, first_back: Sequence[str]) -> float:
        """Schedule the cut, and return its start on the monotonic clock shortly before then."""
        now = self.vantage.now()
        began = time.monotonic() + LEAD_SECONDS
        start = now + LEAD_SECONDS
        record.write_record(self.vantage, replace(drill, until=start + self.seconds + RECOVERY_SECONDS), now)
        self.end = start + self.seconds
        if problems := cut.arm(start, self.seconds, first_back):
            cut.disarm()
            late = f"Some nodes may be cut off until {format_timestamp(self.end)}"
            _require_none(problems, late if cut.may_be_armed else "Nothing was cut off")
        self.report(f"the cut starts at {format_timestamp(start)}. To cancel it, press Ctrl-C now")
        time.sleep(max(0.0, began - _CLOSE_SECONDS - time.monotonic()))
        return began

    def _cancel(self, cut: ZoneCut, drill: Drill) -> None:
        """Undo the preparation. The record stays if any node could still be cut off."""
        if cut.may_be_armed:
            cut.disarm()
        if not cut.may_be_armed:
            self.end = None
            with suppress(QuorateError):
                record.remove_record(self.vantage, drill)

    def _measure(self, measurement: Measurement, began: float) -> None:
        ids = [service.id for service in measurement.prediction.services]
        announced = False
        for _ in polls(POLL_SECONDS, self.seconds + RECOVERY_SECONDS):
            # The engine fails while there is no leader.
            with suppress(QuorateError):
                engine = self.vantage.engine(POLL_TIMEOUT_SECONDS)
                nodes = engine.nodes()
                services = engine.services() if ids else []
                tasks = engine.tasks(services=ids, wanted="running") if ids else []
                if not announced and time.monotonic() - began >= self.seconds:
                    announced = True
                    self.report("the cut has ended")
                measurement.add(Sample(time.monotonic() - began, nodes, services, tasks))
            if measurement.recovered_at is not None:
                return

    def _clean_up(self, nodes: Sequence[RunningNode], drill: Drill) -> None:
        # The rules go first: without the record, another drill could arm these nodes.
        with suppress(QuorateError), ZoneCut(self.table.session, nodes) as cut:
            for problem in [*cut.connect(), *cut.disarm()]:
                self.report(f"the expired rules stay on a node, where they have no effect: {problem}")
        try:
            record.remove_record(self.vantage, drill)
        except QuorateError as error:
            self.report(f"the steward resumes within {RECOVERY_SECONDS} s, when the record expires: {error}")


def _require_none(problems: Sequence[str], outcome: str) -> None:
    if problems:
        raise RequestFailed(f"cannot cut off every node: {'; '.join(problems)}. {outcome}", DrillCode.NOT_CUT)


def _changed() -> RequestFailed:
    return RequestFailed(
        "the zone's nodes or tasks have changed since the prediction, so nothing was cut off. Try again",
        DrillCode.CHANGED,
    )
