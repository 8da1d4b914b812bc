"""The coordination table, through which nodes that do not know each other meet: plan, claim, epoch, dissolve.

Reads are consistent, writes conditional. The claim is the cluster's memory that it exists: whoever holds
it alone may call init, and once it is READY nobody ever does again. An item that somebody has edited into
something else is unknown, as if AWS had not answered.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any, Protocol, TypeVar

from quorate.contract.forecasts import DrainForecast, read_forecast, shortened
from quorate.contract.items import (
    ANSWER_ITEM,
    ASKED_ITEMS,
    CHECK_ITEM,
    CLAIM_ITEM,
    DISSOLVE_ITEM,
    DOCUMENT,
    EPOCH_ITEM,
    FORECAST_ITEM,
    ITEM_KEY,
    LOOK_ITEMS,
    PLAN_ITEM,
    REPORT_ITEM,
    REQUEST_ITEM,
    ROLL_ITEM,
    SCALING_ITEM,
)
from quorate.contract.node_reports import EXPIRES, KEEP_SECONDS, NodeReport
from quorate.contract.plan import Plan, read_plan
from quorate.contract.pool_scaling import PoolHold, hold_item, read_hold
from quorate.contract.reports import Report
from quorate.contract.requests import Request, StewardAnswer, read_answer, read_request
from quorate.contract.round_trips import ROUND_TRIPS, RoundTrips
from quorate.contract.scaling_reports import ScalingReport
from quorate.errors import Failed, Unknown
from quorate.swarm.cloud.aws import Aws
from quorate.swarm.cloud.errors import Absent, ConditionFailed
from quorate.swarm.state.snapshot import Claim, Requests

RECOVERY_HINT = "run `pulumi up --refresh`, which creates it again"
"""What brings back the table, or the plan in it."""

T = TypeVar("T")

KINDS = {"S": "a text", "N": "a number", "L": "a list"}
"""DynamoDB's names of types, as they are said to a person."""


class ClaimStore(Protocol):
    """The part of the table that a boot needs; each write returns whether it was made."""

    def read_plan(self) -> Plan | None: ...
    def read_claim(self) -> Claim | None: ...
    def read_epoch(self) -> int: ...
    def create_claim(self, claim: Claim) -> bool: ...
    def replace_claim(self, nonce: str, claim: Claim) -> bool: ...


Item = Mapping[str, Any]


