"""A roll replaces every outdated node, each only after its successor is a healthy target."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Mapping
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from quorate.cluster.pools import roll as roll_pool
from quorate.cluster.pools import scale as scale_pool
from quorate.cluster.pools.group import Launch, PoolInstance
from quorate.cluster.pools.roll import Pace
from quorate.contract.forecasts import DrainForecast
from quorate.contract.reports import Report, ReportedPool
from quorate.contract.requests import Request
from quorate.errors import Failed
from quorate.swarm.state.pool_size import PoolSize

OLD, NEW = Launch("ami-old", "1"), Launch("ami-new", "2")
BEGIN = datetime(2026, 1, 1, tzinfo=UTC)


@pytest.fixture(autouse=True)
def _no_data(monkeypatch):
    """Allow every roll. test_safety.py runs the real checks."""

    def allow(table, pool, request, instances, **_):
        return DrainForecast("", chosen={instance: instance for instance in instances})

    monkeypatch.setattr(roll_pool, "request_termination_check", allow)


class IdleTable:
    """The table of a cluster without other requests."""

    remembered: Request | None = None

    def request(self) -> None: ...

    def answer(self) -> None: ...

    def report(self) -> Report:
        return Report(time.time(), "swarm", "m1", 1, 2, "zone")

    def roll(self) -> Request | None:
        return self.remembered

    def begin_roll(self, roll: Request) -> bool:
        self.remembered = roll
        return True

    def end_roll(self, roll: Request) -> None:
        self.remembered = None


class Pool:
    """A pool whose group launches instances immediately."""

    pool, cluster, name = "general", "quorate-test", "quorate-test-worker-general"

    def __init__(self, size: int) -> None:
        self.launched, self.desired = size, size
        self.there = {f"i-{number}": OLD for number in range(1, size + 1)}

    def size(self) -> PoolSize:
        return PoolSize(self.desired, 1, self.desired + 9, dict.fromkeys(self.there, "InService"))

    def next_launch(self) -> Launch:
        return NEW

    def warm_instances(self) -> tuple[PoolInstance, ...]:
        return ()

    def instances(self) -> tuple[PoolInstance, ...]:
        return tuple(
            PoolInstance(instance, instance, "a", BEGIN + timedelta(seconds=int(instance[2:])), launch)
            for instance, launch in self.there.items()
        )

    def set_desired(self, count: int) -> None:
        self.desired = count
        while len(self.there) < count:
            self.launched += 1
            self.there[f"i-{self.launched}"] = NEW

    def end(self, instance: str, *, replaced: bool = False) -> None:
        del self.there[instance]
        self.desired -= not replaced


def test_a_roll_also_replaces_a_node_that_is_missing_from_the_status_report(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    table, pool = IdleTable(), Pool(3)
    reported = [{"i-1": True, "i-2": True}]

    def states(*_: object) -> Mapping[str, bool]:
        return reported.pop() if reported else dict.fromkeys(pool.there, True)

    def drained(
        _: object, group: Pool, departing: Mapping[str, str], *_more: object, replaced=False, **_options
    ) -> None:
        for instance in departing:
            group.end(instance, replaced=replaced)

    monkeypatch.setattr(scale_pool, "reported_nodes", states)
    monkeypatch.setattr(roll_pool, "reported_nodes", lambda *_: dict.fromkeys(pool.there, True))
    monkeypatch.setattr(roll_pool, "drain_and_terminate", drained)
    arguments: Any = table, pool, Pace(bake_seconds=0.0), Request("r", "roll", seconds=5), lambda *_: None

    done = roll_pool.roll_pool(*arguments)

    assert sorted(done.went) == ["i-1", "i-2", "i-3"]
    assert set(pool.there.values()) == {NEW} and len(pool.there) == 3


@pytest.mark.parametrize(
    ("size", "largest", "batches"), [(6, 8, [1, 1, 2, 2]), (6, 10, [1, 2, 2, 1]), (5, 7, [1, 2, 2])]
)
def test_a_roll_near_the_pools_max_uses_spare_nodes_first_if_that_adds_no_batch(
    monkeypatch, size, largest, batches
):
    pool, drained = Pool(size), []
    pool.size = lambda: PoolSize(pool.desired, 1, largest, dict.fromkeys(pool.there, "InService"))

    def drain(_table, _pool, departing, *_more, **_options):
        assert size + len(departing) <= len(pool.there) <= largest
        drained.append(len(departing))
        for instance in departing:
            pool.end(instance)

    monkeypatch.setattr(roll_pool, "drain_and_terminate", drain)
    roll_pool.roll_pool(BalancedTable(pool, 0), pool, Pace(2, 0.0), Request("r", "roll"), lambda *_: None)
    assert (drained, list(pool.there.values())) == (batches, [NEW] * size)


@pytest.mark.parametrize(
    ("zones", "while_draining"),
    [("abca", [3, 3]), ("abab", [4, 3])],
    ids=["last in its zone", "not the last"],
)
def test_no_node_is_launched_while_the_last_one_of_a_zone_is_drained(monkeypatch, zones, while_draining):
    """`zones` has the zone of each instance, in the order of their launch."""
    pool, sizes = Pool(2), []
    in_one_zone = pool.instances
    pool.instances = lambda: tuple(replace(node, zone=zones[int(node.id[2:]) - 1]) for node in in_one_zone())

    def drain(_table, _pool, departing, *_more, **_options):
        sizes.append(len(pool.there))
        for instance in departing:
            pool.end(instance)

    monkeypatch.setattr(roll_pool, "drain_and_terminate", drain)
    roll_pool.roll_pool(BalancedTable(pool, 0), pool, Pace(1, 0.0), Request("r", "roll"), lambda *_: None)

    assert (sizes, list(pool.there.values())) == (while_draining, [NEW] * 2)


def test_a_batch_empties_a_zone_even_if_none_of_its_nodes_is_the_last_there():
    pool = Pool(3)
    nodes = [replace(node, zone=zone) for node, zone in zip(pool.instances(), "aab", strict=True)]
    pool.instances = lambda: nodes

    assert roll_pool._empties_zone(pool, ["i-1", "i-2"])
    assert not roll_pool._empties_zone(pool, ["i-1"])


class BalancedTable(IdleTable):
    """The table of a cluster whose new nodes become healthy targets after a number of leader reports."""

    def __init__(self, pool: Pool, reports: int) -> None:
        self.pool, self.reports = pool, reports
        self.seen: Counter[str] = Counter()
        self.went: dict[str, list[str]] = {}

    def unhealthy(self) -> list[str]:
        return [
            instance
            for instance, launch in self.pool.there.items()
            if launch == NEW and self.seen[instance] < self.reports
        ]

    def report(self) -> Report:
        self.seen.update(self.pool.there.keys())
        pools = (ReportedPool("general", dict.fromkeys(self.pool.there, True)),)
        awaited = dict.fromkeys(self.unhealthy(), "listener http counts it unhealthy")
        return Report(time.time(), "swarm", "m1", 1, 2, "zone", pools=pools, awaited=awaited)


def balanced(monkeypatch: pytest.MonkeyPatch, reports: int) -> tuple[Any, Any]:
    """Return a table and a pool of three. The table's `went` records the healthy nodes at each drain."""
    pool = Pool(3)
    table = BalancedTable(pool, reports)

    def drained(
        _: object, group: Pool, departing: Mapping[str, str], *_more: object, replaced=False, **_options
    ) -> None:
        for instance in departing:
            table.went[instance] = [
                other for other in pool.there if other not in {instance, *table.unhealthy()}
            ]
            group.end(instance, replaced=replaced)

    monkeypatch.setattr(roll_pool, "drain_and_terminate", drained)
    monkeypatch.setattr(scale_pool, "POLL_SECONDS", 0.0)
    return table, pool


