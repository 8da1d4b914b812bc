"""`data restore --time` gives the running release a new instance, and keeps the old one."""

import shlex
from dataclasses import replace
from itertools import count

import pytest
import yaml

from quorate.app.database import switch
from quorate.app.database.setup_runs import SetupRuns
from quorate.app.operate.pause import Pause
from quorate.cli.lifecycle import console
from quorate.client.data_records.store import RecordStore
from quorate.errors import Failed
from quorate.swarm.data.record import Copy, DataRecord, database
from quorate.timestamps import format_timestamp

from ....memory_swarm.cluster import IMAGE, service
from ...data.stacks import LIVE, Stacks
from .managed_databases import _databases, assert_refused, hosts, services
from .stack_project import STACK_FILE, StackProject

__all__ = ["_databases"]


@pytest.fixture
def project(shop, monkeypatch):
    project = StackProject(shop, monkeypatch)
    files = services() | {"migrate": service(script="true", depends_on=["db"])}
    files["web"]["depends_on"] = {"migrate": {"condition": "service_completed_successfully"}}
    shop.given(files)
    return project


def moment(shop):
    shop.sleep(4)
    return format_timestamp(shop.swarm.now - 2)


def restore(shop, time, *options):
    return shop.run("data", "restore", "--time", time, "--yes", *options)


def restored(shop, time):
    name = restore(shop, time, "--json").document["database"]
    assert hosts(shop) == {f"{name}.test"}
    assert f"database: {name}" in (shop.folder / "compose.quorate.yaml").read_text()
    return name


def copies(shop):
    return [copy["name"] for copy in shop.succeed("data", "--json").document["copies"]]


def test_a_restore_releases_nothing_and_can_be_undone(shop, project):
    time = moment(shop)
    shop.write(services(web=service("unfinished")))

    name = restored(shop, time)

    keys = {"version": 17, "multiAz": False, "restore": {"from": "main", "time": time}}
    assert project.databases[name] == keys
    assert "web 1" in shop.running() and shop.runs("shop_migrate") == ["1 complete"]
    assert copies(shop) == ["main"]
    assert_refused(restore(shop, time), "already restored")
    assert_refused(shop.run("data", "delete", name, "--yes"), "shop uses it")

    assert "checkout's migrations" in shop.succeed("data", "restore", "main", "--yes").stderr
    assert hosts(shop) == {"main.test"}
    assert_refused(shop.run("data", "delete", name), "--yes")
    shop.succeed("data", "delete", name, "--check")
    assert copies(shop) == [name]
    shop.succeed("data", "delete", name, "--yes")
    assert project.file.read_text() == STACK_FILE and not copies(shop)


def test_a_refused_or_checked_restore_changes_nothing(shop, project):
    time = moment(shop)

    assert "not restored" in shop.succeed("data", "restore", "--time", time, "--check").stdout
    assert_refused(shop.run("data", "restore", "--time", time), "--yes")
    assert restore(shop, time.removesuffix("Z")).code == 2
    assert restore(shop, time, "--database=web").code == 2
    for offset, reason in ((60, "restorable until"), (-3600, "no existing"), (-700_000, "7 days")):
        assert_refused(restore(shop, format_timestamp(shop.swarm.now + offset)), reason)
    project.pending = ["databases-main"]
    error = restore(shop, time, "--json").document["error"]
    assert "would also apply" in error and "`quorate docs databases restore`" in error

    assert project.file.read_text() == STACK_FILE
    assert list(project.created) == ["main"] and hosts(shop) == {"main.test"}


def run_printed(shop, result, label):
    (line,) = (line for line in result.output.splitlines() if line.startswith(label))
    return shop.succeed(*shlex.split(line.partition(": quorate ")[2]), "--yes")


