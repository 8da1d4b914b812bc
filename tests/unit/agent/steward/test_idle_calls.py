"""An idle cluster makes few calls: an account pays for each that CloudTrail records, month after month."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from typing import Any

from ..model.world import World

MINUTES = 60
# https://docs.aws.amazon.com/awscloudtrail/latest/userguide/logging-data-events-with-cloudtrail.html
DATA_EVENTS = {"get_item", "batch_get_item", "put_item"}
EVENTS_OF = {"get_parameter": 2}  # the parameter, and its decryption by KMS


def calls_of_an_idle_hour(*, spot: bool = False) -> Counter[str]:
    """Returns how often each operation was called in an hour in which nothing happened."""
    world = World((2, 2, 1), workers=3, spot=spot)
    calls: Counter[str] = Counter()
    issued = world.witness.issued

    def count(operation: str, arguments: Mapping[str, Any]) -> None:
        calls[operation] += 1
        issued(operation, arguments)

    world.witness.issued = count  # type: ignore[method-assign]
    try:
        world.do(do="launch")
        world.do(do="expect whole")
        world.do(do="wait", seconds=120)
        calls.clear()
        before = world.witness.changes
        world.do(do="wait", seconds=60 * MINUTES)
        assert not world.troubles() and world.witness.changes == before
    finally:
        world.close()
    return calls


def test_an_idle_cluster_makes_at_most_twelve_management_events_and_forty_table_calls_a_minute() -> None:
    calls = calls_of_an_idle_hour()
    management = {
        name: count * EVENTS_OF.get(name, 1) for name, count in calls.items() if name not in DATA_EVENTS
    }
    assert 0 < sum(management.values()) <= 12 * MINUTES, management
    table = {name: count for name, count in calls.items() if name in DATA_EVENTS}
    assert 0 < sum(table.values()) <= 40 * MINUTES, table
    assert table["put_item"] <= 2 * MINUTES, "while all is well only the report is written, after its proof"


def test_where_there_are_spot_instances_their_requests_are_looked_at_every_five_seconds() -> None:
    asked = "describe_spot_instance_requests"
    assert calls_of_an_idle_hour()[asked] == 0
    assert 11 * MINUTES <= calls_of_an_idle_hour(spot=True)[asked] <= 12 * MINUTES
