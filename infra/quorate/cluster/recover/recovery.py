"""Run a recovery through the table and EC2, without access to any node. Every step can be repeated."""

from __future__ import annotations

import secrets
import time
from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager
from typing import TypeVar

from botocore.exceptions import ClientError

from quorate.client.aws.errors import translate_aws_errors
from quorate.client.aws.instances import list_groups, list_instances
from quorate.client.aws.session import CALLS
from quorate.client.request_table import RequestTable
from quorate.cluster.managers.stored_volumes import require_consent
from quorate.cluster.recover.choose import (
    AwaitingReports,
    Outage,
    RecoverCode,
    RecoverFailed,
    RecoveryPlan,
    plan_recovery,
)
from quorate.cluster.status.expired_managers import read_expired
from quorate.contract.cluster_names import TAG_CLUSTER, TAG_PREFIX
from quorate.contract.node_reports import node_report_item
from quorate.contract.recovery import (
    RECOVER_ITEM,
    RecoverRequest,
    SurvivorPhase,
    SurvivorReport,
    survivor_item,
)
from quorate.contract.reports import OLD_SECONDS, Report
from quorate.errors import Unknown
from quorate.suggestions import suggest
from quorate.swarm.cloud.aws import read_group, read_instance
from quorate.swarm.retry import Backoff, Deadline
from quorate.swarm.state.snapshot import Instance

T = TypeVar("T")


