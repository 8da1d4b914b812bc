"""The DynamoDB table that coordinates nodes through the plan, claim, epoch and dissolve items.

Reads are consistent, and coordinating writes are conditional. The claim records that the cluster exists: only
its holder may initialize the swarm, and no node does so once the claim is READY. A malformed item is treated
as unknown, like a failed AWS call.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any, Protocol, TypeVar

from quorate.contract.forecasts import DrainForecast, shortened
from quorate.contract.items import (
    ANSWER_ITEM,
    CHECK_ITEM,
    CLAIM_ITEM,
    DISSOLVE_ITEM,
    DOCUMENT,
    EPOCH_ITEM,
    FORECAST_ITEM,
    ITEM_KEY,
    PLAN_ITEM,
    POLLED_ITEMS,
    REPORT_ITEM,
    REQUEST_ITEM,
    REQUEST_ITEMS,
    ROLL_ITEM,
    SCALING_ITEM,
)
from quorate.contract.node_reports import EXPIRES, KEEP_SECONDS, NodeReport
from quorate.contract.plan import Plan, read_plan
from quorate.contract.pool_scaling import PoolHold, hold_item
from quorate.contract.reports import Report
from quorate.contract.requests import Request, StewardAnswer
from quorate.contract.round_trips import ROUND_TRIPS, RoundTrips
from quorate.contract.scaling_reports import ScalingReport
from quorate.errors import Failed, Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.errors import Absent, ConditionFailed
from quorate.swarm.state.snapshot import Claim, Requests

RECOVERY_HINT = "run `pulumi up --refresh` to recreate it"
"""The remedy for a missing table or plan."""

T = TypeVar("T")

KINDS = {"S": "a string", "N": "a number", "L": "a list"}
"""Readable names of DynamoDB attribute types, for error messages."""


class ClaimStore(Protocol):
    """The table operations needed at boot. Each write returns whether it succeeded."""

    def read_plan(self) -> Plan | None: ...
    def read_claim(self) -> Claim | None: ...
    def read_epoch(self) -> int: ...
    def create_claim(self, claim: Claim) -> bool: ...
    def replace_claim(self, nonce: str, claim: Claim) -> bool: ...


Item = Mapping[str, Any]


@dataclass(frozen=True)
class TableItems:
    """The raw DynamoDB items from one read.

    Methods return None for a missing item and raise Unknown for a malformed one.
    """

    by_id: Mapping[str, Item]

    def plan(self) -> Plan | None:
        return _plan_in(self.by_id.get(PLAN_ITEM))

    def claim(self) -> Claim | None:
        return _claim_in(self.by_id.get(CLAIM_ITEM))

    def requests(self) -> Requests:
        """Return the latest operator request, its response, and any unanswered check."""
        request, check = (
            self._read(REQUEST_ITEM, Request.from_json),
            self._read(CHECK_ITEM, Request.from_json),
        )
        response = self._read(ANSWER_ITEM, StewardAnswer.from_json)
        forecast = self._read(FORECAST_ITEM, DrainForecast.from_json)
        has_response = check is not None and forecast is not None and forecast.request == check.id
        return Requests(request, response, None if has_response else check, check.id if check else "")

    def holds(self, pools: Sequence[str]) -> dict[str, PoolHold]:
        """Return the autoscaling holds on these pools, by pool name."""
        return {pool: hold for pool in pools if (hold := self._read(hold_item(pool), PoolHold.from_json))}

    def roll(self) -> Request | None:
        return self._read(ROLL_ITEM, Request.from_json)

    def _read(self, name: str, read: Callable[[str], T]) -> T | None:
        item = self.by_id.get(name)
        if item is None:
            return None
        with _reading(name):
            return read(_value(item, DOCUMENT, "S"))

    def dissolve(self) -> str | None:
        """Return the ID of the swarm that an operator has requested to destroy."""
        item = self.by_id.get(DISSOLVE_ITEM)
        if item is None:
            return None
        with _reading(DISSOLVE_ITEM):
            return str(_value(item, "cluster_id", "S"))


class CoordinationTable:
    """Reads and writes one cluster's table. Every method raises what `Aws` raises."""

    def __init__(self, aws: Aws, table: str) -> None:
        self._aws = aws
        self._table = table

    def read_items(self) -> TableItems:
        """Read the items needed for a poll in one call. The epoch is not included."""
        try:
            return TableItems(self._aws.get_items(self._table, POLLED_ITEMS))
        except Absent as error:
            raise Absent(f"table {self._table} does not exist: {RECOVERY_HINT}") from error

    def read_plan(self) -> Plan | None:
        """Return the plan, or None if Pulumi has not written it yet."""
        return _plan_in(self._aws.get_item(self._table, PLAN_ITEM))

    def read_claim(self) -> Claim | None:
        """Return the claim, or None if no node has claimed swarm initialization yet."""
        return _claim_in(self._aws.get_item(self._table, CLAIM_ITEM))

    def read_epoch(self) -> int:
        """Return the latest epoch number, or 0 if no leader has started an epoch."""
        return _epoch_in(self._aws.get_item(self._table, EPOCH_ITEM))

    def create_claim(self, claim: Claim) -> bool:
        """Write the claim if there is none; return whether it was written."""
        return self._put(_claim_item(claim), "attribute_not_exists(id)")

    def replace_claim(self, nonce: str, claim: Claim) -> bool:
        """Replace the CREATING claim that has this nonce. Return whether the write succeeded."""
        return self._put(
            _claim_item(claim),
            "#state = :creating AND nonce = :nonce",
            {"#state": "state"},
            {":creating": {"S": "CREATING"}, ":nonce": {"S": nonce}},
        )

    def publish_addresses(self, claim: Claim) -> bool:
        """Update the addresses in this swarm's READY claim, or recreate the claim if it is missing."""
        return self._put(
            _claim_item(claim),
            "attribute_not_exists(id) OR (#state = :ready AND cluster_id = :cluster)",
            {"#state": "state"},
            {":ready": {"S": "READY"}, ":cluster": {"S": claim.cluster_id}},
        )

    def take_epoch(self, holder: str) -> int | None:
        """Start the next epoch and return its number, or None if another node won the race."""
        item = self._aws.get_item(self._table, EPOCH_ITEM)
        number = _epoch_in(item)
        new = {ITEM_KEY: {"S": EPOCH_ITEM}, "number": {"N": str(number + 1)}, "holder": {"S": holder}}
        if item is None:
            made = self._put(new, "attribute_not_exists(id)")
        else:
            made = self._put(new, "#n = :n", {"#n": "number"}, {":n": {"N": str(number)}})
        return number + 1 if made else None

    def hold_epoch(self, holder: str, number: int) -> bool:
        """Renew the epoch. Return False if another leader has superseded it."""
        item = {ITEM_KEY: {"S": EPOCH_ITEM}, "number": {"N": str(number)}, "holder": {"S": holder}}
        return self._put(
            item,
            "#n = :n AND holder = :holder",
            {"#n": "number"},
            {":n": {"N": str(number)}, ":holder": {"S": holder}},
        )

    def read_asked(self) -> Requests:
        """Return the latest operator request and check, without their responses."""
        return TableItems(self._aws.get_items(self._table, REQUEST_ITEMS)).requests()

    def read_holds(self, pools: Sequence[str]) -> tuple[dict[str, PoolHold], Request | None]:
        """Return the autoscaling holds by pool name, and the roll in progress, if any."""
        items = TableItems(self._aws.get_items(self._table, [*map(hold_item, pools), ROLL_ITEM]))
        return items.holds(pools), items.roll()

    def write_answer(self, answer: StewardAnswer) -> bool:
        """Write the response to a request. Return False if a newer leader has already written one."""
        number = {"N": str(answer.epoch)}
        item = {ITEM_KEY: {"S": ANSWER_ITEM}, "number": number, DOCUMENT: {"S": answer.to_json()}}
        return self._put(item, "attribute_not_exists(id) OR #n <= :n", {"#n": "number"}, {":n": number})

    def write_report(self, report: Report) -> None:
        """Write the report unless a later leader has written one."""
        self._put_report(REPORT_ITEM, report)

    def write_scaling_report(self, report: ScalingReport) -> None:
        """Write the scaling report unless a later leader has written one."""
        self._put_report(SCALING_ITEM, report)

    def _put_report(self, name: str, report: Report | ScalingReport) -> None:
        number = {"N": str(report.epoch)}
        item = {ITEM_KEY: {"S": name}, "number": number, DOCUMENT: {"S": report.to_json()}}
        self._put(item, "attribute_not_exists(id) OR #n <= :n", {"#n": "number"}, {":n": number})

    def write_node_report(self, item: str, report: NodeReport) -> None:
        """Write a node's report with a TTL."""
        expires = {"N": str(int(report.at) + KEEP_SECONDS)}
        self._put({ITEM_KEY: {"S": item}, EXPIRES: expires, DOCUMENT: {"S": report.to_json()}})

    def write_round_trips(self, item: str, measured: RoundTrips) -> None:
        """Add a manager's round-trip times to its report, preserving any reported failure."""
        expires = {"N": str(int(measured.at) + KEEP_SECONDS)}
        self._aws.set_attributes(
            self._table, item, {EXPIRES: expires, ROUND_TRIPS: {"S": measured.to_json()}}
        )

    def write_forecast(self, forecast: DrainForecast) -> None:
        """Write the response to a check. It has no side effects, so it needs no proof of leadership."""
        item = {ITEM_KEY: {"S": FORECAST_ITEM}, DOCUMENT: {"S": shortened(forecast).to_json()}}
        self._put(item)

    def _put(
        self,
        item: dict[str, Any],
        condition: str | None = None,
        names: dict[str, str] | None = None,
        values: dict[str, Any] | None = None,
    ) -> bool:
        try:
            self._aws.put_item(self._table, item, condition, names, values)
        except ConditionFailed:
            return False
        return True


