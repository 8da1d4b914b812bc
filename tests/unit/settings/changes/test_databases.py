"""The rules for `databases`, alone and against the instances that exist."""

from dataclasses import replace
from datetime import UTC, datetime

import pytest

from quorate.contract.databases import database_name, instance_identifier
from quorate.settings.changes.database_inheritance import (
    expected_settings,
    plan_inheritance,
    recorded_inheritance,
)
from quorate.settings.changes.databases import (
    DeployedDatabases,
    StoredDatabase,
    database_change_problems,
    ignored_restores,
    unsent_limits,
)
from quorate.settings.database_alarms import database_alarms
from quorate.settings.parsing import parse_arguments
from quorate.settings.problems import SettingsRefused

ZONES = ["use1-az1", "use1-az2"]
NOW = datetime(2027, 1, 10, tzinfo=UTC)
STORED = {"shop": StoredDatabase("final", 17, 20)}
GROWN = {"shop": StoredDatabase("grown", 17, 195, tags={"quorate:max-size": "200"}, max_gib=200)}
RAISED_IN_CONSOLE = {"shop": replace(GROWN["shop"], max_gib=500)}


def settings(name="shop", zones=ZONES, **keys):
    base = {"image": "ami-12345678", "managers": 1, "survive": "none", "zones": zones}
    return parse_arguments(base | {"databases": {name: {"version": 17, **keys}}}, "blue")


@pytest.mark.parametrize(
    ("keys", "message"),
    [
        ({"zones": ZONES[:1]}, "two zones"),
        ({"name": "a--b"}, "single hyphens"),
        ({"version": 17.2}, "major version"),
        ({"size": 200}, "at least 220"),
        ({"restore": {}}, "either from"),
        ({"restore": {"snapshot": "a", "time": NOW}}, "either from"),
        ({"restore": {"from": "shop"}}, "another database"),
        ({"restore": {"from": "old", "time": "2027-01-05 09:30"}}, "with its zone"),
        # Pulumi passes this for an unquoted time, whether or not it ends in Z.
        ({"restore": {"from": "old", "time": "2027-01-05 09:30:00 +0000 UTC"}}, "quoted time"),
        ({"maintenanceWindow": "sun:04:00-sun:04:29"}, "30 minutes"),
        ({"maintenanceWindow": "sun:04:00-sun:03:00"}, "30 minutes"),
        ({"maintenanceWindow": "Sunday 4am"}, "such as sun"),
    ],
)
def test_invalid_keys_are_refused(keys, message):
    with pytest.raises(SettingsRefused, match=message):
        settings(**keys)


@pytest.mark.parametrize(
    ("keys", "deployed", "refused"),
    [
        ({}, {"last_snapshots": STORED}, ["restore"]),
        ({"restore": {"snapshot": "older"}}, {"last_snapshots": STORED, "sources": STORED}, ["restore"]),
        ({"restore": {"snapshot": "final"}}, {"last_snapshots": STORED, "sources": STORED}, []),
        ({"restore": {"from": "gone"}}, {}, ["restore"]),
        ({"restore": {"from": "gone"}}, {"instances": STORED}, []),
        ({"restore": {"from": "old", "time": "2027-01-01T00:00Z"}}, {"sources": STORED}, ["time"]),
        ({"restore": {"from": "old", "time": "2027-01-10T01:00+02:00"}}, {"sources": STORED}, []),
        (
            {"restore": {"snapshot": "a"}},
            {"sources": {"shop": StoredDatabase("a", 16, 50, False)}},
            ["version", "restore"],
        ),
        ({"restore": {"snapshot": "a"}}, {"sources": {"shop": StoredDatabase("a", 17, 190)}}, ["maxSize"]),
        ({"maxSize": 210}, {"instances": GROWN}, ["maxSize"]),
        ({"maxSize": 215}, {"instances": GROWN}, []),
        ({"maxSize": 200}, {"instances": GROWN}, []),
        ({"maxSize": 200}, {"instances": RAISED_IN_CONSOLE}, []),
        ({"maxSize": 210}, {"instances": RAISED_IN_CONSOLE}, ["maxSize"]),
        ({"maxSize": 200}, {"instances": {"shop": replace(RAISED_IN_CONSOLE["shop"], tags={})}}, []),
        ({"maxSize": 195}, {"instances": GROWN}, []),
        ({"size": 21}, {"instances": STORED}, ["size"]),
        ({"zones": ["use1-az1", "use1-az4"]}, {"instances": STORED}, ["zones"]),
    ],
)
def test_a_change_must_fit_the_stored_data(keys, deployed, refused):
    problems = database_change_problems(settings(**keys), DeployedDatabases(**deployed), ZONES, NOW)

    assert [problem.key.rpartition(".")[2] for problem in problems] == refused