def test_a_roll_drains_no_old_node_until_a_new_one_is_a_healthy_load_balancer_target(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    table, pool = balanced(monkeypatch, reports=30)
    roll_pool.roll_pool(table, pool, Pace(bake_seconds=0.0), Request("r", "roll"), lambda *_: None)
    assert {instance: len(healthy) for instance, healthy in table.went.items()} == {
        "i-1": 3,
        "i-2": 3,
        "i-3": 3,
    }


def test_a_roll_terminates_an_unhealthy_canary_node_and_keeps_the_old_nodes(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    table, pool = balanced(monkeypatch, reports=10**9)
    with pytest.raises(Failed, match=r"i-4: listener http counts it unhealthy.*The old nodes .* were kept"):
        roll_pool.roll_pool(table, pool, Pace(), Request("r", "roll", seconds=0.05), lambda *_: None)
    assert sorted(pool.there) == ["i-1", "i-2", "i-3"]


def test_scale_out_finishes_when_the_new_load_balancer_targets_are_healthy(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    table, pool = balanced(monkeypatch, reports=30)
    messages: list[str] = []
    scale_pool.scale_pool(table, pool, 4, Request("r", "scale"), lambda _, text: messages.append(text))
    assert not table.unhealthy()
    assert messages[-1] == "is not a healthy target yet: listener http counts it unhealthy"