@dataclass(frozen=True)
class TableItems:
    """The table's items at one moment, as DynamoDB gives them.

    Each method returns None for an item that is absent, and raises Unknown for one that cannot be read.
    """

    by_id: Mapping[str, Item]

    def plan(self) -> Plan | None:
        return _plan_in(self.by_id.get(PLAN_ITEM))

    def claim(self) -> Claim | None:
        return _claim_in(self.by_id.get(CLAIM_ITEM))

    def requests(self) -> Requests:
        """Return the last request of an operator with its answer, and a check that has none yet."""
        request, check = self._read(REQUEST_ITEM, read_request), self._read(CHECK_ITEM, read_request)
        answer = self._read(ANSWER_ITEM, read_answer)
        forecast = self._read(FORECAST_ITEM, read_forecast)
        answered = check is not None and forecast is not None and forecast.request == check.id
        return Requests(request, answer, None if answered else check, check.id if check else "")

    def holds(self, pools: Sequence[str]) -> dict[str, PoolHold]:
        """Return by pool the holds that there are on these pools."""
        return {pool: hold for pool in pools if (hold := self._read(hold_item(pool), read_hold))}

    def roll(self) -> Request | None:
        return self._read(ROLL_ITEM, read_request)

    def _read(self, name: str, read: Callable[[str], T]) -> T | None:
        item = self.by_id.get(name)
        if item is None:
            return None
        with _reading(name):
            return read(_value(item, DOCUMENT, "S"))

    def dissolve(self) -> str | None:
        """Return the id of the swarm that an operator has asked to end."""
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
        """Return all items but the epoch as they are at one moment, by one call."""
        try:
            return TableItems(self._aws.get_items(self._table, LOOK_ITEMS))
        except Absent as error:
            raise Absent(f"there is no table {self._table}: {RECOVERY_HINT}") from error

    def read_plan(self) -> Plan | None:
        """Return the plan; None if Pulumi has not written it yet."""
        return _plan_in(self._aws.get_item(self._table, PLAN_ITEM))

    def read_claim(self) -> Claim | None:
        """Return the claim; None if nobody has claimed the init yet."""
        return _claim_in(self._aws.get_item(self._table, CLAIM_ITEM))

    def read_epoch(self) -> int:
        """Return the number of the last epoch; 0 if no leader has begun one."""
        return _epoch_in(self._aws.get_item(self._table, EPOCH_ITEM))

    def create_claim(self, claim: Claim) -> bool:
        """Write the claim if there is none; return whether it was written."""
        return self._put(_claim_item(claim), "attribute_not_exists(id)")

    def replace_claim(self, nonce: str, claim: Claim) -> bool:
        """Write the claim over the CREATING one with this nonce; return whether it was written."""
        return self._put(
            _claim_item(claim),
            "#state = :creating AND nonce = :nonce",
            {"#state": "state"},
            {":creating": {"S": "CREATING"}, ":nonce": {"S": nonce}},
        )

    def publish_addresses(self, claim: Claim) -> bool:
        """Write new addresses over this swarm's own READY claim, or where the claim was lost."""
        return self._put(
            _claim_item(claim),
            "attribute_not_exists(id) OR (#state = :ready AND cluster_id = :cluster)",
            {"#state": "state"},
            {":ready": {"S": "READY"}, ":cluster": {"S": claim.cluster_id}},
        )

    def take_epoch(self, holder: str) -> int | None:
        """Begin the epoch after the one that is there, and return it; None if somebody else just did."""
        item = self._aws.get_item(self._table, EPOCH_ITEM)
        number = _epoch_in(item)
        new = {ITEM_KEY: {"S": EPOCH_ITEM}, "number": {"N": str(number + 1)}, "holder": {"S": holder}}
        if item is None:
            made = self._put(new, "attribute_not_exists(id)")
        else:
            made = self._put(new, "#n = :n", {"#n": "number"}, {":n": {"N": str(number)}})
        return number + 1 if made else None

    def hold_epoch(self, holder: str, number: int) -> bool:
        """Write the epoch again if it is still this holder's: a leader that was replaced finds out here."""
        item = {ITEM_KEY: {"S": EPOCH_ITEM}, "number": {"N": str(number)}, "holder": {"S": holder}}
        return self._put(
            item,
            "#n = :n AND holder = :holder",
            {"#n": "number"},
            {":n": {"N": str(number)}, ":holder": {"S": holder}},
        )

    def read_asked(self) -> Requests:
        """Return what operators asked for last, without the answers."""
        return TableItems(self._aws.get_items(self._table, ASKED_ITEMS)).requests()

    def read_holds(self, pools: Sequence[str]) -> tuple[dict[str, PoolHold], Request | None]:
        """Return by pool the operators' holds on these pools, and the roll that is under way."""
        items = TableItems(self._aws.get_items(self._table, [*map(hold_item, pools), ROLL_ITEM]))
        return items.holds(pools), items.roll()

    def write_answer(self, answer: StewardAnswer) -> bool:
        """Write the answer to a request unless a later leader has; return whether it was written."""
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
        """Write a node's own report, which the table deletes after a while."""
        expires = {"N": str(int(report.at) + KEEP_SECONDS)}
        self._put({ITEM_KEY: {"S": item}, EXPIRES: expires, DOCUMENT: {"S": report.to_json()}})

    def write_round_trips(self, item: str, measured: RoundTrips) -> None:
        """Write a manager's round trips into its own report; a complaint there stays."""
        expires = {"N": str(int(measured.at) + KEEP_SECONDS)}
        self._aws.set_attributes(
            self._table, item, {EXPIRES: expires, ROUND_TRIPS: {"S": measured.to_json()}}
        )

    def write_forecast(self, forecast: DrainForecast) -> None:
        """Write the answer to a check. It changes nothing, so whoever believes to lead may write it."""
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
    """Raise Unknown with the item's name, and with what is wrong in it."""
    try:
        yield
    except (LookupError, TypeError, ValueError) as error:
        raise Unknown(
            f"{name}: the table's item is not of the expected form: {error}. Put right what was edited in it"
        ) from error


def _value(item: Any, name: str, kind: str) -> Any:
    """Return an attribute of one of DynamoDB's types; ValueError if it is missing or of another."""
    attribute = item.get(name)
    if not isinstance(attribute, Mapping) or kind not in attribute:
        found = "missing" if attribute is None else "of another type"
        raise ValueError(f"its attribute {name} is {found}, and {KINDS[kind]} is needed")
    return attribute[kind]


def _plan_in(item: Item | None) -> Plan | None:
    if item is None:
        return None
    with _reading(PLAN_ITEM):
        document = _value(item, DOCUMENT, "S")
    try:
        return read_plan(document)
    except Failed as error:
        # Whoever boots or leads now waits for a plan that it can act on, as it does for AWS.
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
            addresses = tuple(str(_value({"addresses": one}, "addresses", "S")) for one in listed)
            return Claim(state, cluster_id=str(_value(item, "cluster_id", "S")), addresses=addresses)
        if state == "CREATING":
            owner, nonce = str(_value(item, "owner", "S")), str(_value(item, "nonce", "S"))
            return Claim(state, owner=owner, nonce=nonce, expiry=float(_value(item, "expiry", "N")))
        raise ValueError(f"its state is {state!r:.40}, and CREATING or READY is needed")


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
