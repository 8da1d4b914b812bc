"""After a restore, no service keeps writing to the old instance's own address unnoticed."""

import pytest

from quorate.app.database.clients import variables_of
from quorate.app.database.transition import Transition
from quorate.app.deployed.record import StackData
from quorate.swarm.state.job_runs import run_spec
from quorate.timestamps import format_timestamp

from ....memory_swarm.cluster import service
from .managed_databases import CONSENT, _databases, assert_refused, hosts, services
from .stack_project import StackProject

__all__ = ["_databases"]


def with_report(host, version="1"):
    variables = {"URL": f"postgres://bi@{host}:5432/shop", "OTHER": "other-main.test", "VERSION": version}
    return services() | {"report": service(environment=variables)}


def report_variables(shop):
    (task,) = (task for task in shop.swarm.tasks if (task.name, task.state) == ("shop_report", "running"))
    return task.env


def restore(shop):
    shop.sleep(4)
    return shop.run("data", "restore", "--time", format_timestamp(shop.swarm.now - 2), "--yes")


@pytest.fixture(autouse=True)
def _project(shop, monkeypatch, _databases):
    StackProject(shop, monkeypatch)


def test_a_direct_client_follows_a_restore_and_a_rollback_keeps_it_there(shop):
    shop.given(with_report("main.test"))
    shop.given(with_report("main.test", version="2"))

    result = restore(shop)

    (host,) = hosts(shop)
    assert result.code == 0, result.output
    assert report_variables(shop)["URL"] == f"postgres://bi@{host}:5432/shop"
    assert report_variables(shop)["OTHER"] == "other-main.test"

    shop.succeed("rollback", "1")
    assert report_variables(shop)["URL"] == f"postgres://bi@{host}:5432/shop"


def test_a_release_needs_consent_once_to_return_a_client_to_the_old_instance(shop):
    shop.given(with_report("main.test"))
    restore(shop)

    assert_refused(shop.run("deploy"), "report would connect to database main")

    shop.succeed("deploy", CONSENT)
    shop.succeed("deploy")
    assert "@main.test" in report_variables(shop)["URL"]


def test_a_restore_finishes_and_fails_if_another_stack_keeps_the_old_address(shop):
    shop.given(services())
    shop.deploy(shop.file({"report": service(environment={"PGHOST": "main.test"})}), stack="bi")

    result = restore(shop)

    assert_refused(result, "bi_report")
    assert hosts(shop) != {"main.test"} and "web 1" in shop.running()


def test_a_migration_with_the_old_address_fails_the_restore_and_is_not_released(shop):
    files = services() | {"migrate": service(script="true", environment={"PGHOST": "main.test"})}
    files["web"]["depends_on"] = {"migrate": {"condition": "service_completed_successfully"}}
    shop.given(files)

    assert_refused(restore(shop), "still have the address of database main: shop_migrate")

    assert len(shop.runs("shop_migrate")) == 1
    assert_refused(shop.run("deploy", "--rerun=migrate"), "migrate would connect to database main")


def test_an_earlier_run_of_a_scheduled_job_does_not_fail_the_restore(shop):
    schedule = {"mode": "replicated-job", "labels": {"quorate.job.schedule": "0 3 * * *"}}
    dump = service(script="true", environment={"PGHOST": "main.test"}, deploy=schedule)
    shop.given(services() | {"dump": dump})
    (job,) = (found for found in shop.engine.services() if found.name == "shop_dump")
    shop.engine.create_service(run_spec(job, number=1, due=shop.swarm.now))

    result = restore(shop)

    assert result.code == 0 and "shop_dump-run-1 has" not in result.output, result.output
    assert variables_of(shop.engine.stack("shop").specs["shop_dump"])["PGHOST"] in hosts(shop)


def test_a_release_that_leaves_an_instance_names_the_client_that_stays_on_it(shop):
    shop.given(with_report("main.test"))

    result = shop.release(with_report("main.test") | services("copy"))

    assert_refused(result, "report would connect to database main")


def test_a_release_that_finishes_an_interrupted_restore_leaves_no_client_behind(shop):
    def interrupt(*_arguments):
        raise KeyboardInterrupt

    shop.given(with_report("main.test"))
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(StackData, "finish", interrupt)
        patch.setattr(Transition, "lockouts", interrupt)
        assert restore(shop).code == 130

    assert_refused(shop.run("deploy"), "report would connect to database main")