@pytest.mark.parametrize("consent", ["--allow=anonymous-volume", "--delete-volumes"])
def test_a_hazard_is_refused_before_an_instance_is_created(shop, monkeypatch, consent):
    project = StackProject(shop, monkeypatch)
    shop.given(services() | {"worker": service(volumes=["/cache"])}, "--allow=anonymous-volume")
    time = moment(shop)

    for options in ((), ("--check",)):
        assert_refused(restore(shop, time, *options), "--allow anonymous-volume")
    assert project.file.read_text() == STACK_FILE and list(project.created) == ["main"]

    returned = run_printed(shop, restore(shop, time, consent), "To return")
    run_printed(shop, returned, "To stop paying")
    assert hosts(shop) == {"main.test"} and list(project.created) == ["main"]


def test_a_release_that_cannot_run_is_refused_before_an_instance_is_created(shop, monkeypatch):
    project = StackProject(shop, monkeypatch)
    node = shop.swarm.add_node("use1-az1", labels={"gpu": "true"})
    worker = service(deploy={"placement": {"constraints": ["node.labels.gpu==true"]}})
    shop.given(services() | {"worker": worker})
    shop.engine.remove_service(shop.engine.service("shop_worker").id)
    shop.swarm.update_node(node["ID"], Availability="drain")

    assert_refused(restore(shop, moment(shop)), "worker")

    assert list(project.created) == ["main"]


@pytest.mark.parametrize("label", ["To finish", pytest.param("To return", marks=pytest.mark.slow)])
def test_the_printed_commands_work_if_a_hazard_appears_while_rds_restores(shop, monkeypatch, label):
    project = StackProject(shop, monkeypatch)
    (shop.folder / "app.cfg").write_text("a=1")
    shop.swarm.registry.push(f"{IMAGE}.1", volumes=("/etc/app",))
    worker = service(image=f"{IMAGE}.1", volumes=["./app.cfg:/etc/app/app.cfg:ro"])
    shop.given(services() | {"worker": worker})
    apply = project.pulumi.apply

    def write_meanwhile(operation):
        apply(operation)
        for task in shop.swarm.tasks:
            task.files["/etc/app/key"] = b"new"

    monkeypatch.setattr(project.pulumi, "apply", write_meanwhile)

    result = restore(shop, moment(shop))

    assert_refused(result, "is not stopped")
    assert "commit Pulumi.prod.yaml and compose.quorate.yaml" in result.stderr
    assert "stack file" in run_printed(shop, result, label).stdout
    assert (hosts(shop) == {"main.test"}) == (label == "To return")


def test_each_time_is_restored_from_the_instance_that_served_then(shop, project):
    early = moment(shop)
    first = restored(shop, moment(shop))
    on_first = moment(shop)

    names = [restored(shop, early), restored(shop, on_first)]

    assert [project.databases[name]["restore"]["from"] for name in names] == ["main", first]


def test_a_kept_instance_that_another_stack_uses_is_left_alone(shop, project):
    shop.deploy(shop.file({"report": service(environment={"PGHOST": "main.test"})}), stack="bi")
    assert "bi_report has the address" in restore(shop, moment(shop)).stderr
    assert_refused(shop.run("data", "delete", "main", "--yes"), "bi_report")

    record = DataRecord((database("blog_db", "main/db-main/0"),))
    RecordStore(shop.table.session, "memory").write("blog", record)

    assert not copies(shop)
    for command in ("restore", "delete"):
        assert_refused(shop.run("data", command, "main", "--yes"), "blog")


@pytest.mark.slow
def test_a_restore_keeps_counts_and_warns_of_a_later_import(shop, project):
    time = moment(shop)
    shop.succeed("scale", "web=3")
    store = RecordStore(shop.table.session, "memory")
    record = store.read("shop")
    store.write("shop", replace(record, copies=(Copy("1", shop.swarm.now, "an import", record.data),)))

    assert "copy 1 (an import) was made later" in restore(shop, time).stderr

    assert shop.running().count("web 1") == 3
    preview = shop.succeed("deploy").stdout
    assert "DATABASE_HOST" not in preview and "deploy.labels" not in preview
    assert "web is unchanged" in preview
    assert "migrate will be updated" in preview
    assert hosts(shop) == {f"{list(project.databases)[-1]}.test"}


