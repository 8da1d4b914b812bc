"""`data restore --time` reads the instance that served then, however many releases have followed."""

from dataclasses import replace

import pytest

from quorate.app.database import switch
from quorate.app.deployed.record import StackData
from quorate.client.data_records.store import RecordStore
from quorate.deploy.revisions.store import LABEL_REVISION_OF
from quorate.deploy.write.rollout import Rollout
from quorate.swarm.data.periods import Period, instance_at, pruned
from quorate.swarm.data.record import CONTAINER, DataRecord, database
from quorate.timestamps import format_timestamp

from ....memory_swarm.cluster import service
from ....memory_swarm.interruptions import has_task, run_until
from ..checkouts import builds, built
from ..release_services import MIGRATED
from .managed_databases import CONSENT, _databases, assert_refused, hosts, services
from .old_role import old_role
from .stack_project import STACK_FILE, StackProject

__all__ = ["_databases", "builds"]

slow = pytest.mark.slow


@pytest.fixture
def project(shop, monkeypatch):
    """Return a project with the instances `main` and `copy`."""
    project = StackProject(shop, monkeypatch)
    project.file.write_text(f"{STACK_FILE}    copy: {{version: 17}}\n")
    project.pulumi.apply("up")
    return project


@pytest.fixture
def store(shop):
    return RecordStore(shop.table.session, shop.table.cluster)


def moment(shop):
    shop.sleep(4)
    time = format_timestamp(shop.swarm.now - 2)
    shop.sleep(2)
    return time


def serve(shop, instance):
    """Release on an instance, and return a time at which it has served."""
    shop.given(services(instance), CONSENT)
    return moment(shop)


def check(shop, time, *options):
    return shop.run("data", "restore", "--time", time, "--check", "--json", *options)


def source(shop, time, *options):
    result = check(shop, time, *options)
    assert result.code == 0, result.output
    return result.document["source"]


def prune_revisions(shop, keep=()):
    *earlier, _ = sorted(shop.engine.configs(LABEL_REVISION_OF, "shop"), key=lambda config: config.version)
    for config in earlier:
        if int(config.name.rpartition(".")[2]) not in keep:
            shop.engine.remove_config(config)


def write_as_earlier_version(store):
    store.write("shop", replace(store.read("shop"), periods=()))


def interrupt(*_arguments, **_options):
    raise KeyboardInterrupt


@slow
def test_a_time_is_restored_from_the_instance_that_served_nine_releases_ago(shop, project):
    serve(shop, "main")
    served = shop.succeed("data", "restore", "--time", moment(shop), "--yes", "--json").document["database"]
    time = moment(shop)
    shop.succeed("data", "restore", "main", "--yes")
    for number in range(9):
        shop.given(services(web=service(f"release-{number}")))

    name = shop.succeed("data", "restore", "--time", time, "--yes", "--json").document["database"]

    assert project.databases[name]["restore"]["from"] == served


def test_the_record_names_the_source_without_any_revision_of_that_time(shop, project):
    times = [serve(shop, instance) for instance in ("main", "copy", "main")]
    prune_revisions(shop)

    assert [source(shop, time) for time in times] == ["main", "copy", "main"]
    assert "database copy served shop_db at" in check(shop, times[1], "--from", "main").stderr


def test_a_time_before_the_record_needs_from_if_several_instances_existed(shop, project, store):
    serve(shop, "main")
    time = serve(shop, "copy")
    serve(shop, "main")
    write_as_earlier_version(store)
    assert source(shop, time) == "copy"
    later = serve(shop, "main")
    prune_revisions(shop, keep=[1])

    assert_refused(check(shop, time), "It can be copy or main")

    assert source(shop, later) == "main"
    assert "used: copy, main" in check(shop, time, "--from", "other").stderr
    assert shop.run("data", "restore", "copy", "--from", "main").code == 2
    result = shop.succeed("data", "restore", "--time", time, "--from", "copy", "--yes", "--json")
    assert project.databases[result.document["database"]]["restore"]["from"] == "copy"


