"""The DynamoDB table that coordinates nodes through the plan, claim, epoch and dissolve items.

Reads are consistent, and coordinating writes are conditional. The claim records that the cluster exists: only
its holder may initialize the swarm, and no node does so once the claim is READY. A malformed item is treated
as unknown, like a failed AWS call.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from typing import Any, Protocol, TypeVar

from quorate.contract.durable_volumes import VOLUMES_ITEM, VolumeRegistry
from quorate.contract.forecasts import DrainForecast, shortened
from quorate.contract.items import (
    ANSWER_ITEM,
    CHECK_ITEM,
    CLAIM_ITEM,
    DISSOLVE_ITEM,
    EPOCH_ITEM,
    FORECAST_ITEM,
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
from quorate.contract.volume_requests import VOLUME_REQUEST_ITEM, VolumeRequest
from quorate.errors import Failed, Unknown
from quorate.swarm.cloud.errors import Absent
from quorate.swarm.cloud.table import (
    NO_ITEM,
    Condition,
    Item,
    Table,
    attribute_value,
    invalid_item,
    parse_item,
    typed,
    when,
)
from quorate.swarm.state.snapshot import Claim, Requests

RECOVERY_HINT = "run `pulumi up --refresh` to recreate it"
"""The remedy for a missing table or plan."""

_OPEN = "OPEN"
"""The state of the claim's item while managers check for a swarm. It has no owner, and reads as no claim."""

_T = TypeVar("_T")


class ClaimStore(Protocol):
    """The table operations needed at boot. Each write returns whether it succeeded."""

    def read_plan(self) -> Plan | None: ...
    def read_claim(self) -> Claim | None: ...
    def read_epoch(self) -> int: ...
    def open_claim(self, nonce: str) -> str | None: ...
    def replace_claim(self, nonce: str, claim: Claim) -> bool: ...


@dataclass(frozen=True)
class TableItems:
    """The raw DynamoDB items from one read.

    Methods return None for a missing item and raise Unknown for a malformed one.
    """

    by_id: Mapping[str, Item]

    def plan(self) -> Plan | None:
        return self._read(PLAN_ITEM, _parse_plan)

    def claim(self) -> Claim | None:
        return _claim_in(self.by_id.get(CLAIM_ITEM))

    def requests(self) -> Requests:
        """Return the latest operator request, its response, and any unanswered check."""
        request = self._read(REQUEST_ITEM, Request.from_json)
        check = self._read(CHECK_ITEM, Request.from_json)
        response = self._read(ANSWER_ITEM, StewardAnswer.from_json)
        forecast = self._read(FORECAST_ITEM, DrainForecast.from_json)
        has_response = check is not None and forecast is not None and forecast.request == check.id
        return Requests(request, response, None if has_response else check, check.id if check else "")

    def holds(self, pools: Sequence[str]) -> dict[str, PoolHold]:
        """Return the autoscaling holds on these pools, by pool name."""
        return {pool: hold for pool in pools if (hold := self._read(hold_item(pool), PoolHold.from_json))}

    def roll(self) -> Request | None:
        return self._read(ROLL_ITEM, Request.from_json)

    def volumes(self) -> VolumeRegistry | None:
        return self._read(VOLUMES_ITEM, VolumeRegistry.from_json)

    def volume_request(self) -> VolumeRequest | None:
        return self._read(VOLUME_REQUEST_ITEM, VolumeRequest.from_json)

    def _read(self, name: str, parse: Callable[[str], _T]) -> _T | None:
        return parse_item(name, self.by_id.get(name), parse)

    def dissolve(self) -> str | None:
        """Return the ID of the swarm that an operator has requested to destroy."""
        item = self.by_id.get(DISSOLVE_ITEM)
        if item is None:
            return None
        with _reading(DISSOLVE_ITEM):
            return str(attribute_value(item, "cluster_id", "S"))