class Recovery:
    """Recovers one cluster with the recovery policy. `progress` receives a line for each step.

    `delete_volumes` is the consent to delete local data: None for nothing, empty for everything, or names.
    """

    def __init__(
        self,
        table: RequestTable,
        progress: Callable[[str], None],
        delete_volumes: Collection[str] | None = None,
    ) -> None:
        self._table = table
        self._progress = progress
        self._delete_volumes = delete_volumes
        self._ec2 = table.session.client("ec2", config=CALLS)
        self._autoscaling = table.session.client("autoscaling", config=CALLS)
        _arn, partition, _service, _region, account, *_ = table.caller().split(":")
        self._location = partition, str(table.session.region_name), account
        self._earlier: Report | None = None  # the report from before this command, which proves no success

    def observe(self) -> Outage:
        """Read the cluster's state. Raises Unknown."""
        request = self._table.read_item(RECOVER_ITEM, RecoverRequest.from_json)
        report = self._table.report()
        if report is None or not report.managers:
            raise Unknown(f"no leader has ever reported the managers. Run {suggest('cluster status')}")
        self._earlier = self._earlier or report
        instances = self._managers()
        survivors = {}
        for name in instances:
            if survivor := self._survivor(name):
                survivors[name] = survivor
        expired = read_expired(self._table, instances, report)
        region = self._table.session.region_name
        return Outage(time.time(), report, instances, survivors, request, expired, region)

    def plan(self, deadline: Deadline) -> RecoveryPlan:
        """Choose the survivor, waiting for any report that the choice depends on. Raises RecoverFailed."""
        limits: dict[str, Deadline] = {}
        pauses = Backoff(first=1.0, most=3.0).rounds()
        while True:
            next(pauses)
            try:
                return plan_recovery(self.observe())
            except AwaitingReports as refusal:
                if refusal.awaited not in limits:
                    limits[refusal.awaited] = Deadline(refusal.seconds)
                    self._progress(f"waiting for {refusal.awaited}")
                if deadline.passed or limits[refusal.awaited].passed:
                    raise

    def check_volumes(self, plan: RecoveryPlan) -> tuple[str, ...]:
        """Describe the local data that the plan deletes. Raises RequestFailed if that lacks consent."""
        instances = self._managers() if plan.terminate else {}
        existing = [name for name in plan.terminate if name in instances and not instances[name].ended]
        return require_consent(self._table, existing, self._delete_volumes)

    def run(self, plan: RecoveryPlan, deadline: Deadline) -> None:
        """Carry out a confirmed plan, and wait until all planned managers are reachable."""
        outage = self._confirm(plan)
        request = outage.request if plan.resumed and outage.request else self._request(plan, outage)
        saved = self._wait(f"{plan.survivor} to save its state", lambda: self._served(request), deadline)
        self._progress(f"saved the state in {saved.detail} on {plan.survivor}")
        if plan.terminate and saved.phase is SurvivorPhase.SAVED:
            self._confirm(plan)
            self.check_volumes(plan)
            self._progress(f"terminating {', '.join(plan.terminate)}")
            with translate_aws_errors("ec2 TerminateInstances"):
                self._ec2.terminate_instances(InstanceIds=list(plan.terminate))
        self._wait(f"{plan.survivor} to lead", lambda: self._leads(request), deadline)
        self._wait("the steward to replace the lost managers", self._is_healthy, deadline)
        self._table.swap(RECOVER_ITEM, request.to_json(), None)

    def _confirm(self, plan: RecoveryPlan) -> Outage:
        """Check that the plan still applies, because the operator's confirmation may have taken a while."""
        outage = self.observe()
        current = plan_recovery(outage)
        added = set(current.terminate) - set(plan.terminate)
        if current.survivor != plan.survivor or any(not outage.instances[name].ended for name in added):
            raise RecoverFailed(RecoverCode.SUPERSEDED, "the managers have changed. Run the command again")
        return outage

    def _request(self, plan: RecoveryPlan, outage: Outage) -> RecoverRequest:
        previous = outage.request
        log = outage.survivors[plan.survivor]
        if previous and log.phase is not SurvivorPhase.FAILED:
            # The survivor may be acting on an interrupted command's request, so do not replace it.
            same = (previous.survivor, previous.term, previous.index) == (plan.survivor, log.term, log.index)
            if same and set(plan.terminate) <= set(previous.others):
                return previous
        request = RecoverRequest(secrets.token_hex(8), plan.survivor, log.term, log.index, plan.terminate)
        expected = previous.to_json() if previous else None
        if not self._table.swap(RECOVER_ITEM, expected, request.to_json()):
            raise RecoverFailed(
                RecoverCode.SUPERSEDED, "another recovery has just begun. Run the command again to follow it"
            )
        return request

    def _served(self, request: RecoverRequest) -> SurvivorReport | None:
        """Return the survivor's report once it refers to this request."""
        report = self._survivor(request.survivor)
        if report is None or report.request != request.id:
            return None
        if report.phase is SurvivorPhase.FAILED:
            raise RecoverFailed(
                RecoverCode.SURVIVOR_FAILED,
                f"cannot recover from {request.survivor}: {report.detail}. Run the command again",
            )
        return report

    def _leads(self, request: RecoverRequest) -> bool:
        served = self._served(request)
        report = self._table.report()
        if served is None or report is None:
            return False
        return served.phase is SurvivorPhase.FORCING and report.at > served.at

    def _is_healthy(self) -> bool:
        report = self._table.report()
        if report is None or report == self._earlier or report.age(time.time()) > OLD_SECONDS:
            return False
        if report.writable is False:  # None means unknown.
            return False
        planned = sum(report.planned.values())
        return len(report.managers) == planned and all(manager.reachable for manager in report.managers)

    def _wait(self, action: str, poll: Callable[[], T | None], deadline: Deadline) -> T:
        self._progress(f"waiting for {action}")
        for _ in Backoff(most=3.0).rounds(deadline):
            try:
                if result := poll():
                    return result
            except Unknown as error:
                self._progress(f"retrying: {error}")
        raise RecoverFailed(
            RecoverCode.TIMED_OUT, f"timed out waiting for {action}. Run the command again to continue"
        )

    def _survivor(self, instance: str) -> SurvivorReport | None:
        item = survivor_item(node_report_item(*self._location, instance))
        return self._table.read_item(item, SurvivorReport.from_json)

    def _managers(self) -> dict[str, Instance]:
        """List by tag, which includes instances that were detached from their groups."""
        action = "ec2 DescribeInstances"
        filters = {f"tag:{TAG_CLUSTER}": self._table.cluster, f"tag:{TAG_PREFIX}role": "manager"}
        with translate_aws_errors(action), _refusing_zone_outage():
            instances = [read_instance(raw) for raw in list_instances(self._ec2, filters)]
        if missing := self._in_service() - {instance.id for instance in instances}:
            raise Unknown(f"{action}: incomplete response: missing {', '.join(sorted(missing))}. Try again")
        return {instance.id: instance for instance in instances if not instance.terminated}

    def _in_service(self) -> set[str]:
        """Return the managers that EC2 must list. It may omit those in an impaired zone."""
        with translate_aws_errors("autoscaling DescribeAutoScalingGroups"):
            groups = map(read_group, list_groups(self._autoscaling, self._table.cluster))
        slots = [group for group in groups if self._table.names.slot_or_pool(group.name)[0]]
        return {node.id for group in slots for node in group.instances if node.lifecycle == "InService"}


@contextmanager
def _refusing_zone_outage() -> Iterator[None]:
    """Explain the error that EC2 can return for a listing while a zone is impaired."""
    try:
        yield
    except ClientError as error:
        if error.response.get("Error", {}).get("Code") != "Unavailable":
            raise
        raise RecoverFailed(
            RecoverCode.UNREACHABLE,
            "EC2 is unavailable, as it can be during a zone outage, so the lost managers may still return. "
            "Wait for the zone, or restore a backup into a new stack: see "
            "`quorate docs backup restore-during-a-zone-outage`",
        ) from error