@slow
def test_the_only_instance_that_remains_of_an_older_record_gets_a_warning(shop, project, store):
    time = serve(shop, "main")
    serve(shop, "copy")
    shop.succeed("data", "delete", "main", "--yes")
    prune_revisions(shop)
    assert_refused(check(shop, time), "no existing RDS instance served")
    write_as_earlier_version(store)

    assert "only copy can be restored" in check(shop, time).stderr


@slow
def test_no_instance_is_restored_for_a_time_at_which_a_container_served(shop, project):
    time = serve(shop, "")
    serve(shop, "main")
    prune_revisions(shop)

    assert_refused(check(shop, time), "no existing RDS instance served")


@pytest.mark.parametrize(
    ("owner", "step", "served"),
    [
        pytest.param(switch, "_stop", "main", marks=slow),
        (Rollout, "start", "main"),
        (StackData, "finish", "copy"),
    ],
)
def test_an_interrupted_switch_counts_once_it_has_written_the_relay(shop, project, owner, step, served):
    serve(shop, "main")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(owner, step, interrupt)
        assert shop.release(services("copy"), CONSENT).code == 130
    time = moment(shop)
    later = serve(shop, "copy")
    prune_revisions(shop)

    assert [source(shop, time), source(shop, later)] == [served, "copy"]


@slow
def test_a_failed_release_that_stays_on_its_new_instance_has_switched(shop, project):
    before = serve(shop, "main")
    assert shop.release(services("copy", web=service(script="exit 1")), CONSENT).code == 1
    after = moment(shop)
    prune_revisions(shop, keep=range(2, 9))

    assert hosts(shop) == {"copy.test"}
    assert [source(shop, before), source(shop, after)] == ["main", "copy"]


@slow
def test_a_role_that_cannot_write_the_record_still_stores_its_switch(shop, project):
    serve(shop, "main")
    with old_role(shop):
        time = serve(shop, "copy")
    serve(shop, "main")
    prune_revisions(shop)

    assert source(shop, time) == "copy"


def test_a_switch_that_no_command_has_recorded_restarts_the_list(shop, project, store):
    serve(shop, "main")
    unaware = store.read("shop")
    time = serve(shop, "copy")
    store.write("shop", unaware)
    serve(shop, "copy")
    prune_revisions(shop)

    assert_refused(check(shop, time), "It can be copy or main")


def test_a_begun_restore_is_not_continued_from_another_source(shop, project, monkeypatch):
    serve(shop, "main")
    command = ("data", "restore", "--time", serve(shop, "copy"), "--yes")
    with monkeypatch.context() as patch:
        patch.setattr(project.pulumi, "apply", interrupt)
        assert shop.run(*command, "--from", "main").code == 130

    assert_refused(shop.run(*command), "Continue it with `--from main`")


def test_a_restore_that_has_written_the_relay_continues_only_from_its_source(shop, project):
    serve(shop, "main")
    command = ("data", "restore", "--time", serve(shop, "copy"), "--yes", "--from")
    run_until(shop, lambda: any("copy-" in str(host) for host in hosts(shop)), "ctrl-c", *command, "main")

    assert_refused(shop.run(*command, "copy"), "Continue it with `--from main`")

    shop.succeed(*command, "main")


def test_a_time_after_a_killed_switch_and_before_the_record_needs_from(shop, project, store):
    def has_switched():
        replicas = shop.swarm.service("shop_web").spec["Mode"]["Replicated"]["Replicas"]
        return "copy.test" in hosts(shop) and replicas > 0

    serve(shop, "main")
    shop.write(services("copy"))
    run_until(shop, has_switched, "kill", "deploy", CONSENT)
    shop.sleep(7200)
    time = moment(shop)
    shop.given(services("copy", web=service("2")), CONSENT)
    write_as_earlier_version(store)

    assert_refused(check(shop, time), "It can be copy or main")


