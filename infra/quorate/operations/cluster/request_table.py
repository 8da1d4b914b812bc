"""Posts requests into a cluster's table, with the operator's own AWS credentials, and reads the answers."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from typing import Any, TypeVar

import boto3
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError

from quorate.contract.cluster_names import ClusterNames
from quorate.contract.forecasts import DrainForecast, read_forecast
from quorate.contract.items import (
    ANSWER_ITEM,
    CHECK_ITEM,
    DOCUMENT,
    FORECAST_ITEM,
    ITEM_KEY,
    REPORT_ITEM,
    REQUEST_ID,
    REQUEST_ITEM,
    ROLL_ITEM,
    SCALING_ITEM,
)
from quorate.contract.node_reports import NodeReport, node_report_item, read_node_report
from quorate.contract.pool_scaling import PoolHold, hold_item, read_hold
from quorate.contract.reports import Report, read_report
from quorate.contract.requests import Request, StewardAnswer, read_answer, read_request
from quorate.contract.round_trips import ROUND_TRIPS, RoundTrips, read_round_trips
from quorate.contract.scaling_reports import ScalingReport, read_scaling_report
from quorate.errors import Failed, Unknown
from quorate.operations.aws_errors import describe_missing_cluster, describe_setup_error

T = TypeVar("T")

CALLS = Config(connect_timeout=5, read_timeout=10, retries={"total_max_attempts": 3, "mode": "standard"})
"""How AWS is called when a person waits."""
MOST_ITEMS = 100  # that one BatchGetItem reads
CONDITION_FAILED = "ConditionalCheckFailedException"


class RequestTable:
    """One cluster's requests. Every method raises Unknown where AWS does not answer.

    `session` is for other clients as well: a second one would read all of AWS's endpoints again.
    """

    def __init__(self, cluster: str, region: str | None) -> None:
        self.cluster = cluster
        self.names = ClusterNames(cluster)
        self._table = self.names.table
        with asking(f"cluster {cluster}"):
            self.session = boto3.session.Session(region_name=region)
            self._dynamodb = self.session.client("dynamodb", config=CALLS)

    def caller(self) -> str:
        """Returns the ARN of whoever asks, for other operators to read."""
        with asking("sts GetCallerIdentity"):
            return str(self.session.client("sts", config=CALLS).get_caller_identity()["Arn"])

    def request(self) -> Request | None:
        """Returns the last request that anybody posted."""
        return self._read(REQUEST_ITEM, read_request)

    def answer(self) -> StewardAnswer | None:
        """Returns the steward's last answer."""
        return self._read(ANSWER_ITEM, read_answer)

    def post(self, request: Request, after: Request | None) -> bool:
        """Writes a request if `after` is still the last one; returns whether it was written."""
        if after is None:
            return self._put(request, REQUEST_ITEM, ConditionExpression="attribute_not_exists(id)")
        return self._put(
            request,
            REQUEST_ITEM,
            ConditionExpression="#request = :last",
            ExpressionAttributeNames={"#request": REQUEST_ID},
            ExpressionAttributeValues={":last": {"S": after.id}},
        )

    def post_check(self, request: Request) -> None:
        """Asks what a drain would do, in place of any former check."""
        self._put(request, CHECK_ITEM)

    def check(self) -> Request | None:
        """Returns the last check that anybody posted."""
        return self._read(CHECK_ITEM, read_request)

    def forecast(self) -> DrainForecast | None:
        """Returns the steward's answer to the last check that it saw."""
        return self._read(FORECAST_ITEM, read_forecast)

    def report(self) -> Report | None:
        """Returns the cluster as its leader last found it."""
        return self._read(REPORT_ITEM, read_report)

    def scaling_report(self) -> ScalingReport | None:
        """Returns the last load and decisions of services and pools that follow the load."""
        return self._read(SCALING_ITEM, read_scaling_report)

    def node_report(self, instance: str) -> NodeReport | None:
        """Returns why an instance did not become a node, if it said so; it may have ended long ago."""
        _, partition, _, _, account, *_ = self.caller().split(":")
        item = node_report_item(partition, str(self.session.region_name), account, instance)
        return self._read(item, read_node_report)

    def node_reports(self, instances: Iterable[str]) -> dict[str, NodeReport]:
        """Returns what these instances say is wrong with them; most say nothing."""
        return self._of_instances(instances, DOCUMENT, read_node_report)

    def round_trips(self, instances: Iterable[str]) -> list[RoundTrips]:
        """Returns the round trips that these managers have measured."""
        return list(self._of_instances(instances, ROUND_TRIPS, read_round_trips).values())

    def _of_instances(
        self, instances: Iterable[str], attribute: str, read: Callable[[str], T]
    ) -> dict[str, T]:
        """Returns what `read` makes of an attribute of each instance's own report, where it can be read."""
        _, partition, _, _, account, *_ = self.caller().split(":")
        region = str(self.session.region_name)
        items = {node_report_item(partition, region, account, one): one for one in instances}
        found: dict[str, T] = {}
        names = list(items)
        while names:
            asked, names = names[:MOST_ITEMS], names[MOST_ITEMS:]
            keys = [{ITEM_KEY: {"S": name}} for name in asked]
            with asking(f"dynamodb BatchGetItem in {self._table}", self._not_found):
                answer = self._dynamodb.batch_get_item(RequestItems={self._table: {"Keys": keys}})
            for item in answer["Responses"].get(self._table, []):
                # Whoever has taken over a node can write anything there.
                with suppress(Unknown, KeyError):
                    found[items[item[ITEM_KEY]["S"]]] = read(item[attribute]["S"])
            unread = answer.get("UnprocessedKeys", {}).get(self._table, {}).get("Keys", [])
            if len(unread) == len(asked):
                raise Unknown(
                    f"dynamodb BatchGetItem in {self._table}: AWS processed none of {len(asked)} items"
                )
            names += [key[ITEM_KEY]["S"] for key in unread]
        return found

    def take_back(self, request: Request) -> None:
        """Asks the steward to stop carrying the request out; raises Failed if another one followed it."""
        if not self.post(replace(request, cancel=True), request):
            raise Failed(f"request {request.id} is no longer the latest request: nothing was cancelled")

    def roll(self) -> Request | None:
        """Returns the roll that is under way, or was interrupted; its `count` is its pool's size before."""
        return self._read(ROLL_ITEM, read_request)

    def begin_roll(self, request: Request) -> bool:
        """Remembers a roll unless there is one already; returns whether it did."""
        return self._put(request, ROLL_ITEM, ConditionExpression="attribute_not_exists(id)")

    def end_roll(self, request: Request) -> None:
        """Forgets a roll that has ended."""
        self._delete(request, ROLL_ITEM)

    def hold(self, pool: str) -> PoolHold | None:
        """Returns the last hold on a pool; its time may be over."""
        return self._read(hold_item(pool), read_hold)

    def write_hold(self, pool: str, hold: PoolHold) -> None:
        """Holds a pool, in place of any former hold."""
        item = {ITEM_KEY: {"S": hold_item(pool)}, DOCUMENT: {"S": hold.to_json()}}
        with asking(f"dynamodb PutItem in {self._table}", self._not_found):
            self._dynamodb.put_item(TableName=self._table, Item=item)

    def withdraw(self, request: Request) -> None:
        """Deletes a request that nobody has taken, so that none is carried out when nobody expects it."""
        self._delete(request, REQUEST_ITEM)

    def withdraw_check(self, request: Request) -> None:
        """Delete a check whose answer is no longer awaited, unless another one has replaced it."""
        self._delete(request, CHECK_ITEM)

    def _not_found(self) -> str:
        return describe_missing_cluster(self.session, self.cluster)

    def _delete(self, request: Request, name: str) -> None:
        """Deletes an item if it still holds this request."""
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
        """Returns what `read` makes of the item's document; None if there is no such item."""
        with asking(f"dynamodb GetItem in {self._table}", self._not_found):
            answer = self._dynamodb.get_item(
                TableName=self._table, Key={ITEM_KEY: {"S": name}}, ConsistentRead=True
            )
        item = answer.get("Item")
        if item is None:
            return None
        document = item.get(DOCUMENT, {}).get("S")
        if document is None:
            raise Unknown(f"{name}: the table's item has no document. Delete it and try again")
        return read(str(document))

    def _put(self, request: Request, name: str, **condition: Any) -> bool:
        """Writes a request into an item; returns whether the condition held."""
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
    """Raises AWS's errors as Unknown: what was asked, what AWS said, and what to look at."""
    try:
        yield
    except ClientError as error:
        said = error.response.get("Error", {})
        if not_found and said.get("Code") == "ResourceNotFoundException":
            raise Unknown(not_found()) from error
        raise Unknown(f"{what}: AWS returned {said.get('Code')}: {said.get('Message')}") from error
    except BotoCoreError as error:
        raise Unknown(describe_setup_error(error) or f"{what}: no response from AWS ({error})") from error
