"""A service whose local data is on a worker that the restore has skipped does not start without it."""

import pytest

from quorate.contract.labels import LABEL_APP_PREFIX, LABEL_DISPOSABLE, LABEL_INSTANCE, LABEL_REPLICATED
from quorate.contract.reports import shortened_texts
from quorate.swarm.state.held_services import is_held
from quorate.swarm.state.pins import Pin, with_pin
from quorate.swarm.state.stacks import LABEL_STACK

from .held_services import restore, spec, start
from .scheduler import RestoreScheduler

REPLICATED = {LABEL_REPLICATED: "true"}


@pytest.fixture
def swarm():
    return RestoreScheduler("a", "b", "c")


@pytest.mark.parametrize(("homes", "labels"), [("c", {}), ("bc", {}), ("cc", REPLICATED)])
def test_a_service_with_data_on_a_skipped_worker_is_held(swarm, homes, labels):
    swarm.add(spec("db", "rows", len(homes), **labels), *homes)
    swarm.add(spec("web"), "c")

    hold = start(swarm, "ab", skipped="c")

    assert [task.service for task in swarm.runs] == ["web"]
    assert hold.stopped == {"db"} and is_held(swarm.read_service("db").spec)
    (warning,) = hold.warnings
    assert "i-c" in warning


@pytest.mark.parametrize(
    ("service", "homes"),
    [
        (spec("db", "rows", **{LABEL_DISPOSABLE: "true"}), "c"),
        (spec("db", ""), "c"),
        (spec("db", "rows", 2, **REPLICATED), "bc"),
    ],
)
def test_a_service_that_loses_nothing_with_a_skipped_worker_starts(swarm, service, homes):
    swarm.add(service, *homes)

    restore(swarm, "ab", skipped="c")

    assert "b" in swarm.placement("db") or swarm.placement("db") == ["a"]
    assert swarm.read_service("db").spec == service


def test_a_service_that_has_left_a_skipped_worker_since_the_backup_starts(swarm):
    swarm.add(spec("db", "rows"), "c")

    assert restore(swarm, "ab", reported={"b": ["db.1"]}, skipped="c") == []

    assert swarm.placement("db") == ["b"]


def test_a_pinned_service_waits_for_a_skipped_worker_without_a_hold(swarm):
    pinned = with_pin(spec("db", "rows"), Pin(LABEL_INSTANCE, "i-c"))
    swarm.add(pinned, "c")

    restore(swarm, "ab", skipped="c")

    assert swarm.read_service("db").spec == pinned


@pytest.mark.parametrize(
    ("labels", "command"),
    [
        ({}, "docker service update --label-rm quorate-held --replicas 2 db"),
        ({LABEL_STACK: "shop"}, "quorate cluster deploy shop FILE"),
        ({LABEL_STACK: "shop", f"{LABEL_APP_PREFIX}project": "shop"}, "quorate deploy"),
        ({LABEL_STACK: "shop-qa", f"{LABEL_APP_PREFIX}project": "shop/qa"}, "quorate deploy --env qa"),
    ],
)
def test_the_warning_has_the_command_that_releases_the_service(swarm, labels, command):
    swarm.add(spec("db", "rows", 2, **labels), "b", "c")

    (warning,) = shortened_texts(restore(swarm, "ab", skipped="c"))

    assert f"`{command}`" in warning
