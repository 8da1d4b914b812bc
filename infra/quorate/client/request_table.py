"""Write requests to a cluster's table and read the responses, with the operator's credentials."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import cached_property, partial
from typing import Any, TypeVar

from boto3 import Session

from quorate.client.aws.errors import describe_missing_cluster, translate_aws_errors
from quorate.client.aws.session import CALLS, new_session
from quorate.contract.cluster_names import ClusterNames
from quorate.contract.forecasts import DrainForecast
from quorate.contract.items import (
    ANSWER_ITEM,
    CHECK_ITEM,
    DOCUMENT,
    FORECAST_ITEM,
    PLAN_ITEM,
    REPORT_ITEM,
    REQUEST_ITEM,
    ROLL_ITEM,
    SCALING_ITEM,
)
from quorate.contract.node_list import NODE_LIST_ITEM, NodeList
from quorate.contract.node_reports import NodeReport, node_report_item
from quorate.contract.plan import Plan, read_plan
from quorate.contract.pool_rolls import is_abandoned
from quorate.contract.pool_scaling import PoolHold, hold_item
from quorate.contract.reports import OLD_SECONDS, Report
from quorate.contract.requests import Request, StewardAnswer
from quorate.contract.round_trips import ROUND_TRIPS, RoundTrips
from quorate.contract.scaling_reports import ScalingReport
from quorate.errors import Failed, Unknown
from quorate.suggestions import suggest, with_targets
from quorate.swarm.cloud.errors import ConditionFailed
from quorate.swarm.cloud.table import NO_ITEM, Condition, ItemCalls, Table, when

_T = TypeVar("_T")


class _OperatorCalls(ItemCalls):
    _retries_partial_reads = True

    def __init__(self, session: Session, cluster: str) -> None:
        self._client = session.client("dynamodb", config=CALLS)
        self._table = ClusterNames(cluster).table
        self._not_found = partial(describe_missing_cluster, session, cluster)

    def _call(self, service: str, operation: str, **arguments: Any) -> Any:
        call = f"{service} {self._client.meta.method_to_api_mapping[operation]} in {self._table}"
        with translate_aws_errors(call, self._not_found):
            try:
                return getattr(self._client, operation)(**arguments)
            except self._client.exceptions.ConditionalCheckFailedException as error:
                raise ConditionFailed(f"{call}: another writer changed the item") from error


class RequestTable(Table):
    """The operator's client for one cluster's table. All methods raise Unknown if an AWS call fails.

    Reuse `session` for other clients, because a new session would reload the AWS endpoint data.
    """

    def __init__(self, cluster: str, region: str | None) -> None:
        self.cluster = cluster
        self.names = ClusterNames(cluster)
        with translate_aws_errors(f"cluster {cluster}"):
            self.session = new_session(region)
            super().__init__(_OperatorCalls(self.session, cluster), self.names.table)

    def read_item(self, name: str, parse: Callable[[str], _T]) -> _T | None:
        return super().read_item(name, _targeting(parse))

    def read_valid(
        self, names: Mapping[str, str], parse: Callable[[str], _T], attribute: str = DOCUMENT
    ) -> dict[str, _T]:
        return super().read_valid(names, _targeting(parse), attribute)

    def caller(self) -> str:
        """Return the caller's ARN, which identifies the requester to other operators."""
        return self._caller

    @cached_property
    def _caller(self) -> str:
        with translate_aws_errors("sts GetCallerIdentity"):
            return str(self.session.client("sts", config=CALLS).get_caller_identity()["Arn"])

    def request(self) -> Request | None:
        """Return the latest request."""
        return self.read_item(REQUEST_ITEM, Request.from_json)

    def answer(self) -> StewardAnswer | None:
        """Return the steward's latest response."""
        return self.read_item(ANSWER_ITEM, StewardAnswer.from_json)

    def post(self, request: Request, after: Request | None) -> bool:
        """Write a request if `after` is still the latest one. Return whether it was written."""
        condition = _holds(after) if after else when(NO_ITEM)
        return self._write_request(REQUEST_ITEM, request, condition)

    def post_check(self, request: Request) -> None:
        """Submit a check, replacing any previous one."""
        self._write_request(CHECK_ITEM, request)

    def check(self) -> Request | None:
        """Return the latest check."""
        return self.read_item(CHECK_ITEM, Request.from_json)

    def forecast(self) -> DrainForecast | None:
        """Return the steward's latest forecast."""
        return self.read_item(FORECAST_ITEM, DrainForecast.from_json)

    def plan(self) -> Plan | None:
        """Return the plan that Pulumi wrote."""
        return self.read_item(PLAN_ITEM, read_plan)

    def report(self) -> Report | None:
        """Return the leader's latest status report."""
        return self.read_item(REPORT_ITEM, Report.from_json)

    def node_list(self) -> NodeList | None:
        """Return the leader's latest list of nodes. An older leader writes none, so check its age."""
        return self.read_item(NODE_LIST_ITEM, NodeList.from_document)

    def scaling_report(self) -> ScalingReport | None:
        """Return the leader's latest autoscaling report."""
        return self.read_item(SCALING_ITEM, ScalingReport.from_json)

    def node_report(self, instance: str) -> NodeReport | None:
        """Return the failure that an instance reported, if any. The instance may no longer exist."""
        (name,) = self._report_items([instance])
        return self.read_item(name, NodeReport.from_json)

    def node_reports(self, instances: Iterable[str]) -> dict[str, NodeReport]:
        """Return the problems that these instances have reported, if any."""
        return self.read_valid(self._report_items(instances), NodeReport.from_json)

    def round_trips(self, instances: Iterable[str]) -> list[RoundTrips]:
        """Return the round trips that these managers have measured."""
        return list(
            self.read_valid(self._report_items(instances), RoundTrips.from_json, ROUND_TRIPS).values()
        )

    def cancel(self, request: Request) -> None:
        """Cancel a request. Raises Failed if a newer request has replaced it."""
        if not self.post(replace(request, cancel=True), request):
            raise Failed(f"request {request.id} is no longer the latest request: nothing was cancelled")

    def roll(self) -> Request | None:
        """Return the active or interrupted roll. Its `count` is the pool's original size."""
        return self.read_item(ROLL_ITEM, Request.from_json)

    def active_roll(self) -> Request | None:
        """Return the roll that blocks other work, which an abandoned one does not."""
        roll = self.roll()
        return None if roll is None or is_abandoned(roll, time.time()) else roll

    def renew_roll(self, request: Request, previous: Request | None = None) -> bool:
        """Update the record of this roll, or take over `previous`. Return False if that has ended."""
        return self._write_request(ROLL_ITEM, request, _holds(previous or request))

    def begin_roll(self, request: Request) -> bool:
        """Record a roll unless one already exists. Return whether it was recorded."""
        return self._write_request(ROLL_ITEM, request, when(NO_ITEM))

    def end_roll(self, request: Request) -> None:
        """Delete the record of a finished roll."""
        self.delete(ROLL_ITEM, _holds(request))

    def hold(self, pool: str) -> PoolHold | None:
        """Return a pool's latest hold, which may have expired."""
        return self.read_item(hold_item(pool), PoolHold.from_json)

    def write_hold(self, pool: str, hold: PoolHold) -> None:
        """Write a pool's hold, replacing any previous one."""
        self.write(hold_item(pool), document=hold.to_json())

    def withdraw(self, request: Request) -> None:
        """Delete a request that no steward has accepted, so that it cannot run unexpectedly later."""
        self.delete(REQUEST_ITEM, _holds(request))

    def withdraw_check(self, request: Request) -> None:
        """Delete a check whose answer is no longer awaited, unless another one has replaced it."""
        self.delete(CHECK_ITEM, _holds(request))

    def _write_request(self, name: str, request: Request, condition: Condition | None = None) -> bool:
        return self.write(name, condition, request=request.id, document=request.to_json())

    def _report_items(self, instances: Iterable[str]) -> dict[str, str]:
        """Map the ID of each instance's report item to the instance."""
        _arn, partition, _service, _region, account, *_ = self.caller().split(":")
        region = str(self.session.region_name)
        return {node_report_item(partition, region, account, instance): instance for instance in instances}


def _targeting(parse: Callable[[str], _T]) -> Callable[[str], _T]:
    """Select this command's target in the commands that a node's document suggests, and then parse it."""

    def parse_with_target(document: str) -> _T:
        # The node list is compressed, and most other documents suggest nothing.
        if isinstance(document, str) and "`quorate cluster " in document:
            with suppress(ValueError, RecursionError):  # `parse` reports a malformed document.
                document = json.dumps(with_targets(json.loads(document)))
        return parse(document)

    return parse_with_target


def _holds(request: Request) -> Condition:
    return when("#request = :id", id=request.id)


def current_report(table: RequestTable) -> Report:
    """Return the leader's report. Raises Unknown if it is missing or stale."""
    report = table.report()
    if report is None or report.age(time.time()) > OLD_SECONDS:
        raise Unknown(f"no leader has reported within {OLD_SECONDS:.0f} s. Check {suggest('cluster status')}")
    return report


def is_simulated(table: RequestTable) -> bool:
    """Return whether this is not AWS, which is only served over TLS. Real host names then do not apply."""
    return not table.session.client("ec2", config=CALLS).meta.endpoint_url.startswith("https:")