def test_a_tight_limit_that_only_a_refresh_would_send_gets_a_warning():
    (warning,) = unsent_limits(settings(maxSize=200), DeployedDatabases(instances=RAISED_IN_CONSOLE))

    assert "at least 215" in warning
    assert not list(unsent_limits(settings(maxSize=215), DeployedDatabases(instances=RAISED_IN_CONSOLE)))
    assert not list(unsent_limits(settings(maxSize=200), DeployedDatabases(instances=GROWN)))


@pytest.mark.parametrize(
    "time",
    [
        "2027-01-05 09:30:00 UTC",
        "2027-01-05 09:30 utc",
        "2027-01-05t09:30:00z",
        "2027-01-05 10:30 +01:00",
        "20270105T093000Z",
        datetime(2027, 1, 5, 9, 30, tzinfo=UTC),
    ],
)
def test_a_restore_time_is_converted_to_utc(time):
    keys = settings(restore={"from": "old", "time": time}).databases["shop"]

    assert keys.restore.time == "2027-01-05T09:30:00Z"


@pytest.mark.parametrize(
    ("time", "misread"),
    [("2027-01-05-09-15", "2027-01-06T00:00:00Z"), ("2027-01-05 09+01:00", "2027-01-05T08:00:00Z")],
)
def test_an_ambiguous_time_is_refused_only_for_a_new_instance(time, misread):
    restoring = settings(restore={"from": "old", "time": time})
    existing = DeployedDatabases(instances=STORED, origins={"shop": f"old at {misread}"})

    (problem,) = database_change_problems(restoring, DeployedDatabases(sources=STORED), ZONES, NOW)

    assert "with its zone" in str(problem)
    assert not list(database_change_problems(restoring, existing, ZONES, NOW))
    assert not list(ignored_restores(restoring, existing))


@pytest.mark.parametrize(
    ("keys", "threshold"),
    [
        ({}, 64),
        ({"parameters": {"max_connections": 50}}, 40),
        ({"class": "db.m7g.large"}, 652),
        ({"class": "db.r7g.2xlarge"}, 4000),
    ],
)
def test_the_connections_alarm_follows_the_limit(keys, threshold):
    alarms = {alarm.metric: alarm for alarm in database_alarms(settings(**keys).databases["shop"])}

    assert alarms["DatabaseConnections"].threshold == threshold


def test_the_cost_estimate_uses_an_inherited_class():
    expected = expected_settings(settings(), {"shop": {"inherited": {"class": "db.t4g.large"}}})

    assert expected.databases["shop"].instance_class == "db.t4g.large"


def test_an_instance_that_an_older_release_restored_inherits_nothing():
    restored = settings(restore={"from": "old"})
    source = StoredDatabase("old", 17, 20, tags={"quorate:class": "db.m7g.large"})
    recorded = recorded_inheritance({"shop": {"restoredFrom": "old at the latest time"}})
    deployed = DeployedDatabases(instances=STORED, sources={"shop": source}, inherited=recorded)

    assert plan_inheritance(restored, deployed) == {"shop": {}}


def test_adding_restore_to_an_existing_database_says_that_nothing_is_restored():
    restoring = settings(restore={"snapshot": "a"})

    assert "not restored" in next(ignored_restores(restoring, DeployedDatabases(origins={"shop": ""})))
    assert not list(ignored_restores(restoring, DeployedDatabases(origins={"shop": "a"})))


def test_clusters_with_similar_names_do_not_own_each_others_instances():
    identifier = instance_identifier("shop-prod", "main")

    assert [database_name(name, identifier) for name in ("shop-prod", "shop_prod", "shop")] == [
        "main",
        "",
        "",
    ]
    assert len(instance_identifier("a" * 56, "b" * 30)) == 63
