"""Write requests to a cluster's table and read the responses, with the operator's credentials."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from typing import Any, TypeVar

from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError

from quorate.contract.cluster_names import ClusterNames
from quorate.contract.forecasts import DrainForecast
from quorate.contract.items import (
    ANSWER_ITEM,
    CHECK_ITEM,
    DOCUMENT,
    FORECAST_ITEM,
    ITEM_KEY,
    PLAN_ITEM,
    REPORT_ITEM,
    REQUEST_ID,
    REQUEST_ITEM,
    ROLL_ITEM,
    SCALING_ITEM,
)
from quorate.contract.node_reports import NodeReport, node_report_item
from quorate.contract.plan import Plan, read_plan
from quorate.contract.pool_rolls import is_abandoned
from quorate.contract.pool_scaling import PoolHold, hold_item
from quorate.contract.reports import Report
from quorate.contract.requests import Request, StewardAnswer
from quorate.contract.round_trips import ROUND_TRIPS, RoundTrips
from quorate.contract.scaling_reports import ScalingReport
from quorate.errors import Failed, Unknown
from quorate.operations.aws_errors import describe_missing_cluster, describe_setup_error
from quorate.operations.aws_session import new_session

T = TypeVar("T")

CALLS = Config(connect_timeout=5, read_timeout=10, retries={"total_max_attempts": 3, "mode": "standard"})
"""AWS client settings for interactive commands."""
MAX_ITEMS = 100  # the BatchGetItem limit
CONDITION_FAILED = "ConditionalCheckFailedException"


class RequestTable:
    """A client for one cluster's table. All methods raise Unknown if an AWS call fails.

    Reuse `session` for other clients, because a new session would reload the AWS endpoint data.
    """

    def __init__(self, cluster: str, region: str | None) -> None:
        self.cluster = cluster
        self.names = ClusterNames(cluster)
        self._table = self.names.table
        with asking(f"cluster {cluster}"):
            self.session = new_session(region)
            self._dynamodb = self.session.client("dynamodb", config=CALLS)

    def caller(self) -> str:
        """Return the caller's ARN, which identifies the requester to other operators."""
        with asking("sts GetCallerIdentity"):
            return str(self.session.client("sts", config=CALLS).get_caller_identity()["Arn"])

    def request(self) -> Request | None:
        """Return the latest request."""
        return self._read(REQUEST_ITEM, Request.from_json)

    def answer(self) -> StewardAnswer | None:
        """Return the steward's latest response."""
        return self._read(ANSWER_ITEM, StewardAnswer.from_json)

    def post(self, request: Request, after: Request | None) -> bool:
        """Write a request if `after` is still the latest one. Return whether it was written."""
        if after is None:
            return self._put(request, REQUEST_ITEM, ConditionExpression="attribute_not_exists(id)")
        return self._replace(request, REQUEST_ITEM, after)

    def post_check(self, request: Request) -> None:
        """Submit a check, replacing any previous one."""
        self._put(request, CHECK_ITEM)

    def check(self) -> Request | None:
        """Return the latest check."""
        return self._read(CHECK_ITEM, Request.from_json)

    def forecast(self) -> DrainForecast | None:
        """Return the steward's latest forecast."""
        return self._read(FORECAST_ITEM, DrainForecast.from_json)

    def plan(self) -> Plan | None:
        """Return the plan that Pulumi wrote."""
        return self._read(PLAN_ITEM, read_plan)

    def report(self) -> Report | None:
        """Return the leader's latest status report."""
        return self._read(REPORT_ITEM, Report.from_json)

    def read_item(self, name: str, parse: Callable[[str], T]) -> T | None:
        """Parse an item's document, or return None if the item does not exist."""
        return self._read(name, parse)

    def scaling_report(self) -> ScalingReport | None:
        """Return the leader's latest autoscaling report."""
        return self._read(SCALING_ITEM, ScalingReport.from_json)

    def node_report(self, instance: str) -> NodeReport | None:
        """Return the failure that an instance reported, if any. The instance may no longer exist."""
        _, partition, _, _, account, *_ = self.caller().split(":")
        item = node_report_item(partition, str(self.session.region_name), account, instance)
        return self._read(item, NodeReport.from_json)

    def node_reports(self, instances: Iterable[str]) -> dict[str, NodeReport]:
        """Return the problems that these instances have reported, if any."""
        return self._of_instances(instances, DOCUMENT, NodeReport.from_json)

    def round_trips(self, instances: Iterable[str]) -> list[RoundTrips]:
        """Return the round trips that these managers have measured."""
        return list(self._of_instances(instances, ROUND_TRIPS, RoundTrips.from_json).values())

    def _of_instances(
        self, instances: Iterable[str], attribute: str, read: Callable[[str], T]
    ) -> dict[str, T]:
        """Parse an attribute of each instance's report with `read`, skipping malformed values."""
        _, partition, _, _, account, *_ = self.caller().split(":")
        region = str(self.session.region_name)
        items = {node_report_item(partition, region, account, instance): instance for instance in instances}
        found: dict[str, T] = {}
        names = list(items)
        while names:
            batch, names = names[:MAX_ITEMS], names[MAX_ITEMS:]
            keys = [{ITEM_KEY: {"S": name}} for name in batch]
            with asking(f"dynamodb BatchGetItem in {self._table}", self._not_found):
                response = self._dynamodb.batch_get_item(RequestItems={self._table: {"Keys": keys}})
            for item in response["Responses"].get(self._table, []):
                # A compromised node can write arbitrary content to its report.
                with suppress(Unknown, KeyError):
                    found[items[item[ITEM_KEY]["S"]]] = read(item[attribute]["S"])
            unread = response.get("UnprocessedKeys", {}).get(self._table, {}).get("Keys", [])
            if len(unread) == len(batch):
                raise Unknown(
                    f"dynamodb BatchGetItem in {self._table}: AWS processed none of {len(batch)} items"
                )
            names += [key[ITEM_KEY]["S"] for key in unread]
        return found

    def cancel(self, request: Request) -> None:
        """Cancel a request. Raises Failed if a newer request has replaced it."""
        if not self.post(replace(request, cancel=True), request):
            raise Failed(f"request {request.id} is no longer the latest request: nothing was cancelled")

    take_back = cancel  # the released name

    def roll(self) -> Request | None:
        """Return the active or interrupted roll. Its `count` is the pool's original size."""
        return self._read(ROLL_ITEM, Request.from_json)

    def active_roll(self) -> Request | None:
        """Return the roll that blocks other work, which an abandoned one does not."""
        roll = self.roll()
        return None if roll is None or is_abandoned(roll, time.time()) else roll

    def renew_roll(self, request: Request, previous: Request | None = None) -> bool:
        """Update the record of this roll, or take over `previous`. Return False if that has ended."""
        return self._replace(request, ROLL_ITEM, previous or request)

    def begin_roll(self, request: Request) -> bool:
        """Record a roll unless one already exists. Return whether it was recorded."""
        return self._put(request, ROLL_ITEM, ConditionExpression="attribute_not_exists(id)")

    def end_roll(self, request: Request) -> None:
        """Delete the record of a finished roll."""
        self._delete(request, ROLL_ITEM)

    def hold(self, pool: str) -> PoolHold | None:
        """Return a pool's latest hold, which may have expired."""
        return self._read(hold_item(pool), PoolHold.from_json)

    def write_hold(self, pool: str, hold: PoolHold) -> None:
        """Write a pool's hold, replacing any previous one."""
        item = {ITEM_KEY: {"S": hold_item(pool)}, DOCUMENT: {"S": hold.to_json()}}
        with asking(f"dynamodb PutItem in {self._table}", self._not_found):
            self._dynamodb.put_item(TableName=self._table, Item=item)

    def withdraw(self, request: Request) -> None:
        """Delete a request that no steward has accepted, so that it cannot run unexpectedly later."""
        self._delete(request, REQUEST_ITEM)

    def withdraw_check(self, request: Request) -> None:
        """Delete a check whose answer is no longer awaited, unless another one has replaced it."""
        self._delete(request, CHECK_ITEM)

    def _not_found(self) -> str:
        return describe_missing_cluster(self.session, self.cluster)

    def _delete(self, request: Request, name: str) -> None:
        """Delete an item if it still holds this request."""
        with asking(f"dynamodb DeleteItem in {self._table}", self._not_found):
            try:
                self._dynamodb.delete_item(
                    TableName=self._table,
                    Key={ITEM_KEY: {"S": name}},
                    ConditionExpression="#request = :id",
                    ExpressionAttributeNames={"#request": REQUEST_ID},
                    ExpressionAttributeValues={":id": {"S": request.id}},
                )
            except ClientError as error:
                if error.response["Error"]["Code"] != CONDITION_FAILED:
                    raise

    def _read(self, name: str, read: Callable[[str], T]) -> T | None:
        """Parse an item's document with `read`. Return None if the item does not exist."""
        with asking(f"dynamodb GetItem in {self._table}", self._not_found):
            response = self._dynamodb.get_item(
                TableName=self._table, Key={ITEM_KEY: {"S": name}}, ConsistentRead=True
            )
        item = response.get("Item")
        if item is None:
            return None
        document = item.get(DOCUMENT, {}).get("S")
        if document is None:
            raise Unknown(f"{name}: the table's item has no document. Delete it and try again")
        return read(str(document))

    def _replace(self, request: Request, name: str, last: Request) -> bool:
        """Write a request if the item still holds `last`, and return whether it did."""
        return self._put(
            request,
            name,
            ConditionExpression="#request = :last",
            ExpressionAttributeNames={"#request": REQUEST_ID},
            ExpressionAttributeValues={":last": {"S": last.id}},
        )

    def _put(self, request: Request, name: str, **condition: Any) -> bool:
        """Write a request conditionally, and return whether the write succeeded."""
        item = {
            ITEM_KEY: {"S": name},
            REQUEST_ID: {"S": request.id},
            DOCUMENT: {"S": request.to_json()},
        }
        with asking(f"dynamodb PutItem in {self._table}", self._not_found):
            try:
                self._dynamodb.put_item(TableName=self._table, Item=item, **condition)
            except ClientError as error:
                if error.response["Error"]["Code"] == CONDITION_FAILED:
                    return False
                raise
        return True


@contextmanager
def asking(what: str, not_found: Callable[[], str] | None = None) -> Iterator[None]:
    """Convert AWS errors to Unknown, with the operation, the error and a next step."""
    try:
        yield
    except ClientError as error:
        text = error.response.get("Error", {})
        if not_found and text.get("Code") == "ResourceNotFoundException":
            raise Unknown(not_found()) from error
        message = f"{what}: AWS returned {text.get('Code')}: {text.get('Message')}"
        raise Unknown(describe_setup_error(error) or message) from error
    except BotoCoreError as error:
        raise Unknown(describe_setup_error(error) or f"{what}: no response from AWS ({error})") from error
    except Exception as error:
        if described := describe_setup_error(error):
            raise Unknown(described) from error
        raise