class CoordinationTable(Table):
    """Reads and writes one cluster's table. Every method raises what `Aws` raises."""

    def read_items(self, extra: Sequence[str] = ()) -> TableItems:
        """Read the items needed for a poll, and the `extra` ones, in one call. The epoch is not included."""
        try:
            return TableItems(self.get_many((*POLLED_ITEMS, *extra)))
        except Absent as error:
            raise Absent(f"table {self.table} does not exist: {RECOVERY_HINT}") from error

    def read_plan(self) -> Plan | None:
        """Return the plan, or None if Pulumi has not written it yet."""
        return self.read_item(PLAN_ITEM, _parse_plan)

    def read_claim(self) -> Claim | None:
        """Return the claim, or None if no node has claimed swarm initialization yet."""
        return _claim_in(self.get(CLAIM_ITEM))

    def read_epoch(self) -> int:
        """Return the latest epoch number, or 0 if no leader has started an epoch."""
        return _epoch_in(self.get(EPOCH_ITEM))

    def open_claim(self, nonce: str) -> str | None:
        """Write an OPEN item if there is none. Return the OPEN item's nonce, or None if there is a claim."""
        if self.write(CLAIM_ITEM, when(NO_ITEM), state=_OPEN, nonce=nonce):
            return nonce
        item = self.get(CLAIM_ITEM)
        if item is None or _claim_in(item) is not None:
            return None
        with _reading(CLAIM_ITEM):
            return str(attribute_value(item, "nonce", "S"))

    def replace_claim(self, nonce: str, claim: Claim) -> bool:
        """Replace the OPEN or CREATING item that has this nonce. Return whether the write succeeded."""
        return self._write_claim(claim, when("nonce = :nonce", nonce=nonce))

    def publish_addresses(self, claim: Claim) -> bool:
        """Update the addresses in this swarm's READY claim, or recreate the claim if it is missing."""
        expression = f"{NO_ITEM} OR #state = :open OR (#state = :state AND cluster_id = :cluster)"
        return self._write_claim(claim, when(expression, open=_OPEN, state="READY", cluster=claim.cluster_id))

    def take_epoch(self, holder: str) -> int | None:
        """Start the next epoch and return its number, or None if another node won the race."""
        item = self.get(EPOCH_ITEM)
        last = _epoch_in(item)
        condition = when(NO_ITEM) if item is None else when("#number = :last", last=last)
        return last + 1 if self.write(EPOCH_ITEM, condition, number=last + 1, holder=holder) else None

    def hold_epoch(self, holder: str, number: int) -> bool:
        """Renew the epoch. Return False if another leader has superseded it."""
        condition = when("#number = :number AND holder = :holder", number=number, holder=holder)
        return self.write(EPOCH_ITEM, condition, number=number, holder=holder)

    def read_asked(self) -> Requests:
        """Return the latest operator request and check, without their responses."""
        return self.read_request_items().requests()

    def read_request_items(self, extra: Sequence[str] = ()) -> TableItems:
        """Read the latest operator request and check, and the `extra` items, in one call."""
        return TableItems(self.get_many((*REQUEST_ITEMS, *extra)))

    def read_holds(self, pools: Sequence[str]) -> tuple[dict[str, PoolHold], Request | None]:
        """Return the autoscaling holds by pool name, and the roll in progress, if any."""
        items = TableItems(self.get_many([*map(hold_item, pools), ROLL_ITEM]))
        return items.holds(pools), items.roll()

    def write_answer(self, answer: StewardAnswer) -> bool:
        """Write the response to a request. Return False if a newer leader has already written one."""
        return self.write_fenced(ANSWER_ITEM, answer.to_json(), answer.epoch)

    def write_report(self, report: Report) -> None:
        """Write the report unless a later leader has written one."""
        self.write_fenced(REPORT_ITEM, report.to_json(), report.epoch)

    def write_scaling_report(self, report: ScalingReport) -> None:
        """Write the scaling report unless a later leader has written one."""
        self.write_fenced(SCALING_ITEM, report.to_json(), report.epoch)

    def write_node_report(self, item: str, report: NodeReport) -> None:
        """Write a node's report with a TTL."""
        self.write_expiring(item, report.to_json(), report.at)

    def write_round_trips(self, item: str, measured: RoundTrips) -> None:
        """Add a manager's round-trip times to its report, preserving any reported failure."""
        attributes: dict[str, Any] = {
            EXPIRES: int(measured.at) + KEEP_SECONDS,
            ROUND_TRIPS: measured.to_json(),
        }
        self.aws.set_attributes(self.table, item, typed(**attributes))

    def write_forecast(self, forecast: DrainForecast) -> None:
        """Write the response to a check. It has no side effects, so it needs no proof of leadership."""
        self.write(FORECAST_ITEM, document=shortened(forecast).to_json())

    def _write_claim(self, claim: Claim, condition: Condition) -> bool:
        write = partial(self.write, CLAIM_ITEM, condition, state=claim.state)
        if claim.ready:
            return write(cluster_id=claim.cluster_id, addresses=tuple(claim.addresses))
        return write(owner=claim.owner, nonce=claim.nonce, expiry=int(claim.expiry))


@contextmanager
def _reading(name: str) -> Iterator[None]:
    """Convert parsing errors in the block to Unknown, naming the item."""
    try:
        yield
    except (LookupError, TypeError, ValueError) as error:
        raise invalid_item(name, error) from error


def _parse_plan(document: str) -> Plan:
    try:
        return read_plan(document)
    except Failed as error:
        # Booting nodes and the leader wait for a usable plan, as they do during an AWS outage.
        raise Unknown(str(error)) from error


def _epoch_in(item: Item | None) -> int:
    if item is None:
        return 0
    with _reading(EPOCH_ITEM):
        return int(attribute_value(item, "number", "N"))


def _claim_in(item: Item | None) -> Claim | None:
    if item is None:
        return None
    with _reading(CLAIM_ITEM):
        state = attribute_value(item, "state", "S")
        if state == _OPEN:
            return None
        if state == "READY":
            listed = attribute_value(item, "addresses", "L")
            addresses = tuple(
                str(attribute_value({"addresses": entry}, "addresses", "S")) for entry in listed
            )
            return Claim(state, cluster_id=str(attribute_value(item, "cluster_id", "S")), addresses=addresses)
        if state == "CREATING":
            owner = str(attribute_value(item, "owner", "S"))
            nonce = str(attribute_value(item, "nonce", "S"))
            return Claim(state, owner=owner, nonce=nonce, expiry=float(attribute_value(item, "expiry", "N")))
        raise ValueError(f"state is {state!r:.40}, expected CREATING or READY")
