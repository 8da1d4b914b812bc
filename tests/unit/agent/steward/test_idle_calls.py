"""An idle cluster makes few AWS calls, because each one that CloudTrail records costs money."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from typing import Any

import pytest

from ..model.world import World

MINUTES = 60
# https://docs.aws.amazon.com/awscloudtrail/latest/userguide/logging-data-events-with-cloudtrail.html
DATA_EVENTS = {"get_item", "batch_get_item", "put_item"}
EVENTS_OF = {"get_parameter": 2}  # the parameter, and its decryption by KMS


def calls_of_an_idle_hour(*, spot: bool = False) -> Counter[str]:
    """Return how often each operation was called during an idle hour."""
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


@pytest.mark.slow
def test_an_idle_cluster_makes_at_most_12_api_and_40_table_calls_a_minute() -> None:
    calls = calls_of_an_idle_hour()
    management = {
        name: count * EVENTS_OF.get(name, 1) for name, count in calls.items() if name not in DATA_EVENTS
    }
    assert 0 < sum(management.values()) <= 12 * MINUTES, management
    table = {name: count for name, count in calls.items() if name in DATA_EVENTS}
    assert 0 < sum(table.values()) <= 40 * MINUTES, table
    assert table["put_item"] <= 3 * MINUTES, "an idle leader writes only its proof, report and node list"


@pytest.mark.slow
def test_the_leader_polls_spot_requests_every_five_seconds_only_if_it_has_spot_nodes() -> None:
    operation = "describe_spot_instance_requests"
    assert calls_of_an_idle_hour()[operation] == 0
    assert 11 * MINUTES <= calls_of_an_idle_hour(spot=True)[operation] <= 12 * MINUTES