@contextmanager
def _reading(name: str) -> Iterator[None]:
    """Convert parsing errors in the block to Unknown, naming the item."""
    try:
        yield
    except (LookupError, TypeError, ValueError) as error:
        raise Unknown(f"{name}: invalid table item: {error}. Revert any manual edits to the item") from error


def _value(item: Any, name: str, kind: str) -> Any:
    """Return a typed attribute's value. Raises ValueError if it is missing or has the wrong type."""
    attribute = item.get(name)
    if not isinstance(attribute, Mapping) or kind not in attribute:
        found = "missing" if attribute is None else "of the wrong type"
        raise ValueError(f"attribute {name} is {found}, expected {KINDS[kind]}")
    return attribute[kind]


def _plan_in(item: Item | None) -> Plan | None:
    if item is None:
        return None
    with _reading(PLAN_ITEM):
        document = _value(item, DOCUMENT, "S")
    try:
        return read_plan(document)
    except Failed as error:
        # Booting nodes and the leader wait for a usable plan, as they do during an AWS outage.
        raise Unknown(str(error)) from error


def _epoch_in(item: Item | None) -> int:
    if item is None:
        return 0
    with _reading(EPOCH_ITEM):
        return int(_value(item, "number", "N"))


def _claim_in(item: Item | None) -> Claim | None:
    if item is None:
        return None
    with _reading(CLAIM_ITEM):
        state = _value(item, "state", "S")
        if state == "READY":
            listed = _value(item, "addresses", "L")
            addresses = tuple(str(_value({"addresses": entry}, "addresses", "S")) for entry in listed)
            return Claim(state, cluster_id=str(_value(item, "cluster_id", "S")), addresses=addresses)
        if state == "CREATING":
            owner, nonce = str(_value(item, "owner", "S")), str(_value(item, "nonce", "S"))
            return Claim(state, owner=owner, nonce=nonce, expiry=float(_value(item, "expiry", "N")))
        raise ValueError(f"state is {state!r:.40}, expected CREATING or READY")


def _claim_item(claim: Claim) -> dict[str, Any]:
    item: dict[str, Any] = {ITEM_KEY: {"S": CLAIM_ITEM}, "state": {"S": claim.state}}
    if claim.ready:
        item["cluster_id"] = {"S": claim.cluster_id}
        item["addresses"] = {"L": [{"S": address} for address in claim.addresses]}
    else:
        item |= {
            "owner": {"S": claim.owner},
            "nonce": {"S": claim.nonce},
            "expiry": {"N": str(int(claim.expiry))},
        }
    return item