def test_a_stopped_application_stays_stopped(shop, project):
    shop.succeed("stop")
    restored(shop, moment(shop))
    assert "web 1" not in shop.running()
    shop.succeed("start")
    assert "web 1" in shop.running()


def test_an_interrupted_update_is_continued(shop, project, monkeypatch):
    def interrupt(_operation):
        raise KeyboardInterrupt

    time = moment(shop)
    with monkeypatch.context() as patch:
        patch.setattr(project.pulumi, "apply", interrupt)
        assert restore(shop, time).code == 130
    assert hosts(shop) == {"main.test"}

    name = restored(shop, time)

    assert list(project.created) == ["main", name]


@pytest.mark.part("data")
@pytest.mark.parametrize("returns", [False, True])
def test_a_switch_that_is_interrupted_at_any_write_is_finished_or_undone(shop, project, returns):
    for limit in count():
        writes = count()

        def interrupt(method, _path, writes=writes, limit=limit):
            if method != "GET" and next(writes) >= limit:
                raise KeyboardInterrupt

        time = moment(shop)
        (former,) = hosts(shop)
        accepted = len(shop.swarm.writes)
        shop.before_call.append(interrupt)
        first = restore(shop, time)
        shop.before_call.remove(interrupt)
        if first.code == 0:
            break
        assert first.code == 130, first.output
        if len(project.databases) == 1:  # The checks send requests that the engine only validates.
            assert not shop.swarm.writes[accepted:]
            continue
        name = list(project.databases)[-1]
        if returns:
            name = former.removesuffix(".test")
            shop.succeed("data", "restore", name, "--yes")
        else:
            again = restore(shop, time)
            assert again.code == 0 or "already restored" in again.stderr, again.output
        assert hosts(shop) == {f"{name}.test"}
        assert "web 1" in shop.running()
        assert not shop.succeed("data", "--json").document["warnings"]
        (kept,) = copies(shop)
        shop.succeed("data", "delete", kept, "--yes")
    assert limit > 5 and shop.runs("shop_migrate") == ["1 complete"]


@pytest.mark.slow
def test_an_environment_is_restored_without_the_pulumi_project(shop, monkeypatch):
    project = StackProject(shop, monkeypatch)
    (shop.folder / "Pulumi.yaml").unlink()
    overlay = shop.folder / "compose.quorate.staging.yaml"
    overlay.write_text("services: {db: {x-quorate: {database: main}}}")
    shop.given(services(database=""), "--env=staging")
    time = moment(shop)
    entry = restore(shop, time, "--env=staging").stderr.split("`")[1]
    project.file.write_text(f"{STACK_FILE}    {entry}")
    project.pulumi.apply("up")

    result = restore(shop, time, "--env=staging")

    (name,) = yaml.safe_load(entry)
    assert hosts(shop, "shop-staging_db") == {f"{name}.test"}, result.output
    assert name in overlay.read_text()
    assert name not in (shop.folder / "compose.quorate.yaml").read_text()
    shop.succeed(*result.stdout.partition("old data: quorate")[2].splitlines()[0].split(), "--yes")
    assert hosts(shop, "shop-staging_db") == {"main.test"}
    assert_refused(shop.run("data", "delete", name, "--env=staging", "--yes"), "--allow delete-logs")


@pytest.mark.slow
def test_a_copy_is_deleted_from_an_instance_that_up_has_recreated(shop, monkeypatch):
    stacks = Stacks(shop, monkeypatch)
    shop.given(services())
    record = stacks.record()
    former = database("shop_db", record.identities["shop_db"].replace("db-main", "db-former"))
    record = replace(record, copies=(Copy("1", 0, "an import", (former,)),))
    RecordStore(shop.table.session, "memory").write("shop", record)
    stacks.contents["shop_db"] = {LIVE: "new", "1": "old"}

    result = shop.succeed("data", "delete", "1", "--yes")

    assert stacks.contents["shop_db"] == {LIVE: "new"}
    assert "Deleted copy 1" in result.stdout


