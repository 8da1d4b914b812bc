"""A restore starts no service on data that its stack has left."""

import json
from dataclasses import replace

import pytest

from quorate.agent.restore.outdated_data import find_outdated
from quorate.contract.restore import UNREADABLE, RecordedData, RestoreRequest
from quorate.placement.filters import satisfies
from quorate.placement.inputs import NodeInfo
from quorate.scaling.scale_labels import scale_labels
from quorate.swarm.state.held_services import held_spec
from quorate.swarm.state.job_runs import schedule_of
from quorate.swarm.state.reduced_count import intended_count
from quorate.swarm.state.services import SwarmService, constraints_of

from .applications import application, recorded
from .held_services import restore, spec
from .scheduler import RestoreScheduler

ON_RDS = {"shop_db", "shop_db-setup", "shop_web"}


def held(service_spec):
    return SwarmService("id", 2, held_spec(SwarmService("id", 1, service_spec)))


@pytest.mark.parametrize(
    ("backup", "today", "services"),
    [
        ({}, {"database": "db2"}, ON_RDS),
        ({}, {"database": None}, ON_RDS),
        ({"database": None}, {}, {"shop_db"}),
        ({}, {"uploads": "media"}, {"shop_files"}),
    ],
)
def test_only_the_users_of_outdated_data_are_held(backup, today, services):
    outdated = find_outdated(application(**backup), recorded(application(**today)), is_foreign=False)
    assert outdated.services == services
    assert "run `quorate deploy` with" in outdated.warnings[-1]


def test_a_stack_with_its_recorded_data_starts_with_a_warning_about_its_password():
    outdated = find_outdated(application(), recorded(application()), is_foreign=False)
    (warning,) = outdated.warnings
    assert not outdated.services and "password" in warning


@pytest.mark.parametrize("database", ["db", "db2"])
def test_both_sides_of_an_unfinished_switch_are_held(database):
    data = recorded(application(), pending=application("db2"))
    assert find_outdated(application(database), data, is_foreign=False).services == ON_RDS


@pytest.mark.parametrize(
    "data",
    [
        RecordedData({"shop": UNREADABLE}),
        RecordedData({"shop": '{"data": 1}'}),
        RecordedData(is_complete=False),
    ],
)
def test_an_unreadable_record_holds_every_application_service_that_has_data(data):
    services = [*application(), SwarmService("plain", 1, spec("plain", "data"))]
    assert find_outdated(services, data, is_foreign=False).services == {*ON_RDS, "shop_files", "shop_archive"}


def test_the_request_of_an_older_command_holds_nothing_and_warns():
    document = json.loads(RestoreRequest("r", 0).to_json())
    del document["data"]
    request = RestoreRequest.from_json(json.dumps(document))
    outdated = find_outdated(application(), request.data, is_foreign=False)
    assert not outdated.services and "not compared" in outdated.warnings[0]


def test_another_cluster_holds_the_users_of_rds_and_efs_even_without_a_record():
    outdated = find_outdated(application(), RecordedData(), is_foreign=True)
    assert outdated.services == {*ON_RDS, "shop_files"}
    assert "`quorate deploy --allow database-change`" in outdated.warnings[-1]


def test_the_command_for_an_environment_names_it():
    staging = application(stack="shop-staging", owner="0a1b/staging")
    outdated = find_outdated(staging, RecordedData(is_complete=False), is_foreign=False)
    assert "`quorate deploy --env staging`" in outdated.warnings[-1]


def test_a_backup_of_held_services_reports_them_again():
    relay, *others = application()
    services = [replace(relay, spec=held_spec(relay)), *others]
    assert find_outdated(services, RecordedData(), is_foreign=False).services == {"shop_db"}


@pytest.mark.parametrize("survivors", ["ab", ""])
def test_a_held_service_has_no_task_whether_or_not_workers_survive(survivors):
    swarm = RestoreScheduler("a", "b")
    swarm.add(spec("db", "data"), "a")
    swarm.add(spec("relay", replicas=2), "a", "b")
    swarm.add(spec("cache"), "b")
    assert restore(swarm, survivors, outdated={"db", "relay"}) == []
    assert [task.service for task in swarm.tasks()] == ["cache"]
    assert {task.service for task in swarm.runs} <= {"cache"}


@pytest.mark.parametrize(
    ("state", "wanted", "replicas"), [("complete", "shutdown", 1), ("pending", "running", 0)]
)
def test_only_an_unfinished_migration_is_held(state, wanted, replicas):
    swarm = RestoreScheduler("a")
    migration = spec("migrate")
    migration["TaskTemplate"]["RestartPolicy"] = {"Condition": "none"}
    swarm.add(migration, "a", state=state, wanted=wanted, template=migration["TaskTemplate"])
    restore(swarm, "a", outdated={"migrate"})
    assert swarm.read_service("migrate").replicas == replicas


def test_the_steward_has_no_reason_to_scale_a_held_service():
    labels = {"quorate.scale.min": "2", "quorate.reduced": "0/2", "quorate.stopped": "1/data"}
    service = held(spec("web", **labels))
    assert intended_count(service) == 0
    assert not scale_labels(service.labels) and "quorate.stopped" not in service.labels


def test_a_held_job_has_neither_a_schedule_nor_completions():
    job = held(spec("report", **{"quorate.job.schedule": "* * * * *"}) | {"Mode": {"ReplicatedJob": {}}})
    assert schedule_of(job) is None
    assert job.spec["Mode"]["ReplicatedJob"]["TotalCompletions"] == 0


@pytest.mark.parametrize("mode", ["Global", "GlobalJob"])
def test_a_held_global_service_fits_no_node(mode):
    service = held(spec("agent") | {"Mode": {mode: {}}})
    node = NodeInfo("a", "a", "10.0.0.1", "worker")
    assert service.is_global
    assert not all(satisfies(node, constraint) for constraint in constraints_of(service.spec))