@pytest.mark.parametrize(
    ("command", "ending", "is_repeated"),
    [
        ("rollback", "ctrl-c", True),
        pytest.param("rollback", "ctrl-c", False, marks=slow),
        pytest.param("rollback", "kill", True, marks=slow),
        pytest.param("deploy", "ctrl-c", False, marks=slow),
    ],
)
def test_a_restore_keeps_an_interrupted_release_that_serves(shop, project, command, ending, is_repeated):
    shop.given(services(web=service("good")), CONSENT)
    restore = ("data", "restore", "--time", moment(shop), "--yes")
    shop.given(services(web=service("harmful")))
    shop.write(services(web=service("good")))
    run_until(shop, has_task(shop, "shop_web", "good", "running"), ending, command)
    shop.sleep(7200)
    if is_repeated:
        run_until(shop, lambda: any("main-" in str(host) for host in hosts(shop)), "ctrl-c", *restore)

    shop.succeed(*restore)

    assert [task for task in shop.running() if "web" in task] == ["web good"]


@pytest.mark.slow
def test_a_restore_of_a_stopped_application_says_that_it_uses_the_last_good_release(shop, project):
    shop.given(services(web=service("untried")), CONSENT)
    shop.given(services(web=service("good")))
    time = moment(shop)
    shop.write(services(web=service("untried")))
    run_until(shop, has_task(shop, "shop_web", "untried", "running"), "ctrl-c", "deploy")
    shop.succeed("stop")

    result = shop.succeed("data", "restore", "--time", time, "--yes")

    assert "revision 2, the last good one, replaces an unfinished release" in result.output
    shop.succeed("start")
    assert [task for task in shop.running() if "web" in task] == ["web good"]


@slow
def test_no_build_does_not_run_a_rolled_back_migration_on_restored_data(shop, project, builds):
    def files(instance):
        web = built(depends_on={"db": {"condition": "service_started"}, **MIGRATED})
        return services(instance) | {"web": web, "migrate": built("1", "true", depends_on=["db"])}

    shop.given(files("main"), CONSENT)
    time = moment(shop)
    shop.succeed("deploy")
    shop.succeed("rollback")
    name = shop.succeed("data", "restore", "--time", time, "--yes", "--json").document["database"]

    assert "migration-withheld" in shop.given(files(name), "--no-build").output
    assert len(shop.runs("shop_migrate")) == 2


@pytest.mark.parametrize("renamed_to", ["main", "copy"])
def test_a_renamed_relay_keeps_its_past(renamed_to):
    periods = (Period(10, {"db": "main", "bi": "stats"}), Period(20, {"pg": renamed_to, "bi": "stats"}))

    assert [instance_at(periods, "pg", time) for time in (9, 10, 19, 20)] == [
        None,
        "main",
        "main",
        renamed_to,
    ]


def test_a_period_is_kept_until_its_end_is_too_old_or_a_hundred_follow():
    periods = tuple(Period(10 * number, {"db": f"db-{number}"}) for number in range(150))

    assert pruned(periods[:5], earliest=29) == periods[2:5]
    assert pruned(periods, earliest=0) == periods[50:]


@pytest.mark.slow
@pytest.mark.parametrize("restores", [False, True])
def test_the_records_of_removed_environments_are_listed_only_a_few_times(shop, project, store, restores):
    time = serve(shop, "main")
    for number in range(50):
        store.write(f"shop-pr{number}", DataRecord((database(f"shop-pr{number}_db", CONTAINER),)))
    arguments = ["restore", "--time", time, "--check"] if restores else []
    calls = []
    shop.ssm.meta.events.register("before-parameter-build.ssm", lambda model, **_: calls.append(model.name))

    shop.succeed("data", *arguments)

    assert len(calls) <= 30  # One listing has six pages.