@pytest.mark.slow
def test_the_old_instance_is_not_deleted_while_its_switch_is_unfinished(shop, project):
    def interrupt(_method, _path):
        if hosts(shop) - {"main.test"}:
            raise KeyboardInterrupt

    time = moment(shop)
    shop.before_call.append(interrupt)
    assert restore(shop, time).code == 130
    shop.before_call.remove(interrupt)

    assert_refused(shop.run("data", "delete", "main", "--yes"), "was not deleted")


def test_no_release_can_start_while_pulumi_deletes_an_instance(shop, project, monkeypatch):
    restored(shop, moment(shop))
    apply = project.pulumi.apply
    was_locked = []

    def observed(operation):
        was_locked.append("quorate-lock.shop" in shop.names("config"))
        apply(operation)

    monkeypatch.setattr(project.pulumi, "apply", observed)

    shop.succeed("data", "delete", "main", "--yes")

    assert was_locked == [True, True]  # The first update removes the protection.


def test_an_instance_that_returns_to_use_during_the_prompt_is_not_deleted(shop, project, monkeypatch):
    restored(shop, moment(shop))
    switch_back = ("data", "restore", "main", "--yes")
    monkeypatch.setattr(console, "confirm", lambda *_: shop.succeed(*switch_back))

    assert_refused(shop.run("data", "delete", "main"), "shop uses it")

    assert "main" in project.created
    assert "protect" not in project.databases["main"]


def test_a_service_that_is_no_known_client_restarts_on_the_restored_instance(shop, monkeypatch):
    StackProject(shop, monkeypatch)
    shop.given(services() | {"worker": service()})

    restored(shop, moment(shop))

    assert len(shop.runs("shop_worker")) == 2
    assert "worker 1" in shop.running()
    assert "not verified" not in shop.succeed("history").stdout


@pytest.mark.slow
def test_nothing_starts_the_application_between_two_instances(shop, project, monkeypatch):
    time = moment(shop)
    stop = switch._stop
    with monkeypatch.context() as patch:
        patch.setattr(switch, "_STOP_SECONDS", 5)
        patch.setattr(switch, "_stop", lambda *arguments, **options: stop(*arguments, **options) and False)
        assert_refused(restore(shop, time), "did not stop")

    assert "web 1" not in shop.running()
    assert_refused(shop.run("start"), "is unfinished")

    restored(shop, time)
    assert "web 1" in shop.running()


@pytest.mark.slow
def test_a_kept_instance_does_not_concern_a_new_stack(shop, project):
    restored(shop, moment(shop))
    shop.succeed("data", "restore", "main", "--yes")
    shop.write(services(database=""))
    overlay = shop.folder / "compose.quorate.yaml"
    overlay.write_text(overlay.read_text().replace("shop", "blog"))

    assert "blog_db will be created" in shop.succeed("deploy", "--check").stdout


@pytest.mark.slow
def test_the_old_instance_serves_again_if_the_new_one_cannot_be_set_up(shop, project, monkeypatch):
    def fail(*_arguments, **_options):
        raise Failed("the setup has failed")

    time = moment(shop)
    with monkeypatch.context() as patch:
        patch.setattr(SetupRuns, "restore_logins", fail)
        assert_refused(restore(shop, time), "the setup has failed")

    assert "web 1" in shop.running() and hosts(shop) == {"main.test"}
    restored(shop, time)


@pytest.mark.slow
def test_a_restore_that_lacks_only_its_start_is_finished(shop, project, monkeypatch):
    def interrupt(_pause):
        raise KeyboardInterrupt

    time = moment(shop)
    with monkeypatch.context() as patch:
        patch.setattr(Pause, "start", interrupt)
        assert restore(shop, time).code == 130

    restored(shop, time)

    assert "web 1" in shop.running()
